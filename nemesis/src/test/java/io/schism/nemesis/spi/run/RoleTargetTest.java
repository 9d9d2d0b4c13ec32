package io.schism.nemesis.spi.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.FaultSkippedException;
import io.schism.nemesis.Impact;
import io.schism.nemesis.Polling;
import io.schism.nemesis.Verification;
import io.schism.nemesis.control.ClusterView;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProbeResults;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.plan.Intensity;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.plan.Target;
import io.schism.nemesis.simulated.SimulatedCluster;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import io.schism.nemesis.spi.lifecycle.FaultEvent;
import io.schism.nemesis.spi.plan.AvailableFaults;
import io.schism.nemesis.spi.plan.Plan;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a fault that is aimed at a role hits that role, or is skipped. */
@Timeout(120)
class RoleTargetTest {
    private final SimulatedCluster cluster = new SimulatedCluster(3);
    private final List<FaultEvent> events = new CopyOnWriteArrayList<>();
    private Optional<String> noRoles = Optional.empty();

    @ParameterizedTest
    @CsvSource({"kill, leader", "pause, follower", "partition, leader", "flap, leader", "partition, one-link"})
    void skipsTheFaultIfNoLeaderIsKnown(String fault, String variant) {
        NemesisSummary summary = run(FaultCatalog.standard(), Optional::empty, fault, variant);

        assertThat(summary.injected()).isZero();
        assertThat(summary.describeSkipped()).singleElement().asString().endsWith("no leader was known for 2s");
    }

    @ParameterizedTest
    @CsvSource({"kill, leader", "partition, leader"})
    void hitsTheKnownLeader(String fault, String variant) {
        run(FaultCatalog.standard(), () -> Optional.of(cluster.node(2)), fault, variant);

        assertThat(events)
                .filteredOn(event -> event.event().equals("begun"))
                .flatMap(FaultEvent::targets)
                .containsExactly(cluster.node(2));
    }

