package io.schism.workloads.discovery;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Findings;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.workloads.lease.CalmLease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks that every list contains all instances that are definitely alive and none that is definitely dead.
 *
 * <p>Each list is expanded into one read per instance, and {@link CalmLease} checks those reads like leased keys. A
 * listed instance that was never registered is a {@code ghost}. The view of a follower that has caught up with the
 * store counts as a list. An unlisted instance is skipped if its last operation is more than a minute from the list.
 */
final class Discovery implements Checker {
    private static final String NAME = "discovery";
    private static final long FORGOTTEN = Duration.ofMinutes(1).toNanos();

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        Findings findings = new Findings(NAME);
        History reads = new Expansion(history, findings).reads();
        CheckResult leases = new CalmLease().check(reads, budget);
        CheckResult ghosts = findings.result(Map.of(), null, "every listed instance was registered");
        return CheckResult.compose(NAME, List.of(leases, ghosts));
    }

    /** Expands every list into one read per instance. Not thread-safe. */
    private static final class Expansion {
        private final History history;
        private final Findings findings;
        private final List<Operation> expanded = new ArrayList<>();

        private final Map<String, Long> heardOf = new LinkedHashMap<>();

        /** Maps the synthetic process number of each expanded read to the process that ran the list. */
        private final Map<Integer, Integer> readers = new HashMap<>();

        private int process;

        Expansion(History history, Findings findings) {
            this.history = history;
            this.findings = findings;
        }

        History reads() {
            List<List<Operation>> parts = new ArrayList<>();
            for (int i = 0; i < history.size(); i++) {
                List<Operation> part = new ArrayList<>();
                parts.add(part);
                Operation operation = history.get(i);
                if (!operation.ofClient()) {
                    part.add(operation);
                    continue;
                }
                process = Math.max(process, operation.process() + 1);
                if (!operation.f().equals(DiscoveryWorkload.DISCOVER)
                        && !operation.f().equals(DiscoveryWorkload.FOLLOW)) {
                    String instance = String.valueOf(operation.key());
                    heardOf.put(instance, operation.time());
                    part.add(operation.withKeyAndValue(instance, operation.value()));
                }
            }
            for (int i = 0; i < history.size(); i++) {
                Operation operation = history.get(i);
                if (operation.type() == Operation.Type.OK && complete(operation)) {
                    list(parts.get(history.pairOf(i)), parts.get(i), history.get(history.pairOf(i)), operation);
                }
            }
            parts.forEach(expanded::addAll);
            return History.of(expanded).withProcesses(one -> readers.getOrDefault(one, one));
        }

        /** Returns whether the operation must reflect every change made before its invocation. */
        private static boolean complete(Operation operation) {
            return operation.f().equals(DiscoveryWorkload.DISCOVER)
                    || (operation.f().equals(DiscoveryWorkload.FOLLOW)
                            && operation.value() instanceof Map<?, ?> value
                            && Boolean.TRUE.equals(value.get(DiscoveryWorkload.LAST)));
        }

        private void list(List<Operation> before, List<Operation> after, Operation invocation, Operation completion) {
            if (!(completion.value() instanceof Map<?, ?> value)
                    || !(value.get(DiscoveryWorkload.INSTANCES) instanceof List<?> found)) {
                findings.unfit(completion, "its value has no list of instances");
                return;
            }
            Set<String> listed = new LinkedHashSet<>();
            found.forEach(instance -> listed.add(String.valueOf(instance)));
            for (String instance : listed) {
                if (!heardOf.containsKey(instance)) {
                    findings.add(
                            "ghost",
                            "Unexpected instance: process " + completion.process() + " listed instance " + instance
                                    + ", which was never registered",
                            List.of(invocation, completion),
                            Map.of());
                }
            }
            heardOf.forEach((instance, last) -> {
                if (listed.contains(instance) || Math.abs(completion.time() - last) < FORGOTTEN) {
                    before.add(read(invocation, instance, null));
                    after.add(read(completion, instance, seen(value, listed.contains(instance))));
                    readers.put(process, completion.process());
                    process++;
                }
            });
        }

        /**
         * Returns the value of an expanded read. It includes the revision of the list, because a keep-alive counts only
         * if the node that acknowledged it was still the leader at that revision.
         */
        private static Object seen(Map<?, ?> list, boolean found) {
            return list.get(DiscoveryWorkload.REVISION) instanceof Long revision
                    ? Map.of("at", revision, "missing", found ? List.of() : List.of(0L))
                    : found;
        }

        private Operation read(Operation of, String instance, @Nullable Object found) {
            return new Operation(of.index(), of.time(), process, of.type(), "read", instance, found, null, of.node());
        }
    }
}
