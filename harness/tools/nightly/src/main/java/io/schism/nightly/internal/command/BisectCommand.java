package io.schism.nightly.internal.command;

import io.schism.cli.Main;
import io.schism.cli.spi.console.ExitCode;
import io.schism.cli.spi.console.HelpPosition;
import io.schism.cli.spi.console.Interrupts;
import io.schism.cli.spi.console.Subcommand;
import io.schism.cli.spi.console.UsageException;
import io.schism.nightly.internal.campaign.Bisect;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.store.RunStoreException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** {@code schism bisect}: finds the first version of a system that has a failure. */
@Command(
        name = "bisect",
        description = {
            "Find the first version that has the failure of a run.",
            "Repeats the run's faults on the given versions until the answer has 95 %% confidence. Run the same command"
                    + " again to resume an interrupted search."
        },
        footer = {"", "Exit codes: 0 found, 2 not found or interrupted, 64 usage error, 70 harness error."})
@HelpPosition(group = HelpPosition.Group.INVESTIGATE, value = 70)
public final class BisectCommand extends Subcommand {
    @Parameters(paramLabel = "RUN", description = "Directory or report.html of an invalid run.")
    private Path run = Path.of("");

    @Option(
            names = "--binaries",
            split = ",",
            required = true,
            paramLabel = "LIST",
            description = "Versions or paths as for --binary, oldest first. The last one must have the failure.")
    private List<String> binaries = List.of();

    @Option(names = "--budget", paramLabel = "TIME", description = "Start no run after this time (default: 1h).")
    private Duration budget = Duration.ofHours(1);

    @ParentCommand
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Main main;

    @Override
    public Integer call() {
        Bisect bisect = bisect();
        try (Interrupts interrupts = Interrupts.handledBy(bisect::stop)) {
            Bisect.Result result = bisect.run();
            out().println();
            result.lines().forEach(out()::println);
            out().flush();
            return (result.found() ? ExitCode.VALID : ExitCode.UNKNOWN).number();
        }
    }

    private Bisect bisect() {
        try {
            return new Bisect(plugins(), main.relaunchCommand(), RunStore.open(run), binaries, budget, out()::println);
        } catch (RunStoreException e) {
            throw new UsageException(e.getMessage() + "; specify the directory of an invalid run");
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }
}
