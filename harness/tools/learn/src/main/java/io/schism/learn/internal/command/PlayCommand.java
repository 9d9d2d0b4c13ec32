package io.schism.learn.internal.command;

import io.schism.api.environment.provider.OwnEnvironment;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.TestDefaults;
import io.schism.base.InputException;
import io.schism.base.spi.text.TextFiles;
import io.schism.checkers.UsageException;
import io.schism.checkers.Verdict;
import io.schism.cli.spi.console.ExitCode;
import io.schism.cli.spi.console.HelpPosition;
import io.schism.cli.spi.console.Interrupts;
import io.schism.cli.spi.console.Subcommand;
import io.schism.core.spi.run.LockStepService;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.learn.internal.lessons.LessonCatalog;
import io.schism.learn.internal.play.PlayOptions;
import io.schism.learn.internal.play.PlayRun;
import io.schism.learn.internal.play.Playground;
import io.schism.learn.internal.play.Stage;
import io.schism.learn.internal.play.SteppedPlay;
import io.schism.results.spi.report.CommandLine;
import io.schism.results.spi.report.ConsoleSummary;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParseResult;

/** {@code schism play}: a cluster to break by hand, in the browser. */
@Command(
        name = "play",
        description = {
            "Start a cluster and break it by hand in your browser, while the checker watches.",
            "Prints a URL on 127.0.0.1. Ctrl-C heals the faults, checks the history and stops the cluster."
        },
        footer = {"", "Exit codes, for the last run: 0 valid, 1 invalid, 2 unknown, 64 usage error, 70 harness error."})
@HelpPosition(group = HelpPosition.Group.EXPERIMENT, value = 90)
public final class PlayCommand extends Subcommand {
    private static final int DEFAULT_NODES = 3;
    private static final int MAX_NODES = 7;
    private static final int MAX_PORT = 65_535;

    @Parameters(
            paramLabel = "SCHEDULE",
            arity = "0..1",
            description = "A schedule to continue in lock-step: a file, or that of a lesson.")
    private @Nullable Path schedule;

    @Option(names = "--lock-step", description = "Stop the time: you deliver each message, and time out each node.")
    private boolean lockStep;

    @Option(names = "--system", paramLabel = "NAME", description = "System to run, as for test.")
    private @Nullable String system;

    @Option(names = "--nodes", paramLabel = "N", description = "Cluster size, at most 7 (default: 3).")
    private @Nullable Integer nodes;

