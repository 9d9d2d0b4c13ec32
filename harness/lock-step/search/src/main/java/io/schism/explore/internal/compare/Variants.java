package io.schism.explore.internal.compare;

import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ScheduleFile.Line;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Variations of a failing schedule, for a reference that orders its threads or messages differently. */
final class Variants {
    /** Covers a thread for each follower. */
    private static final int MAX_SKIP = ClusterShape.MAX_VOTERS - 1;

    /** Bounds the effort for a schedule that there was no time to shrink. */
    private static final int MAX_TOTAL_STEPS = 1_000;

    private static final Set<String> VOTE_REQUESTS = Set.of(MessageType.PRE_VOTE.id(), MessageType.VOTE.id());

    private Variants() {}

    /** Returns the variants of a schedule that both builds have played, excluding the schedule itself. */
    static List<List<ScheduleStep>> of(List<Line> tested, List<Line> reference, int voters) {
        List<ScheduleStep> steps = tested.stream().map(Line::step).toList();
        Set<List<ScheduleStep>> variants = new LinkedHashSet<>(withOtherFollowers(steps, voters));
        variants.addAll(withLaterMessages(tested, reference));
        variants.addAll(withOtherArrivals(steps));
        variants.remove(steps);
        return variants.stream()
                .limit(MAX_TOTAL_STEPS / Math.max(1, steps.size()))
                .toList();
    }

    /**
     * Replaces each {@code tick} or {@code wait} that happened to start an election with {@code timeout}, which starts
     * it whatever election timeout the node has drawn.
     *
     * @param causes for the number of each delivery, the number of the step that sent its message
     */
    static List<ScheduleStep> withExplicitElections(List<ScheduleStep> steps, Map<Integer, Integer> causes) {
        List<ScheduleStep> explicit = new ArrayList<>(steps);
        for (int number = 1; number <= steps.size(); number++) {
            int cause = causes.getOrDefault(number, 0);
            if (cause > 0 && VOTE_REQUESTS.contains(steps.get(number - 1).subject())) {
                ScheduleStep sender = steps.get(cause - 1);
                if (sender.kind() == StepKind.TICK || sender.kind() == StepKind.WAIT) {
                    explicit.set(
                            cause - 1,
                            ScheduleStep.of(StepKind.TIMEOUT, sender.nodes().get(0)));
                }
            }
        }
        return explicit;
    }

    /** The initial followers are interchangeable, so this rotates and mirrors them. */
    static List<List<ScheduleStep>> withOtherFollowers(List<ScheduleStep> steps, int voters) {
        List<Node> followers = ClusterShape.nodes(voters).subList(1, voters);
        List<List<ScheduleStep>> variants = new ArrayList<>();
        for (int i = 0; i < 2 * followers.size(); i++) {
            List<Node> order = new ArrayList<>(followers);
            Collections.rotate(order, i / 2);
            if (i % 2 == 0) {
                Collections.reverse(order);
            }
            UnaryOperator<Node> names = node -> followers.contains(node) ? order.get(followers.indexOf(node)) : node;
            variants.add(steps.stream().map(step -> step.renaming(names)).toList());
        }
        return variants;
    }

    /**
     * A step that counts arrivals at a site or a file operation can catch another thread, so this varies each count.
     */
    static List<List<ScheduleStep>> withOtherArrivals(List<ScheduleStep> steps) {
        List<List<ScheduleStep>> variants = new ArrayList<>();
        for (int i = 0; i < steps.size(); i++) {
            ScheduleStep step = steps.get(i);
            if (step.kind().setsTrap()) {
                String file = step.textOption("file")
                        .map(pattern -> " file=" + pattern)
                        .orElse("");
                int own = step.option("skip");
                for (int skip = Math.max(0, own - MAX_SKIP); skip <= own + MAX_SKIP; skip++) {
                    if (skip != own) {
                        List<ScheduleStep> variant = new ArrayList<>(steps);
                        variant.set(i, step.with(step.subject() + file + " skip=" + skip));
                        variants.add(variant);
                    }
                }
            }
        }
        return variants;
    }

    /**
     * A message that only the tested build sends can reveal a state that both have, such as a commit index. This lets
     * the reference send its next heartbeat after a step in which it reacted differently, starting from the last.
     */
    static List<List<ScheduleStep>> withLaterMessages(List<Line> tested, List<Line> reference) {
        List<List<ScheduleStep>> variants = new ArrayList<>();
        for (int i = Math.min(tested.size(), reference.size()) - 1; i >= 0; i--) {
            ScheduleStep step = tested.get(i).step();
            if (!tested.get(i).equals(reference.get(i))
                    && step.equals(reference.get(i).step())
                    && !step.nodes().isEmpty()) {
                List<ScheduleStep> variant =
                        new ArrayList<>(tested.stream().map(Line::step).toList());
                variant.add(
                        i + 1,
                        ScheduleStep.of(
                                StepKind.TICK, step.nodes().get(step.kind().namesMessage() ? 1 : 0)));
                variants.add(variant);
            }
        }
        return variants;
    }
}
