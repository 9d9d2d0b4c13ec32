package io.schism.harness.bugs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Verdict;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import io.schism.checkers.lease.Lease;
import io.schism.checkers.linear.Linearizable;
import io.schism.checkers.lock.MutualExclusion;
import io.schism.checkers.model.Models;
import io.schism.checkers.replay.Replay;
import io.schism.checkers.set.SetFull;
import io.schism.harness.campaign.BugCatalog;
import io.schism.harness.plugin.Plugins;
import io.schism.harness.recognition.Classification;
import io.schism.harness.recognition.Recognition;
import io.schism.nemesis.target.Link;
import io.schism.results.BugLabel;
import io.schism.results.Failure;
import io.schism.results.FaultWindow;
import io.schism.results.RoleChange;
import io.schism.results.RoleChange.Role;
import io.schism.results.RunInfo;
import io.schism.results.RunRecord;
import io.schism.results.campaign.Baseline;
import io.schism.results.store.Excerpt;
import io.schism.results.store.RunDirectory;
import io.schism.results.store.RunStore;
import io.schism.workloads.discovery.DiscoveryWorkload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests how runs are matched to known bugs. Each bug's signature must confirm a run that has the bug, and must not
 * confirm similar runs. In every run, n3 leads term 2 and n1 leads term 3 from second 19. Processes 0, 1 and 2 connect
 * to n1, n2 and n3.
 */
class RecognitionTest {
    private static final BugCatalog BUGS = BugCatalog.of(Plugins.installed());

    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final Map<String, String> RATIS = Map.of("version", "3.3.0", "read", "linearizable");
    private static final Map<String, String> ETCD = Map.of("version", "3.7.5");

    private final List<Operation> operations = new ArrayList<>();
    private final List<FaultWindow> faults = new ArrayList<>();
    private final List<RoleChange> roles = new ArrayList<>(List.of(
            role("n3", 1, Role.LEADER, 2),
            role("n1", 1, Role.FOLLOWER, 2),
            role("n1", 19, Role.LEADER, 3),
            role("n3", 22.1, Role.FOLLOWER, 3)));
    private Checker checker = Linearizable.builder(Models.named("cas-register")).build();
    private String workload = "register";
    /** Whether the record holds only an excerpt of the history, like that of a long run. */
    private boolean excerpt;

    @ParameterizedTest
    @CsvSource({
        "ratis, 3.3.0,  linearizable, partition, ratis-linearizable-reads",
        "ratis, 3.3.0,  default,      partition, ratis-default-reads",
        "ratis, 3.3.0,  logged,       partition, none",
        "ratis, 3.4.0,  linearizable, partition, resembles ratis-linearizable-reads",
        "ratis, 3.4.0,  default,      partition, resembles ratis-default-reads",
        "etcd, 3.5.16, linearizable, packet,    etcd-stale-linearizable-reads",
        "etcd, 3.5.16, linearizable, partition, resembles etcd-stale-linearizable-reads",
        "etcd, 3.4.42, linearizable, packet,    resembles etcd-stale-linearizable-reads",
        "etcd, 3.5.28, linearizable, packet,    resembles etcd-stale-linearizable-reads",
        "etcd, 3.7.0,  linearizable, packet,    resembles etcd-stale-linearizable-reads",
        "etcd, main,   linearizable, packet,    resembles etcd-stale-linearizable-reads"
    })
    void confirmsAStaleLeaderReadOnlyWithTheVersionSettingsAndFaultOfTheBug(
            String system, String version, String read, String fault, String expected) {
        fault(fault, "");
        staleRead("a", 2);

        assertThat(outcome(system, Map.of("version", version, "read", read))).isEqualTo(expected);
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

        assertThat(outcome("ratis", RATIS)).isIn("resembles ratis-linearizable-reads", "none");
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

        assertThat(outcome("etcd", serializable)).isEqualTo("resembles etcd-serializable-reads");
    }

