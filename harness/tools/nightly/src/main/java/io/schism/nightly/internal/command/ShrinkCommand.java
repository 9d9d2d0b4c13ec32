package io.schism.nightly.internal.command;

import io.schism.cli.Main;
import io.schism.cli.spi.console.ExitCode;
import io.schism.cli.spi.console.HelpPosition;
import io.schism.cli.spi.console.Interrupts;
import io.schism.cli.spi.console.Subcommand;
import io.schism.cli.spi.console.UsageException;
import io.schism.nightly.internal.campaign.Shrink;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.store.RunStoreException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** {@code schism shrink}: searches for the smallest run that reproduces a failure. */
@Command(
        name = "shrink",
        description = {
            "Shrink a failing run to the fewest nodes, faults, seconds and clients that reproduce the " + "failure.",
            "Each candidate is run several times, because failures depend on timing. Run the same command"
                    + " again to resume an interrupted search."
        },
        footer = {"", "Exit codes: 0 shrunk, 2 not reproduced or interrupted, 64 usage error, 70 harness error."})
@HelpPosition(group = HelpPosition.Group.INVESTIGATE, value = 60)
public final class ShrinkCommand extends Subcommand {
    @Parameters(paramLabel = "RUN", description = "Directory or report.html of an invalid run.")
    private Path run = Path.of("");

    @Option(names = "--budget", paramLabel = "TIME", description = "Time limit for the search (default: 30m).")
    private Duration budget = Duration.ofMinutes(30);

    @Option(names = "--no-fail-fast", description = "Let each run continue after its first violation.")
    private boolean noFailFast;

    @ParentCommand
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Main main;

    @Override
    public Integer call() {
        PrintWriter out = out();
        Shrink shrink = shrink(out);
        shrink.failFast(!noFailFast);
        try (Interrupts interrupts = Interrupts.handledBy(shrink::stop)) {
            Optional<String> steps = shrink.run();
            out.println(
                    steps.map(text -> "\n" + text)
                            .orElse(
                                    shrink.interrupted()
                                            ? "the search ended before the run failed again; run the same command to resume it"
                                            : "the run did not fail again, so it cannot be shrunk; try a longer run, or another run with the same failure"));
            out.flush();
            return (steps.isPresent() && !shrink.stopped() ? ExitCode.VALID : ExitCode.UNKNOWN).number();
        }
    }

    private Shrink shrink(PrintWriter out) {
        try {
            return new Shrink(plugins(), main.relaunchCommand(), RunStore.open(run), budget, out::println);
        } catch (RunStoreException e) {
            throw new UsageException(e.getMessage() + "; specify the directory of an invalid run");
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }
}
