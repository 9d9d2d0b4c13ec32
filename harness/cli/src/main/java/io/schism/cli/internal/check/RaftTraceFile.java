package io.schism.cli.internal.check;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Verdict;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.RecordedHistory;
import io.schism.checkers.spi.raft.ProtocolMode;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.checkers.spi.raft.RaftTraceReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A trace of Raft events, which is checked without a history. */
record RaftTraceFile(Path path) implements CheckSource {
    /** Returns whether the path has the name of a trace. */
    static boolean at(Path path) {
        String name = "." + path.getFileName();
        return name.endsWith("." + RaftTraceReader.FILE) || name.endsWith("." + RaftTraceReader.COMPRESSED_FILE);
    }

    /**
     * Checks a run's trace again if the result is that of its protocol. The run may have checked more than it stored, so
     * the original result stands unless the trace is complete or newly fails.
     */
    static CheckResult recheck(Path run, CheckResult original) {
        Optional<ProtocolReport> before = original.details(ProtocolReport.class);
        Optional<Path> trace = Stream.of(RaftTraceReader.COMPRESSED_FILE, RaftTraceReader.FILE)
                .map(run::resolve)
                .filter(Files::exists)
                .findFirst();
        if (before.isEmpty() || trace.isEmpty()) {
            return original;
        }
        ProtocolReport now = RaftTraceReader.check(trace.get());
        CheckResult result = now.result(ProtocolReport.modeOf(original));
        boolean complete = now.messages() >= before.get().messages();
        return complete || (result.verdict() == Verdict.INVALID && original.verdict() != Verdict.INVALID)
                ? result
                : original;
    }

    @Override
    public Optional<CheckResult> resultWithoutHistory() {
        return Optional.of(RaftTraceReader.check(path).result(ProtocolMode.ENFORCE));
    }

    @Override
    public List<RecordedHistory> read() {
        return List.of();
    }

    @Override
    public Optional<Checker> defaultChecker(CheckerOptions checkerOptions) {
        return Optional.empty();
    }
}
