package io.schism.core.spi.recording;

import io.schism.api.spi.event.RunEvent.OperationRecorded;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.check.CombinedCheck;
import io.schism.checkers.spi.check.CombinedChecker;
import io.schism.core.internal.event.EventBus;
import io.schism.core.internal.event.ResultSource;
import io.schism.core.spi.engine.Recorder;
import io.schism.results.spi.result.Problem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks the history while it is recorded, combines its result with those of the other {@link ResultSource}s, and
 * publishes the verdict so far whenever it changes.
 */
public final class OnlineChecking {
    private final EventBus events;
    private final Options options;
    private final CombinedCheck check;
    private volatile List<ResultSource> sources = List.of();
    private final SegmentRetention retention;
    private @Nullable InterimVerdict verdict;

    /**
     * How a run is checked.
     *
     * @param budget the limits of each checker; one that checks during the run gets {@code timeLimit} in addition
     * @param diskBudget the bytes that the history may take on disk
     */
    public record Options(List<Checker> checkers, Budget budget, Duration timeLimit, long diskBudget) {}

    OnlineChecking(EventBus events, Options options, Recorder history, SegmentRetention retention) {

        this.events = events;
        this.options = options;

        this.retention = retention;

        Budget budget = options.budget();
        this.check = new CombinedChecker("run", options.checkers(), List.of())
                .start(budget.withTime(budget.time().plus(options.timeLimit())), history);
        poll();
        events.subscribeRequired(OperationRecorded.class, event -> {
            check.accept(event.operation());
            retention.checkedUpTo(event.operation().index() + 1);
        });

        events.addPoll(this::poll);
    }

    private void poll() {
        List<String> violated = new ArrayList<>(check.violatedCheckers());
        alarms(Verdict.INVALID).forEach(alarm -> violated.add(alarm.checker()));
        List<String> failed = new ArrayList<>(check.failedCheckers());
        events.failure().ifPresent(_ -> failed.add(Problem.Kind.HARNESS.id()));
        alarms(Verdict.UNKNOWN).forEach(alarm -> failed.add(alarm.checker()));
        InterimVerdict now = new InterimVerdict(violated, failed, check.deferredCheckers());
        retention.defer(check.unchecked().deferred());
        if (!now.equals(verdict)) {
            verdict = now;
            events.publish(new InterimVerdict.Changed(events.nanos(), now));
        }
    }

    public Options options() {
        return options;
    }

    /**
     * Sets the sources of all results apart from those of the workload's checkers, in the order in which they are
     * listed.
     */
    public void combineWith(List<ResultSource> others) {
        sources = List.copyOf(others);
    }

    /** Returns the sources' results so far that have a verdict. Thread-safe. */
    List<CheckResult> alarms(Verdict wanted) {
        return sources.stream()
                .flatMap(source -> source.alarms().stream())
                .filter(alarm -> alarm.verdict() == wanted)
                .toList();
    }

    /** Returns the names of the checkers for which the whole history is kept in memory. */
    public List<String> buffering() {
        return check.buffering();
    }

    /** Runs one more checker, which reads the whole history again. Call this after the stream has closed. */
    public CheckResult checkFromStart(Checker checker) {
        return check.checkFromStart(checker, options.budget());
    }

    /** Returns the combined result of the run. Call this once, after the stream has closed. */
    public CheckResult finish() {
        return check.finish(
                sources.stream().flatMap(source -> source.results().stream()).toList(), options.budget());
    }
}
