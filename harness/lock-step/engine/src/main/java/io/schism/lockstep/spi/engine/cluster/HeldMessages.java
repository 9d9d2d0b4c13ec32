package io.schism.lockstep.spi.engine.cluster;

import io.schism.lockstep.LockStep.Message;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The messages that have been sent and not delivered. Not thread-safe. */
public final class HeldMessages {
    private final MessageNovelty novelty = new MessageNovelty();

    private final List<Held> waiting = new ArrayList<>();

    /**
     * The waiting and the discarded messages, by kind and link. A schedule records no discard, so its steps count both.
     */
    private final Map<Route, List<Held>> undelivered = new HashMap<>();

    private final Set<List<Node>> cut = new LinkedHashSet<>();
    private int count;

    private record Route(String kind, List<Node> link) {}

    /**
     * A waiting message.
     *
     * @param id counts the messages of the episode
     * @param sentTime the time of its event in the trace
     */
    public record Held(int id, Message message, long sentTime) {}

    /** Returns a view of the waiting messages, in the order in which they were sent. */
    public List<Held> all() {
        return Collections.unmodifiableList(waiting);
    }

    /** Returns the step that delivers a waiting message. */
    public ScheduleStep stepFor(Held held) {
        Message message = held.message();
        List<Node> link = List.of(message.from(), message.to());
        List<Held> similar = on(message.kind(), link);
        return new ScheduleStep(StepKind.DELIVER, link, message.kind(), similar.size() - 1 - indexOf(held, similar));
    }

    /** Returns the undelivered messages of the kind and link that a delivery names, oldest first. */
    public List<Held> like(ScheduleStep delivery) {
        return List.copyOf(on(delivery.argument(), delivery.nodes()));
    }

    void add(Message message, long sentTime) {
        Held held = new Held(count++, message, sentTime);
        if (!isCut(held)) {
            novelty.add(message);
            waiting.add(held);
            on(message.kind(), List.of(message.from(), message.to())).add(held);
        }
    }

    /** Returns how many messages have been sent. */
    public long sent() {
        return count;
    }

    /** Returns how many of them were {@linkplain MessageNovelty no mere repeats}. */
    public long novel() {
        return novelty.count();
    }

    /** Discards the messages from the first node to the second from now on, and returns false if they already are. */
    boolean cut(List<Node> link) {
        boolean changed = cut.add(link);
        waiting.removeIf(this::isCut);
        undelivered.keySet().removeIf(route -> route.link().equals(link));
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
        held.ifPresent(taken -> remove(taken, on(delivery.argument(), delivery.nodes())));
        return held;
    }

    /** Like {@link #take}, for a message that cannot be delivered. The steps for the others stay the same. */
    Optional<Held> discard(ScheduleStep delivery) {
        List<Held> candidates = on(delivery.argument(), delivery.nodes());
        if (delivery.newer() >= candidates.size()) {
            return Optional.empty();
        }
        Held held = candidates.get(candidates.size() - 1 - delivery.newer());
        remove(held, waiting);
        return Optional.of(held);
    }

    void clear() {
        waiting.clear();
        undelivered.clear();
        novelty.forget();
    }

    private List<Held> on(String kind, List<Node> link) {
        return undelivered.computeIfAbsent(new Route(kind, link), first -> new ArrayList<>());
    }

    private static void remove(Held held, List<Held> ordered) {
        int index = indexOf(held, ordered);
        if (index >= 0) {
            ordered.remove(index);
        }
    }

    private static int indexOf(Held held, List<Held> ordered) {
        return Collections.binarySearch(ordered, held, Comparator.comparingInt(Held::id));
    }
}
