package io.schism.explore.internal.policy;

import io.schism.lockstep.EmbeddedServers;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.LockStep.Request;
import io.schism.lockstep.spi.change.SourceFunction;
import io.schism.lockstep.spi.engine.steps.StoreLimits;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * A scripted episode, which takes a healthy cluster through a few related operations and lets it settle after each.
 * Random episodes rarely complete such a sequence. Scenarios are short, so an old bug ends only one of them, and a new
 * one shrinks quickly. Immutable.
 *
 * <p>A scenario chooses only the steps. The engine skips a step that the system does not support, and checks only the
 * guarantees that the system declares.
 */
public final class LockStepScenario {
    /** The smallest cluster that stays available while one node is down. */
    public static final int MIN_VOTERS = 3;

    /** The scenario's name, such as {@code lose-power}. */
    public final String id;

    /** The cluster that it needs. */
    public final Setup setup;

    private final Script script;

    /**
     * The cluster that a scenario needs.
     *
     * @param keepsDefaults whether it ignores the {@link LockStep.Servers#scenarioSettings}
     * @param settings the settings that override the drawn ones
     */
    public record Setup(int voters, boolean disks, boolean store, boolean keepsDefaults, Map<String, String> settings) {
        Setup(int voters, boolean disks, boolean store) {
            this(voters, disks, store, false, Map.of());
        }
    }

    private interface Script {
        void play(ChoicePlayer player, RandomGenerator random, boolean disruptions) throws IOException;
    }

    private interface Route<P extends ScenarioSteps> {
        void follow(P steps) throws IOException;
    }

    /** Creates the scenarios that share a class of steps and a kind of cluster. */
    private record Family<P extends ScenarioSteps>(Setup setup, BiFunction<ChoicePlayer, RandomGenerator, P> factory) {
        LockStepScenario scenario(Route<P> route, String id) {
            return new LockStepScenario(setup, id, (player, random, disruptions) -> {
                player.take(new Dice(player.view(), random).seedRequests());
                P steps = factory.apply(player, random);
                if (disruptions) {
                    steps.allowDisruptions();
                }
                route.follow(steps);
                player.take(steps.moves.heal().thenIf(steps.cluster::runsApplication, steps.moves::queryAll));
            });
        }

        Family<P> with(Map<String, String> settings) {
            return new Family<>(
                    new Setup(setup.voters(), setup.disks(), setup.store(), setup.keepsDefaults(), settings), factory);
        }
    }

    private LockStepScenario(Setup setup, String id, Script script) {
        this.setup = setup;
        this.id = id;
        this.script = script;
    }

    /**
     * Returns the scenarios whose essential steps a system supports, the broad ones first and the slow ones last.
     *
     * @param chosenVoters the number of voters that the user chose, if any; with too few, no scenario applies
     * @param hasDisks whether episodes can run on simulated disks
     * @param hasCrashPoints whether nodes can be crashed at a file operation
     */
    public static List<LockStepScenario> allOf(
            LockStep.Servers servers, OptionalInt chosenVoters, boolean hasDisks, boolean hasCrashPoints) {
        int voters = chosenVoters.orElse(MIN_VOTERS);
        List<LockStepScenario> scenarios = new ArrayList<>();
        if (voters < MIN_VOTERS) {
            return scenarios;
        }
        if (hasOwnStore(servers)) {
            scenarios.addAll(ofStore(servers, voters, chosenVoters.orElse(1)));
        }
        Setup plain = new Setup(voters, false, false);
        var replication = new Family<>(plain, ReplicationScenarios::new);
        var recovery = new Family<>(new Setup(voters, true, false), RecoveryScenarios::new);
        scenarios.add(replication.scenario(ReplicationScenarios::replicate, "replicate"));
        scenarios.add(replication.scenario(ReplicationScenarios::replaceDivergedLog, "diverge"));
        scenarios.add(recovery.scenario(RecoveryScenarios::losePower, "lose-power"));
        boolean forwardsWrites = servers.guarantees().contains(LockStep.Guarantee.FOLLOWERS_SERVE_WRITES);
        scenarios.add(replication.scenario(steps -> steps.changeLeaders(forwardsWrites), "change-leaders"));
        scenarios.addAll(ofMembership(new Family<>(plain, MembershipScenarios::new), servers));
        var withoutSnapshots = new Family<>(new Setup(voters, false, false, true, Map.of()), ReplicationScenarios::new);
        scenarios.add(withoutSnapshots.scenario(ReplicationScenarios::readWhileLagging, "lagging-reads"));
        scenarios.add(withoutSnapshots.scenario(ReplicationScenarios::growLog, "long-log"));
        if (hasOwnStore(servers)) {
            scenarios.addAll(ofStoreOnDisks(voters, chosenVoters.orElse(1)));
        }
        scenarios.addAll(ofSlowDisks(recovery, servers));
        if (hasCrashPoints) {
            scenarios.addAll(ofCrashPoints(recovery, servers));
        }
        // As in random episodes, an application gets neither I/O errors nor torn logs, which its library must handle.
        if (hasCrashPoints && !isApplication(servers)) {
            scenarios.addAll(ofDiskFaults(recovery, servers));
        }
        scenarios.removeIf(scenario -> scenario.setup.disks() && !hasDisks);
        return scenarios;
    }

