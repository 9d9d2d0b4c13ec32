package io.schism.explore.internal.schedule;

import io.schism.nemesis.control.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One step of a schedule. A step that does not apply does nothing, and a message that no step delivers is lost, so every
 * subsequence of a schedule is a schedule. Immutable.
 *
 * @param message the kind of message to deliver, otherwise empty
 * @param newer how many messages of that kind were sent on the link later and still wait. Counting from the newest
 *     keeps the step meaningful when earlier steps are removed.
 */
public record ScheduleStep(StepKind kind, List<Node> nodes, String message, int newer) {
    /** The highest number in a node's name. */
    public static final int MAX_NODES = 9;

    private static final Pattern NODE = Pattern.compile("n[1-" + MAX_NODES + "]");
    private static final Pattern DELIVERY = Pattern.compile("deliver ([a-z-]+) (\\S+)>(\\S+)(?: newer=(\\d{1,6}))?");

    public ScheduleStep {
        nodes = List.copyOf(nodes);
        if (nodes.size() != kind.nodes()) {
            throw new IllegalArgumentException(kind.id() + " takes "
                    + List.of("no node", "one node", "two nodes", "three nodes").get(kind.nodes()));
        }
    }

    /** Returns a step other than a delivery. */
    public static ScheduleStep of(StepKind kind, Node... nodes) {
        return new ScheduleStep(kind, List.of(nodes), "", 0);
    }

    /**
     * Parses the form that {@link #toString} returns.
     *
     * @throws IllegalArgumentException if the text is no step
     */
    public static ScheduleStep parse(String text) {
        String[] words = text.strip().split("\\s+");
        StepKind kind = Stream.of(StepKind.values())
                .filter(candidate -> candidate.id().equals(words[0]))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown step; use one of "
                        + Stream.of(StepKind.values()).map(StepKind::id).collect(Collectors.joining(", "))));
        if (kind != StepKind.DELIVER) {
            return new ScheduleStep(
                    kind, Stream.of(words).skip(1).map(ScheduleStep::node).toList(), "", 0);
        }
        Matcher delivery = DELIVERY.matcher(String.join(" ", words));
        if (!delivery.matches()) {
            throw new IllegalArgumentException("a delivery has the form deliver vote n1>n2, optionally with newer=1");
        }
        return new ScheduleStep(
                kind,
                List.of(node(delivery.group(2)), node(delivery.group(3))),
                delivery.group(1),
                delivery.group(4) == null ? 0 : Integer.parseInt(delivery.group(4)));
    }

    private static Node node(String name) {
        if (!NODE.matcher(name).matches()) {
            throw new IllegalArgumentException("nodes are named n1 to n" + MAX_NODES);
        }
        return new Node(name);
    }

    /** Returns the node that this step proposes as a new member, if it does. */
    public Optional<Node> newcomer() {
        boolean adds = kind == StepKind.ADD_VOTER || kind == StepKind.ADD_LEARNER || kind == StepKind.REPLACE;
        return adds ? Optional.of(nodes.get(nodes.size() - 1)) : Optional.empty();
    }

    @Override
    public String toString() {
        if (kind == StepKind.DELIVER) {
            return "deliver " + message + " " + nodes.get(0) + ">" + nodes.get(1)
                    + (newer == 0 ? "" : " newer=" + newer);
        }
        List<String> words = new ArrayList<>(List.of(kind.id()));
        nodes.forEach(node -> words.add(node.name()));
        return String.join(" ", words);
    }
}