    @ParameterizedTest
    @CsvSource({
        "3.7.5,  pause,     10, 2, etcd-leases-after-pause",
        "3.7.5,  partition, 10, 2, etcd-leases-after-partition",
        "3.4.23, disk,      10, 2, etcd-renewed-leases",
        // Leases expiring while the leader is blocked on fsync was fixed in etcd 3.5.13, so this would be a regression,
        // not the known bug.
        "3.7.5,  disk,      10, 2, resembles etcd-leases-after-pause",
        "3.8.0,  partition, 10, 2, resembles etcd-leases-after-partition",
        // The lease was granted after the leader change, so the old leader cannot have revoked it.
        "3.7.5,  pause,     20, 2, resembles etcd-leases-after-pause",
        "3.7.5,  partition, 20, 2, resembles etcd-leases-after-partition",
        // The lease had not expired by the old leader's clock.
        "3.7.5,  pause,     10, 60, resembles etcd-leases-after-pause",
        "3.4.23, disk,      10, 60, resembles etcd-renewed-leases"
    })
    void confirmsEarlyExpiryOnlyIfOldLeaderCouldHaveRevokedLease(
            String version, String fault, double grantSecond, long ttlSeconds, String expected) {
        fault(fault, fault.equals("disk") ? "slow-fsync" : "");
        expiredLease("a", grantSecond, ttlSeconds, 22.5);

        assertThat(outcome("etcd", Map.of("version", version))).isEqualTo(expected);
    }

    /** The fault begins at second 17, so the revocations that a partition blocks time out from second 24. */
    @ParameterizedTest
    @CsvSource({
        "pause,     22.5, resembles etcd-leases-after-pause",
        "pause,     26,   resembles etcd-leases-after-pause",
        "partition, 22.5, resembles etcd-leases-after-partition",
        "partition, 26,   etcd-leases-after-partition",
        "partition, 31.5, resembles etcd-leases-after-partition"
    })
    void confirmsEarlyExpiryAfterAnotherElectionOnlyIfQueuedRevocationsAreDue(
            String fault, double expirySecond, String expected) {
        fault(fault, "");
        roles.add(role("n2", expirySecond - 0.3, Role.LEADER, 4));
        expiredLease("a", 10, 2, expirySecond);

        assertThat(outcome("etcd", ETCD)).isEqualTo(expected);
    }

    @Test
    void examinesTheViolationsThatTheReportOnlyCounts() {
        pauseAndExpireMoreLeasesThanAReportLists();
        assertThat(outcome("etcd", ETCD)).isEqualTo("etcd-leases-after-pause");

        expiredLease("long after the pause", 12, 2, 50);

        assertThat(outcome("etcd", ETCD)).isEqualTo("resembles etcd-leases-after-pause");
    }

    @Test
    void keepsAnUnexplainedViolationApartFromAKnownBugWithTheSameAnomaly() {
        pauseAndExpireMoreLeasesThanAReportLists();
        assertThat(failures("etcd", ETCD)).containsExactly("12 expired-early etcd-leases-after-pause");

        expiredLease("long after the pause", 12, 2, 50);

        assertThat(failures("etcd", ETCD))
                .containsExactly("12 expired-early etcd-leases-after-pause", "1 expired-early");
    }

    @Test
    void keepsALostWriteApartFromAKnownLeaseBug() {
        pauseAndExpireALeaseOfTheStore();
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
                        "1 expired-early etcd-leases-after-pause",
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
        fault("pause", "");
        for (int i = 0; i < 12; i++) {
            call("k" + i, 0, 10 + i * 0.1, "grant", Map.of("ttl", 2_000L), Map.of("ttl", 2_000L));
            call("k" + i, 0, 22.05, "keep-alive", null, null);
        }
        call(null, 1, 22.5, "discover", null, Map.of("instances", List.of()));
        checker = new DiscoveryWorkload().checkers(CheckerOptions.ofDefaults()).get(0);

        assertThat(outcome("etcd", ETCD)).isEqualTo("etcd-leases-after-pause");
        assertThat(classify("etcd", ETCD).failures())
                .extracting(Failure::name, Failure::count)
                .containsExactly(tuple("discovery: expired-early", 12L));

        call(null, 1, 40, "discover", null, Map.of("instances", List.of("never registered")));

        assertThat(outcome("etcd", ETCD)).isEqualTo("resembles etcd-leases-after-pause");
        assertThat(failures("etcd", ETCD)).contains("12 expired-early etcd-leases-after-pause", "1 ghost");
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

        assertThat(failures("etcd", ETCD)).containsExactly("1 expired-early etcd-leases-after-pause", "1");
        assertThat(classify("etcd", ETCD).label().orElseThrow().describe()).contains("Resembles", "something else");
    }

