package io.schism.core.spi.verdict;

import io.schism.api.spi.client.ClientWorkloads;
import io.schism.api.system.SystemWorkloads;
import io.schism.checkers.Checker;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.core.spi.plugin.Plugins;
import io.schism.results.spi.run.RunInfo;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.Workload;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.spi.catalog.Workloads;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The workload of a stored run, whose checkers it recreates with the run's options. Immutable. */
public record RecordedWorkload(Workload workload, RunInfo info) {
    /**
     * Returns the run's workload, preferring a system-specific one of the same name. An unregistered system must have
     * come from {@code --plugin} or a JUnit test, so the workloads for user-defined systems are searched instead.
     */
    public static Optional<RecordedWorkload> of(Plugins plugins, RunInfo info) {
        List<SessionWorkload> systemWorkloads = plugins.findSystem(info.system())
                .map(system -> SystemWorkloads.of(system).workloads())
                .orElseGet(() -> ClientWorkloads.operations(""));
        return Stream.of(systemWorkloads, plugins.userWorkloads(), Workloads.all())
                .flatMap(List::stream)
                .filter(workload -> workload.name().equals(info.workload()))
                .findFirst()
                .map(workload -> new RecordedWorkload(workload, info));
    }

    /** Returns {@link Workload#runCheckers}, for the run's guarantee unless the options name another. */
    public List<Checker> runCheckers(CheckerOptions options) {
        return workload.runCheckers(settings(), withRecordedGuarantee(options));
    }

    /** Returns the checkers of the run's guarantee, without those of statistics, availability and liveness. */
    public List<Checker> guaranteeCheckers() {
        return workload.checkers(
                withRecordedGuarantee(CheckerOptions.ofDefaults()).withOwnRun(true));
    }

    private CheckerOptions withRecordedGuarantee(CheckerOptions options) {
        return info.configuration().get(RunInfo.CONSISTENCY) instanceof List<?> models
                        && !options.overrides().contains(CheckerOptions.Name.CONSISTENCY)
                ? options.withConsistency(models.stream().map(String::valueOf).toList())
                : options;
    }

    /** Returns the run's settings that its checkers need. */
    private WorkloadOptions settings() {
        WorkloadOptions.Builder builder = WorkloadOptions.builder().seed(info.seed());
        if (info.concurrency() > 0) {
            builder.concurrency(info.concurrency());
        }
        if (!info.nodes().isEmpty()) {
            builder.nodes(info.nodes());
        }
        return builder.build();
    }
}
