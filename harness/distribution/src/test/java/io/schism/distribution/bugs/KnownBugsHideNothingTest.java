package io.schism.distribution.bugs;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.bugs.KnownBugs;
import io.schism.base.spi.input.InputValue;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.core.internal.recognition.Recognition;
import io.schism.results.spi.run.NodeEvent;
import io.schism.results.spi.run.RecordedCall;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.verdict.Failure;
import io.schism.workloads.memory.Bug;
import io.schism.workloads.memory.MemoryCluster;
import io.schism.workloads.memory.SimulatedRun;
import io.schism.workloads.spi.catalog.Workloads;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that adding a known bug never hides another bug. The history of every seeded bug is classified with the
 * version, settings, faults and log events of every known bug. If the workload can show the known bug, an occurrence of
 * it is also added to the history.
 */
class KnownBugsHideNothingTest {
    /** The second at which the scripted part of a run begins. Every simulated run has ended by then. */
    private static final int ORIGIN = 1_000;

    @ParameterizedTest
    @CsvSource({"register, WRITES_LOST", "lease, LEASES_END_EARLY", "store, WRITES_LOST"})
    void aSeededBugRemainsNewInEachWorkloadWithKnownBugs(String workload, Bug seeded) {
        aSeededBugRemainsNew(workload, seeded);
    }

    @ParameterizedTest
    @MethodSource("io.schism.workloads.memory.SeededBugs#bugs")
    @Tag("slow")
    void aSeededBugRemainsNew(String workload, Bug seeded) {
        History history = failingRuns(workload, seeded).findFirst().orElseThrow();
        History duringFaults = shift(history, ORIGIN + 21);
        CheckResult alone = SimulatedRun.check(Workloads.named(workload), duringFaults);
        assertThat(alone.verdict()).isEqualTo(Verdict.INVALID);

        Set<Object> circumstances = new HashSet<>();
        for (String system : List.of("ratis", "etcd", "kine")) {
            for (KnownBug known : KnownBugs.listedBy(RecognitionFixture.PLUGINS.system(system))) {
                if (known.matches().isEmpty()) {
                    continue;
                }
                Scenario scenario = new Scenario(system, workload, known);
                if (KnownBugs.of(RecognitionFixture.PLUGINS.system(system))
                        .weakReads(known)
                        .isPresent()) {
                    assertBreaksWeakerGuarantee(scenario, seeded);
                    continue;
                }
                if (circumstances.add(List.of(scenario.info, scenario.faults))) {
                    assertThat(scenario.bugs(duringFaults, alone))
                            .as("in the circumstances of %s", known.id())
                            .contains("");
                }
                // Revisions order the whole store, so an occurrence can only follow the seeded history.
                History base = Set.of("store", "lease").contains(workload) ? history : duringFaults;
                scenario.addOccurrence(base)
                        .ifPresent(both -> assertThat(scenario.bugs(both, checkListingAll(workload, both)))
                                .as("beside an occurrence of %s", known.id())
                                .contains("", known.id()));
            }
        }
    }

    /**
     * A setting that permits stale reads makes some violations legal, such as a lost write that is soon overwritten.
     * Any bug other than stale reads must still show in a run that is long enough.
     */
    private static void assertBreaksWeakerGuarantee(Scenario scenario, Bug seeded) {
        if (seeded != Bug.STALE_READS) {
            boolean reported = failingRuns(scenario.workload, seeded)
                    .map(history -> shift(history, ORIGIN + 21))
                    .anyMatch(history -> scenario.bugs(
                                    history, SimulatedRun.check(Workloads.named(scenario.workload), history))
                            .contains(""));
            assertThat(reported).as("with %s", scenario.known.id()).isTrue();
        }
    }

    /** Lists every violation, because a known bug is looked for only if it is among the listed ones. */
    private static CheckResult checkListingAll(String workload, History history) {
        return SimulatedRun.check(
                Workloads.named(workload), history, Budget.ofDefaults().withEvidence(2_000));
    }

