package io.schism.lockstep.spi.engine.episode;

import io.schism.checkers.SystemFailure;
import io.schism.lockstep.spi.engine.checks.EpisodeCheck;
import io.schism.lockstep.spi.engine.checks.InternalErrors;
import io.schism.lockstep.spi.engine.checks.StallLog;
import io.schism.lockstep.spi.engine.cluster.ClusterState;
import io.schism.lockstep.spi.engine.cluster.SteppedCluster;
import io.schism.lockstep.spi.engine.cluster.SteppedNode;
import io.schism.lockstep.spi.engine.log.EpisodeLog;
import io.schism.lockstep.spi.engine.steps.StepRunner;
import io.schism.lockstep.spi.engine.steps.StoreLimits;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import io.schism.results.spi.run.Incident;
import io.schism.results.spi.verdict.Failure;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Step 0 of an episode, which makes n1 the leader of a quiet cluster. Not thread-safe. */
final class ClusterSetup {
    private final StepRunner steps;
    private final SteppedCluster cluster;
    private final ClusterState state;
    private final EpisodeLog log;

    /** See {@link StepKind#CHECK_SETUP}. */
    private final boolean checked;

    ClusterSetup(StepRunner steps, boolean checked) {
        this.checked = checked;
        this.steps = steps;
        cluster = steps.cluster();
        state = steps.state();
        log = state.log();
    }

    /**
     * Returns true if the cluster has formed, and false if a violation explains why it has not.
     *
     * @throws IOException otherwise
     */
    boolean run() throws IOException {
        ClusterShape shape = state.shape();
        for (Node voter : ClusterShape.nodes(shape.voters())) {
            SteppedNode node = cluster.add(voter);
            if (!steps.ended()) {
                var _ = cluster.start(node);
            }
        }
        if (checked && startShowsBug()) {
            return false;
        } else if (steps.ended()) {
            // Wrong settings are more likely than a bug, so the exit does not count against the system.
            String exit = log.failures().get(0).message();
            log.withdrawFailures();
            throw new IOException("the cluster did not start: " + exit);
        }
        // Some systems campaign as soon as they start.
        cluster.dropAll();
        Node first = ClusterShape.node(1);
        steps.perform(ScheduleStep.of(StepKind.TIMEOUT, first));
        steps.drain();
        heartbeat(first);
        for (SteppedNode node : state.running()) {
            if (cluster.clients().prepare(node)) {
                steps.drain();
            }
        }
        for (int number = shape.voters() + 1; number <= shape.size(); number++) {
            steps.perform(ScheduleStep.of(StepKind.ADD_LEARNER, first, ClusterShape.node(number)));
            steps.drain();
            steps.perform(ScheduleStep.of(StepKind.JOIN, ClusterShape.node(number)));
            heartbeat(first);
            heartbeat(first);
        }
        if (shape.kind().store()) {
            // A new watch may need a tick to become current.
            for (SteppedNode node : state.running()) {
                heartbeat(node.name());
            }
            heartbeat(first);
        }
        if (shape.kind().sharedClock()) {
            cluster.shareClock();
        }
        List<SteppedNode> running = state.running();
        boolean formed = running.size() == shape.size()
                && (shape.size() == 1 || running.get(0).leads());
        if (!formed && showsNoViolation()) {
            String cause = cause();
            if (checked) {
                // A correct build may merely need other steps than those above.
                new Procedures(steps).perform(ScheduleStep.of(StepKind.HEAL));
                requireStableLeader();
            }
            if (!steps.ended()) {
                throw new IOException("the cluster did not form in lock-step: " + cause);
            }
        }
        return formed;
    }

    private boolean showsNoViolation() {
        var _ = cluster.sampleLines(); // what has run so far belongs to the setup
        return Failure.in(EpisodeCheck.of(state).result()).isEmpty();
    }

    /** Returns whether a failed start is a busy loop or a programming error, which no wrong setting excuses. */
    private boolean startShowsBug() throws IOException {
        for (Incident.Failed start : log.failures()) {
            if (start.kind() == SystemFailure.NO_PROGRESS || InternalErrors.showsBug(start.log())) {
                return true;
            }
            for (SteppedNode node : state.nodes()) {
                if (start.nodes().contains(node.name().name())
                        && InternalErrors.causedCrash(node.output().all(), start.log())) {
                    return true;
                }
            }
        }
        return false;
    }

    /** A cluster without heartbeats passes {@code heal}, because each election lets it commit something. */
    private void requireStableLeader() throws IOException {
        ScheduleStep check = ScheduleStep.of(StepKind.CHECK_STABILITY);
        if (!steps.ended()
                && state.shape().voters() >= LeaderChecks.MIN_VOTERS
                && StoreLimits.problem(state.servers(), state.shape().kind(), check)
                        .isEmpty()) {
            new LeaderChecks(steps).awaitStableLeader(state.membership().stayingVoters());
        }
    }

    /** Returns what is missing, with the first exception that a node has logged. */
    private String cause() throws IOException {
        String missing =
                state.running().size() < state.shape().size() ? "a node did not join" : "n1 did not become the leader";
        for (SteppedNode node : state.nodes()) {
            Optional<String> exception = StallLog.firstException(node.output().all());
            if (exception.isPresent()) {
                return missing + ", and " + node.name() + " logged " + exception.get();
            }
        }
        return missing + ", and no node logged an exception";
    }

    private void heartbeat(Node leader) throws IOException {
        steps.perform(ScheduleStep.of(StepKind.TICK, leader));
        if (state.node(leader).role().missedOneHeartbeat()) {
            steps.perform(ScheduleStep.of(StepKind.TICK, leader));
        }
        steps.drain();
    }
}
