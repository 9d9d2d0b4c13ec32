package io.schism.results.spi.report;

import io.schism.base.spi.text.Formats;
import io.schism.base.spi.text.Texts;
import io.schism.base.spi.text.TimeFormat;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.history.History;
import io.schism.checkers.linear.Linearizable;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.results.internal.text.OperationText;
import io.schism.results.internal.timeline.EvidenceCalls;
import io.schism.results.internal.timeline.Linearizations;
import io.schism.results.internal.timeline.Timeline;
import io.schism.results.spi.page.Page;
import io.schism.results.spi.run.RecordedCall;
import io.schism.results.spi.run.RunInfo;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The template model for one piece of evidence. Components that do not apply are empty.
 *
 * @param anchor the element id in the page
 * @param collapsed whether the section is collapsed, because an earlier one is from the same checker
 * @param checker the checker that found the violation
 * @param title the anomaly's name
 * @param message the violation in one sentence, without the anomaly's name
 * @param explanation the full explanation, if it adds to the message
 * @param details the checker's other details
 * @param diagram the checker's own diagram
 * @param timeline the timeline of the operations involved
 * @param calls the table of those operations
 * @param surroundings the timeline of the surrounding operations
 * @param moment the time of the violation in nanoseconds since the start of the run, or -1 if unknown
 */
