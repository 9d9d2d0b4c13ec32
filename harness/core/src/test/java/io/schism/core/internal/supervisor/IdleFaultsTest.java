package io.schism.core.internal.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.environment.Environment;
import io.schism.api.spi.system.AdminRequests;
import io.schism.api.system.ClientContext;
import io.schism.api.system.CompositeSession;
import io.schism.checkers.CheckResult;
import io.schism.core.internal.event.EventBus;
import io.schism.core.internal.progress.IdleControl;
import io.schism.core.internal.progress.ProgressCheck;
import io.schism.core.spi.engine.Clock;
import io.schism.core.spi.plugin.Plugins;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Polling;
import io.schism.nemesis.Verification;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.workloads.client.Session;
import io.schism.workloads.spi.client.Replica;
import io.schism.workloads.spi.client.Replica.NodeStatus;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the faults that pause the clients against simulated nodes with a seeded bug. */
class IdleFaultsTest {

    private enum Bug {
        NONE,
        STAYS_BEHIND,
        LOSES_REVISION,
        FORGETS_USER
    }

    private static class Replicas extends ScriptedCluster implements AdminRequests, AdminRequests.Sequence {
        private final Bug bug;
        private final Set<Node> restarted = ConcurrentHashMap.newKeySet();

        Replicas(Bug bug) {
            this.bug = bug;
        }

        @Override
        public void start(Node node) {
            restarted.add(node);
            super.start(node);
        }

        NodeStatus statusOf(Node node) {
            boolean behind =
                    bug == Bug.STAYS_BEHIND ? node.equals(N2) : bug == Bug.LOSES_REVISION && restarted.contains(node);
            return NodeStatus.ofRevision(node.name(), behind ? 4 : 5);
        }

        @Override
        public Session connect(ClientContext context) {
            return new CompositeSession(() -> {}, new Replica() {
                @Override
                public NodeStatus status() {
                    return statusOf(context.node());
                }

                @Override
                public Optional<Digest> digest(long revision) {
                    return Optional.empty();
                }
            });
        }

        @Override
        public Optional<Sequence> adminRequests(Environment environment, RandomGenerator random) {
            return Optional.of(this);
        }

        @Override
        public String sendNext(Node node) {
            return "UserAdd";
        }

        @Override
        public Map<String, String> acknowledged() {
            return Map.of("user", "present");
        }

        @Override
        public Optional<Map<String, String>> read(Node node) {
            return Optional.of(
                    bug == Bug.FORGETS_USER && restarted.contains(node) ? Map.of("user", "absent") : acknowledged());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "catch-up, NONE, ''",
        "catch-up, STAYS_BEHIND, no-progress",
        "restart, NONE, ''",
        "restart, LOSES_REVISION, no-progress",
        "restart, FORGETS_USER, wrong-admin-effect"
    })
    void detectsTheBugAndResumesTheClients(String variant, Bug bug, String anomaly, @TempDir Path directory) {
        Replicas cluster = new Replicas(bug);
        IncidentLog incidents = new IncidentLog(directory.resolve("incidents.jsonl"));
        IdleControl control = new IdleControl();
        Controls controls = Controls.builder(cluster, cluster, cluster)
                .add(IdleControl.class, control)
                .build();
        EventBus events = new EventBus(Duration.ZERO);
        events.useClock(Clock.startingNow());
        try (events;
                Supervisor supervisor = new Supervisor(cluster, cluster, controls, incidents, events)) {
            events.start();
            RecoveryCheck recovery = new RecoveryCheck(supervisor, Duration.ofMillis(100), new ScriptedRun());
            control.start(new IdleControl.Run(
                    cluster,
                    cluster,
                    events,
                    new ProgressCheck(cluster, cluster, events, recovery, () -> false),
                    () -> 0));
            PlannedFault planned =
                    new PlannedFault(1, Duration.ZERO, Duration.ofSeconds(1), "idle", variant, 1, Map.of());

            try (ActiveFault fault = Plugins.installed()
                    .faults()
                    .variant("idle", variant)
                    .create(planned, controls, new Random(1))
                    .inject()) {
                assertThat(control.clientsPaused()).isTrue();
                assertThat(Polling.until(
                                        Verification::verified,
                                        fault::verify,
                                        Duration.ofMillis(5),
                                        Duration.ofMinutes(1))
                                .verified())
                        .isTrue();
            }
        }

        assertThat(control.clientsPaused()).isFalse();
        assertThat(Stream.concat(Stream.of(incidents.result()), control.result().stream())
                        .flatMap(CheckResult::allEvidence)
                        .map(found -> found.anomaly().id().replaceAll(" .*", ""))
                        .findFirst()
                        .orElse(""))
                .isEqualTo(anomaly);
    }

