package io.schism.nightly.internal.command;

import io.schism.cli.Main;
import io.schism.cli.spi.console.ExitCode;
import io.schism.cli.spi.console.HelpPosition;
import io.schism.cli.spi.console.Interrupts;
import io.schism.cli.spi.console.Subcommand;
import io.schism.cli.spi.console.UsageException;
import io.schism.nightly.internal.campaign.RunShrinker;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.store.RunStoreException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** {@code schism shrink}: searches for a short run that reproduces a failure. */
@Command(
        name = "shrink",
        description = {
            "Shrink a failing run to a short reproducer, which replay takes.",
            "Starts with the last fault of the failing node. Each candidate is run several times, because failures depend on timing. Run the same command"
                    + " again to resume an interrupted search."
        },
        footer = {"", "Exit codes: 0 shrunk, 2 not reproduced or interrupted, 64 usage error, 70 harness error."})
@HelpPosition(group = HelpPosition.Group.INVESTIGATE, value = 60)
public final class ShrinkCommand extends Subcommand {
    @Parameters(paramLabel = "RUN", description = "Directory or report.html of an invalid run.")
    private Path run = Path.of("");

    @Option(names = "--budget", paramLabel = "TIME", description = "Time limit for the search (default: 10m).")
    private Duration budget = Duration.ofMinutes(10);

    @ParentCommand
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Main main;

    @Override
    public Integer call() throws IOException {
        PrintWriter out = out();
        RunShrinker shrink = shrink(out);

        try (Interrupts interrupts = Interrupts.handledBy(shrink::stop)) {
            RunShrinker.Result result = shrink.run();
            out.println();
            result.lines().forEach(out::println);
            out.flush();
            return (result.reproducer().isPresent() && !shrink.stopped() ? ExitCode.VALID : ExitCode.UNKNOWN).number();
        }
    }

    private RunShrinker shrink(PrintWriter out) throws IOException {
        // Resolves a link such as latest, which the next run would move.
        Path directory = Files.exists(run) ? run.toRealPath() : run;
        try {
            return RunShrinker.of(plugins(), main.relaunchCommand(), RunStore.open(directory), budget, out::println);
        } catch (RunStoreException e) {
            throw new UsageException(e.getMessage() + "; specify the directory of an invalid run");
        } catch (IllegalArgumentException e) {
            throw new UsageException(run + ": " + e.getMessage());
        }
    }
}
