package io.schism.cli;

import io.schism.api.system.ContractReport;
import io.schism.checkers.UsageException;
import io.schism.cli.spi.console.ExitCode;
import io.schism.cli.spi.console.Interrupts;
import io.schism.core.spi.doctor.Doctor;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.options.RunOptions;
import io.schism.core.spi.plugin.Plugins;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options and the action of {@code schism doctor} that check a system's adapter against the contract. */
final class AdapterCheck {
    @Option(names = "--system", paramLabel = "NAME", description = "The system whose adapter to check.")
    private @Nullable String system;

    @Option(
            names = "--client",
            paramLabel = "PROGRAM",
            description = "The client program to check, instead of --system.")
    private @Nullable String client;

    @Option(names = "--compose", paramLabel = "FILE", description = "The Compose file that starts the cluster.")
    private @Nullable Path compose;

    @Option(
            names = "--compose-nodes",
            split = ",",
            paramLabel = "LIST",
            description = "The services that are nodes, as for test.")
    private List<String> composeNodes = List.of();

    @Option(
            names = "--workload",
            paramLabel = "NAME",
            description = "The workload to check (default: all that the adapter declares).")
    private @Nullable String workload;

    @Option(names = "--set", paramLabel = "NAME=VALUE", description = "Change a setting of the system. Repeatable.")
    private Map<String, String> settings = new LinkedHashMap<>();

    @Option(names = "--call-timeout", paramLabel = "DURATION", description = "Time limit of each call (default: 2s).")
    private Duration callTimeout = Duration.ofSeconds(2);

    @Option(
            names = "--ready-timeout",
            paramLabel = "DURATION",
            description = "How long the cluster may take to start or to serve a request (default: as for test).")
    private @Nullable Duration readyTimeout;

    /** Starts a cluster in the environment, or else in the default one, and prints the result of each check. */
    ExitCode run(
            Plugins plugins, @Nullable String environment, @Nullable String binary, PrintWriter out, PrintWriter err) {
        if ((system == null) == (client == null)) {
            throw new UsageException("name what to check with either --system NAME or --client PROGRAM");
        }
        try (Interrupts interrupts = Interrupts.handledBy(Thread.currentThread()::interrupt)) {
            RunOptions options = RunConfiguration.builder()
                    .plugins(plugins)
                    .composeNodes(composeNodes)
                    .settings(settings)
                    .callTimeout(callTimeout);
            Optional.ofNullable(system).ifPresent(options::system);
            Optional.ofNullable(client).ifPresent(options::client);
            Optional.ofNullable(compose).ifPresent(options::compose);
            Optional.ofNullable(environment).ifPresent(options::environment);
            Optional.ofNullable(binary).ifPresent(options::program);
            Optional.ofNullable(workload).ifPresent(options::workload);
            if (readyTimeout != null) {
                options.readyTimeout(readyTimeout);
            }
            ContractReport report =
                    Doctor.checkDeclared(options, line -> print(err, line), result -> print(out, result.toString()));
            print(out, report.summary());
            return report.passed() ? ExitCode.VALID : ExitCode.INVALID;
        }
    }

    private static void print(PrintWriter writer, String text) {
        text.lines().forEach(writer::println);
        writer.flush();
    }
}
