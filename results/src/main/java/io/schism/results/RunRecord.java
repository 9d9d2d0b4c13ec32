package io.schism.results;

import io.schism.checkers.CheckResult;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Stalls;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * All recorded data of one run; the input of every report. Immutable.
 *
 * @param info the run's parameters
 * @param history the recorded operations; may be truncated after a crash
 * @param faults the faults, ordered by id
 * @param result the checkers' result, or null if the run was not checked
 * @param notes remarks that do not affect the verdict, such as a failed teardown; one sentence each
 * @param roles the role changes in chronological order; empty if unknown
 * @param traffic the messages between nodes
 */
public record RunRecord(
        RunInfo info,
        History history,
        List<FaultWindow> faults,
        @Nullable CheckResult result,
        List<String> notes,
        List<RoleChange> roles,
        Traffic traffic) {
    public RunRecord {
        Objects.requireNonNull(history, "history");
        faults = List.copyOf(faults);
        notes = List.copyOf(notes);
        roles = List.copyOf(roles);
    }

    /** Creates a record for a run in which the messages between nodes were not recorded. */
    public RunRecord(
            RunInfo info,
            History history,
            List<FaultWindow> faults,
            @Nullable CheckResult result,
            List<String> notes,
            List<RoleChange> roles) {
        this(info, history, faults, result, notes, roles, Traffic.NONE);
    }

    /**
     * Returns the periods in which the harness itself stalled, so that its clients and proxies did not run. Stalls are
     * not among {@link #faults}, because they were not injected.
     */
    public List<FaultWindow> stalls() {
        return Stalls.in(history).periods().stream()
                .map(stall -> new FaultWindow(
                        stall.id(),
                        stall.family(),
                        "",
                        stall.name(),
                        stall.targets(),
                        null,
                        stall.from(),
                        stall.to(),
                        true,
                        "clients and proxies did not run",
                        "",
                        null,
                        List.of(),
                        List.of()))
                .toList();
    }
}
