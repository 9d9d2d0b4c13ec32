package io.schism.core.internal.coverage;

import io.schism.checkers.history.Operation;
import io.schism.nemesis.spi.Coverage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Counts the {@link Coverage} conditions of watch polls that wait for a revision. Not thread-safe. */
final class WatchCounter {
    /** A watch that is more revisions behind than this catches up in several batches. */
    private static final long FAR_BEHIND = 1_000;

    private final Map<Coverage, Long> counts = new EnumMap<>(Coverage.class);

    /** The revisions from which the watches so far would continue. */
    private final List<Long> continuations = new ArrayList<>();

    /** Returns the counts. A condition is absent until the workload has sent a poll that can cover it. */
    Map<Coverage, Long> counts() {
        return Collections.unmodifiableMap(counts);
    }

    void completed(Operation invocation, Operation completion) {
        if (!invocation.f().equals("changes")
                || !(invocation.value() instanceof Map<?, ?> request)
                || !(request.get("until") instanceof Long until)
                || !(request.get("from") instanceof Long from)) {
            return;
        }
        long reached = completion.type() == Operation.Type.OK
                        && completion.value() instanceof Map<?, ?> response
                        && response.get("at") instanceof Long at
                ? at
                : 0;
        if (request.containsKey("key")) {
            counts.merge(Coverage.QUIET_PROGRESS, reached >= until ? 1L : 0L, Long::sum);
            return;
        }
        boolean started = reached >= from && !continuations.remove(from);
        if (reached >= from && reached < until) {
            continuations.add(reached + 1);
        }
        counts.merge(Coverage.LAGGING_WATCH, started && until - from >= FAR_BEHIND ? 1L : 0L, Long::sum);
    }
}
