package io.schism.explore.internal.search;

import io.schism.api.system.EmbeddedServers;
import io.schism.api.system.LockStep;
import io.schism.api.system.LockStep.Request;
import io.schism.api.system.SettingSpace;
import io.schism.linux.spi.disk.PowerCut;
import io.schism.lockstep.spi.change.SourceFunction;
import io.schism.lockstep.spi.engine.Runbook;
import io.schism.lockstep.spi.engine.Stepper;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.StepKind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * A directed episode, which takes a healthy cluster through a few related operations and settles in between. Random
 * episodes leave out most features and interrupt the rest, so they take long to use each. Tours are short, so that an
 * old bug ends only one of them, and a new one is quick to shrink. Immutable.
 */
public final class Tour {
    /** The id of the tour of races. */
    static final String RACES = "races";

    private static final int MIN_VOTERS = 3;

    final Setup setup;

    /** Its name in a {@link TourIndex}. The tour of a runbook has that runbook's name. */
    public final String id;

    /** The value that it has in every play, if any. */
    private final Optional<TourVariant> variant;

    private final Script script;

    /**
     * The cluster that a tour needs.
     *
     * @param keepsDefaults whether it does without the {@link LockStep.Servers#tourSettings}
     * @param settings override the drawn ones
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

    /** Creates the tours of one policy on one kind of cluster. */
    private record Family<P extends TourPolicy>(Setup setup, BiFunction<Stepper, RandomGenerator, P> policies) {
        Tour tour(Route<P> route, String id) {
            return new Tour(setup, id, (cluster, random, detours) -> {
                P policy = policies.apply(cluster, random);
                if (detours) {
                    policy.allowDetours();
                }
                route.follow(policy);
                policy.heal();
            });
        }
    }

    private Tour(Setup setup, String id, Script script) {
        this(setup, id, Optional.empty(), script);
    }

    private Tour(Setup setup, String id, Optional<TourVariant> variant, Script script) {
        this.setup = setup;
        this.id = id;
        this.variant = variant;
        this.script = script;
    }

    /**
     * Returns the tours of a system, the broad ones first and the slow ones last. It has none unless it has runbooks.
     */
    static List<Tour> allOf(LockStep.Servers servers, OptionalInt chosenVoters, boolean hasDisks) {
        int voters = chosenVoters.orElse(MIN_VOTERS);
        List<Tour> tours = new ArrayList<>();
        if (servers.runbooks().isEmpty() || voters < MIN_VOTERS) {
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
        if (servers.guarantees().contains(LockStep.Guarantee.COMPLETES_ADMINISTRATION)) {
            tours.addAll(ofMembership(new Family<>(plain, MembershipTours::new), servers));
        }
        new TreeMap<>(servers.runbooks()).forEach((name, tasks) -> {
            if (Runbook.canRun(tasks, servers, voters)) {
                tours.add(replication.tour(policy -> policy.complete(name), name));
            }
        });
        var withoutSnapshots = new Family<>(new Setup(voters, false, false, true, Map.of()), ReplicationTours::new);
        tours.add(withoutSnapshots.tour(ReplicationTours::readWhileLagging, "lagging-reads"));
        tours.add(withoutSnapshots.tour(ReplicationTours::growLog, "long-log"));
        if (hasOwnStore(servers)) {
            tours.addAll(ofStoreOnDisks(voters, chosenVoters.orElse(1)));
        }
        tours.add(recovery.tour(RecoveryTours::outrunDisks, "slow-disk"));
        if (!servers.backpressureSettings().isEmpty()) {
            Setup constrained = new Setup(voters, true, false, false, servers.backpressureSettings());
            tours.add(new Family<>(constrained, RecoveryTours::new).tour(RecoveryTours::outrunDisks, "backpressure"));
        }
        if (!servers.backgroundSyncSettings().isEmpty()) {
            Setup background = new Setup(voters, true, false, false, servers.backgroundSyncSettings());
            tours.add(new Family<>(background, RecoveryTours::new)
                    .tour(RecoveryTours::losePowerAfterWrite, "background-sync"));
        }
        tours.addAll(ofFileFaults(recovery, servers));
        if (servers.guarantees().contains(LockStep.Guarantee.SURVIVES_READ_ERRORS)) {
            Optional<Map<String, String>> repair = servers.logRepairSettings();
            tours.add(new Family<>(new Setup(voters, true, false, false, repair.orElse(Map.of())), RecoveryTours::new)
                    .tour(policy -> policy.failReads(repair.isPresent()), "fail-reads"));
        }
        tours.removeIf(tour -> tour.setup.disks() && !hasDisks);
        return tours;
    }

    /** Returns the tours of races in a change. A store also gets one on a single voter, which takes far fewer steps. */
    static List<Tour> ofRaces(LockStep.Servers servers, OptionalInt chosenVoters, Set<SourceFunction> changed) {
        ChangedSites sites = new ChangedSites(changed);
        int voters = chosenVoters.orElse(MIN_VOTERS);
        if (!hasOwnStore(servers)) {
            return List.of(new Family<>(
                            new Setup(voters, false, false), (cluster, random) -> new RaceTours(cluster, random, sites))
                    .tour(RaceTours::race, RACES));
        }
        return Stream.of(chosenVoters.orElse(1), voters)
                .distinct()
                .map(count -> new Family<>(
                                new Setup(count, false, true),
                                (cluster, random) -> new StoreRaceTours(cluster, random, sites))
                        .tour(RaceTours::race, RACES))
                .toList();
    }

    /** The store of an embedded library is Schism's. */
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
        List<Tour> tours = new ArrayList<>(List.of(
                family.tour(MembershipTours::addLearners, "add-learners"),
                family.tour(MembershipTours::promoteLearner, "promote"),
                family.tour(MembershipTours::replaceLeader, "replace-leader"),
                family.tour(MembershipTours::shrinkAndGrow, "shrink"),
                family.tour(MembershipTours::followUnknownLeader, "unknown-leader"),
                family.tour(MembershipTours::missChanges, "miss-changes"),
                family.tour(MembershipTours::loseChange, "lose-change")));
        if (servers instanceof EmbeddedServers library
                && library.supports(new Request.Replace(ClusterShape.node(1), ClusterShape.node(2)))) {
            tours.add(family.tour(MembershipTours::interruptJointConsensus, "joint-consensus"));
        }
        return tours;
    }

