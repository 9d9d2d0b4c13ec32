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
 * Finds the smallest run that still fails as a given one did: fewer nodes, fewer faults, less time, fewer clients. Runs are chancy, so each step is
 * repeated until it is clear. Call {@link #run} once; {@link #stop} from any thread. Started again, it goes on with what it has tried.
 */
public final class Shrink {
    private static final String FOLDER = "shrunk";
    private static final String STEPS = "steps.md";

    private static final String UNFINISHED =
            "\nThe search did not come to its end, so a smaller run may do. ./schism shrink continues it.\n";
    /** How often the run is repeated before anything is taken from it. */
    private static final int FIRST = 6;
    /** How often it is tried with only the faults that were in force at the contradiction. */
    private static final int AT_ONCE = 3;
    /** What a fault did may show only when it is over. */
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
    /** The same with only the faults that were in force at the contradiction. */
    private final Setup likeliest;

    private final String anomaly;
    private final long began = System.nanoTime();
    private volatile boolean stopped;
    private boolean interrupted;
    private Setup smallest;
    /** With as few nodes as will do, before any fault was taken away. */
    private Setup allFaults;

    private double rate;

    /** Thrown when the time is up; what was found until then counts. */
    private static final class TimeUpException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    /**
     * Looks at the run.
     *
     * @param schism the command that starts Schism, without a subcommand
     * @param run an invalid run
     * @param narrator told a line for each step
     * @throws IllegalArgumentException when it is not invalid, in one line
     */
    public Shrink(List<String> schism, RunDirectory run, Duration budget, Consumer<String> narrator) {
        Optional<CheckResult> verdict = run.readVerdict();
        if (verdict.map(CheckResult::verdict).orElse(Verdict.UNKNOWN) != Verdict.INVALID) {
            throw new IllegalArgumentException(
                    run.path() + " is not invalid, so there is nothing to shrink; give a run that is");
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
            throw new EnvironmentException("cannot make " + folder + ": " + e.getMessage(), e);
        }
        this.check = new FailureCheck(folder.resolve("tries.jsonl"));
    }

    /** The planned faults that really happened. */
    private static List<PlannedFault> happened(RunDirectory run) {
        Set<Long> proved = new HashSet<>();
        run.readFaults().stream()
                .filter(fault -> Boolean.TRUE.equals(fault.happened()))
                .forEach(fault -> proved.add(fault.id()));
        return PlanFile.read(run.faultsFile()).faults().stream()
                .filter(fault -> proved.contains((long) fault.id()))
                .toList();
    }

    /** Those that were in force at any time between the first and the last call of the contradiction, or just before; all when nobody knows. */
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

    /** The evidence of the first checker that convicts. */
    private static Stream<Evidence> evidence(CheckResult result) {
        return Stream.concat(
                        result.evidence().stream(),
                        result.parts().stream()
                                .filter(part -> part.verdict() == Verdict.INVALID)
                                .flatMap(Shrink::evidence))
                .limit(1);
    }

    /**
     * Shrinks until nothing more can be taken away or the time is up, and writes the plan and the steps.
     *
     * @return the steps in words; empty when the run did not fail again
     */
    public Optional<String> run() {
        narrator.accept("looking for the smallest run that still fails with " + anomaly + ", from "
                + first.faults().size() + " faults on " + first.number(Setup.NODES) + " nodes");
        boolean complete = false;
        try {
            Setup begin = likeliestFails() ? likeliest : first;
            smallest = begin;
            int failed = 0;
            for (int i = 0; i < FIRST && failed < 2 + i / 3; i++) {
                failed += check.once(begin, () -> fails(begin)) ? 1 : 0;
            }
            narrator.accept(
                    (begin.equals(first) ? "as it is, it fails in " : "with these it fails in ") + check.odds(begin));
            if (check.count(begin).failed() > 0) {
                rate = check.rate(begin);
                complete = reduce();
            }
        } catch (TimeUpException e) {
            interrupted = true;
            narrator.accept((stopped ? "stopped" : "the time is up") + "; the same command goes on from here");
        }
        boolean failedAgain = check.count(smallest).failed() > 0;
        AtomicFile.write(folder.resolve("plan.jsonl"), smallest.plan());
        String steps = failedAgain
                ? steps() + (complete ? "" : UNFINISHED)
                : interrupted
                        ? "The time ran out before the run failed again. ./schism shrink continues the search.\n"
                        : "Repeated with the same plan, it did not fail again: " + check.odds(first) + ".\n";
        if (!stopped) {
            // Without this file a night knows that there is more to do.
            AtomicFile.write(folder.resolve(STEPS), steps);
        }
        return failedAgain ? Optional.of(steps) : Optional.empty();
    }

    /** Whether the search was stopped before its end, so that its result is only the smallest run so far. */
    public boolean stopped() {
        return stopped;
    }

    /** Returns whether the budget or {@link #stop} ended the search early. */
    public boolean interrupted() {
        return interrupted;
    }

    /** Whether the run still fails with only the faults that were in force at the contradiction, which mostly leaves out most of them at once. */
    private boolean likeliestFails() {
        int left = first.faults().size() - likeliest.faults().size();
        if (left == 0) {
            return false;
        }
        narrator.accept("first with only what was in force at the contradiction: " + faults(likeliest.faults()));
        for (int i = 0; i < AT_ONCE; i++) {
            if (check.once(likeliest, () -> fails(likeliest))) {
                narrator.accept("enough:     the other " + Amounts.count(left, "fault") + " can be left out");
                return true;
            }
        }
        narrator.accept("not enough: it fails in " + check.odds(likeliest));
        return false;
    }

    /** Takes away what can be. If a run breaks off, the search ends, and what was found until then counts. Returns whether it came to its end. */
    private boolean reduce() {
        try {
            int nodes = first.number(Setup.NODES);
            int clients = first.number(Setup.CONCURRENCY);
            if (nodes > FEW_NODES && first.resizable()) {
                // As many clients a node as before: workloads want a multiple of the nodes.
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
            take(smallest.with(Setup.TIME_LIMIT, enough.toSeconds() + "s"), enough.toSeconds() + " s");
            clients = smallest.number(Setup.CONCURRENCY);
            while (clients > FEW_CLIENTS
                    && take(
                            smallest.with(Setup.CONCURRENCY, Integer.toString(clients / 2)),
                            clients / 2 + " clients")) {
                clients /= 2;
            }
            return true;
        } catch (EnvironmentException e) {
            narrator.accept(e.getMessage() + "; this is the smallest so far");
            return false;
        }
    }

    /** What delta debugging only inferred is measured, so that the steps can say what each fault contributes. */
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

    /** Halves the time for which a fault is held, as long as that will do. */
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
     * The smallest run as a row of the ledger of known bugs, with a twin that differs only in settings and must pass. Call it after {@link #run}.
     *
     * @param healthy the twin's settings; empty for none, which are the system's defaults
     * @return the row and where its plan belongs; or why there is none, as the twin failed too or the time was up
     */
    public String asBug(String name, Map<String, String> healthy) {
        Setup twin = smallest.withSettings(healthy);
        if (twin.settings().equals(smallest.settings())) {
            return "No row: the run has no settings that differ from the twin's. Say with --control KEY=VALUE what makes it pass.";
        }
        try {
            // So many runs pass by chance in 5 % of cases if the twin fails as often.
            long enough =
                    Math.round(Math.ceil(Math.log(FailureCheck.WRONGLY_ACCEPTED) / Math.log(1 - check.rate(smallest))));
            for (long i = 0; i < enough; i++) {
                // A twin whose runs cannot be decided is not healthy either.
                if (check.once(twin, () -> attempt(twin).verdict() != Verdict.VALID)) {
                    return "No row: with " + (healthy.isEmpty() ? "default settings" : settings(healthy))
                            + " it does not pass. Say with --control KEY=VALUE what makes it pass.";
                }
            }
        } catch (TimeUpException e) {
            return "No row: the time was up before the healthy twin had passed often enough. Start it again with more --budget.";
        }
        AtomicFile.write(folder.resolve(name + ".jsonl"), smallest.plan());
        return "The twin passed in " + check.count(twin).runs() + " runs. For BugLedger, with "
                + folder.resolve(name + ".jsonl") + " beside its other plans:\n\n"
                + new LedgerRow(name, smallest, twin, check.count(smallest)).java();
    }

    /** Ends the run that goes on, and the search with it. */
    public void stop() {
        stopped = true;
        process.stop();
    }

    /** Takes the smaller setup if it still fails. */
    private boolean take(Setup smaller, String words) {
        boolean fails = check.stillFails(smaller, rate, () -> fails(smaller));
        narrator.accept((fails ? "enough:     " : "not enough: ") + words + ", fails in " + check.odds(smaller));
        if (fails) {
            smallest = smaller;
            // It may fail more often without what was taken away; then the next steps need fewer runs.
            rate = Math.max(rate, check.surely(smaller));
        }
        return fails;
    }

    /** One run; whether it broke the same promise in the same way. */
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

    /** What a person has to do, one line for each step, and what each fault contributes. */
    private String steps() {
        FaultCatalog catalog = FaultCatalog.standard();
        List<String> steps = new ArrayList<>();
        steps.add("Start " + smallest.options().get(Setup.NODES) + " nodes of "
                + smallest.options().get("system")
                + (smallest.settings().isEmpty() ? "" : " with " + settings(smallest.settings())) + ".");
        steps.add("Let " + smallest.options().get(Setup.CONCURRENCY) + " clients "
                + Workloads.all().stream()
                        .filter(workload ->
                                workload.name().equals(smallest.options().get("workload")))
                        .map(workload -> workload.description().clients())
                        .findFirst()
                        .orElse("work")
                + ", for " + smallest.options().get(Setup.TIME_LIMIT) + ".");
        for (PlannedFault fault : smallest.faults()) {
            steps.add("At " + seconds(fault.at())
                    + (fault.hold().isZero() ? "" : ", for " + seconds(fault.hold())) + ": "
                    + catalog.variant(fault.fault(), fault.variant()).summary()
                    + " " + oddsWithout(fault));
        }
        StringBuilder text = new StringBuilder("# Steps to see " + anomaly + "\n\n");
        for (int i = 0; i < steps.size(); i++) {
            text.append(i + 1).append(". ").append(steps.get(i)).append('\n');
        }
        return text.append("\nThis fails in " + check.odds(smallest) + "; the bounds hold with 95 % confidence. ")
                .append(String.format(
                        Locale.ROOT,
                        "A step was left out only after repeated runs; each may be wrong with %.0f %%.%n%n",
                        100 * FailureCheck.WRONGLY_ACCEPTED))
                .append("```\n./schism "
                        + CommandLine.of(process.typed(smallest.arguments(folder.resolve("plan.jsonl")))) + "\n```\n")
                .toString();
    }

    /** Figures of the same faults but one, as they were before the rest became smaller. */
    private String oddsWithout(PlannedFault fault) {
        List<PlannedFault> others = allFaults.faults().stream()
                .filter(other -> other.id() != fault.id()
                        && smallest.faults().stream().anyMatch(left -> left.id() == other.id()))
                .toList();
        Setup without = allFaults.with(others);
        return !check.tried(without)
                ? "It was not tried without this."
                : "Without this it failed in " + check.odds(without) + ".";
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
