package io.schism.learn.internal.lessons;

import io.schism.checkers.history.Operation;
import io.schism.learn.internal.lessons.Counterexample.EventTime;
import io.schism.learn.internal.lessons.Phrases.Phrase;
import io.schism.results.spi.cluster.Diagram;
import io.schism.results.spi.run.RecordedCall;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.viewer.ViewerRecording;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What the viewer shows of an experiment in real time: its roles and faults, and of its calls only those that the
 * lesson speaks of. The others are counted. Immutable.
 *
 * @param software the servers that ran; empty for a hand-written history
 */
public record Illustration(String software, ViewerRecording recording) {
    private static final long NANOS_PER_MICRO = 1_000;

    /** Illustrates a run. A line that has the time of a call's request or response speaks of it. */
    static Illustration ofRun(RunRecord run, List<Phrase> lines, boolean violation) {
        List<RecordedCall> all = RecordedCall.of(run.history());
        List<RecordedCall> spoken = lines.stream()
                .flatMap(line -> line.arguments().get(0) instanceof EventTime at
                        ? callAt(all, at.nanos()).stream()
                        : Stream.empty())
                .toList();
        if (violation && spoken.isEmpty()) {
            // The checker's own words go with its own evidence.
            return new Illustration(
                    run.info().software(),
                    ViewerRecording.of(
                            run,
                            run.activity().end(),
                            ViewerRecording.Trace.NONE,
                            ViewerRecording.Note.ofViolation(run).stream().toList()));
        }
        return of(run, spoken, violation);
    }

    /** Illustrates some calls of a run. In a violation, the last one is the offending call. */
    static Illustration of(RunRecord run, List<RecordedCall> calls, boolean violation) {
        ViewerRecording whole = ViewerRecording.of(run, run.activity().end(), ViewerRecording.Trace.NONE, List.of());
        Diagram.Data timeline = whole.timeline();
        return new Illustration(
                run.info().software(),
                whole.with(new Diagram.Data(
                        timeline.end(),
                        timeline.nodes(),
                        timeline.partitions(),
                        timeline.outcomes(),
                        List.of(),
                        encode(calls, run.info(), violation),
                        List.of(),
                        timeline.load(),
                        null)));
    }

    private static Optional<RecordedCall> callAt(List<RecordedCall> calls, long time) {
        return calls.stream()
                .filter(call -> call.start() == time || call.end() == time)
                .findFirst();
    }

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
                    label(call),
                    (offending ? Diagram.Part.OFFENDING : Diagram.Part.EVIDENCE).ordinal(),
                    call.invocation().process()));
        }
        return encoded;
    }

    /** Describes a call as the lesson's sentences do: by the version in its response, if there is one. */
    private static String label(RecordedCall call) {
        long version = Counterexample.version(call);
        return version < 0
                ? call.describe()
                : (call.invocation().f().equals("read") ? "read" : "write") + " → v" + version;
    }
}
