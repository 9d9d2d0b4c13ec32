package io.schism.nightly.internal.command;

import io.schism.base.spi.file.Sha256;
import io.schism.checkers.UsageException;
import io.schism.cli.Main;
import io.schism.cli.spi.console.ExitCode;
import io.schism.cli.spi.console.HelpPosition;
import io.schism.cli.spi.console.Interrupts;
import io.schism.cli.spi.console.Subcommand;
import io.schism.cli.spi.console.TestOptions;
import io.schism.core.spi.configuration.FromFile;
import io.schism.core.spi.run.Replayer;
import io.schism.nightly.internal.replay.Bisect;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.store.RunStoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** {@code schism bisect}: finds the first version of a system that has a failure. */
@Command(
        name = "bisect",
        description = {
            "Find the first version that has the failure of a run or a reproducer.",
            "Replays it on the given versions until the answer has 95 %% confidence. Run the same command"
                    + " again to resume an interrupted search.",
            "As for replay, programs and hosts come only from your options."
        },
        footer = {"", "Exit codes: 0 found, 2 not found or interrupted, 64 usage error, 70 harness error."})
@HelpPosition(group = HelpPosition.Group.INVESTIGATE, value = 70)
public final class BisectCommand extends Subcommand {
    @Parameters(
            paramLabel = "FILE|RUN",
            description = "A reproducer, or the directory or report.html of an invalid run.")
    private Path path = Path.of("");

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

    @Spec
    void addTestOptions(CommandSpec command) {
        TestOptions.addProgramsAndHosts(command);
    }

    @Override
    public Integer call() throws IOException {
        Bisect bisect = bisect();
        try (Interrupts interrupts = Interrupts.handledBy(bisect::stop)) {
            Bisect.Result result = bisect.run();
            out().println();
            result.lines().forEach(out()::println);
            out().flush();
            return (result.found() ? ExitCode.VALID : ExitCode.UNKNOWN).number();
        }
    }

    private Bisect bisect() throws IOException {
        if (!Files.exists(path)) {
            throw new UsageException(
                    path + " does not exist; specify a reproducer, or the directory of an invalid run");
        }
        // Resolves a link such as latest, which the next run would move.
        Path real = RunStore.directoryOf(path).toRealPath();
        try {
            boolean run = Files.isDirectory(real);
            Path directory = run
                    ? real.resolve("bisect")
                    : Path.of("runs", "bisect-" + Sha256.of(real).substring(0, 8));
            if (run) {
                requireInvalidRun(real);
            }
            Replayer.Recording recording = Replayer.open(
                    real, new Replayer.Options(plugins(), main.relaunchCommand(), given(), directory.resolve("runs")));
            return new Bisect(plugins(), recording, directory, binaries, budget, out()::println);
        } catch (RunStoreException e) {
            throw new UsageException(e.getMessage() + "; specify the directory of an invalid run");
        }
    }

    private TestSpec given() {
        TestSpec given = TestOptions.given(spec);
        if (given.has(TestKey.COMPOSE) || given.has(TestKey.IMAGE)) {
            throw new UsageException("--binaries selects the versions; omit --compose and --image");
        }
        // A binary takes the place of the image in the file of --from.
        return FromFile.resolveForReplay(given.with(TestKey.BINARY, binaries.getLast()), plugins())
                .without(TestKey.BINARY);
    }

    private static void requireInvalidRun(Path directory) {
        RunDirectory run = RunStore.open(directory);
        RunInfo info = run.readInfo()
                .filter(found -> !run.readFailures().isEmpty())
                .orElseThrow(() -> new UsageException(
                        directory + " is not invalid, so there is nothing to bisect; specify an invalid run"));
        if (info.test().has(TestKey.IMAGE) || info.test().has(TestKey.COMPOSE)) {
            throw new UsageException(directory
                    + " took its version from --image or --compose; repeat it with --binary, and bisect that run");
        }
    }
}