    /** Returns the scenario that looks for races in the changed methods of a Java library. */
    public static LockStepScenario ofRaces(OptionalInt chosenVoters, Set<SourceFunction> changed) {
        ChangedSites sites = new ChangedSites(changed);
        Setup setup = new Setup(chosenVoters.orElse(MIN_VOTERS), false, false);
        return new Family<>(setup, (player, random) -> new RaceScenarios(player, random, sites))
                .scenario(RaceScenarios::race, "races");
    }

    private static boolean isApplication(LockStep.Servers servers) {
        return StoreLimits.usualKind(servers).application();
    }

    /** A native server names its requests only once it runs, so it is assumed to have the usual ones. */
    private static boolean supports(LockStep.Servers servers, Request request) {
        return !(servers instanceof EmbeddedServers library) || library.supports(request);
    }

    /** An embedded library runs Schism's store, which is not under test. */
    private static boolean hasOwnStore(LockStep.Servers servers) {
        return servers.storeSupport().isPresent() && !(servers instanceof EmbeddedServers);
    }

    private static List<LockStepScenario> ofStore(LockStep.Servers servers, int voters, int fewestVoters) {
        Setup replicated = new Setup(voters, false, true);
        Setup smallest = new Setup(fewestVoters, false, true);
        List<LockStepScenario> scenarios = new ArrayList<>();
        if (fewestVoters == 1) {
            scenarios.add(new Family<>(smallest, StoreScenarios::new).scenario(StoreScenarios::alone, "store-alone"));
            scenarios.add(new Family<>(smallest, StoreScenarios::new)
                    .scenario(StoreScenarios::shareWatchedKeys, "watch-groups"));
            scenarios.add(
                    new Family<>(smallest, StoreScenarios::new).scenario(StoreScenarios::crowdWatches, "watch-crowd"));
            scenarios.add(new Family<>(smallest, StoreScenarios::new)
                    .scenario(StoreScenarios::catchUpWatches, "watch-backlog"));
        }
        scenarios.add(new Family<>(replicated, StoreRecoveryScenarios::new)
                .scenario(StoreRecoveryScenarios::installSnapshots, "store-snapshots"));
        scenarios.add(
                new Family<>(replicated, StoreScenarios::new).scenario(StoreScenarios::replicated, "store-replicated"));
        scenarios.add(new Family<>(smallest, StoreRecoveryScenarios::new)
                .scenario(StoreRecoveryScenarios::restartAfterEachRequest, "store-restarts"));
        Setup smallBatches = new Setup(fewestVoters, false, true, true, servers.backpressureSettings());
        scenarios.add(new Family<>(smallBatches, StoreRecoveryScenarios::new)
                .scenario(StoreRecoveryScenarios::crashAfterTransactions, "store-batches"));
        return scenarios;
    }

    private static List<LockStepScenario> ofStoreOnDisks(int voters, int fewestVoters) {
        var replicated = new Family<>(new Setup(voters, true, true), StoreRecoveryScenarios::new);
        var smallest = new Family<>(new Setup(fewestVoters, true, true), StoreRecoveryScenarios::new);
        // Assertions and frequent snapshots take the same locks as the requests whose order matters there.
        var undisturbed =
                new Family<>(new Setup(fewestVoters, true, true, true, Map.of()), StoreRecoveryScenarios::new);
        return List.of(
                replicated.scenario(StoreRecoveryScenarios::applyLate, "apply-late"),
                replicated.scenario(StoreRecoveryScenarios::holdLeases, "hold-leases"),
                undisturbed.scenario(StoreRecoveryScenarios::queueBehindCommits, "queue-behind-commits"),
                smallest.scenario(steps -> steps.interruptMaintenance(StepKind.CRASH_AT), "crash-maintenance"));
    }

