package io.schism.harness.nights;

import io.schism.checkers.Amounts;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.Operation;
import io.schism.harness.environment.EnvironmentException;
import io.schism.harness.nights.RunProcess.Ended;
import io.schism.harness.run.PlanFile;
import io.schism.nemesis.catalog.FaultCatalog;
import io.schism.nemesis.schedule.PlannedFault;
import io.schism.results.FaultWindow;
import io.schism.results.RunInfo;
import io.schism.results.report.CommandLine;
import io.schism.results.store.AtomicFile;
import io.schism.results.store.RunDirectory;
import io.schism.workloads.catalog.Workloads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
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
    private static final String FOLDER = "shrunk";
    private static final String STEPS = "steps.md";

    private static final String UNFINISHED =
            "\nThe search did not finish, so a smaller run may exist. Run ./schism shrink to resume it.\n";
    private static final String CONTROL_HINT = "Use --control KEY=VALUE to name a setting that avoids the bug.";
    /** The maximum number of trials that estimate the initial failure rate. */
    private static final int FIRST = 6;
    /** The maximum number of trials with only the faults that were active during the violation. */
    private static final int AT_ONCE = 3;
    /** The period after healing in which a fault still counts as active, because its effect may be delayed. */
    private static final Duration AFTERMATH = Duration.ofSeconds(1);

    private static final int FEW_NODES = 3;
    private static final int FEW_CLIENTS = 6;
    private static final Duration SHORT_HOLD = Duration.ofSeconds(1);
    private static final Duration AFTER_THE_LAST = Duration.ofSeconds(3);

    private final Path folder;
    private final Duration budget;
    private final Consumer<String> narrator;
    private final RunProcess process;
    private final FailureCheck check;
    private final Setup first;
    /** The original setup with only the faults that were active during the violation. */
    private final Setup likeliest;

    private final String anomaly;
    private final long began = System.nanoTime();
    private volatile boolean stopped;
    private boolean interrupted;
    private Setup smallest;
    /** The setup after reducing the nodes, but before delta debugging removes faults. */
    private Setup allFaults;

    private double rate;

    /** Ends the search when the budget is spent. The smallest setup so far is the result. */
    private static final class TimeUpException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    /**
     * Prepares to shrink a run.
     *
     * @param schism the command that starts Schism, without a subcommand
     * @param run an invalid run
     * @param narrator receives a progress line for each step
     * @throws IllegalArgumentException if the run is not invalid
     */
    public Shrink(List<String> schism, RunDirectory run, Duration budget, Consumer<String> narrator) {
        Optional<CheckResult> verdict = run.readVerdict();
        if (verdict.map(CheckResult::verdict).orElse(Verdict.UNKNOWN) != Verdict.INVALID) {
            throw new IllegalArgumentException(
                    run.path() + " is not invalid, so there is nothing to shrink; specify an invalid run");
        }
        RunInfo info = run.readInfo()
                .orElseThrow(
                        () -> new IllegalArgumentException(run.path() + " has no run.json, so it cannot be repeated"));
        this.folder = run.path().toAbsolutePath().resolve(FOLDER);
        this.budget = budget;
        this.narrator = narrator;
        this.process = new RunProcess(schism, folder);
        this.anomaly = RunProcess.anomaly(verdict);
        this.first = Setup.of(info, happened(run));
        this.likeliest = first.with(atContradiction(run, verdict.orElseThrow(), first.faults()));
        this.smallest = first;
        this.allFaults = first;
        try {
            Files.createDirectories(folder);
        } catch (IOException e) {
            throw new EnvironmentException("cannot create " + folder + ": " + e.getMessage(), e);
        }
        this.check = new FailureCheck(folder.resolve("tries.jsonl"));
    }

    /** Returns the planned faults that were verified. */
    private static List<PlannedFault> happened(RunDirectory run) {
        Set<Long> proved = new HashSet<>();
        run.readFaults().stream()
                .filter(fault -> Boolean.TRUE.equals(fault.happened()))
                .forEach(fault -> proved.add(fault.id()));
        return PlanFile.read(run.faultsFile()).faults().stream()
                .filter(fault -> proved.contains((long) fault.id()))
                .toList();
    }

    /** Returns the faults that were active during or just before the violation, or all faults if none was. */
    private static List<PlannedFault> atContradiction(RunDirectory run, CheckResult verdict, List<PlannedFault> all) {
        LongSummaryStatistics times = evidence(verdict)
                .flatMap(shown -> shown.operations().stream())
                .mapToLong(Operation::time)
                .filter(time -> time >= 0)
                .summaryStatistics();
        Set<Long> inForce = run.readFaults().stream()
                .filter(fault -> fault.begun() != null && fault.begun() <= times.getMax())
                .filter(fault -> fault.healed() == null || fault.healed() + AFTERMATH.toNanos() >= times.getMin())
                .map(FaultWindow::id)
                .collect(Collectors.toSet());
        List<PlannedFault> likely = all.stream()
                .filter(fault -> inForce.contains((long) fault.id()))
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
     * Shrinks until nothing more can be removed or the budget is spent, then writes the plan and the steps.
     *
     * @return the steps to reproduce the failure; empty if it was not reproduced
     */
    public Optional<String> run() {
        narrator.accept("searching for the smallest run that reproduces " + anomaly + ", starting from "
                + Amounts.count(first.faults().size(), "fault") + " on "
                + Amounts.count(first.number(Setup.NODES), "node"));
        boolean complete = false;
        try {
            Setup begin = likeliestFails() ? likeliest : first;
            smallest = begin;
            int failed = 0;
            for (int i = 0; i < FIRST && failed < 2 + i / 3; i++) {
                failed += check.once(begin, () -> fails(begin)) ? 1 : 0;
            }
            narrator.accept((begin.equals(first) ? "the original plan fails in " : "the reduced plan fails in ")
                    + check.odds(begin));
            if (check.count(begin).failed() > 0) {
                rate = check.rate(begin);
                complete = reduce();
            }
        } catch (TimeUpException e) {
            interrupted = true;
            narrator.accept((stopped ? "stopped" : "time budget exhausted") + "; run the same command to resume");
        }
        boolean failedAgain = check.count(smallest).failed() > 0;
        AtomicFile.write(folder.resolve("plan.jsonl"), smallest.plan());
        String steps = failedAgain
                ? steps() + (complete ? "" : UNFINISHED)
                : interrupted
                        ? "The time budget ran out before the failure was reproduced. Run ./schism shrink to resume the search.\n"
                        : "The failure was not reproduced: the original plan failed in " + check.odds(first) + ".\n";
        if (!stopped) {
            // A campaign treats a run without this file as not yet shrunk.
            AtomicFile.write(folder.resolve(STEPS), steps);
        }
        return failedAgain ? Optional.of(steps) : Optional.empty();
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
     * Returns whether the faults active during the violation reproduce it, which usually removes most faults at once.
     */
    private boolean likeliestFails() {
        int left = first.faults().size() - likeliest.faults().size();
        if (left == 0) {
            return false;
        }
        narrator.accept("trying only the faults active during the violation: " + faults(likeliest.faults()));
        for (int i = 0; i < AT_ONCE; i++) {
            if (check.once(likeliest, () -> fails(likeliest))) {
                narrator.accept("accepted: removed the other " + Amounts.count(left, "fault"));
                return true;
            }
        }
        narrator.accept("rejected: fails in " + check.odds(likeliest));
        return false;
    }

    /** Reduces the setup. Returns false if a harness error ended the search early; the result so far is kept. */
    private boolean reduce() {
        try {
            int nodes = first.number(Setup.NODES);
            int clients = first.number(Setup.CONCURRENCY);
            if (nodes > FEW_NODES && first.resizable()) {
                // Keep the clients per node constant, because workloads need a multiple of the node count.
                take(
                        smallest.with(Setup.NODES, Integer.toString(FEW_NODES))
                                .with(Setup.CONCURRENCY, Integer.toString(Math.max(1, clients / nodes) * FEW_NODES)),
                        FEW_NODES + " nodes");
            }
            allFaults = smallest;
            DeltaDebugging.of(allFaults.faults(), some -> take(allFaults.with(some), faults(some)));
            tryWithoutEach();
            smallest.faults().forEach(this::shorten);
            Duration enough =
                    Duration.ofSeconds(smallest.end().plus(AFTER_THE_LAST).toSeconds() + 1);
            take(
                    smallest.with(Setup.TIME_LIMIT, enough.toSeconds() + "s"),
                    "time limit of " + enough.toSeconds() + " s");
            clients = smallest.number(Setup.CONCURRENCY);
            while (clients > FEW_CLIENTS
                    && take(
                            smallest.with(Setup.CONCURRENCY, Integer.toString(clients / 2)),
                            clients / 2 + " clients")) {
                clients /= 2;
            }
            return true;
        } catch (EnvironmentException e) {
            narrator.accept(e.getMessage() + "; keeping the smallest run found so far");
            return false;
        }
    }

    /** Tests the removal of each remaining fault, so that the steps report measured rather than inferred effects. */
    private void tryWithoutEach() {
        for (PlannedFault fault : smallest.faults()) {
            List<PlannedFault> others = without(fault);
            if (check.count(smallest.with(others)).runs() == 0 && take(smallest.with(others), faults(others))) {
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
        PlannedFault shorter = fault.held(fault.hold().dividedBy(2));
        if (shorter.hold().compareTo(SHORT_HOLD) >= 0) {
            List<PlannedFault> faults = smallest.faults().stream()
                    .map(each -> each.id() == fault.id() ? shorter : each)
                    .toList();
            if (take(smallest.with(faults), shorter.label() + " for " + seconds(shorter.hold()))) {
                shorten(shorter);
            }
        }
    }

    /**
     * Formats the smallest run as a known bug, after checking that a control run with other settings passes. Call this
     * after {@link #run}.
     *
     * @param controlSettings the settings of the control run; empty for the system's defaults
     * @return the entry and the path of its plan, or the reason why there is no entry
     */
    public String asBug(String name, Map<String, String> controlSettings) {
        Setup twin = smallest.withSettings(controlSettings);
        if (twin.settings().equals(smallest.settings())) {
            return "No known-bug entry: the control run would have the same settings as the failing run. "
                    + CONTROL_HINT;
        }
        try {
            // If the control failed equally often, this many runs would all pass with a probability of at most 5%.
            long requiredRuns =
                    Math.round(Math.ceil(Math.log(FailureCheck.WRONGLY_ACCEPTED) / Math.log(1 - check.rate(smallest))));
            for (long i = 0; i < requiredRuns; i++) {
                // An unknown verdict does not count as a pass.
                if (check.once(twin, () -> attempt(twin).verdict() != Verdict.VALID)) {
                    return "No known-bug entry: the control run with "
                            + (controlSettings.isEmpty() ? "default settings" : settings(controlSettings))
                            + " did not pass. " + CONTROL_HINT;
                }
            }
        } catch (TimeUpException e) {
            return "No known-bug entry: the time budget ran out before enough control runs had passed. "
                    + "Retry with a longer --budget.";
        }
        AtomicFile.write(folder.resolve(name + ".jsonl"), smallest.plan());
        return "The control passed in " + Amounts.count(check.count(twin).runs(), "run")
                + ". Add this entry to the known bugs, with "
                + folder.resolve(name + ".jsonl") + " as a built-in plan:\n\n"
                + new LedgerRow(name, smallest, twin, check.count(smallest)).java();
    }

    /** Stops the current run and the search. */
    public void stop() {
        stopped = true;
        process.stop();
    }

    /** Adopts the smaller setup if it still reproduces the failure. */
    private boolean take(Setup smaller, String words) {
        boolean fails = check.stillFails(smaller, rate, () -> fails(smaller));
        narrator.accept((fails ? "accepted: " : "rejected: ") + words + ", fails in " + check.odds(smaller));
        if (fails) {
            smallest = smaller;
            // A smaller setup may fail more often, which lets the following steps decide with fewer runs.
            rate = Math.max(rate, check.surely(smaller));
        }
        return fails;
    }

    /** Runs the setup once and returns whether it produced the same anomaly. */
    private boolean fails(Setup setup) {
        return attempt(setup).anomaly().equals(anomaly);
    }

    private Ended attempt(Setup setup) {
        if (stopped || System.nanoTime() - began > budget.toNanos()) {
            throw new TimeUpException();
        }
        Path plan = folder.resolve("tried.jsonl");
        AtomicFile.write(plan, setup.plan());
        Ended ended = process.run(setup.arguments(plan));
        process.recorded();
        if (stopped) {
            throw new TimeUpException();
        }
        if (ended.verdict() == null) {
            throw new EnvironmentException("a run ended without a verdict: " + ended.reason());
        }
        return ended;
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
        FaultCatalog catalog = FaultCatalog.standard();
        List<String> steps = new ArrayList<>();
        steps.add("Start " + Amounts.count(smallest.number(Setup.NODES), "node") + " of "
                + smallest.options().get("system")
                + (smallest.settings().isEmpty() ? "" : " with " + settings(smallest.settings())) + ".");
        steps.add("For " + smallest.options().get(Setup.TIME_LIMIT) + ", let "
                + Amounts.count(smallest.number(Setup.CONCURRENCY), "client") + " "
                + Workloads.all().stream()
                        .filter(workload ->
                                workload.name().equals(smallest.options().get("workload")))
                        .map(workload -> workload.description().clients())
                        .findFirst()
                        .orElse("run the workload")
                + ".");
        for (PlannedFault fault : smallest.faults()) {
            steps.add("At " + seconds(fault.at())
                    + (fault.hold().isZero() ? "" : ", for " + seconds(fault.hold())) + ": "
                    + catalog.variant(fault.fault(), fault.variant()).summary()
                    + " " + oddsWithout(fault));
        }
        StringBuilder text = new StringBuilder("# Steps to reproduce " + anomaly + "\n\n");
        for (int i = 0; i < steps.size(); i++) {
            text.append(i + 1).append(". ").append(steps.get(i)).append('\n');
        }
        return text.append("\nThis fails in " + check.odds(smallest) + ". Ranges are 95 % confidence intervals. ")
                .append(String.format(
                        Locale.ROOT,
                        "Each reduction was confirmed by repeated runs, with an error probability of %.0f %%.%n%n",
                        100 * FailureCheck.WRONGLY_ACCEPTED))
                .append("```\n./schism "
                        + CommandLine.of(process.typed(smallest.arguments(folder.resolve("plan.jsonl")))) + "\n```\n")
                .toString();
    }

    /** Describes the failure rate without this fault, as measured before durations and clients were reduced. */
    private String oddsWithout(PlannedFault fault) {
        List<PlannedFault> others = allFaults.faults().stream()
                .filter(other -> other.id() != fault.id()
                        && smallest.faults().stream().anyMatch(left -> left.id() == other.id()))
                .toList();
        Setup without = allFaults.with(others);
        return !check.tried(without)
                ? "No run omitted this fault."
                : "Without this fault, the test failed in " + check.odds(without) + ".";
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
}