    @Test
    void confirmsRenewalAfterRevocationOnlyWithTheFeatureGate() {
        String bug = "etcd-renewed-after-revocation";
        renewRevokedLease();

        assertThat(outcome("etcd", ETCD)).isEqualTo(bug);
        assertThat(outcome("etcd", Map.of("version", "3.6.18"))).isEqualTo("resembles " + bug);
        assertThat(outcome("etcd", Map.of("version", "3.7.5", "flag", "--feature-gates=FastLeaseKeepAlive=false")))
                .isEqualTo("resembles " + bug);
    }

    private void renewRevokedLease() {
        checker = new Lease(Duration.ofSeconds(10));
        call("r", 0, 30, "grant", Map.of("ttl", 9_000L), null);
        call("r", 0, 31, "revoke", null, Map.of("term", 3L));
        call("r", 0, 32, "keep-alive", null, Map.of("term", 3L));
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

    @Test
    void confirmsEarlyExpiryFoundByReplayChecker() {
        pauseAndExpireALeaseOfTheStore();

        assertThat(outcome("etcd", ETCD)).isEqualTo("etcd-leases-after-pause");
    }

    /** The filler pushes the grant out of the excerpt. If it comes late, the excerpt is shorter than the TTL. */
    @ParameterizedTest
    @CsvSource({"12, etcd-leases-after-pause", "21.5, resembles etcd-leases-after-pause"})
    void confirmsEarlyExpiryInALongRunIfTheExcerptSpansTheTtl(double fillerSecond, String expected) {
        pauseAndExpireALeaseOfTheStore();
        readRepeatedly(
                fillerSecond, Excerpt.LEAD / 2, "get", Map.of("key", "b"), Map.of("at", 2L, "entries", List.of()));
        excerpt = true;

        assertThat(outcome("etcd", ETCD)).isEqualTo(expected);
    }

    private void readRepeatedly(double second, int count, String f, Object request, Object response) {
        for (int i = 0; i < count; i++) {
            call(null, 2, second, f, request, response);
        }
    }

    private void pauseAndExpireALeaseOfTheStore() {
        checker = new Replay();
        fault("pause", "");
        Map<String, Object> lease = Map.of("at", 1L, "lease", 7L, "seconds", 2L);
        call(null, 0, 10, "grant", Map.of("seconds", 2L), lease);
        call(null, 0, 11, "put", Map.of("key", "a", "value", "x", "lease", 7L), Map.of("at", 2L));
        call(null, 0, 22, "renew", Map.of("lease", 7L), lease);
        List<Object> events = List.of(List.of("a", 2L, "x", 1L, 2L, 7L), List.of("a", 3L));
        call(null, 1, 22.5, "changes", Map.of("from", 1L), Map.of("at", 3L, "changes", events));
    }

    @ParameterizedTest
    @CsvSource({"13, etcd-lock-unfenced", "11, resembles etcd-lock-unfenced"})
    void confirmsTwoLockHoldersOnlyAfterTheLeaseCanHaveExpired(double acquireSecond, String expected) {
        checker = new MutualExclusion();
        workload = "lock";
        call(null, 0, 10, "acquire", null, 1L);
        call(null, 1, acquireSecond, "acquire", null, 2L);
        call(null, 1, acquireSecond + 0.5, "release", null, null);
        call(null, 0, 15, "release", null, null);

        assertThat(outcome("etcd", ETCD)).isEqualTo(expected);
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

        assertThat(outcome(system, settings)).isEqualTo("resembles " + bug);
    }

    @Test
    void confirmsMissingPreviousValuesOnlyInTheFirstEventsOfAFewWatches() {
        String bug = "etcd-first-event-lacks-previous-value";
        checker = new Replay();
        List<Object> x = List.of("a", 2L, "x", 1L, 2L);
        List<Object> y = List.of("a", 3L, "y", 2L, 2L);
        List<Object> z = List.of("a", 4L, "z", 3L, 2L);
        for (List<Object> entry : List.of(x, y, z)) {
            long revision = (Long) entry.get(1);
            call(null, 0, (double) revision, "put", Map.of("key", "a", "value", entry.get(2)), Map.of("at", revision));
        }
        call(null, 0, 5, "changes", Map.of("from", 1L), Map.of("at", 4L, "changes", List.of(x, y, z)));
        watch(1, 6, 3, List.of(y), List.of());
        assertThat(outcome("etcd", ETCD)).as("no watch has prev_kv").isEqualTo("resembles " + bug);

        watch(2, 7, 3, List.of(y, z), List.of(x, y));
        assertThat(outcome("etcd", ETCD)).isEqualTo(bug);
        List<Operation> confirmed = List.copyOf(operations);

        watch(1, 8, 4, List.of(z), List.of());
        assertThat(outcome("etcd", ETCD)).as("a later event").isEqualTo("resembles " + bug);

        operations.retainAll(confirmed);
        watch(3, 8, 3, List.of(y, z), List.of(x));
        assertThat(outcome("etcd", ETCD)).as("not the first event").isEqualTo("resembles " + bug);

        operations.retainAll(confirmed);
        watch(3, 8, 4, List.of(z), List.of(x));
        assertThat(outcome("etcd", ETCD)).as("a wrong value").isEqualTo("resembles " + bug);

        operations.retainAll(confirmed);
        watch(3, 8, 3, List.of(y), List.of());
        watch(4, 9, 3, List.of(y), List.of());
        assertThat(outcome("etcd", ETCD)).as("many watches").isEqualTo("resembles " + bug);
    }

    @Test
    void aCampaignCanAcceptOnlyAConfirmedLabel(@TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("run.json"), "{}");
        RunDirectory run = RunStore.open(directory);
        CheckResult invalid = CheckResult.of("replay", Verdict.INVALID, "a violation", Map.of());

        run.writeVerdict(invalid, List.of(), new BugLabel("some-bug", true, "it fits", "upgrade"), List.of());
        assertThat(run.verdictFile()).content().contains("knownBug", "some-bug");
        assertThat(Recognition.of(run).bug()).isEqualTo("some-bug");

        run.writeVerdict(
                invalid, List.of(), new BugLabel("some-bug", false, "the version differs", "upgrade"), List.of());
        assertThat(Recognition.of(run).bug()).isEmpty();
        assertThat(Recognition.of(run).cause()).startsWith("Resembles the known bug some-bug, but the version differs");
    }

