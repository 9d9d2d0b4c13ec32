package io.schism.results;

import io.schism.checkers.CheckResult;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Stalls;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Everything known about one run: the input of all reports. Immutable.
 *
 * @param info how it was started
 * @param history the recorded operations; may end early after a crash
 * @param faults the faults, in order of their numbers
 * @param result what the checkers said, or null when nothing was checked
 * @param notes findings beside the verdict, one sentence each, such as a failed teardown
 * @param roles who took which role when, in order of time; empty when nobody knows
 * @param traffic what the nodes said to each other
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

    /** A run whose messages nobody has recorded. */
    public RunRecord(
            RunInfo info,
            History history,
            List<FaultWindow> faults,
            @Nullable CheckResult result,
            List<String> notes,
            List<RoleChange> roles) {
        this(info, history, faults, result, notes, roles, Traffic.NONE);
    }

    /** Returns the stalls of the harness. They are not among {@link #faults}, because they were not injected. */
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
