package io.schism.results.internal.report;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.checkers.spi.raft.RaftTraceReader;
import io.schism.results.RunRecord;
import io.schism.results.internal.cluster.RunDiagram;
import io.schism.results.spi.replay.RaftReplay;
import io.schism.results.spi.replay.ReplayRecorder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Collects the Raft events that led up to a run's violation, from its stored trace. */
public final class ViolationReplay implements Consumer<RaftEvent> {
    private static final int STEPS = 500;

    private final ReplayRecorder recorder = new ReplayRecorder(STEPS);
    private final long violation;
    private boolean passed;

    private ViolationReplay(long violation) {
        this.violation = violation;
    }

    /** Returns the last steps before the violation; empty if there is none, or if the trace ends before it. */
    public static Optional<RaftReplay> of(RunRecord run, Path directory) {
        Optional<Path> trace = Stream.of(RaftTraceReader.COMPRESSED_FILE, RaftTraceReader.FILE)
                .map(directory::resolve)
                .filter(Files::isRegularFile)
                .findFirst();
        OptionalLong time = violationTime(run);
        if (trace.isEmpty() || time.isEmpty()) {
            return Optional.empty();
        }
        ViolationReplay events = new ViolationReplay(time.getAsLong());
        RaftTraceReader.read(trace.get(), events);
        return Optional.of(events.recorder.replay().with(run.faults(), run.roles()))
                .filter(replay ->
                        !replay.steps().isEmpty() && events.recorder.gap().isEmpty());
    }

    /** Returns the time of what failed the run, or else of a broken rule that is no known deviation. */
    private static OptionalLong violationTime(RunRecord run) {
        CheckResult result = run.result();
        OptionalLong failure = result != null && result.verdict() == Verdict.INVALID
                ? RunDiagram.violationTime(run)
                : OptionalLong.empty();
        return failure.isPresent()
                ? failure
                : Headline.checkers(result).stream()
                        .flatMap(checker -> checker.details(ProtocolReport.class).stream())
                        .flatMap(report -> report.findings().stream())
                        .filter(finding -> !finding.excused())
                        .mapToLong(ProtocolReport.Finding::time)
                        .min();
    }

    @Override
    public void accept(RaftEvent event) {
        // The times of disk events are estimates, so only a message marks the end.
        passed |= event instanceof RaftEvent.Sent && event.time() > violation;
        // In lock-step, a message from a node to itself stands for a client's read. It has no link to be drawn on.
        boolean toItself = event instanceof RaftEvent.Sent sent
                && sent.message().from().equals(sent.message().to());
        if (!passed && !toItself && event.time() <= violation) {
            recorder.accept(event);
        }
    }
}
