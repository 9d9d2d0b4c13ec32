package io.schism.core.internal.request;

import io.schism.checkers.Checker;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.results.spi.run.RunInfo;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.Session;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import java.util.List;

/** The workload of a run whose only clients are the user's own. It sends nothing, and so checks nothing. */
public final class NoWorkload implements SessionWorkload {
    /** The name that selects this workload. */
    public static final String NAME = RunInfo.NO_WORKLOAD;

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Description description() {
        return new Description("send nothing", "none", "", "crashes", "everything else", "all");
    }

    @Override
    public List<Class<?>> requiredCapabilities() {
        return List.of();
    }

    @Override
    public Client client(Session session) {
        throw new IllegalStateException("there are no operations to send");
    }

    @Override
    public Generator generator(WorkloadOptions options) {
        return Generators.nothing();
    }

    @Override
    public List<Checker> checkers(CheckerOptions options) {
        return List.of();
    }

    @Override
    public List<Checker> runCheckers(WorkloadOptions options, CheckerOptions checkerOptions) {
        return List.of();
    }
}
