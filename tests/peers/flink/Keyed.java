import java.io.Serializable;
import java.time.Duration;
import org.apache.flink.api.common.functions.OpenContext;
import org.apache.flink.api.common.state.StateTtlConfig;
import org.apache.flink.api.common.state.ValueState;
import org.apache.flink.api.common.state.ValueStateDescriptor;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.streaming.api.functions.KeyedProcessFunction;
import org.apache.flink.util.Collector;

/** A process function with one value of state per key. */
class Keyed<K, I, S, O> extends KeyedProcessFunction<K, I, O> {
  interface Step<I, S, O> extends Serializable {
    /** Receives null for a new key. Returns the new state, or null if it is unchanged. */
    S apply(I input, S state, Collector<O> out);
  }

  private final TypeInformation<S> type;
  private final Step<I, S, O> step;
  private Duration ttl;
  private transient ValueState<S> state;

  Keyed(TypeInformation<S> type, Step<I, S, O> step) {
    this.type = type;
    this.step = step;
  }

  /** Makes the state expire by the wall clock, in a compaction filter. Flink has no time to live in event time. */
  Keyed<K, I, S, O> expiring(Duration ttl) {
    this.ttl = ttl;
    return this;
  }

  @Override
  public void open(OpenContext context) {
    ValueStateDescriptor<S> descriptor = new ValueStateDescriptor<>("state", type);
    if (ttl != null) descriptor.enableTimeToLive(StateTtlConfig.newBuilder(ttl).build());
    state = getRuntimeContext().getState(descriptor);
  }

  @Override
  public void processElement(I input, Context context, Collector<O> out) throws Exception {
    S next = step.apply(input, state.value(), out);
    if (next != null) state.update(next);
  }
}
