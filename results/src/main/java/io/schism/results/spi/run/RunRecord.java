package io.schism.results.spi.run;

import io.schism.checkers.CheckResult;
import io.schism.checkers.history.History;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.checkers.spi.history.FaultTimeline;
import io.schism.results.RoleChange;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * All recorded data of one run; the input of every report. Immutable.
 *
 * @param info the run's parameters
 * @param history the recorded operations, which may be truncated after a crash; of a long run, only an {@linkplain
 *     #isExcerpt() excerpt}
 * @param faults the faults, ordered by id
 * @param result the checkers' result, or null if the run was not checked
 * @param notes remarks that do not affect the verdict, such as a failed teardown; one sentence each
 * @param roles the role changes in chronological order; empty if unknown
 * @param traffic the messages between nodes
 * @param activity the aggregates of the whole history
 * @param resources the resource usage of the nodes and of the harness over time
 * @param events what the nodes logged, in chronological order; read only for an invalid run
 * @param cause the likely cause of the violation that reports draw; null if it is unknown
 */
public record RunRecord(
        RunInfo info,
        History history,
        List<FaultPeriod> faults,
        @Nullable CheckResult result,
        List<String> notes,
        List<RoleChange> roles,
        Traffic traffic,
        Activity activity,
        Resources resources,
        List<NodeEvent> events,
        @Nullable Cause cause) {
    public RunRecord {
        Objects.requireNonNull(history, "history");
        faults = List.copyOf(faults);
        notes = List.copyOf(notes);
        roles = List.copyOf(roles);
        events = List.copyOf(events);
    }

    /** Creates a record from a whole history, without messages between nodes and resource usage. */
    public RunRecord(
            RunInfo info,
            History history,
            List<FaultPeriod> faults,
            @Nullable CheckResult result,
            List<String> notes,
            List<RoleChange> roles) {
        this(
                info,
                history,
                faults,
                result,
                notes,
                roles,
                Traffic.NONE,
                HistoryTotals.of(history),
                Resources.NONE,
                List.of(),
                null);
    }

    /** Returns a copy with the given result and notes. */
    public RunRecord with(CheckResult newResult, List<String> newNotes) {
        return new RunRecord(
                info, history, faults, newResult, newNotes, roles, traffic, activity, resources, events, cause);
    }

    /** Returns a copy with the given events. */
    public RunRecord withEvents(List<NodeEvent> logged) {
        return new RunRecord(info, history, faults, result, notes, roles, traffic, activity, resources, logged, cause);
    }

    /** Returns a copy with the given cause. */
    public RunRecord withCause(Optional<Cause> found) {
        return new RunRecord(
                info, history, faults, result, notes, roles, traffic, activity, resources, events, found.orElse(null));
    }

    /** Returns a copy with another excerpt of the same run. */
    public RunRecord withHistory(History excerpt) {
        return new RunRecord(info, excerpt, faults, result, notes, roles, traffic, activity, resources, events, cause);
    }

    /**
     * Returns whether {@link #history} holds only the nemesis operations and the calls around the violations or,
     * without a violation, at the end of the run.
     */
    public boolean isExcerpt() {
        return history.size() < activity.size();
    }

    /**
     * Returns the periods in which the harness itself stalled, so that its clients and proxies did not run. Stalls are
     * not among {@link #faults}, because they were not injected.
     */
    public List<FaultPeriod> stalls() {
        return FaultTimeline.of(history).periods().stream()
                .filter(FaultPeriod::stallsHarness)
                .toList();
    }
}
