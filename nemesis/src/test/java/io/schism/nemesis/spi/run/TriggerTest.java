package io.schism.nemesis.spi.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.schism.nemesis.control.DiskControl.FileOperation;
import io.schism.nemesis.control.DiskControl.FileOperation.Kind;
import io.schism.nemesis.control.DiskControl.FileOperation.Phase;
import io.schism.nemesis.control.ProcessControl.State;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.EventSource;
import io.schism.nemesis.plan.Parameter;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.plan.PlannedFault.Trigger;
import io.schism.nemesis.simulated.SimulatedCluster;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import io.schism.nemesis.spi.event.FileEvents;
import io.schism.nemesis.spi.lifecycle.FaultEvent;
import io.schism.nemesis.spi.plan.Plan;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(120)
@Isolated("a trigger holds its event only briefly, so other tests must not delay the injection")
class TriggerTest {
    private static final Duration LONG = Duration.ofHours(1);
    private static final PlannedFault KILL =
            new PlannedFault(1, Duration.ZERO, LONG, "kill", "one", 1, Map.of("nodes", "n1"));

    private final SimulatedCluster cluster = new SimulatedCluster(3);
    private final CountDownLatch armed = new CountDownLatch(1);
    private final List<FaultEvent> events = new CopyOnWriteArrayList<>();
    private final long start = System.nanoTime();
    private final Nemesis nemesis = new Nemesis(
            new FaultCatalog(FaultCatalog.standard().families(), List.of(new AnnouncedFiles()), List.of()),
            cluster.allControls(),
            NemesisOptions.ofDefaults(),
            () -> System.nanoTime() - start,
            events::add);

    @AfterEach
    void heals() {
        nemesis.stop();
        assertThat(nemesis.summary().problems()).isEmpty();
        assertThat(cluster.healthy()).isTrue();
    }

    @Test
    void holdsTheMatchingOperationUntilItsNodeIsDead() throws InterruptedException {
        start(startingOn(
                KILL.with(PlannedFault.NODES, "event"),
                file(Map.of("operation", "sync", "path", "*.wal", "node", "follower", "count", "2"))));

        report(1, Kind.SYNC, "a.wal");
        report(2, Kind.WRITE, "a.wal");
        report(2, Kind.SYNC, "a-wal");
        report(2, Kind.SYNC, "a.wal");
        assertThat(nemesis.summary().injected()).isZero();
        report(3, Kind.SYNC, "log/b.wal");

        assertThat(cluster.processes().state(cluster.node(3))).isEqualTo(State.DEAD);
        assertThat(triggers()).containsExactly("starts because n3 was just before the sync of log/b.wal");
    }

    @ParameterizedTest
    @CsvSource({"log, db, log/1", "state, log/1, db"})
    void tellsTheLogFromTheOtherFiles(String files, String ignored, String matching) throws InterruptedException {
        start(startingOn(KILL, file(Map.of("files", files))));

        report(1, Kind.SYNC, ignored);
        report(1, Kind.SYNC, matching);

        assertThat(triggers()).containsExactly("starts because n1 was just before the sync of " + matching);
    }

    @Test
    void watchesTheNodeThatPlaysTheRecordedLeader() throws InterruptedException {
        cluster.lead(cluster.node(3));
        start(startingOn(KILL.with(PlannedFault.LEADER, "n1"), file(Map.of("node", "n1"))));

        report(1, Kind.WRITE, "a");
        report(3, Kind.WRITE, "b");

        assertThat(triggers()).containsExactly("starts because n3 was just before the write of b");
        assertThat(cluster.processes().state(cluster.node(3))).isEqualTo(State.DEAD);
    }

    @Test
    void healsOnAnEventOfAnotherNode() throws InterruptedException {
        start(endingOn(KILL, file(Map.of("node", "other"))));

        report(1, Kind.WRITE, "a");
        report(2, Kind.WRITE, "a");

        assertThat(nemesis.await(Duration.ofMinutes(1))).isTrue();
        assertThat(triggers()).containsExactly("ends because n2 was just before the write of a");
        assertThat(nemesis.summary().verified()).isOne();
    }

    @Test
    void healsAfterTheHoldTimeAndReportsTheMissingEvent() throws InterruptedException {
        start(endingOn(KILL.withHold(Duration.ofMillis(10)), file(Map.of())));

        assertThat(nemesis.await(Duration.ofMinutes(1))).isTrue();
        assertThat(triggers()).containsExactly("ends although its trigger never fired: file");
    }

    @ParameterizedTest
    @CsvSource({"10ms, false", "1h, true"})
    void doesNotCountAFaultWhoseTriggerNeverFired(String within, boolean stop) throws InterruptedException {
        start(startingOn(KILL, file(Map.of("within", within))));
        if (stop) {
            nemesis.stop();
        }

        assertThat(nemesis.await(Duration.ofMinutes(1))).isTrue();
        report(1, Kind.WRITE, "late");
        assertThat(nemesis.summary().injected()).isZero();
        assertThat(nemesis.summary().missedReason(missed -> missed.fault().equals("kill")))
                .hasValue("its trigger never fired (no matching file event)");
    }

    @ParameterizedTest
    @CsvSource({
        "fiel, path, a, event (fiel) is not known",
        "file, paht, a, condition (paht)",
        "file, operation, fsink, condition operation (fsink)",
        "file, node, n9, condition node (n9)",
        "file, node, target, condition node (target)"
    })
    void rejectsATriggerThatCannotFire(String event, String condition, String value, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> start(startingOn(KILL, new Trigger(event, Map.of(condition, value)))))
                .withMessageContaining(message);
    }

    private void start(PlannedFault fault) throws InterruptedException {
        nemesis.start(new Plan(List.of(fault)));
        armed.await();
    }

    private static Trigger file(Map<String, String> conditions) {
        return new Trigger("file", conditions);
    }

    private void report(int node, Kind kind, String path) throws InterruptedException {
        cluster.disks()
                .report(new FileOperation(
                        cluster.node(node), kind, Phase.BEFORE, path, "", 1, 0, ByteBuffer.allocate(0)));
    }

    private List<String> triggers() {
        return events.stream()
                .map(FaultEvent::what)
                .filter(FaultEvent.Triggered.class::isInstance)
                .map(what -> ((FaultEvent.Triggered) what).message())
                .toList();
    }

    /** File operations, with a signal once a trigger listens to them. */
    private final class AnnouncedFiles implements EventSource {
        private final EventSource files = new FileEvents();

        @Override
        public String name() {
            return files.name();
        }

        @Override
        public String summary() {
            return files.summary();
        }

        @Override
        public List<Parameter<?>> conditions() {
            return files.conditions();
        }

        @Override
        public Optional<String> unsupportedReason(Controls controls) {
            return files.unsupportedReason(controls);
        }

        @Override
        public Subscription subscribe(Trigger trigger, Controls controls, Listener listener) {
            Subscription subscription = files.subscribe(trigger, controls, listener);
            armed.countDown();
            return subscription;
        }
    }

    static PlannedFault startingOn(PlannedFault fault, Trigger trigger) {
        return new PlannedFault(
                fault.id(),
                fault.at(),
                fault.hold(),
                fault.fault(),
                fault.variant(),
                fault.seed(),
                fault.parameters(),
                Optional.of(trigger),
                fault.until());
    }

    private static PlannedFault endingOn(PlannedFault fault, Trigger trigger) {
        return new PlannedFault(
                fault.id(),
                fault.at(),
                fault.hold(),
                fault.fault(),
                fault.variant(),
                fault.seed(),
                fault.parameters(),
                fault.on(),
                Optional.of(trigger));
    }
}
