package io.schism.lockstep.spi.engine;

import io.schism.lockstep.LockStep;
import io.schism.lockstep.spi.schedule.StepKind;
import java.io.IOException;
import java.time.Duration;

/** The steps that pass time on a node: {@code tick}, {@code wait}, {@code timeout} and {@code pause}. */
final class TimeSteps {
    /** A leader needs two timeouts to step down, and its next randomized timeout can take two more. */
    private static final int TIMEOUTS_TO_CAMPAIGN = 4;

    private final SteppedCluster cluster;
    private final boolean sharedClock;
    private final Duration tick;
    private final long electionTicks;
    private final boolean skipsMissedTicks;

    TimeSteps(SteppedCluster cluster, LockStep.Servers servers, boolean sharedClock) {
        this.cluster = cluster;
        this.sharedClock = sharedClock;
        tick = servers.tick();
        skipsMissedTicks = servers.skipsMissedTicks();
        electionTicks = servers.electionTimeout().dividedBy(tick);
    }

    /** Returns the longest step of time that counts as one tick for elections. */
    StepKind longestTick() {
        return skipsMissedTicks ? StepKind.PAUSE : StepKind.TICK;
    }

    /** Returns whether the step applied. */
    boolean apply(SteppedNode node, StepKind kind) throws IOException {
        if (frozen(node)) {
            return false;
        }
        if (kind == StepKind.PAUSE) {
            cluster.advance(node, tick.multipliedBy(2 * electionTicks));
            return true;
        }
        long ticks = kind == StepKind.TICK ? 1 : electionTicks * (kind == StepKind.WAIT ? 1 : TIMEOUTS_TO_CAMPAIGN);
        int campaigns = node.campaigns;
        // Timers skip the ticks that they have missed, so the clock moves one at a time.
        for (long i = 0; i < ticks && node.campaigns == campaigns && !frozen(node); i++) {
            cluster.advance(node, tick);
        }
        if (kind == StepKind.TIMEOUT && node.running() && node.parked().isEmpty()) {
            node.passive = node.campaigns == campaigns;
        }
        node.followsLeader &= kind == StepKind.TICK;
        return true;
    }

    /**
     * An independent clock stands still during a held log sync: whether a node then handles the sync or the tick first
     * cannot be controlled. A shared clock cannot wait.
     */
    private boolean frozen(SteppedNode node) {
        return node.gate.held() > 0 && !sharedClock;
    }
}
