package io.schism.distribution.bugs;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Anomaly;
import io.schism.checkers.Evidence;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.format.StoredEffects;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.checkers.spi.replica.ReplicaStates;
import io.schism.checkers.spi.replica.RevertedMembership;
import io.schism.checkers.store.Column;
import io.schism.checkers.store.Entry;
import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.Order;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Part;
import io.schism.checkers.store.StoreResponse.GetResult;
import io.schism.etcd.internal.operator.MemberView;
import io.schism.etcd.internal.operator.SurplusLearners;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Gives each bug that long runs of etcd meet its own violation, and others that look like it and must stay new. */
class LongRunBugsTest {
    private static final long SECOND = 1_000_000_000;
    private static final String NEW = "";

    private final List<Operation> operations = new ArrayList<>();
    private final List<FaultPeriod> faults = new ArrayList<>();

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '"',
            value = {
                "3.7.5,  rejected-request-applied, MemberUpdate with another member's peer URL, etcd-rejected-update-applied",
                "3.6.18, rejected-request-applied, MemberUpdate with another member's peer URL, \"\"",
                "3.7.5,  rejected-request-applied, MemberAdd with another member's peer URL,    \"\"",
                "3.7.5,  invalid-request-accepted, MemberUpdate with another member's peer URL, \"\"",
                "3.7.5,  corruption-alarm,         the store,                                   \"\"",
                "3.7.5,  quorum-lost,              MemberRemove of a running voter,             \"\""
            })
    void requiresTheRequestOrTheState(String version, String anomaly, String subject, String bug) {
        assertThat(bug(version, anomaly, new ReplicaStates.OfItem(SECOND, subject, Map.of())))
                .isEqualTo(bug);
    }

    @Test
    void learnersMustFollowTheLimits() {
        String learner = MemberView.state(true, List.of(SurplusLearners.SURPLUS_URL));
        assertThat(diverged("absent", learner)).as("without a retune").isEqualTo(NEW);

        faults.add(fault("retune", "revert", Map.of("max-learners", "2")));
        assertThat(diverged("absent", learner)).isEqualTo("etcd-learner-limits-diverge");

        assertThat(diverged("absent", "granted")).isEqualTo(NEW);
    }

    @Test
    void onlyALearnerMaySeemToReturn() {
        assertThat(reverted("a, b")).as("without a retune").isEqualTo(NEW);

        faults.add(fault("retune", "revert", Map.of("max-learners", "2")));
        assertThat(reverted("a, b")).isEqualTo("etcd-learner-limits-diverge");
        assertThat(reverted("a, b, c")).isEqualTo(NEW);
    }

    @ParameterizedTest
    @CsvSource({"6, 5, etcd-lease-ends-early-in-retune", "1, 5, ''", "6, 3, ''"})
    void anAbortedRetuneCountsUntilItsRollback(long rolledBack, long expiredAt, String bug) {
        faults.add(aborted("retune", "revert", 0, rolledBack));
        call(2, "grant", Map.of("seconds", 2L), Operation.Type.OK, Map.of("at", 1L, "lease", 7L, "seconds", 5L));
        call(expiredAt, "changes", Map.of("from", 1L), Operation.Type.OK, Map.of());

        assertThat(bug("3.7.5", "lease-expired-early", new NoDetails())).isEqualTo(bug);
    }

    @ParameterizedTest
    @CsvSource({
        "election-timeout, 5, 5, etcd-lease-ends-early-in-retune",
        "election-timeout, 5, 3, ''",
        "election-timeout, 2, 3, ''",
        "max-learners,     5, 5, ''"
    })
    void aLeaseMustLastForTheTtlThatWasRequested(String setting, long granted, long expiredAt, String bug) {
        faults.add(fault("retune", "revert", Map.of(setting, "3s")));
        call(2, "grant", Map.of("seconds", 2L), Operation.Type.OK, Map.of("at", 1L, "lease", 7L, "seconds", granted));
        call(expiredAt, "changes", Map.of("from", 1L), Operation.Type.OK, Map.of());

        assertThat(bug("3.7.5", "lease-expired-early", new NoDetails())).isEqualTo(bug);
    }

    @ParameterizedTest
    @CsvSource({
        "true,   0, VERSION, false, 12, etcd-sorted-stream",
        "false,  0, VERSION, false, 12, ''",
        "true,   0, VERSION, true,  12, ''",
        "true,   0, VERSION, false,  9, ''",
        "true,   0, KEY,     false, 12, ''",
        "true,  -1, KEY,     false, 12, etcd-unpinned-stream",
        "true,  -1, KEY,     false,  9, ''",
        "false, -1, KEY,     false, 12, ''"
    })
    void aWrongListNeedsAStreamOfSeveralChunks(
            boolean streamed, long at, Column column, boolean descending, int keys, String bug) {
        Get get = new Get(
                KeyRange.prefix("k"), at, 0, new Order(column, descending), Part.ENTRIES, false, null, streamed);
        List<Entry> entries = IntStream.range(0, keys)
                .mapToObj(key -> new Entry("k" + key, 2, "v", 1, 2, 0))
                .toList();
        call(2, get.f(), get.json(), Operation.Type.OK, new GetResult(2, keys, false, entries).json());

        assertThat(bug("3.7.5", "wrong-list", new NoDetails())).isEqualTo(bug);
    }

    @ParameterizedTest
    @CsvSource({"true, etcd-negative-revision-in-txn", "false, ''"})
    void onlyATransactionMayRejectANegativeRevision(boolean inTransaction, String bug) {
        Get get = new Get(KeyRange.one("k"), -1, 0, null, Part.ENTRIES, false);
        StoreRequest request = inTransaction ? StoreRequest.Txn.of(get) : get;
        call(2, request.f(), request.json(), Operation.Type.FAIL, request.json());

        assertThat(bug("3.6.18", "latest-revision-rejected", new NoDetails())).isEqualTo(bug);
    }

    private record NoDetails() {}

    private String diverged(String onN1, String onN2) {
        return bug(
                "3.7.5",
                "views-diverged",
                new ReplicaStates.OfItem(5 * SECOND, "member 9", Map.of("n1", onN1, "n2", onN2)));
    }

    private String reverted(String laterVoters) {
        var lists = List.of(
                new RevertedMembership.Row("n1", 0, 4000, "a, b", ""),
                new RevertedMembership.Row("n1", 0, 5000, laterVoters, ""));
        return bug("3.7.5", "membership-reverted", new RevertedMembership(lists));
    }

    private void call(long second, String f, Object request, Operation.Type outcome, Object response) {
        operations.add(
                new Operation(operations.size(), second * SECOND, 0, Operation.Type.INVOKE, f, null, request, null));
        operations.add(new Operation(operations.size(), second * SECOND + 1, 0, outcome, f, null, response, null));
    }

    /** Returns a fault on n2 from 1 s to 10 s. */
    private static FaultPeriod fault(String family, String variant, Map<String, Object> measures) {
        return new FaultPeriod(
                1,
                family,
                variant,
                StoredEffects.byName(family, variant),
                "",
                new FaultPeriod.Reach(List.of("n2"), List.of(), List.of()),
                new FaultPeriod.Timing(null, SECOND, 10 * SECOND, null, 0),
                new FaultPeriod.MeasuredEffect(true, "", measures),
                "");
    }

    private static FaultPeriod aborted(String family, String variant, long plannedSecond, long rolledBackSecond) {
        return new FaultPeriod(
                2,
                family,
                variant,
                StoredEffects.byName(family, variant),
                "",
                new FaultPeriod.Reach(List.of(), List.of(), List.of()),
                new FaultPeriod.Timing(plannedSecond * SECOND, null, null, null, rolledBackSecond * SECOND),
                new FaultPeriod.MeasuredEffect(null, "", Map.of()),
                "");
    }

    private String bug(String version, String anomaly, Record details) {
        RunInfo info = new RunInfo(
                "store",
                "etcd",
                "local",
                List.of("n1", "n2"),
                2,
                1,
                Instant.EPOCH,
                null,
                null,
                List.of(),
                Map.of(),
                Map.of("version", version));
        RunRecord run = new RunRecord(info, History.of(operations), faults, null, List.of(), List.of());
        Evidence evidence = new Evidence(Anomaly.of(anomaly), "", "", operations, details, null);
        return RecognitionFixture.bugOf(run, operations.isEmpty() ? evidence.withTime(5 * SECOND) : evidence);
    }
}
