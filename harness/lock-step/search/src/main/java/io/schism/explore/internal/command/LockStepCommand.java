package io.schism.explore.internal.command;

import io.schism.api.system.DatabaseProvider;
import io.schism.checkers.UsageException;
import io.schism.cli.spi.console.BaselineReader;
import io.schism.cli.spi.console.ExitCode;
import io.schism.cli.spi.console.Subcommand;
import io.schism.cli.spi.console.TestOptions;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Baseline;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.explore.internal.run.LockStepTarget;
import io.schism.lockstep.LockStep;
import io.schism.results.spi.report.CommandLine;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;

/** The options and the target of a command in lock-step. */
abstract class LockStepCommand extends Subcommand {

    @Option(
            names = "--baseline",
            paramLabel = "FILE",
            description = "Failures that do not fail the run, as for test; repeatable.")
    private List<String> baselines = List.of();

    @Option(names = "--json", description = "Print the result as one JSON object.")
    boolean json;

    @Override
    public final Integer call() throws IOException {
        RunOutcome outcome = run();
        out().flush();
        return ExitCode.of(outcome.result().verdict()).number();
    }

    /** Runs the command and prints its result. A {@link UsageException} is a usage error. */
    abstract RunOutcome run() throws IOException;

    /** Throws a {@link UsageException} if a system cannot run in lock-step. */
    static void requireLockStep(Plugins plugins, DatabaseProvider system) {
        if (LockStep.of(system).isEmpty()) {
            List<String> able = plugins.systems().stream()
                    .filter(other -> LockStep.of(other).isPresent())
                    .map(DatabaseProvider::name)
                    .toList();
            throw new UsageException(system.name()
                    + " cannot run in lock-step, because no driver for it is installed; add one with --plugin, or use schism test"
                    + (able.isEmpty() ? "" : " or --system " + String.join(" or ", able)));
        }
    }

    /** Returns the target of a test. {@code drawn} are the arguments that make the command repeatable. */
    final LockStepTarget target(TestSpec test, List<String> drawn) {
        DatabaseProvider system =
                test.find(TestKey.SYSTEM).map(plugins()::system).orElseGet(plugins()::defaultSystem);
        requireLockStep(plugins(), system);
        List<String> command = new ArrayList<>(TestOptions.commandLine(spec, test));
        command.addAll(drawn);
        Baseline baseline = BaselineReader.load(plugins(), baselines, json ? line -> {} : err()::println)
                .orElse(Baseline.EMPTY);
        Map<String, String> settings = new LinkedHashMap<>(test.get(TestKey.SET_BOTH));
        settings.putAll(test.get(TestKey.SET));
        return new LockStepTarget(
                system,
                test.find(TestKey.BINARY),
                settings,
                test.find(TestKey.TARGET_NAME),
                baseline,
                Path.of(test.get(TestKey.RUNS)),
                command);
    }

    /** Returns whether the user accepts the bugs of the release, which only a reference can identify in lock-step. */
    final boolean acceptsKnownBugs() {
        return baselines.contains(Baseline.KNOWN_BUGS);
    }

    /** Returns the command that replays a schedule on the same build. */
    final String replayCommand(TestSpec test, Path schedule) {
        return CommandLine.replay(plugins().path(), test, schedule.toString());
    }
}
