package io.schism.maelstromcli.internal.lab;

import io.schism.checkers.history.FaultPeriod;
import io.schism.checkers.raft.RaftMessage;
import io.schism.maelstrom.spi.raft.RaftNetwork.InTransit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** Delivers, holds or drops each message by one rule at a time, and records the rules as faults. Not thread-safe. */
final class LabNetwork {
    private final LongSupplier clock;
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

    /** A fault of the network. {@code cut} lists the links, as {@code [sender, receiver]}, that drop everything. */
    record Rule(String name, List<List<String>> cut, Function<InTransit, Fate> fate) {}

    LabNetwork(LongSupplier clock) {
        this.clock = clock;
    }

    /** Replaces the rule, and applies the new one to the held messages. Without a rule, all are delivered. */
    void apply(Optional<Rule> next) {
        long now = clock.getAsLong();
        rule.ifPresent(old -> record(
                old.cut().isEmpty() ? FaultPeriod.Family.MESSAGE : FaultPeriod.Family.PARTITION,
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
        Fate fate = message.raft().filter(released::remove).isPresent()
                ? Fate.DELIVER
                : rule.map(current -> current.fate().apply(message)).orElse(Fate.DELIVER);
        stopped += fate == Fate.DELIVER ? 0 : 1;
        switch (fate) {
            case DELIVER -> message.deliver().run();
            case HOLD -> held.add(message);
            case DROP -> message.drop().run();
        }
    }

    /** Records a fault that ends now. It counts as verified if there is evidence. */
    void record(
            FaultPeriod.Family family,
            String name,
            List<String> down,
            List<List<String>> cut,
            long begun,
            String evidence) {
        long now = clock.getAsLong();
        faults.add(new FaultPeriod(
                faults.size() + 1L,
                family.id(),
                "",
                name,
                down,
                null,
                begun,
                now,
                !evidence.isEmpty(),
                evidence,
                "",
                null,
                down,
                cut,
                Map.of(),
                now));
    }

    List<FaultPeriod> faults() {
        return List.copyOf(faults);
    }
}
