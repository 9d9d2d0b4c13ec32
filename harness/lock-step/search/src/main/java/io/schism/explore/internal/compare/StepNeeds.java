package io.schism.explore.internal.compare;

import io.schism.api.system.DatabaseProvider;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.core.spi.verdict.UserSettings;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.results.spi.spec.Need;
import io.schism.results.spi.spec.Needs;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Says what a failing schedule has beyond the user's cluster, in the terms of an operator. Immutable. */
public final class StepNeeds {
    private final UserSettings user;

    /**
     * Compares schedules with the cluster of a pool's user.
     *
     * @param choseVoters whether the user has set the number of voters
     */
    public StepNeeds(DatabaseProvider system, EpisodePool tested, boolean choseVoters) {
        user = new UserSettings(
                system,
                LockStep.of(system).map(LockStep::lockStepParameters).orElse(List.of()),
                tested.overridden(Map.of()).keySet(),
                choseVoters);
    }

    /** Returns the faults and the other settings up to a violation. */
    public Needs of(Hit hit, boolean shrunk) {
        ClusterShape shape = hit.episode().shape();
        return user.needs(of(shape, hit.steps()), shape.settings(), shape.voters(), shrunk);
    }

    Map<String, String> differingSettings(Hit hit) {
        return user.differing(hit.episode().shape().settings());
    }

    private static Set<Need> of(ClusterShape shape, List<ScheduleStep> steps) {
        Set<Need> needs = EnumSet.noneOf(Need.class);
        steps.forEach(step -> needs.addAll(of(step)));
        if (shape.learners() > 0) {
            needs.add(Need.LEARNER);
        }
        return needs;
    }

    private static List<Need> of(ScheduleStep step) {
        return switch (step.kind()) {
            // A schedule that chooses some deliveries delays or loses the others.
            case DELIVER ->
                step.subject().equals(MessageType.SNAPSHOT.id())
                        ? List.of(Need.MESSAGE_LOSS, Need.SNAPSHOT)
                        : List.of(Need.MESSAGE_LOSS);
            case DROP, BREAK, CUT -> List.of(Need.MESSAGE_LOSS);
            case TIMEOUT, TRANSFER, PREFER, STEP_DOWN, CHECK_FAILOVER, CHECK_ELECTION -> List.of(Need.LEADER_CHANGE);
            case PAUSE, JUMP -> List.of(Need.PAUSE);
            case RETRY -> List.of(Need.RETRY);
            case CRASH, STOP, RESTART -> List.of(Need.RESTART);
            case POWER -> List.of(Need.RESTART, Need.POWER_FAILURE);
            case CRASH_AT -> List.of(Need.RESTART, Need.CRASH_POINT);
            case FAIL_AT -> List.of(Need.IO_ERROR);
            case PARK -> List.of(Need.STALLED_THREAD);
            case HOLD_SYNC -> List.of(Need.SLOW_DISK);
            case ADD_VOTER, PROMOTE, REMOVE, REPLACE -> List.of(Need.MEMBERSHIP_CHANGE);
            case ADD_LEARNER -> List.of(Need.MEMBERSHIP_CHANGE, Need.LEARNER);
            case ADMINISTER -> List.of(step.subject().equals("transfer") ? Need.LEADER_CHANGE : Need.MEMBERSHIP_CHANGE);
            case COMPACT -> List.of(Need.SNAPSHOT);
            case MAINTAIN -> List.of(Need.MAINTENANCE);
            case RESTORE -> List.of(Need.REPLACED_DATA);
            case HEAL_LINK, TICK, WAIT, START, UNPARK, SYNC, JOIN, BACKUP -> List.of();
            // Settling retries a write that has a call ID, and shrinking removes an ID that does not matter.
            case WRITE -> step.callId() > 0 ? List.of(Need.RETRY) : List.of();
            case WRITE_LARGE, READ, READ_LOCAL, REQUEST, PROGRESS, CANCEL, CALL, HANG_UP, QUIESCE -> List.of();
            case CHECK_LOGS, CHECK_SETUP, CHECK_STABILITY, SETTLE, SERVE, HEAL -> List.of();
        };
    }
}
