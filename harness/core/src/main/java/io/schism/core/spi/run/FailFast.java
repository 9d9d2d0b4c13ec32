package io.schism.core.spi.run;

import io.schism.api.environment.Environment;
import io.schism.api.spi.event.EventStream;
import io.schism.api.spi.system.UserData;
import io.schism.base.spi.text.Formats;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.checkers.Verdict;
import io.schism.core.spi.recording.InterimVerdict;
import io.schism.core.spi.run.RunProgress.Phase;
import io.schism.nemesis.Polling;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.result.Problem;
import io.schism.results.spi.spec.TestKey;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Announces the first violation of a run and, with {@code --fail-fast}, ends the workload. The run then heals its
 * faults and does the final reads as usual, which shows whether the damage is permanent. With a baseline, only a
 * violation that it does not accept ends the workload. Thread-safe.
 */
final class FailFast {
    /** The shortest time between the starts of two reviews. A new failure ends the workload after two of them. */
    private static final Duration REVIEW_INTERVAL = Duration.ofSeconds(2);

    /** The pause after a review that accepts everything, relative to its duration. Leaves the CPU to the run. */
    private static final int PAUSE_FACTOR = 4;

    /** Compares the violations so far with a baseline. */
    public interface Review {
        /** Returns the findings of the named checkers. May be slow, and ends on an interrupt. */
        List<Finding> decide(List<String> violated);
    }

    private final boolean enabled;
    private final boolean keepsData;
    private final Supplier<Duration> timeLimit;
    private final RunProgress progress;
    private final Consumer<String> progressLog;
    private final boolean interactive;
    private boolean announced;
    private volatile @Nullable Duration stoppedAfter;
    private volatile List<String> violated = List.of();
    private volatile @Nullable Thread reviewer;

    /** The latest findings. Only the reviewing thread uses them. */
    private List<Finding> reviewed = List.of();

    FailFast(RunContext run) {
        this.interactive = run.planning().interactive();
        this.enabled = run.configuration().get(TestKey.FAIL_FAST);
        this.keepsData = run.configuration().test().find(TestKey.KEEP_DATA).orElse(!UserData.isIn(run.system()));
        this.timeLimit = () -> run.configuration().timeLimit();
        this.progress = run.progress();
        this.progressLog = run.progressLog();
        run.events().subscribeDirect(InterimVerdict.Changed.class, event -> onVerdict(event.verdict()));
    }

    /** Acts on a violation that preceded the workload, such as one in the first election. Call this once it runs. */
    void workloadStarted() {
        progress.verdictSoFar().ifPresent(this::onVerdict);
    }

    private synchronized void onVerdict(InterimVerdict verdict) {
        violated = verdict.violated();
        if (announced || verdict.violated().isEmpty() || progress.phase() != Phase.RUNNING) {
            return;
        }
        announced = true;
        Duration elapsed = progress.inPhase();
        String found = String.join(" and ", verdict.violated()) + " found a violation after "
                + Formats.duration(elapsed.toNanos());
        Thread thread = reviewer;
        if (!enabled) {
            progressLog.accept(found + (interactive ? "" : "; continuing (Ctrl-C or --fail-fast stops here)"));
        } else if (thread == null) {
            stoppedAfter = elapsed;
            progressLog.accept(found + "; stopping");
        } else {
            progressLog.accept(found + "; comparing it with the baseline");
            thread.start();
        }
    }

    /** Lets the run continue past the violations that a review accepts. Call this before the workload starts. */
    void reviewWith(Review review) {
        reviewer = DaemonThread.of("schism-baseline", () -> reviewWhileRunning(review));
    }

    private void reviewWhileRunning(Review review) {
        try {
            while (running()) {
                long start = System.nanoTime();
                List<String> checkers = violated;
                onReview(checkers.isEmpty() ? List.of() : review.decide(checkers));
                long took = System.nanoTime() - start;
                boolean suspect = !reviewed.stream().allMatch(Finding::passes);
                long pause = Math.max(REVIEW_INTERVAL.toNanos() - took, suspect ? 0 : PAUSE_FACTOR * took);
                if (!Polling.sleep(Duration.ofNanos(pause))) {
                    return;
                }
            }
        } catch (RuntimeException | OutOfMemoryError e) {
            if (running()) {
                progressLog.accept(
                        "continuing to the end, because violations can no longer be compared with the baseline during the run: "
                                + e.getMessage());
            }
        }
    }

    /**
     * Ends the workload if two reviews in a row reject the same failure. One is not enough, because the evidence of a
     * known bug, such as an election, may be recorded after the violation.
     */
    private void onReview(List<Finding> findings) {
        for (Finding finding : findings) {
            if (!running()) {
                return;
            }
            boolean repeated = reviewed.stream()
                    .anyMatch(before -> before.id().equals(finding.id()) && before.passes() == finding.passes());
            if (finding.passes() && !repeated) {
                progressLog.accept("the baseline accepts " + finding.id() + "; continuing");
            } else if (!finding.passes() && repeated) {
                stoppedAfter = progress.inPhase();
                progressLog.accept(
                        finding.id() + " (" + finding.failure().name() + "): " + finding.reason() + "; stopping");
            }
        }
        reviewed = findings;
    }

    private boolean running() {
        return progress.phase() == Phase.RUNNING && !triggered();
    }

    /** Returns whether the workload must end, or has ended, because of a violation. */
    boolean triggered() {
        return stoppedAfter != null;
    }

    /** Returns a clause that says when the run was stopped, if it was. */
    private Optional<String> describe() {
        return Optional.ofNullable(stoppedAfter)
                .map(elapsed -> "--fail-fast stopped the run after " + Formats.duration(elapsed.toNanos()) + " of "
                        + Formats.duration(timeLimit.get().toNanos()));
    }

    /** Ends the reviews. If the run was stopped, keeps the nodes' data beyond the teardown and adds a note. */
    void conclude(Environment environment, EventStream events) {
        Optional.ofNullable(reviewer).ifPresent(Thread::interrupt);
        describe().ifPresent(stopped -> {
            String data = "";
            if (keepsData) {
                data = environment
                        .keepData()
                        .map(path -> "; the nodes' data is in " + path)
                        .orElse("; --env " + environment.name() + " cannot keep the nodes' data");
            }
            events.note(stopped + data);
        });
    }

    /**
     * Returns what the run has observed. If it was stopped for a violation that the final check retracted, that is a
     * problem, because it did not last as long as requested.
     */
    Observed confirm(Observed run) {
        return describe()
                .filter(_ -> run.checks().verdict() == Verdict.VALID
                        && run.problems().isEmpty())
                .map(stopped -> new Problem(Problem.Kind.STOPPED, stopped + ", but the final check found no violation"))
                .map(problem -> run.withProblems(List.of(problem)))
                .orElse(run);
    }
}
