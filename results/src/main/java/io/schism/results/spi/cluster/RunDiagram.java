package io.schism.results.spi.cluster;

import io.schism.base.spi.text.Formats;
import io.schism.base.spi.text.Texts;
import io.schism.checkers.Evidence;
import io.schism.checkers.history.Effect;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.checkers.spi.history.OperationKind;
import io.schism.checkers.store.StoreRequest;
import io.schism.results.internal.text.OperationText;
import io.schism.results.spi.ApplicationEvents;
import io.schism.results.spi.cluster.Diagram.Call;
import io.schism.results.spi.cluster.Diagram.Gap;
import io.schism.results.spi.cluster.Diagram.Part;
import io.schism.results.spi.cluster.Diagram.Partition;
import io.schism.results.spi.metrics.Aggregates;
import io.schism.results.spi.metrics.TimeSeries;
import io.schism.results.spi.run.Cause;
import io.schism.results.spi.run.DataLoss;
import io.schism.results.spi.run.NodeEvent;
import io.schism.results.spi.run.RecordedCall;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.run.Traffic;
import io.schism.results.spi.run.Traffic.Message;
import io.schism.results.spi.verdict.Failure;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The cluster timeline of a run, and the cause of its first violation. */
public final class RunDiagram {
    /** The margin shown on each side of the violation, as a fraction of its duration. */
    private static final double MARGIN = 0.12;

    private static final int MAX_LABEL_LENGTH = 120;
    private static final long MIN_MARGIN_NANOS = 250_000_000;

    private final RunRecord run;
    private final Diagram diagram;
    private final @Nullable ViolationCalls violation;
    private final @Nullable Cause cause;
    private final Roles roles;
    private final DetailWindow focus;
    private final Optional<NodeEvent> suspectSnapshot;

