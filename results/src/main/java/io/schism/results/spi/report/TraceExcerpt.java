package io.schism.results.spi.report;

import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.checkers.spi.raft.RaftChecker;
import io.schism.checkers.spi.raft.RaftTraceReader;
import io.schism.results.RoleChange;
import io.schism.results.spi.ApplicationEvents;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.viewer.ViewerRecorder;
import io.schism.results.spi.viewer.ViewerRecording;
import io.schism.results.spi.viewer.ViewerRecording.Note;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Selects the part of a stored Raft trace that a report's viewer shows: all of a short trace, and otherwise the events
 * around the violation or, without one, around the first election under a fault.
 */
final class TraceExcerpt implements Consumer<RaftEvent> {
    private static final int STEPS = 1_500;
    private static final int STEPS_AFTER_FOCUS = 300;

    private final ViewerRecorder recorder = new ViewerRecorder(STEPS);
    private long focus;
    private int afterFocus;
    private boolean cut;

    /** Finds the event that breaks a rule in a trace without times; null if that is not needed, or done. */
    private @Nullable RaftChecker locator;

    /** Ends the reading of a trace, which may be long. The reader reports it as a gap. */
    private static final class EnoughException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private TraceExcerpt(long focus, boolean untimed) {
        this.focus = untimed ? Long.MAX_VALUE : focus;
        this.locator = untimed ? new RaftChecker() : null;
    }

    /** Returns what the viewer shows of a run, with the messages of the trace in its directory, if it has one. */
    static ViewerRecording of(RunRecord run, Optional<Path> directory) {
        Optional<Note> violation = Note.ofViolation(run);
        boolean untimed = violation.filter(note -> note.time() == 0).isPresent();
        TraceExcerpt excerpt = new TraceExcerpt(violation.map(Note::time).orElseGet(() -> election(run)), untimed);
        directory.stream()
                .flatMap(path -> Stream.of(RaftTraceReader.COMPRESSED_FILE, RaftTraceReader.FILE)
                        .map(path::resolve))
                .filter(Files::isRegularFile)
                .findFirst()
                .ifPresent(trace -> RaftTraceReader.read(trace, excerpt));
        List<Note> notes = new ArrayList<>();
        long located = excerpt.locator == null ? excerpt.focus : 0;
        violation.ifPresent(note -> notes.add(new Note(located, Note.VIOLATION, "", note.text(), note.details())));
        run.events().forEach(event -> notes.add(new Note(event.time(), Note.LOGGED, event.node(), event.action(), "")));
        ApplicationEvents.of(run).events().stream()
                .filter(event -> !event.isFault())
                .forEach(event ->
                        notes.add(new Note(event.timeNanos(), Note.LOGGED, event.instance(), event.text(), "")));
        ViewerRecording.Trace trace = excerpt.recorder.trace();
        return ViewerRecording.of(
                run,
                Presentation.of(run).endOfAxis(excerpt.recorder.time()),
                new ViewerRecording.Trace(trace.members(), trace.steps(), trace.cut() || excerpt.cut),
                notes);
    }

    private static long election(RunRecord run) {
        long firstFault =
                run.faults().stream().mapToLong(FaultPeriod::start).min().orElse(Long.MAX_VALUE);
        return run.roles().stream()
                .filter(change -> change.role() == RoleChange.Role.LEADER && change.time() > firstFault)
                .mapToLong(RoleChange::time)
                .findFirst()
                .orElse(0);
    }

    @Override
    public void accept(RaftEvent event) {
        if (cut) {
            return;
        }
        // The times of disk events are estimates, so only a message shows that the focus has passed.
        afterFocus += afterFocus > 0 || (event instanceof RaftEvent.Sent && event.time() > focus) ? 1 : 0;
        if (afterFocus > STEPS_AFTER_FOCUS && recorder.isFull()) {
            cut = true;
            throw new EnoughException();
        }
        recorder.accept(event);
        if (locator != null) {
            locator.accept(event);
            if (locator.report().findings().stream().anyMatch(finding -> !finding.excused())) {
                locator = null;
                focus = recorder.time();
                afterFocus = 1;
            }
        }
    }
}
