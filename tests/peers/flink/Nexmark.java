import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import java.io.Serializable;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.function.Function;
import org.apache.flink.api.common.functions.FlatMapFunction;
import org.apache.flink.api.common.functions.OpenContext;
import org.apache.flink.api.common.state.MapState;
import org.apache.flink.api.common.state.MapStateDescriptor;
import org.apache.flink.api.common.state.ValueState;
import org.apache.flink.api.common.state.ValueStateDescriptor;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.java.tuple.Tuple2;
import org.apache.flink.api.java.tuple.Tuple3;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.functions.KeyedProcessFunction;
import org.apache.flink.streaming.api.functions.windowing.AllWindowFunction;
import org.apache.flink.streaming.api.functions.windowing.WindowFunction;
import org.apache.flink.streaming.api.windowing.assigners.EventTimeSessionWindows;
import org.apache.flink.streaming.api.windowing.assigners.SlidingEventTimeWindows;
import org.apache.flink.streaming.api.windowing.assigners.TumblingEventTimeWindows;
import org.apache.flink.streaming.api.windowing.windows.TimeWindow;
import org.apache.flink.util.Collector;

/** The queries of benches/src/bin/nexmark on Flink's DataStream API. Intermediate values are tuples and arrays, which serialize fastest. */
public class Nexmark {
  public static class Person {
    public long id, date_time;
    public String name, email_address, credit_card, city, state, extra;
  }

  public static class Auction {
    public long id, initial_bid, reserve, date_time, expires, seller, category;
    public String item_name, description, extra;
  }

  public static class Bid {
    public long auction, bidder, price, date_time;
    public String channel, url, extra;
  }

  public static class Event {
    public Person Person;
    public Auction Auction;
    public Bid Bid;
  }

  /** Maps an event, or returns null to skip it. */
  interface Select<I, O> extends Function<I, O>, Serializable {}

  static final ObjectReader EVENTS = new ObjectMapper().readerFor(Event.class);
  static final Duration WINDOW = Duration.ofSeconds(10);
  static final long DAY_MS = 86_400_000;
  static final Set<String> LOCAL_STATES = Set.of("or", "id", "ca");
  static final TypeInformation<Tuple2<String, String>> RESULT = FlinkPeer.RESULT;
  static final TypeInformation<long[]> LONGS = FlinkPeer.LONGS;
  /** A person's id, their text if the event is the person, and an auction's id if it is their auction. */
  static final TypeInformation<Tuple3<Long, String, Long>> SELLER = Types.TUPLE(Types.LONG, Types.STRING, Types.LONG);

  static DataStream<Tuple2<String, String>> build(String query, DataStream<byte[]> input) {
    return switch (query) {
      case "q0" -> bids(input, RESULT, bid -> row(bid, bid.price));
      case "q1" -> bids(input, RESULT, bid -> row(bid, bid.price * 908 / 1000));
      case "q2" -> bids(input, RESULT, bid -> bid.auction % 123 == 0 ? Tuple2.of("" + bid.auction, "" + bid.price) : null);
      case "q3" -> localItems(input);
      case "q4" -> averageWinningBids(input);
      case "q5" -> hotItems(input);
      case "q7" -> best(bids(input, LONGS, bid -> new long[] {bid.auction, bid.price}), WINDOW, 0);
      case "q8" -> newSellers(input);
      case "q11" -> sessions(input);
      case "q15" -> bids(input, LONGS, bid -> new long[] {bid.date_time / DAY_MS, bid.bidder, bid.auction, rank(bid.price)})
          .keyBy(bid -> bid[0], Types.LONG).process(new DailyStatistics(), RESULT);
      case "q17" -> auctionStatistics(input);
      case "q18" -> lastBids(input);
      default -> throw new IllegalArgumentException("there is no query " + query);
    };
  }

  static <T> DataStream<T> events(DataStream<byte[]> input, TypeInformation<T> type, Select<Event, T> select) {
    FlatMapFunction<byte[], T> parse = (json, out) -> {
      T selected = select.apply(EVENTS.readValue(json));
      if (selected != null) out.collect(selected);
    };
    return input.flatMap(parse, type);
  }

  static <T> DataStream<T> bids(DataStream<byte[]> input, TypeInformation<T> type, Select<Bid, T> select) {
    return events(input, type, event -> event.Bid == null ? null : select.apply(event.Bid));
  }

  static Tuple2<String, String> row(Bid bid, long price) {
    return Tuple2.of("" + bid.auction, bid.auction + "," + bid.bidder + "," + price + "," + bid.date_time + "," + bid.extra);
  }

  static int rank(long price) {
    return price < 10_000 ? 1 : price < 1_000_000 ? 2 : 3;
  }

  static String text(long... numbers) {
    StringBuilder text = new StringBuilder();
    for (long number : numbers) text.append(text.length() == 0 ? "" : ",").append(number);
    return text.toString();
  }

