package io.schism.workloads.spi;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.GuaranteeTally;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.IncrementalChecker;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.ExemptionRule;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.checkers.spi.liveness.Attempt;
import io.schism.workloads.FinalPhase;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import io.schism.workloads.generate.Task;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Reads every used key from every node after all faults are healed. Without these reads, data loss in a key that the
 * workload has stopped using would go unnoticed. If there are too many keys, each is read from fewer nodes
 * ({@link #MAX_READS}).
 *
 * <p>As a checker, this class only reports coverage; other checkers verify the values. Its verdict is unknown if all
 * attempts to read a key failed. It counts the other keys that were not read as excused. Immutable.
 */
public final class FinalReads implements IncrementalChecker {
    /**
     * The maximum number of final reads, excluding retries. A slow cluster on a busy machine must be able to serve
     * them before the harness ends the final phase.
     */
    public static final int MAX_READS = 4_000;

    private static final int MAX_ATTEMPTS = 5;
    private static final Duration RETRY_DELAY = Duration.ofMillis(500);
    private static final int MAX_REPORTED_KEYS = 10;
    private static final ExemptionRule UNREAD_KEY =
            new ExemptionRule("unread-key", "no read of the key succeeded in the final phase");

    private final Function<Operation, ? extends Collection<?>> keys;
    private final Function<Operation, Boolean> reads;

    /**
     * Creates the final reads for a workload.
     *
     * @param keys returns the keys of an invocation or completion, or none if the operation is not part of the workload
     * @param reads returns whether an operation is read-only
     */
    public FinalReads(Function<Operation, ? extends Collection<?>> keys, Function<Operation, Boolean> reads) {
        this.keys = keys;
        this.reads = reads;
    }

    /**
     * Creates the final reads for a workload with one key per operation.
     *
     * @param read the name of the workload's read operation
     */
    public static FinalReads ofKeys(String read) {
        return new FinalReads(
                operation -> operation.key() == null ? List.of() : List.of(operation.key()),
                operation -> operation.f().equals(read));
    }

    /** Returns a final phase that builds its generator from the keys of all invocations, in order of first use. */
    public FinalPhase phase(Function<List<Object>, Generator> generator) {
        Set<Object> usedKeys = new LinkedHashSet<>();
        return FinalPhase.of(
                operation -> {
                    if (operation.ofClient() && operation.type() == Operation.Type.INVOKE) {
                        usedKeys.addAll(keys.apply(operation));
                    }
                },
                () -> generator.apply(new ArrayList<>(usedKeys)));
    }

    /**
     * Returns a final phase that reads the used keys from every node.
     *
     * @param batchSize the maximum number of keys per request
     * @param request builds the read for a batch of keys
     */
    public FinalPhase phase(WorkloadOptions options, int batchSize, Function<List<Object>, Task> request) {
        return phase(usedKeys -> {
            List<Task> tasks = new ArrayList<>();
            for (int from = 0; from < usedKeys.size(); from += batchSize) {
                tasks.add(request.apply(usedKeys.subList(from, Math.min(usedKeys.size(), from + batchSize))));
            }
            return onEveryNode(tasks, options.nodes());
        });
    }

    /** Runs each task on every node. Retries are delayed, so that a brief election does not use up all attempts. */
    public static Generator onEveryNode(List<Task> tasks, int nodes) {
        return Generators.onEveryNode(tasks, nodes, MAX_READS, MAX_ATTEMPTS, RETRY_DELAY);
    }

    /** Runs each task once, on any node. Failures are retried on the same node after a delay. */
    public static Generator onAnyNode(List<Task> tasks, int nodes) {
        return Generators.onEveryNode(tasks, nodes, tasks.size(), MAX_ATTEMPTS, RETRY_DELAY);
    }

    @Override
    public String name() {
        return "final-reads";
    }

    @Override
    public IncrementalCheck start(Budget budget, HistoryArchive archive) {
        TrailingReads phase = new TrailingReads();
        return IncrementalCheck.decidedAtEnd(phase::accept, phase::result);
    }

    /** Tracks the final phase: the reads after the last other operation, from where on the data cannot change. */
    private final class TrailingReads {
        private final Set<Object> used = new LinkedHashSet<>();
        private Set<Object> seen = new HashSet<>();
        private Map<Integer, Operation> readers = new HashMap<>();
        private Map<Object, Integer> failures = new HashMap<>();
        private long read;
        private long start;
        private long end;

        void accept(Operation operation) {
            end = operation.time();
            if (!operation.ofClient() && operation.f().equals(FaultPeriod.STALL)) {
                return; // A stall changes no data, so the reads before it still count.
            }
            if (operation.ofClient() && operation.type() == Operation.Type.INVOKE) {
                used.addAll(keys.apply(operation));
            }
            if (!operation.ofClient() || !reads.apply(operation)) {
                // New collections, because clearing one takes time in proportion to its largest size.
                seen = seen.isEmpty() ? seen : new HashSet<>();
                readers = readers.isEmpty() ? readers : new HashMap<>();
                failures = failures.isEmpty() ? failures : new HashMap<>();
                read = 0;
                start = operation.time();
            } else if (operation.type() == Operation.Type.INVOKE) {
                readers.put(operation.process(), operation);
            } else {
                completed(operation);
            }
        }

        private void completed(Operation completion) {
            Operation invocation = readers.remove(completion.process());
            if (invocation == null) {
                return;
            }
            if (completion.type() == Operation.Type.OK) {
                Collection<?> returned = keys.apply(completion);
                seen.addAll(returned);
                read += returned.size();
            } else if (!new Attempt(invocation, completion, completion.time()).progressed()) {
                keys.apply(invocation).stream().distinct().forEach(key -> failures.merge(key, 1, Integer::sum));
            }
        }

        CheckResult result() {
            long usedKeys = used.size();
            used.removeAll(seen);
            GuaranteeTally durability = new GuaranteeTally("final-state");
            durability.checked(usedKeys - used.size());
            List<Object> unreadable = used.stream()
                    .filter(key -> failures.getOrDefault(key, 0) >= MAX_ATTEMPTS)
                    .toList();
            durability.excuse(UNREAD_KEY.between(start, end), used.size() - unreadable.size());
            CheckResult result =
                    FinalReads.this.result(usedKeys, used, read).withGuarantees(List.of(durability.counts()));
            return unreadable.isEmpty()
                    ? result
                    : result.withVerdict(
                            Verdict.UNKNOWN,
                            "every final read of " + Formats.count(unreadable.size(), "key") + " failed (for example, "
                                    + unreadable.get(0) + "), so data may have been lost");
        }
    }

    private CheckResult result(long usedKeys, Set<Object> unread, long read) {
        if (usedKeys == 0) {
            return CheckResult.valid(name(), "no keys were used, so there were no final reads");
        }
        record Details(long keys, long unread, long reads, List<Object> unreadKeys) {}
        String reason = unread.isEmpty()
                ? "the final phase read all keys (" + Formats.count(usedKeys, "key") + ", "
                        + Formats.count(read, "read") + ")"
                : "the final phase did not read " + Formats.count(unread.size()) + " of "
                        + Formats.count(usedKeys, "key") + " (for example, "
                        + unread.iterator().next() + "), so data loss there would go undetected";
        return CheckResult.of(
                name(),
                Verdict.VALID,
                reason,
                new Details(
                        usedKeys,
                        unread.size(),
                        read,
                        unread.stream().limit(MAX_REPORTED_KEYS).toList()));
    }
}
