package io.schism.etcd.internal.report;

import io.schism.api.spi.system.ReportFormat;
import io.schism.checkers.Checker;
import io.schism.checkers.store.StoreChecker;
import java.nio.file.Path;
import java.util.Optional;

/** The reports of etcd's robustness tests. */
public final class EtcdReportFormat implements ReportFormat {
    @Override
    public String description() {
        return "an etcd robustness report";
    }

    @Override
    public String workload() {
        return "store";
    }

    @Override
    public Checker checker() {
        return new StoreChecker();
    }

    @Override
    public Optional<Source> open(Path path) {
        return EtcdReportFiles.at(path);
    }
}
