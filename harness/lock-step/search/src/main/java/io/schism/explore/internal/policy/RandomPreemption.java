package io.schism.explore.internal.policy;

import io.schism.lockstep.spi.engine.cluster.SteppedNode;
import io.schism.lockstep.spi.process.Preemption;
import io.schism.lockstep.spi.schedule.ExtraSteps;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import io.schism.results.RoleChange.Role;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;

/**
 * Adds {@link ExtraSteps#PREEMPTION} to most episodes: decides where a thread parks, whether its node gets input that
 * may race with it, and when it resumes. Not thread-safe.
 *
 * <p>The probability of parking at a site falls with each visit, so the code of an election gets nearly as much
 * attention as that of a heartbeat. LiteRace samples in this way (Marino et al., PLDI 2009).
 */
final class RandomPreemption {
    /** After this many visits, the probability has halved. */
    private static final int FREQUENT = 2;

    /** A state machine has far fewer sites than a library. */
    private static final int APPLICATION_FACTOR = 5;

    /** What to do about a parked thread. */
    enum Treatment {
        KEEP,
        QUERY,
        PROVOKE,
        RESUME
    }

    /** False in a scenario, which decides itself when its parked threads continue. */
    final boolean enabled;

    /** Sets up where threads park. */
    final Choice traps;

    private final Dice dice;

    /** Visits count by role, because the same code runs beside different threads in each. */
    private final Map<Role, Map<String, Integer>> visits = new EnumMap<>(Role.class);

    /** For each parked thread, the step that resumes it and the probability of that step after an input of its node. */
    private final Map<ScheduleStep, Double> releases = new HashMap<>();

    private final Map<Node, SteppedNode.RaftState> states = new HashMap<>();

    RandomPreemption(Dice dice, Set<ExtraSteps> extras) {
        this.dice = dice;
        enabled = extras.contains(ExtraSteps.PREEMPTION);
        double rate = enabled ? dice.oneOf(0, 0.02, 0.06) : 0;
        traps = rate > 0 ? parkAt(dice.cluster().runsApplication() ? APPLICATION_FACTOR * rate : rate) : Choice.none();
    }

    private Choice parkAt(double rate) {
        long seed = dice.random().nextLong();
        return new Choice.ParkWhere(node -> chooser(node.state().role(), seed, rate));
    }

    private Preemption.Chooser chooser(Role role, long seed, double rate) {
        Map<String, Integer> counts = visits.computeIfAbsent(role, first -> new HashMap<>());
        long roleSeed = seed + role.name().hashCode();
        return (site, weight) -> {
            // No sequence of random numbers, which any visit during the initialization of a class would shift.
            int visit = counts.merge(site, 1, Integer::sum);
            double draw =
                    new SplittableRandom(roleSeed + ((long) site.hashCode() << Integer.SIZE) + visit).nextDouble();
            return draw < rate * weight * FREQUENT / (FREQUENT + visit);
        };
    }

    /** Returns whether the role, term or commit index of a node has changed since the last call for it. */
    boolean noteState(SteppedNode node) {
        return !node.state().equals(states.put(node.name(), node.state()));
    }

    /** Decides about the thread that a step would resume, after an input of its node. */
    Treatment decide(ScheduleStep unpark, boolean stateChanged) {
        Double release = releases.get(unpark);
        if (release == null && dice.chance(0.8)) {
            releases.put(unpark, dice.oneOf(0.6, 0.25, 0.08));
            if (dice.cluster().runsApplication() && dice.chance(0.6)) {
                return Treatment.QUERY;
            }
            return dice.chance(0.5) ? Treatment.PROVOKE : Treatment.KEEP;
        } else if (release == null || dice.chance(release) || (stateChanged && dice.chance(0.5))) {
            // Even a thread that continues at once has let all others go first.
            releases.remove(unpark);
            return Treatment.RESUME;
        }
        return Treatment.KEEP;
    }

    /** Draws where a kind of step is to provoke a race at a node: there, or at a peer whose message it would heed. */
    SteppedNode drawSource(SteppedNode node, StepKind kind) {
        Predicate<SteppedNode> heeded =
                kind == StepKind.TIMEOUT ? peer -> !peer.equals(node) && !node.seemsAheadOf(peer) : SteppedNode::leads;
        return dice.chance(0.4) ? node : dice.anyNode(1, heeded);
    }
}
