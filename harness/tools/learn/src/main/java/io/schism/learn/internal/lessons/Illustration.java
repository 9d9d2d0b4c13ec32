package io.schism.learn.internal.lessons;

import io.schism.checkers.history.Operation;
import io.schism.learn.internal.lessons.Counterexample.EventTime;
import io.schism.learn.internal.lessons.Phrases.Phrase;
import io.schism.learn.internal.play.Frame;
import io.schism.results.RecordedCall;
import io.schism.results.RunInfo;
import io.schism.results.RunRecord;
import io.schism.results.spi.cluster.Diagram;
import io.schism.results.spi.replay.RaftReplay;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Draws an experiment on the live page. The work is done on demand, because the terminal does not need it. */
public final class Illustration {
    private static final long NANOS_PER_MICRO = 1_000;

    private final Supplier<Drawing> drawing;

    /**
     * The data for {@code live.js}.
     *
     * @param timeline the data of the cluster timeline, or null if the experiment has no times
     * @param calls the calls that the lesson speaks of, in the timeline's format
     * @param lines one moment for each line of the result, and at least one
     * @param replay the Raft events, or null if the lesson is not about them
     * @param entryNames the letters by which the lesson calls log entries, by {@code index/term}
     */
    record Drawing(
            Diagram.@Nullable Data timeline,
            List<List<Object>> calls,
            List<Moment> lines,
            @Nullable RaftReplay replay,
            Map<String, String> entryNames) {
        Drawing(Diagram.@Nullable Data timeline, List<List<Object>> calls, List<Moment> lines) {
            this(timeline, calls, lines, null, Map.of());
        }
    }

    /**
     * What the page shows for one line.
     *
     * @param frame the cluster at that moment, or null if there is no cluster
     * @param time when it happened, in nanoseconds since the start; null if the line has no time
     * @param call whether the line speaks of one of the calls
     */
    record Moment(@Nullable Frame frame, @Nullable Long time, boolean call) {}

    private Illustration(Supplier<Drawing> drawing) {
        this.drawing = drawing;
    }

    Drawing draw() {
        return drawing.get();
    }

    /** Returns a copy with the run's Raft events, in which some entries have a name. */
    Illustration with(RaftReplay replay, Map<String, String> entryNames) {
        return new Illustration(() -> {
            Drawing plain = draw();
            return new Drawing(plain.timeline(), plain.calls(), plain.lines(), replay, entryNames);
        });
    }

    /** Illustrates a run. A line that has the time of a call's request or response speaks of it. */
    static Illustration ofRun(RunRecord run, List<Phrase> lines, boolean violation) {
        return new Illustration(() -> {
            long end = run.activity().end();
            List<RecordedCall> all = RecordedCall.of(run.history());
            List<RecordedCall> spoken = new ArrayList<>();
            List<Moment> moments = new ArrayList<>();
            for (Phrase line : lines) {
                Long time = line.arguments().get(0) instanceof EventTime at ? at.nanos() : null;
                Optional<RecordedCall> call = time == null ? Optional.empty() : callAt(all, time);
                call.ifPresent(spoken::add);
                moments.add(new Moment(Frame.of(run, time == null ? end : time), time, call.isPresent()));
            }
            if (moments.isEmpty()) {
                moments.add(new Moment(Frame.of(run, end), null, false));
            }
            return new Drawing(Diagram.of(run, end), encode(spoken, run.info(), violation), moments);
        });
    }

    /** Illustrates a history without a cluster, in which each client has a row of its own. */
    static Illustration ofHistory(RunRecord run, long end, boolean violation) {
        return new Illustration(() -> new Drawing(
                Diagram.of(run, end),
                encode(RecordedCall.of(run.history()), run.info(), violation),
                List.of(new Moment(null, null, false))));
    }

    /** Returns the parameters of a run that never happened, with one client per node. */
    static RunInfo imaginaryRun(List<String> nodes) {
        return new RunInfo(
                "", "", "", nodes, nodes.size(), 0, Instant.EPOCH, null, null, List.of(), Map.of(), Map.of());
    }

    private static Optional<RecordedCall> callAt(List<RecordedCall> calls, long time) {
        return calls.stream()
                .filter(call -> call.start() == time
                        || (call.completion() != null && call.completion().time() == time))
                .findFirst();
    }

    /** Encodes calls as evidence. In a violation, the last one is the offending call. */
    private static List<List<Object>> encode(List<RecordedCall> calls, RunInfo info, boolean violation) {
        List<List<Object>> encoded = new ArrayList<>();
        for (RecordedCall call : calls) {
            Operation completion = call.completion();
            boolean offending = violation && encoded.size() == calls.size() - 1;
            encoded.add(List.of(
                    info.nodes().indexOf(info.nodeOf(call.invocation().process())),
                    call.start() / NANOS_PER_MICRO,
                    completion == null ? -1 : completion.time() / NANOS_PER_MICRO,
                    call.ending().ordinal(),
                    call.describe(),
                    (offending ? Diagram.Part.OFFENDING : Diagram.Part.EVIDENCE).ordinal()));
        }
        return encoded;
    }
}