    @ParameterizedTest
    @CsvSource({"kill, follower", "pause, minority", "partition, one-link", "partition, bridge", "flap, leader"})
    void recordsTheNodesWithWhichAnotherSeedHitsTheSameOnes(String fault, String variant) {
        run(FaultCatalog.standard(), () -> Optional.of(cluster.node(2)), fault, variant);
        FaultEvent begun = events.stream()
                .filter(event -> event.event().equals("begun"))
                .findFirst()
                .orElseThrow();
        Map<String, String> parameters = Map.of(
                "nodes",
                ((FaultEvent.Begun) begun.what())
                        .chosen().stream().map(Node::name).collect(Collectors.joining(",")));

        for (int seed = 2; seed < 20; seed++) {
            PlannedFault replayed = new PlannedFault(1, Duration.ZERO, Duration.ZERO, fault, variant, seed, parameters);
            assertThat(FaultCatalog.standard()
                            .variant(fault, variant)
                            .create(replayed, cluster.controls(), new Random(seed * 7919L))
                            .name())
                    .isEqualTo(begun.name());
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 0"})
    void skipsTheFaultIfTheLeaderChangesWhileItIsPrepared(int laterLeader, int injected) {
        AtomicInteger leader = new AtomicInteger(1);
        FaultVariant.Factory slowlyPrepared = (planned, nodes, controls, random) -> new Fault() {
            @Override
            public String name() {
                return "slow";
            }

            @Override
            public Impact impact() {
                return Impact.on(nodes);
            }

            @Override
            public Optional<ProbeResults> probeBefore() {
                Polling.sleep(Duration.ofMillis(150));
                leader.set(laterLeader);
                return Optional.empty();
            }

            @Override
            public ActiveFault inject() {
                return ActiveFault.of(() -> new Verification(true, "done", Map.of()), () -> {});
            }
        };
        FaultCatalog catalog = new FaultCatalog(
                List.of(new FaultFamily(
                        "slow",
                        "Is slow.",
                        FaultVariant.of("Hits %s.").forEach(List.of(Target.LEADER), slowlyPrepared))),
                List.of(),
                List.of());

        NemesisSummary summary = run(catalog, () -> Optional.of(cluster.node(leader.get())), "slow", "leader");

        assertThat(summary.injected()).isEqualTo(injected);
        assertThat(summary.skipped()).isEqualTo(1 - injected);
    }

    @Test
    void neverAimsAtAStandInForTheLeader() {
        noRoles = Optional.of("no leader is reported");
        Controls controls = controls(() -> Optional.of(cluster.node(1)));
        FaultCatalog catalog = FaultCatalog.standard();
        Function<String, AvailableFaults> available =
                faults -> catalog.availableFaults(catalog.parse(faults), controls, Intensity.HIGH, false);

        assertThatThrownBy(() -> available.apply("kill@leader")).hasMessageEndingWith("no leader is reported");
        assertThatThrownBy(() -> available.apply("packet:delay@follower"))
                .hasMessageEndingWith("no leader is reported");
        assertThat(available.apply("kill,partition,packet").toString().toLowerCase(Locale.ROOT))
                .contains("halves")
                .doesNotContain("leader", "follower", "one-link");
        PlannedFault planned =
                new PlannedFault(1, Duration.ZERO, Duration.ZERO, "packet", "delay", 1, Map.of("target", "leader"));
        assertThatThrownBy(() -> catalog.check(new Plan(List.of(planned)), controls))
                .hasMessageEndingWith("no leader is reported");
        assertThatThrownBy(() -> controls.leaderFor(planned)).isInstanceOf(FaultSkippedException.class);
    }

    @Test
    void aLaterFaultThatSeesTheLeaderFirstDoesNotMaskAnEarlierOne() {
        AtomicBoolean elected = new AtomicBoolean();
        Controls controls = controls(() -> {
            if (Thread.currentThread().getName().endsWith("partition@leader")) {
                elected.set(true);
            }
            return Optional.of(cluster.node(1)).filter(leader -> elected.get());
        });
        Duration hold = Duration.ofMinutes(1);
        try (Nemesis nemesis = new Nemesis(FaultCatalog.standard(), controls, clockFromNow(), events::add)) {
            nemesis.start(new Plan(List.of(
                    new PlannedFault(1, Duration.ZERO, hold, "partition", "leader-drop-inbound", 1, Map.of()),
                    new PlannedFault(2, Duration.ofMillis(130), hold, "partition", "leader", 1, Map.of()))));
            nemesis.awaitUnlessStopped(
                    () -> nemesis.summary().injected() + nemesis.summary().skipped() == 2);

            assertThat(nemesis.summary().describeSkipped()).isEmpty();
        }
    }

    private static LongSupplier clockFromNow() {
        long start = System.nanoTime();
        return () -> System.nanoTime() - start;
    }

    private NemesisSummary run(FaultCatalog catalog, Supplier<Optional<Node>> leader, String fault, String variant) {
        Controls controls = controls(leader);
        try (Nemesis nemesis =
                new Nemesis(catalog, controls, NemesisOptions.ofDefaults(), System::nanoTime, events::add)) {
            nemesis.start(new Plan(
                    List.of(new PlannedFault(1, Duration.ZERO, Duration.ofMillis(1), fault, variant, 1, Map.of()))));
            assertThat(nemesis.await(Duration.ofMinutes(1))).isTrue();
            return nemesis.summary();
        }
    }

    private Controls controls(Supplier<Optional<Node>> leader) {
        ClusterView view = new ClusterView() {
            @Override
            public List<Node> nodes() {
                return cluster.nodes();
            }

            @Override
            public Optional<Node> leader() {
                return leader.get();
            }

            @Override
            public Optional<String> rolesUnsupportedReason() {
                return noRoles;
            }
        };
        return Controls.builder(view, cluster.processes(), cluster.network()).build();
    }
}
