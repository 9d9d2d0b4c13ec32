package io.schism.nemesis.internal.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.base.spi.thread.Deadline;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.FaultSkippedException;
import io.schism.nemesis.Verification;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.UpgradeControl.Build;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.SharedBuilds;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.plan.PlannedFault.Trigger;
import io.schism.nemesis.simulated.SimulatedCluster;
import io.schism.nemesis.simulated.SimulatedContainers;
import io.schism.nemesis.simulated.SimulatedSurroundings;
import io.schism.nemesis.simulated.SimulatedUpgrades;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import io.schism.nemesis.spi.family.Procedure;
import io.schism.nemesis.spi.lifecycle.FaultEvent;
import io.schism.nemesis.spi.plan.Plan;
import io.schism.nemesis.spi.run.Nemesis;
import io.schism.nemesis.spi.upgrade.Rollout;
import io.schism.nemesis.spi.upgrade.Rollout.Member;
import io.schism.nemesis.spi.upgrade.Rollout.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class RollingUpgradeTest {
    private static final Node N1 = new Node("n1");
    private static final Node N2 = new Node("n2");

    private final SimulatedCluster cluster = new SimulatedCluster(3);
    private final SimulatedUpgrades upgrades = cluster.upgrades();
    private final Controls controls = cluster.allControls();
    private final SimulatedSurroundings run = new SimulatedSurroundings();

    @Test
    void alternatesBetweenUpgradeAndRollback() {
        assertThat(upgrade().name()).isEqualTo("rolling upgrade to 3.7.4 of n1-n2-n3");
        assertThat(rollout(carryOut()))
                .extracting(Rollout::rollback, Rollout::from, Rollout::to, Rollout::outcome)
                .containsExactly(false, "3.6.17", "3.7.4", Outcome.COMPLETED);
        assertThat(upgrades.calls()).containsExactly("prepare", "install n1", "install n2", "install n3", "conclude");

        assertThat(upgrade().name()).isEqualTo("rolling rollback to 3.6.17 of n1-n2-n3");
        assertThat(rollout(carryOut()).rollback()).isTrue();
        assertThat(cluster.nodes()).extracting(upgrades::installed).containsOnly(Build.INITIAL);
    }

    @Test
    void replacesContainersAndReturnsToTheirImage() {
        upgrades.useImage("store:2");

        assertThat(carryOut().verified()).isTrue();
        assertThat(images()).containsOnly("store:2");
        assertThat(cluster.containers().addedImage()).contains("store:2");
        assertThat(carryOut().verified()).isTrue();
        assertThat(images()).containsOnly(SimulatedContainers.IMAGE);
        assertThat(cluster.containers().addedImage()).contains(SimulatedContainers.IMAGE);
    }

    @Test
    void takesNextMemberOnlyOnceTheLastServes() {
        AtomicInteger probes = new AtomicInteger();
        upgrades.servesOnTarget(node -> {
            if (probes.incrementAndGet() > 1) {
                return true;
            }
            run.advance(Duration.ofSeconds(53));
            return false;
        });

        long serving = Duration.ofSeconds(53).toNanos();
        assertThat(rollout(carryOut()).members())
                .startsWith(
                        new Member("n1", 0, OptionalLong.of(serving)),
                        new Member("n2", serving, OptionalLong.of(serving)));
    }

    @Test
    void timeUnderAnotherFaultDoesNotCountAgainstMember() {
        AtomicInteger probes = new AtomicInteger();
        upgrades.servesOnTarget(node -> {
            run.disturb(Duration.ofHours(1));
            return probes.incrementAndGet() > 1;
        });

        assertThat(rollout(carryOut()).outcome()).isEqualTo(Outcome.COMPLETED);
    }

    @Test
    void stopsAtMemberThatNeverServes() {
        List<Node> reported = new ArrayList<>();
        controls.sharedBuilds().referee(new SharedBuilds.Referee() {
            @Override
            public boolean stalled(List<Node> nodes, Duration waited) {
                return reported.addAll(nodes);
            }
        });
        breakOnTarget(N2);

        Verification verification = carryOut();

        assertThat(verification.verified()).isTrue();
        assertThat(rollout(verification).outcome()).isEqualTo(Outcome.FAILED);
        assertThat(rollout(verification).members())
                .extracting(member -> member.servingAt().isPresent())
                .containsExactly(true, false);
        assertThat(reported).containsExactly(N2);
        assertThatThrownBy(this::upgrade)
                .isInstanceOf(FaultSkippedException.class)
                .hasMessage("an earlier version change did not complete");
    }

    @Test
    void isUnverifiedIfTheMachineMayExplainStall() {
        controls.sharedBuilds().referee(new SharedBuilds.Referee() {
            @Override
            public boolean stalled(List<Node> nodes, Duration waited) {
                return false;
            }
        });
        breakOnTarget(N1);

        Verification verification = carryOut();

        assertThat(verification.verified()).isFalse();
        assertThat(rollout(verification).outcome()).isEqualTo(Outcome.INCOMPLETE);
    }

    @Test
    void changesNothingIfPreparationIsRefused() {
        upgrades.onPrepare(() -> {
            throw new FaultException("not all members are ready");
        });

        Verification refused = carryOut();

        assertThat(refused.verified()).isFalse();
        assertThat(refused.message()).endsWith("not all members are ready");
        assertThat(upgrades.calls()).containsExactly("prepare");
        assertThat(upgrade().name()).startsWith("rolling upgrade");
    }

    @Test
    void preparesAgainIfAnotherFaultWasInTheWay() {
        upgrades.onPrepare(() -> {
            if (upgrades.calls().size() == 1) {
                run.disturb(Duration.ofSeconds(1));
                throw new FaultException("no leader");
            }
        });

        assertThat(rollout(carryOut()).outcome()).isEqualTo(Outcome.COMPLETED);
    }

    @Test
    void reportsFailedReplacementAsFailureOfTheHarness() {
        upgrades.useImage("store:2");
        cluster.containers().failReplacements();
        Procedure procedure = upgrade().inject();

        assertThatThrownBy(() -> procedure.carryOut(run)).isInstanceOf(FaultException.class);
        assertThat(procedure.verify().verified()).isFalse();
        assertThat(upgrades.installed(N1)).isEqualTo(Build.INITIAL);
        assertThat(cluster.healthy()).isTrue();
    }

    @Test
    void isSkippedDuringAnotherChangeOrWithoutWayBack() {
        upgrades.ruleOutRollback("there is no way back");
        Procedure first = upgrade().inject();

        assertThatThrownBy(this::upgrade).hasMessage("another version change is in progress");
        first.carryOut(run);
        assertThatThrownBy(this::upgrade)
                .isInstanceOf(FaultSkippedException.class)
                .hasMessage("there is no way back");
    }

    @Test
    void planRollsBackAfterUpgradeAndHitsMemberAtItsStep() {
        List<FaultEvent> events = new CopyOnWriteArrayList<>();
        long start = System.nanoTime();
        Trigger secondOfRollback =
                new Trigger("upgrade", Map.of("step", "serving", "change", "rollback", "count", "2"));
        Plan plan = new Plan(List.of(
                planned(1, "pause", "one", Map.of("nodes", "event"), Optional.of(secondOfRollback)),
                planned(
                        2,
                        "upgrade",
                        "rolling",
                        Map.of("gap", "1ms", "endsRun", "true"),
                        Optional.of(new Trigger("upgrade", Map.of()))),
                planned(3, "upgrade", "rolling", Map.of("gap", "1ms"), Optional.empty())));

        try (Nemesis nemesis =
                new Nemesis(FaultCatalog.standard(), controls, () -> System.nanoTime() - start, events::add)) {
            nemesis.start(plan);
            assertThat(Deadline.after(Duration.ofSeconds(20)).await(nemesis::finished, Duration.ofMillis(1)))
                    .isTrue();
        }

        Rollout rollback = events.stream()
                .filter(event -> event.id() == 2)
                .flatMap(event -> event.what() instanceof FaultEvent.Evidence evidence
                        ? Rollout.of(evidence.measurements()).stream()
                        : Stream.empty())
                .findFirst()
                .orElseThrow();
        assertThat(rollback.rollback()).isTrue();
        assertThat(rollback.outcome()).isEqualTo(Outcome.COMPLETED);
        assertThat(events)
                .filteredOn(event -> event.id() == 1 && event.event().equals("begun"))
                .singleElement()
                .extracting(FaultEvent::name)
                .isEqualTo("pause " + rollback.members().get(1).node());
    }

    @Test
    void planEndsIfTheUpgradeThatItsRollbackAwaitsIsSkipped() {
        controls.sharedBuilds().abandon();
        long start = System.nanoTime();
        Plan plan = new Plan(List.of(
                planned(1, "upgrade", "rolling", Map.of(), Optional.empty()),
                planned(
                        2,
                        "upgrade",
                        "rolling",
                        Map.of("endsRun", "true"),
                        Optional.of(new Trigger("upgrade", Map.of())))));

        try (Nemesis nemesis =
                new Nemesis(FaultCatalog.standard(), controls, () -> System.nanoTime() - start, event -> {})) {
            nemesis.start(plan);
            assertThat(Deadline.after(Duration.ofSeconds(20)).await(nemesis::finished, Duration.ofMillis(1)))
                    .isTrue();
        }
        assertThat(upgrades.calls()).isEmpty();
    }

    @Test
    void isIncompleteIfTheClusterDoesNotFinishTheChange() {
        upgrades.onConclude(() -> {
            throw new FaultException("not all members have migrated");
        });
        Procedure procedure = upgrade().inject();

        assertThatThrownBy(() -> procedure.carryOut(run)).hasMessage("not all members have migrated");
        assertThat(rollout(procedure.verify()).outcome()).isEqualTo(Outcome.INCOMPLETE);
    }

    private static PlannedFault planned(
            int id, String fault, String variant, Map<String, String> parameters, Optional<Trigger> on) {
        return new PlannedFault(id, Duration.ZERO, Duration.ZERO, fault, variant, id, parameters, on, Optional.empty());
    }

    private void breakOnTarget(Node broken) {
        upgrades.servesOnTarget(node -> {
            run.advance(node.equals(broken) ? Duration.ofSeconds(40) : Duration.ZERO);
            return !node.equals(broken);
        });
    }

    private List<String> images() {
        return cluster.nodes().stream()
                .map(node -> cluster.containers().inspect(node).image())
                .toList();
    }

    private RollingUpgrade upgrade() {
        return new RollingUpgrade(cluster.nodes(), Duration.ZERO, VersionChange.next(controls), controls);
    }

    private Verification carryOut() {
        try (Procedure procedure = upgrade().inject()) {
            procedure.carryOut(run);
            return procedure.verify();
        }
    }

    private static Rollout rollout(Verification verification) {
        return Rollout.of(verification.measurements()).orElseThrow();
    }
}
