package io.schism.lockstep.spi.engine;

import io.schism.lockstep.LockStep.Request;
import io.schism.lockstep.spi.api.ApiSchema;
import io.schism.lockstep.spi.api.ApiServers;
import io.schism.lockstep.spi.api.SteppedApi;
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

    private ApiSteps() {}

    /** Applies a {@code call} or {@code hang-up} step at a running node, and returns whether it applied. */
    static boolean apply(Stepper stepper, SteppedNode node, ScheduleStep step) throws IOException {
        SteppedCluster cluster = stepper.cluster;
        if (step.kind() == StepKind.HANG_UP) {
            if (!cluster.calls.hangUp(node.name(), step.argument())) {
                return false;
            }
            cluster.settle(node);
        } else if (cluster.invocations.stream()
                .anyMatch(read -> read.request instanceof Request.Read && read.response.isEmpty())) {
            // The call could change the list under that read.
            return false;
        } else {
            ApiCall call = ApiCall.of(step);
            ApiSchema.Method method =
                    ((ApiServers) cluster.servers).api().method(call.method()).orElseThrow();
            cluster.prompt(node, () -> cluster.calls.send((SteppedApi) cluster.driver, node.name(), method, call));
        }
        stepper.drain();
        return true;
    }

    /** Advances all clocks at once, including those of the nodes that are down. */
    static void jump(Stepper stepper, Duration time) throws IOException {
        for (SteppedNode node : stepper.cluster.nodes()) {
            if (node.running()) {
                stepper.cluster.advance(node, time);
            } else {
                node.clock += time.toNanos();
                node.elapsed += time.toNanos();
            }
        }
        stepper.drain();
    }

    static void quiesce(Stepper stepper) throws IOException {
        stepper.drain();
        for (int i = 0; i < QUIET_TICKS; i++) {
            for (SteppedNode node : stepper.running()) {
                stepper.perform(ScheduleStep.of(StepKind.TICK, node.name()));
                stepper.drain();
            }
        }
    }

    /** Stands for {@code settle} and its like after a call, which may rightly have made any request fail. */
    static void recover(Stepper stepper) throws IOException {
        FairRounds rounds = new FairRounds(stepper, stepper.cluster);
        while (rounds.count() < MAX_ROUNDS && rounds.next(StepKind.TICK)) {
            rounds.join();
            if (stepper.running().stream()
                    .anyMatch(node -> node.leads() || stepper.membership().isAlone(node))) {
                break;
            } else if (rounds.attempts()) {
                rounds.elect();
            }
        }
        quiesce(stepper);
        for (SteppedNode node : stepper.running()) {
            NodeExits.recordFatalError(stepper.cluster, node);
        }
        stepper.cluster.log.tolerate(Tolerance.AFTER_CALLS);
    }
}
