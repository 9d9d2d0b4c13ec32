package io.schism.results.spi.metrics;

import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.stats.UnexpectedErrors;
import io.schism.results.spi.run.RecordedCall;
import io.schism.results.spi.run.RunInfo;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The count of one kind of client error, per node. Immutable.
 *
 * @param kind the error, such as {@code timeout}
 * @param ending the outcome of the affected calls
 * @param total the number of errors
 * @param byNode the count per node, in node order; empty if calls cannot be attributed to nodes
 */
public record ErrorMetrics(String kind, RecordedCall.Ending ending, long total, List<Long> byNode) {
    public ErrorMetrics {
        byNode = List.copyOf(byNode);
    }

    /**
     * Returns the key by which a call's error is grouped: the error kind if it is an expected unavailability error, and
     * otherwise the message without its numbers.
     */
    private static String kind(RecordedCall call) {
        Operation completion = call.completion();
        if (completion == null) {
            return "never completed";
        }
        ErrorKind kind = completion.errorKind();
        if (kind == null) {
            return "";
        }
        return kind.unserved() && !completion.unexpected()
                ? kind.id()
                : UnexpectedErrors.withoutNumbers(UnexpectedErrors.message(completion));
    }

    /** Counts errors as calls complete. Not thread-safe. */
    static final class Builder {
        /** The number of kinds beyond which further kinds are counted together. */
        private static final int MAX_KINDS = 1_000;

        private final RunInfo info;
        private final List<String> nodes;
        /** The count of each node, followed by the total. */
        private final Map<Key, long[]> counts = new LinkedHashMap<>();

        private record Key(String kind, RecordedCall.Ending ending) {}

        Builder(RunInfo info) {
            this.info = info;
            this.nodes = info.hasPinnedClients() ? info.nodes() : List.of();
        }

        void add(RecordedCall call) {
            if (call.ending() == RecordedCall.Ending.OK) {
                return;
            }
            Key key = new Key(kind(call), call.ending());
            if (counts.size() >= MAX_KINDS && !counts.containsKey(key)) {
                key = new Key("other errors", call.ending());
            }
            long[] count = counts.computeIfAbsent(key, none -> new long[nodes.size() + 1]);
            count[nodes.size()]++;
            int node = nodes.indexOf(info.nodeOf(call.invocation().process()));
            if (node >= 0) {
                count[node]++;
            }
        }

        /** Returns one entry per kind of error, most frequent first. */
        List<ErrorMetrics> build() {
            List<ErrorMetrics> errors = new ArrayList<>();
            counts.forEach((key, count) -> errors.add(new ErrorMetrics(
                    key.kind(),
                    key.ending(),
                    count[nodes.size()],
                    Arrays.stream(count, 0, nodes.size()).boxed().toList())));
            errors.sort(Comparator.comparingLong(ErrorMetrics::total).reversed());
            return List.copyOf(errors);
        }
    }
}
