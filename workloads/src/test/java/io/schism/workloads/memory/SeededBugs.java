package io.schism.workloads.memory;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.Arguments;

/** Lists the seeded bugs that each workload must detect. Without a bug, each workload must be valid. */
public final class SeededBugs {
    private static final List<Expectation> EXPECTATIONS = List.of(
            expectation("register", Bug.STALE_READS, Bug.WRITES_LOST),
            expectation("store", Bug.STALE_READS, Bug.WRITES_LOST, Bug.WRITES_DOUBLED, Bug.TORN, Bug.EVENTS_LOST),
            expectation("versioned-register", Bug.WRITES_DOUBLED, Bug.STALE_READS),
            expectation("append", Bug.GUARDS_IGNORED, Bug.STALE_READS, Bug.TORN, Bug.WRITES_LOST),
            expectation("wr", Bug.STALE_READS, Bug.TORN),
            expectation("set", Bug.GUARDS_IGNORED, Bug.STALE_READS, Bug.WRITES_LOST),
            expectation("cache", Bug.EVENTS_LOST, Bug.WRITES_LOST),
            expectation("counter", Bug.GUARDS_IGNORED, Bug.WRITES_LOST, Bug.STALE_READS),
            expectation("unique-ids", Bug.REVISIONS_REUSED),
            expectation("queue", Bug.GUARDS_IGNORED, Bug.WRITES_LOST, Bug.STALE_READS),
            expectation("bank", Bug.GUARDS_IGNORED, Bug.TORN),
            expectation("saga", Bug.TORN, Bug.WRITES_LOST, Bug.GUARDS_IGNORED),
            expectation("lock-fenced", Bug.DISK_LOST),
            expectation("lock-timed-early", Bug.DISK_LOST),
            expectation(
                    "lease",
                    Bug.LEASES_END_EARLY,
                    Bug.LEASES_NEVER_END,
                    Bug.RENEWALS_LOST,
                    Bug.REVOKED_LEASES_RENEWED,
                    Bug.REVOKED_KEYS_STAY),
            expectation(
                    "watch",
                    Bug.EVENTS_LOST,
                    Bug.EVENTS_TWICE,
                    Bug.EVENTS_REORDERED,
                    Bug.EVENTS_INVENTED,
                    Bug.EVENTS_CLAIM_CREATION,
                    Bug.PROGRESS_TOO_EARLY,
                    Bug.PROGRESS_GOES_BACK,
                    Bug.REVISIONS_SPLIT,
                    Bug.WATCHES_START_EARLY),
            expectation(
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
            expectation("election", Bug.STALE_READS, Bug.REVISIONS_REUSED),
            expectation(
                    "service-discovery",
                    Bug.LEASES_END_EARLY,
                    Bug.LEASES_NEVER_END,
                    Bug.RENEWALS_LOST,
                    Bug.EVENTS_LOST));

    private SeededBugs() {}

    private record Expectation(String workload, List<Bug> bugs) {}

    private static Expectation expectation(String workload, Bug... bugs) {
        return new Expectation(workload, Arrays.asList(bugs));
    }

    /** Returns the names of the workloads that test the store, as opposed to demonstrating a client bug. */
    public static Stream<String> workloads() {
        return EXPECTATIONS.stream().map(Expectation::workload);
    }

    /** Returns every pair of a workload and a bug that it must detect. */
    public static Stream<Arguments> bugs() {
        return EXPECTATIONS.stream()
                .flatMap(expectation ->
                        expectation.bugs().stream().map(bug -> Arguments.of(expectation.workload(), bug)));
    }
}
