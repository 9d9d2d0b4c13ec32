package io.schism.workloads.internal.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.store.StoreChecker;
import io.schism.checkers.store.StoreRequest;
import io.schism.workloads.FinalPhase;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.RevisionedStore.Feature;
import io.schism.workloads.client.RevisionedStore.LockStore;
import io.schism.workloads.client.RevisionedStore.MultiVersionStore;
import io.schism.workloads.generate.Context;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.memory.Bug;
import io.schism.workloads.memory.MemoryCluster;
import io.schism.workloads.memory.SimulatedRun;
import io.schism.workloads.spi.client.FilteredWatchStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class StoreWorkloadTest {
    private static final Set<Class<?>> EVERYTHING =
            Set.of(MultiVersionStore.class, FilteredWatchStore.class, LockStore.class);

    private static final Map<Set<Feature>, History> CONTROL_RUNS = new ConcurrentHashMap<>();

    private static History run(Set<Feature> extras) {
        return CONTROL_RUNS.computeIfAbsent(extras, features -> run(features, Bug.NONE));
    }

    private static History run(Set<Feature> extras, Bug bug) {
        WorkloadOptions options = WorkloadOptions.builder()
                .nodes(3)
                .concurrency(132)
                .rate(1_000)
                .capabilities(EVERYTHING)
                .extras(extras)
                .timeLimit(Duration.ofSeconds(Boolean.getBoolean("schism.quick") ? 8 : 20))
                .build();
        return SimulatedRun.run(new StoreWorkload(), options, MemoryCluster.with(bug));
    }

    @Test
    void goesStraightToTheFinalWatchAfterAViolation() {
        WorkloadOptions options = WorkloadOptions.builder()
                .nodes(1)
                .concurrency(32)
                .capabilities(EVERYTHING)
                .build();
        FinalPhase phase = new StoreWorkload().finalPhase(options);

        assertThat(firstRequest(phase.finalReads())).contains("end");
        assertThat(firstRequest(phase.generator())).contains("burst");
    }

    private static String firstRequest(Generator generator) {
        return String.valueOf(
                ((Generator.Emit) generator.next(Context.of(32, 0))).operation().value());
    }

    private static long count(History history, String f, String part) {
        return history.operations().stream()
                .filter(operation -> operation.type() == Operation.Type.INVOKE
                        && operation.f().equals(f))
                .filter(operation -> String.valueOf(operation.value()).contains(part))
                .count();
    }

    @Test
    @Tag("slow")
    void seedDeterminesTheHistory() {
        assertThat(run(Set.of()).operations()).isEqualTo(run(Set.of(), Bug.NONE).operations());
    }

    @Test
    void sendsOptionalRequestsOnlyWhenSupported() {
        History all = run(Set.of(Feature.values()));
        History none = run(Set.of());

        assertThat(count(all, "compact", "")).isPositive();
        assertThat(count(all, "txn", "at=")).isPositive();
        Map.of(
                        "filter=",
                        "get",
                        "keep=value",
                        "put",
                        "keep=lease",
                        "put",
                        ", lease, ",
                        "txn",
                        "only=deletes",
                        "changes")
                .forEach((option, f) -> {
                    assertThat(count(all, f, option)).as(option).isPositive();
                    assertThat(count(none, f, option)).as(option).isZero();
                });
        assertThat(count(none, "compact", "")).isZero();
        assertThat(count(none, "txn", "at=")).isZero();
    }

    /** The checker gets no archive, so any request for a revision outside its window would make the verdict unknown. */
    @Test
    @Tag("soak")
    void staysWithinTheWindowOfTheChecker() {
        WorkloadOptions options = WorkloadOptions.builder()
                .nodes(3)
                .concurrency(24)
                .rate(1_000)
                .capabilities(EVERYTHING)
                .timeLimit(Duration.ofSeconds(300))
                .build();
        History history = SimulatedRun.run(new StoreWorkload(), options, MemoryCluster.with(Bug.NONE));
        IncrementalCheck check = new StoreChecker().start(Budget.ofDefaults(), (from, to, consumer) -> {});
        history.operations().forEach(check::accept);
        CheckResult result = check.finish();

        assertThat(result.verdict()).as(result.reason()).isEqualTo(Verdict.VALID);
        assertThat((Long) result.details().get("revisions")).isGreaterThan(3L * StoreChecker.WINDOW_REVISIONS / 2);
    }

    @Test
    @Tag("slow")
    void detectsSingleKeyWatchThatDropsEvents() {
        CheckResult result = SimulatedRun.check(new StoreWorkload(), run(Set.of(), Bug.EVENTS_OF_ONE_KEY_LOST));

        assertThat(result.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(result.reason())
                .contains("Missed event", "delivered no event")
                .containsPattern("a watch of \\[?k");
    }

    @Test
    @Tag("slow")
    void detectsWrongPrevKvInWatchEvents() {
        CheckResult result = SimulatedRun.check(new StoreWorkload(), run(Set.of(), Bug.PREVIOUS_VALUES_OLD));

        assertThat(result.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(result.reason())
                .contains("Missing prev_kv", "without prev_kv")
                .containsPattern("a watch of \\[?k");
    }

    @Test
    void spareThreadsSendBurstsOfTransactionsAndFollowUps() {
        History history = run(Set.of());
        int clients = 33;

        List<Operation> bySpare = history.operations().stream()
                .filter(operation -> operation.type() == Operation.Type.INVOKE && operation.time() < 6_000_000_000L)
                .filter(operation -> operation.process() % 132 >= clients)
                .toList();

        assertThat(bySpare).extracting(Operation::f).contains("renew", "put");
        assertThat(bySpare)
                .filteredOn(operation -> operation.f().equals("txn") && !isFollowUp(operation))
                .hasSize(Math.min(ScaleParameters.of(0).burst(), 49));
    }

    @Test
    @Tag("slow")
    void detectsLeasesThatNeverExpire() {
        CheckResult result = SimulatedRun.check(new StoreWorkload(), run(Set.of(), Bug.LEASES_NEVER_END));

        assertThat(result.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(result.reason()).contains("Lease never expired", "still existed");
    }

    @Test
    void isValidOnCorrectStoreWithAllOptionalRequests() {
        CheckResult result = SimulatedRun.check(new StoreWorkload(), run(Set.of(Feature.values())));

        assertThat(result.verdict()).as(result.reason()).isEqualTo(Verdict.VALID);
    }

    /** Returns whether a transaction only reads back the one key that it compares. */
    private static boolean isFollowUp(Operation invocation) {
        return StoreRequest.of(invocation.f(), invocation.value()) instanceof StoreRequest.Txn txn
                && txn.comparisons().size() == 1
                && txn.otherwise().isEmpty()
                && txn.then()
                        .equals(List.of(new StoreRequest.Get(
                                txn.comparisons().get(0).keys().first())));
    }
}
