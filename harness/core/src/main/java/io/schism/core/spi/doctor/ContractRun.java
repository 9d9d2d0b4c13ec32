package io.schism.core.spi.doctor;

import io.schism.api.environment.Environment;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.contract.Contract;
import io.schism.api.system.ContractReport;
import io.schism.api.system.Database;
import io.schism.api.system.Lifecycle;
import io.schism.core.spi.options.Environments;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.options.RunFacts;
import io.schism.nemesis.control.Control;
import io.schism.results.spi.file.DirectoryTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.Consumer;

/** Starts a cluster, checks its adapter against the {@link Contract}, and removes the cluster. */
final class ContractRun {
    private ContractRun() {}

    /** Implements {@link Doctor#checkContract}. */
    static ContractReport execute(
            RunConfiguration configuration, Consumer<String> progress, Consumer<ContractReport.Result> listener) {
        Database system = RunFacts.system(configuration, configuration.selectedWorkload(), false, progress);
        Path directory = createDirectory();
        boolean keepLogs = false;
        try (Environment environment = Environments.create(configuration, system, directory, false, progress)) {
            progress.accept("starting " + system.name() + " (" + environment.name() + ")");
            environment.prepare(Set.of(Control.LINKS));
            Lifecycle.of(system).prepare(environment, directory);
            environment.start(system);
            ContractReport report = new Contract(
                            environment,
                            system,
                            configuration.workload(),
                            configuration.callTimeout(),
                            configuration.readyTimeout())
                    .check(listener);
            keepLogs = !report.passed();
            return report;
        } finally {
            var unused = Lifecycle.of(system).finish();
            if (keepLogs) {
                progress.accept("the node logs are in " + directory.resolve("nodes"));
            } else {
                remove(directory, progress);
            }
        }
    }

    private static Path createDirectory() {
        try {
            return Files.createTempDirectory("schism-contract-");
        } catch (IOException e) {
            throw new EnvironmentException("cannot create a temporary directory: " + e.getMessage(), e);
        }
    }

    private static void remove(Path directory, Consumer<String> progress) {
        try {
            DirectoryTree.remove(directory);
        } catch (IOException e) {
            progress.accept("cannot remove " + directory + ": " + e.getMessage());
        }
    }
}