  static long[] append(long[] array, long... more) {
    long[] all = Arrays.copyOf(array, array.length + more.length);
    System.arraycopy(more, 0, all, array.length, more.length);
    return all;
  }

  /** q3. The state is the seller's text, and the auctions that wait for it. */
  static DataStream<Tuple2<String, String>> localItems(DataStream<byte[]> input) {
    TypeInformation<Tuple2<String, long[]>> state = Types.TUPLE(Types.STRING, LONGS);
    return events(input, SELLER, event -> {
      Person person = event.Person;
      if (person != null && LOCAL_STATES.contains(person.state)) return Tuple3.of(person.id, person.name + "," + person.city + "," + person.state, 0L);
      return event.Auction != null && event.Auction.category == 10 ? Tuple3.of(event.Auction.seller, "", event.Auction.id) : null;
    }).keyBy(event -> event.f0, Types.LONG)
        .process(new Keyed<Long, Tuple3<Long, String, Long>, Tuple2<String, long[]>, Tuple2<String, String>>(state, (event, seller, out) -> {
          long[] waiting = seller == null ? new long[0] : seller.f1;
          if (!event.f1.isEmpty()) {
            for (long auction : waiting) out.collect(Tuple2.of("" + auction, event.f1));
            return Tuple2.of(event.f1, new long[0]);
          }
          if (seller == null || seller.f0.isEmpty()) return Tuple2.of("", append(waiting, event.f2));
          out.collect(Tuple2.of("" + event.f2, seller.f0));
          return null;
        }), RESULT);
  }

  /** q4. An auction's state is its category, start, end and best price, followed by the time and price of each early bid. */
  static DataStream<Tuple2<String, String>> averageWinningBids(DataStream<byte[]> input) {
    return events(input, LONGS, event -> {
      Auction auction = event.Auction;
      if (auction != null) return new long[] {auction.id, auction.category, auction.date_time, auction.expires};
      return event.Bid == null ? null : new long[] {event.Bid.auction, event.Bid.date_time, event.Bid.price};
    }).keyBy(event -> event[0], Types.LONG)
        .process(new Keyed<Long, long[], long[], long[]>(LONGS, (event, before, out) -> {
          long[] lot = before == null ? new long[4] : before;
          boolean isAuction = event.length == 4;
          if (isAuction) System.arraycopy(event, 1, lot, 0, 3);
          else lot = append(lot, event[1], event[2]);
          if (lot[1] == 0) return lot;
          long best = lot[3];
          for (int i = 4; i < lot.length; i += 2) {
            if (lot[1] <= lot[i] && lot[i] <= lot[2]) lot[3] = Math.max(lot[3], lot[i + 1]);
          }
          if (lot[3] > best) out.collect(new long[] {lot[0], lot[3] - best, best == 0 ? 1 : 0});
          return isAuction || lot[3] > best ? Arrays.copyOf(lot, 4) : null;
        }), LONGS)
        .keyBy(change -> change[0], Types.LONG)
        .process(new Keyed<Long, long[], long[], Tuple2<String, String>>(LONGS, (change, before, out) -> {
          long[] total = before == null ? new long[2] : before;
          total[0] += change[1];
          total[1] += change[2];
          out.collect(Tuple2.of("" + change[0], "" + total[0] / total[1]));
          return total;
        }), RESULT);
  }

  /** q5. A count has its window's last millisecond as its time, so it falls into the window's last 2 s. */
  static DataStream<Tuple2<String, String>> hotItems(DataStream<byte[]> input) {
    Duration slide = Duration.ofSeconds(2);
    DataStream<long[]> counts = bids(input, LONGS, bid -> new long[] {bid.auction, 1})
        .keyBy(bid -> bid[0], Types.LONG)
        .window(SlidingEventTimeWindows.of(WINDOW, slide))
        .reduce((a, b) -> new long[] {a[0], a[1] + b[1]});
    return best(counts, slide, WINDOW.minus(slide).toMillis());
  }

  /** Returns each window's largest value and its auction, keyed by the window's start minus {@code shiftMs}. */
  static DataStream<Tuple2<String, String>> best(DataStream<long[]> values, Duration size, long shiftMs) {
    AllWindowFunction<long[], Tuple2<String, String>, TimeWindow> result = (window, reduced, out) -> {
      long[] best = reduced.iterator().next();
      out.collect(Tuple2.of("" + (window.getStart() - shiftMs), text(best[1], best[0])));
    };
    return values.windowAll(TumblingEventTimeWindows.of(size))
        .reduce((a, b) -> a[1] > b[1] || a[1] == b[1] && a[0] < b[0] ? a : b, result, RESULT);
  }

