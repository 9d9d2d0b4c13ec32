package io.schism.explore.internal.engine;

import io.schism.api.system.LockStep.Message;
import io.schism.explore.internal.schedule.ScheduleStep;
import io.schism.explore.internal.schedule.StepKind;
import io.schism.nemesis.control.Node;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The messages that have been sent and not delivered. Not thread-safe. */
public final class HeldMessages {
    private final List<Held> waiting = new ArrayList<>();

    /** The waiting messages and the discarded ones. A schedule records no discard, so its steps count both. */
    private final List<Held> undelivered = new ArrayList<>();

    private final Set<List<Node>> cut = new LinkedHashSet<>();
    private long count;

    /**
     * A waiting message.
     *
     * @param id counts the messages of the episode
     * @param sentTime the time of its event in the trace
     */
    public record Held(long id, Message message, long sentTime) {}

    /** Returns a view of the waiting messages, in the order in which they were sent. */
    public List<Held> all() {
        return Collections.unmodifiableList(waiting);
    }

    /** Returns the step that delivers a waiting message. */
    public ScheduleStep stepFor(Held held) {
        Message message = held.message();
        ScheduleStep newest =
                new ScheduleStep(StepKind.DELIVER, List.of(message.from(), message.to()), message.kind(), 0);
        long newer =
                like(newest).stream().filter(other -> other.id() > held.id()).count();
        return new ScheduleStep(StepKind.DELIVER, newest.nodes(), message.kind(), (int) newer);
    }

    /** Returns the undelivered messages of the kind and link that a delivery names, oldest first. */
    public List<Held> like(ScheduleStep delivery) {
        return undelivered.stream().filter(held -> matches(delivery, held)).toList();
    }

    void add(Message message, long sentTime) {
        Held held = new Held(count++, message, sentTime);
        if (!isCut(held)) {
            waiting.add(held);
            undelivered.add(held);
        }
    }

    /** Returns how many messages have been sent. */
    long sent() {
        return count;
    }

    /** Discards the messages from the first node to the second from now on, and returns false if they already are. */
    boolean cut(List<Node> link) {
        boolean changed = cut.add(link);
        waiting.removeIf(this::isCut);
        undelivered.removeIf(this::isCut);
        return changed;
    }

    boolean heal(List<Node> link) {
        return cut.remove(link);
    }

    /** Returns the links that are cut, each as its sender and its receiver. */
    public List<List<Node>> cutLinks() {
        return List.copyOf(cut);
    }

    private boolean isCut(Held held) {
        return !cut.isEmpty()
                && cut.contains(List.of(held.message().from(), held.message().to()));
    }

    /** Removes and returns the message that a step names. */
    Optional<Held> take(ScheduleStep delivery) {
        Optional<Held> held = discard(delivery);
        held.ifPresent(undelivered::remove);
        return held;
    }

    /** Like {@link #take}, for a message that cannot be delivered. The steps for the others stay the same. */
    Optional<Held> discard(ScheduleStep delivery) {
        List<Held> candidates = like(delivery);
        if (delivery.newer() >= candidates.size()) {
            return Optional.empty();
        }
        Held held = candidates.get(candidates.size() - 1 - delivery.newer());
        waiting.remove(held);
        return Optional.of(held);
    }

    void clear() {
        waiting.clear();
        undelivered.clear();
    }

    private static boolean matches(ScheduleStep delivery, Held held) {
        Message message = held.message();
        return message.kind().equals(delivery.argument())
                && message.from().equals(delivery.nodes().get(0))
                && message.to().equals(delivery.nodes().get(1));
    }
}
