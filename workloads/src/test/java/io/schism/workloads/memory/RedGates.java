package io.schism.workloads.memory;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.Arguments;

/** Lists the seeded bugs that each workload must detect. Without a bug, each workload must be valid. */
public final class RedGates {
    private static final List<Gate> GATES = List.of(
            gate("register", Bug.STALE_READS, Bug.WRITES_LOST),
            gate("store", Bug.STALE_READS, Bug.WRITES_LOST, Bug.WRITES_DOUBLED, Bug.TORN, Bug.EVENTS_LOST),
            gate("versioned-register", Bug.WRITES_DOUBLED, Bug.STALE_READS),
            gate("append", Bug.GUARDS_IGNORED, Bug.STALE_READS, Bug.TORN, Bug.WRITES_LOST),
            gate("wr", Bug.STALE_READS, Bug.TORN),
            gate("set", Bug.GUARDS_IGNORED, Bug.STALE_READS, Bug.WRITES_LOST),
            gate("cache", Bug.EVENTS_LOST, Bug.WRITES_LOST),
            gate("counter", Bug.GUARDS_IGNORED, Bug.WRITES_LOST, Bug.STALE_READS),
            gate("unique-ids", Bug.REVISIONS_REUSED),
            gate("queue", Bug.GUARDS_IGNORED, Bug.WRITES_LOST, Bug.STALE_READS),
            gate("bank", Bug.GUARDS_IGNORED, Bug.TORN),
            gate("saga", Bug.TORN, Bug.WRITES_LOST, Bug.GUARDS_IGNORED),
            gate("lock-fenced", Bug.DISK_LOST),
            gate("lock-timed-early", Bug.DISK_LOST),
            gate("lease", Bug.LEASES_END_EARLY, Bug.LEASES_NEVER_END, Bug.RENEWALS_LOST),
            gate("watch", Bug.EVENTS_LOST, Bug.EVENTS_TWICE),
            gate(
                    "kubernetes",
                    Bug.PROGRESS_TOO_EARLY,
                    Bug.EVENTS_LOST,
                    Bug.EVENTS_TWICE,
                    Bug.PAGES_MIXED,
                    Bug.STREAMS_MIXED,
                    Bug.CREATED_TWICE,
                    Bug.GUARDS_IGNORED,
                    Bug.STALE_READS,
                    Bug.WRITES_LOST,
                    Bug.LEASES_END_EARLY),
            gate("election", Bug.STALE_READS, Bug.REVISIONS_REUSED),
            gate("service-discovery", Bug.LEASES_END_EARLY, Bug.LEASES_NEVER_END, Bug.RENEWALS_LOST, Bug.EVENTS_LOST));

    private RedGates() {}

    private record Gate(String workload, List<Bug> bugs) {}

    private static Gate gate(String workload, Bug... bugs) {
        return new Gate(workload, Arrays.asList(bugs));
    }

    /** Returns the names of all workloads that check the store. */
    public static Stream<String> workloads() {
        return GATES.stream().map(Gate::workload);
    }

    /** Returns every pair of a workload and a bug that it must detect. */
    public static Stream<Arguments> bugs() {
        return GATES.stream().flatMap(gate -> gate.bugs().stream().map(bug -> Arguments.of(gate.workload(), bug)));
    }
}
