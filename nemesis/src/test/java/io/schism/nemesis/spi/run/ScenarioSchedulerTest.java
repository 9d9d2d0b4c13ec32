package io.schism.nemesis.spi.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.nemesis.Polling;
import io.schism.nemesis.control.DiskControl.FileOperation;
import io.schism.nemesis.control.DiskControl.FileOperation.Kind;
import io.schism.nemesis.control.DiskControl.FileOperation.Phase;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.simulated.SimulatedCluster;
import io.schism.nemesis.spi.Coverage;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import io.schism.nemesis.spi.lifecycle.FaultEvent;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class ScenarioSchedulerTest {
    private static final Duration RUN = Duration.ofSeconds(30);

    /** Pauses a node, and kills it at its next sync. */
    private static final String TRIGGERED = """
            - scenario: a
              plan:
                - {fault: pause@one, hold: 10ms}
                - {fault: kill@one, on: {event: file, operation: sync, within: %s}}
            """;

    private final FaultCatalog catalog = FaultCatalog.standard();
    private final SimulatedCluster cluster = new SimulatedCluster(3);
    private final Controls controls = cluster.allControls();
    private final List<FaultEvent> events = new CopyOnWriteArrayList<>();
    private final Clients clients = new Clients();
    private final long start = System.nanoTime();
    private final Nemesis nemesis =
            new Nemesis(catalog, controls, NemesisOptions.ofDefaults(), () -> System.nanoTime() - start, events::add);

    private static final class Clients implements FaultSource.Feedback {
        /** The number of further times that a write is reported as successful. */
        final AtomicInteger writes = new AtomicInteger(Integer.MAX_VALUE);

        final AtomicInteger refusals = new AtomicInteger();
        final AtomicLong successes = new AtomicLong();

        @Override
        public Set<Coverage> missing() {
            return Set.of();
        }

        @Override
        public boolean nearMissSince(Duration time) {
            return false;
        }

        @Override
        public boolean wroteSince(Duration time) {
            boolean wrote = writes.getAndUpdate(left -> Math.max(0, left - 1)) > 0;
            refusals.addAndGet(wrote ? 0 : 1);
            return wrote;
        }

        @Override
        public long successes() {
            return successes.addAndGet(1000);
        }
    }

    @AfterEach
    void stop() {
        nemesis.stop();
    }

    @Test
    void plansEachFaultAfterPreviousIsActive() {
        start(Scenarios.forCluster(catalog).only(List.of("paused-leader")), false);
        await(() -> nemesis.summary().injected() >= 4);
        nemesis.stop();

        assertThat(events.stream()
                        .filter(event -> Set.of("planned", "begun").contains(event.event()))
                        .map(event -> event.event() + " " + event.planned().id()))
                .startsWith(
                        "planned 1", "begun 1", "planned 2", "begun 2", "planned 3", "begun 3", "planned 4", "begun 4");
        assertThat(cluster.healthy()).isTrue();
    }

    @Test
    void beginsEachScenarioOnlyAfterAWriteHasSucceeded() throws IOException {
        clients.writes.set(0);
        start(parse(TRIGGERED.formatted("1ms")), false);

        for (int scenarios = 0; scenarios < 3; scenarios++) {
            int refusals = clients.refusals.get();
            await(() -> clients.writes.get() == 0 && clients.refusals.get() > refusals + 5);
            assertThat(nemesis.summary().planned()).isEqualTo(2 * scenarios);
            clients.writes.set(1);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void missesAScenarioWhoseTriggerNeverFiresIfTheUserNamedIt(boolean named) throws IOException {
        ScenarioScheduler scheduler = start(parse(TRIGGERED.formatted("1ms")), named);
        await(() -> nemesis.summary().skipped() > 0 && nemesis.summary().verified() > 0);
        nemesis.stop();

        assertThat(scheduler.missing(nemesis.summary()))
                .isEqualTo(Optional.of(new FaultSource.Missing.Named(
                                "scenario a",
                                "never ran completely: kill@one: its trigger never fired (no matching file event)"))
                        .filter(reason -> named));
    }

    @Test
    void missesNothingOnceTheTriggerHasFired() throws IOException {
        ScenarioScheduler scheduler = start(parse(TRIGGERED.formatted("5s")), true);
        await(() -> {
            sync();
            return nemesis.summary().verified() >= 2;
        });
        nemesis.stop();

        assertThat(scheduler.missing(nemesis.summary())).isEmpty();
    }

    @Test
    void missesANamedScenarioThatIsUnsupported() throws IOException {
        ScenarioScheduler scheduler =
                start(parse(TRIGGERED.formatted("1s").replace("file, operation: sync", "role")), true);
        nemesis.stop();

        assertThat(scheduler.missing(nemesis.summary())).get().asString().contains("scenario a", "never ran", "role");
    }

    @Test
    void resetsTheClientsOfThePausedNode() {
        Map<String, String> n2 = Map.of("nodes", "n2");
        nemesis.inject("pause", "one", n2);
        await(() -> nemesis.summary().injected() == 1);
        nemesis.inject("reset", "clients", n2);

        await(() -> nemesis.summary().injected() == 2);
    }

    private void sync() {
        try {
            cluster.disks()
                    .report(new FileOperation(
                            cluster.node(1), Kind.SYNC, Phase.BEFORE, "log", "", 1, 0, ByteBuffer.allocate(0)));
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private Scenarios parse(String text) throws IOException {
        return new Scenarios(ScenarioParser.parse("test", text, catalog));
    }

    private ScenarioScheduler start(Scenarios scenarios, boolean named) {
        ScenarioScheduler scheduler = new ScenarioScheduler(scenarios, catalog, named);
        scheduler.prepare(new FaultSource.Context(
                controls, Duration.ofHours(1), Duration.ZERO, 1, Path.of("unused"), line -> {}, line -> {}));
        scheduler.start(nemesis, clients);
        return scheduler;
    }

    private void await(BooleanSupplier condition) {
        assertThat(Polling.until(Boolean::booleanValue, condition::getAsBoolean, Duration.ofMillis(10), RUN))
                .as("%s", events)
                .isTrue();
    }
}