    /** Lazily returns the histories that show a bug, shortest first. */
    private static Stream<History> failingRuns(String workload, Bug seeded) {
        return Stream.of(1, 4, 8, 16, 32)
                .map(seconds -> SimulatedRun.options(11, Duration.ofSeconds(seconds)))
                .map(options -> SimulatedRun.run(Workloads.named(workload), options, MemoryCluster.with(seeded)))
                .filter(history ->
                        SimulatedRun.check(Workloads.named(workload), history).verdict() == Verdict.INVALID);
    }

    private static History shift(History history, long seconds) {
        return History.of(history.operations().stream()
                .map(each -> each.withTime(each.time() + TimeUnit.SECONDS.toNanos(seconds)))
                .toList());
    }

    /** The circumstances of one known bug. */
    private static final class Scenario extends RecognitionFixture {
        private final KnownBug known;
        private final RunInfo info;

        Scenario(String system, String workload, KnownBug known) {
            super(ORIGIN);
            this.workload = workload;
            this.known = known;
            Map<String, String> settings = new HashMap<>(Map.of(KnownBugs.BUILD, KnownBugs.RELEASE));
            InputValue entry = InputValue.of(known.id(), known.toMap());
            entry.find("settings")
                    .ifPresent(all -> all.members()
                            .forEach((name, values) ->
                                    settings.put(name, values.oneOrMore().get(0).text())));
            settings.put(
                    "version",
                    entry.find("versions")
                            .map(all -> all.items().get(all.items().size() - 1).text())
                            .orElse("3.4.23"));
            info = new RunInfo(
                    workload, system, "local", NODES, 3, 1, Instant.EPOCH, null, null, List.of(), Map.of(), settings);
            fault(known.id().contains("partition") ? "partition" : "pause", "");
            fault("packet", "");
            fault("power", "", "n3", 40, 41);
            fault("disk", "slow-fsync", "n1", 17, 22);
            logged("n3", NodeEvent.Kind.REVOCATION_FAILED, 22.2);
        }

        List<String> bugs(History history, CheckResult result) {

            return Recognition.classify(
                            new RunRecord(info, history, faults, result, List.of(), roles).withEvents(events),
                            HistoryArchive.of(history),
                            bugsOf(info),
                            Workloads.named(workload).checkers(CheckerOptions.ofDefaults()),
                            budget)
                    .attribution()
                    .failures()
                    .stream()
                    .map(Failure::bug)
                    .toList();
        }

        Optional<History> addOccurrence(History seeded) {
            long revision = RecordedCall.of(seeded).stream()
                    .mapToLong(RecordedCall::revision)
                    .max()
                    .orElseThrow();
            baseRevision = revision;
            switch (workload + " " + known.id()) {
                case "register ratis-default-reads",
                        "register ratis-linearizable-reads",
                        "register etcd-stale-linearizable-reads" -> staleRead("known", 2);
                case "lease etcd-renewed-leases",
                        "lease etcd-leases-after-pause",
                        "lease etcd-leases-after-partition",
                        "store etcd-renewed-leases",
                        "store etcd-leases-after-pause",
                        "store etcd-leases-after-partition" -> expiredLease("known", 10, 2, 22.5);
                case "lease etcd-renewed-after-revocation" -> renewRevokedLease();
                case "store etcd-first-event-lacks-previous-value" -> omitPreviousValue(revision);
                case "store kine-revision-reused" -> reuseRevision(revision);
                default -> {
                    return Optional.empty();
                }
            }
            // Adding a multiple of the number of nodes leaves each process on its node.
            seeded.operations().forEach(each -> operations.add(each.withProcess(each.process() + NODES.size())));
            return Optional.of(history());
        }

        private void omitPreviousValue(long revision) {
            List<Object> x = List.of("a", revision + 1, "x", 1L, revision + 1);
            List<Object> y = List.of("a", revision + 2, "y", 2L, revision + 1);
            call(null, 0, 2, "put", Map.of("key", "a", "value", "x"), Map.of("at", revision + 1));
            call(null, 0, 3, "put", Map.of("key", "a", "value", "y"), Map.of("at", revision + 2));
            call(
                    null,
                    0,
                    4,
                    "changes",
                    Map.of("from", revision + 1),
                    Map.of("at", revision + 2, "changes", List.of(x, y)));
            watch(1, 5, revision + 2, List.of(y), List.of());
            watch(2, 6, revision + 2, List.of(y), List.of(x));
        }
    }
}
