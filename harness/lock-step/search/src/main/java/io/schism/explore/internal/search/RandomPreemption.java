package io.schism.explore.internal.search;

import io.schism.lockstep.spi.engine.HeldMessages.Held;
import io.schism.lockstep.spi.engine.SteppedNode;
import io.schism.lockstep.spi.engine.Stepper;
import io.schism.lockstep.spi.process.Preemption;
import io.schism.lockstep.spi.schedule.ExtraSteps;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import io.schism.results.RoleChange.Role;
import java.io.IOException;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Adds {@link ExtraSteps#PREEMPTION} to most episodes: parks a thread, gives its node input that may race with it, and
 * resumes it. Not thread-safe.
 *
 * <p>The probability of parking at a site falls with each visit, so the code of an election gets nearly as much
 * attention as that of a heartbeat. LiteRace samples in this way (Marino et al., PLDI 2009).
 */
final class RandomPreemption {
    /** After this many visits, the probability has halved. */
    private static final int FREQUENT = 2;

    /** A state machine has far fewer sites than a library. */
    private static final int APPLICATION_FACTOR = 5;

    private static final int QUERIES = 5;

    private static final List<StepKind> PROMPTS =
            List.of(StepKind.TIMEOUT, StepKind.TIMEOUT, StepKind.WRITE, StepKind.READ, StepKind.TICK);

    private final Policy policy;
    private final Stepper cluster;

    /** False in a scenario, which decides itself when its parked threads continue. */
    private final boolean enabled;

    /** Visits count by role, because the same code runs beside different threads in each. */
    private final Map<Role, Map<String, Integer>> visits = new EnumMap<>(Role.class);

    /** For each parked thread, the step that resumes it and the probability of that step after an input of its node. */
    private final Map<ScheduleStep, Double> releases = new HashMap<>();

    private final Map<Node, SteppedNode.RaftState> states = new HashMap<>();
    private boolean provoking;

    RandomPreemption(Policy policy, Stepper cluster, Set<ExtraSteps> extras) {
        this.policy = policy;
        this.cluster = cluster;
        enabled = extras.contains(ExtraSteps.PREEMPTION);
        double rate = enabled ? policy.oneOf(0, 0.02, 0.06) : 0;
        if (rate > 0) {
            double scaled = cluster.application().isPresent() ? APPLICATION_FACTOR * rate : rate;
            long seed = policy.random.nextLong();
            cluster.parkWhere(node -> chooser(node.state().role(), seed, scaled));
        }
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

    /** Reacts to a step in which a node got an input. */
    void after(Node actor) throws IOException {
        for (SteppedNode node : cluster.running()) {
            if (enabled && !provoking && node.name().equals(actor)) {
                boolean changed = !node.state().equals(states.put(actor, node.state()));
                for (String site : node.parked()) {
                    if (node.parked().contains(site)) {
                        decide(node, ScheduleStep.of(StepKind.UNPARK, actor).with(site), changed);
                    }
                }
            }
        }
    }

    private void decide(SteppedNode node, ScheduleStep unpark, boolean stateChanged) throws IOException {
        Double release = releases.get(unpark);
        if (release == null && policy.chance(0.8)) {
            releases.put(unpark, policy.oneOf(0.6, 0.25, 0.08));
            if (cluster.application().isPresent() && policy.chance(0.6)) {
                query(node);
            } else if (policy.chance(0.5)) {
                provoke(node);
                after(node.name());
            }
        } else if (release == null || policy.chance(release) || (stateChanged && policy.chance(0.5))) {
            // Even a thread that continues at once has let all others go first.
            releases.remove(unpark);
            cluster.apply(unpark);
        }
    }

    /** Lets queries run to their end beside a parked thread of a state machine. Only some touch what it is changing. */
    private void query(SteppedNode node) throws IOException {
        for (int i = 0; i < QUERIES; i++) {
            cluster.apply(ScheduleStep.of(StepKind.READ, node.name()));
        }
        policy.deliverPromptly(held -> true);
    }

    /** Prompts the node or a peer a few times, and hands the node what that peer sent last. */
    private void provoke(SteppedNode node) throws IOException {
        StepKind kind = policy.chance(0.4) ? policy.drawKind() : policy.anyOf(PROMPTS);
        SteppedNode source = policy.chance(0.4)
                ? node
                : policy.anyNode(
                        1,
                        kind == StepKind.TIMEOUT
                                ? peer -> !peer.equals(node) && !node.seemsAheadOf(peer)
                                : SteppedNode::leads);
        provoking = true;
        if (kind == StepKind.TIMEOUT) {
            policy.expireLeaderFor(source);
        }
        do {
            policy.act(kind, source.name());
            Optional<Held> newest = cluster.messages().all().stream()
                    .filter(held -> held.message().to().equals(node.name())
                            && (source.equals(node) || held.message().from().equals(source.name())))
                    .reduce((older, newer) -> newer);
            if (newest.isPresent()) {
                var _ = policy.deliver(newest.get());
            }
        } while (policy.chance(0.4));
        provoking = false;
    }
}
