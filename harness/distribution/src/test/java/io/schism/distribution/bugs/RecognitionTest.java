package io.schism.distribution.bugs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.schism.api.spi.verdict.Judge;
import io.schism.api.system.DatabaseProvider;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Evidence;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.ViolationCollector;
import io.schism.checkers.spi.set.SetFull;
import io.schism.checkers.store.StoreChecker;
import io.schism.core.internal.recognition.Recognition;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Baseline;
import io.schism.core.spi.verdict.CheckedRun;
import io.schism.nightly.internal.baseline.BugCatalog;
import io.schism.nightly.internal.store.Explanation;
import io.schism.results.spi.logtext.LogFormat;
import io.schism.results.spi.result.Attribution;
import io.schism.results.spi.result.MeasuredLimits;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.run.Incident;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.store.RoleLog;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.store.StoredJson;
import io.schism.results.spi.verdict.BugLabel;
import io.schism.results.spi.verdict.Failure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests how runs are matched to known bugs. Each bug's signature must confirm a run that has the bug, and must not
 * confirm similar runs.
 */
class RecognitionTest extends RecognitionFixture {
    private static final BugCatalog BUGS = BugCatalog.of(Plugins.installed());

    @ParameterizedTest
    @CsvSource({
        "ratis, 3.3.0,  linearizable, partition, ratis-linearizable-reads",
        "ratis, 3.4.0-SNAPSHOT, linearizable, partition, ratis-linearizable-reads",
        "ratis, 3.3.0,  default,      partition, ratis-default-reads",
        "ratis, 3.3.0,  logged,       partition, none",
        "ratis, 3.4.0,  linearizable, partition, ratis-linearizable-reads",
        "ratis, 3.4.0,  default,      partition, ratis-default-reads",
        "etcd, 3.5.16, linearizable, packet,    etcd-stale-linearizable-reads",
        "etcd, 3.5.16, linearizable, freeze,    etcd-stale-linearizable-reads",
        "etcd, 3.5.28, linearizable, freeze,    none",
        "etcd, 3.5.16, linearizable, partition, none",
        "etcd, 3.4.42, linearizable, packet,    none",
        "etcd, 3.5.28, linearizable, packet,    none",
        "etcd, 3.7.0,  linearizable, packet,    none",
        "etcd, main,   linearizable, packet,    none"
    })
    void confirmsAStaleLeaderReadOnlyWithTheVersionSettingsAndFaultOfTheBug(
            String system, String version, String read, String fault, String expected) {
        fault(fault, "");
        staleRead("a", 2);

        assertThat(outcome(system, Map.of("version", version, "read", read))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"release, VALID", "custom, INVALID"})
    void acceptsAStaleLeaseReadOnlyInARelease(String build, Verdict expected) {
        fault("partition", "");
        staleRead("a", 2);

        assertThat(verdict("ratis", Map.of("version", "3.3.0", "read", "lease", "build", build), shippedBaseline())
                        .verdict())
                .isEqualTo(expected);
    }

    @Test
    void doesNotLabelAStaleReadOfTheNewLeader() {
        staleRead("a", 0);

        assertThat(outcome("ratis", RATIS)).isEqualTo("none");
    }

    @ParameterizedTest
    @CsvSource({"a", "c"})
    void doesNotConfirmWhenALaterViolationHasAnotherCause(String key) {
        staleRead("a", 2);
        staleRead("b", 2);
        assertThat(outcome("ratis", RATIS)).isEqualTo("ratis-linearizable-reads");

        call(key, 0, 30, "write", 7L, 7L);
        call(key, 0, 31, "write", 8L, 8L);
        call(key, 0, 32, "read", null, 8L);
        call(key, 0, 33, "read", null, 8L);
        call(key, 0, 34, "read", null, 7L);

        assertThat(outcome("ratis", RATIS)).isEqualTo("none");
    }

    @Test
    void confirmsSerializableReadsUnlessAWriteIsLost() {
        fault("partition", "");
        call("a", 0, 10, "write", 4L, 4L);
        call("a", 0, 18, "write", 5L, 5L);
        call("a", 1, 19, "read", null, 4L);
        call("a", 1, 30, "read", null, 5L);
        Map<String, String> serializable = Map.of("version", "3.4.23", "read", "serializable");
        assertThat(outcome("etcd", serializable)).isEqualTo("etcd-serializable-reads");

        call("a", 0, 31, "read", null, 4L);

        assertThat(outcome("etcd", serializable)).isEqualTo("none");
    }