    @Test
    void shippedBaselineHasOnlyBugsThatOccurWithDefaultSettings() {
        assertThat(BUGS.baseline())
                .extracting(Baseline.Entry::id)
                .containsExactlyInAnyOrder(
                        "ratis-linearizable-reads",
                        "etcd-stale-linearizable-reads",
                        "etcd-renewed-leases",
                        "etcd-leases-after-partition",
                        "etcd-leases-after-pause",
                        "etcd-renewed-after-revocation",
                        "etcd-first-event-lacks-previous-value",
                        "kine-revision-reused",
                        "kine-lost-put",
                        "kine-unguarded-delete",
                        "kine-panic",
                        "kine-txn-wrong-key",
                        "kine-stuck-progress",
                        "kine-watch-filters-ignored",
                        "kine-txn-prev-kv",
                        "kine-delete-missing-key");
    }

    @Test
    void everyLabelLinksToItsDocumentationAndCanBeAccepted() throws IOException {
        List<String> page = Files.readAllLines(Path.of("../../docs/reference/bugs.md"));

        assertThat(BUGS.recognizable()).isNotEmpty().allSatisfy(bug -> {
            assertThat(page).contains("## " + bug.id());
            assertThat(bug.workaround())
                    .matches("(run with|leave out) --.+|(read|write|filter|build|revoke|close|give) .+");
            assertThat(BUGS.requireKnown(bug.id())).isEqualTo(bug.id());
        });
    }

