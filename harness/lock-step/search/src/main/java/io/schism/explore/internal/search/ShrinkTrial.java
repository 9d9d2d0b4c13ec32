package io.schism.explore.internal.search;

import io.schism.checkers.store.StoreRequest;
import io.schism.explore.internal.policy.ApiMethods;
import io.schism.lockstep.spi.engine.cluster.HeldMessages.Held;
import io.schism.lockstep.spi.engine.cluster.SetupOptions;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.episode.Stepper;
import io.schism.lockstep.spi.engine.log.EpisodeLog;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.RequestText;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * A variation of an episode. Its deliveries name their messages by the steps that sent them, so that removing a step
 * does not make them deliver other messages. Immutable.
 */
record ShrinkTrial(ClusterShape shape, List<Item> items) implements Stepper.Script {
    /**
     * A step of the original episode.
     *
     * @param number its number there
     * @param cause the number of the step that sent its message, or 0
     */
    record Item(int number, ScheduleStep step, int cause) {}

    /** Returns the first steps of an episode. */
    static ShrinkTrial of(Episode episode, int length) {
        List<ScheduleStep> steps = episode.steps();
        List<Item> items = new ArrayList<>();
        for (int number = 1; number <= Math.min(length, steps.size()); number++) {
            items.add(new Item(number, steps.get(number - 1), episode.causes().getOrDefault(number, 0)));
        }
        return new ShrinkTrial(episode.shape(), items);
    }

    List<ScheduleStep> steps() {
        return items.stream().map(Item::step).toList();
    }

    /** Removes steps. The deliveries of their messages take the newest message of the same kind instead, if any. */
    ShrinkTrial without(Predicate<Item> unwanted) {
        return new ShrinkTrial(shape, items.stream().filter(unwanted.negate()).toList());
    }

    /** Removes steps, and the deliveries of all messages that follow from them. */
    ShrinkTrial withoutEffectsOf(Predicate<Item> unwanted) {
        Set<Integer> removed = new HashSet<>();
        for (Item item : items) {
            if (unwanted.test(item) || removed.contains(item.cause())) {
                removed.add(item.number());
            }
        }
        return without(item -> removed.contains(item.number()));
    }

    /** Returns whether a later step delivers a message that this one sent. */
    boolean causesDelivery(Item item) {
        return items.stream().anyMatch(later -> later.cause() == item.number());
    }

    ShrinkTrial replacing(StepKind kind, StepKind simpler) {
        return map(step -> step.kind() == kind ? new ScheduleStep(simpler, step.nodes(), "", 0) : step);
    }

    ShrinkTrial swapping(Node one, Node other) {
        UnaryOperator<Node> swap = node -> node.equals(one) ? other : node.equals(other) ? one : node;
        return map(step -> step.renaming(swap));
    }

    /** Replaces a request, in its retries too. */
    ShrinkTrial replacing(String request, String simpler) {
        return map(step -> step.argument().equals(request) ? step.with(simpler) : step);
    }

    ShrinkTrial withSettings(Map<String, String> settings) {
        return new ShrinkTrial(shape.withSettings(settings), items);
    }

    private boolean hasCalls() {
        return items.stream().anyMatch(item -> item.step().kind() == StepKind.CALL);
    }

    /**
     * Returns trials with only the calls on which the last step is likely to depend, boldest first: of the earlier ones,
     * those that change something in its own service, and then those that change anything.
     */
    List<ShrinkTrial> withFewerCalls() {
        if (!hasCalls()) {
            return List.of();
        }
        Item last = items.getLast();
        Predicate<Item> earlierCall = item -> item.step().kind() == StepKind.CALL && !item.equals(last);
        ShrinkTrial changes =
                without(earlierCall.and(item -> ApiMethods.reads(item.step().subject())));
        ShrinkTrial related = changes.without(earlierCall.and(item ->
                !last.step().subject().startsWith(ApiMethods.service(item.step().subject()) + "/")));
        return List.of(related, changes);
    }

    /** Moves all steps to a single voter, which needs no messages. */
    ShrinkTrial onOneNode() {
        return map(step -> step.nodes().size() == 1
                        ? ScheduleStep.of(step.kind(), ClusterShape.node(1)).with(step.argument())
                        : step)
                .on(1, 0, shape.disks());
    }

    private ShrinkTrial map(UnaryOperator<ScheduleStep> change) {
        return new ShrinkTrial(
                shape,
                items.stream()
                        .map(item -> new Item(item.number(), change.apply(item.step()), item.cause()))
                        .toList());
    }

    ShrinkTrial on(int voters, int learners, boolean disks) {
        return new ShrinkTrial(new ClusterShape(voters, learners, disks, shape.settings(), shape.kind()), items);
    }

    @Override
    public SetupOptions setup() {
        return SetupOptions.of(steps());
    }

    @Override
    public void play(Stepper cluster) throws IOException {
        Map<Integer, Integer> renumbered = new HashMap<>();
        for (Item item : items) {
            ScheduleStep step = item.step();
            if (step.kind() == StepKind.DELIVER) {
                step = delivery(cluster, step, renumbered.getOrDefault(item.cause(), 0));
            }
            Optional<StoreRequest> request = step.request();
            if (request.isPresent()) {
                // Without the removed writes, the revision that it names may not exist.
                step = step.with(
                        RequestText.format(cluster.store().orElseThrow().fit(request.get())));
            }
            if (cluster.apply(step).isPresent()) {
                renumbered.put(item.number(), cluster.length());
            }
        }
    }

    private static ScheduleStep delivery(Stepper cluster, ScheduleStep original, int cause) {
        List<ScheduleStep> sentThen = new ArrayList<>();
        for (Held held : cluster.messages().like(original)) {
            if (EpisodeLog.stepAt(held.sentTime()) == cause) {
                sentThen.add(cluster.messages().stepFor(held));
            }
        }
        Optional<ScheduleStep> same = sentThen.contains(original)
                ? Optional.of(original)
                : sentThen.stream().findFirst();
        return same.orElse(new ScheduleStep(StepKind.DELIVER, original.nodes(), original.argument(), 0));
    }
}