    @Test
    void examinesTheViolationsThatTheReportOnlyCounts() {
        pauseAndExpireMoreLeasesThanAReportLists();
        assertThat(outcome("etcd", ETCD)).isEqualTo("etcd-leases-after-pause");

        expiredLease("long after the pause", 12, 2, 50);

        assertThat(outcome("etcd", ETCD)).isEqualTo("none");
    }

    @Test
    void keepsAnUnexplainedViolationApartFromAKnownBugWithTheSameAnomaly() {
        pauseAndExpireMoreLeasesThanAReportLists();
        assertThat(failures("etcd", ETCD)).containsExactly("12 lease-expired-early etcd-leases-after-pause");

        expiredLease("long after the pause", 12, 2, 50);

        assertThat(failures("etcd", ETCD))
                .containsExactly("12 lease-expired-early etcd-leases-after-pause", "1 lease-expired-early");
    }

    @Test
    void keepsALostWriteApartFromAKnownLeaseBug() {
        fault("pause", "");
        expiredLease("a", 10, 2, 22.5);
        call(null, 0, 23, "put", Map.of("key", "b", "value", "y"), Map.of("at", 4L));
        call(null, 0, 24, "put", Map.of("key", "b", "value", "z"), Map.of("at", 4L));
        List<Object> events = List.of(List.of("b", 4L, "z", 1L, 4L));
        call(null, 1, 25, "changes", Map.of("from", 4L), Map.of("at", 4L, "changes", events));

        assertThat(failures("etcd", ETCD)).contains("1 lease-expired-early etcd-leases-after-pause", "1 lost-write");
    }

    @Test
    void confirmsARunThatTwoKnownBugsExplainTogether() {
        fault("pause", "");
        expiredLease("a", 10, 2, 22.5);
        renewRevokedLease();

        assertThat(classify("etcd", ETCD).label().orElseThrow().describe())
                .startsWith("Known bug")
                .contains("etcd-leases-after-pause", "etcd-renewed-after-revocation");
        assertThat(failures("etcd", ETCD))
                .containsExactlyInAnyOrder(
                        "1 lease-expired-early etcd-leases-after-pause",
                        "1 renewed-after-revocation etcd-renewed-after-revocation");
    }

    @Test
    void namesEveryKnownBugAndQuotesTheViolationThatNoneExplains() {
        fault("pause", "");
        expiredLease("a", 10, 2, 22.5);
        renewRevokedLease();
        expiredLease("stranger", 12, 2, 50);

        assertThat(classify("etcd", ETCD).label().orElseThrow().describe())
                .startsWith("Resembles")
                .contains("etcd-leases-after-pause", "etcd-renewed-after-revocation", "only 2 of 3 violations")
                .contains("stranger", "Treat it as a new failure");
    }

    @Test
    void attributesEachCheckOfACompositeChecker() {
        pauseAndExpireMoreLeasesThanAReportLists();
        Checker leases = checker;
        List<CheckResult> others = new ArrayList<>();
        checker = new Checker() {
            @Override
            public String name() {
                return "composite";
            }

            @Override
            public CheckResult check(History history, Budget budget) {
                List<CheckResult> parts = new ArrayList<>(others);
                parts.add(0, leases.check(history, budget));
                return CheckResult.compose(name(), parts);
            }
        };

        assertThat(outcome("etcd", ETCD)).isEqualTo("etcd-leases-after-pause");
        assertThat(classify("etcd", ETCD).failures())
                .extracting(Failure::name, Failure::count)
                .containsExactly(tuple("composite: lease-expired-early", 12L));

        ViolationCollector ghosts = new ViolationCollector("ghosts");
        ghosts.add(
                Anomaly.of("ghost"), "never registered", history().operations().subList(0, 2), Map.of());
        others.add(ghosts.result(Map.of(), null, ""));

        assertThat(outcome("etcd", ETCD)).isEqualTo("none");
        assertThat(failures("etcd", ETCD)).contains("12 lease-expired-early etcd-leases-after-pause", "1 ghost");
    }

