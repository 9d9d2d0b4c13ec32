package io.schism.cli.internal.check;

import io.schism.api.spi.system.ReportFormat;
import io.schism.checkers.Checker;
import io.schism.checkers.UsageException;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.RecordedHistory;
import io.schism.core.spi.plugin.Plugins;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A report of a system's own test suite, which a plug-in reads.
 *
 * @param path the path as given by the user
 */
record SystemReport(Path path, Plugins plugins, ReportFormat format, ReportFormat.Source source)
        implements CheckSource {
    /**
     * Returns the report at this path, or empty if no format recognizes one.
     *
     * @throws UsageException if the report cannot be checked
     */
    static Optional<CheckSource> at(Plugins plugins, List<ReportFormat> formats, Path path) {
        for (ReportFormat format : formats) {
            Optional<ReportFormat.Source> source = format.open(path);
            if (source.isPresent()) {
                return Optional.of(new SystemReport(path, plugins, format, source.get()));
            }
        }
        return Optional.empty();
    }

    @Override
    public List<RecordedHistory> read() throws IOException {
        return List.of(source.read());
    }

    @Override
    public Optional<Checker> defaultChecker(CheckerOptions options) {
        CheckerChoice.rejectUnsupportedOptions(plugins.workload(format.workload()), options);
        return Optional.of(format.checker());
    }

    @Override
    public Checker adapt(String name, Checker checker) {
        if (!name.equals(format.workload())) {
            throw new UsageException(path + " is " + format.description() + ", which " + name
                    + " cannot check; remove the option, or use --workload " + format.workload());
        }
        return format.checker();
    }
}
