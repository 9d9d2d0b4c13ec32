package io.schism.lockstep.spi.engine.episode;

import io.schism.lockstep.spi.engine.checks.InternalErrors;
import io.schism.lockstep.spi.engine.cluster.ClusterState;
import io.schism.lockstep.spi.engine.cluster.SteppedNode;
import io.schism.lockstep.spi.engine.steps.StepRunner;
import io.schism.lockstep.spi.schedule.ApiCall;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/** Applies any step of a schedule. Those that consist of others, such as {@code heal}, are procedures. */
final class Procedures {
    private final StepRunner steps;
    private final ClusterState state;
    private final ApiSteps api;

    Procedures(StepRunner steps) {
        this.steps = steps;
        state = steps.state();
        api = new ApiSteps(steps);
    }

    /** Returns whether the step applied. */
    boolean perform(ScheduleStep step) throws IOException {
        StepKind kind = step.kind();
        boolean procedure = kind.adapts()
                || kind.deliversAll()
                || kind == StepKind.RESTART
                || kind == StepKind.CHECK_LOGS
                || kind == StepKind.CHECK_SETUP;
        return procedure ? steps.perform(step, () -> run(step)) : steps.perform(step);
    }

    private boolean run(ScheduleStep step) throws IOException {
        if (state.calls().begun() && step.kind().adapts()) {
            api.recover();
        } else if (step.nodes().isEmpty()) {
            runOnCluster(step);
        } else {
            Optional<SteppedNode> node = state.find(step.nodes().getFirst()).filter(SteppedNode::running);
            return node.isPresent() && runOn(node.get(), step);
        }
        return true;
    }

    private void runOnCluster(ScheduleStep step) throws IOException {
        switch (step.kind()) {
            case HEAL -> new FinalHeal(steps, step).run();
            case SETTLE -> settle();
            case ADMINISTER -> new Settling(steps).runFor(step);
            case CHECK_FAILOVER -> new LeaderChecks(steps).checkFailover();
            case CHECK_STABILITY -> new LeaderChecks(steps).checkStability();
            case CHECK_ELECTION -> new ElectionCheck(steps).run();
            case JUMP -> api.jump(Duration.ofSeconds(Long.parseLong(step.argument())));
            case QUIESCE -> api.quiesce();
            case CHECK_LOGS -> new InternalErrors(state).check();
            case CHECK_SETUP -> {} // no step follows a failed setup
            default -> throw new IllegalArgumentException(step + " needs a node");
        }
    }

    private boolean runOn(SteppedNode node, ScheduleStep step) throws IOException {
        return switch (step.kind()) {
            case SERVE -> serve(node, step);
            case CALL -> api.call(node, ApiCall.of(step));
            case HANG_UP -> api.hangUp(node, step.argument());
            case RESTART -> new GracefulRestart(steps).run(node);
            default -> throw new IllegalArgumentException(step + " is no procedure");
        };
    }

    private void settle() throws IOException {
        new Settling(steps).run();
        if (state.store().isPresent() && !steps.ended()) {
            new StoreAudit(steps).inspect();
        }
    }

    /** Returns false unless the node is sure to be a voter. */
    private boolean serve(SteppedNode node, ScheduleStep step) throws IOException {
        boolean votes = state.membership().stayingVoters().contains(node);
        if (votes) {
            new Settling(steps).runFor(step);
        }
        return votes;
    }
}
