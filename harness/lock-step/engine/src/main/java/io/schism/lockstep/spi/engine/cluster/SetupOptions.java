package io.schism.lockstep.spi.engine.cluster;

import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import java.util.List;

/**
 * How the cluster of an episode is set up, before its script takes a step. Immutable.
 *
 * @param nodeSeed varies the nodes' random numbers, and with them their election timeouts
 * @param replayable whether the episode must be repeatable, for which native servers draw the same timeout every time
 * @param checked whether a cluster that does not form is a failure; see {@link StepKind#CHECK_SETUP}
 */
public record SetupOptions(int nodeSeed, boolean replayable, boolean checked) {
    /** The setup of a schedule without {@code check-setup}. */
    public static final SetupOptions DEFAULT = new SetupOptions(0, true, false);

    /** Returns the setup that a schedule asks for. */
    public static SetupOptions of(List<ScheduleStep> schedule) {
        return DEFAULT.withChecked(schedule.contains(ScheduleStep.of(StepKind.CHECK_SETUP)));
    }

    /** Returns a copy with another {@link #nodeSeed}. */
    public SetupOptions withNodeSeed(int seed) {
        return new SetupOptions(seed, replayable, checked);
    }

    /** Returns a copy that is {@link #checked} or not. */
    public SetupOptions withChecked(boolean isChecked) {
        return new SetupOptions(nodeSeed, replayable, isChecked);
    }
}