    private static List<LockStepScenario> ofMembership(Family<MembershipScenarios> family, LockStep.Servers servers) {
        Node member = ClusterShape.node(1);
        Node newcomer = ClusterShape.node(MIN_VOTERS + 1);
        // These scenarios require each change to succeed.
        boolean administers =
                servers.guarantees().contains(LockStep.Guarantee.COMPLETES_ADMINISTRATION) && !isApplication(servers);
        List<LockStepScenario> scenarios = new ArrayList<>();
        if (administers) {
            scenarios.add(family.scenario(MembershipScenarios::addLearners, "add-learners"));
            scenarios.add(family.scenario(MembershipScenarios::shrinkAndGrow, "shrink"));
        }
        if (supports(servers, new Request.Add(newcomer, true)) && supports(servers, new Request.Promote(newcomer))) {
            scenarios.add(family.scenario(MembershipScenarios::promoteLearner, "promote"));
        }
        if (Stream.of(new Request.Add(newcomer, false), new Request.Remove(member), new Request.Transfer(member))
                .allMatch(request -> supports(servers, request))) {
            scenarios.add(family.scenario(MembershipScenarios::replaceLeader, "replace-leader"));
            scenarios.add(family.scenario(MembershipScenarios::followUnknownLeader, "unknown-leader"));
            scenarios.add(family.scenario(MembershipScenarios::missChanges, "miss-changes"));
            scenarios.add(family.scenario(MembershipScenarios::loseChange, "lose-change"));
        }
        if (servers instanceof EmbeddedServers library && library.supports(new Request.Replace(member, newcomer))) {
            scenarios.add(family.scenario(MembershipScenarios::interruptJointConsensus, "joint-consensus"));
        }
        return scenarios;
    }

    private static List<LockStepScenario> ofSlowDisks(Family<RecoveryScenarios> family, LockStep.Servers servers) {
        List<LockStepScenario> scenarios = new ArrayList<>(List.of(
                family.scenario(RecoveryScenarios::outrunDisks, "slow-disk"),
                family.scenario(RecoveryScenarios::holdSyncs, "hold-syncs")));
        if (!servers.backpressureSettings().isEmpty()) {
            scenarios.add(family.with(servers.backpressureSettings())
                    .scenario(RecoveryScenarios::outrunDisks, "backpressure"));
        }
        if (!servers.backgroundSyncSettings().isEmpty()) {
            scenarios.add(family.with(servers.backgroundSyncSettings())
                    .scenario(RecoveryScenarios::losePowerAfterWrite, "background-sync"));
        }
        return scenarios;
    }

    private static List<LockStepScenario> ofCrashPoints(Family<RecoveryScenarios> family, LockStep.Servers servers) {
        List<LockStepScenario> scenarios = new ArrayList<>(List.of(
                family.scenario(RecoveryScenarios::interruptAppending, "crash-append"),
                family.scenario(steps -> steps.interruptInstalling(StepKind.CRASH_AT), "crash-install"),
                family.scenario(steps -> steps.interruptTruncating(StepKind.CRASH_AT), "crash-truncate")));
        if (servers instanceof EmbeddedServers library && library.supports(new Request.Compact())) {
            scenarios.add(family.scenario(RecoveryScenarios::interruptPurging, "crash-purge"));
        }
        if (!(servers instanceof EmbeddedServers)) {
            scenarios.add(family.scenario(RecoveryScenarios::interruptJoining, "crash-join"));
        }
        if (!servers.maintenance().isEmpty() && !hasOwnStore(servers)) {
            scenarios.add(family.scenario(steps -> steps.interruptMaintenance(StepKind.CRASH_AT), "crash-maintenance"));
        }
        return scenarios;
    }

    private static List<LockStepScenario> ofDiskFaults(Family<RecoveryScenarios> family, LockStep.Servers servers) {
        List<LockStepScenario> scenarios = new ArrayList<>(List.of(
                family.scenario(RecoveryScenarios::tearWrites, "tear-writes"),
                family.scenario(steps -> steps.interruptTruncating(StepKind.FAIL_AT), "fail-truncate"),
                family.scenario(steps -> steps.interruptInstalling(StepKind.FAIL_AT), "fail-install")));
        if (!servers.maintenance().isEmpty()) {
            scenarios.add(family.scenario(steps -> steps.interruptMaintenance(StepKind.FAIL_AT), "fail-maintenance"));
        }
        if (servers.guarantees().contains(LockStep.Guarantee.SURVIVES_READ_ERRORS)) {
            Optional<Map<String, String>> repair = servers.logRepairSettings();
            scenarios.add(family.with(repair.orElse(Map.of()))
                    .scenario(steps -> steps.failReads(repair.isPresent()), "fail-reads"));
        }
        return scenarios;
    }

    /** Applies the steps and heals the cluster. See {@link ScenarioSteps#allowDisruptions} for the flag. */
    public void play(ChoicePlayer player, RandomGenerator random, boolean disruptions) throws IOException {
        script.play(player, random, disruptions);
    }
}
