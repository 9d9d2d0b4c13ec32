package io.schism.cli.internal.check;

import io.schism.base.InputException;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.UsageException;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.RecordedHistory;
import io.schism.checkers.spi.raft.ProtocolMode;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.checkers.spi.raft.RaftTraceReader;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A trace of Raft events, which is checked without a history. */
record RaftTraceFile(Path path) implements CheckSource {
    /** Returns whether the path has the name of a trace. */
    static boolean at(Path path) {
        String name = "." + path.getFileName();
        return name.endsWith("." + RaftTraceReader.FILE) || name.endsWith("." + RaftTraceReader.COMPRESSED_FILE);
    }

    @Override
    public Optional<CheckResult> resultWithoutHistory() {
        ProtocolReport report = RaftTraceReader.check(path);
        // A gap is unknown, but writes and syncs are optional in a trace.
        return Optional.of(report.result(report.notChecked().isEmpty() ? ProtocolMode.AUTO : ProtocolMode.ENFORCE));
    }

    @Override
    public List<RecordedHistory> read() {
        return List.of();
    }

    @Override
    public Optional<Checker> defaultChecker(CheckerOptions checkerOptions) {
        checkerOptions.overrides().stream().findFirst().ifPresent(name -> {
            throw noEffect(name.flag());
        });
        return Optional.empty();
    }

    @Override
    public Checker adapt(String name, Checker checker) {
        throw noEffect("the checker " + name);
    }

    private InputException noEffect(String option) {
        return new UsageException(option + " has no effect on the Raft trace " + path + "; remove it");
    }
}
