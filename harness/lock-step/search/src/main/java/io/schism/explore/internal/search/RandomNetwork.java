package io.schism.explore.internal.search;

import io.schism.lockstep.spi.engine.HeldMessages;
import io.schism.lockstep.spi.engine.HeldMessages.Held;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.nemesis.control.Node;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Decides which of an episode's messages are on time. The others are blocked by a partition or delayed, and arrive late
 * or never. Not thread-safe.
 */
final class RandomNetwork {
    private static final List<Node> NODES = ClusterShape.nodes(ScheduleStep.MAX_NODES);
    private static final int RECENT = 12;

    /** Each kind of message draws its rate of delays. All progress depends on votes and appends, so theirs are low. */
    private static final double[] LOW_DELAY_RATES = {0, 0, 0, 0.03, 0.1, 0.3};

    private static final double[] DELAY_RATES = {0.05, 0.4, 0.6};

    private final HeldMessages messages;
    private final RandomGenerator random;
    private final Map<String, Double> delayRates = new HashMap<>();
    private final BitSet delayed = new BitSet();
    private final BitSet blocked = new BitSet();

    RandomNetwork(HeldMessages messages, RandomGenerator random) {
        this.messages = messages;
        this.random = random;
    }

    /** Numbers the directed links. Appends count apart, because they often have their own connection. */
    private static int channel(Node from, Node to, boolean appends) {
        return 2 * (index(from) * NODES.size() + index(to)) + (appends ? 1 : 0);
    }

    private static int channel(Held held) {
        return channel(
                held.message().from(),
                held.message().to(),
                held.message().kind().equals("append"));
    }

    private static int index(Node node) {
        return node.name().charAt(1) - '1';
    }

    /** Replaces the partition. The predicate is asked once for each channel of a link. */
    void block(BiPredicate<Node, Node> link) {
        blocked.clear();
        for (Node from : NODES) {
            for (Node to : NODES) {
                for (boolean appends : List.of(true, false)) {
                    if (link.test(from, to)) {
                        blocked.set(channel(from, to, appends));
                    }
                }
            }
        }
    }

    /** Replaces the partition with one in which a node gets no entries, but all other messages. */
    void blockAppendsTo(Node node) {
        blocked.clear();
        NODES.forEach(from -> blocked.set(channel(from, node, true)));
    }

    /** Replaces the partition with one that separates some nodes from the others. Most blocked messages are lost. */
    void isolate(Set<Node> group) {
        resetBlockedLinks();
        block((from, to) -> group.contains(from) != group.contains(to));
    }

    boolean connects(Node one, Node other) {
        return !blocked.get(channel(one, other, false)) && !blocked.get(channel(other, one, false));
    }

    /** Delays most of what waits on blocked links, as when their connections are reset. */
    void resetBlockedLinks() {
        Map<Integer, Boolean> reset = new HashMap<>();
        for (Held held : messages.all()) {
            int channel = channel(held);
            if (blocked.get(channel) && reset.computeIfAbsent(channel, first -> random.nextDouble() < 0.7)) {
                delayed.set(held.id());
            }
        }
    }

    void delayAll() {
        messages.all().forEach(held -> delayed.set(held.id()));
    }

    /** Delays a message at the rate of its kind, and returns whether it did. */
    boolean delays(Held held) {
        double rate = delayRates.computeIfAbsent(held.message().kind(), kind -> {
            double[] rates = kind.contains("vote") || kind.startsWith("append") ? LOW_DELAY_RATES : DELAY_RATES;
            return rates[random.nextInt(rates.length)];
        });
        boolean delays = random.nextDouble() < rate && !delayed.get(held.id());
        if (delays) {
            delayed.set(held.id());
        }
        return delays;
    }

    /** Returns the oldest message of each open channel that is on time. */
    List<Held> deliverable() {
        BitSet seen = (BitSet) blocked.clone();
        List<Held> heads = new ArrayList<>();
        for (Held held : messages.all()) {
            if (!delayed.get(held.id()) && !seen.get(channel(held))) {
                seen.set(channel(held));
                heads.add(held);
            }
        }
        return heads;
    }

    /** Returns the latest messages on open channels that are on time, whatever precedes them. */
    List<Held> recent() {
        List<Held> open = messages.all().stream().filter(held -> !isLate(held)).toList();
        return open.subList(Math.max(0, open.size() - RECENT), open.size());
    }

    boolean isLate(Held held) {
        return delayed.get(held.id()) || blocked.get(channel(held));
    }

    /** Draws a waiting message. All kinds are equally likely, and within a kind the newer messages are preferred. */
    Optional<Held> draw(Predicate<Held> eligible) {
        List<Held> all = messages.all().stream().filter(eligible).toList();
        List<String> kinds =
                all.stream().map(held -> held.message().kind()).distinct().toList();
        if (kinds.isEmpty()) {
            return Optional.empty();
        }
        String kind = kinds.get(random.nextInt(kinds.size()));
        List<Held> ofKind =
                all.stream().filter(held -> held.message().kind().equals(kind)).toList();
        int age = (int) (2 * random.nextExponential()) % ofKind.size();
        return Optional.of(ofKind.get(ofKind.size() - 1 - age));
    }
}
