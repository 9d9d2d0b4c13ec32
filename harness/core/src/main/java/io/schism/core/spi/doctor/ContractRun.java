package io.schism.core.spi.doctor;

import io.schism.api.environment.Environment;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.client.UserWorkload;
import io.schism.api.spi.contract.Contract;
import io.schism.api.spi.file.ScratchFiles;
import io.schism.api.system.ContractReport;
import io.schism.api.system.Database;
import io.schism.api.system.Lifecycle;
import io.schism.api.system.SystemWorkloads;
import io.schism.core.spi.options.Environments;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.options.RunFacts;
import io.schism.core.spi.options.RunOptions;
import io.schism.nemesis.control.Control;
import io.schism.results.spi.spec.TestKey;
import io.schism.workloads.Workload;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/** Starts a cluster, checks its adapter against the {@link Contract}, and removes the cluster. */
final class ContractRun {
    private ContractRun() {}

    /** Implements {@link Doctor#checkContract}. */
    static ContractReport execute(
            RunConfiguration configuration, Consumer<String> progress, Consumer<ContractReport.Result> listener) {
        return checkCluster(configuration, progress, contract -> contract.check(listener));
    }

    /** Implements {@link Doctor#checkDeclared}. */
    static ContractReport executeDeclared(
            RunOptions options, Consumer<String> progress, Consumer<ContractReport.Result> listener) {
        RunConfiguration given = options.build();
        List<String> names =
                SystemWorkloads.of(given.system()).withSettings(given.settings()).nightlyWorkloads().stream()
                        .filter(UserWorkload.class::isInstance)
                        .map(Workload::name)
                        .toList();
        // A default workload outside that list is the adapter's own, and the list is then only an assumption.
        if (options.test().has(TestKey.WORKLOAD)
                || (given.selectedWorkload() instanceof UserWorkload && !names.contains(given.workload()))) {
            return execute(given, progress, listener);
        }
        String main = given.selectedWorkload() instanceof UserWorkload
                ? Contract.WORKLOADS.stream()
                        .filter(names::contains)
                        .findFirst()
                        .orElse(given.workload())
                : given.workload();
        List<ContractReport.Result> results = new ArrayList<>(
                execute(options.workload(main).build(), progress, listener).results());
        boolean started = results.get(0).status() == ContractReport.Status.OK;
        for (String name : names) {
            // As in a run, each workload has its own cluster, because its set-up and its client may depend on it.
            if (started && !name.equals(main)) {
                results.addAll(checkCluster(
                                options.workload(name).build(),
                                progress,
                                contract -> contract.checkOperations(listener))
                        .results());
            }
        }
        return new ContractReport(results);
    }

    private static ContractReport checkCluster(
            RunConfiguration configuration, Consumer<String> progress, Function<Contract, ContractReport> checks) {
        Database system = RunFacts.system(configuration, configuration.selectedWorkload(), false, progress);
        Path scratch = createDirectory();
        Path directory = Environments.runDirectoryIn(scratch);
        boolean keepLogs = false;
        boolean proxied = WireLeader.isNeeded(configuration, system);
        try (Environment environment = Environments.create(configuration, system, directory, false, proxied, progress);
                WireLeader wire = new WireLeader(configuration, environment, system, directory)) {
            progress.accept(
                    "starting " + system.name() + " for " + configuration.workload() + " (" + environment.name() + ")");
            environment.prepare(Set.of(Control.LINKS));
            Lifecycle.of(system).prepare(environment, directory);
            environment.start(system);
            ContractReport report = checks.apply(new Contract(
                    environment,
                    system,
                    configuration.selectedWorkload(),
                    RunFacts.guarantee(configuration),
                    configuration.callTimeout(),
                    configuration.readyTimeout(),
                    wire::await));
            keepLogs = !report.passed();
            return report;
        } finally {
            var _ = Lifecycle.of(system).finish();
            if (keepLogs) {
                progress.accept("the node logs are in " + directory.resolve("nodes"));
            } else {
                remove(scratch, progress);
            }
        }
    }

    private static Path createDirectory() {
        try {
            return ScratchFiles.directory("contract");
        } catch (IOException e) {
            throw new EnvironmentException("cannot create a temporary directory: " + e.getMessage(), e);
        }
    }

    private static void remove(Path directory, Consumer<String> progress) {
        try {
            ScratchFiles.remove(directory);
        } catch (IOException e) {
            progress.accept("cannot remove " + directory + ": " + e.getMessage());
        }
    }
}
