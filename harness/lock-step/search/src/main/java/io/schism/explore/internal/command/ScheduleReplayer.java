package io.schism.explore.internal.command;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.bugs.KnownBugs;
import io.schism.api.spi.verdict.Judge;
import io.schism.api.system.DatabaseProvider;
import io.schism.base.spi.input.InputValue;
import io.schism.base.spi.text.TextFiles;
import io.schism.checkers.CheckResult;
import io.schism.checkers.UsageException;
import io.schism.core.spi.options.TestNames;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.run.Replayer;
import io.schism.core.spi.run.Tally;
import io.schism.core.spi.verdict.Fingerprint;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.explore.internal.run.FailureStory;
import io.schism.explore.internal.run.LockStepTarget;
import io.schism.explore.internal.run.ScheduleComparison;
import io.schism.explore.internal.run.ScheduleReplay;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.spi.schedule.ScheduleFile;
import io.schism.results.spi.comparison.SideBySide;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.spec.TestFile;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.Status;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Replays the schedules of {@code explore} in lock-step. */
public final class ScheduleReplayer implements Replayer {
    @Override
    public Optional<Recording> read(Path path, Options options) {
        Optional<InputValue> stepped =
                Replayer.testAt(path).filter(input -> TestFile.read(input).isSchedule());
        if (stepped.isPresent()) {
            TestSpec test = TestNames.read(stepped.get(), TestSpec.EMPTY, options.plugins())
                    .untrusted();
            test.requireOnly(
                    "with steps",
                    TestKey.SYSTEM,
                    TestKey.NODES,
                    TestKey.SET,
                    TestKey.STEPS,
                    TestKey.TARGET_NAME,
                    TestKey.EXPECT,
                    TestKey.NEEDS);
            return Optional.of(recording(ScheduleFile.of(stepped.get()), test, options));
        }
        String text = text(path, options.plugins()).orElse(null);
        if (text == null || TestFile.hasExtension(path) || text.stripLeading().startsWith("{")) {
            return Optional.empty(); // missing, a test file or a plan
        }
        return Optional.of(recording(ScheduleFile.parse(text), TestSpec.EMPTY, options));
    }

    private static Recording recording(ScheduleFile schedule, TestSpec test, Options options) {
        // A schedule starts no container, so it is always confined. Its nodes always keep their data.
        List<TestKey<?>> unsupported = options.overrides()
                .without(TestKey.SET, TestKey.TARGET_NAME, TestKey.CONFINE, TestKey.STORAGE)
                .keys();
        if (!unsupported.isEmpty()) {
            throw new UsageException("a schedule takes no " + unsupported.get(0).option() + "; remove it");
        }
        return new RecordedSchedule(schedule, test, options);
    }

    /** Returns the text of a file, of the reproducer of a run, or of the schedule of a known bug. */
    private static Optional<String> text(Path path, Plugins plugins) {
        if (path.toString().startsWith(TestSpec.BUILTIN)) {
            return plugins.systems().stream()
                    .flatMap(system -> KnownBugs.listedBy(system).stream()
                            .filter(bug -> path.toString().equals(TestSpec.BUILTIN + bug.id()))
                            .flatMap(bug ->
                                    bug.reproducerFile().flatMap(file -> KnownBugs.resource(system, file)).stream()))
                    .findFirst();
        }
        Path file = Files.isDirectory(path) ? path.resolve("reproducer.schedule") : path;
        return Optional.of(file).filter(Files::isRegularFile).map(TextFiles::read);
    }

    private record RecordedSchedule(ScheduleFile schedule, TestSpec test, Options options) implements Recording {
        @Override
        public String system() {
            return schedule.system();
        }

        @Override
        public Map<String, String> settings() {
            return schedule.shape().settings();
        }

        @Override
        public boolean lockStep() {
            return true;
        }

        /** A schedule replays exactly, so chance does not explain a difference between builds. */
        @Override
        public Status status(Tally build, Tally reference) {
            return reference.failed() > 0 ? Status.OLD : Status.NEW;
        }

