package io.schism.results.cluster;

import io.schism.checkers.Amounts;
import io.schism.checkers.history.Operation;
import io.schism.checkers.replay.StoreRequest;
import io.schism.results.FaultWindow;
import io.schism.results.RunRecord;
import io.schism.results.Traffic;
import io.schism.results.Traffic.Message;
import io.schism.results.cluster.Diagram.Call;
import io.schism.results.cluster.Diagram.Gap;
import io.schism.results.cluster.Diagram.Part;
import io.schism.results.cluster.Diagram.Wall;
import io.schism.results.figures.RecordedCall;
import io.schism.results.timeline.OperationText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The cluster timeline of a run, and the cause of its first violation. */
public final class RunDiagram {
    /** The margin shown on each side of the violation, as a fraction of its duration. */
    private static final double MARGIN = 0.12;

    private static final int LONGEST_WORDS = 120;
    private static final long LEAST_MARGIN = 250_000_000;

    private final RunRecord run;
    private final Diagram diagram;
    private final @Nullable Contradiction contradiction;
    private final @Nullable Cause cause;
    private final Roles roles;

    private RunDiagram(RunRecord run, long end) {
        this.run = run;
        this.contradiction = Contradiction.of(run).orElse(null);
        this.roles = Roles.of(run, end);
        this.cause = contradiction == null
                ? null
                : Cause.of(new Facts(run, roles, contradiction)).orElse(null);
        this.diagram = new Diagram(
                end,
                Stream.concat(run.info().nodes().stream(), services(run))
                        .map(node -> new Diagram.Node(
                                node,
                                roles.of(node),
                                gaps(run, end, fault -> fault.down().contains(node), FaultWindow::name),
                                gaps(
                                        run,
                                        end,
                                        fault -> fault.fault().equals("clock")
                                                && fault.targets().contains(node),
                                        fault -> clock(fault, node))))
                        .toList(),
                run.faults().stream()
                        .filter(fault -> fault.begun() != null && !fault.cut().isEmpty())
                        .map(fault -> new Wall(
                                Facts.begun(fault), healed(fault, end), fault.name(), fault.targets(), fault.cut()))
                        .toList(),
                calls(run),
                run.traffic().messages());
    }

    /** Returns the message endpoints that are not nodes, such as Maelstrom's services. */
    private static Stream<String> services(RunRecord run) {
        return run.traffic().messages().stream()
                .flatMap(message -> Stream.of(message.from(), message.to()))
                .filter(name -> !run.info().nodes().contains(name))
                .distinct()
                .sorted();
    }

    /**
     * Creates the diagram of a run.
     *
     * @param end the end of the run, in nanoseconds since its start
     */
    public static RunDiagram of(RunRecord run, long end) {
        return new RunDiagram(run, end);
    }

    /** Returns whether there is nothing to draw, because no call can be attributed to a node. */
    public boolean empty() {
        return diagram.nodes().isEmpty() || diagram.calls().isEmpty();
    }

    /** Returns the cause of the violation, or an empty string if no rule matches. */
    public String cause() {
        return cause == null ? "" : cause.sentence();
    }

    /** Returns the lines of a console table of the first violation's calls; empty if there is no violation. */
    public List<String> table() {
        return contradiction == null ? List.of() : CallTable.of(run, contradiction);
    }

    /** Returns a caption for the drawn messages, or an empty string if there are none. */
    public String messages() {
        Traffic traffic = run.traffic();
        List<Message> drawn = traffic.messages();
        if (drawn.isEmpty()) {
            return "";
        }
        String some = drawn.size() == traffic.all()
                ? ""
                : "This page shows " + Amounts.count(drawn.size()) + " of " + Amounts.count(traffic.all())
                        + ": all from "
                        + Amounts.moment(drawn.get(0).sent()) + " to "
                        + Amounts.moment(drawn.get(drawn.size() - 1).sent()) + "; messages.jsonl has the others. ";
        return "Arrows are messages between nodes, ✕ marks lost ones. " + some
                + "Dense areas are thinned out; zoom in to see every message.";
    }

    /** Returns the violation as a standalone SVG; empty if there is no violation. */
    public Optional<String> picture() {
        long[] view = view();
        return view == null || empty() ? Optional.empty() : Optional.of(Picture.svg(diagram, view[0], view[1]));
    }

    /** Returns the data for {@code cluster.js}. */
    public Map<String, @Nullable Object> json() {
        List<Long> notable = new ArrayList<>();
        if (contradiction != null) {
            notable.add(Contradiction.end(contradiction.wrong()));
            contradiction.calls().forEach(call -> notable.add(call.invocation().time()));
        }
        roles.reigns().forEach(reign -> notable.add(reign.span().from()));
        Map<String, @Nullable Object> json = new LinkedHashMap<>(diagram.json(notable));
        json.put("view", view());
        return json;
    }

