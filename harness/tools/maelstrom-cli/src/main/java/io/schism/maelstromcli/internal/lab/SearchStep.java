package io.schism.maelstromcli.internal.lab;

import io.schism.checkers.UsageException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One step of a search, such as {@code partition leader c}. Timers decide who leads first, so that node is called
 * {@code a} and the others {@code b} to {@code e}. Every sequence of steps can be played.
 */
record SearchStep(Kind kind, List<String> targets) {
    /** The target that stands for the leader of the highest term. */
    static final String LEADER = "leader";

    private static final List<String> LETTERS = List.of("a", "b", "c", "d", "e");

    /** What a step does to each of its targets. */
    enum Kind {
        /** Delays all messages between the targets and the others, in place of earlier delays. */
        PARTITION,
        /** Delivers all new messages. */
        HEAL,
        /** Delays the messages to the target. */
        DELAY,
        /** Delays the messages to the target, and waits until it campaigns. */
        TIMEOUT,
        /** Waits for a new leader, which is a target if there is any. */
        ELECT,
        /** Kills the target and starts it again. */
        RESTART,
        /** Writes at every node that acts as a leader. */
        WRITE,
        /** Reads at every node. */
        READ,
        LATE_REQUESTS,
        LATE_RESPONSES,
        DUPLICATE_REQUESTS,
        DUPLICATE_RESPONSES;

        String id() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    static SearchStep of(Kind kind, String... targets) {
        return new SearchStep(kind, List.of(targets));
    }

    /** Returns the names of the nodes in a cluster of this size. */
    static List<String> letters(int nodes) {
        return LETTERS.subList(0, nodes);
    }

    /**
     * Reads a step for a cluster of this size.
     *
     * @throws UsageException if its kind or a target is not known
     */
    static SearchStep parse(String line, int nodes) {
        List<String> words = List.of(line.strip().split("\\s+", -1));
        List<String> targets = words.subList(1, words.size());
        return Stream.of(Kind.values())
                .filter(kind -> kind.id().equals(words.get(0)))
                .filter(kind -> targets.stream()
                        .allMatch(target ->
                                target.equals(LEADER) || letters(nodes).contains(target)))
                .findFirst()
                .map(kind -> new SearchStep(kind, targets))
                .orElseThrow(() -> new UsageException("step (%s) must be one of %s, followed by any of leader, %s"
                        .formatted(
                                line,
                                Stream.of(Kind.values()).map(Kind::id).collect(Collectors.joining(", ")),
                                String.join(", ", letters(nodes)))));
    }

    @Override
    public String toString() {
        return (kind.id() + " " + String.join(" ", targets)).strip();
    }
}
