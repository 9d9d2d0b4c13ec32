package io.schism.harness.run;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Formats;
import io.schism.checkers.Verdict;
import io.schism.harness.environment.Environment;
import io.schism.harness.run.RunProgress.Phase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Announces the first violation of a run and, with {@code --fail-fast}, ends the workload. The run then heals its faults
 * and does the final reads as usual, which shows whether the damage is permanent. Thread-safe.
 */
final class FailFast implements RunListener {
    private final SoakOptions options;
    private final RunProgress progress;
    private final Consumer<String> progressLog;
    private final boolean interactive;
    private volatile boolean announced;
    private volatile @Nullable Duration stoppedAfter;

    FailFast(SoakOptions options, RunProgress progress, Consumer<String> progressLog, boolean interactive) {
        this.interactive = interactive;
        this.options = options;
        this.progress = progress;
        this.progressLog = progressLog;
    }

    @Override
    public void onVerdict(InterimVerdict verdict) {
        progress.verdictSoFar(verdict);
        if (announced || verdict.violated().isEmpty() || progress.phase() != Phase.RUNNING) {
            return;
        }
        announced = true;
        Duration elapsed = progress.inPhase();
        if (options.failFast()) {
            stoppedAfter = elapsed;
        }
        String next = options.failFast()
                ? "; stopping"
                : interactive ? "" : "; continuing (Ctrl-C or --fail-fast stops here)";
        progressLog.accept(String.join(" and ", verdict.violated()) + " found a violation after "
                + Formats.duration(elapsed.toNanos())
                + next);
    }

    /** Returns whether the workload must end, or has ended, because of a violation. */
    boolean triggered() {
        return stoppedAfter != null;
    }

    /** Returns a clause that says when the run was stopped, if it was. */
    private Optional<String> describe(Duration timeLimit) {
        return Optional.ofNullable(stoppedAfter)
                .map(elapsed -> "--fail-fast stopped the run after " + Formats.duration(elapsed.toNanos()) + " of "
                        + Formats.duration(timeLimit.toNanos()));
    }

    /** If the run was stopped, keeps the nodes' data beyond the teardown and adds a note. */
    void conclude(Environment environment, RunLog log, Duration timeLimit) {
        describe(timeLimit).ifPresent(stopped -> {
            String data = "";
            if (options.keepDataOnViolation()) {
                data = environment
                        .keepData()
                        .map(path -> "; the nodes' data is in " + path)
                        .orElse("; --env " + environment.name() + " cannot keep the nodes' data");
            }
            log.note(stopped + data);
        });
    }

    /**
     * Returns the result of the run. If the run was stopped for a violation that the final check retracted, a valid
     * result becomes unknown, because the run did not last as long as requested.
     */
    CheckResult confirm(CheckResult result, Duration timeLimit) {
        Optional<String> stopped = describe(timeLimit);
        if (stopped.isEmpty() || result.verdict() != Verdict.VALID) {
            return result;
        }
        List<CheckResult> parts = new ArrayList<>(result.parts());
        parts.add(0, CheckResult.unknown("stopped", stopped.get() + ", but the final check found no violation"));
        return CheckResult.compose(result.checker(), parts);
    }
}