    private static List<Tour> ofFileFaults(Family<RecoveryTours> family, LockStep.Servers servers) {
        List<Tour> tours = new ArrayList<>(List.of(
                family.tour(policy -> policy.tearWrites(PowerCut.Kind.ZEROS), "zero-writes"),
                family.tour(policy -> policy.tearWrites(PowerCut.Kind.TEAR), "tear-writes"),
                family.tour(RecoveryTours::holdSyncs, "hold-syncs"),
                family.tour(policy -> policy.interruptAppending(StepKind.CRASH_AT), "crash-append"),
                family.tour(policy -> policy.interruptAppending(StepKind.FAIL_AT), "fail-append"),
                family.tour(policy -> policy.interruptInstalling(StepKind.CRASH_AT), "crash-install"),
                family.tour(policy -> policy.interruptInstalling(StepKind.FAIL_AT), "fail-install"),
                family.tour(policy -> policy.interruptTruncating(StepKind.CRASH_AT), "crash-truncate"),
                family.tour(policy -> policy.interruptTruncating(StepKind.FAIL_AT), "fail-truncate")));
        if (servers instanceof EmbeddedServers library && library.supports(new Request.Compact())) {
            tours.add(family.tour(RecoveryTours::interruptPurging, "crash-purge"));
        }
        if (!(servers instanceof EmbeddedServers)) {
            tours.add(family.tour(policy -> policy.interruptJoining(StepKind.CRASH_AT), "crash-join"));
            tours.add(family.tour(policy -> policy.interruptJoining(StepKind.FAIL_AT), "fail-join"));
        }
        if (!servers.maintenance().isEmpty()) {
            tours.add(family.tour(policy -> policy.interruptMaintenance(StepKind.FAIL_AT), "fail-maintenance"));
            if (!hasOwnStore(servers)) {
                tours.add(family.tour(policy -> policy.interruptMaintenance(StepKind.CRASH_AT), "crash-maintenance"));
            }
        }
        return tours;
    }

    /** Returns a tour with the same steps that always has a value of a setting. */
    Tour with(String setting, String value) {
        TourVariant added = new TourVariant(id, setting, value);
        return new Tour(setup, added.id(), Optional.of(added), script);
    }

    /** Returns a draw of a space, with the value that this tour always has. */
    Map<String, String> adapt(Map<String, String> drawn, SettingSpace space) {
        return variant.map(needed -> space.including(drawn, needed.setting(), needed.value()))
                .orElse(drawn);
    }

    /** Applies its steps, with or without {@linkplain TourPolicy#allowDetours detours}, and heals the cluster. */
    void play(Stepper cluster, RandomGenerator random, boolean detours) throws IOException {
        script.play(cluster, random, detours);
    }
}
