package io.schism.harness.run;

import io.schism.checkers.Amounts;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.harness.environment.EnvironmentException;
import io.schism.harness.environment.InternalFailure;
import io.schism.harness.run.RunProgress.Phase;
import io.schism.harness.run.engine.PhaseEnd;
import io.schism.nemesis.run.NemesisSummary;
import io.schism.nemesis.run.Problem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Gathers what was found about a run beside its history, and then judges the whole. Used by one thread. */
final class RunVerdict {
    private final List<CheckResult> findings = new ArrayList<>();
    private final List<Checker> checkers = new ArrayList<>();

    /** Something went wrong with the run, so it cannot be valid. */
    void doubt(String what, String reason) {
        findings.add(CheckResult.unknown(what, reason));
    }

    /** Records that the cluster did not recover. This precedes the nemesis's problems, which are its symptoms. */
    void notRecovered(String reason) {
        findings.add(0, CheckResult.unknown("recovery", reason));
    }

    /** A violation that the history alone does not show. */
    void found(CheckResult violation) {
        findings.add(violation);
    }

    /** The cluster was lost, which explains whatever else went wrong. */
    void lost(String why) {
        findings.add(0, CheckResult.unknown("environment", why));
    }

    /** Records an internal failure of the environment. It comes first because it may explain everything else. */
    void internalFailure(InternalFailure failure) {
        findings.add(0, CheckResult.unknown("harness", failure.message() + "; later operations were not checked"));
    }

    /** Records that the harness could not finish the run. This comes first, because it explains other unknown results. */
    void harnessFailed(String reason) {
        findings.add(0, CheckResult.unknown("harness", reason));
    }

    /** A phase of the clients has ended. One that was cut short leaves the run unknown. */
    void ended(PhaseEnd end, RunProgress progress, Duration timeLimit) {
        if (end.reason() == PhaseEnd.Reason.BROKEN) {
            doubt("engine", end.problem().orElse("the workload broke off"));
        }
        if (end.reason() == PhaseEnd.Reason.STOPPED && progress.stopped()) {
            doubt(
                    "stopped",
                    progress.phase() == Phase.RUNNING
                            ? "the run was stopped after "
                                    + Amounts.duration(progress.stoppedAfter().toNanos()) + " of "
                                    + Amounts.duration(timeLimit.toNanos())
                            : "the run was stopped before the final reads were done");
        }
    }

    /** The run broke off, so it cannot be valid; returns why, in words. */
    String brokeOff(Throwable failed) {
        StackTraceElement[] trace = failed.getStackTrace();
        // An environment says in its message what to mend; anything else is a mistake of ours, to be found by its
        // place.
        String what = failed instanceof EnvironmentException
                ? String.valueOf(failed.getMessage())
                : failed + (trace.length == 0 ? "" : ", at " + trace[0]);
        String why = "the run broke off: " + Heap.exhaustion(failed).orElse(what);
        harnessFailed(why);
        return why;
    }

    /**
     * What the nemesis did. One fault that was not undone may have spoilt what came later.
     *
     * @param missing what was asked for and did not happen, in words; then a run without violations is not what was asked for
     */
    void faults(NemesisSummary summary, Optional<String> missing) {
        Map<String, @Nullable Object> details = new LinkedHashMap<>();
        details.put("planned", summary.planned());
        details.put("begun", summary.begun());
        details.put("verified", summary.proved());
        details.put("healed", summary.healed());
        details.put("skipped", summary.skipped());
        details.put("unverified", summary.unproved());
        Map<String, @Nullable Object> latencies = new LinkedHashMap<>();
        summary.latencies().keySet().forEach(family -> latencies.put(family, summary.medianMillis(family)));
        details.put("medianInjectionMs", latencies);
        Map<String, @Nullable Object> slowest = new LinkedHashMap<>();
        summary.latencies().keySet().forEach(family -> slowest.put(family, summary.slowestMillis(family)));
        details.put("maxInjectionMs", slowest);
        details.put(
                "problems", summary.problems().stream().map(Problem::sentence).toList());
        boolean complete = summary.sound() && missing.isEmpty();
        String reason = (summary.sound() ? missing.map(what -> what + "; ").orElse("") : "") + summary.sentence();
        findings.add(CheckResult.of("nemesis", complete ? Verdict.VALID : Verdict.UNKNOWN, reason, details));
    }

    /** A checker that this run has besides those of its workload. */
    void add(Checker checker) {
        checkers.add(checker);
    }

    /** Judges the history, together with all that was found. */
    CheckResult judge(List<Checker> ofWorkload, History history, Budget budget) {
        List<Checker> all = new ArrayList<>(ofWorkload);
        all.addAll(checkers);
        return new CombinedChecker("run", all, findings).check(history, budget);
    }
}
