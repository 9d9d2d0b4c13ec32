package io.schism.maelstromcli.internal.lab;

import static io.schism.maelstromcli.internal.lab.LabMessages.isRequest;

import io.schism.checkers.history.Effect;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.maelstrom.spi.raft.RaftNetwork.InTransit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Delivers, holds or drops each message by one rule at a time, and records the rules as faults. Not thread-safe. */
final class LabNetwork {
    /** The most messages of one type that {@link #select} returns. */
    private static final int SELECTED_PER_TYPE = 8;

    private final LongSupplier clock;
    private final List<InTransit> dropped = new ArrayList<>();
    private final List<InTransit> delivered = new ArrayList<>();
    private final Set<String> restarted = new HashSet<>();
    private final List<InTransit> held = new ArrayList<>();
    private final Set<RaftMessage> released = new HashSet<>();
    private final List<FaultPeriod> faults = new ArrayList<>();
    private Optional<Rule> rule = Optional.empty();
    private long since;
    private long stopped;

    /** What happens to a message. */
    enum Fate {
        DELIVER,
        HOLD,
        DROP;

        static Fate deliverIf(boolean condition) {
            return condition ? DELIVER : DROP;
        }
    }

    /** How an earlier message can arrive now. */
    enum Copy {
        /** It seemed to be dropped, and arrives for the first time. */
        LATE,
        /** It has arrived before. */
        DUPLICATE
    }

    /** A fault of the network. {@code cut} lists the links, as {@code [sender, receiver]}, that drop everything. */
    record Rule(String name, List<List<String>> cut, Function<InTransit, Fate> fate) {}

    LabNetwork(LongSupplier clock) {
        this.clock = clock;
    }

    /** Replaces the rule, and applies the new one to the held messages. Without a rule, all are delivered. */
    void apply(Optional<Rule> next) {
        long now = clock.getAsLong();
        rule.ifPresent(old -> record(
                old.cut().isEmpty() ? "message" : "partition",
                old.cut().isEmpty() ? Effect.INTERCEPTS_MESSAGES : Effect.CUTS_LINKS,
                old.name(),
                List.of(),
                old.cut(),
                since,
                stopped > 0 ? stopped + " messages were held or dropped" : ""));
        rule = next;
        since = now;
        stopped = 0;
        reroute();
    }

    /** Delivers a message that is held, or is about to be. */
    void release(RaftMessage message) {
        released.add(message);
        reroute();
    }

    private void reroute() {
        List<InTransit> waiting = List.copyOf(held);
        held.clear();
        waiting.forEach(this::route);
    }

    void route(InTransit message) {
        // A message that is not part of Raft, such as a forwarded request, may await a response too.
        if (message.raft().map(LabMessages::isRequest).orElse(true) && restarted.remove(message.from())) {
            forgetCallsOf(message.from());
        }
        Fate fate = message.raft().filter(released::remove).isPresent()
                ? Fate.DELIVER
                : rule.map(current -> current.fate().apply(message)).orElse(Fate.DELIVER);
        stopped += fate == Fate.DELIVER ? 0 : 1;
        switch (fate) {
            case DELIVER -> deliver(message);
            case HOLD -> held.add(message);
            case DROP -> dropped.add(message);
        }
    }

    private void deliver(InTransit message) {
        delivered.add(message);
        message.deliver().run();
    }

    /** Notes that a node has a new process. */
    void restarted(String node) {
        restarted.add(node);
    }

    /** A new process may use the same {@code msg_id} again, so it could not tell old responses from new ones. */
    private void forgetCallsOf(String node) {
        Predicate<InTransit> call = message -> message.raft()
                .filter(raft -> node.equals(isRequest(raft) ? raft.from() : raft.to()))
                .isPresent();
        lose(call);
        delivered.removeIf(call);
    }

    /** Gives up dropped messages for good. */
    void lose(Predicate<InTransit> test) {
        dropped.stream().filter(test).forEach(message -> message.drop().run());
        dropped.removeIf(test);
    }

    /**
     * Returns a few different Raft messages from all over the past, in the most confusing order: an older request
     * follows a newer one, and an older response takes the place of a newer one.
     */
    List<InTransit> select(Copy copy, Predicate<RaftMessage> test) {
        Map<MessageType, Map<RaftMessage, InTransit>> byType = new EnumMap<>(MessageType.class);
        for (InTransit message : copy == Copy.LATE ? dropped : delivered) {
            message.raft()
                    .filter(test)
                    .ifPresent(raft -> byType.computeIfAbsent(raft.type(), first -> new LinkedHashMap<>())
                            .put(raft, message));
        }
        List<InTransit> selected = new ArrayList<>();
        for (Map<RaftMessage, InTransit> ofType : byType.values()) {
            List<InTransit> all = new ArrayList<>(ofType.values());
            if (isRequest(ofType.keySet().iterator().next())) {
                Collections.reverse(all);
            }
            IntStream.range(0, SELECTED_PER_TYPE)
                    .map(i -> i * (all.size() - 1) / (SELECTED_PER_TYPE - 1))
                    .distinct()
                    .forEach(i -> selected.add(all.get(i)));
        }
        return selected;
    }

    /** Delivers a selected message despite the rule, and returns whether that was still possible. */
    boolean redeliver(InTransit message) {
        boolean known = dropped.remove(message) || delivered.remove(message);
        if (known) {
            deliver(message);
        }
        return known;
    }

    /** Delivers the latest copy of an earlier message despite the rule, if there still is one. */
    void redeliver(RaftMessage message) {
        Stream.concat(delivered.stream(), dropped.stream())
                .filter(copy -> copy.raft().equals(Optional.of(message)))
                .reduce((earlier, later) -> later)
                .ifPresent(this::redeliver);
    }

    /** Records a fault that ends now. It counts as verified if there is evidence. */
    void record(
            String family,
            Effect effect,
            String name,
            List<String> down,
            List<List<String>> cut,
            long begun,
            String evidence) {
        long now = clock.getAsLong();
        faults.add(new FaultPeriod(
                faults.size() + 1L,
                family,
                "",
                List.of(effect),
                name,
                new FaultPeriod.Reach(down, down, cut),
                new FaultPeriod.Timing(null, begun, now, null, now),
                new FaultPeriod.MeasuredEffect(!evidence.isEmpty(), evidence, Map.of()),
                ""));
    }

    List<FaultPeriod> faults() {
        return List.copyOf(faults);
    }
}
