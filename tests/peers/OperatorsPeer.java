import com.fasterxml.jackson.databind.*;
import java.io.*;
import java.time.Duration;
import java.util.*;
import java.util.function.BiFunction;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.*;
import org.apache.kafka.streams.kstream.internals.SessionWindow;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.processor.api.ContextualProcessor;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.*;

/**
 * The rows of benches/src/peer/operators that Kafka Streams has. One JVM runs them in turn, so that it stays warm. Each line of its
 * input is "start ROW APP IN OUT PLANS STATE_DIR" or "stop APP".
 */
public class OperatorsPeer {
  public static class Usage { public String id, customer, user, project; public long amount, time; }
  public static class Plan { public String name; public long price; }
  public static class Users { public TreeSet<String> users = new TreeSet<>(); public long sum; }
  public static class Total {
    public long sum, count;
    static Total of(long sum, long count) { Total total = new Total(); total.sum = sum; total.count = count; return total; }
    static Total of(long amount) { return of(amount, 1); }
    Total plus(Total other) { return of(sum + other.sum, count + other.count); }
  }

  static final Duration WINDOW = Duration.ofSeconds(10), SECOND = Duration.ofSeconds(1);
  static final long WINDOW_MS = WINDOW.toMillis();
  static final TimeWindows TUMBLING = TimeWindows.ofSizeWithNoGrace(WINDOW);
  static final TimeWindows HOPPING = TimeWindows.ofSizeWithNoGrace(Duration.ofSeconds(12)).advanceBy(SECOND);
  static final SessionWindows SESSIONS = SessionWindows.ofInactivityGapWithNoGrace(WINDOW);
  static final Serde<String> KEY = Serdes.String();
  static final Serde<Usage> USAGE = json(Usage.class);
  static final Serde<Plan> PLAN = json(Plan.class);
  static final Serde<Total> TOTAL = json(Total.class);
  static final Serde<Users> USERS = json(Users.class);

