package io.schism.lockstep.spi.schedule;

import io.schism.api.application.ApplicationRequest;
import io.schism.checkers.UsageException;
import io.schism.checkers.store.StoreRequest;
import io.schism.nemesis.control.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One step of a schedule. A step that does not apply does nothing, and a message that no step delivers is lost, so
 * every subsequence of a schedule is a schedule. Immutable.
 *
 * @param argument the kind of message to deliver or drop; for other steps the text after the nodes, if any
 * @param newer how many messages of that kind were sent on the link later and still wait. Counting from the newest
 *     keeps the step meaningful when earlier steps are removed.
 */
public record ScheduleStep(StepKind kind, List<Node> nodes, String argument, int newer) {
    /** The highest number in a node's name. */
    public static final int MAX_NODES = 9;

    /** The form of an argument that selects a file operation. */
    static final String FILE_OPERATION =
            "(any|read|create|write|sync|truncate|allocate|rename|link|unlink|mkdir|rmdir|sync-directory)"
                    + "( file=[\\w./*#-]+)?( skip=\\d{1,4})?";

    private static final Pattern NODE = Pattern.compile("n[1-" + MAX_NODES + "]");
    private static final Pattern DELIVERY = Pattern.compile("\\w+ ([a-z-]+) (\\S+)>(\\S+)(?: newer=(\\d{1,6}))?");

    public ScheduleStep {
        nodes = List.copyOf(nodes);
        if (nodes.size() != kind.nodes()) {
            throw new UsageException(kind.id() + " takes "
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
     * @throws UsageException if the text is no step
     */
    public static ScheduleStep parse(String text) {
        String[] words = text.strip().split("\\s+");
        StepKind kind = Stream.of(StepKind.values())
                .filter(candidate -> candidate.id().equals(words[0]))
                .findFirst()
                .orElseThrow(() -> new UsageException("unknown step; use one of "
                        + Stream.of(StepKind.values()).map(StepKind::id).collect(Collectors.joining(", "))));
        if (!kind.namesMessage()) {
            int end = kind.example().isEmpty() ? words.length : Math.min(words.length, 1 + kind.nodes());
            ScheduleStep step = new ScheduleStep(
                    kind,
                    Stream.of(words).limit(end).skip(1).map(ScheduleStep::node).toList(),
                    String.join(" ", List.of(words).subList(end, words.length)),
                    0);
            if (!kind.accepts(step.argument())) {
                throw new UsageException(kind.id() + " has the form " + step.with(kind.example()));
            }
            if (kind == StepKind.CALL) {
                return ApiCall.of(step).at(step.nodes().get(0));
            }
            return step.request()
                    .map(RequestText::format)
                    .map(step::with)
                    .or(() -> step.applicationRequest().map(step::sending))
                    .orElse(step);
        }
        Matcher delivery = DELIVERY.matcher(String.join(" ", words));
        if (!delivery.matches()) {
            throw new UsageException(kind.id() + " has the form " + kind.id() + " vote n1>n2, optionally with newer=1");
        }
        return new ScheduleStep(
                kind,
                List.of(node(delivery.group(2)), node(delivery.group(3))),
                delivery.group(1),
                delivery.group(4) == null ? 0 : Integer.parseInt(delivery.group(4)));
    }

    private static Node node(String name) {
        if (!NODE.matcher(name).matches()) {
            throw new UsageException("nodes are named n1 to n" + MAX_NODES);
        }
        return new Node(name);
    }

    /** Returns this step with another argument. */
    public ScheduleStep with(String newArgument) {
        return new ScheduleStep(kind, nodes, newArgument, newer);
    }

    /** Returns a step of another kind with the same nodes and argument. */
    public ScheduleStep as(StepKind newKind) {
        return new ScheduleStep(newKind, nodes, argument, newer);
    }

    /** Returns this step with other nodes. */
    public ScheduleStep renaming(UnaryOperator<Node> names) {
        return new ScheduleStep(kind, nodes.stream().map(names).toList(), argument, newer);
    }

    /** Returns the store request that this step sends, if it does. */
    public Optional<StoreRequest> request() {
        return kind == StepKind.REQUEST || kind == StepKind.RETRY
                ? Optional.of(RequestText.parse(argument))
                : Optional.empty();
    }

    /** Returns the command or query of an application that this step spells out, if it does. */
    public Optional<ApplicationRequest> applicationRequest() {
        if (kind.deliversAll()) {
            return Optional.empty();
        }
        return CommandText.parse(
                callId() == 0
                        ? argument
                        : argument.substring(subject().length()).strip());
    }

    /** Returns this step with another command or query, and the same call ID. */
    public ScheduleStep sending(ApplicationRequest request) {
        return with((callId() == 0 ? "" : subject() + " ") + CommandText.format(request));
    }

    /** Returns the ID by which the servers recognize the attempts at this write, or 0 if it has none. */
    public int callId() {
        return kind == StepKind.WRITE && argument.startsWith("call=") ? option("call") : 0;
    }

    /** Returns the first word of the argument. */
    public String subject() {
        return argument.split(" ", 2)[0];
    }

    /** Returns the number after {@code name=} in the argument, or 0. */
    public int option(String name) {
        return textOption(name)
                .filter(text -> text.matches("\\d{1,9}"))
                .map(Integer::parseInt)
                .orElse(0);
    }

    /** Returns the word after {@code name=} in the argument. */
    public Optional<String> textOption(String name) {
        return Stream.of(argument.split(" "))
                .filter(word -> word.startsWith(name + "="))
                .map(word -> word.substring(name.length() + 1))
                .findFirst();
    }

    /** Returns the node that this step proposes as a new member, if it does. */
    public Optional<Node> newcomer() {
        boolean adds = kind == StepKind.ADD_VOTER || kind == StepKind.ADD_LEARNER || kind == StepKind.REPLACE;
        return adds ? Optional.of(nodes.getLast()) : Optional.empty();
    }

    @Override
    public String toString() {
        if (kind.namesMessage()) {
            return kind.id() + " " + argument + " " + nodes.get(0) + ">" + nodes.get(1)
                    + (newer == 0 ? "" : " newer=" + newer);
        }
        List<String> words = new ArrayList<>(List.of(kind.id()));
        nodes.forEach(node -> words.add(node.name()));
        words.add(argument);
        return String.join(" ", words).strip();
    }
}
