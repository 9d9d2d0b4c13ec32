package io.schism.core.spi.run;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.event.EventStream;
import io.schism.api.spi.event.RunEvent.FaultChanged;
import io.schism.api.spi.event.RunEvent.Noted;
import io.schism.base.spi.linkage.Linkage;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Guarantee;
import io.schism.checkers.Verdict;
import io.schism.core.internal.event.ResultSource;
import io.schism.core.spi.engine.PhaseEnd;
import io.schism.core.spi.jvm.Heap;
import io.schism.core.spi.recording.HarnessFailed;
import io.schism.core.spi.run.RunProgress.Phase;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.spi.run.NemesisSummary;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.result.Problem;
import io.schism.results.spi.verdict.Assessment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Collects what the history of a run does not show, such as a failed recovery or an unverified fault. Not thread-safe.
 */
public final class RunProblems implements ResultSource {
    private final List<Problem> problems = new ArrayList<>();
    private final List<CheckResult> checks = new ArrayList<>();
    private final List<Guarantee> avoided = new ArrayList<>();
    private final Queue<String> notes = new ConcurrentLinkedQueue<>();
    private final Map<Integer, String> familiesById = new ConcurrentHashMap<>();
    private boolean faultRemains;

    public RunProblems(EventStream events) {
        events.subscribeDirect(Noted.class, note -> notes.add(note.message()));
        events.subscribeDirect(FaultChanged.class, event -> {
            PlannedFault fault = event.fault().planned();
            familiesById.put(fault.id(), fault.fault());
        });
        events.subscribeDirect(
                HarnessFailed.class,
                failure -> harnessFailed(failure.message() + "; later operations were not checked"));
    }

    /** Returns the notes so far, which any thread may publish. */
    List<String> notes() {
        return List.copyOf(notes);
    }

    /** Records a problem. It is listed after the earlier ones, and after any check that is undecided so far. */
    void add(Problem.Kind kind, String reason) {
        Optional<String> after = checks.reversed().stream()
                .filter(check -> check.verdict() == Verdict.UNKNOWN)
                .map(CheckResult::checker)
                .findFirst();
        problems.add(new Problem(kind, reason, after));
    }

    /**
     * Records that the cluster did not recover. This problem is listed first, because any problems that the nemesis
     * reported are its symptoms, unless a fault has remained in effect.
     */
    void notRecovered(String reason) {
        if (faultRemains) {
            add(Problem.Kind.RECOVERY, reason);
        } else {
            problems.addFirst(new Problem(Problem.Kind.RECOVERY, reason));
        }
    }

    /** Records a result that the history alone does not show. */
    void add(CheckResult result) {
        checks.add(result);
    }

    /**
     * Records that contact with the environment was lost. This problem is listed first, because it explains any other
     * problem.
     */
    void environmentLost(String message) {
        problems.addFirst(new Problem(Problem.Kind.ENVIRONMENT, message));
    }

    /**
     * Records that the harness could not finish the run. This problem is listed first, because it explains other
     * unknown results.
     */
    void harnessFailed(String reason) {
        problems.addFirst(new Problem(Problem.Kind.HARNESS, reason));
    }

    /** Records the end of a workload phase. A phase that ended early makes the verdict unknown. */
    void phaseEnded(PhaseEnd end, RunProgress progress, Duration timeLimit) {
        if (end.reason() == PhaseEnd.Reason.BROKEN) {
            add(Problem.Kind.ENGINE, end.problem().orElse("the workload was aborted"));
        }
        if (end.reason() == PhaseEnd.Reason.STOPPED && progress.stopped()) {
            add(
                    Problem.Kind.STOPPED,
                    progress.phase() == Phase.RUNNING
                            ? "the run was stopped after "
                                    + Formats.duration(progress.stoppedAfter().toNanos()) + " of "
                                    + Formats.duration(timeLimit.toNanos())
                            : "the run was stopped before the final reads completed");
        }
    }

    /** Records that an exception aborted the run, which prevents a valid verdict, and returns the reason. */
    String aborted(Throwable failure) {
        StackTraceElement[] trace = failure.getStackTrace();
        // An EnvironmentException carries its own hint. Anything else is a harness bug, so include its location.
        String what = failure instanceof EnvironmentException
                ? String.valueOf(failure.getMessage())
                : failure + (trace.length == 0 ? "" : ", at " + trace[0]);
        String message = "the run was aborted: "
                + Heap.exhaustion(failure).or(() -> Linkage.explain(failure)).orElse(what);
        harnessFailed(message);
        return message;
    }

    /**
     * Records the nemesis result. An unhealed fault makes the verdict unknown, because it may affect later operations.
     */
    public void faults(NemesisSummary summary) {
        Map<String, Double> medians = new LinkedHashMap<>();
        Map<String, Double> maxima = new LinkedHashMap<>();
        for (String family : summary.latencies().keySet()) {
            medians.put(family, summary.medianMillis(family));
            maxima.put(family, summary.slowestMillis(family));
        }
        NemesisDetails details = new NemesisDetails(
                summary.planned(),
                summary.injected(),
                summary.verified(),
                summary.healed(),
                summary.skipped(),
                summary.unverified(),
                medians,
                maxima,
                summary.problems().stream().map(problem -> problem.message()).toList());
        faultRemains = summary.lastingProblem().isPresent();
        boolean sound = summary.hasNoProblems();
        CheckResult result =
                CheckResult.of("nemesis", sound ? Verdict.VALID : Verdict.UNKNOWN, summary.describe(), details);
        checks.add(sound ? result : result.withDetails(new Assessment.Obstacles(List.of(obstacle(summary)))));
    }

    /** Identifies the problem that may have caused the others. */
    private String obstacle(NemesisSummary summary) {
        var problem = summary.lastingProblem().orElse(summary.problems().get(0));
        String family = familiesById.get(problem.fault());
        return problem.kind().id() + (family == null ? "" : "/" + family);
    }

    /** The details of the result {@code nemesis}. Latencies are by fault family. */
    private record NemesisDetails(
            int planned,
            int begun,
            int verified,
            int healed,
            long skipped,
            long unverified,
            Map<String, Double> medianInjectionMs,
            Map<String, Double> maxInjectionMs,
            List<String> problems) {}

    /** Records the guarantees that the workload leaves out on this server. They do not affect the verdict. */
    void notTested(List<Guarantee> guarantees) {
        avoided.addAll(guarantees);
    }

    /** Returns the result of all checkers, which includes the {@link #results}, with what else was recorded. */
    Observed observed(CheckResult checked, boolean failedFast) {
        return Observed.of(checked, problems, failedFast).withAvoided(avoided);
    }

    @Override
    public List<CheckResult> results() {
        return List.copyOf(checks);
    }
}
