package io.schism.results.spi.metrics;

import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.spi.history.OperationKind;
import io.schism.results.spi.run.RecordedCall;
import shaded.schism.org.HdrHistogram.Histogram;

/**
 * Outcome counts and latencies for one operation. Latencies are in nanoseconds and cover only {@code ok} calls; they
 * are 0 if there are none, and for bookkeeping operations such as watch polls. Immutable.
 *
 * @param f the operation name, such as {@code read}
 * @param ok the number of successful calls
 * @param preconditionFailed the number of calls that failed a precondition
 * @param unavailable the number of calls that failed because no node was available
 * @param notLeader how many of the unavailable calls were only sent to a follower that does not forward them
 * @param info the number of indeterminate calls
 * @param p50 the median latency
 * @param p95 the 95th percentile latency
 * @param p99 the 99th percentile latency
 * @param max the maximum latency
 */
public record OperationMetrics(
        String f,
        long ok,
        long preconditionFailed,
        long unavailable,
        long notLeader,
        long info,
        long p50,
        long p95,
        long p99,
        long max) {

    private static final int DIGITS = 3;

    /** Returns the total number of calls. */
    public long total() {
        return ok + preconditionFailed + unavailable + info;
    }

    /** Counts calls. Not thread-safe. */
    static final class Count {
        private final Histogram latencies = new Histogram(DIGITS);
        private final long[] endings = new long[RecordedCall.Ending.values().length];
        private long notLeader;

        void add(RecordedCall call) {
            if (call.errorKind() == ErrorKind.NOT_LEADER && call.ending() == RecordedCall.Ending.UNAVAILABLE) {
                notLeader++;
            }
            endings[call.ending().ordinal()]++;
            if (call.ending() == RecordedCall.Ending.OK
                    && call.latency() >= 0
                    && !OperationKind.isBookkeeping(call.invocation())) {
                latencies.recordValue(call.latency());
            }
        }

        private long count(RecordedCall.Ending ending) {
            return endings[ending.ordinal()];
        }

        OperationMetrics metrics(String f) {
            return new OperationMetrics(
                    f,
                    count(RecordedCall.Ending.OK),
                    count(RecordedCall.Ending.PRECONDITION_FAILED),
                    count(RecordedCall.Ending.UNAVAILABLE),
                    notLeader,
                    count(RecordedCall.Ending.INDETERMINATE),
                    latencies.getValueAtPercentile(50),
                    latencies.getValueAtPercentile(95),
                    latencies.getValueAtPercentile(99),
                    latencies.getMaxValue());
        }
    }
}