    @Test
    void anExcusedWaitDoesNotHideAStuckReplica(@TempDir Path directory) {
        Replicas cluster = new Replicas(Bug.STAYS_BEHIND);
        IncidentLog incidents = new IncidentLog(directory.resolve("incidents.jsonl"));
        Controls controls = Controls.builder(cluster, cluster, cluster).build();
        EventBus events = new EventBus(Duration.ZERO);
        events.useClock(() -> 0); // The first wait must end before the stall limit, even on a slow machine.
        try (events;
                Supervisor supervisor = new Supervisor(cluster, cluster, controls, incidents, events)) {
            events.start();
            RecoveryCheck recovery = new RecoveryCheck(supervisor, Duration.ofMillis(100), new ScriptedRun());
            ProgressCheck progress = new ProgressCheck(cluster, cluster, events, recovery, () -> false);

            progress.awaitAdvance(() -> true);
            assertThat(progress.hasReported()).isFalse();
            events.useClock(Clock.startingNow());
            assertThat(progress.awaitCatchUp()).isFalse();

            assertThat(progress.counts().describe()).isEqualTo("replicas-catch-up: 1 checked, 1 excused by wait-ended");
            assertThat(progress.counts().excused().get(0).scopes().get(0).nodes())
                    .containsExactly("n2");
        }
        assertThat(incidents.result().allEvidence())
                .anyMatch(found -> found.anomaly().id().startsWith("no-progress"));
    }

    @ParameterizedTest
    @CsvSource({"n1, n3, 0", "n2, n3, 1", "n1, n3 n4, 1"})
    void aStuckReplicaExcusesOthersOnlyIfTheyMayDependOnIt(
            String leader, String others, long excused, @TempDir Path directory) {
        Set<String> behind = ConcurrentHashMap.newKeySet();
        Replicas cluster = fiveReplicas(leader, behind);
        IncidentLog incidents = new IncidentLog(directory.resolve("incidents.jsonl"));
        EventBus events = new EventBus(Duration.ZERO);
        events.useClock(Clock.startingNow());
        try (events;
                Supervisor supervisor = new Supervisor(cluster, cluster, cluster.controls, incidents, events)) {
            events.start();
            RecoveryCheck recovery = new RecoveryCheck(supervisor, Duration.ofMillis(100), new ScriptedRun());
            ProgressCheck progress = new ProgressCheck(cluster, cluster, events, recovery, () -> false);

            behind.add("n2");
            assertThat(progress.awaitCatchUp()).isFalse();
            behind.addAll(List.of(others.split(" ")));
            assertThat(progress.awaitCatchUp()).isFalse();

            assertThat(progress.counts().excusedCases()).isEqualTo(excused);
        }
        assertThat(incidents
                        .result()
                        .allEvidence()
                        .anyMatch(found -> found.message().contains("n3 lagged")))
                .isEqualTo(excused == 0);
    }

    @ParameterizedTest
    @CsvSource({"n1, n3, true", "n2, n3, false", "n1, n3 n4, false", "n1, '', false"})
    void aDeadNodeExcusesOthersOnlyIfTheyMayDependOnIt(
            String leader, String behind, boolean fails, @TempDir Path directory) {
        Replicas cluster = fiveReplicas(leader, Set.of(behind.split(" ")));
        cluster.kill(ScriptedCluster.N2);
        IncidentLog incidents = new IncidentLog(directory.resolve("incidents.jsonl"));
        EventBus events = new EventBus(Duration.ZERO);
        AtomicLong time = new AtomicLong();
        events.useClock(time::get);
        try (events;
                Supervisor supervisor = new Supervisor(cluster, cluster, cluster.controls, incidents, events)) {
            events.start();
            RecoveryCheck recovery = new RecoveryCheck(supervisor, Duration.ofSeconds(5), new ScriptedRun());
            ProgressCheck progress = new ProgressCheck(cluster, cluster, events, recovery, () -> {
                time.addAndGet(Duration.ofSeconds(2).toNanos()); // once per poll
                return false;
            });

            assertThat(progress.awaitCatchUp()).isFalse();
            assertThat(progress.hasReported()).isEqualTo(fails);
        }

        assertThat(incidents
                        .result()
                        .allEvidence()
                        .anyMatch(found -> found.message().contains("n3 lagged")))
                .isEqualTo(fails);
    }

    private static Replicas fiveReplicas(String leader, Set<String> behind) {
        return new Replicas(Bug.NONE) {
            @Override
            public List<Node> nodes() {
                return Stream.of("n1", "n2", "n3", "n4", "n5").map(Node::new).toList();
            }

            @Override
            NodeStatus statusOf(Node node) {
                String name = node.name();
                long index = behind.contains(name) ? 4 : 5;
                return new NodeStatus(
                        name, true, name.equals(leader), 1, Optional.empty(), Optional.of(leader), index, index, index);
            }
        };
    }
}
