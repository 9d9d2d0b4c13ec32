package io.schism.nightly.internal.shrink;

import io.schism.api.spi.shrink.DeltaDebugging;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.UsageException;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.run.Replayer.Options;
import io.schism.core.spi.run.Tally;
import io.schism.core.spi.run.TrialRunner;
import io.schism.nightly.internal.assess.RunLinks;
import io.schism.nightly.internal.process.MachineCapacity;
import io.schism.nightly.internal.process.SharingRules;
import io.schism.nightly.internal.replay.RecordedIncident;
import io.schism.nightly.internal.replay.RecordedIncident.Selection;
import io.schism.nightly.internal.replay.RunReproducer;
import io.schism.results.spi.report.CommandLine;
import io.schism.results.spi.spec.TestFile;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.AtomicFile;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Searches for a short run that reliably violates the same guarantee as a failing one. It starts from the smallest run
 * that the evidence suggests, and grows it until it fails. It then removes what is not needed, and repeats the
 * faults, because one round of them rarely fails every time. All trials have the original seed. A new search of the
 * same run resumes from the logged trials.
 *
 * <p>Call {@link #run} once. {@link #stop} is thread-safe.
 */
public final class RunShrinker {
    /** The trials in which the whole run must fail once, if no part of it has. */
    private static final int WHOLE_RUN_TRIALS = 4;

    /** The trials from which the failure rate of the result is reported. */
    private static final int MEASUREMENTS = 5;

    private static final int FEW_FAULTS = 2;

    /** The directory, within that of a run, of its trials. Neither a reproducer nor a resumed search needs them. */
    public static final String TRIALS = "shrunk/runs";

    private final RecordedIncident incident;
    private final Options options;
    private final Optional<String> binary;
    private final Path run;
    private final Path file;
    private final Consumer<String> progress;
    private final TrialRunner runner;
    private final SelectionTrials trials;
    private final ShrinkCandidates candidates;
    private final List<Selection> tooSmall = new ArrayList<>();

    /** The selections that have failed, smallest first. */
    private final Deque<Selection> failing = new ArrayDeque<>();

    /**
     * The result of a search.
     *
     * @param reproducer the file; empty if no trial has failed
     * @param lines describes the result for the console
     * @param minimal whether the search has removed all that it could
     */
    public record Result(Optional<Path> reproducer, List<String> lines, boolean minimal) {
        /** Creates a result that is not known to be minimal. */
        public Result(Optional<Path> reproducer, List<String> lines) {
            this(reproducer, lines, false);
        }
    }

    /**
     * Prepares to shrink a run.
     *
     * @param schism the command that starts Schism, without a subcommand
     * @param given the user's options, which alone name programs and hosts
     * @param progress receives a line for each trial; must be thread-safe
     * @throws UsageException if the run is not an invalid real-time run, or needs an option that was not given
     */
    public static RunShrinker of(
            Plugins plugins,
            List<String> schism,
            RunDirectory run,
            TestSpec given,
            Duration budget,
            Consumer<String> progress) {
        return new RunShrinker(
                new RecordedIncident(plugins, run, Optional.empty()),
                run.path(),
                new Options(plugins, schism, given.without(TestKey.BINARY), trialsIn(run.path())),
                given.find(TestKey.BINARY),
                budget,
                progress);
    }

    /** Prepares to shrink the run in a directory. Only {@code options} and {@code binary} name programs and hosts. */
    public RunShrinker(
            RecordedIncident incident,
            Path run,
            Options options,
            Optional<String> binary,
            Duration budget,
            Consumer<String> progress) {
        if (incident.id().isEmpty()) {
            throw new UsageException(
                    Files.exists(RunStore.open(run).verdictFile())
                            ? "it is not invalid, so there is nothing to shrink; specify an invalid run"
                            : "it stored no verdict; repeat it with schism replay, and shrink that run");
        }
        incident.whole().validate(options);
        incident.whole().test().requireNeedsIn(options.overrides().withOptional(TestKey.BINARY, binary));
        this.incident = incident;
        this.options = options;
        this.binary = binary;
        this.run = run;
        this.file = run.resolve(RunLinks.shrunkFile(incident.id()));
        this.progress = progress;
        this.runner = new TrialRunner(progress, Optional.of(budget), Optional.of(file.resolveSibling("trials.jsonl")));
        this.trials = new SelectionTrials(incident, options, binary, runner, progress);
        this.candidates = new ShrinkCandidates(options.plugins(), incident);
    }

    /** Returns the directory for the trials of a run. */
    public static Path trialsIn(Path run) {
        return run.resolve(TRIALS);
    }

    /** Returns a search for the same failure in lock-step. */
    public LockStepShrinker inLockStep() {
        return new LockStepShrinker(options.plugins(), incident, run, programsAndSettings(), progress);
    }

    /** Returns the user's programs and hosts, with the settings that the constructor has checked. */
    private TestSpec programsAndSettings() {
        return TestSpec.EMPTY
                .withSettings(incident.info().settings())
                .overriddenBy(options.overrides())
                .withOptional(TestKey.BINARY, binary);
    }

    /** Lets trials share the machine, unless they could cause each other's failure. Call this before {@link #run}. */
    public void useMachine(MachineCapacity capacity) {
        TestSpec test = incident.whole().test().overriddenBy(options.overrides());
        if (SharingRules.allowsNeighbors(options.plugins(), test) && !incident.missedDeadline()) {
            trials.useMachine(capacity);
        }
    }

    /** Shrinks until nothing more can be removed or the budget is spent, and writes the best reproducer so far. */
    public Result run() {
        progress.accept("searching for a short run with the same kind of violation ("
                + incident.whole().expected().guarantee() + "), starting from "
                + incident.whole().describe());
        boolean finished = true;
        try {
            guess();
            if (!failing.isEmpty()) {
                reduce(best());
                if (best().faults().size() > FEW_FAULTS) {
                    reduce(candidates.repeated(best())); // one round may have passed by chance
                }
                measure();
            }
        } catch (SelectionTrials.BudgetExhaustedException e) {
            finished = false;
        }
        String resume =
                "The search " + (stopped() ? "was stopped" : "ran out of time") + "; run schism shrink to resume it.";
        if (failing.isEmpty()) {
            if (finished) {
                runner.forget(); // the next search would otherwise only read these trials
            }
            String advice = "Shrink again on an idle machine, or use the run directory in place of a reproducer.";
            return new Result(
                    Optional.empty(), List.of("The failure was not reproduced. " + (finished ? advice : resume)));
        }
        RunReproducer reproducer = write(best());
        List<String> lines = new ArrayList<>(List.of(
                "shrunk  " + reproducer.describe(),
                "rate    failed in " + reproducer.expected().failed() + " of "
                        + Formats.count(reproducer.expected().runs(), "run"),
                "file    " + file,
                "replay  "
                        + CommandLine.replayOnSameBuild(
                                options.plugins().path(), programsAndSettings(), file.toString())));
        if (!finished) {
            lines.add(resume);
        }
        return new Result(Optional.of(file), lines, finished);
    }

    /** Stops the current trial and the search. */
    public void stop() {
        runner.stop();
    }

    /** Returns whether {@link #stop} was called. */
    public boolean stopped() {
        return runner.stopped();
    }

    /** Tries ever larger parts of the run until one fails. */
    private void guess() {
        Selection whole = Selection.of(incident.faultsBeforeViolation());
        List<Selection> ordered = candidates.guesses();
        for (Selection guess : ordered) {
            if (isUntried(guess)) {
                if (!guess.equals(ordered.get(0)) && displaces(guess, whole)) {
                    break;
                }
                trials.playAhead(ordered.stream().filter(this::isUntried).toList());
            }
            if (!trials.diverged(guess.withRounds(1)) && adoptIfFailing(guess)) {
                return;
            }
        }
        if (isUntried(whole)) {
            trials.playAhead(Collections.nCopies(WHOLE_RUN_TRIALS, whole));
        }
        if (trials.playUntil(whole, tally -> tally.failed() > 0 || tally.conclusive() >= WHOLE_RUN_TRIALS)
                        .failed()
                > 0) {
            adopt(whole);
        }
    }

    /** Returns whether a trial of a guess would take the last chance to play the whole run, which is known to fail. */
    private boolean displaces(Selection guess, Selection whole) {
        Duration needed = incident.part(whole).timeLimit();
        return runner.hasTimeFor(needed)
                && !runner.hasTimeFor(
                        needed.plus(incident.part(guess).timeLimit()).plus(incident.overhead()));
    }

    /** Removes faults, requests, clients, nodes and time, for as long as a trial fails. */
    private void reduce(Selection start) {
        // The run without faults comes last, when a subset that has passed may make it unnecessary.
        var _ = DeltaDebugging.of(
                start.faults(), subset -> !subset.isEmpty() && adoptIfFailing(start.withFaults(subset)));
        adoptIfFailing(best().withFaults(List.of()));
        adoptIfFailing(best().withFaults(best().faults()));
        adoptIfFailing(best().withOptions(candidates.lighterLoad(best())));
        reduceClients();
        adoptIfFailing(best().withOptions(candidates.fewerNodes(best())));
        adoptIfFailing(best().withHalvedHolds());
    }

    /** Divides the number of clients for as long as a trial fails. */
    private void reduceClients() {
        Optional<TestSpec> fewer = candidates.fewerClients(best());
        while (fewer.isPresent() && adoptIfFailing(best().withOptions(fewer.get()))) {
            fewer = candidates.fewerClients(best());
        }
    }

    /**
     * Settles on the smallest selection that, when repeated, fails in every trial. A reduction may have failed by luck,
     * so a pass undoes it. If none is that reliable, takes the one with the highest failure rate.
     */
    private void measure() {
        Predicate<Tally> measured = tally -> tally.conclusive() >= MEASUREMENTS;
        double highest = 0;
        for (Selection selection : List.copyOf(failing)) {
            Selection repeated = candidates.repeated(selection);
            Tally before = trials.tally(repeated);
            if (before.passed() == 0) {
                trials.playAhead(Collections.nCopies(Math.max(0, MEASUREMENTS - before.conclusive()), repeated));
            }
            double rate = trials.playUntil(repeated, measured.or(tally -> tally.failed() < tally.conclusive()))
                    .failureRate();
            if (rate > highest) {
                highest = rate;
                adopt(repeated);
            }
            if (rate == 1) {
                break;
            }
        }
        var _ = trials.playUntil(best(), measured);
    }

    private Selection best() {
        return failing.getFirst();
    }

    private boolean adoptIfFailing(Selection smaller) {
        if (tooSmall.stream().anyMatch(guess -> guess.includes(smaller))) {
            return false;
        }
        Tally tally = trials.playUntil(smaller, sofar -> sofar.conclusive() > 0 || trials.diverged(smaller));
        if (tally.failed() > 0) {
            adopt(smaller);
        } else if (tally.conclusive() > 0) {
            tooSmall.add(smaller);
        }
        return tally.failed() > 0;
    }

    /** Writes the file. */
    private RunReproducer write(Selection selection) {
        RunReproducer measured = trials.measured(selection);
        AtomicFile.write(file, TestFile.versioned(measured.test()));
        return measured;
    }

    private void adopt(Selection selection) {
        failing.addFirst(selection);
        var _ = write(selection); // in case this process is killed
    }

    private boolean isUntried(Selection selection) {
        return !trials.hasPlayed(selection)
                && !trials.diverged(selection.withRounds(1))
                && tooSmall.stream().noneMatch(guess -> guess.includes(selection));
    }
}
