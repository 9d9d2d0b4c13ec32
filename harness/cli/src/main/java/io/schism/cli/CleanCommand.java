package io.schism.cli;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.environment.EnvironmentProvider;
import io.schism.api.spi.file.ScratchFiles;
import io.schism.cli.spi.console.ExitCode;
import io.schism.cli.spi.console.HelpPosition;
import io.schism.cli.spi.console.Subcommand;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.run.KilledRuns;
import io.schism.results.spi.store.OwnedRun;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code schism clean}: removes what killed runs left behind. */
@Command(
        name = "clean",
        description = {
            "Clean up after killed runs: remove their containers, networks, volumes, node data and temporary files.",
            "Also removes leftover mounts of local runs. Histories, verdicts and reports"
                    + " are kept, and so are runs in progress and files that Schism did not write."
        },
        footer = {
            "",
            "Exit codes: 0 done (also when Docker is not running), 64 usage error, 70 something could not be removed from Docker."
        })
@HelpPosition(group = HelpPosition.Group.SET_UP, value = 160)
final class CleanCommand extends Subcommand {
    @Option(
            names = "--run",
            paramLabel = "NAME",
            description = "Clean up only this run, even if it ran on another machine (default: all killed runs).")
    private Optional<String> run = Optional.empty();

    @Option(
            names = "--runs",
            paramLabel = "DIR",
            defaultValue = "runs",
            description = "Directory for runs (default: ./runs).")
    private Path runs = Path.of("runs");

    @Option(names = "--hosts", split = ",", paramLabel = "LIST", description = "Also clean up these SSH hosts.")
    private List<String> hosts = List.of();

    @Override
    public Integer call() {
        PrintWriter out = out();
        if (!hosts.isEmpty()) {
            validateHosts();
        }
        // The environments go by name, and may not find the run's directory if it has another path in its container.
        List<Path> live = run.map(name -> KilledRuns.live(runs, name)).orElse(List.of());
        if (!live.isEmpty()) {
            live.forEach(path -> out.println("kept " + path + ": the run is in progress"));
            out.flush();
            return ExitCode.VALID.number();
        }
        List<String> messages = new ArrayList<>();
        List<String> skipped = new ArrayList<>();
        List<String> failures = new ArrayList<>();
        for (EnvironmentProvider environment : plugins().environments()) {
            try {
                environment.clean(run, hosts, messages::add).ifPresent(skipped::add);
            } catch (EnvironmentException e) {
                failures.add(String.valueOf(e.getMessage()));
            }
        }
        messages.addAll(nodeData());
        messages.addAll(run.map(ScratchFiles::removeOrphansOf).orElseGet(ScratchFiles::removeOrphans));
        messages.forEach(out::println);
        skipped.forEach(out::println);
        if (messages.isEmpty() && failures.isEmpty()) {
            out.println(skipped.isEmpty() ? "nothing to clean up" : "nothing to clean up elsewhere");
        }
        out.flush();
        if (!failures.isEmpty()) {
            throw new EnvironmentException(String.join("; ", failures));
        }
        return ExitCode.VALID.number();
    }

    private void validateHosts() {
        RunConfiguration.checkHosts(plugins(), plugins().environmentForHosts(), hosts, hosts.size());
    }

    private List<String> nodeData() {
        List<String> lines = new ArrayList<>();
        for (OwnedRun killed : KilledRuns.in(runs)) {
            if (isSelected(killed.directory().path().getFileName())) {
                lines.addAll(KilledRuns.removeNodeData(killed, run.isPresent()));
            }
        }
        return lines;
    }

    /**
     * Returns whether {@code --run} names this run or is absent. Ignores case, because container names are lowercase.
     */
    private boolean isSelected(@Nullable Path name) {
        return run.map(runName -> runName.equalsIgnoreCase(String.valueOf(name)))
                .orElse(true);
    }
}
