package io.schism.explore.internal.command;

import io.schism.api.system.TestDefaults;
import io.schism.checkers.UsageException;
import io.schism.cli.spi.console.HelpPosition;
import io.schism.cli.spi.console.Interrupts;
import io.schism.cli.spi.console.ProgressLine;
import io.schism.cli.spi.console.TestOptions;
import io.schism.core.spi.configuration.FromFile;
import io.schism.core.spi.options.Jobs;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.explore.internal.run.Exploration;
import io.schism.explore.internal.run.LockStepTarget;
import io.schism.explore.internal.run.ReferenceOptions;
import io.schism.explore.internal.run.SearchOutcome;
import io.schism.explore.internal.search.SearchFocus;
import io.schism.lockstep.spi.change.UnifiedDiff;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ExtraSteps;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.StoredJson;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code schism explore}: searches the orders of messages, timeouts and crashes in lock-step. */
@Command(
        name = "explore",
        abbreviateSynopsis = true,
        description = {
            "Step real servers one message at a time, and shrink a failure to a schedule that replays exactly.",
            "Clocks stand still, and a random search chooses every delivery, timeout, request and crash."
        },
        footer = {"", "Exit codes: 0 valid, 1 invalid, 2 unknown, 64 usage error, 70 harness error."})
@HelpPosition(group = HelpPosition.Group.START, value = 15)
public final class ExploreCommand extends LockStepCommand {

    private static final int SEED_BOUND = 1_000_000;

    @Parameters(arity = "0..1", paramLabel = "FILE", description = "A YAML test file. Options override its keys.")
    private Optional<Path> file = Optional.empty();

    @Option(
            names = "--shrink-limit",
            paramLabel = "TIME",
            description =
                    "Further time for comparing and shrinking failures, and for extending one to harm (default: 60s).")
    private Duration shrinkLimit = Duration.ofSeconds(60);

    @Option(
            names = "--extra-steps",
            paramLabel = "LIST",
            description =
                    "Further steps to take: outages, crash-points, preemption, or none (default: all that the system supports).")
    private Optional<String> extraSteps = Optional.empty();

    @Option(
            names = "--jobs",
            paramLabel = "N",
            description = "Episodes to run at once (default: one per core, if memory allows).")
    private Optional<Integer> jobs = Optional.empty();

    /** Set by a campaign, whose bound on false alarms covers all of its searches. */
    @Option(names = "--ordinal-step", hidden = true)
    private int ordinalStep = 1;

    @Spec
    void addTestOptions(CommandSpec command) {
        TestOptions.add(
                command, TestKey.SYSTEM, "System under test (default: as for test); it must support lock-step.");
        TestOptions.add(
                command,
                TestKey.NODES,
                "Voters that each episode starts with (default: 1 to 5, sometimes with a learner).");
        TestOptions.add(
                command,
                TestKey.TIME_LIMIT,
                "Duration of the search, such as 60 (seconds) or 5m (default: 60s, or until it has enough episodes).");
        TestOptions.add(command, TestKey.WORKLOAD, "Run only store or only append (default: both).");
        TestOptions.add(command, TestKey.SET, "A setting of the tested build, for every episode; repeatable.");
        Stream.of(
                        TestKey.BINARY,
                        TestKey.FROM,
                        TestKey.AGAINST,
                        TestKey.SET_BOTH,
                        TestKey.KEEP_SETTINGS,
                        TestKey.EXPECT_SAME,
                        TestKey.DIFF,
                        TestKey.SEED,
                        TestKey.TARGET_NAME,
                        TestKey.RUNS)
                .forEach(key -> TestOptions.add(command, key));
    }

    /** Returns the test, which must have no key that a search would ignore. */
    private TestSpec test() {
        TestSpec test = TestOptions.given(spec, file);
        for (TestKey<?> key : test.keys()) {
            if (spec.findOption(key.option()) == null) {
                throw new UsageException(
                        key + " has no effect in lock-step; remove it from the file, or use schism test");
            }
        }
        if (test.find(TestKey.EXPECT_SAME).orElse(false) && !test.has(TestKey.AGAINST)) {
            throw new UsageException("--expect-same needs a build to compare with; name it with --against");
        }
        if (test.has(TestKey.DIFF) && !test.has(TestKey.AGAINST)) {
            throw new UsageException("--diff needs a build to compare with; name it with --against");
        }
        TestSpec resolved = FromFile.resolveForLockStep(test, plugins(), json ? line -> {} : err()::println);
        err().flush();
        return resolved;
    }

    @Override
    RunOutcome run() throws IOException {
        TestSpec test = test();
        Integer nodes = test.find(TestKey.NODES).orElse(null);
        Duration timeLimit = test.find(TestKey.TIME_LIMIT).orElse(Exploration.DEFAULT_TIME_LIMIT);
        if (nodes != null && (nodes < 1 || nodes > ClusterShape.MAX_VOTERS)) {
            throw new UsageException("--nodes (" + nodes + ") must be from 1 to " + ClusterShape.MAX_VOTERS);
        }
        if (timeLimit.isNegative() || timeLimit.isZero() || shrinkLimit.isNegative()) {
            throw new UsageException("--time-limit must be positive, and --shrink-limit must not be negative");
        }
        long drawnSeed = test.find(TestKey.SEED).orElseGet(() -> (long) new SecureRandom().nextInt(SEED_BOUND));
        LockStepTarget target =
                target(test, test.has(TestKey.SEED) ? List.of() : List.of("--seed", Long.toString(drawnSeed)));
        boolean keepsSettings = test.get(TestKey.KEEP_SETTINGS);
        if (nodes == null && keepsSettings) {
            nodes = Math.min(TestDefaults.of(target.system()).defaultNodeCount(), ClusterShape.MAX_VOTERS);
        }
        Exploration.Options options = new Exploration.Options(
                nodes == null ? OptionalInt.empty() : OptionalInt.of(nodes),
                timeLimit,
                shrinkLimit,
                drawnSeed,
                SearchFocus.of(test.find(TestKey.WORKLOAD)),
                new ReferenceOptions(
                        test.find(TestKey.AGAINST),
                        test.has(TestKey.AGAINST) || acceptsKnownBugs(),
                        test.get(TestKey.SET_BOTH),
                        test.find(TestKey.EXPECT_SAME).orElse(false),
                        test.find(TestKey.DIFF).map(Path::of).map(UnifiedDiff::read),
                        Math.max(1, ordinalStep)),
                extraSteps.map(ExtraSteps::parse));
        SearchOutcome result;
        try (ProgressLine line = ProgressLine.onErr(json ? new PrintWriter(Writer.nullWriter()) : err())) {
            Exploration exploration = new Exploration(target, options, line::println);
            exploration.useJobs(Jobs.of(jobs));
            if (keepsSettings) {
                exploration.keepSettings();
            }
            if (!test.has(TestKey.TIME_LIMIT)) {
                exploration.playNeededEpisodes();
            }
            try (Interrupts interrupts = Interrupts.handledBy(exploration::stop)) {
                line.follow(exploration::status);
                result = exploration.execute();
            }
        }
        if (json) {
            printDocument(StoredJson.line(ExploreJson.of(result)));
        } else {
            new ExploreOutput(out())
                    .print(result, target.application().isPresent(), schedule -> replayCommand(test, schedule));
        }
        return result.run();
    }
}