  /** q8. */
  static DataStream<Tuple2<String, String>> newSellers(DataStream<byte[]> input) {
    WindowFunction<Tuple3<Long, String, Long>, Tuple2<String, String>, Long, TimeWindow> result = (id, window, reduced, out) -> {
      Tuple3<Long, String, Long> seen = reduced.iterator().next();
      if (!seen.f1.isEmpty() && seen.f2 > 0) out.collect(Tuple2.of(id + "@" + window.getStart(), seen.f1));
    };
    return events(input, SELLER, event -> {
      if (event.Person != null) return Tuple3.of(event.Person.id, event.Person.name, 0L);
      return event.Auction == null ? null : Tuple3.of(event.Auction.seller, "", event.Auction.id);
    }).keyBy(event -> event.f0, Types.LONG)
        .window(TumblingEventTimeWindows.of(WINDOW))
        .reduce((a, b) -> Tuple3.of(a.f0, a.f1 + b.f1, Math.max(a.f2, b.f2)), result, RESULT);
  }

  /** q11. */
  static DataStream<Tuple2<String, String>> sessions(DataStream<byte[]> input) {
    WindowFunction<long[], Tuple2<String, String>, Long, TimeWindow> result =
        (bidder, window, reduced, out) -> out.collect(Tuple2.of(bidder + "@" + window.getStart(), "" + reduced.iterator().next()[1]));
    return bids(input, LONGS, bid -> new long[] {bid.bidder, 1})
        .keyBy(bid -> bid[0], Types.LONG)
        .window(EventTimeSessionWindows.withGap(WINDOW))
        .reduce((a, b) -> new long[] {a[0], a[1] + b[1]}, result, RESULT);
  }

  /** q15. For each bidder and auction, a bit mask holds the price ranks that were seen. */
  static class DailyStatistics extends KeyedProcessFunction<Long, long[], Tuple2<String, String>> {
    transient ValueState<long[]> totals;
    transient MapState<Long, Integer> bidders, auctions;

    @Override
    public void open(OpenContext context) {
      totals = getRuntimeContext().getState(new ValueStateDescriptor<>("totals", LONGS));
      bidders = getRuntimeContext().getMapState(new MapStateDescriptor<>("bidders", Types.LONG, Types.INT));
      auctions = getRuntimeContext().getMapState(new MapStateDescriptor<>("auctions", Types.LONG, Types.INT));
    }

    @Override
    public void processElement(long[] bid, Context context, Collector<Tuple2<String, String>> out) throws Exception {
      long[] before = totals.value(), counts = before == null ? new long[12] : before;
      int rank = (int) bid[3];
      counts[0]++;
      counts[rank]++;
      countDistinct(bidders, bid[1], rank, counts, 4);
      countDistinct(auctions, bid[2], rank, counts, 8);
      totals.update(counts);
      out.collect(Tuple2.of("" + bid[0], text(counts)));
    }

    static void countDistinct(MapState<Long, Integer> seen, long id, int rank, long[] counts, int first) throws Exception {
      Integer stored = seen.get(id);
      int mask = stored == null ? 0 : stored;
      if ((mask & 1 << rank) != 0) return;
      if (mask == 0) counts[first]++;
      counts[first + rank]++;
      seen.put(id, mask | 1 << rank);
    }
  }

  /** q17. The state has the columns of the result. */
  static DataStream<Tuple2<String, String>> auctionStatistics(DataStream<byte[]> input) {
    return bids(input, LONGS, bid -> new long[] {bid.auction, bid.date_time / DAY_MS, bid.price})
        .keyBy(bid -> bid[0] << 20 | bid[1], Types.LONG)
        .process(new Keyed<Long, long[], long[], Tuple2<String, String>>(LONGS, (bid, before, out) -> {
          long[] row = before == null ? new long[] {0, 0, 0, 0, Long.MAX_VALUE, 0, 0, 0} : before;
          long price = bid[2];
          row[0]++;
          row[rank(price)]++;
          row[4] = Math.min(row[4], price);
          row[5] = Math.max(row[5], price);
          row[7] += price;
          row[6] = row[7] / row[0];
          out.collect(Tuple2.of(bid[0] + "@" + bid[1] * DAY_MS, text(row)));
          return row;
        }), RESULT);
  }

  /** q18. A bid is its key, time and text. */
  static DataStream<Tuple2<String, String>> lastBids(DataStream<byte[]> input) {
    TypeInformation<Tuple3<String, Long, String>> type = Types.TUPLE(Types.STRING, Types.LONG, Types.STRING);
    return bids(input, type, bid -> Tuple3.of(bid.bidder + "/" + bid.auction, bid.date_time, bid.price + "," + bid.channel + "," + bid.url + "," + bid.extra))
        .keyBy(bid -> bid.f0, Types.STRING)
        .process(new Keyed<String, Tuple3<String, Long, String>, Tuple3<String, Long, String>, Tuple2<String, String>>(type, (bid, last, out) -> {
          if (last != null && (bid.f1 < last.f1 || bid.f1.equals(last.f1) && bid.f2.compareTo(last.f2) <= 0)) return null;
          out.collect(Tuple2.of(bid.f0, bid.f1 + "," + bid.f2));
          return bid;
        }), RESULT);
  }
}