    private RunDiagram(RunRecord run, long end) {
        this.run = run;
        this.violation = ViolationCalls.of(run).orElse(null);
        this.roles = Roles.of(run, end);
        this.focus = DetailWindow.of(run);
        this.cause = run.cause();
        this.suspectSnapshot = suspectSnapshot(run, violation);
        this.diagram = new Diagram(
                end,
                Stream.concat(run.info().nodes().stream(), services(run))
                        .map(node -> new Diagram.Node(
                                node,
                                focus.spans(roles.of(node)),
                                gaps(end, fault -> fault.down().contains(node), fault -> label(fault, fault.name())),
                                disturbances(node, end)))
                        .toList(),
                focus.faults().stream()
                        .filter(fault -> fault.begun() != null && !fault.cut().isEmpty())
                        .map(fault -> new Partition(
                                fault.start(),
                                fault.endOr(end),
                                label(fault, fault.name()),
                                fault.targets(),
                                fault.cut()))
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

    /** Returns the time of the violation that the diagram draws, or else of the first one, in nanoseconds. */
    public static OptionalLong violationTime(RunRecord run) {
        return ViolationCalls.of(run)
                .map(drawn -> OptionalLong.of(drawn.offending().end()))
                .orElseGet(() -> run.result() == null
                        ? OptionalLong.empty()
                        : run.result().firstViolationTime());
    }

    /** Returns whether there is nothing to draw, because no call can be attributed to a node. */
    public boolean empty() {
        return diagram.nodes().isEmpty() || diagram.calls().isEmpty();
    }

    /** Returns whether the diagram draws a later violation of the result, because the first involves no calls. */
    public boolean drawsLaterViolation() {
        return violation != null
                && !Objects.requireNonNull(run.result())
                        .allEvidence()
                        .findFirst()
                        .equals(Optional.of(violation.evidence()));
    }

    /** Returns the cause of the violation, or an empty string if no rule matches. */
    public String cause() {
        return cause == null ? "" : cause.description();
    }

    /**
     * Returns a sentence that names the faults at the {@link #violationTime}, or says that none was active. It is empty
     * without such a time.
     *
     * @param steps the stored steps, without which it is empty in lock-step
     */
    public Optional<String> activeFaults(List<String> steps) {
        return faultsAt(violationTime(run), steps);
    }

    /** Like {@link #activeFaults(List)}, for any failure of the run. An exceeded limit has no moment. */
    public Optional<String> activeFaults(List<String> steps, Failure failure) {
        if (violation != null && violation.evidence().equals(failure.evidence())) {
            return activeFaults(steps);
        }
        return failure.exceedsLimit() ? Optional.empty() : faultsAt(failure.time(), steps);
    }

    private Optional<String> faultsAt(OptionalLong time, List<String> steps) {
        return time.isEmpty() ? Optional.empty() : FaultsAtViolation.at(run, steps, time.getAsLong());
    }

    /**
     * Returns sentences about the first violation that claim no cause: what last happened at the nodes involved, and
     * which requests wrote the values in question. They may contain text from the system under test.
     */
    public List<String> facts() {
        if (violation != null) {
            return Facts.of(new CauseContext(run, roles, violation), cause);
        }
        return Stream.ofNullable(run.result())
                .flatMap(result -> Failure.in(result).stream())
                .map(this::factsAbout)
                .filter(events -> !events.isEmpty())
                .findFirst()
                .orElse(List.of());
    }

    /**
     * Returns the {@link #facts} about any failure of the run, after the {@link #cause} if it is the one that is drawn,
     * or else after the data directories that were lost before it.
     */
    public List<String> eventsBefore(Failure failure) {
        Optional<Cause> loss = DataLoss.before(run, failure.time()).filter(_ -> !failure.exceedsLimit());
        return Stream.concat(loss.map(Cause::description).stream(), factsAbout(failure).stream())
                .distinct()
                .toList();
    }

    private List<String> factsAbout(Failure failure) {
        if (failure.checker().equals(ApplicationEvents.RESULT)) {
            return ApplicationEvents.story(run, failure);
        }
        Optional<Evidence> evidence = Optional.ofNullable(failure.evidence());
        long time = failure.time().stream().reduce(diagram.end(), Math::min);
        if (evidence.isEmpty()) {
            return failure.nodes().isEmpty() ? List.of() : Facts.of(run, failure.nodes(), time);
        }
        Optional<MinorityReplicas> minority =
                MinorityReplicas.of(run).filter(found -> failure.anomaly().isDivergence() && cause == null);
        if (minority.isPresent()) {
            return minority.get().describe(time);
        }
        if (violation != null && violation.evidence().equals(evidence.get())) {
            return Stream.concat(Stream.ofNullable(cause).map(Cause::description), facts().stream())
                    .toList();
        }
        return CauseContext.of(run, evidence.get())
                .map(context -> Facts.of(context, null))
                .orElseGet(() -> Facts.of(run, evidence.get().nodes(), time));
    }

    /** Returns the lines of a console table of the first violation's calls; empty if there is no violation. */
    public List<String> table() {
        return violation == null ? List.of() : CallTable.of(run, violation, CallTable.Size.CONSOLE);
    }

    /** Like {@link #table}, but not shortened to fit a terminal. */
    public List<String> fullTable() {
        return violation == null ? List.of() : CallTable.of(run, violation, CallTable.Size.FULL);
    }

    /** Returns a caption for the messages between nodes that the diagram draws, or an empty string if it draws none. */
    public String messages() {
        Traffic traffic = run.traffic();
        List<Message> drawn = traffic.messages();
        if (drawn.isEmpty()) {
            return "";
        }
        String rangeNote = drawn.size() == traffic.all()
                ? ""
                : "This page shows " + Formats.count(drawn.size()) + " of " + Formats.count(traffic.all())
                        + ": all from "
                        + run.info().timeFormat().moment(drawn.get(0).sent()) + " to "
                        + run.info().timeFormat().moment(drawn.getLast().sent()) + "; messages.jsonl has the others. ";
        return "Arrows are messages between nodes, ✕ marks lost ones. " + rangeNote
                + "Dense areas are thinned out; zoom in to see every message.";
    }

    /** Returns the violation as a standalone SVG; empty if there is no violation. */
    public Optional<String> picture() {
        List<Long> view = view();
        return view == null || empty()
                ? Optional.empty()
                : Optional.of(DiagramSvg.svg(diagram, view.get(0), view.get(1)));
    }

    /** Returns the data for {@code cluster.js}. */
    public Diagram.Data json() {
        List<Long> notable = new ArrayList<>();
        if (violation != null) {
            notable.add(violation.offending().end());
            violation.calls().forEach(call -> notable.add(call.start()));
        }
        roles.leaderIntervals().stream()
                .map(reign -> reign.span().from())
                .filter(focus::hasCallsAt)
                .forEach(notable::add);
        Diagram.Data data = diagram.json(notable);
        if (!run.isExcerpt()) {
            return data.with(data.detailedRanges(), data.load(), view());
        }
        // The diagram has only the calls of the excerpt, so the counts come from the aggregates.
        TimeSeries series = Aggregates.of(run).series();
        Diagram.Load load = new Diagram.Load(
                series.slice(),
                diagram.nodes().stream()
                        .map(node -> counts(series, node.name()))
                        .toList(),
                null);
        return data.with(diagram.drawsAllCalls() ? focus.callRanges() : data.detailedRanges(), load, view());
    }

    private static List<List<Integer>> counts(TimeSeries series, String name) {
        return series.nodes().stream()
                .filter(node -> node.name().equals(name))
                .map(node -> List.of(node.served(), node.unavailable(), node.indeterminate()))
                .findFirst()
                .orElse(List.of(List.of(), List.of(), List.of()));
    }

    /** Returns a caption that says which part of a long run the diagram draws, or an empty string if it draws all. */
    public String extent() {
        return focus.describeExtent();
    }

    /**
     * Returns the time range that the diagram shows initially, from the cause to the violation, or null for the whole
     * run.
     */
    private @Nullable List<Long> view() {
        if (violation == null) {
            return null;
        }
        long from = cause == null ? Long.MAX_VALUE : cause.from();
        from = Math.min(from, suspectSnapshot.map(NodeEvent::time).orElse(from));
        long to = violation.offending().end();
        for (RecordedCall call : violation.calls()) {
            from = Math.min(from, call.start());
            to = Math.max(to, call.end());
        }
        long margin = Math.max(MIN_MARGIN_NANOS, (long) ((to - from) * MARGIN));
        return List.of(Math.max(0, from - margin), Math.min(diagram.end(), to + margin));
    }

    /** Returns the last snapshot that a replica in the minority installed before the violation. */
    private static Optional<NodeEvent> suspectSnapshot(RunRecord run, @Nullable ViolationCalls violation) {
        long time = violation == null ? -1 : violation.offending().end();
        return MinorityReplicas.of(run)
                .flatMap(minority -> run.events().stream()
                        .filter(event -> event.kind() == NodeEvent.Kind.SNAPSHOT_INSTALLED
                                && minority.nodes().contains(event.node())
                                && event.time() <= time)
                        .max(Comparator.comparingLong(NodeEvent::time)));
    }

    /** Returns the faults that affected a running node, and the suspect snapshot if that node installed it. */
    private List<Gap> disturbances(String node, long end) {
        List<Gap> faults =
                gaps(end, fault -> affectsOtherwise(fault, node), fault -> label(fault, describe(fault, node)));
        Optional<Gap> snapshot = suspectSnapshot
                .filter(event -> event.node().equals(node))
                .map(event -> new Gap(event.time(), Math.min(end, event.time() + MIN_MARGIN_NANOS), event.action()));
        return Stream.concat(faults.stream(), snapshot.stream()).toList();
    }

    private List<Gap> gaps(long end, Predicate<FaultPeriod> filter, Function<FaultPeriod, String> label) {
        return focus.faults().stream()
                .filter(fault -> fault.begun() != null)
                .filter(filter)
                .map(fault -> new Gap(fault.start(), fault.endOr(end), label.apply(fault)))
                .toList();
    }

    /**
     * Returns whether a fault belongs in a node's row, other than as downtime or a partition. A fault that targets no
     * node with a row, such as adding a member, belongs in every row.
     */
    private boolean affectsOtherwise(FaultPeriod fault, String node) {
        if (fault.down().contains(node)) {
            return false;
        }
        return fault.targets().contains(node)
                ? fault.cut().isEmpty()
                : run.info().nodes().stream()
                        .noneMatch(other ->
                                fault.targets().contains(other) || fault.down().contains(other));
    }

    private static String label(FaultPeriod fault, String description) {
        return description + (fault.verified() ? "" : " (not verified)");
    }

    /** Describes a fault, and a clock fault by the node's measured skew. */
    private static String describe(FaultPeriod fault, String node) {
        if (!fault.has(Effect.SKEWS_CLOCK)
                || !(fault.effect().measures().get(node) instanceof Long nanos)
                || nanos == 0) {
            return fault.name();
        }
        return (fault.variant().equals("monotonic-drift") ? "monotonic clock " : "clock ")
                + Formats.duration(Math.abs(nanos))
                + (nanos < 0 ? " behind" : " ahead");
    }

    private List<Call> calls(RunRecord run) {
        List<Call> calls = new ArrayList<>();
        for (RecordedCall call : RecordedCall.of(run.history())) {
            Operation invocation = call.invocation();
            String node = run.info().concurrency() == 0 && invocation.node() != null
                    ? invocation.node()
                    : run.info().nodeOf(invocation.process());
            Optional<RecordedCall> evidence = evidence(invocation.index());
            // A watch poll completes even if its node is down, so it would make the node look available.
            boolean relevant = evidence.isPresent() || call.kind() != OperationKind.BOOKKEEPING;
            if (invocation.time() >= 0 && !node.isEmpty() && call.attempted() && relevant) {
                calls.add(new Call(
                        node,
                        invocation.time(),
                        call.completion() == null ? -1 : call.completion().time(),
                        call.ending(),
                        label(call, evidence.orElse(call)),
                        evidence.map(this::part).orElse(Part.NONE)));
            }
        }
        return calls;
    }

    /**
     * Returns the call as it appears in the checker's evidence, where long responses are reduced to the relevant part.
     */
    private Optional<RecordedCall> evidence(long invocation) {
        return violation == null
                ? Optional.empty()
                : violation.calls().stream()
                        .filter(call -> call.invocation().index() == invocation)
                        .findFirst();
    }

    private String label(RecordedCall call, RecordedCall evidence) {
        return evidence.equals(call) || violation == null
                ? label(evidence)
                : AbbreviatedResponse.describe(evidence, call.completion(), violation.subject());
    }

    private String label(RecordedCall call) {
        Operation completion = call.completion();
        String text =
                completion != null && completion.value() instanceof Map<?, ?> response && response.containsKey("at")
                        ? revisionedLabel(call.invocation(), response)
                        : call.describe();
        return Texts.truncate(text, MAX_LABEL_LENGTH);
    }

    /** Describes a request to a store with revisions, such as etcd, and the relevant part of its response. */
    private String revisionedLabel(Operation invocation, Map<?, ?> response) {
        if (response.get("changes") instanceof List<?> changes) {
            Object revision =
                    violation == null ? null : violation.subject().revision().orElse(null);
            List<String> changesAtRevision = changes.stream()
                    .flatMap(change ->
                            change instanceof List<?> parts && parts.size() > 1 ? Stream.of(parts) : Stream.empty())
                    .filter(change -> Objects.equals(change.get(1), revision))
                    .map(change -> change.get(0) + (change.size() > 2 ? " = " + change.get(2) : " deleted"))
                    .toList();
            return changesAtRevision.isEmpty()
                    ? "changes up to revision " + response.get("at")
                    : "revision " + revision + ": " + String.join(", ", changesAtRevision);
        }
        String request = invocation.f();
        try {
            request = StoreRequest.of(invocation.f(), invocation.value()).toString();
        } catch (IllegalArgumentException other) {
            request += " " + OperationText.value(invocation.value()); // not a store request
        }
        String value = response.get("entries") instanceof List<?> entries
                        && entries.size() == 1
                        && entries.get(0) instanceof List<?> entry
                        && entry.size() > 2
                ? " → " + entry.get(2)
                : "";
        return "revision " + response.get("at") + ": " + request + value;
    }

    private Part part(RecordedCall evidence) {
        return violation != null
                        && violation.offending().invocation().index()
                                == evidence.invocation().index()
                ? Part.OFFENDING
                : Part.EVIDENCE;
    }
}
