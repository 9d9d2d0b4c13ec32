package io.schism.explore.internal.search;

import io.schism.api.system.EmbeddedServers;
import io.schism.api.system.LockStep;
import io.schism.api.system.LockStep.Request;
import io.schism.explore.internal.engine.StoreLimits;
import io.schism.linux.spi.disk.PowerCut;
import io.schism.lockstep.spi.change.SourceFunction;
import io.schism.lockstep.spi.engine.Runbook;
import io.schism.lockstep.spi.engine.Stepper;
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
public final class Tour {
    /** The smallest cluster that stays available while one node is down. */
    static final int MIN_VOTERS = 3;

    /** The scenario's name, such as {@code lose-power}. */
    public final String id;

    final Setup setup;
    private final Script script;

    /**
     * The cluster that a scenario needs.
     *
     * @param keepsDefaults whether it ignores the {@link LockStep.Servers#tourSettings}
     * @param settings the settings that override the drawn ones
     */
    record Setup(int voters, boolean disks, boolean store, boolean keepsDefaults, Map<String, String> settings) {
        Setup(int voters, boolean disks, boolean store) {
            this(voters, disks, store, false, Map.of());
        }
    }

    private interface Script {
        void play(Stepper cluster, RandomGenerator random, boolean detours) throws IOException;
    }

    private interface Route<P extends TourPolicy> {
        void follow(P policy) throws IOException;
    }

    /** Creates the scenarios that share a policy and a kind of cluster. */
    private record Family<P extends TourPolicy>(Setup setup, BiFunction<Stepper, RandomGenerator, P> policies) {
        Tour tour(Route<P> route, String id) {
            return new Tour(setup, id, (cluster, random, detours) -> {
                cluster.application().ifPresent(application -> application.seed(random.nextLong()));
                P policy = policies.apply(cluster, random);
                if (detours) {
                    policy.allowDetours();
                }
                route.follow(policy);
                policy.heal();
                if (cluster.application().isPresent()) {
                    policy.queryAll();
                }
            });
        }

        Family<P> with(Map<String, String> settings) {
            return new Family<>(
                    new Setup(setup.voters(), setup.disks(), setup.store(), setup.keepsDefaults(), settings), policies);
        }
    }

    private Tour(Setup setup, String id, Script script) {
        this.setup = setup;
        this.id = id;
        this.script = script;
    }

    /**
     * Returns the scenarios whose essential steps a system supports, the broad ones first and the slow ones last.
     *
     * @param chosenVoters the number of voters that the user chose, if any; with too few, no scenario applies
     * @param hasDisks whether episodes can run on simulated disks
     * @param hasCrashPoints whether {@link ExtraSteps#CRASH_POINTS} are supported
     */
    static List<Tour> allOf(
            LockStep.Servers servers, OptionalInt chosenVoters, boolean hasDisks, boolean hasCrashPoints) {
        int voters = chosenVoters.orElse(MIN_VOTERS);
        List<Tour> tours = new ArrayList<>();
        if (voters < MIN_VOTERS) {
            return tours;
        }
        if (hasOwnStore(servers)) {
            tours.addAll(ofStore(servers, voters, chosenVoters.orElse(1)));
        }
        Setup plain = new Setup(voters, false, false);
        var replication = new Family<>(plain, ReplicationTours::new);
        var recovery = new Family<>(new Setup(voters, true, false), RecoveryTours::new);
        tours.add(replication.tour(ReplicationTours::replicate, "replicate"));
        tours.add(replication.tour(ReplicationTours::replaceDivergedLog, "diverge"));
        tours.add(recovery.tour(RecoveryTours::losePower, "lose-power"));
        boolean forwardsWrites = servers.guarantees().contains(LockStep.Guarantee.FOLLOWERS_SERVE_WRITES);
        tours.add(replication.tour(policy -> policy.changeLeaders(forwardsWrites), "change-leaders"));
        tours.addAll(ofMembership(new Family<>(plain, MembershipTours::new), servers));
        var withoutSnapshots = new Family<>(new Setup(voters, false, false, true, Map.of()), ReplicationTours::new);
        tours.add(withoutSnapshots.tour(ReplicationTours::readWhileLagging, "lagging-reads"));
        tours.add(withoutSnapshots.tour(ReplicationTours::growLog, "long-log"));
        if (hasOwnStore(servers)) {
            tours.addAll(ofStoreOnDisks(voters, chosenVoters.orElse(1)));
        }
        tours.addAll(ofSlowDisks(recovery, servers));
        if (hasCrashPoints) {
            tours.addAll(ofCrashPoints(recovery, servers));
        }
        // As in random episodes, an application gets neither I/O errors nor torn logs, which its library must handle.
        if (hasCrashPoints && !isApplication(servers)) {
            tours.addAll(ofDiskFaults(recovery, servers));
        }
        tours.removeIf(tour -> tour.setup.disks() && !hasDisks);
        return tours;
    }

