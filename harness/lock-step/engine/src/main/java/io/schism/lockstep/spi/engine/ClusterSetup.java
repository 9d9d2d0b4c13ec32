package io.schism.lockstep.spi.engine;

import io.schism.checkers.SystemFailure;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import io.schism.results.spi.run.Incident;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Step 0 of an episode, which makes n1 the leader of a quiet cluster. Not thread-safe. */
final class ClusterSetup {

    private final Stepper stepper;
    private final SteppedCluster cluster;

    /** See {@link StepKind#CHECK_SETUP}. */
    private final boolean checked;

    ClusterSetup(Stepper stepper, SteppedCluster cluster, boolean checked) {
        this.checked = checked;
        this.stepper = stepper;
        this.cluster = cluster;
    }

    /**
     * Returns true if the cluster has formed, and false if a violation explains why it has not.
     *
     * @throws IOException otherwise
     */
    boolean run() throws IOException {
        ClusterShape shape = stepper.shape();
        for (Node voter : ClusterShape.nodes(shape.voters())) {
            SteppedNode node = cluster.add(voter);
            if (!stepper.ended()) {
                var _ = cluster.start(node);
            }
        }
        if (checked && startShowsBug()) {
            return false;
        } else if (stepper.ended()) {
            // Wrong settings are more likely than a bug, so the exit does not count against the system.
            String exit = cluster.failures.get(0).message();
            cluster.failures.clear();
            throw new IOException("the cluster did not start: " + exit);
        }
        // Some systems campaign as soon as they start.
        cluster.messages.clear();
        Node first = ClusterShape.node(1);
        stepper.perform(ScheduleStep.of(StepKind.TIMEOUT, first));
        stepper.drain();
        heartbeat(first);
        for (SteppedNode node : stepper.running()) {
            if (cluster.driver.prepare(node.name())) {
                cluster.settle(node);
                stepper.drain();
            }
        }
        for (int number = shape.voters() + 1; number <= shape.size(); number++) {
            stepper.perform(ScheduleStep.of(StepKind.ADD_LEARNER, first, ClusterShape.node(number)));
            stepper.drain();
            stepper.perform(ScheduleStep.of(StepKind.JOIN, ClusterShape.node(number)));
            heartbeat(first);
            heartbeat(first);
        }
        if (shape.kind().store()) {
            // A new watch may need a tick to become current.
            for (SteppedNode node : stepper.running()) {
                heartbeat(node.name());
            }
            heartbeat(first);
        }
        if (shape.kind().sharedClock()) {
            cluster.shareClock();
        }
        List<SteppedNode> running = stepper.running();
        boolean formed = running.size() == shape.size()
                && (shape.size() == 1 || running.get(0).leads());
        if (!formed && stepper.check().failures().isEmpty()) {
            String cause = cause();
            if (checked) {
                // A correct build may merely need other steps than those above.
                stepper.perform(ScheduleStep.of(StepKind.HEAL));
                requireStableLeader();
            }
            if (!stepper.ended()) {
                throw new IOException("the cluster did not form in lock-step: " + cause);
            }
        }
        return formed;
    }

    /** Returns whether a failed start is a busy loop or a programming error, which no wrong setting excuses. */
    private boolean startShowsBug() throws IOException {
        for (Incident.Failed start : cluster.failures) {
            if (start.kind() == SystemFailure.NO_PROGRESS || InternalErrors.showsBug(start.log())) {
                return true;
            }
            for (SteppedNode node : cluster.nodes()) {
                if (start.nodes().contains(node.name().name())
                        && InternalErrors.causedCrash(cluster.output(node, 0), start.log())) {
                    return true;
                }
            }
        }
        return false;
    }

    /** A cluster without heartbeats passes {@code heal}, because each election lets it commit something. */
    private void requireStableLeader() throws IOException {
        ScheduleStep check = ScheduleStep.of(StepKind.CHECK_STABILITY);
        if (!stepper.ended()
                && stepper.shape().voters() >= LeaderChecks.MIN_VOTERS
                && StoreLimits.problem(cluster.servers, stepper.shape().kind(), check)
                        .isEmpty()) {
            new LeaderChecks(stepper).awaitStableLeader(cluster.membership.stayingVoters());
        }
    }

    /** Returns what is missing, with the first exception that a node has logged. */
    private String cause() throws IOException {
        String missing = stepper.running().size() < stepper.shape().size()
                ? "a node did not join"
                : "n1 did not become the leader";
        for (SteppedNode node : cluster.nodes()) {
            Optional<String> exception = StallLog.firstException(cluster.output(node, 0));
            if (exception.isPresent()) {
                return missing + ", and " + node.name() + " logged " + exception.get();
            }
        }
        return missing + ", and no node logged an exception";
    }

    private void heartbeat(Node leader) throws IOException {
        stepper.perform(ScheduleStep.of(StepKind.TICK, leader));
        if (cluster.find(leader).orElseThrow().missedOneHeartbeat) {
            stepper.perform(ScheduleStep.of(StepKind.TICK, leader));
        }
        stepper.drain();
    }
}
