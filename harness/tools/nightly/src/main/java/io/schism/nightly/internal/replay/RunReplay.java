package io.schism.nightly.internal.replay;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.file.ScratchFiles;
import io.schism.api.spi.verdict.Judge;
import io.schism.checkers.CheckResult;
import io.schism.checkers.UsageException;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.core.spi.run.Replayer;
import io.schism.core.spi.run.Replayer.Finding;
import io.schism.core.spi.run.Replayer.Options;
import io.schism.core.spi.run.Replayer.Trial;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nightly.internal.process.RunProcess;
import io.schism.nightly.internal.process.RunProcess.ProcessOutcome;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.spec.Expectation;
import io.schism.results.spi.spec.FaultPlan;
import io.schism.results.spi.spec.TestFile;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.verdict.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Plays a {@link RunReproducer} with {@code schism test} in a child process, and compares that run with it. */
public final class RunReplay implements Replayer.Recording {
    private static final String CONDITIONS = "conditions";

    private final RunReproducer reproducer;
    private final Options options;
    private volatile Optional<RunProcess> playing = Optional.empty();

    /** Why a trial has lost its result, by build. It may have had the failure, so no later trial there can pass. */
    private final Map<Optional<String>, String> losses = new ConcurrentHashMap<>();

    private volatile boolean stopped;

    /** A difference from the recording. It is {@code decisive} if the run then says nothing about the bug. */
    private record Difference(String description, boolean decisive) {}

    /** Prepares to play a reproducer that is trusted, or has been {@linkplain RunReproducer#validate validated}. */
    public RunReplay(RunReproducer reproducer, Options options) {
        this.reproducer = reproducer;
        this.options = options;
    }

    @Override
    public String system() {
        return reproducer.system(options);
    }

    @Override
    public Map<String, String> settings() {
        return reproducer.test().get(TestKey.SET);
    }

    @Override
    public Duration duration() {
        return reproducer.timeLimit();
    }

    /** Returns the {@linkplain RecordedIncident#conditionsIn conditions} that a trial has met. */
    public static List<String> conditionsOf(Trial trial) {
        return trial.details().get(CONDITIONS) instanceof List<?> ids
                ? ids.stream().map(String::valueOf).toList()
                : List.of();
    }

    /** Stops at the first violation. If that is not the recorded one, which it may have cut off, plays to the end. */
    @Override
    public Trial play(Optional<String> binary) {
        Trial trial = play(binary, true);
        boolean cutOff = trial.finding() != Finding.FAILED
                && trial.directory()
                        .map(RunStore::open)
                        .filter(RunDirectory::failedFast)
                        .isPresent();
        return cutOff && !stopped ? play(binary, false) : trial;
    }

    private Trial play(Optional<String> binary, boolean failFast) {
        TestSpec test = test(binary);
        List<String> command = new ArrayList<>(List.of(CampaignRun.TEST));
        options.baselineSources().forEach(source -> command.addAll(List.of("--baseline", source)));
        try {
            Path scratch = ScratchFiles.directory("replay");
            try {
                RunProcess process = new RunProcess(options.schism(), scratch, options.runs());
                process.failFast(failFast);
                playing = Optional.of(process);
                ProcessOutcome outcome = process.run(command, test);
                if (process.rejectedArguments()) {
                    throw new UsageException(outcome.reason());
                }
                Optional.ofNullable(outcome.directory()).ifPresent(this::storeAsReproducer);
                if (outcome.lost()
                        || (outcome.directory() != null
                                && !Files.exists(
                                        RunStore.open(outcome.directory()).verdictFile()))) {
                    losses.putIfAbsent(binary, "an earlier trial lost its result: " + outcome.reason());
                }
                Optional<String> loss = Optional.ofNullable(losses.get(binary));
                Trial trial = assess(outcome, loss);
                return loss.isPresent() ? afterLoss(trial) : trial;
            } finally {
                ScratchFiles.remove(scratch);
            }
        } catch (IOException e) {
            throw new EnvironmentException("cannot use the temporary directory: " + e.getMessage(), e);
        }
    }