    @Test
    void doesNotHideAnInvalidCheckWithoutEvidenceBehindAKnownBug() {
        fault("pause", "");
        expiredLease("a", 10, 2, 22.5);
        Checker leases = checker;
        checker = new Checker() {
            @Override
            public String name() {
                return "composite";
            }

            @Override
            public CheckResult check(History history, Budget budget) {
                CheckResult silent = CheckResult.of("silent", Verdict.INVALID, "something else", Map.of());
                return CheckResult.compose(name(), List.of(leases.check(history, budget), silent));
            }
        };

        assertThat(failures("etcd", ETCD)).containsExactly("1 lease-expired-early etcd-leases-after-pause", "1");
        assertThat(classify("etcd", ETCD).label().orElseThrow().describe()).contains("Resembles", "something else");
    }

    @Test
    void classifiesEachNonlinearizableKeyOnItsOwn() {
        fault("partition", "");
        staleRead("a", 2);
        staleRead("b", 0);

        assertThat(failures("ratis", RATIS))
                .containsExactlyInAnyOrder("1 nonlinearizable ratis-linearizable-reads", "1 nonlinearizable");
        assertThat(failures("ratis", Map.of("version", "3.3.0", "read", "logged")))
                .containsExactlyInAnyOrder("1 nonlinearizable/stale-leader", "1 nonlinearizable");
    }

    @ParameterizedTest
    @CsvSource({"etcd, unsafe-no-fsync, on, etcd-unsafe-no-fsync", "ratis, flush, unsafe, ratis-unsafe-flush"})
    void confirmsLostWritesOnlyIfThePowerFailureLostThemAll(String system, String setting, String value, String bug) {
        checker = new SetFull(true);
        fault("power", "");
        Map<String, String> settings = Map.of("version", "3.3.0", setting, value);
        call(null, 0, 16, "add", 1L, 1L);
        call(null, 0, 25, "read", null, List.of());
        assertThat(outcome(system, settings)).isEqualTo(bug);
        assertThat(outcome(system, Map.of("version", "3.3.0"))).isEqualTo("none");

        call(null, 0, 26, "add", 2L, 2L);
        call(null, 0, 27, "read", null, List.of());

        assertThat(outcome(system, settings)).isEqualTo("none");
    }

    @Test
    void confirmsMissingPreviousValuesOnlyInTheFirstEventsOfAFewWatches() {
        String bug = "etcd-first-event-lacks-previous-value";
        checker = new StoreChecker();
        List<Object> x = List.of("a", 2L, "x", 1L, 2L);
        List<Object> y = List.of("a", 3L, "y", 2L, 2L);
        List<Object> z = List.of("a", 4L, "z", 3L, 2L);
        for (List<Object> entry : List.of(x, y, z)) {
            long revision = (Long) entry.get(1);
            call(null, 0, (double) revision, "put", Map.of("key", "a", "value", entry.get(2)), Map.of("at", revision));
        }
        call(null, 0, 5, "changes", Map.of("from", 1L), Map.of("at", 4L, "changes", List.of(x, y, z)));
        watch(1, 6, 3, List.of(y), List.of());

        watch(2, 7, 3, List.of(y, z), List.of(x, y));
        assertThat(outcome("etcd", ETCD)).isEqualTo(bug);
        List<Operation> confirmed = List.copyOf(operations);

        watch(1, 8, 4, List.of(z), List.of());
        assertThat(outcome("etcd", ETCD)).as("a later event").isEqualTo("none");

        operations.retainAll(confirmed);
        watch(3, 8, 3, List.of(y, z), List.of(x));
        assertThat(outcome("etcd", ETCD)).as("not the first event").isEqualTo("none");

        operations.retainAll(confirmed);
        watch(3, 8, 4, List.of(z), List.of(x));
        assertThat(outcome("etcd", ETCD)).as("a wrong value").isEqualTo("none");

        operations.retainAll(confirmed);
        watch(3, 8, 3, List.of(y), List.of());
        assertThat(outcome("etcd", ETCD)).as("two watches").isEqualTo(bug);
        watch(4, 9, 3, List.of(y), List.of());
        assertThat(outcome("etcd", ETCD)).as("many watches").isEqualTo("none");
    }

