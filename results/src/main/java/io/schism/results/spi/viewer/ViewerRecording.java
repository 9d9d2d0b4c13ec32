package io.schism.results.spi.viewer;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.Effect;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.results.spi.cluster.DetailWindow;
import io.schism.results.spi.cluster.Diagram;
import io.schism.results.spi.cluster.RunDiagram;
import io.schism.results.spi.cluster.ViolationCalls;
import io.schism.results.spi.run.RunRecord;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.fasterxml.jackson.annotation.JsonInclude;

/**
 * A run as {@code viewer.js} steps through it, in a report, on the live page and in a lesson. Times are nanoseconds
 * since the start of the run. Immutable.
 *
 * @param timeline the nodes, their roles and the client calls
 * @param lockStep whether a time in whole seconds is the number of a step of a schedule
 */
public record ViewerRecording(
        Diagram.Data timeline, List<Fault> faults, Trace trace, List<Note> notes, boolean lockStep) {
    /** Returns the recording of a run up to {@code end}. */
    public static ViewerRecording of(RunRecord run, long end, Trace trace, List<Note> notes) {
        return new ViewerRecording(
                Diagram.of(run, end),
                DetailWindow.of(run).faults().stream()
                        .filter(fault -> fault.begun() != null)
                        .map(Fault::of)
                        .toList(),
                trace,
                notes,
                run.info().inLockStep());
    }

    /** Returns a copy with another timeline. */
    public ViewerRecording with(Diagram.Data newTimeline) {
        return new ViewerRecording(newTimeline, faults, trace, notes, lockStep);
    }

    /**
     * A stretch of a Raft trace. The times of its steps increase.
     *
     * @param members the state of each member before the first step
     * @param cut whether the run had later events, which are missing
     */
    public record Trace(List<Member> members, List<Step> steps, boolean cut) {
        /** The trace of a run whose messages are not known. */
        public static final Trace NONE = new Trace(List.of(), List.of(), false);
    }

    /**
     * A sentence about one moment. It may contain text from the system under test.
     *
     * @param kind one of the constants of this type
     * @param node the node that it concerns, or an empty string
     * @param details a second sentence, or an empty string
     */
    public record Note(long time, String kind, String node, String text, String details) {
        /** The violation, at which the viewer opens. */
        public static final String VIOLATION = "violation";

        /** What the node has logged. */
        public static final String LOGGED = "logged";

        /** A step of a schedule, as its file has it. */
        public static final String STEP = "step";

        /** Returns what failed the run, or else a broken rule that no known bug explains. */
        public static Optional<Note> ofViolation(RunRecord run) {
            CheckResult result = run.result();
            if (result != null && result.verdict() == Verdict.INVALID) {
                Optional<Evidence> evidence = ViolationCalls.of(run)
                        .map(ViolationCalls::evidence)
                        .or(() -> result.allEvidence().findFirst());
                return RunDiagram.violationTime(run).stream()
                        .mapToObj(time -> new Note(
                                time,
                                VIOLATION,
                                "",
                                evidence.map(Evidence::message).orElse(result.reason()),
                                run.cause() == null ? "" : run.cause().description()))
                        .findFirst();
            }
            return Stream.ofNullable(result)
                    .flatMap(all -> Stream.concat(Stream.of(all), all.parts().stream()))
                    .flatMap(checker -> checker.details(ProtocolReport.class).stream())
                    .flatMap(report -> report.findings().stream())
                    .filter(finding -> !finding.excused())
                    .map(finding -> new Note(
                            finding.time(),
                            VIOLATION,
                            "",
                            finding.describe(run.info().timeFormat()),
                            finding.statement()))
                    .findFirst();
        }
    }

    /**
     * What the events so far show of a member.
     *
     * @param role {@code follower}, {@code pre-candidate}, {@code candidate} or {@code leader}
     * @param vote whom it voted for in this term, or an empty string
     * @param votes who voted for it in this term
     * @param synced the last index that it has synced, or null if its disk is not observed
     * @param value its own copy of the register of the live page, or null if that is unknown
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Member(
            String name,
            String role,
            long term,
            String vote,
            List<String> votes,
            long commit,
            TermLog log,
            @Nullable Long synced,
            @Nullable String value) {
        /** Returns the index of the last entry in its log, or 0. */
        public long lastIndex() {
            return log.last();
        }

        /** Returns the term of an entry in its log, or 0 if it is unknown or there is no such entry. */
        public long termAt(long index) {
            return log.termAt(index);
        }

        Member withValue(String newValue) {
            return new Member(name, role, term, vote, votes, commit, log, synced, newValue);
        }
    }

    /**
     * One event.
     *
     * @param number its position in the whole trace
     * @param event {@code sent}, {@code delivered}, {@code written}, {@code synced}, {@code started},
     *     {@code power-lost}, {@code data-lost} or {@code applied}
     * @param state the member afterwards, or null if it has not changed
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Step(
            long number,
            long time,
            String event,
            String member,
            @Nullable Message message,
            @Nullable Member state) {}

    /**
     * A {@link RaftMessage} without its payload. An append without entries counts as a heartbeat.
     *
     * @param id the number of the step that sent it
     * @param original the message as its sender wrote it, or null
     */
    @JsonInclude(JsonInclude.Include.NON_DEFAULT)
    public record Message(
            long id,
            String type,
            String from,
            String to,
            long term,
            long index,
            long logTerm,
            long commit,
            boolean rejected,
            int entries,
            @Nullable String original) {
        /** Returns a message without its payload. */
        public static Message of(long id, RaftMessage message) {
            return of(id, message, "");
        }

        static Message of(long id, RaftMessage message, String original) {
            boolean empty =
                    message.type() == MessageType.APPEND && message.entries().isEmpty();
            return new Message(
                    id,
                    (empty ? MessageType.HEARTBEAT : message.type()).id(),
                    message.from(),
                    message.to(),
                    message.term(),
                    message.index(),
                    message.logTerm(),
                    message.commit(),
                    message.rejected(),
                    message.entries().size(),
                    original.isEmpty() ? null : original);
        }
    }

    /** The part of a {@link FaultPeriod} that the diagram draws. {@code healed} is null while it is active. */
    public record Fault(
            String family,
            List<Effect> effects,
            String name,
            List<String> targets,
            long begun,
            @Nullable Long healed,
            List<String> down,
            List<List<String>> cut,
            List<String> impaired) {
        static Fault of(FaultPeriod fault) {
            return new Fault(
                    fault.family(),
                    fault.effects(),
                    fault.name(),
                    fault.targets(),
                    fault.start(),
                    fault.healed(),
                    fault.down(),
                    fault.cut(),
                    fault.cut().isEmpty() && fault.effect().measures().get("links") instanceof List<?> links
                            ? links.stream().map(String::valueOf).toList()
                            : List.of());
        }
    }
}
