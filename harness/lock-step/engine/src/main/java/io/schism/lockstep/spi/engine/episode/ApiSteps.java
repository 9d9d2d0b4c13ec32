package io.schism.lockstep.spi.engine.episode;

import io.schism.lockstep.LockStep.Request;
import io.schism.lockstep.spi.engine.cluster.ClusterState;
import io.schism.lockstep.spi.engine.cluster.SteppedCluster;
import io.schism.lockstep.spi.engine.cluster.SteppedNode;
import io.schism.lockstep.spi.engine.log.Tolerance;
import io.schism.lockstep.spi.engine.steps.StepRunner;
import io.schism.lockstep.spi.schedule.ApiCall;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import java.io.IOException;
import java.time.Duration;

/**
 * The steps that deliver all messages themselves, and so apply to any build: {@code call}, {@code hang-up}, {@code
 * jump} and {@code quiesce}. Not thread-safe.
 */
final class ApiSteps {
    /** The first tick lets a member catch up, and the second its watches. */
    private static final int QUIET_TICKS = 2;

    /** Calls may have left the cluster without a quorum for good. */
    private static final int MAX_ROUNDS = 15;

    private final StepRunner steps;
    private final SteppedCluster cluster;
    private final ClusterState state;

    ApiSteps(StepRunner steps) {
        this.steps = steps;
        cluster = steps.cluster();
        state = steps.state();
    }

    /** Applies a {@code call} step at a running node, and returns whether it applied. */
    boolean call(SteppedNode node, ApiCall call) throws IOException {
        if (state.clients().invocations().stream()
                .anyMatch(read -> read.request() instanceof Request.Read
                        && read.response().isEmpty())) {
            // The call could change the list under that read.
            return false;
        }
        cluster.clients().call(node, call);
        steps.drain();
        return true;
    }

    boolean hangUp(SteppedNode node, String method) throws IOException {
        boolean applied = cluster.clients().hangUp(node, method);
        if (applied) {
            steps.drain();
        }
        return applied;
    }

    void jump(Duration time) throws IOException {
        cluster.jump(time);
        steps.drain();
    }

    void quiesce() throws IOException {
        steps.drain();
        for (int i = 0; i < QUIET_TICKS; i++) {
            for (SteppedNode node : state.running()) {
                steps.perform(ScheduleStep.of(StepKind.TICK, node.name()));
                steps.drain();
            }
        }
    }

    /** Stands for {@code settle} and its like after a call, which may rightly have made any request fail. */
    void recover() throws IOException {
        FairRounds rounds = new FairRounds(steps);
        while (rounds.count() < MAX_ROUNDS && rounds.next(StepKind.TICK)) {
            rounds.join();
            if (state.running().stream()
                    .anyMatch(node -> node.leads() || state.membership().isAlone(node))) {
                break;
            } else if (rounds.attempts()) {
                rounds.elect();
            }
        }
        quiesce();
        for (SteppedNode node : state.running()) {
            cluster.killAfterFatalError(node);
        }
        state.log().tolerate(Tolerance.AFTER_CALLS);
    }
}
