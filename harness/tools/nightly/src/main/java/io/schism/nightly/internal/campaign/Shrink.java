package io.schism.nightly.internal.campaign;

import io.schism.api.environment.EnvironmentException;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.FaultPeriod;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.Formats;
import io.schism.core.spi.plugin.Plugins;
import io.schism.nemesis.catalog.FaultCatalog;
import io.schism.nemesis.schedule.PlannedFault;
import io.schism.nightly.internal.campaign.RunProcess.Outcome;
import io.schism.results.RunInfo;
import io.schism.results.spi.report.CommandLine;
import io.schism.results.spi.store.AtomicFile;
import io.schism.results.spi.store.RunDirectory;
import io.schism.workloads.catalog.Workloads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Searches for the smallest run that reproduces a failure, by reducing nodes, faults, duration and clients. Runs are
 * nondeterministic, so each candidate is repeated until {@link FailureCheck} decides. A new search of the same run
 * resumes from the logged trials.
 *
 * <p>Call {@link #run} once. {@link #stop} is thread-safe.
 */
public final class Shrink {
    private static final String DIRECTORY = "shrunk";
    private static final String STEPS = "steps.md";

    private static final String UNFINISHED =
            "\nThe search did not finish, so a smaller run may exist. Run schism shrink to resume it.\n";
    /** The maximum number of runs used to estimate the initial failure rate. */
    private static final int INITIAL_TRIALS = 6;
    /** The maximum number of runs that test whether the faults active during the violation suffice to reproduce it. */
    private static final int ACTIVE_FAULT_TRIALS = 3;
    /** The period after healing in which a fault still counts as active, because its effect may be delayed. */
    private static final Duration EFFECT_DELAY = Duration.ofSeconds(1);

    private static final int MIN_NODES = 3;
    private static final int MIN_CLIENTS = 6;
    private static final Duration MIN_FAULT_DURATION = Duration.ofSeconds(1);
    private static final Duration TIME_AFTER_LAST_FAULT = Duration.ofSeconds(3);

    private final Plugins plugins;
    private final Path directory;
    private final Duration budget;
    private final Consumer<String> progress;
    private final RunProcess process;
    private final FailureCheck check;
    private final RunDirectory failedRun;
    private final Setup original;
    /** The original setup with only the faults that were active during the violation. */
    private final Setup activeFaultsOnly;

    private final SoughtFailure sought;
    private final String anomaly;
    private final long startNanos = System.nanoTime();
    private volatile boolean stopped;
    private boolean interrupted;
    private Setup smallest;
    /** The setup after reducing the nodes, but before delta debugging removes faults. */
    private Setup allFaults;

    private double rate;

    /** Ends the search when the budget is spent. The smallest setup so far is the result. */
    private static final class BudgetExhaustedException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    /**
     * Prepares to shrink a run.
     *
     * @param schism the command that starts Schism, without a subcommand
     * @param run an invalid run
     * @param progress receives a progress line for each step
     * @throws IllegalArgumentException if the run is not invalid
     */
    public Shrink(Plugins plugins, List<String> schism, RunDirectory run, Duration budget, Consumer<String> progress) {
        this(plugins, schism, run, UnaryOperator.identity(), budget, progress);
    }

    /** Prepares to shrink a run whose files are not trusted. Only the setup that {@code confine} returns is executed. */
    Shrink(
            Plugins plugins,
            List<String> schism,
            RunDirectory run,
            UnaryOperator<Setup> confine,
            Duration budget,
            Consumer<String> progress) {
        this.plugins = plugins;
        Optional<CheckResult> verdict = run.readVerdict();
        if (verdict.map(CheckResult::verdict).orElse(Verdict.UNKNOWN) != Verdict.INVALID) {
            throw new IllegalArgumentException(
                    run.path() + " is not invalid, so there is nothing to shrink; specify an invalid run");
        }
        RunInfo info = run.readInfo()
                .orElseThrow(
                        () -> new IllegalArgumentException(run.path() + " has no run.json, so it cannot be repeated"));
        this.directory = run.path().toAbsolutePath().resolve(DIRECTORY);
        this.failedRun = run;
        this.budget = budget;
        this.progress = progress;
        this.process = new RunProcess(schism, directory);
        this.sought = SoughtFailure.of(run);
        this.anomaly = sought.key();
        process.failFast(!sought.amongKnownBugs());
        this.original = confine.apply(Setup.of(info, verifiedFaults(run)));
        this.activeFaultsOnly = original.with(activeDuringViolation(run, verdict.orElseThrow(), original.faults()));
        this.smallest = original;
        this.allFaults = original;
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw new EnvironmentException("cannot create " + directory + ": " + e.getMessage(), e);
        }
        this.check = new FailureCheck(directory.resolve("tries.jsonl"));
    }

    /**
     * Returns the planned faults that were verified to have taken effect during the run. If faults start on events, also
     * returns those that only began: a crash can cut short the operation that triggered it.
     */
    static List<PlannedFault> verifiedFaults(RunDirectory run) {
        List<PlannedFault> planned = run.readPlan().faults();
        boolean triggered = planned.stream().anyMatch(fault -> fault.on().isPresent());
        Set<Long> ids = run.readFaults().stream()
                .filter(fault -> Boolean.TRUE.equals(fault.happened()) || (triggered && fault.begun() != null))
                .map(FaultPeriod::id)
                .collect(Collectors.toSet());
        return planned.stream().filter(fault -> ids.contains((long) fault.id())).toList();
    }

    /** Returns the faults that were active during or just before the violation, or all faults if none was. */
    private static List<PlannedFault> activeDuringViolation(
            RunDirectory run, CheckResult verdict, List<PlannedFault> all) {
        LongSummaryStatistics times = evidence(verdict)
                .flatMap(item -> item.operations().stream())
                .mapToLong(Operation::time)
                .filter(time -> time >= 0)
                .summaryStatistics();
        Set<Long> activeIds = run.readFaults().stream()
                .filter(fault -> fault.begun() != null && fault.begun() <= times.getMax())
                .filter(fault -> fault.healed() == null || fault.healed() + EFFECT_DELAY.toNanos() >= times.getMin())
                .map(FaultPeriod::id)
                .collect(Collectors.toSet());
        List<PlannedFault> likely = all.stream()
                .filter(fault -> activeIds.contains((long) fault.id()))
                .toList();
        return likely.isEmpty() ? all : likely;
    }

    /** Returns the first evidence of the first invalid checker. */
    private static Stream<Evidence> evidence(CheckResult result) {
        return Stream.concat(
                        result.evidence().stream(),
                        result.parts().stream()
                                .filter(part -> part.verdict() == Verdict.INVALID)
                                .flatMap(Shrink::evidence))
                .limit(1);
    }

    /**
     * Shrinks until nothing more can be removed or the budget is spent, then writes the fault plan and the steps to
     * reproduce.
     *
     * @return the steps to reproduce the failure; empty if it was not reproduced
     */
    public Optional<String> run() {
        progress.accept("searching for the smallest run that reproduces " + anomaly + ", starting from "
                + Formats.count(original.faults().size(), "fault") + " on "
                + Formats.count(original.number(Setup.NODES), "node"));
        boolean complete = false;
        try {
            Setup startingPoint = failsWithActiveFaultsOnly() ? activeFaultsOnly : original;
            smallest = startingPoint;
            int failed = 0;
            for (int i = 0; i < INITIAL_TRIALS && failed < 2 + i / 3; i++) {
                failed += check.runTrial(startingPoint, () -> fails(startingPoint)) ? 1 : 0;
            }
            progress.accept(
                    (startingPoint.equals(original) ? "the original plan fails in " : "the reduced plan fails in ")
                            + check.describeRate(startingPoint));
            if (check.count(startingPoint).failed() > 0) {
                rate = check.rate(startingPoint);
                complete = reduce();
            }
        } catch (BudgetExhaustedException e) {
            interrupted = true;
            progress.accept((stopped ? "stopped" : "time budget exhausted") + "; run the same command to resume");
        }
        boolean reproduced = check.count(smallest).failed() > 0;
        AtomicFile.write(directory.resolve("plan.jsonl"), smallest.plan());
        String steps = reproduced
                ? steps() + (complete ? "" : UNFINISHED)
                : interrupted
                        ? "The time budget ran out before the failure was reproduced. Run schism shrink to resume the search.\n"
                        : "The failure was not reproduced: the original plan failed in " + check.describeRate(original)
                                + ".\n";
        if (!stopped) {
            // A campaign treats a run without this file as not yet shrunk.
            AtomicFile.write(directory.resolve(STEPS), steps);
        }
        return reproduced ? Optional.of(steps) : Optional.empty();
    }

    /** Returns whether {@link #stop} was called, in which case the result may not be minimal. */
    public boolean stopped() {
        return stopped;
    }

    /** Returns whether the budget or {@link #stop} ended the search early. */
    public boolean interrupted() {
        return interrupted;
    }

    /**
     * Returns whether the faults that were active during the violation suffice to reproduce it. If so, most faults can
     * usually be removed at once.
     */
    private boolean failsWithActiveFaultsOnly() {
        int left = original.faults().size() - activeFaultsOnly.faults().size();
        if (left == 0) {
            return false;
        }
        progress.accept("trying only the faults active during the violation: " + faults(activeFaultsOnly.faults()));
        for (int i = 0; i < ACTIVE_FAULT_TRIALS; i++) {
            if (check.runTrial(activeFaultsOnly, () -> fails(activeFaultsOnly))) {
                progress.accept("accepted: removed the other " + Formats.count(left, "fault"));
                return true;
            }
        }
        progress.accept("rejected: fails in " + check.describeRate(activeFaultsOnly));
        return false;
    }

    /**
     * Reduces the nodes, faults, duration and clients while the run still fails. Returns false if a harness error ended
     * the search early; the result so far is kept.
     */
    private boolean reduce() {
        try {
            int nodes = original.number(Setup.NODES);
            int clients = original.number(Setup.CONCURRENCY);
            if (nodes > MIN_NODES && original.resizable(plugins)) {
                // Keep the clients per node constant, because workloads need the client count to be a multiple of the
                // node count.
                adoptIfFailing(
                        smallest.with(Setup.NODES, Integer.toString(MIN_NODES))
                                .with(Setup.CONCURRENCY, Integer.toString(Math.max(1, clients / nodes) * MIN_NODES)),
                        MIN_NODES + " nodes");
            }
            allFaults = smallest;
            DeltaDebugging.of(allFaults.faults(), subset -> adoptIfFailing(allFaults.with(subset), faults(subset)));
            tryWithoutEach();
            smallest.faults().forEach(this::shorten);
            Duration timeLimit = Duration.ofSeconds(
                    smallest.end().plus(TIME_AFTER_LAST_FAULT).toSeconds() + 1);
            adoptIfFailing(
                    smallest.with(Setup.TIME_LIMIT, timeLimit.toSeconds() + "s"),
                    "time limit of " + timeLimit.toSeconds() + " s");
            clients = smallest.number(Setup.CONCURRENCY);
            while (clients > MIN_CLIENTS
                    && adoptIfFailing(
                            smallest.with(Setup.CONCURRENCY, Integer.toString(clients / 2)),
                            clients / 2 + " clients")) {
                clients /= 2;
            }
            return true;
        } catch (EnvironmentException e) {
            progress.accept(e.getMessage() + "; keeping the smallest run found so far");
            return false;
        }
    }

    /**
     * Tests the removal of each remaining fault, so that the steps to reproduce report each fault's measured rather
     * than inferred effect.
     */
    private void tryWithoutEach() {
        for (PlannedFault fault : smallest.faults()) {
            List<PlannedFault> others = without(fault);
            if (check.count(smallest.with(others)).runs() == 0
                    && adoptIfFailing(smallest.with(others), faults(others))) {
                tryWithoutEach();
                return;
            }
        }
    }

    private List<PlannedFault> without(PlannedFault fault) {
        return smallest.faults().stream()
                .filter(other -> other.id() != fault.id())
                .toList();
    }

    /** Halves the duration of a fault for as long as the failure still reproduces. */
    private void shorten(PlannedFault fault) {
        PlannedFault shorter = fault.withHold(fault.hold().dividedBy(2));
        if (shorter.hold().compareTo(MIN_FAULT_DURATION) >= 0) {
            List<PlannedFault> faults = smallest.faults().stream()
                    .map(other -> other.id() == fault.id() ? shorter : other)
                    .toList();
            if (adoptIfFailing(smallest.with(faults), shorter.label() + " for " + seconds(shorter.hold()))) {
                shorten(shorter);
            }
        }
    }

    /** Stops the current run and the search. */
    public void stop() {
        stopped = true;
        process.stop();
    }

    /** Adopts the smaller setup if it still reproduces the failure. */
    private boolean adoptIfFailing(Setup smaller, String description) {
        boolean fails = check.stillFails(smaller, rate, () -> fails(smaller));
        progress.accept(
                (fails ? "accepted: " : "rejected: ") + description + ", fails in " + check.describeRate(smaller));
        if (fails) {
            smallest = smaller;
            // A smaller setup may fail more often, which lets the following steps decide with fewer runs.
            rate = Math.max(rate, check.rateLowerBound(smaller));
        }
        return fails;
    }

    /** Runs the setup once and returns whether it produced the same anomaly. */
    private boolean fails(Setup setup) {
        return sought.occursIn(attempt(setup));
    }

    private Outcome attempt(Setup setup) {
        if (stopped || System.nanoTime() - startNanos > budget.toNanos()) {
            throw new BudgetExhaustedException();
        }
        Path plan = directory.resolve("tried.jsonl");
        AtomicFile.write(plan, setup.plan());
        Outcome outcome = process.run(setup.arguments(plan));
        process.recorded();
        if (stopped) {
            throw new BudgetExhaustedException();
        }
        if (outcome.verdict() == null) {
            throw new EnvironmentException("a run ended without a verdict: " + outcome.reason());
        }
        return outcome;
    }

    private static String faults(List<PlannedFault> faults) {
        return faults.isEmpty()
                ? "no faults"
                : String.join(
                        ", ",
                        faults.stream()
                                .map(fault -> fault.label() + " at " + seconds(fault.at()))
                                .toList());
    }

    /** Returns the steps to reproduce the failure, with the contribution of each fault. */
    private String steps() {
        FaultCatalog catalog = plugins.faults();
        Optional<ConcreteFaults> concrete = ConcreteFaults.find(smallest, sought, directory.resolve("runs"), failedRun);
        List<String> steps = new ArrayList<>();
        steps.add("Start " + Formats.count(smallest.number(Setup.NODES), "node") + " of "
                + failedRun.readInfo().map(RunInfo::software).orElseThrow()
                + (smallest.settings().isEmpty() ? "" : " with " + settings(smallest.settings())) + ".");
        steps.add("For " + smallest.options().get(Setup.TIME_LIMIT) + ", let "
                + Formats.count(smallest.number(Setup.CONCURRENCY), "client") + " "
                + Workloads.all().stream()
                        .filter(workload ->
                                workload.name().equals(smallest.options().get("workload")))
                        .map(workload -> workload.description().clients())
                        .findFirst()
                        .orElse("run the workload")
                + ".");
        for (PlannedFault fault : smallest.faults()) {
            steps.add("At " + seconds(fault.at())
                    + fault.on()
                            .map(trigger -> " or later, on the event " + trigger)
                            .orElse("")
                    + (fault.hold().isZero() ? "" : ", for " + seconds(fault.hold()))
                    + fault.until()
                            .map(trigger -> " or until the event " + trigger)
                            .orElse("") + ": "
                    + concrete.map(found -> found.step(fault))
                            .orElseGet(() -> catalog.variant(fault.fault(), fault.variant())
                                    .summary())
                    + " " + describeRateWithout(fault));
        }
        StringBuilder text = new StringBuilder("# Steps to reproduce " + anomaly + "\n\n");
        for (int i = 0; i < steps.size(); i++) {
            text.append(i + 1).append(". ").append(steps.get(i)).append('\n');
        }
        concrete.ifPresent(found -> text.append("\nNode names and roles are those of " + found.run() + ".\n"));
        return text.append("\nThis fails in " + check.describeRate(smallest) + ". ")
                .append(String.format(
                        Locale.ROOT,
                        "Each reduction was confirmed by repeated runs, with an error probability of %.0f %%.%n%n",
                        100 * FailureCheck.FALSE_ACCEPT_RATE))
                .append("```\n"
                        + CommandLine.schism(process.userArguments(smallest.arguments(directory.resolve("plan.jsonl"))))
                        + "\n```\n")
                .toString();
    }

    /** Describes the failure rate without this fault, as measured before durations and clients were reduced. */
    private String describeRateWithout(PlannedFault fault) {
        List<PlannedFault> others = allFaults.faults().stream()
                .filter(other -> other.id() != fault.id()
                        && smallest.faults().stream().anyMatch(left -> left.id() == other.id()))
                .toList();
        Setup without = allFaults.with(others);
        return !check.hasTrials(without)
                ? "No run omitted this fault."
                : "Without this fault, the test failed in " + check.describeRate(without) + ".";
    }

    private static String settings(Map<String, String> settings) {
        return String.join(
                ", ",
                settings.entrySet().stream()
                        .map(setting -> setting.getKey() + "=" + setting.getValue())
                        .toList());
    }

    private static String seconds(Duration time) {
        return String.format(Locale.ROOT, "%.1f s", time.toMillis() / 1000.0);
    }

    /** Sets whether runs stop at their first violation, which is the default. Call this before {@link #run}. */
    public void failFast(boolean enabled) {
        process.failFast(enabled && !sought.amongKnownBugs());
    }
}
