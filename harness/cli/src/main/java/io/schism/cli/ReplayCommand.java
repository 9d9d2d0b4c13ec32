package io.schism.cli;

import io.schism.checkers.UsageException;
import io.schism.cli.spi.console.BaselineReader;
import io.schism.cli.spi.console.ExitCode;
import io.schism.cli.spi.console.HelpPosition;
import io.schism.cli.spi.console.Interrupts;
import io.schism.cli.spi.console.Subcommand;
import io.schism.cli.spi.console.TestOptions;
import io.schism.core.spi.configuration.FromFile;
import io.schism.core.spi.run.Replayer;
import io.schism.core.spi.verdict.Baseline;
import io.schism.results.spi.report.CommandLine;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.StoredJson;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** {@code schism replay}: plays a run or a reproducer again, on one build or alternately on two. */
@Command(
        name = "replay",
        abbreviateSynopsis = true,
        description = {
            "Play a run, a reproducer or a known bug again, on the same or another build.",
            "A schedule of explore is played step by step. Otherwise, the same faults hit the same Raft roles, with the"
                    + " same settings and seed. A replay that does not reach the bug's condition is unknown, unless it has a violation.",
            "Any option of schism test overrides the recorded one. Programs and hosts come only from these options."
        },
        footer = {"", "Exit codes: 0 valid, 1 invalid, 2 unknown, 64 usage error, 70 harness error."})
@HelpPosition(group = HelpPosition.Group.INVESTIGATE, value = 55)
final class ReplayCommand extends Subcommand {
    private static final int DEFAULT_COMPARISONS = 10;

    @Parameters(
            arity = "0..1",
            paramLabel = "FILE|RUN",
            description =
                    "A run directory, a test file such as a reproducer, a plan, a schedule, or builtin:NAME for a known bug.")
    private Optional<Path> source = Optional.empty();

    @Option(names = "--list", description = "List the known bugs; with builtin:NAME, show the details of one.")
    private boolean list;

    @Option(
            names = "--against",
            paramLabel = "PATH",
            description = "Prove a fix: alternate with this old build, which must fail while --binary does not."
                    + " For a schedule, also show both builds side by side.")
    private Optional<String> against = Optional.empty();

    @Option(
            names = "--repeat",
            paramLabel = "N",
            description = "Play it until N runs per build were conclusive (default: 1, or " + DEFAULT_COMPARISONS
                    + " with --against, which adds runs until a fix is proven;"
                    + " a known bug gets several attempts to fail once).")
    private Optional<Integer> repeat = Optional.empty();

    @Option(
            names = "--baseline",
            paramLabel = "FILE",
            description = "Failures that do not fail the run, as for test; repeatable.")
    private List<String> baselines = List.of();

    @Option(names = "--json", description = "Print the result as one JSON object.")
    private boolean json;

    @ParentCommand
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Main main;

    @Spec
    void addTestOptions(CommandSpec command) {
        Set<TestKey<?>> shown = Set.of(TestKey.BINARY, TestKey.SET, TestKey.TARGET_NAME, TestKey.RUNS);
        TestOptions.addTo(command, key -> shown.contains(key) || TestKey.OWN_CLUSTER.contains(key));
    }

    @Override
    public Integer call() {
        if (list) {
            out().print(new KnownBugList(plugins()).text(source.map(Path::toString)));
            out().flush();
            return ExitCode.VALID.number();
        }
        Path path = source.orElseThrow(() ->
                new UsageException("there is nothing to replay; give a file, a run or builtin:NAME, or use --list"));
        TestSpec given = FromFile.resolveForReplay(TestOptions.given(spec).without(TestKey.AGAINST), plugins());
        Optional<String> binary = given.find(TestKey.BINARY);
        int times = repeat.orElse(against.isPresent() ? DEFAULT_COMPARISONS : 1);
        if (times < 1) {
            throw new UsageException("--repeat (" + times + ") must be at least 1");
        }
        if (against.isPresent() && (binary.isEmpty() || binary.equals(against))) {
            throw new UsageException("--against needs another build to compare with; name the fixed one with --binary");
        }
        Replayer.Recording recording = Replayer.open(path, options(given));
        boolean once = repeat.isEmpty() && against.isEmpty();
        Consumer<String> progress =
                json || (times == 1 && against.isEmpty() && recording.attempts() == 1) ? line -> {} : out()::println;
        ReplaySeries replays =
                new ReplaySeries(recording, binary, against, once ? Optional.empty() : Optional.of(times), progress);
        try (Interrupts interrupts = Interrupts.handledBy(replays::stop)) {
            ReplaySeries.Output output = replays.run();
            if (json) {
                printDocument(StoredJson.line(output.json()));
            } else {
                output.lines().forEach(out()::println);
            }
            out().flush();
            return ExitCode.of(output.verdict()).number();
        }
    }

    private Replayer.Options options(TestSpec given) {
        List<String> command = new ArrayList<>(List.of(CommandLine.launcher()));
        command.addAll(spec.commandLine().getParent().getParseResult().originalArgs());
        Baseline baseline = BaselineReader.load(plugins(), baselines, json ? line -> {} : err()::println)
                .orElse(Baseline.EMPTY);
        return new Replayer.Options(
                plugins(),
                main.relaunchCommand(),
                given.without(TestKey.BINARY, TestKey.RUNS),
                baseline,
                baselines,
                Path.of(given.get(TestKey.RUNS)),
                command);
    }
}
