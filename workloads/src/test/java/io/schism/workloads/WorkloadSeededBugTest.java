package io.schism.workloads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Guarantee;
import io.schism.checkers.Verdict;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.SessionFactory;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.memory.Bug;
import io.schism.workloads.memory.MemoryCluster;
import io.schism.workloads.memory.SeededBugs;
import io.schism.workloads.memory.SimulatedRun;
import io.schism.workloads.spi.catalog.Workloads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Seeded-bug tests for every workload: each bug in the store is detected, and the control run passes. */
@Timeout(120)
@Execution(ExecutionMode.CONCURRENT)
class WorkloadSeededBugTest {
    /** The simulated time in which a workload must detect a bug, unless it waits for leases to expire. */
    private static final Duration DETECTION_TIME = Duration.ofSeconds(8);

    /** Whether this is a plain {@code mvn verify}, in which runs are as short as their assertions allow. */
    private static final boolean QUICK = Boolean.getBoolean("schism.quick");

    private static final Duration RUN_TIME = Duration.ofSeconds(QUICK ? 6 : 20);

    static Stream<String> workloads() {
        return SeededBugs.workloads();
    }

    static Stream<Arguments> bugs() {
        return SeededBugs.bugs();
    }

    @ParameterizedTest
    @MethodSource("workloads")
    void isValidWhenStoreIsCorrect(String workload) {
        CheckResult result = SimulatedRun.verdict(Workloads.named(workload), MemoryCluster.with(Bug.NONE), RUN_TIME);
        assertThat(result.verdict()).as(result.reason()).isEqualTo(Verdict.VALID);
        assertThat(result.allGuarantees()).anyMatch(Guarantee::tested);
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void isInvalidWhenTheStoreHasTheBug(String name, Bug bug) {
        Duration timeLimit = bug == Bug.LEASES_NEVER_END ? DETECTION_TIME.multipliedBy(2) : DETECTION_TIME;
        Workload workload = Workloads.named(name);
        History history = run(workload, bug, QUICK ? Duration.ofSeconds(2) : timeLimit);
        CheckResult result = SimulatedRun.check(workload, history);
        if (QUICK && result.verdict() != Verdict.INVALID) {
            history = run(workload, bug, timeLimit);
            result = SimulatedRun.check(workload, history);
        }

        assertThat(result.verdict()).as(result.reason()).isEqualTo(Verdict.INVALID);
        CheckResult later = SimulatedRun.check(workload, withLaterFaults(history));
        assertThat(later.verdict()).as(later.reason()).isEqualTo(Verdict.INVALID);
    }

    private static History run(Workload workload, Bug bug, Duration timeLimit) {
        return SimulatedRun.run(workload, SimulatedRun.options(11, timeLimit), MemoryCluster.with(bug));
    }

    @ParameterizedTest
    @CsvSource({
        "watch, NONE, VALID",
        "watch, EVENTS_OF_OTHER_KEYS, INVALID",
        "watch, PREVIOUS_VALUES_OLD, INVALID",
        "kubernetes, NONE, VALID",
        "kubernetes, PREVIOUS_VALUES_OLD, INVALID"
    })
    void checksWatchesOfAPrefix(String name, Bug bug, Verdict expected) {
        Workload workload = Workloads.named(name);
        WorkloadOptions options = WorkloadOptions.builder()
                .nodes(3)
                .concurrency(3 * workload.defaultProcessesPerNode())
                .timeLimit(DETECTION_TIME)
                .build();

        CheckResult result = SimulatedRun.check(workload, SimulatedRun.run(workload, options, MemoryCluster.with(bug)));

        assertThat(result.verdict()).as(result.reason()).isEqualTo(expected);
    }

    /** Appends a fault of each family that some checker treats specially. None may remove a violation. */
    private static History withLaterFaults(History history) {
        List<Operation> operations = new ArrayList<>(history.operations());
        long time = history.get(history.size() - 1).time();
        for (String family : List.of("kill", "clock", "power", "membership", "restore", "stall")) {
            Map<String, Object> fault = Map.of("id", ++time, "phase", "begun", "targets", List.of("n1", "n2", "n3"));
            operations.add(new Operation(
                    operations.size(), time, Operation.NEMESIS, Operation.Type.INFO, family, null, fault, null));
        }
        return History.of(operations);
    }

    @ParameterizedTest
    @CsvSource({
        "register, POWER_LOST",
        "register, OLD_KEYS_LOST",
        "versioned-register, POWER_LOST",
        "versioned-register, OLD_KEYS_LOST",
        "append, POWER_LOST",
        "append, OLD_KEYS_LOST",
        "wr, POWER_LOST",
        "wr, OLD_KEYS_LOST",
        "set, OLD_KEYS_LOST"
    })
    void onlyFinalReadsDetectDataLostAfterMainPhase(String name, Bug bug) {
        // Given
        Workload workload = Workloads.named(name);
        WorkloadOptions options = SimulatedRun.options(11, RUN_TIME);
        // When
        History history = SimulatedRun.run(workload, options, MemoryCluster.with(bug));
        // Then
        int mainPhaseSize = SimulatedRun.run(new WithoutFinalPhase(workload), options, MemoryCluster.with(bug))
                .size();
        CheckResult fullResult = SimulatedRun.check(workload, history);
        CheckResult mainPhaseResult =
                SimulatedRun.check(workload, History.of(history.operations().subList(0, mainPhaseSize)));
        assertThat(fullResult.verdict()).as(fullResult.reason()).isEqualTo(Verdict.INVALID);
        assertThat(mainPhaseResult.verdict()).as(mainPhaseResult.reason()).isEqualTo(Verdict.VALID);
    }

    @ParameterizedTest
    @ValueSource(strings = {"register", "versioned-register", "append", "wr"})
    void everyKeyIsReadFromEveryNodeAtTheEnd(String name) {
        Workload workload = Workloads.named(name);
        WorkloadOptions options = SimulatedRun.options(11, RUN_TIME);
        History history = SimulatedRun.run(workload, options, MemoryCluster.with(Bug.NONE));
        CheckResult reads =
                workload.checkers(CheckerOptions.ofDefaults()).get(1).check(history, Budget.ofDefaults());
        Map<String, @Nullable Object> details = reads.details();
        assertThat(reads.checker()).isEqualTo("final-reads");
        long keys = count(details, "keys");
        assertThat(keys).isGreaterThan(5);
        assertThat(details).containsEntry("unread", 0L);
        assertThat(count(details, "reads")).isGreaterThanOrEqualTo(keys * options.nodes());
    }

    private static long count(Map<String, @Nullable Object> details, String name) {
        return (Long) Objects.requireNonNull(details.get(name), name);
    }

    @Test
    void nativeAppendsAreValidUnlessWritesAreAppliedTwice() {
        Workload append = Workloads.named("append");
        assertThat(SimulatedRun.verdict(append, MemoryCluster.withAppends(Bug.NONE), RUN_TIME)
                        .verdict())
                .isEqualTo(Verdict.VALID);
        assertThat(SimulatedRun.verdict(append, MemoryCluster.withAppends(Bug.WRITES_DOUBLED), RUN_TIME)
                        .verdict())
                .isEqualTo(Verdict.INVALID);
    }

    @ParameterizedTest
    @ValueSource(strings = {"lease", "service-discovery"})
    void ignoresKeepAlivesAcknowledgedByStaleLeader(String workload) {
        CheckResult result = SimulatedRun.verdict(Workloads.named(workload), MemoryCluster.withStaleLeader());
        assertThat(result.verdict()).as(result.reason()).isEqualTo(Verdict.VALID);
    }

    @ParameterizedTest
    @ValueSource(strings = {"bank-naive", "lock", "lock-checked", "lock-timed"})
    void lessonIsInvalidOnCorrectStore(String workload) {
        CheckResult result = SimulatedRun.verdict(Workloads.named(workload), MemoryCluster.with(Bug.NONE), RUN_TIME);
        assertThat(result.verdict()).as(result.reason()).isEqualTo(Verdict.INVALID);
    }

    @Test
    void lockIsTakenOverFromIdleHolderWhenStoreHasNoLeases() {
        assertThat(SimulatedRun.verdict(Workloads.named("lock"), MemoryCluster.withAppends(Bug.NONE), RUN_TIME)
                        .verdict())
                .isEqualTo(Verdict.INVALID);
        assertThat(SimulatedRun.verdict(Workloads.named("lock-fenced"), MemoryCluster.withAppends(Bug.NONE), RUN_TIME)
                        .verdict())
                .isEqualTo(Verdict.VALID);
    }

    @ParameterizedTest
    @ValueSource(strings = {"lease", "watch", "service-discovery"})
    void rejectsSystemWithoutRequiredCapability(String workload) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Workloads.named(workload).open(MemoryCluster.withAppends(Bug.NONE), 0))
                .withMessageContaining(workload);
    }

    @Test
    void sameSeedProducesSameHistory() {
        Workload workload = Workloads.named("set");
        assertThat(SimulatedRun.run(workload, SimulatedRun.options(3, RUN_TIME), MemoryCluster.with(Bug.NONE))
                        .operations())
                .isEqualTo(SimulatedRun.run(workload, SimulatedRun.options(3, RUN_TIME), MemoryCluster.with(Bug.NONE))
                        .operations());
    }

    /** Wraps a workload and omits its final phase. */
    private record WithoutFinalPhase(Workload inner) implements Workload {
        @Override
        public String name() {
            return inner.name();
        }

        @Override
        public Generator generator(WorkloadOptions options) {
            return inner.generator(options);
        }

        @Override
        public Client open(SessionFactory stores, int node) {
            return inner.open(stores, node);
        }

        @Override
        public List<Checker> checkers(CheckerOptions options) {
            return inner.checkers(options);
        }
    }
}
