# shellcheck shell=bash
# Part of compare.sh, which has set up the programs and the broker. RECORDS is the number of events, for CUSTOMERS (1,000) customers.
#
# METERING=1 runs streams-metering and tests/peers/MeteringPeer.java in turn and compares their bills.
# METERING=ids adds each of IDS ("5000000 50000000") ids to the changelog, restores it within 512 MiB, and then processes the events.
# It prints the restore's time (running_s), the peak memory and the disk use per id. Its rates include the restore, because upstream
# tasks commit meanwhile; use total_s - running_s instead. With IDS=0 and a HORIZON_S shorter than the input (50 ms per event),
# it shows how many ids remain.
# shellcheck disable=SC2154,SC2034 # compare.sh has the variables

metering=(java -Xmx1g -cp "$work/classes:$work/libs/*" MeteringPeer)
"${metering[@]}" gen usage accounts "$records" "${CUSTOMERS:-1000}"
ours=(env "EXTRA=processing.order=event_time,${EXTRA:-}" "$work/peer")

bill() { # ID COMMAND...
    harness topic "out-$1" 4 &>/dev/null
    STATE_DIR=$work/state/$1 harness bench "app-$1" usage -- "${@:2}" run metering "app-$1" usage "out-$1" 1 accounts
}

if [ "$METERING" = ids ]; then
    ours=(env "EXTRA=processing.order=event_time,memory.max.bytes=$((512 << 20))" "$work/peer")
    for ids in ${IDS:-5000000 50000000}; do
        changelog=app-$ids-metering-ids-changelog
        # A short first run creates the topics and commits offsets.
        harness topic "out-$ids" 4 >/dev/null
        STATE_DIR=$work/state/$ids "${ours[@]}" run metering "app-$ids" usage "out-$ids" 1 accounts >"$work/first.log" 2>&1 &
        application=$!
        until [ -n "$(find "$work/broker/data" -path "*/$changelog-*.log" -size +100k)" ]; do
            kill -0 "$application"
            sleep 0.1
        done
        kill "$application" && wait "$application"
        "${metering[@]}" seed "$changelog" "$ids"
        TIMEOUT_S=3600 bill "$ids" "${ours[@]}"
        echo "state: $(($(du -sb "$work/state/$ids" | cut -f1) / (ids + records))) bytes per id"
        "${metering[@]}" digest "out-$ids"
        if [ "$ids" = 0 ]; then harness digest "$changelog"; fi
    done
    return
fi

results=$work/results-metering order=(ours java)
: >"$results"
for round in $(seq "$rounds"); do
    for who in "${order[@]}"; do
        if [ "$who" = ours ]; then line=$(bill "ours-$round" "${ours[@]}"); else line=$(bill "java-$round" "${metering[@]}"); fi
        echo "$line"
        figures "$round" "$who" <<<"$line" >>"$results"
    done
    order=("${order[1]}" "${order[0]}")
    compare_outputs "$("${metering[@]}" digest "out-ours-$round" "out-java-$round")"
done
summary metering "$results"
