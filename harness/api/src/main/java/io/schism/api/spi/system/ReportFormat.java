package io.schism.api.spi.system;

import io.schism.checkers.Checker;
import io.schism.checkers.UsageException;
import io.schism.checkers.history.RecordedHistory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Lets {@code schism check} read the reports of a system's own test suite.
 *
 * <p>List the class in {@code META-INF/services/io.schism.api.spi.system.ReportFormat}. It must be public and have a
 * no-argument constructor. Implementations must be thread-safe.
 */
public interface ReportFormat {
    /** Returns what one report is called in help and errors, with its article, such as {@code an Acme test report}. */
    String description();

    /** Returns the workload whose operations these reports contain. It determines which checker options apply. */
    String workload();

    /** Returns the checker for the history of a report. */
    Checker checker();

    /**
     * Returns the report in a file or directory, or empty if the path has another format. Called for every path that
     * is not a run directory, a {@code .jsonl} file or an {@code .edn} file, so it must read little.
     *
     * @throws UsageException if the path has this format but cannot be checked; the message is one line with
     *     a hint
     */
    Optional<Source> open(Path path);

    /** A report that has been found but not read. */
    @FunctionalInterface
    interface Source {
        /**
         * Reads the history.
         *
         * @throws UsageException if the file turns out to hold no report
         * @throws io.schism.checkers.history.MalformedHistoryException if the report is corrupt
         */
        RecordedHistory read() throws IOException;
    }
}