    /** Adds {@code lost} to the output of {@code --json}, so that a campaign's retry cannot excuse the loss either. */
    private static Trial afterLoss(Trial trial) {
        Map<String, Object> details = new LinkedHashMap<>(trial.details());
        details.put("lost", true);
        return new Trial(
                trial.finding(),
                trial.verdict(),
                trial.reason(),
                trial.divergence(),
                trial.directory(),
                trial.summary(),
                details);
    }

    @Override
    public void stop() {
        stopped = true;
        playing.ifPresent(RunProcess::stop);
    }

    /** Returns the test that a replay on a build runs. */
    public TestSpec test(Optional<String> binary) {
        TestSpec given = options.overrides().withOptional(TestKey.BINARY, binary);
        reproducer.test().requireNeedsIn(given);
        TestSpec test = reproducer.test().withDefault(TestKey.SYSTEM, system());
        if (!comparedFaults().isEmpty()) {
            // The comparison decides which faults are needed, so the run must not.
            test = test.withPlan(new FaultPlan.Inline(comparedFaults().stream()
                    .map(step -> new FaultPlan.Step(step.fault(), "", true))
                    .toList()));
        }
        if (test.has(TestKey.EXPECT)) {
            // A recording names its time scale unless that was 1, and a slower build must not get another.
            test = test.withDefault(TestKey.TIME_SCALE, 1);
        }
        return test.overriddenBy(given).without(TestKey.EXPECT, TestKey.NEEDS);
    }

    /** Restores what {@link #test} has removed, so that the run's test file replays as strictly as this reproducer. */
    private void storeAsReproducer(Path run) {
        Path file = run.resolve(TestFile.NAME);
        if (reproducer.test().has(TestKey.EXPECT) && Files.isRegularFile(file)) {
            TestSpec requested = reproducer.test().overriddenBy(options.overrides());
            RunStore.open(run)
                    .writeTest(TestFile.read(file)
                            .withOptional(TestKey.PLAN, requested.inlinePlan().map(FaultPlan.class::cast))
                            .with(TestKey.EXPECT, reproducer.expected()));
        }
    }

    /** Returns the faults that a run must repeat to say anything about the expected failure. */
    private List<FaultPlan.Step> comparedFaults() {
        return reproducer.test().has(TestKey.EXPECT) ? reproducer.faults() : List.of();
    }

    private Trial assess(ProcessOutcome outcome, Optional<String> loss) {
        Optional<RunDirectory> stored = Optional.ofNullable(outcome.directory()).map(RunStore::open);
        Optional<Observed> result = stored.flatMap(RunDirectory::readObserved);
        Verdict verdict = Objects.requireNonNullElse(outcome.verdict(), Verdict.UNKNOWN);
        if (result.isEmpty()) {
            return trial(Finding.INCONCLUSIVE, verdict.and(Verdict.UNKNOWN), outcome.reason(), List.of(), stored);
        }
        List<Difference> differences =
                differences(stored.orElseThrow(), result.get().checks());
        Optional<Failure> found = stored.orElseThrow().readFailures().stream()
                .filter(reproducer::isReproducedBy)
                .findFirst();
        Optional<String> doubt = differences.stream()
                .filter(Difference::decisive)
                .map(difference -> "the replay diverged: " + difference.description())
                .findFirst()
                .or(() -> Judge.gap(result.get()))
                .or(() -> Optional.of(outcome.reason()).filter(reason -> verdict == Verdict.UNKNOWN))
                .or(() -> loss);
        boolean invalid = verdict == Verdict.INVALID;
        boolean incomplete =
                doubt.isPresent() || (invalid && stored.orElseThrow().failedFast());
        // A baseline that accepts the failure decides the verdict, but does not fix the bug.
        Finding finding = found.isPresent() ? Finding.FAILED : incomplete ? Finding.INCONCLUSIVE : Finding.PASSED;
        String reason = invalid
                ? found.map(Failure::message).orElse(outcome.reason())
                : doubt.orElse(result.get().failed() ? outcome.reason() : "no violation");
        return trial(finding, Judge.verdict(invalid, incomplete), reason, differences, stored);
    }