    @Option(
            names = "--binary",
            paramLabel = "PATH",
            description = "Program that nodes run: a path, or a version of the system (3.5).")
    private @Nullable String binary;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "System setting, such as election-timeout=2s; repeatable.")
    private Map<String, String> settings = new LinkedHashMap<>();

    @Option(
            names = "--faults",
            paramLabel = "LIST",
            description =
                    "Faults to offer (default: partition, packet, message, kill, pause, restart, clock and power).")
    private @Nullable String faults;

    @Option(names = "--time-limit", paramLabel = "TIME", description = "Time after which a run ends (default: 2h).")
    private Duration timeLimit = PlayOptions.DEFAULT_TIME_LIMIT;

    @Option(names = "--lang", paramLabel = "LANG", description = "Language of the page, as for learn.")
    private @Nullable String language;

    @Option(names = "--port", paramLabel = "N", description = "Port of the page (default: any free port).")
    private int port;

    @Option(names = "--runs", paramLabel = "DIR", description = "Directory for runs (default: ./runs).")
    private Path runs = Path.of("runs");

    private Verdict verdict = Verdict.UNKNOWN;

    @Override
    public Integer call() {
        checkPort(port);
        if (lockStep || schedule != null) {
            return ExitCode.of(playInLockStep()).number();
        }
        PlayRun first = new PlayRun(options(), this::progress);
        try (Stage stage = new Stage(Stage.Mode.PLAY, LearnCommand.language(language), port)) {
            Playground playground = new Playground(stage, first, this::progress);
            Runnable stop = () -> {
                progress("finishing (press Ctrl-C again to exit immediately)");
                playground.stop();
            };
            try (Interrupts interrupts = Interrupts.handledBy(stop)) {
                announce(stage.address());
                playground.run(this::print);
            }
        }
        return ExitCode.of(verdict).number();
    }

    private void announce(URI page) {
        PrintWriter out = out();
        out.println("Open " + page + " (Ctrl-C to finish)");
        out.flush();
    }

    private Verdict playInLockStep() {
        ParseResult given = spec.commandLine().getParseResult();
        for (String option : schedule == null
                ? List.of("--faults", "--time-limit")
                : List.of("--faults", "--time-limit", "--system", "--nodes")) {
            if (given.hasMatchedOption(option)) {
                throw new UsageException(option + " has no effect "
                        + (schedule == null ? "in lock-step" : "with a schedule") + "; remove it");
            }
        }
        SteppedPlay.Options options = new SteppedPlay.Options(
                plugins(),
                schedule == null ? emptySchedule() : read(schedule),
                Optional.ofNullable(binary),
                settings,
                runs);
        try (SteppedPlay session = new SteppedPlay(options, LearnCommand.language(language), port);
                Interrupts interrupts = Interrupts.handledBy(session::stop)) {
            try {
                return session.run(this::announce);
            } finally {
                session.save().ifPresent(file -> progress("saved the steps in " + file));
            }
        }
    }

    private String emptySchedule() {
        DatabaseProvider provider =
                system == null ? plugins().defaultSystem() : plugins().system(system);
        return LockStepService.require().emptySchedule(provider, Objects.requireNonNullElse(nodes, DEFAULT_NODES));
    }

    /** Reads a file, or else the schedule of a lesson that has this name. */
    private static String read(Path file) {
        if (Files.isRegularFile(file)) {
            return TextFiles.read(file);
        }
        try {
            if (file.toString().matches("[\\w-]+\\.schedule")) {
                return LessonCatalog.builtIn().schedule(file.toString());
            }
        } catch (InputException missing) {
            // Reported below.
        }
        throw new UsageException(file + " is neither a readable schedule nor that of a lesson");
    }

    static void checkPort(int port) {
        if (port < 0 || port > MAX_PORT) {
            throw new UsageException("--port (" + port + ") must be between 1 and " + MAX_PORT + ", or 0 for any");
        }
    }

    private PlayOptions options() {
        DatabaseProvider provider =
                system == null ? plugins().defaultSystem() : plugins().system(system);
        int usual =
                provider instanceof OwnEnvironment ? TestDefaults.of(provider).defaultNodeCount() : DEFAULT_NODES;
        int count = Objects.requireNonNullElse(nodes, usual);
        if (count < 1 || count > MAX_NODES) {
            throw new UsageException(
                    "--nodes (" + count + ") must be between 1 and " + MAX_NODES + "; typical clusters have 3 or 5");
        }
        return new PlayOptions(
                plugins(),
                launcher(),
                provider,
                count,
                Optional.ofNullable(binary),
                settings,
                Objects.requireNonNullElseGet(faults, PlayOptions::allFaults),
                timeLimit,
                runs);
    }

    /** Returns the command that started Schism, with its global options. */
    private List<String> launcher() {
        List<String> launcher = new ArrayList<>(List.of(CommandLine.launcher()));
        for (OptionSpec option : spec.root().commandLine().getParseResult().matchedOptions()) {
            option.originalStringValues().forEach(value -> launcher.addAll(List.of(option.longestName(), value)));
        }
        return launcher;
    }

    private void progress(String line) {
        PrintWriter err = err();
        err.println(line);
        err.flush();
    }

    private void print(RunOutcome outcome) {
        verdict = outcome.result().withoutBaseline();
        // Bypass escaping: the summary contains its own color codes and sanitizes the text that it quotes.
        printTrusted("\n"
                + ConsoleSummary.of(
                        outcome.record(), outcome.result(), outcome.directory().toString(), supportsColor()));
    }
}
