package io.schism.checkers.spi.raft;

import io.schism.base.spi.text.Formats;
import io.schism.base.spi.text.TimeFormat;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftEvent.Bootstrapped;
import io.schism.checkers.raft.RaftEvent.Configured;
import io.schism.checkers.raft.RaftEvent.DataLost;
import io.schism.checkers.raft.RaftEvent.Delivered;
import io.schism.checkers.raft.RaftEvent.Gap;
import io.schism.checkers.raft.RaftEvent.HardState;
import io.schism.checkers.raft.RaftEvent.IoFailed;
import io.schism.checkers.raft.RaftEvent.PowerLost;
import io.schism.checkers.raft.RaftEvent.Sent;
import io.schism.checkers.raft.RaftEvent.Started;
import io.schism.checkers.raft.RaftEvent.Synced;
import io.schism.checkers.raft.RaftEvent.Written;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.LogEntry;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Draws a few Raft events with one lifeline per member and one row per event. */
public final class SequenceDiagram {
    private static final int TIME_WIDTH = 130;
    private static final int LANE_WIDTH = 130;
    private static final int CHARACTER_WIDTH = 7;
    private static final int ROW_HEIGHT = 32;

    private SequenceDiagram() {}

    /**
     * A message, or an event at one member if {@code from} equals {@code to}. The time is in nanoseconds.
     *
     * @param original the message as its sender wrote it, if the trace has that
     */
    public record Step(long time, String from, String to, String label, Optional<String> original) {
        /** Returns the step for a message, a write, a sync, a configuration, a start or a power failure. */
        public static Step of(RaftEvent event) {
            return switch (event) {
                case Sent sent -> message(event, "sent ", sent.message(), sent.original());
                case Delivered delivered -> message(event, "delivered ", delivered.message(), delivered.original());
                case Written write -> local(event, write.member(), "write " + content(write));
                case Synced sync -> local(event, sync.member(), "last sync");
                case Configured report -> {
                    Voters voters = new Voters(0, Set.copyOf(report.voters()), Set.copyOf(report.oldVoters()));
                    yield local(
                            event, report.member(), "applied " + report.applied() + ", voters " + voters.describe());
                }
                case Started start -> local(event, start.member(), "restart");
                case PowerLost loss -> local(event, loss.member(), "power failure");
                case Bootstrapped _, DataLost _, IoFailed _, Gap _ ->
                    throw new IllegalArgumentException("no rule cites " + event);
            };
        }

        private static Step local(RaftEvent event, String member, String label) {
            return new Step(event.time(), member, member, label, Optional.empty());
        }

        private static Step message(RaftEvent event, String verb, RaftMessage message, String original) {
            return new Step(
                    event.time(),
                    message.from(),
                    message.to(),
                    verb + SequenceDiagram.label(message),
                    Optional.of(original).filter(text -> !text.isEmpty()));
        }

        private static String content(Written write) {
            HardState state = Objects.requireNonNullElse(write.state(), new HardState(0, "", 0));
            return join(
                    range(write.entries()),
                    field("term", state.term()),
                    state.vote().isEmpty() ? "" : "vote " + state.vote(),
                    field("commit", state.commit()),
                    field("snapshot", write.snapshot()));
        }

        private static String range(List<LogEntry> entries) {
            if (entries.isEmpty()) {
                return "";
            }
            LogEntry last = entries.getLast();
            return (entries.size() == 1 ? "entry " : "entries " + entries.get(0).index() + " to ") + last.index()
                    + " of term " + last.term();
        }

        private static String field(String name, long value) {
            return value == 0 ? "" : name + " " + value;
        }

        private static String join(String... fields) {
            return Stream.of(fields).filter(field -> !field.isEmpty()).collect(Collectors.joining(", "));
        }

        /** Events before the history, and those of a trace without a clock, have the time 0. */
        private String timestamp(TimeFormat times) {
            return time > 0 ? times.moment(time) : "";
        }

        /** Returns the step as one line of text. */
        public String describe(TimeFormat times) {
            return timestamp(times) + "  " + (from.equals(to) ? from : from + " -> " + to) + "  " + label
                    + original.map(text -> "  " + text).orElse("");
        }
    }

    /** Returns the type and the main fields of a message, such as {@code vote: term 5, index 90, log term 4}. */
    static String label(RaftMessage message) {
        boolean empty = message.entries().isEmpty();
        String refusal = message.type() == RaftMessage.MessageType.HEARTBEAT ? "resigns" : "rejected";
        String fields = Step.join(
                message.rejected() ? refusal : "",
                Step.field("term", message.term()),
                empty ? Step.field("index", message.index()) : Step.range(message.entries()),
                empty ? Step.field("log term", message.logTerm()) : "",
                Step.field("commit", message.commit()));
        return message.type().id() + (fields.isEmpty() ? "" : ": " + fields);
    }

    /** Returns a standalone SVG image that highlights the last step. */
    public static String svg(List<Step> steps, TimeFormat times) {
        List<String> members = steps.stream()
                .flatMap(step -> Stream.of(step.from(), step.to()))
                .distinct()
                .sorted()
                .toList();
        int labelX = TIME_WIDTH + members.size() * LANE_WIDTH - LANE_WIDTH / 2;
        int width = labelX
                + 20
                + CHARACTER_WIDTH
                        * steps.stream()
                                .mapToInt(step -> step.label().length())
                                .max()
                                .orElse(0);
        int height = (steps.size() + 2) * ROW_HEIGHT;
        StringBuilder svg = new StringBuilder("""
                <svg xmlns="http://www.w3.org/2000/svg" width="%1$s" height="%2$s" viewBox="0 0 %1$s %2$s" \
                font-family="sans-serif" font-size="13"><rect width="%1$s" height="%2$s" fill="#fff"/>
                """.formatted(width, height));
        for (int lane = 0; lane < members.size(); lane++) {
            svg.append("""
                    <text x="%1$s" y="24" text-anchor="middle" font-weight="bold">%2$s</text>\
                    <path d="M%1$s 34V%3$s" stroke="#bbb"/>
                    """.formatted(TIME_WIDTH + lane * LANE_WIDTH, Formats.xml(members.get(lane)), height - 12));
        }
        for (int row = 0; row < steps.size(); row++) {
            Step step = steps.get(row);
            int from = TIME_WIDTH + members.indexOf(step.from()) * LANE_WIDTH;
            int to = TIME_WIDTH + members.indexOf(step.to()) * LANE_WIDTH;
            String shape = from == to
                    ? "M%s -5h10v10h-10z".formatted(from - 5)
                    : "M%1$s 0H%2$sM%2$s 0l%3$s -4v8z".formatted(from, to, from < to ? -9 : 9);
            svg.append("""
                    <g transform="translate(0 %1$s)" fill="%2$s"><text x="10" y="4">%3$s</text>\
                    <path d="%4$s" stroke="%2$s"/><text x="%5$s" y="4">%6$s</text></g>
                    """.formatted(
                            (row + 2) * ROW_HEIGHT - 6,
                            row == steps.size() - 1 ? "#b3261e" : "#222",
                            step.timestamp(times),
                            shape,
                            labelX,
                            Formats.xml(step.label())));
        }
        return svg.append("</svg>").toString();
    }
}
