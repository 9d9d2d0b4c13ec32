package io.schism.nightly.internal.command;

import io.schism.api.spi.process.Sha256;
import io.schism.checkers.UsageException;
import io.schism.cli.Main;
import io.schism.cli.spi.console.ExitCode;
import io.schism.cli.spi.console.HelpPosition;
import io.schism.cli.spi.console.Interrupts;
import io.schism.cli.spi.console.Subcommand;
import io.schism.core.spi.run.Replayer;
import io.schism.nightly.internal.campaign.Bisect;
import io.schism.nightly.internal.campaign.RunReplayer;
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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** {@code schism bisect}: finds the first version of a system that has a failure. */
@Command(
        name = "bisect",
        description = {
            "Find the first version that has the failure of a run or a reproducer.",
            "Replays it on the given versions until the answer has 95 %% confidence. Run the same command"
                    + " again to resume an interrupted search."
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

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "A setting that overrides the recorded one; repeatable.")
    private Map<String, String> settings = new LinkedHashMap<>();

    @ParentCommand
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Main main;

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
            Replayer.Recording recording = Replayer.open(
                    real, options(run ? Optional.of(invalidRun(real)) : Optional.empty(), directory.resolve("runs")));
            return new Bisect(plugins(), recording, directory, binaries, budget, out()::println);
        } catch (RunStoreException e) {
            throw new UsageException(e.getMessage() + "; specify the directory of an invalid run");
        }
    }

    private static RunInfo invalidRun(Path directory) {
        RunDirectory run = RunStore.open(directory);
        RunInfo info = run.readInfo()
                .filter(found -> !run.readFailures().isEmpty())
                .orElseThrow(() -> new UsageException(
                        directory + " is not invalid, so there is nothing to bisect; specify an invalid run"));
        if (info.test().has(TestKey.IMAGE) || info.test().has(TestKey.COMPOSE)) {
            throw new UsageException(directory
                    + " took its version from --image or --compose; repeat it with --binary, and bisect that run");
        }
        return info;
    }

    /** The settings and hosts of a run are trusted, unlike those of a reproducer. */
    private Replayer.Options options(Optional<RunInfo> run, Path runs) {
        TestSpec overrides =
                run.map(RunReplayer::trusting).orElse(TestSpec.EMPTY).withSettings(settings);
        return new Replayer.Options(plugins(), main.relaunchCommand(), overrides, runs);
    }
}
