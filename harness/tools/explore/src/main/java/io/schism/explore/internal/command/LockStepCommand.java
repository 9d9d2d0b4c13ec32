package io.schism.explore.internal.command;

import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.LockStep;
import io.schism.cli.Main;
import io.schism.cli.spi.console.BaselineReader;
import io.schism.cli.spi.console.ExitCode;
import io.schism.cli.spi.console.Subcommand;
import io.schism.cli.spi.console.UsageException;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Baseline;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.explore.internal.run.FailureStory;
import io.schism.explore.internal.run.LockStepTarget;
import io.schism.results.spi.report.CommandLine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options and the output that {@code explore} and {@code replay} share. */
abstract class LockStepCommand extends Subcommand {

    @Option(
            names = "--binary",
            paramLabel = "PATH",
            description = "Program that nodes run: a path, or a version of the system (3.7).")
    private @Nullable String binary;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "A setting of the system, for every episode; repeatable.")
    private Map<String, String> settings = new LinkedHashMap<>();

    @Option(
            names = "--baseline",
            paramLabel = "FILE",
            description = "Failures that do not fail the run, as for test; repeatable.")
    private List<String> baselines = List.of();

    @Option(
            names = "--target-name",
            paramLabel = "NAME",
            description = "Name from which the ids of failures are derived.")
    private Optional<String> targetName = Optional.empty();

    @Option(names = "--runs", paramLabel = "DIR", description = "Directory for runs (default: ./runs).")
    private Path runs = Path.of("runs");

    @Option(names = "--json", description = "Print the result as one JSON object.")
    boolean json;

    @Override
    public final Integer call() throws IOException {
        try {
            RunOutcome outcome = run();
            out().flush();
            return ExitCode.of(outcome.verdict().verdict()).number();
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }

    /** Runs the command and prints its result. An {@link IllegalArgumentException} is a usage error. */
    abstract RunOutcome run() throws IOException;

    /** Throws an {@link IllegalArgumentException} if a system cannot run in lock-step. */
    static void requireLockStep(Plugins plugins, DatabaseProvider system) {

        if (!(system instanceof LockStep)) {
            List<String> able = plugins.systems().stream()
                    .filter(LockStep.class::isInstance)
                    .map(DatabaseProvider::name)
                    .toList();
            throw new IllegalArgumentException(system.name() + " cannot run in lock-step; use schism test"
                    + (able.isEmpty() ? "" : ", or --system " + String.join(" or ", able)));
        }
    }

    /** Returns the target of the options. {@code drawn} are the arguments that make the command repeatable. */
    final LockStepTarget target(DatabaseProvider system, List<String> drawn) {
        requireLockStep(plugins(), system);
        List<String> command = new ArrayList<>(List.of(CommandLine.launcher()));
        command.addAll(spec.commandLine().getParent().getParseResult().originalArgs());
        command.addAll(drawn);
        Baseline baseline = BaselineReader.load(plugins(), baselines, json ? line -> {} : err()::println)
                .orElse(Baseline.EMPTY);
        return new LockStepTarget(system, Optional.ofNullable(binary), settings, targetName, baseline, runs, command);
    }

    /** Returns the command that replays a schedule on the same build. */
    final String replayCommand(Path schedule) {
        List<String> arguments = new ArrayList<>();
        if (spec.root().userObject() instanceof Main main) {
            arguments.addAll(main.globalOptions());
        }
        arguments.addAll(List.of("replay", schedule.toString()));
        Optional.ofNullable(binary).ifPresent(program -> arguments.addAll(List.of("--binary", program)));
        settings.forEach((name, value) -> arguments.addAll(List.of("--set", name + "=" + value)));
        return CommandLine.schism(arguments);
    }

    final void printHeadline(RunOutcome outcome, String suffix, Optional<FailureStory> story) {
        new LockStepOutput(out()).headline(outcome, suffix, story);
    }

    final void row(String label, String text) {
        new LockStepOutput(out()).row(label, text);
    }

    final void command(String label, String text) {
        new LockStepOutput(out()).command(label, text);
    }
}
