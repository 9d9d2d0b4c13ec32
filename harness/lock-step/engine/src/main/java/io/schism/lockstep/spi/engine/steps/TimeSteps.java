package io.schism.lockstep.spi.engine.steps;

import io.schism.lockstep.LockStep;
import io.schism.lockstep.spi.engine.cluster.SteppedCluster;
import io.schism.lockstep.spi.engine.cluster.SteppedNode;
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

    TimeSteps(SteppedCluster cluster) {
        LockStep.Servers servers = cluster.state().servers();
        this.cluster = cluster;
        sharedClock = cluster.state().shape().kind().sharedClock();
        tick = servers.tick();
        electionTicks = servers.electionTimeout().dividedBy(tick);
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
        int campaigns = node.role().campaigns();
        // Timers skip the ticks that they have missed, so the clock moves one at a time.
        for (long i = 0; i < ticks && node.role().campaigns() == campaigns && !frozen(node); i++) {
            cluster.advance(node, tick);
        }
        if (kind == StepKind.TIMEOUT && node.running() && node.parked().isEmpty()) {
            cluster.timedOut(node, node.role().campaigns() != campaigns);
        }
        if (kind != StepKind.TICK) {
            cluster.waited(node);
        }
        return true;
    }

    /**
     * An independent clock stands still during a held log sync: whether a node then handles the sync or the tick first
     * cannot be controlled. A shared clock cannot wait.
     */
    private boolean frozen(SteppedNode node) {
        return node.awaitsSync() && !sharedClock;
    }
}