record EvidenceSection(
        String anchor,
        boolean collapsed,
        String checker,
        String title,
        String message,
        String explanation,
        DetailTree details,
        CheckerDiagram diagram,
        CaptionedTimeline timeline,
        CallTable calls,
        CaptionedTimeline surroundings,
        long moment) {
    private static final int MAX_CALLS = 300;
    private static final int MAX_EXPLANATION_LENGTH = 20_000;
    private static final int MAX_LISTED_INDICES = 12;
    private static final int MAX_STATES = 4;

    /** The number of lanes that surrounding operations may add. A workload may have hundreds of clients. */
    private static final int MAX_SURROUNDING_LANES = 20;

    /** An image as a data URI, or the reason why it is not shown. */
    record CheckerDiagram(String image, String error) {}

    /** A timeline, whose id is empty if it has nothing to draw. */
    record CaptionedTimeline(String id, String caption) {}

    /** The listed operations, the number of the others, and their indices in the history. */
    record CallTable(List<Tables.Call> rows, String omitted, String indices) {}

    /** Returns whether the checker reported other details. */
    boolean hasDetails() {
        return details.object();
    }

    /** Returns whether the details merely repeat the message and the timeline, and can be collapsed. */
    boolean redundantDetails() {
        return details.branches().stream().noneMatch(branch -> branch.tree().table());
    }

    /**
     * Returns whether the evidence includes operations. It has none if it comes from a source other than the history,
     * such as node status responses.
     */
    boolean hasOperations() {
        return !calls.rows().isEmpty();
    }

    /** The run that the evidence belongs to, and the maximum number of surrounding operations to show. */
    public record Context(
            History history,
            List<FaultPeriod> faults,
            @Nullable RunInfo info,
            int maxSurroundingCalls) {
        TimeFormat times() {
            return info == null ? TimeFormat.SECONDS : info.timeFormat();
        }
    }

    /** Creates the section and adds the data of its timelines to {@code drawings}, keyed by timeline id. */
    static EvidenceSection of(
            int number,
            boolean collapsed,
            CheckResult checker,
            Evidence evidence,
            Context context,
            Map<String, Timeline> drawings) {
        List<RecordedCall> calls = RecordedCall.of(evidence.operations(), context.history());
        List<RecordedCall> drawn = calls.subList(Math.max(0, calls.size() - MAX_CALLS), calls.size());
        Linearizations orders = Linearizations.of(evidence);
        Map<Long, String> names = names(evidence);
        List<RecordedCall> core = EvidenceCalls.core(calls, names.keySet());
        Set<Long> marked = RecordedCall.indices(core);
        long offending = core.isEmpty()
                ? -1
                : EvidenceCalls.offending(core, evidence).invocation().index();
        String timeline = put(
                "evidence-" + number,
                Timeline.of(drawn, Set.of(), names, orders, context.faults(), context.info(), offending),
                drawings);
        Optional<String> key = keyInValues(evidence, core);
        List<RecordedCall> around = surroundings(core, key, context);
        boolean more = around.size() > drawn.size();
        String surroundings = more
                ? put(
                        "around-" + number,
                        Timeline.of(
                                around,
                                marked,
                                names,
                                orders.withoutPaths(),
                                context.faults(),
                                context.info(),
                                offending),
                        drawings)
                : "";
        String svg = evidence.drawing();
        String image = svg == null ? "" : Page.image(svg).orElse("");
        return new EvidenceSection(
                "evidence-section-" + number,
                collapsed,
                checker.checker(),
                (evidence.anomaly().systemFailure().isPresent() ? "System failure: " : "") + evidence.label(),
                withoutTitle(evidence),
                explanation(evidence),
                DetailTree.of(details(evidence), context.times()),
                new CheckerDiagram(
                        image,
                        svg != null && image.isEmpty()
                                ? "The diagram is too large for this page; see verdict.json."
                                : ""),
                new CaptionedTimeline(timeline, timelineCaption(evidence, calls.size(), drawn.size())),
                new CallTable(
                        drawn.stream()
                                .map(call -> Tables.Call.of(call, context.times()))
                                .toList(),
                        drawn.size() < calls.size() ? Formats.count(calls.size() - drawn.size(), "more operation") : "",
                        indices(calls)),
                new CaptionedTimeline(surroundings, surroundingsCaption(core, key, around)),
                evidence.time().orElse(-1));
    }

    /** Returns the key of the violation if the operations have no key of their own, as in the store workload. */
    private static Optional<String> keyInValues(Evidence evidence, List<RecordedCall> calls) {
        return evidence.subject().key().orElse(null) instanceof String key
                        && calls.stream().allMatch(call -> call.invocation().key() == null)
                ? Optional.of(key)
                : Optional.empty();
    }

    /** Returns as many surrounding calls as fit in a readable number of lanes. */
    private static List<RecordedCall> surroundings(List<RecordedCall> core, Optional<String> key, Context context) {
        RunInfo info = context.info();
        for (int limit = context.maxSurroundingCalls(); ; limit = limit * 2 / 3) {
            List<RecordedCall> around = key.isPresent()
                    ? EvidenceCalls.aroundKey(core, key.get(), context.history(), limit)
                    : EvidenceCalls.around(core, context.history(), limit);
            if (info == null || Timeline.lanes(around, info) <= core.size() + MAX_SURROUNDING_LANES) {
                return around;
            }
        }
    }

    /** Returns the names (T1, T2, …) that the explanation uses for the transactions of a cycle. */
    private static Map<Long, String> names(Evidence evidence) {
        Map<Long, String> names = new LinkedHashMap<>();
        EvidenceCalls.transactions(evidence).forEach(index -> names.put(index, "T" + (names.size() + 1)));
        return names;
    }

    private static String put(String id, Timeline timeline, Map<String, Timeline> drawings) {
        if (timeline.bars().isEmpty()) {
            return "";
        }
        drawings.put(id, timeline);
        return id;
    }

    /** Returns the details that the timelines do not show. */
    private static Map<String, @Nullable Object> details(Evidence evidence) {
        Map<String, @Nullable Object> details = new LinkedHashMap<>(evidence.details());
        details.keySet()
                .removeAll(List.of(
                        "anomalyLabel",
                        "paths",
                        "failing",
                        "failingInvocation",
                        "operations",
                        "operationsBefore",
                        "confirmed",
                        "transactions",
                        "errors",
                        "log"));
        if (details.get("lastState") instanceof List<?> states && states.size() > MAX_STATES) {
            List<Object> shown = new ArrayList<>(states.subList(0, MAX_STATES));
            shown.add("and " + (states.size() - MAX_STATES) + " more");
            details.put("lastState", shown);
        }
        if (details.get("key") == null) {
            details.remove("key");
        }
        return details;
    }

    /** Returns the message without a leading anomaly name that would repeat the section's title. */
    private static String withoutTitle(Evidence evidence) {
        String message = evidence.message();
        String prefix = evidence.label() + ": ";
        return message.startsWith(prefix) ? message.substring(prefix.length()) : message;
    }

    private static String explanation(Evidence evidence) {
        String text = evidence.explanation().strip();
        if (text.equals(evidence.message().strip())) {
            return "";
        }
        return text.length() <= MAX_EXPLANATION_LENGTH ? text : Texts.head(text, MAX_EXPLANATION_LENGTH) + "\n…";
    }

    private static String timelineCaption(Evidence evidence, int calls, int drawn) {
        String truncationNote = drawn < calls ? " The last " + drawn + " are drawn." : "";
        Linearizable.Proof proof = evidence.details(Linearizable.Proof.class).orElse(null);
        if (proof == null) {
            return Formats.count(calls, "operation") + (calls == 1 ? " is" : " are") + " involved." + truncationNote;
        }
        return "Counterexample: " + Formats.count(calls) + " of " + Formats.count(proof.operationsBefore(), "operation")
                + " up to the violation. This subset is invalid on its own." + truncationNote
                + (proof.confirmed() ? " A second, simpler search confirms the violation." : "");
    }

    private static String surroundingsCaption(
            List<RecordedCall> calls, Optional<String> named, List<RecordedCall> around) {
        String keys = Stream.concat(
                        named.stream(),
                        calls.stream().map(call -> call.invocation().key()))
                .filter(key -> key != null)
                .map(OperationText::value)
                .distinct()
                .limit(5)
                .collect(Collectors.joining(", "));
        return "The " + Formats.count(around.size()) + " nearest operations" + (keys.isEmpty() ? "" : " on key " + keys)
                + "; the evidence is marked.";
    }

    private static String indices(List<RecordedCall> calls) {
        List<String> indices = new ArrayList<>();
        for (RecordedCall call : calls) {
            indices.add(String.valueOf(call.invocation().index()));
            if (call.completion() != null) {
                indices.add(String.valueOf(call.completion().index()));
            }
        }
        boolean all = indices.size() <= MAX_LISTED_INDICES;
        return String.join(", ", all ? indices : indices.subList(0, MAX_LISTED_INDICES)) + (all ? "" : ", …");
    }
}