    private void watch(int process, double second, long from, List<List<Object>> events, List<List<Object>> previous) {
        call(
                null,
                process,
                second,
                "changes",
                Map.of("key", "a", "from", from, "previous", true),
                Map.of("at", from + events.size() - 1, "changes", events, "previous", previous));
    }

    private void pauseAndExpireMoreLeasesThanAReportLists() {
        fault("pause", "");
        for (int i = 0; i < 12; i++) {
            expiredLease("k" + i, 10 + i * 0.1, 2, 22.5 + i * 0.1);
        }
    }

    private void expiredLease(String key, double grantSecond, long ttlSeconds, double expirySecond) {
        checker = new Lease(Duration.ofSeconds(10));
        call(key, 0, grantSecond, "grant", Map.of("ttl", ttlSeconds * 1_000), null);
        call(key, 0, expirySecond - 0.45, "keep-alive", null, null);
        call(key, 1, expirySecond, "read", null, false);
    }

    /** Adds a write that the new leader acknowledges, and a later read by the given process that misses the write. */
    private void staleRead(String key, int process) {
        call(key, 0, 10, "write", 3L, 3L);
        call(key, 0, 20, "write", 4L, 4L);
        call(key, process, 21, "read", null, 3L);
    }

    /** Adds a fault that hits n3, or for a power failure all nodes, from second 17 to 22. */
    private void fault(String family, String variant) {
        List<String> targets = family.equals("power") ? NODES : List.of("n3");
        faults.add(new FaultWindow(
                1,
                family,
                variant,
                family,
                targets,
                null,
                nanos(17),
                nanos(22),
                true,
                "",
                "",
                null,
                family.equals("pause") ? targets : List.of(),
                family.equals("partition") ? List.of(new Link("n3", "n1"), new Link("n1", "n3")) : List.of(),
                Map.of("n1", 9L, "n2", 9L, "n3", 9L)));
    }

    /** Adds a call that succeeds immediately. Calls at the same second are sequential. */
    private void call(
            @Nullable String key,
            int process,
            double second,
            String f,
            @Nullable Object request,
            @Nullable Object response) {
        long time = nanos(second) + operations.size() * 1_000L;
        operations.add(new Operation(0, time, process, Type.INVOKE, f, key, request, null));
        operations.add(new Operation(0, time + 500, process, Type.OK, f, key, response, null));
    }

    private String outcome(String system, Map<String, String> settings) {
        return classify(system, settings)
                .label()
                .map(found -> (found.confirmed() ? "" : "resembles ") + found.id())
                .orElse("none");
    }

    private List<String> failures(String system, Map<String, String> settings) {
        return classify(system, settings).failures().stream()
                .map(failure -> (failure.count() + " " + failure.anomaly() + " " + failure.bug()).strip())
                .toList();
    }

    private Classification classify(String system, Map<String, String> settings) {
        List<Operation> ordered = new ArrayList<>();
        operations.stream()
                .sorted(Comparator.comparingLong(Operation::time))
                .forEach(each -> ordered.add(new Operation(
                        ordered.size(),
                        each.time(),
                        each.process(),
                        each.type(),
                        each.f(),
                        each.key(),
                        each.value(),
                        null)));
        History history = History.of(ordered);
        CheckResult result = CheckResult.compose("run", List.of(checker.check(history, Budget.ofDefaults())));
        assertThat(result.verdict()).as(result.reason()).isEqualTo(Verdict.INVALID);
        RunInfo info =
                new RunInfo(workload, system, "local", NODES, 3, 1, Instant.EPOCH, null, List.of(), Map.of(), settings);
        RunRecord run = new RunRecord(info, history, faults, result, List.of(), roles);
        HistoryArchive archive = HistoryArchive.of(history);
        return Recognition.classify(
                excerpt ? run.withHistory(Excerpt.of(archive, history.size(), List.of(), result)) : run,
                archive,
                KnownBugs.of(Plugins.installed().system(system)),
                List.of(checker),
                Budget.ofDefaults());
    }

    private static RoleChange role(String node, double second, Role role, long term) {
        return new RoleChange(node, nanos(second), nanos(second), role, term);
    }

    private static long nanos(double seconds) {
        return Math.round(seconds * 1e9);
    }
}
