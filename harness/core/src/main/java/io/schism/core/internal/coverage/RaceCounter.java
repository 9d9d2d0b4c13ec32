package io.schism.core.internal.coverage;

import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.OperationKind;
import io.schism.nemesis.spi.Coverage;
import io.schism.results.spi.run.RunInfo;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Counts the {@link Coverage} conditions that are races between the requests of the {@code store} workload. They depend
 * on no fault, so the counts are up to date after every operation. Not thread-safe.
 */
final class RaceCounter {
    /** The longest time between a read's response and the next read for the two to count as successive. */
    private static final long SUCCESSION = TimeUnit.MILLISECONDS.toNanos(5);

    /** The number of revisions for which reads and writes wait for each other. */
    private static final int MAX_REVISIONS = 2_000;

    private final RunInfo info;
    private final Map<Coverage, Long> counts = new EnumMap<>(Coverage.class);

    /** The processes that wait for each lock. */
    private final Map<String, Set<Integer>> waiting = new HashMap<>();

    /** The condition that the pending request of a process covers if it succeeds. */
    private final Map<Integer, Coverage> attempts = new HashMap<>();

    private final Map<String, Read> lastReads = new HashMap<>();
    private long highestRevision;

    /** Maps revisions to the completion times of the range reads that returned them. */
    private final NavigableMap<Long, List<Long>> rangeReads = new TreeMap<>();

    /** Maps revisions to the invocation time of the multi-key write that made them. */
    private final NavigableMap<Long, Long> multiKeyWrites = new TreeMap<>();

    private record Read(long end, long revision) {}

    RaceCounter(RunInfo info) {
        this.info = info;
    }

    /** Returns the counts. A condition is absent until the workload has sent a request that can cover it. */
    Map<Coverage, Long> counts() {
        return Collections.unmodifiableMap(counts);
    }

    void invoked(Operation invocation) {
        if (!(invocation.value() instanceof Map<?, ?> request)) {
            return;
        }
        if (acquires(invocation) && request.get("name") instanceof String name) {
            add(Coverage.CONTENDED_LOCK, 0);
            Set<Integer> queue = waiting.computeIfAbsent(name, absent -> new HashSet<>());
            if (queue.size() >= 2) {
                attempts.put(invocation.process(), Coverage.CONTENDED_LOCK);
            }
            queue.add(invocation.process());
        } else if (readsLinearizably(invocation, request)) {
            // If the node reused the previous read's result or its read index, this read would be visibly stale.
            Read last = lastReads.get(info.nodeOf(invocation.process()));
            if (last != null && invocation.time() - last.end <= SUCCESSION && last.revision < highestRevision) {
                attempts.put(invocation.process(), Coverage.SUCCESSIVE_READ);
            }
        }
    }

    void completed(Operation invocation, Operation completion) {
        if (!(invocation.value() instanceof Map<?, ?> request)) {
            return;
        }
        if (acquires(invocation) && request.get("name") instanceof String name) {
            waiting.computeIfAbsent(name, absent -> new HashSet<>()).remove(invocation.process());
        }
        Coverage attempt = attempts.remove(invocation.process());
        if (completion.type() != Operation.Type.OK
                || !(completion.value() instanceof Map<?, ?> response)
                || !(response.get("at") instanceof Long revision)
                || OperationKind.of(invocation) == OperationKind.BOOKKEEPING) {
            return;
        }
        highestRevision = Math.max(highestRevision, revision);
        if (attempt != null) {
            add(attempt, 1);
        }
        if (readsLinearizably(invocation, request)) {
            add(Coverage.SUCCESSIVE_READ, 0);
            lastReads.put(info.nodeOf(invocation.process()), new Read(completion.time(), revision));
        }
        if (invocation.f().equals("get") && request.containsKey("to") && !request.containsKey("at")) {
            rangeRead(revision, completion.time());
        } else if (keysWritten(invocation, request, response) > 1) {
            multiKeyWrite(revision, invocation.time());
        }
    }

    // A range read races a write if it returned the revision just before the write's, while the write was in flight.

    private void rangeRead(long revision, long end) {
        boolean raced = multiKeyWrites.containsKey(revision + 1);
        add(Coverage.RANGE_DURING_WRITE, raced ? 1 : 0);
        if (!raced) {
            rangeReads.computeIfAbsent(revision, absent -> new ArrayList<>()).add(end);
            forgetOldest(rangeReads);
        }
    }

    private void multiKeyWrite(long revision, long start) {
        List<Long> ends = rangeReads.remove(revision - 1);
        if (ends != null) {
            add(
                    Coverage.RANGE_DURING_WRITE,
                    ends.stream().filter(end -> end > start).count());
        }
        multiKeyWrites.put(revision, start);
        forgetOldest(multiKeyWrites);
    }

    private static void forgetOldest(NavigableMap<Long, ?> byRevision) {
        if (byRevision.size() > MAX_REVISIONS) {
            byRevision.pollFirstEntry();
        }
    }

    private void add(Coverage item, long count) {
        counts.merge(item, count, Long::sum);
    }

    private static boolean acquires(Operation invocation) {
        return invocation.f().equals("lock") || invocation.f().equals("campaign");
    }

    private static boolean readsLinearizably(Operation invocation, Map<?, ?> request) {
        return invocation.f().equals("get") && !request.containsKey("at") && !OperationKind.isLocalRead(invocation);
    }

    /** Returns a lower bound on the number of keys that a successful request changed. */
    private static long keysWritten(Operation invocation, Map<?, ?> request, Map<?, ?> response) {
        if (response.get("deleted") instanceof Long deleted) {
            return deleted;
        }
        return invocation.f().equals("txn")
                        && request.get(Boolean.TRUE.equals(response.get("succeeded")) ? "then" : "else")
                                instanceof List<?> steps
                ? steps.stream()
                        .filter(step -> step instanceof List<?> parts && parts.contains("put"))
                        .count()
                : 0;
    }
}
