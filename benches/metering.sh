# shellcheck shell=bash
# Part of compare.sh, which has set up the programs and the broker. RECORDS is the number of events, for CUSTOMERS (1,000) customers.
#
# METERING=1 runs streams-metering and tests/peers/MeteringPeer.java in turn and compares their bills.
# METERING=ids runs streams-metering once within 512 MiB. It prints the time of each tenth of the input, the disk use per id, and the
# time of a cold restore. With a HORIZON_S shorter than the input (50 ms per event), it shows that ids expire.
# shellcheck disable=SC2154,SC2034 # compare.sh has the variables

metering=(java -Xmx1g -cp "$work/classes:$work/libs/*" MeteringPeer)
"${metering[@]}" gen usage accounts "$records" "${CUSTOMERS:-1000}"
ours=(env "EXTRA=processing.order=event_time,${EXTRA:-}" "$work/peer")

bill() { # ID COMMAND...
    harness topic "out-$1" 4 >/dev/null
    STATE_DIR=$work/state/$1 harness bench "app-$1" usage -- "${@:2}" run metering "app-$1" usage "out-$1" 1 accounts
}

if [ "$METERING" = ids ]; then
    ours=(env "EXTRA=processing.order=event_time,memory.max.bytes=$((512 << 20))" "$work/peer")
    PROGRESS=$((records / 10)) TIMEOUT_S=7200 bill ids "${ours[@]}"
    disk_bytes() { du -scb "$@" | tail -1 | cut -f1; }
    echo "bytes per id: state $(($(disk_bytes "$work/state/ids") / records))," \
        "changelog $(($(disk_bytes "$work"/broker/data/app-ids-metering-ids-changelog-*) / records))"
    "${metering[@]}" digest out-ids
    STATE_DIR=$work/state/cold "${ours[@]}" run metering app-ids usage out-ids 1 accounts >"$work/cold.log" 2>&1 &
    application=$!
    while kill -0 "$application" && ! grep "STATE RUNNING.* restored=[1-9]" "$work/cold.log"; do sleep 1; done
    grep VmHWM "/proc/$application/status"
    kill "$application" && wait "$application"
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