    @Test
    void aCampaignCanAcceptOnlyAConfirmedLabel(@TempDir Path directory) throws IOException {
        Files.createFile(directory.resolve("history.jsonl"));
        RunDirectory run = RunStore.open(directory);
        CheckResult invalid = CheckResult.of("replay", Verdict.INVALID, "a violation", Map.of());

        run.writeVerdict(
                Judge.run(
                        Observed.of(invalid, List.of(), false),
                        new Attribution(
                                List.of(),
                                Optional.of(new BugLabel("some-bug", true, "it fits", "upgrade", "", false)),
                                Optional.empty()),
                        List.of()),
                List.of());
        assertThat(run.verdictFile()).content(StandardCharsets.UTF_8).contains("knownBug", "some-bug");
        assertThat(Explanation.of(run, Optional.empty()).cause().bug()).isEqualTo("some-bug");

        run.writeVerdict(
                Judge.run(
                        Observed.of(invalid, List.of(), false),
                        new Attribution(
                                List.of(),
                                Optional.of(
                                        new BugLabel("some-bug", false, "the version differs", "upgrade", "", false)),
                                Optional.empty()),
                        List.of()),
                List.of());
        assertThat(Explanation.of(run, Optional.empty()).cause().bug()).isEmpty();
        assertThat(Explanation.of(run, Optional.empty()).cause().description())
                .startsWith("Resembles the known bug some-bug, but the version differs");
    }

    @Test
    void shippedBaselineHasOnlyBugsThatOccurWithDefaultSettings() {
        assertThat(BUGS.baseline())
                .noneMatch(KnownBug::documented)
                .extracting(KnownBug::id)
                .contains(
                        "ratis-linearizable-reads",
                        "ratis-unwritten-acks",
                        "etcd-leases-after-pause",
                        "kine-revision-reused")
                .doesNotContain("ratis-composed-appends", "grpc-proxy-lost-backlog", "jetcd-two-lock-holders");
    }

    @Test
    void attributesNothingOnceTheBudgetIsExhausted() {
        pauseAndExpireMoreLeasesThanAReportLists();
        budget = budget.withTime(Duration.ofNanos(1));

        assertThat(failures("etcd", ETCD)).containsExactly("12 lease-expired-early");
    }

    @Test
    void attributesNothingIfTheCheckerDoesNotCountItsViolations() {
        fault("pause", "");
        expiredLease("a", 10, 2, 22.5);
        List<Evidence> listed = checker.check(history(), budget).evidence();
        CheckResult uncounted = CheckResult.invalid("lease", "some", Map.of(), listed);

        assertThat(classifyResults(uncounted).failures())
                .extracting(Failure::bug)
                .containsExactly("");
    }

    @Test
    void confirmsABugBesideAnExceededLimit() {
        pauseAndExpireMoreLeasesThanAReportLists();
        CheckedRun run = checkedRun("etcd", ETCD);
        Observed slow = run.observed().withLimits(new MeasuredLimits("slow", Map.of("p99", "slow"), false));

        assertThat(new CheckedRun(
                                run.record(),
                                run.archive(),
                                run.system(),
                                run.suspect(),
                                run.checkers(),
                                budget,
                                slow,
                                Failure::comparison)
                        .decide(Baseline.EMPTY, _ -> {})
                        .attribution()
                        .label()
                        .orElseThrow()
                        .confirmed())
                .isTrue();
        assertThat(classifyResults(CheckResult.of("lease", Verdict.VALID, "fine", Map.of()))
                        .failures())
                .isEmpty();
    }

    @Test
    void distrustsARecheckThatCountsOtherViolations() {
        pauseAndExpireMoreLeasesThanAReportLists();
        CheckResult recorded = checker.check(history(), budget);
        expiredLease("only in the recheck", 12, 2, 24);

        assertThat(classifyResults(recorded).label().orElseThrow().reason()).endsWith("(counted, but not examined)");
    }

    @Test
    void readsTheCauseOfAStoredRunFromItsNodeLogs(@TempDir Path directory) throws IOException {
        expiredLease("a", 10, 2, 29.3);
        RunRecord record = record("etcd", ETCD);
        Files.createFile(directory.resolve("history.jsonl"));
        RunDirectory run = RunStore.open(directory);
        run.writeInfo(record.info().withOrigin(Instant.EPOCH));
        Files.write(
                run.historyFile(),
                record.history().operations().stream().map(StoredJson::line).toList());
        try (RoleLog log = RoleLog.create(run.rolesFile())) {
            roles.forEach(change -> log.append(change.node(), change.time(), change.role(), change.term()));
        }
        assertThat(storedCause(run, record)).isEmpty();

        Files.writeString(
                Files.createDirectories(directory.resolve("nodes/n3")).resolve("output.log"),
                "1970-01-01T00:00:29.1Z failed to revoke lease\n");

        assertThat(storedCause(run, record)).startsWith("n3 believed").contains("nodes/n3/output.log:1");
    }