    /** Returns the initial time range, from the cause to the violation, or null to show the whole run. */
    private long @Nullable [] view() {
        if (contradiction == null) {
            return null;
        }
        long from = cause == null ? Long.MAX_VALUE : cause.from();
        long to = Contradiction.end(contradiction.wrong());
        for (RecordedCall call : contradiction.calls()) {
            from = Math.min(from, call.invocation().time());
            to = Math.max(to, Contradiction.end(call));
        }
        long margin = Math.max(LEAST_MARGIN, (long) ((to - from) * MARGIN));
        return new long[] {Math.max(0, from - margin), Math.min(diagram.end(), to + margin)};
    }

    private static List<Gap> gaps(
            RunRecord run, long end, Predicate<FaultWindow> chosen, Function<FaultWindow, String> words) {
        return run.faults().stream()
                .filter(fault -> fault.begun() != null)
                .filter(chosen)
                .map(fault -> new Gap(Facts.begun(fault), healed(fault, end), words.apply(fault)))
                .toList();
    }

    /** Describes the node's measured clock skew. */
    private static String clock(FaultWindow fault, String node) {
        if (!(fault.measures().get(node) instanceof Long nanos)) {
            return fault.name();
        }
        return (fault.variant().equals("monotonic-drift") ? "monotonic clock " : "clock ")
                + Amounts.duration(Math.abs(nanos))
                + (nanos < 0 ? " behind" : " ahead");
    }

    private static long healed(FaultWindow fault, long end) {
        return fault.healed() == null ? end : fault.healed();
    }

    private List<Call> calls(RunRecord run) {
        List<Call> calls = new ArrayList<>();
        for (RecordedCall call : RecordedCall.of(run.history())) {
            Operation invocation = call.invocation();
            String node = run.info().nodeOf(invocation.process());
            if (invocation.time() >= 0 && !node.isEmpty() && call.asked()) {
                Optional<RecordedCall> evidence = evidence(invocation.index());
                calls.add(new Call(
                        node,
                        invocation.time(),
                        call.completion() == null ? -1 : call.completion().time(),
                        call.ending(),
                        words(call, evidence.orElse(call)),
                        evidence.map(this::part).orElse(Part.NONE)));
            }
        }
        return calls;
    }

    /** Returns the call as it appears in the evidence, where long responses are reduced to the relevant part. */
    private Optional<RecordedCall> evidence(long invocation) {
        return contradiction == null
                ? Optional.empty()
                : contradiction.calls().stream()
                        .filter(call -> call.invocation().index() == invocation)
                        .findFirst();
    }

    private String words(RecordedCall call, RecordedCall evidence) {
        return evidence.equals(call) || contradiction == null
                ? words(evidence)
                : ShortAnswer.words(evidence, call.completion(), contradiction.details());
    }

    private String words(RecordedCall call) {
        Operation completion = call.completion();
        String text = completion != null && completion.value() instanceof Map<?, ?> answer && answer.containsKey("at")
                ? positioned(call.invocation(), answer)
                : OperationText.withKey(call);
        return text.length() <= LONGEST_WORDS ? text : text.substring(0, LONGEST_WORDS) + "…";
    }

    /** Describes a request to a revisioned store and the relevant part of its response. */
    private String positioned(Operation invocation, Map<?, ?> answer) {
        if (answer.get("changes") instanceof List<?> changes) {
            Object position =
                    contradiction == null ? null : contradiction.details().get("revision");
            List<String> there = changes.stream()
                    .flatMap(change ->
                            change instanceof List<?> parts && parts.size() > 1 ? Stream.of(parts) : Stream.empty())
                    .filter(change -> Objects.equals(change.get(1), position))
                    .map(change -> change.get(0) + (change.size() > 2 ? " = " + change.get(2) : " deleted"))
                    .toList();
            return there.isEmpty()
                    ? "changes up to revision " + answer.get("at")
                    : "revision " + position + ": " + String.join(", ", there);
        }
        String request = invocation.f();
        try {
            request = StoreRequest.of(invocation.f(), invocation.value()).toString();
        } catch (IllegalArgumentException other) {
            request += " " + OperationText.value(invocation.value()); // not a store request
        }
        String value = answer.get("entries") instanceof List<?> entries
                        && entries.size() == 1
                        && entries.get(0) instanceof List<?> entry
                        && entry.size() > 2
                ? " → " + entry.get(2)
                : "";
        return "revision " + answer.get("at") + ": " + request + value;
    }

    private Part part(RecordedCall evidence) {
        return contradiction != null
                        && contradiction.wrong().invocation().index()
                                == evidence.invocation().index()
                ? Part.OFFENDING
                : Part.EVIDENCE;
    }
}