    /** Lists the faults that were not injected or hit another role, and then the conditions that were not met. */
    private List<Difference> differences(RunDirectory run, CheckResult result) {
        Map<Integer, InjectedFault> injected = run.readInfo().stream()
                .flatMap(info -> InjectedFault.in(run, info).stream())
                .collect(Collectors.toMap(fault -> fault.planned().id(), fault -> fault));
        Map<Long, String> obstacles = InjectedFault.obstaclesIn(run);
        boolean complete = !run.failedFast();
        List<Difference> differences = new ArrayList<>();
        for (FaultPlan.Step step : comparedFaults()) {
            PlannedFault planned = step.fault();
            difference(step, injected.get(planned.id()), obstacles.get((long) planned.id()))
                    .filter(what -> complete || injected.containsKey(planned.id()))
                    .filter(what -> !planned.fault().equals(FaultPeriod.LAG))
                    .ifPresent(what -> differences.add(new Difference(
                            "fault " + planned.id() + " (" + planned.label() + ") " + what, !step.optional())));
        }
        List<String> met = RecordedIncident.conditionsIn(result);
        reproducer.expected().conditions().stream()
                .filter(condition -> complete && !met.contains(condition))
                .forEach(condition ->
                        differences.add(new Difference("the condition " + condition + " was not met", true)));
        return differences;
    }

    private static Optional<String> difference(
            FaultPlan.Step step, @Nullable InjectedFault fault, @Nullable String obstacle) {
        if (fault == null) {
            return Optional.of("was not injected" + (obstacle == null ? "" : ": " + obstacle));
        }
        if (!step.hits().isEmpty() && !step.hits().equals(fault.hits())) {
            return Optional.of((fault.hits().isEmpty() ? "came while there was no leader" : "hit a " + fault.hits())
                    + ", but the recording has it hit a " + step.hits());
        }
        return !step.optional() && !fault.tookEffect() ? Optional.of("had no verified effect") : Optional.empty();
    }

    private Trial trial(
            Finding finding, Verdict verdict, String reason, List<Difference> differences, Optional<RunDirectory> run) {
        Optional<String> divergence =
                differences.stream().map(Difference::description).findFirst();
        Optional<Failure.Card> card = run.stream()
                .flatMap(directory -> directory.readCards().stream())
                .filter(found -> verdict == Verdict.INVALID)
                .min(Comparator.comparing(found -> !found.violation().equals(reason)));
        List<String> summary = new ArrayList<>(List.of(
                "",
                verdict.id().toUpperCase(Locale.ROOT) + "  "
                        + new RunReproducer(reproducer.test().overriddenBy(options.overrides())).describe(),
                ""));
        card.ifPresentOrElse(found -> summary.addAll(found.lines()), () -> summary.add("        " + reason));
        card.ifPresent(found -> summary.add("id      " + found.id()));
        if (verdict == Verdict.INVALID && finding != Finding.FAILED) {
            Expectation expected = reproducer.expected();
            summary.add("note    This is not the recorded failure"
                    + (expected.guarantee().isEmpty() ? "." : ", which violates " + expected.guarantee() + "."));
        }
        divergence.ifPresent(description -> summary.add("differs " + description));
        run.filter(directory -> card.isEmpty())
                .ifPresent(directory -> summary.add("report  " + directory.reportFile()));
        Map<String, Object> details = new LinkedHashMap<>();
        card.ifPresent(found -> details.put("id", found.id()));
        run.flatMap(RunDirectory::readChecks)
                .ifPresent(result -> details.put(CONDITIONS, RecordedIncident.conditionsIn(result)));
        return new Trial(finding, verdict, reason, divergence, run.map(RunDirectory::path), summary, details);
    }
}