  public static void main(String[] args) throws IOException {
    System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "error");
    System.out.println("STATE RUNNING");
    var lines = new BufferedReader(new InputStreamReader(System.in));
    KafkaStreams streams = null;
    for (String line; (line = lines.readLine()) != null; ) {
      String[] words = line.split(" ", 7);
      if (words[0].equals("start")) {
        streams = start(new OperatorsPeer(words[3], words[5]).topology(words[1], words[4]), words[2], words[6]);
      } else {
        streams.close();
        System.out.println("STOPPED " + words[1]);
      }
    }
    Runtime.getRuntime().halt(0);
  }

  static KafkaStreams start(Topology topology, String app, String state) {
    var settings = new Properties();
    settings.putAll(Map.of("application.id", app, "bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP"), "state.dir", state,
        "processing.guarantee", "exactly_once_v2"));
    // With the default of a second, much of a short backlog's results would be emitted after its measurement.
    settings.put(StreamsConfig.InternalConfig.EMIT_INTERVAL_MS_KSTREAMS_WINDOWED_AGGREGATION, 100L);
    settings.put(StreamsConfig.InternalConfig.EMIT_INTERVAL_MS_KSTREAMS_OUTER_JOIN_SPURIOUS_RESULTS_FIX, 100L);
    var streams = new KafkaStreams(topology, settings);
    streams.setStateListener((now, _) -> System.out.println(now + " " + app));
    streams.setUncaughtExceptionHandler(error -> {
      error.printStackTrace();
      Runtime.getRuntime().halt(1);
      return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
    });
    streams.start();
    return streams;
  }

  final StreamsBuilder builder = new StreamsBuilder();
  final String input, plans;

  OperatorsPeer(String input, String plans) { this.input = input; this.plans = plans; }

  Topology topology(String row, String output) {
    totals(row).to(output, Produced.with(KEY, TOTAL));
    return builder.build();
  }

  KStream<String, Total> totals(String row) {
    return switch (row) {
      case "stateless" -> {
        var branches = usage().filter((_, usage) -> usage.amount > 10).split(Named.as("b-"))
            .branch(OperatorsPeer::isEven, Branched.as("even")).defaultBranch(Branched.as("odd"));
        yield branches.get("b-even").mapValues(OperatorsPeer::amount)
            .merge(branches.get("b-odd").flatMap((_, usage) -> List.of(KeyValue.pair(usage.project, amount(usage)))));
      }
      case "repartition" -> usage().selectKey((_, usage) -> usage.project).repartition(Repartitioned.with(KEY, USAGE)).mapValues(OperatorsPeer::amount);

      case "sum" -> sums(stored()).toStream();
      case "sum-in-memory" -> sums(Materialized.<String, Total>as(Stores.inMemoryKeyValueStore("s")).withKeySerde(KEY).withValueSerde(TOTAL)).toStream();
      case "suppress-time" -> sums(stored()).suppress(Suppressed.untilTimeLimit(WINDOW, Suppressed.BufferConfig.unbounded())).toStream();
      case "count" -> usage().groupBy((_, usage) -> usage.project, Grouped.with(KEY, USAGE)).count().toStream().mapValues(count -> Total.of(count));
      case "reduce" -> usage().groupByKey().reduce((old, next) -> next.amount > old.amount ? next : old).toStream().mapValues(OperatorsPeer::amount);
      case "cogroup" -> {
        var all = usage();
        yield all.filter(OperatorsPeer::isEven).groupByKey().<Total>cogroup(OperatorsPeer::add)
            .cogroup(all.filterNot(OperatorsPeer::isEven).groupByKey(), OperatorsPeer::add).aggregate(Total::new, stored()).toStream();
      }

      case "set" -> sizes();
      case "set-repartition" -> sizes().repartition(Repartitioned.with(KEY, TOTAL));
      case "set-window" -> sizes().groupByKey(Grouped.with(KEY, TOTAL)).windowedBy(TimeWindows.ofSizeAndGrace(WINDOW, Duration.ofMinutes(1)))
          .reduce((_, next) -> next).toStream((window, _) -> window.key());
      case "set-join" -> sizes().join(planTable(), (Total size, Plan plan) -> size.plus(Total.of(plan.price)), Joined.with(KEY, TOTAL, PLAN));

      case "tumbling" -> named(sums(usage().groupByKey().windowedBy(TUMBLING)));
      case "tumbling-final" -> named(finalSums(TUMBLING));
      case "hopping" -> named(sums(usage().groupByKey().windowedBy(HOPPING)));
      case "hopping-final" -> named(finalSums(HOPPING));
      case "sliding", "sliding-dense" -> named(sums(usage().groupByKey().windowedBy(SlidingWindows.ofTimeDifferenceWithNoGrace(WINDOW))));
      case "session" -> named(usage().groupByKey().windowedBy(SESSIONS).aggregate(Total::new, OperatorsPeer::add, OperatorsPeer::merge, stored()));
      case "session-final" -> named(usage().groupByKey().windowedBy(SESSIONS).emitStrategy(EmitStrategy.onWindowClose())
          .aggregate(Total::new, OperatorsPeer::add, OperatorsPeer::merge, kept()));
      case "suppress" -> named(sums(usage().groupByKey().windowedBy(TUMBLING)).suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded())));

      case "table" -> usage().toTable(Materialized.<String, Usage, KeyValueStore<Bytes, byte[]>>as("s").withKeySerde(KEY).withValueSerde(USAGE))
          .filter((_, usage) -> usage.amount > 0).mapValues(OperatorsPeer::amount).toStream();
      case "grouped-table" -> table().groupBy((_, usage) -> KeyValue.pair(usage.project, usage), Grouped.with(KEY, USAGE))
          .aggregate(Total::new, OperatorsPeer::add, (_, usage, total) -> total.plus(Total.of(-usage.amount, -1)), stored()).toStream();
      case "table-table-join" -> table().join(planTable(), OperatorsPeer::priced).toStream();
      case "foreign-key-join" -> table().join(planTable(), (Usage usage) -> usage.project, OperatorsPeer::priced).toStream();

      case "stream-table-join" -> usage().join(planTable(), OperatorsPeer::priced);
      case "versioned-join" -> usage().join(versionedPlans(), OperatorsPeer::priced);
      case "grace-join" -> usage().join(versionedPlans(), OperatorsPeer::priced, Joined.with(KEY, USAGE, PLAN, "j", WINDOW));
      case "global-join" -> usage().join(builder.globalTable(plans, Consumed.with(KEY, PLAN)), (_, usage) -> usage.project, OperatorsPeer::priced);
      case "inner-join", "left-join", "outer-join" -> {
        KStream<String, Usage> all = usage(), even = all.filter(OperatorsPeer::isEven), odd = all.filterNot(OperatorsPeer::isEven);
        var within = JoinWindows.ofTimeDifferenceWithNoGrace(WINDOW);
        var serdes = StreamJoined.with(KEY, USAGE, USAGE);
        yield switch (row) {
          case "inner-join" -> even.join(odd, OperatorsPeer::either, within, serdes);
          case "left-join" -> even.leftJoin(odd, OperatorsPeer::either, within, serdes);
          default -> even.outerJoin(odd, OperatorsPeer::either, within, serdes);
        };
      }

      case "key-value-store" -> processed(Stores.keyValueStoreBuilder(Stores.persistentKeyValueStore("s"), KEY, TOTAL), OperatorsPeer::sum);
      case "queue-store" -> processed(Stores.keyValueStoreBuilder(Stores.persistentKeyValueStore("s"), KEY, TOTAL), OperatorsPeer::queue);
      case "lru-store" -> processed(Stores.keyValueStoreBuilder(Stores.lruMap("s", 1_000), KEY, TOTAL), OperatorsPeer::sum);
      case "window-store" -> processed(Stores.windowStoreBuilder(Stores.persistentWindowStore("s", WINDOW.multipliedBy(2), SECOND, false), KEY, TOTAL),
          OperatorsPeer::recentSeconds);
      case "session-store" -> processed(Stores.sessionStoreBuilder(Stores.persistentSessionStore("s", WINDOW.multipliedBy(2)), KEY, TOTAL),
          OperatorsPeer::sessionSum);
      case "versioned-store" -> processed(Stores.versionedKeyValueStoreBuilder(Stores.persistentVersionedKeyValueStore("s", WINDOW), KEY, TOTAL),
          OperatorsPeer::earlierVersion);
      default -> throw new IllegalArgumentException(row);
    };
  }

  KStream<String, Usage> usage() { return builder.stream(input, Consumed.with(KEY, USAGE)); }
  KTable<String, Usage> table() { return builder.table(input, Consumed.with(KEY, USAGE)); }
  KTable<String, Plan> planTable() { return builder.table(plans, Consumed.with(KEY, PLAN)); }
  KTable<String, Plan> versionedPlans() {
    return builder.table(plans, Consumed.with(KEY, PLAN), Materialized.as(Stores.persistentVersionedKeyValueStore("plans", Duration.ofDays(1))));
  }

  static <S extends StateStore> Materialized<String, Total, S> stored() { return Materialized.with(KEY, TOTAL); }
  /** With the default retention, a backlog expires windows before they are emitted. */
  static <S extends StateStore> Materialized<String, Total, S> kept() { return OperatorsPeer.<S>stored().withRetention(Duration.ofHours(4)); }

  KTable<String, Total> sums(Materialized<String, Total, KeyValueStore<Bytes, byte[]>> stored) {
    return usage().groupByKey().aggregate(Total::new, OperatorsPeer::add, stored);
  }
  static KTable<Windowed<String>, Total> sums(TimeWindowedKStream<String, Usage> windows) { return windows.aggregate(Total::new, OperatorsPeer::add, stored()); }
  KTable<Windowed<String>, Total> finalSums(TimeWindows windows) {
    return usage().groupByKey().windowedBy(windows).emitStrategy(EmitStrategy.onWindowClose()).aggregate(Total::new, OperatorsPeer::add, kept());
  }
  static KStream<String, Total> named(KTable<Windowed<String>, Total> windows) {
    return windows.toStream((it, _) -> it.key() + "@" + it.window().start() + "/" + it.window().end());
  }
  KStream<String, Total> sizes() {
    Aggregator<String, Usage, Users> insert = (_, usage, seen) -> { seen.users.add(usage.user); seen.sum += usage.amount; return seen; };
    return usage().groupByKey().aggregate(Users::new, insert, Materialized.with(KEY, USERS)).toStream().mapValues(seen -> Total.of(seen.sum, seen.users.size()));
  }

  static boolean isEven(String key, Usage usage) { return usage.amount % 2 == 0; }
  static Total amount(Usage usage) { return Total.of(usage.amount); }
  static Total add(String key, Usage usage, Total total) { return total.plus(amount(usage)); }
  static Total merge(String key, Total left, Total right) { return left.plus(right); }
  static Total priced(Usage usage, Plan plan) { return Total.of(usage.amount * plan.price); }
  static Total either(Usage left, Usage right) { return left == null ? amount(right) : right == null ? amount(left) : amount(left).plus(amount(right)); }

  /** Adds a processor that forwards what {@code use} returns, unless it is null. */
  <S extends StateStore> KStream<String, Total> processed(StoreBuilder<S> definition, BiFunction<S, Record<String, Usage>, Total> use) {
    builder.addStateStore(definition);
    return usage().process(() -> new ContextualProcessor<String, Usage, String, Total>() {
      S store;
      @Override public void process(Record<String, Usage> record) {
        if (store == null) store = context().getStateStore("s");
        Total total = use.apply(store, record);
        if (total != null) context().forward(record.withValue(total));
      }
    }, "s");
  }

  static Total sum(KeyValueStore<String, Total> store, Record<String, Usage> record) {
    Total total = Objects.requireNonNullElseGet(store.get(record.key()), Total::new).plus(amount(record.value()));
    store.put(record.key(), total);
    return total;
  }

  static Total queue(KeyValueStore<String, Total> store, Record<String, Usage> record) {
    KeyValue<String, Total> oldest = null;
    try (var rows = store.prefixScan(record.key() + "/", KEY.serializer())) {
      if (rows.hasNext()) oldest = rows.next();
    }
    if (oldest != null) store.put(oldest.key, null);
    store.put(record.key() + "/" + record.timestamp(), amount(record.value()));
    return oldest == null ? null : oldest.value;
  }

  static Total recentSeconds(WindowStore<String, Total> store, Record<String, Usage> record) {
    long start = record.timestamp() / 1_000 * 1_000;
    store.put(record.key(), amount(record.value()), start);
    Total total = new Total();
    try (var rows = store.fetch(record.key(), start - WINDOW_MS, start)) {
      while (rows.hasNext()) total = total.plus(rows.next().value);
    }
    return total;
  }

  static Total sessionSum(SessionStore<String, Total> store, Record<String, Usage> record) {
    long now = record.timestamp(), start = now;
    Total total = amount(record.value());
    try (var sessions = store.findSessions(record.key(), now - WINDOW_MS, now)) {
      while (sessions.hasNext()) {
        var session = sessions.next();
        store.remove(session.key);
        start = Math.min(start, session.key.window().start());
        total = total.plus(session.value);
      }
    }
    store.put(new Windowed<>(record.key(), new SessionWindow(start, now)), total);
    return total;
  }

  static Total earlierVersion(VersionedKeyValueStore<String, Total> store, Record<String, Usage> record) {
    store.put(record.key(), amount(record.value()), record.timestamp());
    var earlier = store.get(record.key(), record.timestamp() - WINDOW_MS / 2);
    return earlier == null ? null : earlier.value();
  }

  static <T> Serde<T> json(Class<T> type) {
    var mapper = new ObjectMapper();
    ObjectReader reader = mapper.readerFor(type);
    ObjectWriter writer = mapper.writerFor(type);
    Serializer<T> write = (_, value) -> {
      try { return value == null ? null : writer.writeValueAsBytes(value); } catch (IOException error) { throw new UncheckedIOException(error); }
    };
    Deserializer<T> read = (_, bytes) -> {
      try { return bytes == null ? null : reader.readValue(bytes); } catch (IOException error) { throw new UncheckedIOException(error); }
    };
    return Serdes.serdeFrom(write, read);
  }
}
