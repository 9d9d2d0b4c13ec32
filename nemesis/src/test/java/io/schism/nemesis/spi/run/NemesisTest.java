package io.schism.nemesis.spi.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.base.spi.thread.Deadline;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.FaultSkippedException;
import io.schism.nemesis.Impact;
import io.schism.nemesis.Polling;
import io.schism.nemesis.Verification;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.simulated.SimulatedCluster;
import io.schism.nemesis.spi.PartialInjectionException;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import io.schism.nemesis.spi.lifecycle.FaultEvent;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Aborted;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Begun;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Evidence;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Healed;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Planned;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Skipped;
import io.schism.nemesis.spi.lifecycle.NemesisProblem;
import io.schism.nemesis.spi.plan.Plan;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class NemesisTest {
    private static final Duration LONG = Duration.ofSeconds(50);
    private static final Duration SHORT = Duration.ofMillis(50);
    /** A hold time long enough for the fault to be verified a second time, even on a busy machine. */
    private static final Duration TWO_MEASUREMENTS = Duration.ofSeconds(2);

    private final SimulatedCluster cluster = new SimulatedCluster(3);
    private final ScriptedFault fault = new ScriptedFault("scripted", cluster.node(1));
    private final ScriptedFault other = new ScriptedFault("other", cluster.node(2));
    private final List<FaultEvent> events = new CopyOnWriteArrayList<>();
    private final NemesisOptions noHealRetries = new NemesisOptions(LONG, LONG, LONG, Duration.ZERO, SHORT);

    @Test
    void injectsVerifiesHoldsAndHeals() {
        try (Nemesis nemesis = started(plan(planned(1, "scripted", SHORT)))) {
            assertThat(nemesis.await(LONG)).isTrue();

            assertThat(kinds(1)).containsExactly(Planned.class, Begun.class, Evidence.class, Healed.class);
            assertThat(fault.activeCount).hasValue(0);
            assertThat(nemesis.summary().hasNoProblems()).isTrue();
            assertThat(nemesis.summary().describe())
                    .startsWith("1 fault: 1 injected, 1 verified, 1 healed, 0 skipped; median injection latency: ")
                    .matches(".* \\d+ ms \\(max \\d+ ms\\)");
            assertThat(nemesis.summary().latencies()).containsKey("scripted");
        }
    }

    @Test
    void doesNotCountAMessageFaultThatMetNoMessage() {
        try (Nemesis nemesis =
                new Nemesis(FaultCatalog.standard(), cluster.allControls(), System::nanoTime, events::add)) {
            int id = nemesis.inject("message", "drop", Map.of());
            var unused = Polling.until(begun -> begun, () -> kinds(id).contains(Begun.class), SHORT, LONG);
            nemesis.stop();

            assertThat(nemesis.summary().exercised()).isEmpty();
            assertThat(nemesis.summary().missedReason(any -> true)).hasValue("no matching message was seen");
        }
    }

    @Test
    void skipsOnlyTheFaultsThatAreDueDuringAnObstacle() {
        AtomicInteger due = new AtomicInteger();
        try (Nemesis nemesis = nemesis(catalog())) {
            nemesis.start(
                    plan(planned(1, "scripted", SHORT), planned(2, "other", SHORT)),
                    () -> due.incrementAndGet() == 1 ? Optional.of("an outage") : Optional.empty(),
                    fault -> Duration.ZERO);
            assertThat(nemesis.await(LONG)).isTrue();

            assertThat(nemesis.summary().missedReason(missed -> missed.id() == 1))
                    .contains("an outage");
            assertThat(kinds(1)).doesNotContain(Begun.class);
            assertThat(kinds(2)).contains(Begun.class, Healed.class);
        }
    }

    @Test
    void runsOverlappingCatalogFaults() {
        try (Nemesis nemesis = nemesis(FaultCatalog.standard())) {
            // Partition first: it would be skipped if its nodes were already down.
            injectAndVerify(nemesis, "partition", "halves", Map.of());
            injectAndVerify(nemesis, "kill", "leader", Map.of());
            injectAndVerify(nemesis, "pause", "leader", Map.of());

            nemesis.stop();

            assertThat(nemesis.summary().hasNoProblems())
                    .as(nemesis.summary().describe())
                    .isTrue();
            assertThat(nemesis.summary().verified())
                    .as(nemesis.summary().describe())
                    .isEqualTo(3);
            assertThat(cluster.healthy()).isTrue();
            FaultEvent begun = events.stream()
                    .filter(event -> event.what() instanceof Begun)
                    .findFirst()
                    .orElseThrow();
            assertThat(begun.name()).isEqualTo("partition n1 | n2,n3");
            assertThat(begun.targets()).containsExactly(cluster.node(1));
        }
    }

    @Test
    void doesNotCountFaultWithoutEffectAsVerified() {
        fault.onVerify = () -> new Verification(false, "0 bytes blocked on 4 links", Map.of());
        try (Nemesis nemesis = started(plan(planned(1, "scripted", SHORT)))) {
            assertThat(nemesis.await(LONG)).isTrue();

            assertThat(nemesis.summary().verified()).isZero();
            assertThat(nemesis.summary().missedReason(missed -> missed.fault().equals("scripted")))
                    .contains("no measurable effect: 0 bytes blocked on 4 links");
            assertThat(kinds(1)).containsExactly(Planned.class, Begun.class, Evidence.class, Healed.class);
            assertThat(fault.activeCount).hasValue(0);
        }
    }

    /** An injection that failed midway may cause all later problems, so the summary lists it first. */
    @Test
    void reportsPartialInjectionFirstWithItsStartTime() {
        AtomicLong clock = new AtomicLong(5);
        fault.onInject = () -> {
            clock.set(9);
            throw new PartialInjectionException(new FaultException("the disk is full"));
        };
        other.onInject = () -> {
            throw new FaultException("no such process");
        };
        try (Nemesis nemesis = new Nemesis(catalog(), cluster.controls(), noHealRetries, clock::get, events::add)) {
            nemesis.start(plan(planned(1, "other", SHORT), planned(2, "scripted", SHORT)));

            assertThat(nemesis.await(LONG)).isTrue();

            assertThat(nemesis.summary().problems())
                    .extracting(NemesisProblem::kind)
                    .containsExactly(NemesisProblem.Kind.PARTIALLY_INJECTED, NemesisProblem.Kind.NOT_INJECTED);
            assertThat(nemesis.summary().describe())
                    .startsWith("scripted n1 was only partially injected: the disk is full (and 1 more problem)");
            assertThat(events)
                    .filteredOn(event -> event.what() instanceof NemesisProblem problem
                            && problem.kind() == NemesisProblem.Kind.PARTIALLY_INJECTED)
                    .extracting(FaultEvent::time)
                    .containsExactly(5L);
        }
    }

    @Test
    void extendsHoldUntilEffectIsVerified() {
        AtomicInteger measurements = new AtomicInteger();
        fault.onVerify = () -> new Verification(measurements.incrementAndGet() > 1, "asked " + measurements, Map.of());
        NemesisOptions longTimeouts = new NemesisOptions(LONG, LONG, LONG, Duration.ZERO, LONG);
        try (Nemesis nemesis =
                new Nemesis(catalog(), cluster.controls(), longTimeouts, System::nanoTime, events::add)) {
            nemesis.start(plan(planned(1, "scripted", Duration.ZERO)));

            assertThat(nemesis.await(LONG)).isTrue();

            assertThat(nemesis.summary().hasNoProblems()).isTrue();
        }
    }

    @Test
    void extendsHoldWhileFaultIsMasked() {
        // Given a fault whose effect another fault hides for longer than the verification grace period
        ScriptedFault masking = new ScriptedFault("hiding", Impact.down(List.of(cluster.node(1))));
        masking.onCreate = () -> awaitCondition(() -> fault.activeCount.get() > 0);
        fault.onVerify = () -> {
            awaitCondition(() -> masking.activeCount.get() > 0 || masking.healAttempts.get() > 0);
            return new Verification(masking.healAttempts.get() > 0, "looked", Map.of());
        };
        Plan plan = plan(planned(1, "scripted", SHORT), planned(2, "hiding", Duration.ofSeconds(1)));
        // When
        try (Nemesis nemesis =
                nemesis(new FaultCatalog(List.of(fault.family(), masking.family()), List.of(), List.of()))) {
            nemesis.start(plan);
            assertThat(nemesis.await(LONG)).isTrue();
            // Then
            assertThat(nemesis.summary().problems()).isEmpty();
            assertThat(nemesis.summary().verified()).isEqualTo(2);
        }
    }

    @Test
    void repeatsARequiredFaultOnceNothingMasksIt() {
        // Given a fault that is due while another has taken its target down
        ScriptedFault masking = new ScriptedFault("hiding", Impact.down(List.of(cluster.node(1))));
        fault.onCreate = () -> awaitCondition(() -> masking.activeCount.get() > 0 || masking.healAttempts.get() > 0);
        masking.onVerify = () -> {
            awaitCondition(() -> kinds(2).contains(Skipped.class));
            return new Verification(true, "seen", Map.of());
        };
        Plan plan = plan(planned(1, "hiding", SHORT), planned(2, "scripted", SHORT));
        ExtraTurns turns = new ExtraTurns(plan, LONG);
        // When
        try (Nemesis nemesis =
                nemesis(new FaultCatalog(List.of(fault.family(), masking.family()), List.of(), List.of()))) {
            nemesis.start(plan);
            turns.require(nemesis, planned -> planned.fault().equals("hiding"));
            turns.require(nemesis, planned -> planned.fault().equals("scripted"));
            assertThat(nemesis.await(LONG)).isTrue();
            // Then only that one is repeated, as a planned fault
            assertThat(kinds(3)).containsExactly(Planned.class, Begun.class, Evidence.class, Healed.class);
            assertThat(nemesis.summary().planned()).isEqualTo(3);
            assertThat(nemesis.summary().exercised())
                    .allMatch(turns::includes)
                    .extracting(PlannedFault::fault)
                    .containsExactly("hiding", "scripted");
        }
    }

    @Test
    void repeatsAFaultThatIsAlwaysSkippedOnlyThreeTimes() {
        fault.onInject = () -> {
            throw new FaultSkippedException("there is no snapshot yet");
        };
        Plan plan = plan(planned(1, "scripted", SHORT), planned(2, "other", SHORT));
        try (Nemesis nemesis = started(plan)) {
            new ExtraTurns(plan, LONG)
                    .require(nemesis, planned -> planned.fault().equals("scripted"));

            assertThat(nemesis.await(LONG)).isTrue();

            assertThat(nemesis.summary().skipped()).isEqualTo(4);
        }
    }

    @Test
    void retriesFailedMeasurement() {
        AtomicInteger measurements = new AtomicInteger();
        fault.onVerify = () -> {
            if (measurements.incrementAndGet() == 2) {
                throw new FaultException("another fault is busy with n1");
            }
            return new Verification(true, "seen", Map.of());
        };
        NemesisOptions noGracePeriod = new NemesisOptions(LONG, LONG, LONG, Duration.ZERO, Duration.ZERO);
        try (Nemesis nemesis = nemesis(catalog(), noGracePeriod)) {
            nemesis.start(plan(planned(1, "scripted", TWO_MEASUREMENTS)));

            assertThat(nemesis.await(LONG)).isTrue();

            assertThat(nemesis.summary().hasNoProblems()).isTrue();
            assertThat(measurements).hasValue(3);
        }
    }

    @Test
    void isNotVerifiedWhenAllMeasurementsFail() {
        AtomicInteger measurements = new AtomicInteger();
        fault.onVerify = () -> {
            throw new FaultException("no response to attempt " + measurements.incrementAndGet());
        };
        NemesisOptions noGracePeriod = new NemesisOptions(LONG, LONG, LONG, Duration.ZERO, Duration.ZERO);
        try (Nemesis nemesis = nemesis(catalog(), noGracePeriod)) {
            nemesis.start(plan(planned(1, "scripted", Duration.ZERO)));

            assertThat(nemesis.await(LONG)).isTrue();

            assertThat(nemesis.summary().verified()).isZero();
            assertThat(nemesis.summary().missedReason(missed -> missed.fault().equals("scripted")))
                    .contains("no measurable effect: no response to attempt 3");
        }
    }

    @Test
    void reportsFaultThatEndedEarly() {
        AtomicInteger measurements = new AtomicInteger();
        fault.onVerify = () -> new Verification(measurements.incrementAndGet() == 1, "n1 is running", Map.of());
        try (Nemesis nemesis = started(plan(planned(1, "scripted", TWO_MEASUREMENTS)))) {
            assertThat(nemesis.await(LONG)).isTrue();

            assertThat(nemesis.summary().problems())
                    .extracting(NemesisProblem::message)
                    .containsExactly("scripted n1 ended before it was healed: n1 is running");
        }
    }

    @Test
    void reportsFailedInjection() {
        fault.onInject = () -> {
            throw new FaultException("nft: permission denied");
        };
        try (Nemesis nemesis = started(plan(planned(1, "scripted", SHORT)))) {
            assertThat(nemesis.await(LONG)).isTrue();

            assertThat(nemesis.summary().problems())
                    .containsExactly(new NemesisProblem(1, NemesisProblem.Kind.NOT_INJECTED, "nft: permission denied"));
            assertThat(kinds(1)).containsExactly(Planned.class, Aborted.class, NemesisProblem.class);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 8})
    void recordsSkippedFaultAsAbortedOnlyIfAttemptTookLong(int seconds) {
        AtomicLong clock = new AtomicLong();
        fault.onInject = () -> {
            clock.addAndGet(Duration.ofSeconds(seconds).toNanos());
            throw new FaultSkippedException("the cluster refused");
        };
        try (Nemesis nemesis = new Nemesis(catalog(), cluster.controls(), noHealRetries, clock::get, events::add)) {
            nemesis.start(plan(planned(1, "scripted", SHORT)));
            assertThat(nemesis.await(LONG)).isTrue();

            assertThat(kinds(1)).endsWith(Skipped.class);
            assertThat(events.stream().map(FaultEvent::what).filter(Aborted.class::isInstance))
                    .isEqualTo(seconds == 0 ? List.of() : List.of(new Aborted(Duration.ofSeconds(seconds), true)));
            assertThat(nemesis.summary().injected()).isZero();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void recordsWhetherFailedInjectionWasRolledBack(boolean rolledBack) {
        fault.onInject = () -> {
            FaultException failure = new FaultException("cannot skew n2");
            failure.addSuppressed(new FaultException("cannot skew n3"));
            FaultException.rollBack(failure, () -> {
                if (!rolledBack) {
                    throw new FaultException("cannot reset n1");
                }
            });
            throw new FaultException("cannot skew the clocks", failure);
        };
        try (Nemesis nemesis = started(plan(planned(1, "scripted", SHORT)))) {
            assertThat(nemesis.await(LONG)).isTrue();

            assertThat(events.stream().map(FaultEvent::what).filter(Aborted.class::isInstance))
                    .extracting(aborted -> ((Aborted) aborted).rolledBack())
                    .containsExactly(rolledBack);
        }
    }

    @Test
    void retriesFailedRollbacksAsHealingOfAnUnverifiedFault() {
        List<String> attempts = new CopyOnWriteArrayList<>();
        Function<String, Runnable> failingOnce = step -> () -> {
            attempts.add(step);
            if (Collections.frequency(attempts, step) == 1) {
                throw new FaultException("cannot " + step);
            }
        };
        fault.onInject = () -> {
            FaultException failure = new FaultException("cannot add n4");
            FaultException.rollBackWithRetry(failure, failingOnce.apply("remove n4"));
            FaultException.rollBackWithRetry(failure, failingOnce.apply("restart n1"));
            throw failure;
        };
        try (Nemesis nemesis = started(plan(planned(1, "scripted", SHORT)))) {
            assertThat(nemesis.await(LONG)).isTrue();

            assertThat(attempts).containsExactly("remove n4", "restart n1", "restart n1", "remove n4");
            assertThat(kinds(1)).contains(Healed.class).doesNotContain(Aborted.class);
            assertThat(nemesis.summary().verified()).isZero();
        }
    }

    @Test
    void retriesNoRollbackIfOneOfThemCannotBeRetried() {
        Runnable failing = () -> {
            throw new FaultException("no quorum");
        };
        fault.onInject = () -> {
            FaultException failure = new FaultException("cannot add n4");
            FaultException.rollBack(failure, failing);
            FaultException.rollBackWithRetry(failure, failing);
            throw failure;
        };
        try (Nemesis nemesis = started(plan(planned(1, "scripted", SHORT)))) {
            assertThat(nemesis.await(LONG)).isTrue();

            assertThat(kinds(1)).contains(Aborted.class).doesNotContain(Healed.class);
        }
    }

    @Test
    void healsInjectionThatCompletesAfterTimeout() {
        CountDownLatch release = new CountDownLatch(1);
        hang(fault, release);
        try (Nemesis nemesis = nemesis(catalog())) {
            nemesis.start(plan(planned(1, "scripted", SHORT), planned(2, "other", SHORT)));
            awaitCondition(() -> kinds(1).contains(NemesisProblem.class) && kinds(2).contains(Healed.class));

            assertThat(nemesis.summary().problems())
                    .extracting(NemesisProblem::message)
                    .containsExactly("scripted n1 timed out after 1000 ms");
            release.countDown();
            assertThat(nemesis.await(LONG)).isTrue();
            assertThat(kinds(1)).containsExactly(Planned.class, NemesisProblem.class, Begun.class, Healed.class);
            assertThat(fault.activeCount).hasValue(0);
            assertThat(fault.healAttempts).hasValue(1);
        }
    }

    @Test
    void appliesInjectionTimeoutOfEachFault() {
        CountDownLatch release = new CountDownLatch(1);
        fault.onInject = () -> awaitUninterruptibly(release);
        hang(other, release);
        try (Nemesis nemesis = nemesis(catalog())) {
            nemesis.start(plan(planned(1, "scripted", SHORT), planned(2, "other", SHORT)));
            awaitCondition(() -> kinds(2).contains(NemesisProblem.class));
            release.countDown();
            assertThat(nemesis.await(LONG)).isTrue();

            assertThat(kinds(1)).containsExactly(Planned.class, Begun.class, Evidence.class, Healed.class);
        }
    }

    @Test
    void timedOutInjectionCountsAsActiveUntilItEnds() {
        CountDownLatch release = new CountDownLatch(1);
        ScriptedFault wiping = new ScriptedFault("wiping", Impact.dataAtRisk(List.of(cluster.node(1))));
        ScriptedFault damaging = new ScriptedFault("damaging", Impact.dataAtRisk(List.of(cluster.node(2))));
        hang(wiping, release);
        FaultCatalog destructive = new FaultCatalog(List.of(wiping.family(), damaging.family()), List.of(), List.of());
        try (Nemesis nemesis = nemesis(destructive)) {
            int id = nemesis.inject("wiping", "any", Map.of());
            awaitCondition(() -> kinds(id).contains(NemesisProblem.class));

            assertThat(skipReason(nemesis, "damaging", "any", Map.of()))
                    .isEqualTo("together with the active faults it would leave no majority with intact data");
            assertThat(kinds(id)).containsExactly(NemesisProblem.class);
            release.countDown();
        }
        assertThat(kinds(1)).containsSubsequence(Begun.class, Healed.class);
    }

    @Test
    void stopTimesOutWhenInjectionHangs() {
        CountDownLatch release = new CountDownLatch(1);
        fault.onInject = () -> awaitUninterruptibly(release);
        Duration second = Duration.ofSeconds(1);
        Nemesis nemesis =
                nemesis(catalog(), new NemesisOptions(second, SHORT, Duration.ZERO, Duration.ZERO, Duration.ZERO));
        nemesis.start(plan(planned(1, "scripted", SHORT)));
        awaitCondition(() -> kinds(1).contains(NemesisProblem.class));

        nemesis.stop();

        assertThat(nemesis.summary().problems())
                .extracting(NemesisProblem::message)
                .containsExactly("scripted n1 timed out after 1000 ms", "nemesis fault 1 did not stop within 1 s");
        release.countDown();
        assertThat(nemesis.await(LONG)).isTrue();
    }

    @Test
    void addsTheExtraTimeOfAFaultToItsHealingTimeout() {
        CountDownLatch release = new CountDownLatch(1);
        fault.onClose = () -> awaitUninterruptibly(release);
        fault.waits = SHORT;
        try (Nemesis nemesis = nemesis(catalog(), new NemesisOptions(LONG, LONG, SHORT, Duration.ZERO, SHORT))) {
            nemesis.start(plan(planned(1, "scripted", SHORT)));
            awaitCondition(() -> kinds(1).contains(NemesisProblem.class));
            release.countDown();

            assertThat(nemesis.summary().problems().get(0).message()).endsWith("timed out after 100 ms");
        }
    }

    @Test
    void retriesHealing() {
        fault.onClose = () -> {
            if (fault.healAttempts.get() < 3) {
                throw new FaultException("not yet");
            }
        };
        NemesisOptions longTimeouts = new NemesisOptions(LONG, LONG, LONG, LONG, SHORT);
        try (Nemesis nemesis = nemesis(catalog(), longTimeouts)) {
            nemesis.start(plan(planned(1, "scripted", SHORT)));
            assertThat(nemesis.await(LONG)).isTrue();

            assertThat(nemesis.summary().hasNoProblems()).isTrue();
            assertThat(last(1).what())
                    .isInstanceOfSatisfying(
                            Healed.class,
                            healed -> assertThat(healed.attempts()).isEqualTo(3));
        }
    }

    @Test
    void reportsFailedHealing() {
        fault.onClose = () -> {
            throw new IllegalStateException("gone");
        };
        try (Nemesis nemesis = started(plan(planned(1, "scripted", SHORT)))) {
            assertThat(nemesis.await(LONG)).isTrue();

            assertThat(nemesis.summary().hasNoProblems()).isFalse();
            assertThat(nemesis.summary().problems())
                    .extracting(NemesisProblem::kind)
                    .containsExactly(NemesisProblem.Kind.NOT_HEALED);
            assertThat(last(1).what())
                    .isEqualTo(
                            new NemesisProblem(
                                    1,
                                    NemesisProblem.Kind.NOT_HEALED,
                                    "scripted n1 could not be healed: healing scripted n1 failed: java.lang.IllegalStateException: gone"));
        }
    }

    @Test
    void healsAnObstructedFaultOnceTheOthersHaveEnded() {
        fault.onClose = () -> {
            if (other.activeCount.get() > 0) {
                throw new FaultException("no leader");
            }
        };
        try (Nemesis nemesis = nemesis(catalog())) {
            injectAndVerify(nemesis, "scripted", "any", Map.of());
            injectAndVerify(nemesis, "other", "any", Map.of());
            nemesis.heal(1);
            awaitCondition(() -> kinds(1).contains(NemesisProblem.class));
            nemesis.stop();

            nemesis.retryHealing(() -> false);

            assertThat(fault.activeCount).hasValue(0);
            assertThat(nemesis.summary().problems()).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "1, true, '1 fault: 1 injected'",
        "1, false, 'scripted n1 could not be healed: no leader'",
        "2, true, 'scripted n1 could not be healed, even after'"
    })
    void keepsTheProblemIfTheRetryFailsOrNothingExplainsIt(int failures, boolean repaired, String summary) {
        fault.onClose = () -> {
            if (fault.healAttempts.get() <= failures) {
                throw new FaultException("no leader");
            }
        };
        try (Nemesis nemesis = started(plan(planned(1, "scripted", SHORT)))) {
            assertThat(nemesis.await(LONG)).isTrue();
            nemesis.stop();

            nemesis.retryHealing(() -> repaired);

            assertThat(nemesis.summary().describe()).startsWith(summary);
        }
    }

    @Test
    void doesNotRetryHealingWhenClusterIsLost() {
        AtomicInteger attempts = new AtomicInteger();
        fault.onClose = () -> {
            attempts.incrementAndGet();
            cluster.lose("the engine was restarted");
            throw new FaultException("no such container");
        };
        NemesisOptions longTimeouts = new NemesisOptions(LONG, LONG, LONG, LONG, SHORT);
        try (Nemesis nemesis =
                new Nemesis(catalog(), cluster.controls(), longTimeouts, System::nanoTime, events::add)) {
            nemesis.start(plan(planned(1, "scripted", SHORT)));

            assertThat(nemesis.await(LONG)).isTrue();

            assertThat(attempts).hasValue(1);
            assertThat(nemesis.summary().problems())
                    .containsExactly(new NemesisProblem(
                            1,
                            NemesisProblem.Kind.NOT_HEALED,
                            "scripted n1 could not be healed: the engine was restarted"));
        }
    }

    @Test
    void healsOtherFaultsWhenOneHealingHangs() {
        CountDownLatch never = new CountDownLatch(1);
        fault.onClose = () -> awaitUninterruptibly(never);
        Nemesis nemesis =
                nemesis(catalog(), new NemesisOptions(LONG, LONG, Duration.ofSeconds(2), Duration.ZERO, SHORT));
        nemesis.start(plan(planned(1, "scripted", LONG), planned(2, "other", LONG)));
        awaitCondition(() -> fault.activeCount.get() == 1 && other.activeCount.get() == 1);

        nemesis.stop();

        assertThat(other.activeCount).hasValue(0);
        assertThat(nemesis.summary().problems())
                .extracting(NemesisProblem::kind)
                .contains(NemesisProblem.Kind.NOT_HEALED);
        never.countDown();
    }

    @Test
    void stopHealsEverythingAndSkipsTheRest() {
        Nemesis nemesis = started(
                plan(planned(1, "scripted", LONG), new PlannedFault(2, LONG, SHORT, "other", "any", 1, Map.of())));
        awaitCondition(() -> kinds(1).contains(Evidence.class));

        nemesis.stop();
        nemesis.stop();
        nemesis.close();

        assertThat(fault.activeCount).hasValue(0);
        assertThat(fault.healAttempts).hasValue(1);
        assertThat(kinds(2)).containsExactly(Planned.class, Skipped.class);
        assertThat(nemesis.summary().hasNoProblems()).isTrue();
    }

    @Test
    void faultStoppedBeforeVerificationIsUnverified() {
        fault.onVerify = () -> new Verification(false, "nothing yet", Map.of());
        NemesisOptions longTimeouts = new NemesisOptions(LONG, LONG, LONG, Duration.ZERO, LONG);
        Nemesis nemesis = new Nemesis(catalog(), cluster.controls(), longTimeouts, System::nanoTime, events::add);
        nemesis.start(plan(planned(1, "scripted", LONG)));
        awaitCondition(() -> kinds(1).contains(Begun.class));

        nemesis.stop();

        assertThat(nemesis.summary().hasNoProblems()).isTrue();
        assertThat(nemesis.summary().unverified()).isEqualTo(1);
        assertThat(nemesis.summary().describe()).contains("1 without a measurable effect");
        assertThat(fault.activeCount).hasValue(0);
    }

    @Test
    void healsAllFaultsWhenNemesisThreadDies() {
        Nemesis nemesis = new Nemesis(catalog(), cluster.controls(), noHealRetries, System::nanoTime, event -> {
            events.add(event);
            if (event.planned().id() == 2 && event.what() instanceof Begun) {
                throw new StackOverflowError("scripted");
            }
        });
        nemesis.start(plan(
                planned(1, "scripted", LONG),
                new PlannedFault(2, Duration.ofMillis(100), LONG, "other", "any", 1, Map.of())));

        assertThat(nemesis.await(LONG)).isTrue();

        assertThat(fault.activeCount).hasValue(0);
        assertThat(other.activeCount).hasValue(0);
        assertThat(nemesis.summary().problems())
                .extracting(NemesisProblem::message)
                .anySatisfy(message ->
                        assertThat(message).isEqualTo("nemesis fault 2 died: java.lang.StackOverflowError: scripted"));
    }

    @Test
    void healsFaultWhenItsThreadIsInterrupted() {
        int id = 1_000_000; // no concurrent test has a fault thread of this name
        Nemesis nemesis = started(plan(planned(id, "scripted", LONG)));
        awaitCondition(() -> kinds(id).contains(Evidence.class));

        Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals("nemesis fault " + id))
                .forEach(Thread::interrupt);

        assertThat(nemesis.await(LONG)).isTrue();
        assertThat(fault.activeCount).hasValue(0);
    }

    @Test
    void healsFaultWhenListenerThrows() {
        Nemesis nemesis = new Nemesis(catalog(), cluster.controls(), noHealRetries, System::nanoTime, event -> {
            throw new IllegalStateException("disk full");
        });
        nemesis.start(plan(planned(1, "scripted", SHORT)));

        assertThat(nemesis.await(LONG)).isTrue();

        assertThat(fault.activeCount).hasValue(0);
        assertThat(fault.healAttempts).hasValue(1);
        assertThat(nemesis.summary().hasNoProblems()).isFalse();
    }

    @Test
    void skipsFaultThatWouldBreakQuorum() {
        Map<String, String> keep = Map.of(PlannedFault.KEEP_QUORUM.name(), "true");
        Nemesis nemesis = nemesis(FaultCatalog.standard());
        injectAndVerify(nemesis, "kill", "one", keep);

        assertThat(skipReason(nemesis, "kill", "majority", keep)).containsAnyOf("quorum", "majority");

        nemesis.stop();

        assertThat(nemesis.summary().skipped()).isEqualTo(1);
        assertThat(nemesis.summary().hasNoProblems()).isTrue();
        assertThat(cluster.healthy()).isTrue();
    }

    @Test
    void skipsMaskedFault() {
        Nemesis nemesis = nemesis(FaultCatalog.standard());
        injectAndVerify(nemesis, "kill", "all", Map.of());

        assertThat(skipReason(nemesis, "pause", "one", Map.of()))
                .isEqualTo("other faults already stop its targets or cut its links, which would mask its effect");

        nemesis.stop();
        assertThat(nemesis.summary().hasNoProblems()).isTrue();
    }

    @Test
    void skipsFaultWithReasonWhenPreconditionFails() {
        fault.onInject = () -> {
            throw new FaultSkippedException("there is no snapshot yet");
        };
        try (Nemesis nemesis = started(plan(planned(1, "scripted", SHORT), planned(2, "other", SHORT)))) {
            assertThat(nemesis.await(LONG)).isTrue();

            assertThat(kinds(1)).endsWith(Skipped.class).doesNotContain(Begun.class);
            assertThat(nemesis.summary().hasNoProblems()).isTrue();
            assertThat(nemesis.summary().describeSkipped()).containsExactly("scripted n1: there is no snapshot yet");
            assertThat(nemesis.summary().missedReason(missed -> missed.fault().equals("scripted")))
                    .contains("there is no snapshot yet");
            assertThat(nemesis.summary().missedReason(missed -> missed.fault().equals("other")))
                    .isEmpty();
        }
    }

    @Test
    void rejectsInvalidPlanBeforeInjecting() {
        Nemesis nemesis = nemesis(catalog());

        assertThatThrownBy(() -> nemesis.start(plan(planned(1, "earthquake", SHORT))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("fault (earthquake) is not known");

        assertThat(events).isEmpty();
    }

    private FaultCatalog catalog() {
        return new FaultCatalog(List.of(fault.family(), other.family()), List.of(), List.of());
    }

    private Nemesis nemesis(FaultCatalog catalog) {
        return nemesis(catalog, noHealRetries);
    }

    private Nemesis nemesis(FaultCatalog catalog, NemesisOptions options) {
        long start = System.nanoTime();
        return new Nemesis(catalog, cluster.controls(), options, () -> System.nanoTime() - start, events::add);
    }

    private Nemesis started(Plan plan) {
        Nemesis nemesis = nemesis(catalog());
        nemesis.start(plan);
        return nemesis;
    }

    private List<Class<?>> kinds(int id) {
        return events.stream()
                .filter(event -> event.planned().id() == id)
                .<Class<?>>map(event -> event.what().getClass())
                .toList();
    }

    /** Blocks the injection until the latch opens, and times it out after 1 s. Other steps keep their long timeouts. */
    private static void hang(ScriptedFault hanging, CountDownLatch release) {
        hanging.onInject = () -> awaitUninterruptibly(release);
        hanging.waits = Duration.ofSeconds(1).minus(LONG);
    }

    private void injectAndVerify(Nemesis nemesis, String family, String variant, Map<String, String> parameters) {
        int id = nemesis.inject(family, variant, parameters);
        awaitCondition(() -> kinds(id).contains(Evidence.class));
    }

    /** Injects a fault, and waits until it has been skipped. */
    private String skipReason(Nemesis nemesis, String family, String variant, Map<String, String> parameters) {
        int id = nemesis.inject(family, variant, parameters);
        awaitCondition(() -> kinds(id).contains(Skipped.class));
        return events.stream()
                .filter(event -> event.planned().id() == id && event.what() instanceof Skipped)
                .map(event -> ((Skipped) event.what()).reason())
                .findFirst()
                .orElseThrow();
    }

    private FaultEvent last(int id) {
        List<FaultEvent> own =
                events.stream().filter(event -> event.planned().id() == id).toList();
        return own.get(own.size() - 1);
    }

    private static PlannedFault planned(int id, String family, Duration hold) {
        return new PlannedFault(id, Duration.ZERO, hold, family, "any", 1, Map.of());
    }

    private static Plan plan(PlannedFault... faults) {
        return new Plan(List.of(faults));
    }

    private static void awaitCondition(BooleanSupplier condition) {
        assertThat(Deadline.after(LONG).await(condition, Duration.ofMillis(1)))
                .as("the condition held in time")
                .isTrue();
    }

    private static void awaitUninterruptibly(CountDownLatch latch) {
        while (true) {
            try {
                latch.await();
                return;
            } catch (InterruptedException e) {
                // Ignore the interrupt on purpose, like a call to the cluster that hangs.
                Thread.onSpinWait();
            }
        }
    }
}
