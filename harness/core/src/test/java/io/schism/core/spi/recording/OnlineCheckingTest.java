package io.schism.core.spi.recording;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.event.RunEvent.Noted;
import io.schism.api.spi.event.RunEvent.OperationRecorded;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.IncrementalChecker;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.BudgetMeter;
import io.schism.checkers.spi.check.CombinedCheck;
import io.schism.checkers.spi.check.CombinedChecker;
import io.schism.checkers.spi.replica.Observation;
import io.schism.core.internal.event.EventBus;
import io.schism.nemesis.Polling;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class OnlineCheckingTest {
    private final List<String> notes = new CopyOnWriteArrayList<>();

    @Test
    void holdsLoadBackWhileCheckersAreBehindAndSaysSo() {
        Semaphore permits = new Semaphore(0);
        EventBus events = start(check(permits::acquireUninterruptibly), Duration.ofHours(1));
        submit(events, EventBus.BACKLOG_LIMIT - 1);
        assertThat(events.behind()).isFalse();
        assertThat(events.describeSlowdown()).isEmpty();

        submit(events, 1);
        while (events.describeSlowdown().isEmpty()) {
            assertThat(events.behind()).isTrue();
            Polling.sleep(Duration.ofMillis(10));
        }

        permits.release(EventBus.BACKLOG_LIMIT);
        events.close();
        assertThat(events.failure()).isEmpty();
        assertThat(events.behind()).isFalse();
    }

    @Test
    void holdsLoadBackWhileACheckerWithAQueueOfItsOwnIsBehind() {
        AtomicBoolean behind = new AtomicBoolean(true);
        try (EventBus events = new EventBus(Duration.ofHours(1))) {
            events.addBacklog(behind::get);
            assertThat(events.behind()).isTrue();
            behind.set(false);
            assertThat(events.behind()).isFalse();
        }
    }

    @Test
    void interruptsCheckerThatIsStuckOnOneOperation() {
        BudgetMeter meter = BudgetMeter.start(Budget.ofDefaults().withTime(Duration.ofHours(1)));
        CombinedCheck check = check(() -> {
            while (true) {
                meter.checkTime();
                Thread.yield();
            }
        });
        EventBus events = start(check, Duration.ofMillis(20));
        submit(events, 2);

        events.close();
        assertThat(events.failure()).isEmpty();
        assertThat(check.finish().verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void removesSubscriberThatThrows() {
        CombinedCheck check = check(() -> {});
        EventBus events = start(check, Duration.ofHours(1));
        events.subscribe(OperationRecorded.class, event -> {
            throw new IllegalStateException("broken page");
        });
        submit(events, 2);

        events.close();
        assertThat(events.failure()).isEmpty();
        assertThat(notes).singleElement().asString().contains("broken page");
        assertThat(check.finish().verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void raisesAlarmOnlyForReplicasThatDiverge() {
        assertThat(alarmFor(7, false, 2).alarms()).isEmpty();
        assertThat(alarmFor(8, false, 2).alarms()).map(CheckResult::checker).containsExactly("replica-consistency");
    }

    @Test
    void delaysTheAlarmWhileARestoreMayYetBeRecorded() {
        assertThat(alarmFor(8, true, 2).alarms()).isEmpty();
        assertThat(alarmFor(8, true, 40).alarms()).isNotEmpty();
    }

    private static ReplicaCheck alarmFor(long secondHash, boolean mayRestore, long now) {
        ReplicaCheck alarm =
                new ReplicaCheck(() -> History.of(List.of()), List::of, Budget.ofDefaults(), mayRestore, _ -> {});
        alarm.onNodeStatus(hash("n1", 1, 5, 7));
        alarm.onNodeStatus(hash("n2", 1, 5, secondHash));
        alarm.onNodeStatus(hash("n1", now, 6, 9));
        return alarm;
    }

    private static Observation hash(String node, long second, long revision, long hash) {
        long time = TimeUnit.SECONDS.toNanos(second);
        return new Observation.StateHash(node, new Observation.Timing(time, time, false), revision, 0, hash);
    }

    private EventBus start(CombinedCheck check, Duration stepLimit) {
        EventBus events = new EventBus(stepLimit);
        events.subscribeDirect(Noted.class, note -> notes.add(note.message()));
        events.subscribeRequired(OperationRecorded.class, event -> check.accept(event.operation()));
        events.start();
        return events;
    }

    private static void submit(EventBus events, int operations) {
        for (int i = 0; i < operations; i++) {
            events.publish(new OperationRecorded(
                    new Operation(i, i, Operation.NEMESIS, Operation.Type.INFO, "noise", null, null, null)));
        }
    }

    private static CombinedCheck check(Runnable step) {
        return new CombinedChecker("run", List.of(new Stepping(step)), List.of())
                .start(Budget.ofDefaults(), (from, to, consumer) -> {});
    }

    private record Stepping(Runnable step) implements IncrementalChecker {
        @Override
        public String name() {
            return "stepping";
        }

        @Override
        public IncrementalCheck start(Budget budget, HistoryArchive archive) {
            return IncrementalCheck.decidedAtEnd(operation -> step.run(), () -> CheckResult.valid(name(), "fine"));
        }
    }
}
