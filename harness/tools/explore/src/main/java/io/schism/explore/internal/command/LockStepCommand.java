package io.schism.explore.internal.command;

import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.LockStep;
import io.schism.cli.spi.console.BaselineReader;
import io.schism.cli.spi.console.ExitCode;
import io.schism.cli.spi.console.Subcommand;
import io.schism.cli.spi.console.UsageException;
import io.schism.core.spi.verdict.Baseline;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.explore.internal.run.FailureStory;
import io.schism.explore.internal.run.LockStepTarget;
import io.schism.results.RunInfo;
import io.schism.results.spi.report.CommandLine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options and the output that {@code explore} and {@code replay} share. */
abstract class LockStepCommand extends Subcommand {
    /** The words that fit into a line of 80 columns after a label, or one word that does not. */
    private static final Pattern LINE = Pattern.compile("\\S.{0,71}(?= |$)|\\S+");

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

    /** Returns the target of the options. {@code drawn} are the arguments that make the command repeatable. */
    final LockStepTarget target(DatabaseProvider system, List<String> drawn) {
        if (!(system instanceof LockStep)) {
            List<String> able = plugins().systems().stream()
                    .filter(LockStep.class::isInstance)
                    .map(DatabaseProvider::name)
                    .toList();
            throw new UsageException(system.name() + " cannot run in lock-step; use schism test"
                    + (able.isEmpty() ? "" : ", or --system " + String.join(" or ", able)));
        }
        List<String> command = new ArrayList<>(List.of(CommandLine.launcher()));
        command.addAll(spec.commandLine().getParent().getParseResult().originalArgs());
        command.addAll(drawn);
        Baseline baseline = BaselineReader.load(plugins(), baselines, json ? line -> {} : err()::println)
                .orElse(Baseline.EMPTY);
        return new LockStepTarget(system, Optional.ofNullable(binary), settings, baseline, runs, command);
    }

    /** Returns the command that replays a schedule on the same build. */
    final String replayCommand(Path schedule) {
        List<String> arguments = new ArrayList<>(List.of("replay", schedule.toString()));
        Optional.ofNullable(binary).ifPresent(program -> arguments.addAll(List.of("--binary", program)));
        settings.forEach((name, value) -> arguments.addAll(List.of("--set", name + "=" + value)));
        return CommandLine.schism(arguments);
    }

    /** Prints the verdict, and the story of the failure or else the reason. */
    final void printHeadline(RunOutcome outcome, String suffix, Optional<FailureStory> story) {
        RunInfo info = outcome.record().info();
        out().println();
        out().println(outcome.verdict().status().toUpperCase(Locale.ROOT) + "  " + info.workload() + " on "
                + info.software() + suffix);
        out().println();
        if (story.isPresent()) {
            row("", story.get().violation());
            story.get().rule().ifPresent(rule -> row("", rule));
            out().println();
            row("story", String.join(" ", story.get().events()));
        } else {
            row("", FailureStory.inSteps(outcome.verdict().reason()));
            out().println();
        }
    }

    /** Prints a label and a text, which is wrapped. */
    final void row(String label, String text) {
        Matcher line = LINE.matcher(text);
        for (String prefix = label; line.find(); prefix = "") {
            command(prefix, line.group());
        }
    }

    /** Prints a label and a command or a path, which stays on one line. */
    final void command(String label, String text) {
        out().println("%-7s %s".formatted(label, text));
    }
}