    private String storedCause(RunDirectory run, RunRecord checked) {
        DatabaseProvider etcd = PLUGINS.system("etcd");
        RunRecord record = run.readRecord(
                run.readInfo().orElseThrow(),
                checked.history(),
                checked.activity(),
                checked.result(),
                List.of(),
                LogFormat.of(etcd));
        new CheckedRun(record, HistoryArchive.of(record.history()), Optional.of(etcd), List.of(checker), budget)
                .conclude(run, Baseline.EMPTY, line -> {});
        return Explanation.of(run, Optional.empty()).cause().description();
    }

    @Test
    void namesARollbackButNotItsConsequences() {
        fault("power", "", "n1", 40, 41);
        create("old", 30, 2);
        reuseRevision(2);
        Map<String, String> kine = Map.of("version", "0.17.8", "synchronous", "normal");

        assertThat(failures("kine", kine))
                .containsExactly("1 revision-reused kine-revision-reused", "1 lost-write", "1 write-out-of-order");
    }

    /** The fault lasts from second 17 to 22. */
    @ParameterizedTest
    @CsvSource({
        "power, crash,          n1, 17,   true",
        "power, failed-restart, n1, 52,   true",
        "power, crash,          n1, 16.9, false",
        "power, crash,          n1, 52.1, false",
        "power, crash,          n4, 23,   false",
        "power, lost-member,    n1, 23,   false",
        "kill,  crash,          n3, 23,   false"
    })
    void attributesAnExitToLostDataOnlySoonAfterAPowerFailureOfThatNode(
            String family, String anomaly, String node, double second, boolean expected) {
        fault(family, "");
        staleRead("a", 2);
        Incident.Failed incident = new Incident.Failed(
                nanos(second),
                Anomaly.of(anomaly).systemFailure().orElseThrow(),
                "panic",
                List.of(node),
                "",
                Incident.NodeFacts.NONE,
                List.of());
        assertThat(bugOf(record("etcd", Map.of("version", "3.7.5", "unsafe-no-fsync", "on")), incident.evidence()))
                .isEqualTo(expected ? "etcd-unsafe-no-fsync" : "");
        assertThat(bugOf(record("etcd", ETCD), incident.evidence())).isEmpty();
    }

    @Test
    void doesNotHideWhatFollowsAWriteLostInAPowerFailure() {
        fault("power", "");
        call("a", 0, 10, "write", 3L, 3L);
        call("a", 0, 16, "write", 4L, 4L);
        call("a", 0, 25, "read", null, 3L);
        Map<String, String> unsafe = Map.of("version", "3.7.5", "unsafe-no-fsync", "on");

        assertThat(failures("etcd", unsafe)).containsExactly("1 nonlinearizable/power-loss");
    }

    @Test
    void checksAgainOnlyIfThatCanAttributeMore() {
        fault("pause", "");
        expiredLease("a", 10, 2, 22.5);
        assertThat(rechecks()).as("every violation is listed").isZero();

        pauseAndExpireMoreLeasesThanAReportLists();
        assertThat(rechecks()).isOne();

        roles.clear();
        assertThat(rechecks()).as("no listed violation is known").isZero();
    }

    private int rechecks() {
        Checker leases = checker;
        List<History> checked = new ArrayList<>();
        checker = new Checker() {
            @Override
            public String name() {
                return leases.name();
            }

            @Override
            public CheckResult check(History history, Budget limits) {
                checked.add(history);
                return leases.check(history, limits);
            }
        };
        classify("etcd", ETCD);
        return checked.size() - 1;
    }

    /** Classifies the run as if its checkers had returned these results. */
    private Attribution classifyResults(CheckResult... parts) {
        RunRecord run = record("etcd", ETCD).with(CheckResult.compose("run", List.of(parts)), List.of());
        return Recognition.classify(
                        run,
                        HistoryArchive.of(run.history()),
                        bugsOf(run.info()),
                        List.of(new StoreChecker(), checker),
                        budget)
                .attribution();
    }
}
