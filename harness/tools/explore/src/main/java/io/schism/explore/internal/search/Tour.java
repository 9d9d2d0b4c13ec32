package io.schism.explore.internal.search;

import io.schism.api.system.EmbeddedServers;
import io.schism.api.system.LockStep;
import io.schism.explore.internal.engine.Stepper;
import io.schism.explore.internal.schedule.ScheduleStep;
import io.schism.explore.internal.schedule.StepKind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.random.RandomGenerator;

/**
 * A directed episode, which takes a healthy cluster through a few related operations and settles in between. Random
 * episodes leave out most features and interrupt the rest, so they take long to use each. Tours are short, so that an
 * old bug ends only one of them, and a new one is quick to shrink. Immutable.
 */
public final class Tour {
    private static final int MIN_VOTERS = 3;

    final Setup setup;
    private final Script script;

    /** The cluster that a tour needs. */
    record Setup(int voters, boolean disks, boolean store) {}

    private interface Script {
        void play(Stepper cluster, RandomGenerator random) throws IOException;
    }

    private interface Route<P extends TourPolicy> {
        void follow(P policy) throws IOException;
    }

    private <P extends TourPolicy> Tour(Setup setup, BiFunction<Stepper, RandomGenerator, P> policy, Route<P> route) {
        this.setup = setup;
        script = (cluster, random) -> route.follow(policy.apply(cluster, random));
    }

    /** Returns the tours of a system, those that cover the most code first. It has none unless it has runbooks. */
    static List<Tour> allOf(LockStep.Servers servers, OptionalInt chosenVoters, boolean hasDisks) {
        int voters = chosenVoters.orElse(MIN_VOTERS);
        List<Tour> tours = new ArrayList<>();
        if (servers.runbooks().isEmpty() || voters < MIN_VOTERS) {
            return tours;
        }
        // The store of an embedded library is Schism's own.
        if (servers.storeSupport().isPresent() && !(servers instanceof EmbeddedServers)) {
            if (chosenVoters.isEmpty()) {
                tours.add(new Tour(new Setup(1, false, true), StoreTours::new, StoreTours::alone));
            }
            tours.add(new Tour(new Setup(voters, false, true), StoreTours::new, StoreTours::replicated));
        }
        Setup plain = new Setup(voters, false, false);
        Setup onDisks = new Setup(voters, true, false);
        tours.add(new Tour(onDisks, RecoveryTours::new, RecoveryTours::losePower));
        for (String runbook : new TreeSet<>(servers.runbooks().keySet())) {
            tours.add(new Tour(plain, ReplicationTours::new, policy -> policy.complete(runbook)));
        }
        if (servers.guarantees().contains(LockStep.Guarantee.COMPLETES_ADMINISTRATION)) {
            tours.add(new Tour(plain, MembershipTours::new, MembershipTours::addLearners));
            tours.add(new Tour(plain, MembershipTours::new, MembershipTours::replaceLeader));
            tours.add(new Tour(plain, MembershipTours::new, MembershipTours::shrinkAndGrow));
            tours.add(new Tour(plain, MembershipTours::new, MembershipTours::loseChange));
        }
        tours.add(new Tour(plain, ReplicationTours::new, ReplicationTours::replicate));
        tours.add(new Tour(plain, ReplicationTours::new, ReplicationTours::changeLeaders));
        tours.add(new Tour(onDisks, RecoveryTours::new, RecoveryTours::tearWrites));
        tours.add(new Tour(onDisks, RecoveryTours::new, RecoveryTours::holdSyncs));
        tours.add(new Tour(onDisks, RecoveryTours::new, RecoveryTours::crashWhileAppending));
        tours.add(new Tour(onDisks, RecoveryTours::new, RecoveryTours::crashWhileInstalling));
        tours.removeIf(tour -> tour.setup.disks() && !hasDisks);
        return tours;
    }

    /** Applies its steps, and heals the cluster. */
    void play(Stepper cluster, RandomGenerator random) throws IOException {
        script.play(cluster, random);
        cluster.apply(ScheduleStep.of(StepKind.HEAL).with(cluster.membership().mayOweCampaigns() ? "campaign" : ""));
    }
}