        @Override
        public Trial play(Optional<String> binary) {
            test.requireNeedsIn(TestSpec.EMPTY.withOptional(TestKey.BINARY, binary));
            DatabaseProvider system = options.plugins().system(schedule.system());
            LockStepCommand.requireLockStep(options.plugins(), system);
            LockStepTarget target = new LockStepTarget(
                    system,
                    binary,
                    options.settings(),
                    options.targetName().or(() -> test.find(TestKey.TARGET_NAME)),
                    options.baseline(),
                    options.runs(),
                    options.commandLine());
            try {
                ScheduleReplay.Outcome result = new ScheduleReplay(target, schedule).execute();
                RunStore.open(result.run().directory())
                        .writeTest(test.without(TestKey.NODES, TestKey.NEEDS)
                                .overriddenBy(schedule.toTest())
                                .overriddenBy(options.overrides())
                                .withOptional(TestKey.BINARY, binary)
                                .resolvedAgainst(Path.of("")));
                return trial(result);
            } catch (IOException e) {
                throw new EnvironmentException("the replay could not be stored: " + e.getMessage(), e);
            }
        }

        @Override
        public Optional<SideBySide> compare(Optional<String> binary, String against) throws IOException {
            DatabaseProvider system = options.plugins().system(schedule.system());
            return Optional.of(new ScheduleComparison(LockStep.require(system), schedule, options.settings())
                    .play(binary, Optional.of(against)));
        }

        @Override
        public boolean showsDifference() {
            return ScheduleComparison.showsDifference(schedule);
        }

        @Override
        public Optional<Result> compareResponses(Optional<String> binary, String against) {
            DatabaseProvider system = options.plugins().system(schedule.system());
            LockStepCommand.requireLockStep(options.plugins(), system);
            return Optional.of(new ScheduleComparison(LockStep.require(system), schedule, options.settings())
                    .compareResponses(binary, Optional.of(against), options.baseline()));
        }

        /** Does nothing, because an episode is short. */
        @Override
        public void stop() {}

        private Trial trial(ScheduleReplay.Outcome result) {
            RunOutcome outcome = result.run();
            Map<String, Object> details = new LinkedHashMap<>();
            details.put(
                    "steps",
                    result.episode().map(episode -> episode.lines().size()).orElse(0));
            details.put(
                    "elections",
                    result.episode()
                            .map(episode -> episode.counts().elections())
                            .orElse(0));
            result.divergence().ifPresent(divergence -> details.put("divergedAt", divergence.step()));
            return new Trial(
                    finding(result),
                    outcome.result().verdict(),
                    result.story()
                            .map(FailureStory::violation)
                            .orElse(outcome.result().reason()),
                    result.divergence().map(ScheduleReplay.Divergence::description),
                    Optional.of(outcome.directory()),
                    summary(result),
                    details);
        }

        /** A fixed build must react differently, so it has met the bug's condition if it took every step. */
        private Finding finding(ScheduleReplay.Outcome result) {
            Result checked = result.run().result();
            // A baseline that accepts the failure decides the verdict, but does not fix the bug.
            Stream<Failure> failures = checked.findings().stream()
                    .flatMap(decision ->
                            decision.failures().stream().filter(failure -> !decision.passes() || !listsAsOld(failure)));
            if (failures.anyMatch(this::isExpected)) {
                return Finding.FAILED;
            }
            boolean complete = Judge.gap(checked.observed()).isEmpty();
            return complete ? Finding.PASSED : Finding.INCONCLUSIVE;
        }

        private boolean listsAsOld(Failure failure) {
            return schedule.old().stream().anyMatch(old -> old.anomaly().equals(failure.anomaly()));
        }

        private boolean isExpected(Failure failure) {
            return test.find(TestKey.EXPECT)
                    .map(sought -> Fingerprint.meets(sought, failure))
                    .orElse(true);
        }

        private static List<String> summary(ScheduleReplay.Outcome result) {
            StringWriter text = new StringWriter();
            LockStepOutput output = new LockStepOutput(new PrintWriter(text));
            output.headline(result.run(), "", result.story());
            if (result.story().isPresent()) {
                result.also().ifPresent(violation -> output.row("also", violation));
                String version = result.run().record().info().softwareVersion();
                result.bug()
                        .ifPresent(bug -> output.row("known", bug.withCaveat(bug.id(), version) + ": " + bug.reason()));
            } else if (result.episode().isPresent()) {
                CheckResult protocol = result.episode().get().result().parts().get(0);
                output.row("rules", protocol.reason());
            }
            result.divergence().ifPresent(divergence -> output.row("differs", divergence.description()));
            output.command(
                    "report", result.run().directory().resolve("report.html").toString());
            return text.toString().lines().toList();
        }
    }
}
