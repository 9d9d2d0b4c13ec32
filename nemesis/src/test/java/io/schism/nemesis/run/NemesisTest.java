package io.schism.nemesis.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.nemesis.FaultException;
import io.schism.nemesis.HalfDoneException;
import io.schism.nemesis.Impact;
import io.schism.nemesis.NotNowException;
import io.schism.nemesis.Proof;
import io.schism.nemesis.catalog.FaultCatalog;
import io.schism.nemesis.run.FaultEvent.Begun;
import io.schism.nemesis.run.FaultEvent.Evidence;
import io.schism.nemesis.run.FaultEvent.Healed;
import io.schism.nemesis.run.FaultEvent.Planned;
import io.schism.nemesis.run.FaultEvent.Skipped;
import io.schism.nemesis.schedule.Plan;
import io.schism.nemesis.schedule.PlannedFault;
import io.schism.nemesis.simulated.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class NemesisTest {
    private static final Duration LONG = Duration.ofSeconds(50);
    private static final Duration SHORT = Duration.ofMillis(50);
    /** A hold long enough for a second measurement, even on a busy machine. */
    private static final Duration ROOM_FOR_TWO = Duration.ofSeconds(2);

    private final SimulatedCluster cluster = new SimulatedCluster(3);
    private final ScriptedFault fault = new ScriptedFault("scripted", cluster.node(1));
    private final ScriptedFault other = new ScriptedFault("other", cluster.node(2));
    private final List<FaultEvent> events = new CopyOnWriteArrayList<>();
    private final NemesisOptions impatient =
            new NemesisOptions(Duration.ofSeconds(2), LONG, LONG, Duration.ZERO, SHORT);
    private final NemesisOptions hasty = new NemesisOptions(LONG, LONG, LONG, Duration.ZERO, SHORT);

    @Test
    void injectsProvesHoldsAndHeals() {
        try (Nemesis nemesis = started(plan(planned(1, "scripted", SHORT)))) {
            assertThat(nemesis.await(LONG)).isTrue();

            assertThat(kinds(1)).containsExactly(Planned.class, Begun.class, Evidence.class, Healed.class);
            assertThat(fault.inForce).hasValue(0);
            assertThat(nemesis.summary().sound()).isTrue();
            assertThat(nemesis.summary().sentence())
                    .startsWith("1 fault: 1 injected, 1 verified, 1 healed, 0 skipped; median injection latency: ")
                    .matches(".* \\d+ ms \\(max \\d+ ms\\)");
            assertThat(nemesis.summary().latencies()).containsKey("scripted");
        }
    }

    @Test
    void aRealPartitionAndARealKillOverlap() {
        FaultCatalog standard = FaultCatalog.standard();
        // Partition first: it would be skipped if its nodes were already down.
        Duration later = Duration.ofSeconds(1);
        Plan plan = new Plan(List.of(
                new PlannedFault(1, Duration.ZERO, Duration.ofSeconds(2), "partition", "halves", 1, Map.of()),
                new PlannedFault(2, later, Duration.ofMillis(300), "kill", "leader", 2, Map.of()),
                new PlannedFault(3, later, Duration.ofMillis(100), "pause", "leader", 3, Map.of())));
        try (Nemesis nemesis = nemesis(standard)) {
            nemesis.start(plan);

            assertThat(nemesis.await(LONG)).isTrue();

            assertThat(nemesis.summary().sound())
                    .as(nemesis.summary().sentence())
                    .isTrue();
            assertThat(nemesis.summary().proved())
                    .as(nemesis.summary().sentence())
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
    void redGateWhatAnInjectorThatDoesNothingDidIsNotCountedAsHappened() {
        fault.onProve = () -> new Proof(false, "0 bytes blocked on 4 links", Map.of());
        try (Nemesis nemesis = started(plan(planned(1, "scripted", SHORT)))) {
            assertThat(nemesis.await(LONG)).isTrue();

            assertThat(nemesis.summary().proved()).isZero();
            assertThat(nemesis.summary().whyNone("scripted"))
                    .contains("no measurable effect: 0 bytes blocked on 4 links");
            assertThat(kinds(1)).containsExactly(Planned.class, Begun.class, Evidence.class, Healed.class);
            assertThat(fault.inForce).hasValue(0);
        }
    }

    /** A partial injection may cause all later problems, so it is listed first. */
    @Test
    void aFaultThatBreaksOffHalfWayIsTheFirstProblemAndNamesItsBeginning() {
        AtomicLong clock = new AtomicLong(5);
        fault.onInject = () -> {
            clock.set(9);
            throw new HalfDoneException(new FaultException("the disk is full"));
        };
        other.onInject = () -> {
            throw new FaultException("no such process");
        };
        try (Nemesis nemesis = new Nemesis(catalog(), cluster.controls(), hasty, clock::get, events::add)) {
            nemesis.start(plan(planned(1, "other", SHORT), planned(2, "scripted", SHORT)));

            assertThat(nemesis.await(LONG)).isTrue();

            assertThat(nemesis.summary().problems())
                    .extracting(Problem::kind)
                    .containsExactly(Problem.Kind.HALF_DONE, Problem.Kind.NOT_INJECTED);
            assertThat(nemesis.summary().sentence())
                    .startsWith("scripted n1 was only partially injected: the disk is full (and 1 more problem)");
            assertThat(events)
                    .filteredOn(event ->
                            event.what() instanceof Problem problem && problem.kind() == Problem.Kind.HALF_DONE)
                    .extracting(FaultEvent::time)
                    .containsExactly(5L);
        }
    }

    @Test
    void aFaultThatShowsItsEffectLateIsHeldUntilItDoes() {
        AtomicInteger asked = new AtomicInteger();
        fault.onProve = () -> new Proof(asked.incrementAndGet() > 1, "asked " + asked, Map.of());
        NemesisOptions patient = new NemesisOptions(LONG, LONG, LONG, Duration.ZERO, LONG);
        try (Nemesis nemesis = new Nemesis(catalog(), cluster.controls(), patient, System::nanoTime, events::add)) {
            nemesis.start(plan(planned(1, "scripted", Duration.ZERO)));

            assertThat(nemesis.await(LONG)).isTrue();

            assertThat(nemesis.summary().sound()).isTrue();
        }
    }

    @Test
    void aFaultThatOthersHideIsHeldUntilTheyEnd() {
        // Given a fault that another fault masks for longer than the verification grace period
        ScriptedFault hiding = new ScriptedFault("hiding", Impact.down(List.of(cluster.node(1))));
        hiding.onCreate = () -> awaited(() -> fault.inForce.get() > 0);
        fault.onProve = () -> {
            awaited(() -> hiding.inForce.get() > 0 || hiding.closings.get() > 0);
            return new Proof(hiding.closings.get() > 0, "looked", Map.of());
        };
        Plan plan = plan(planned(1, "scripted", SHORT), planned(2, "hiding", Duration.ofSeconds(1)));
        // When
        try (Nemesis nemesis = nemesis(new FaultCatalog(List.of(fault.family(), hiding.family())))) {
            nemesis.start(plan);
            assertThat(nemesis.await(LONG)).isTrue();
            // Then
            assertThat(nemesis.summary().problems()).isEmpty();
            assertThat(nemesis.summary().proved()).isEqualTo(2);
        }
    }

    @Test
    void aMeasurementThatGaveNoAnswerIsRepeated() {
        AtomicInteger asked = new AtomicInteger();
        fault.onProve = () -> {
            if (asked.incrementAndGet() == 2) {
                throw new FaultException("another fault is busy with n1");
            }
            return new Proof(true, "seen", Map.of());
        };
        NemesisOptions once = new NemesisOptions(LONG, LONG, LONG, Duration.ZERO, Duration.ZERO);
        try (Nemesis nemesis = nemesis(catalog(), once)) {
            nemesis.start(plan(planned(1, "scripted", ROOM_FOR_TWO)));

            assertThat(nemesis.await(LONG)).isTrue();

            assertThat(nemesis.summary().sound()).isTrue();
            assertThat(asked).hasValue(3);
        }
    }

    @Test
    void aMeasurementThatNeverGivesAnAnswerProvesNothing() {
        AtomicInteger asked = new AtomicInteger();
        fault.onProve = () -> {
            throw new FaultException("no response to attempt " + asked.incrementAndGet());
        };
        NemesisOptions once = new NemesisOptions(LONG, LONG, LONG, Duration.ZERO, Duration.ZERO);
        try (Nemesis nemesis = nemesis(catalog(), once)) {
            nemesis.start(plan(planned(1, "scripted", Duration.ZERO)));

            assertThat(nemesis.await(LONG)).isTrue();

            assertThat(nemesis.summary().proved()).isZero();
            assertThat(nemesis.summary().whyNone("scripted"))
                    .contains("no measurable effect: no response to attempt 3");
        }
    }

    @Test
    void aFaultThatEndedByItselfIsReported() {
        AtomicInteger asked = new AtomicInteger();
        fault.onProve = () -> new Proof(asked.incrementAndGet() == 1, "n1 is running", Map.of());
        try (Nemesis nemesis = started(plan(planned(1, "scripted", ROOM_FOR_TWO)))) {
            assertThat(nemesis.await(LONG)).isTrue();

            assertThat(nemesis.summary().problems())
                    .extracting(Problem::sentence)
                    .containsExactly("scripted n1 ended before it was healed: n1 is running");
        }
    }

    @Test
    void aFaultThatCannotBeInjectedIsReported() {
        fault.onInject = () -> {
            throw new FaultException("nft: permission denied");
        };
        try (Nemesis nemesis = started(plan(planned(1, "scripted", SHORT)))) {
            assertThat(nemesis.await(LONG)).isTrue();

            assertThat(nemesis.summary().problems())
                    .containsExactly(new Problem(1, Problem.Kind.NOT_INJECTED, "nft: permission denied"));
            assertThat(kinds(1)).containsExactly(Planned.class, Problem.class);
        }
    }

    @Test
    void anInjectionThatHangsIsGivenUpAndHealedShouldItStillHappen() {
        CountDownLatch release = new CountDownLatch(1);
        fault.onInject = () -> awaitWhateverInterrupts(release);
        try (Nemesis nemesis = nemesis(catalog(), impatient)) {
            nemesis.start(plan(planned(1, "scripted", SHORT), planned(2, "other", SHORT)));
            awaited(() -> kinds(1).contains(Problem.class) && kinds(2).contains(Healed.class));

            assertThat(nemesis.summary().problems())
                    .extracting(Problem::sentence)
                    .containsExactly("scripted n1 timed out after 2000 ms");
            release.countDown();
            assertThat(nemesis.await(LONG)).isTrue();
            assertThat(kinds(1)).containsExactly(Planned.class, Problem.class, Begun.class, Healed.class);
            assertThat(fault.inForce).hasValue(0);
            assertThat(fault.closings).hasValue(1);
        }
    }

    @Test
    void anInjectionThatWaitsForSomethingItselfMayTakeLonger() {
        CountDownLatch release = new CountDownLatch(1);
        fault.waits = LONG;
        fault.onInject = () -> awaitWhateverInterrupts(release);
        other.onInject = () -> awaitWhateverInterrupts(release);
        try (Nemesis nemesis = nemesis(catalog(), impatient)) {
            nemesis.start(plan(planned(1, "scripted", SHORT), planned(2, "other", SHORT)));
            awaited(() -> kinds(2).contains(Problem.class));
            release.countDown();
            assertThat(nemesis.await(LONG)).isTrue();

            assertThat(kinds(1)).containsExactly(Planned.class, Begun.class, Evidence.class, Healed.class);
        }
    }

    @Test
    void anInjectionThatWasGivenUpCountsUntilItHasEnded() {
        CountDownLatch release = new CountDownLatch(1);
        ScriptedFault wiping = new ScriptedFault("wiping", Impact.doubtful(List.of(cluster.node(1))));
        ScriptedFault damaging = new ScriptedFault("damaging", Impact.doubtful(List.of(cluster.node(2))));
        wiping.onInject = () -> awaitWhateverInterrupts(release);
        FaultCatalog destructive = new FaultCatalog(List.of(wiping.family(), damaging.family()));
        try (Nemesis nemesis = nemesis(destructive, impatient)) {
            nemesis.start(plan(
                    planned(1, "wiping", SHORT),
                    new PlannedFault(2, Duration.ofSeconds(3), SHORT, "damaging", "any", 1, Map.of())));
            awaited(() -> kinds(2).size() > 1);

            assertThat(kinds(1)).containsExactly(Planned.class, Problem.class);
            assertThat(last(2).what())
                    .isEqualTo(
                            new Skipped("together with the active faults it would leave no majority with intact data"));
            release.countDown();
        }
        assertThat(kinds(1)).endsWith(Begun.class, Healed.class);
    }

    @Test
    void stopWaitsForAnInjectionThatWasGivenUpAndOnlySoLong() {
        CountDownLatch release = new CountDownLatch(1);
        fault.onInject = () -> awaitWhateverInterrupts(release);
        Duration second = Duration.ofSeconds(1);
        Nemesis nemesis =
                nemesis(catalog(), new NemesisOptions(second, SHORT, Duration.ZERO, Duration.ZERO, Duration.ZERO));
        nemesis.start(plan(planned(1, "scripted", SHORT)));
        awaited(() -> kinds(1).contains(Problem.class));

        nemesis.stop();

        assertThat(nemesis.summary().problems())
                .extracting(Problem::sentence)
                .containsExactly("scripted n1 timed out after 1000 ms", "nemesis fault 1 did not stop within 1 s");
        release.countDown();
        assertThat(nemesis.await(LONG)).isTrue();
    }

    @Test
    void healingIsTriedAgain() {
        fault.onClose = () -> {
            if (fault.closings.get() < 3) {
                throw new FaultException("not yet");
            }
        };
        NemesisOptions patient = new NemesisOptions(LONG, LONG, LONG, LONG, SHORT);
        try (Nemesis nemesis = nemesis(catalog(), patient)) {
            nemesis.start(plan(planned(1, "scripted", SHORT)));
            assertThat(nemesis.await(LONG)).isTrue();

            assertThat(nemesis.summary().sound()).isTrue();
            assertThat(last(1).what())
                    .isInstanceOfSatisfying(
                            Healed.class,
                            healed -> assertThat(healed.attempts()).isEqualTo(3));
        }
    }

    @Test
    void aFaultThatCannotBeHealedIsReported() {
        fault.onClose = () -> {
            throw new IllegalStateException("gone");
        };
        try (Nemesis nemesis = started(plan(planned(1, "scripted", SHORT)))) {
            assertThat(nemesis.await(LONG)).isTrue();

            assertThat(nemesis.summary().sound()).isFalse();
            assertThat(nemesis.summary().problems()).extracting(Problem::kind).containsExactly(Problem.Kind.NOT_HEALED);
            assertThat(last(1).what())
                    .isEqualTo(
                            new Problem(
                                    1,
                                    Problem.Kind.NOT_HEALED,
                                    "scripted n1 could not be healed: healing scripted n1 failed: java.lang.IllegalStateException: gone"));
        }
    }

    @Test
    void whatIsGoneWithItsClusterIsNotHealedAgainAndAgain() {
        AtomicInteger attempts = new AtomicInteger();
        fault.onClose = () -> {
            attempts.incrementAndGet();
            cluster.lose("the engine was restarted");
            throw new FaultException("no such container");
        };
        NemesisOptions patient = new NemesisOptions(LONG, LONG, LONG, LONG, SHORT);
        try (Nemesis nemesis = new Nemesis(catalog(), cluster.controls(), patient, System::nanoTime, events::add)) {
            nemesis.start(plan(planned(1, "scripted", SHORT)));

            assertThat(nemesis.await(LONG)).isTrue();

            assertThat(attempts).hasValue(1);
            assertThat(nemesis.summary().problems())
                    .containsExactly(new Problem(
                            1, Problem.Kind.NOT_HEALED, "scripted n1 could not be healed: the engine was restarted"));
        }
    }

    @Test
    void aHealingThatHangsKeepsNoOtherFromHealing() {
        CountDownLatch never = new CountDownLatch(1);
        fault.onClose = () -> awaitWhateverInterrupts(never);
        Nemesis nemesis =
                nemesis(catalog(), new NemesisOptions(LONG, LONG, Duration.ofSeconds(2), Duration.ZERO, SHORT));
        nemesis.start(plan(planned(1, "scripted", LONG), planned(2, "other", LONG)));
        awaited(() -> fault.inForce.get() == 1 && other.inForce.get() == 1);

        nemesis.stop();

        assertThat(other.inForce).hasValue(0);
        assertThat(nemesis.summary().problems()).extracting(Problem::kind).contains(Problem.Kind.NOT_HEALED);
        never.countDown();
    }

    @Test
    void stopHealsEverythingAndSkipsTheRest() {
        Nemesis nemesis = started(
                plan(planned(1, "scripted", LONG), new PlannedFault(2, LONG, SHORT, "other", "any", 1, Map.of())));
        awaited(() -> kinds(1).contains(Evidence.class));

        nemesis.stop();
        nemesis.stop();
        nemesis.close();

        assertThat(fault.inForce).hasValue(0);
        assertThat(fault.closings).hasValue(1);
        assertThat(kinds(2)).containsExactly(Planned.class, Skipped.class);
        assertThat(nemesis.summary().sound()).isTrue();
    }

    @Test
    void aFaultCutShortBeforeItsProofDidNotHappen() {
        fault.onProve = () -> new Proof(false, "nothing yet", Map.of());
        NemesisOptions patient = new NemesisOptions(LONG, LONG, LONG, Duration.ZERO, LONG);
        Nemesis nemesis = new Nemesis(catalog(), cluster.controls(), patient, System::nanoTime, events::add);
        nemesis.start(plan(planned(1, "scripted", LONG)));
        awaited(() -> kinds(1).contains(Begun.class));

        nemesis.stop();

        assertThat(nemesis.summary().sound()).isTrue();
        assertThat(nemesis.summary().unproved()).isEqualTo(1);
        assertThat(nemesis.summary().sentence()).contains("1 without a measurable effect");
        assertThat(fault.inForce).hasValue(0);
    }

    @Test
    void everythingIsHealedWhenAThreadOfTheNemesisDies() {
        Nemesis nemesis = new Nemesis(catalog(), cluster.controls(), hasty, System::nanoTime, event -> {
            events.add(event);
            if (event.planned().id() == 2 && event.what() instanceof Begun) {
                throw new StackOverflowError("scripted");
            }
        });
        nemesis.start(plan(
                planned(1, "scripted", LONG),
                new PlannedFault(2, Duration.ofMillis(100), LONG, "other", "any", 1, Map.of())));

        assertThat(nemesis.await(LONG)).isTrue();

        assertThat(fault.inForce).hasValue(0);
        assertThat(other.inForce).hasValue(0);
        assertThat(nemesis.summary().problems())
                .extracting(Problem::sentence)
                .anySatisfy(sentence ->
                        assertThat(sentence).isEqualTo("nemesis fault 2 died: java.lang.StackOverflowError: scripted"));
    }

    @Test
    void aFaultWhoseThreadIsInterruptedIsHealed() {
        Nemesis nemesis = started(plan(planned(1, "scripted", LONG)));
        awaited(() -> kinds(1).contains(Evidence.class));

        Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals("nemesis fault 1"))
                .forEach(Thread::interrupt);

        assertThat(nemesis.await(LONG)).isTrue();
        assertThat(fault.inForce).hasValue(0);
    }

    @Test
    void aListenerThatThrowsStopsNoHealing() {
        Nemesis nemesis = new Nemesis(catalog(), cluster.controls(), hasty, System::nanoTime, event -> {
            throw new IllegalStateException("disk full");
        });
        nemesis.start(plan(planned(1, "scripted", SHORT)));

        assertThat(nemesis.await(LONG)).isTrue();

        assertThat(fault.inForce).hasValue(0);
        assertThat(fault.closings).hasValue(1);
        assertThat(nemesis.summary().sound()).isFalse();
    }

    @Test
    void leavesOutWhatWouldTakeTheQuorum() {
        Map<String, String> keep = Map.of(PlannedFault.KEEP_QUORUM.name(), "true");
        Plan plan = new Plan(List.of(
                new PlannedFault(1, Duration.ZERO, LONG, "kill", "one", 1, keep),
                new PlannedFault(2, Duration.ofSeconds(1), LONG, "kill", "majority", 2, keep)));
        Nemesis nemesis = nemesis(FaultCatalog.standard());
        nemesis.start(plan);
        awaited(() -> kinds(2).contains(Skipped.class));

        nemesis.stop();

        assertThat(nemesis.summary().skipped()).isEqualTo(1);
        assertThat(nemesis.summary().sound()).isTrue();
        assertThat(cluster.healthy()).isTrue();
    }

    @Test
    void leavesOutWhatCouldShowNoEffect() {
        Plan plan = new Plan(List.of(
                new PlannedFault(1, Duration.ZERO, LONG, "kill", "all", 1, Map.of()),
                new PlannedFault(2, Duration.ofSeconds(1), LONG, "pause", "one", 2, Map.of())));
        Nemesis nemesis = nemesis(FaultCatalog.standard());
        nemesis.start(plan);
        awaited(() -> kinds(2).contains(Skipped.class));

        nemesis.stop();

        assertThat(last(2).what())
                .isEqualTo(new Skipped(
                        "other faults already stop its targets or cut its links, which would mask its effect"));
        assertThat(nemesis.summary().sound()).isTrue();
    }

    @Test
    void whatCannotBeDoneNowIsLeftOutWithItsReason() {
        fault.onInject = () -> {
            throw new NotNowException("there is no snapshot yet");
        };
        try (Nemesis nemesis = started(plan(planned(1, "scripted", SHORT), planned(2, "other", SHORT)))) {
            assertThat(nemesis.await(LONG)).isTrue();

            assertThat(kinds(1)).containsExactly(Planned.class, Skipped.class);
            assertThat(nemesis.summary().sound()).isTrue();
            assertThat(nemesis.summary().leftOutInWords()).containsExactly("scripted n1: there is no snapshot yet");
            assertThat(nemesis.summary().whyNone("scripted")).contains("there is no snapshot yet");
            assertThat(nemesis.summary().whyNone("other")).isEmpty();
        }
    }

    @Test
    void refusesAPlanItCannotCarryOutBeforeAnythingIsDone() {
        Nemesis nemesis = nemesis(catalog());

        assertThatThrownBy(() -> nemesis.start(plan(planned(1, "earthquake", SHORT))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("fault (earthquake) is not known");

        assertThat(events).isEmpty();
    }

    private FaultCatalog catalog() {
        return new FaultCatalog(List.of(fault.family(), other.family()));
    }

    private Nemesis nemesis(FaultCatalog catalog) {
        return nemesis(catalog, hasty);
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

    private static void awaited(BooleanSupplier condition) {
        long deadline = System.nanoTime() + LONG.toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime()).as("deadline").isLessThan(deadline);
            Thread.onSpinWait();
        }
    }

    private static void awaitWhateverInterrupts(CountDownLatch latch) {
        while (true) {
            try {
                latch.await();
                return;
            } catch (InterruptedException e) {
                // Ignore the interrupt on purpose, like a misbehaving port.
                Thread.onSpinWait();
            }
        }
    }
}
