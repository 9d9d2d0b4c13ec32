package io.schism.explore.internal.search;

import io.schism.explore.internal.engine.Stepper;
import io.schism.explore.internal.schedule.ScheduleStep;
import io.schism.explore.internal.schedule.StepKind;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Adds {@link ExtraSteps#OUTAGES} and {@link ExtraSteps#CRASH_POINTS} to some episodes. Not thread-safe. */
final class RandomOutages {
    /** Most operations are writes and syncs of the log, so the rare kinds are also selected by name. */
    private static final List<String> RARE_OPERATIONS =
            List.of("create", "rename", "rename", "unlink", "unlink", "truncate", "mkdir", "sync-directory");

    private static final List<String> POWER_FAILURES = List.of("", "", "pages=1", "undo=50", "undo=100");

    private final Policy policy;
    private final Stepper cluster;
    private final double outages;
    private final double crashPoints;

    RandomOutages(Policy policy, Stepper cluster, Set<ExtraSteps> extras) {
        this.policy = policy;
        this.cluster = cluster;
        outages = extras.contains(ExtraSteps.OUTAGES) ? policy.oneOf(0, 0, 0, 0.3) : 0;
        crashPoints =
                extras.contains(ExtraSteps.CRASH_POINTS) && cluster.shape().disks() ? policy.oneOf(0, 0, 0.2, 0.6) : 0;
    }

    /** Ends each outage with a probability, and begins new ones in proportion to it. */
    void next(double probability) throws IOException {
        for (Node node : cluster.stopped()) {
            if (policy.chance(cluster.stopped().size() > 1 ? 2 * probability : probability)) {
                restart(node);
            }
        }
        for (List<Node> link : cluster.messages().cutLinks()) {
            if (policy.chance(probability)) {
                cluster.apply(ScheduleStep.of(StepKind.HEAL_LINK, link.get(0), link.get(1)));
            }
        }
        if (outages > 0 && policy.chance(outages * probability)) {
            beginOutage();
        }
        if (crashPoints > 0 && policy.chance(crashPoints * probability)) {
            Node node = policy.anyOf(cluster.runningOrAll()).name();
            if (policy.chance(0.5)) {
                crashAt(node, "any", 8);
            } else {
                crashAt(node, policy.anyOf(RARE_OPERATIONS), 1.5);
            }
        }
    }

    private void beginOutage() throws IOException {
        Optional<ScheduleStep> delivery = policy.network.draw(held -> true).map(cluster.messages()::stepFor);
        StepKind kind = policy.anyOf(List.of(StepKind.STOP, StepKind.CUT, StepKind.DROP));
        if (kind == StepKind.STOP || delivery.isEmpty()) {
            cluster.apply(ScheduleStep.of(
                    StepKind.STOP, policy.anyOf(cluster.runningOrAll()).name()));
        } else if (kind == StepKind.CUT) {
            cluster.apply(new ScheduleStep(kind, delivery.get().nodes(), "", 0));
        } else {
            cluster.apply(new ScheduleStep(
                    kind,
                    delivery.get().nodes(),
                    delivery.get().argument(),
                    delivery.get().newer()));
        }
    }

    private void restart(Node node) throws IOException {
        if (crashPoints > 0 && policy.chance(0.3)) {
            crashAt(node, "any", 6);
        }
        cluster.apply(
                crashPoints > 0 && policy.chance(0.6)
                        ? ScheduleStep.of(StepKind.POWER, node).with(policy.anyOf(POWER_FAILURES))
                        : ScheduleStep.of(StepKind.START, node));
    }

    private void crashAt(Node node, String operation, double meanSkip) throws IOException {
        int skip = (int) (meanSkip * policy.random.nextExponential());
        cluster.apply(ScheduleStep.of(StepKind.CRASH_AT, node).with(operation + (skip == 0 ? "" : " skip=" + skip)));
    }
}