    /** Returns the scenario that looks for races in the changed methods of a Java library. */
    static Tour ofRaces(OptionalInt chosenVoters, Set<SourceFunction> changed) {
        ChangedSites sites = new ChangedSites(changed);
        Setup setup = new Setup(chosenVoters.orElse(MIN_VOTERS), false, false);
        return new Family<>(setup, (cluster, random) -> new RaceTours(cluster, random, sites))
                .tour(RaceTours::race, "races");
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

    private static List<Tour> ofStore(LockStep.Servers servers, int voters, int fewestVoters) {
        Setup replicated = new Setup(voters, false, true);
        Setup smallest = new Setup(fewestVoters, false, true);
        List<Tour> tours = new ArrayList<>();
        if (fewestVoters == 1) {
            tours.add(new Family<>(smallest, StoreTours::new).tour(StoreTours::alone, "store-alone"));
            tours.add(new Family<>(smallest, StoreTours::new).tour(StoreTours::shareWatchedKeys, "watch-groups"));
            tours.add(new Family<>(smallest, StoreTours::new).tour(StoreTours::crowdWatches, "watch-crowd"));
            tours.add(new Family<>(smallest, StoreTours::new).tour(StoreTours::catchUpWatches, "watch-backlog"));
        }
        tours.add(new Family<>(replicated, StoreRecoveryTours::new)
                .tour(StoreRecoveryTours::installSnapshots, "store-snapshots"));
        tours.add(new Family<>(replicated, StoreTours::new).tour(StoreTours::replicated, "store-replicated"));
        tours.add(new Family<>(smallest, StoreRecoveryTours::new)
                .tour(StoreRecoveryTours::restartAfterEachRequest, "store-restarts"));
        Setup smallBatches = new Setup(fewestVoters, false, true, true, servers.backpressureSettings());
        tours.add(new Family<>(smallBatches, StoreRecoveryTours::new)
                .tour(StoreRecoveryTours::crashAfterTransactions, "store-batches"));
        return tours;
    }

    private static List<Tour> ofStoreOnDisks(int voters, int fewestVoters) {
        var replicated = new Family<>(new Setup(voters, true, true), StoreRecoveryTours::new);
        var smallest = new Family<>(new Setup(fewestVoters, true, true), StoreRecoveryTours::new);
        // Assertions and frequent snapshots take the same locks as the requests whose order matters there.
        var undisturbed = new Family<>(new Setup(fewestVoters, true, true, true, Map.of()), StoreRecoveryTours::new);
        return List.of(
                replicated.tour(StoreRecoveryTours::applyLate, "apply-late"),
                replicated.tour(StoreRecoveryTours::holdLeases, "hold-leases"),
                undisturbed.tour(StoreRecoveryTours::queueBehindCommits, "queue-behind-commits"),
                smallest.tour(policy -> policy.interruptMaintenance(StepKind.CRASH_AT), "crash-maintenance"));
    }

    private static List<Tour> ofMembership(Family<MembershipTours> family, LockStep.Servers servers) {
        Node member = ClusterShape.node(1);
        Node newcomer = ClusterShape.node(MIN_VOTERS + 1);
        // These scenarios require each change to succeed.
        boolean administers =
                servers.guarantees().contains(LockStep.Guarantee.COMPLETES_ADMINISTRATION) && !isApplication(servers);
        List<Tour> tours = new ArrayList<>();
        if (administers) {
            tours.add(family.tour(MembershipTours::addLearners, "add-learners"));
            tours.add(family.tour(MembershipTours::shrinkAndGrow, "shrink"));
        }
        if (supports(servers, new Request.Add(newcomer, true)) && supports(servers, new Request.Promote(newcomer))) {
            tours.add(family.tour(MembershipTours::promoteLearner, "promote"));
        }
        if (Stream.of(new Request.Add(newcomer, false), new Request.Remove(member), new Request.Transfer(member))
                .allMatch(request -> supports(servers, request))) {
            tours.add(family.tour(MembershipTours::replaceLeader, "replace-leader"));
            tours.add(family.tour(MembershipTours::followUnknownLeader, "unknown-leader"));
            tours.add(family.tour(MembershipTours::missChanges, "miss-changes"));
            tours.add(family.tour(MembershipTours::loseChange, "lose-change"));
        }
        if (servers instanceof EmbeddedServers library && library.supports(new Request.Replace(member, newcomer))) {
            tours.add(family.tour(MembershipTours::interruptJointConsensus, "joint-consensus"));
        }
        return tours;
    }

    private static List<Tour> ofSlowDisks(Family<RecoveryTours> family, LockStep.Servers servers) {
        List<Tour> tours = new ArrayList<>(List.of(
                family.tour(RecoveryTours::outrunDisks, "slow-disk"),
                family.tour(RecoveryTours::holdSyncs, "hold-syncs")));
        if (!servers.backpressureSettings().isEmpty()) {
            tours.add(family.with(servers.backpressureSettings()).tour(RecoveryTours::outrunDisks, "backpressure"));
        }
        if (!servers.backgroundSyncSettings().isEmpty()) {
            tours.add(family.with(servers.backgroundSyncSettings())
                    .tour(RecoveryTours::losePowerAfterWrite, "background-sync"));
        }
        return tours;
    }

    private static List<Tour> ofCrashPoints(Family<RecoveryTours> family, LockStep.Servers servers) {
        List<Tour> tours = new ArrayList<>(List.of(
                family.tour(policy -> policy.interruptAppending(StepKind.CRASH_AT), "crash-append"),
                family.tour(policy -> policy.interruptInstalling(StepKind.CRASH_AT), "crash-install"),
                family.tour(policy -> policy.interruptTruncating(StepKind.CRASH_AT), "crash-truncate")));
        if (servers instanceof EmbeddedServers library && library.supports(new Request.Compact())) {
            tours.add(family.tour(RecoveryTours::interruptPurging, "crash-purge"));
        }
        if (!(servers instanceof EmbeddedServers)) {
            tours.add(family.tour(policy -> policy.interruptJoining(StepKind.CRASH_AT), "crash-join"));
        }
        if (!servers.maintenance().isEmpty() && !hasOwnStore(servers)) {
            tours.add(family.tour(policy -> policy.interruptMaintenance(StepKind.CRASH_AT), "crash-maintenance"));
        }
        return tours;
    }

    private static List<Tour> ofDiskFaults(Family<RecoveryTours> family, LockStep.Servers servers) {
        List<Tour> tours = new ArrayList<>(List.of(
                family.tour(policy -> policy.tearWrites(PowerCut.Kind.ZEROS), "zero-writes"),
                family.tour(policy -> policy.tearWrites(PowerCut.Kind.TEAR), "tear-writes"),
                family.tour(policy -> policy.interruptAppending(StepKind.FAIL_AT), "fail-append"),
                family.tour(policy -> policy.interruptInstalling(StepKind.FAIL_AT), "fail-install"),
                family.tour(policy -> policy.interruptTruncating(StepKind.FAIL_AT), "fail-truncate")));
        if (!(servers instanceof EmbeddedServers)) {
            tours.add(family.tour(policy -> policy.interruptJoining(StepKind.FAIL_AT), "fail-join"));
        }
        if (!servers.maintenance().isEmpty()) {
            tours.add(family.tour(policy -> policy.interruptMaintenance(StepKind.FAIL_AT), "fail-maintenance"));
        }
        if (servers.guarantees().contains(LockStep.Guarantee.SURVIVES_READ_ERRORS)) {
            Optional<Map<String, String>> repair = servers.logRepairSettings();
            tours.add(family.with(repair.orElse(Map.of()))
                    .tour(policy -> policy.failReads(repair.isPresent()), "fail-reads"));
        }
        return tours;
    }

    /** Applies the steps, optionally with {@linkplain TourPolicy#allowDetours detours}, and heals the cluster. */
    void play(Stepper cluster, RandomGenerator random, boolean detours) throws IOException {
        script.play(cluster, random, detours);
    }
}
