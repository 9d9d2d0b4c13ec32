package io.schism.nemesis.spi.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.nemesis.control.DiskControl.FileOperation;
import io.schism.nemesis.control.DiskControl.FileOperation.Kind;
import io.schism.nemesis.control.DiskControl.FileOperation.Phase;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.EventSource.Subscription;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.plan.PlannedFault.Trigger;
import io.schism.nemesis.simulated.SimulatedCluster;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import io.schism.nemesis.spi.event.CompactionEvents;
import io.schism.nemesis.spi.event.NodeReports;
import io.schism.nemesis.spi.lifecycle.FaultEvent;
import io.schism.nemesis.spi.plan.Plan;
import io.schism.nemesis.spi.run.FaultScenario.Step;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the steps of scenarios on a simulated cluster, one after the other, so that no outcome depends on timing. */
@Timeout(120)
class ScenariosTest {
    private static final FaultCatalog CATALOG = FaultCatalog.standard();

    private final SimulatedCluster cluster = new SimulatedCluster(3);
    private final AtomicInteger subscriptions = new AtomicInteger();
    private final Controls controls = cluster.allControlsBuilder()
            .add(NodeReports.class, new Reports())
            .add(CompactionEvents.Clients.class, new Reports())
            .build();
    private final List<FaultEvent> log = new CopyOnWriteArrayList<>();
    private final long start = System.nanoTime();

    static Stream<Named<FaultScenario>> builtIn() {
        return Stream.of(Scenarios.forCluster(CATALOG), Scenarios.named("pipeline", CATALOG))
                .flatMap(scenarios -> scenarios.all().stream())
                .map(scenario -> Named.of(scenario.name(), scenario));
    }

    @Test
    void selectsScenariosByName() {
        Scenarios all = Scenarios.forCluster(CATALOG);

        assertThat(all.only(List.of("log-roll", "contested-election")).all())
                .extracting(FaultScenario::name)
                .containsExactly("contested-election", "log-roll");
        assertThatThrownBy(() -> all.only(List.of("log-rolls")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("'log-rolls'", "log-roll");
    }

    @ParameterizedTest
    @MethodSource("builtIn")
    void injectsAndHealsEveryStep(FaultScenario scenario) throws InterruptedException {
        cluster.messages().simulateTraffic(cluster.nodes());
        for (Step step : scenario.samples()) {
            NemesisSummary summary = run(alone(step.fault()));

            assertThat(summary.problems()).isEmpty();
            assertThat(summary.verified()).as("%s: %s", step, summary).isOne();
            assertThat(cluster.healthy()).isTrue();
            assertThat(subscriptions).hasValue(0);
        }
    }

    /** Without the steps that depose it, the leader cannot be given the leadership, so a follower stands in for it. */
    private static PlannedFault alone(PlannedFault step) {
        if (!step.fault().equals("leadership")) {
            return step;
        }
        Optional<Trigger> atFollower = step.on().map(on -> {
            Map<String, String> conditions = new HashMap<>(on.conditions());
            conditions.replace("node", "leader", "follower");
            return new Trigger(on.event(), conditions);
        });
        return new PlannedFault(
                step.id(),
                step.at(),
                step.hold(),
                step.fault(),
                step.variant(),
                step.seed(),
                step.parameters(),
                atFollower,
                step.until());
    }

    @Test
    void strikesTheNodeThatLoggedAMatchingLine() throws IOException, InterruptedException {
        run(killOnLine("snapshot [0-9]+"));

        assertThat(log)
                .filteredOn(event -> event.event().equals("begun"))
                .flatMap(FaultEvent::targets)
                .containsExactly(cluster.node(3));
        assertThat(subscriptions).hasValue(0);
    }

    @Test
    void skipsTheFaultIfNoLineMatches() throws IOException, InterruptedException {
        assertThat(run(killOnLine("compacted"))
                        .missedReason(missed -> missed.fault().equals("kill")))
                .hasValue("its trigger never fired (no matching log event)");
        assertThat(subscriptions).hasValue(0);
    }

    private static PlannedFault killOnLine(String pattern) throws IOException {
        String text = """
                - scenario: a
                  plan:
                    - {fault: kill@one, parameters: {nodes: event}, on: {event: log, pattern: "%s", within: 1ms}}
                """.formatted(pattern);
        return ScenarioParser.parse("test", text, CATALOG)
                .get(0)
                .samples()
                .get(0)
                .fault();
    }

    private NemesisSummary run(PlannedFault step) throws InterruptedException {
        PlannedFault brief = step.hold().isZero() ? step : step.withHold(Duration.ofMillis(1));
        PlannedFault fault = step.on()
                .filter(on -> on.event().equals("file"))
                .map(on -> TriggerTest.startingOn(brief, patient(on)))
                .orElse(brief);
        try (Nemesis nemesis = new Nemesis(
                CATALOG, controls, NemesisOptions.ofDefaults(), () -> System.nanoTime() - start, log::add)) {
            nemesis.start(new Plan(List.of(fault.delayedBy(fault.at().negated()))));
            while (!nemesis.await(Duration.ofMillis(5))) {
                for (Node node : cluster.nodes()) {
                    changeFiles(node);
                }
            }
            return nemesis.summary();
        }
    }

    private void changeFiles(Node node) throws InterruptedException {
        for (Kind kind : List.of(Kind.CREATE, Kind.SYNC, Kind.RENAME)) {
            for (Phase phase : Phase.values()) {
                for (String path : List.of("log", "db")) {
                    cluster.disks()
                            .report(new FileOperation(node, kind, phase, path, "", 1, 0, ByteBuffer.allocate(0)));
                }
            }
        }
    }

    private static Trigger patient(Trigger trigger) {
        Map<String, String> conditions = new HashMap<>(trigger.conditions());
        conditions.put(Trigger.WITHIN.name(), "1m");
        return new Trigger(trigger.event(), conditions);
    }

    /** Reports its events as soon as a trigger subscribes. */
    private final class Reports implements NodeReports, CompactionEvents.Clients {
        @Override
        public boolean hasLogs() {
            return true;
        }

        @Override
        public boolean hasRoles() {
            return true;
        }

        @Override
        public Subscription onLine(BiConsumer<Node, String> listener) {
            listener.accept(cluster.node(2), "no snapshot yet");
            listener.accept(cluster.node(3), "saved snapshot 42 to disk");
            return subscription();
        }

        @Override
        public Subscription onRole(String role, BiConsumer<Node, Long> listener) {
            listener.accept(cluster.node(2), 2L);
            return subscription();
        }

        @Override
        public Subscription requestCompactions(Consumer<Node> listener) {
            listener.accept(cluster.node(2));
            return subscription();
        }

        private Subscription subscription() {
            subscriptions.incrementAndGet();
            return subscriptions::decrementAndGet;
        }
    }
}
