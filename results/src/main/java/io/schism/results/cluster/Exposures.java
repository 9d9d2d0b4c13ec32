package io.schism.results.cluster;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.results.Amounts;
import io.schism.results.FaultWindow;
import io.schism.results.RoleChange;
import io.schism.results.RunInfo;
import io.schism.results.RunRecord;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Counts the situations in which systems fail and that really occurred in a run: what a <i>valid</i> is worth. It judges nothing, so its own verdict is
 * always valid. The details have a number for each situation, or null where the record of the run cannot show it.
 *
 * @param info how the run was started
 * @param faults the faults of the run
 * @param roles who took which role when; empty when nobody knows
 * @param snapshots how many snapshots nodes installed, or null when nobody knows
 */
public record Exposures(
        RunInfo info,
        List<FaultWindow> faults,
        List<RoleChange> roles,
        @Nullable Long snapshots) implements Checker {
    private static final String NAME = "exposures";
    /** So many situations are named in a sentence. */
    private static final int NAMED = 3;

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        Situations situations = new Situations(new RunRecord(info, history, faults, null, List.of(), roles), snapshots);
        Map<String, @Nullable Object> details = new LinkedHashMap<>(situations.counted());
        return CheckResult.of(NAME, Verdict.VALID, sentence(details), details);
    }

    /** The situations that the record could show and does not. The run may still be going on. */
    public Set<String> never(History history) {
        return check(history, Budget.ofDefaults()).details().entrySet().stream()
                .filter(counted -> Long.valueOf(0).equals(counted.getValue()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /** What the result of a whole run says it was exposed to, in a sentence; empty for runs of older versions. */
    public static Optional<String> in(@Nullable CheckResult run) {
        return counted(run).isEmpty() ? Optional.empty() : Optional.of(sentence(counted(run)));
    }

    /** The situations in the result of a whole run, each with a number, or null where it cannot be seen. */
    public static Map<String, @Nullable Object> counted(@Nullable CheckResult run) {
        return run == null
                ? Map.of()
                : run.parts().stream()
                        .filter(part -> part.checker().equals(NAME))
                        .map(CheckResult::details)
                        .findFirst()
                        .orElse(Map.of());
    }

    /** {@code "12 reads at a deposed leader, 4 changes of leader; never: snapshots installed; cannot be seen: …"}. */
    public static String sentence(Map<String, ? extends @Nullable Object> counted) {
        List<String> seen = new ArrayList<>();
        List<String> never = new ArrayList<>();
        List<String> hidden = new ArrayList<>();
        counted.forEach((situation, times) -> {
            if (!(times instanceof Number number)) {
                hidden.add(situation);
            } else if (number.longValue() == 0) {
                never.add(situation);
            } else {
                seen.add(Amounts.count(number.longValue()) + " "
                        + (number.longValue() == 1 ? Situations.one(situation) : situation));
            }
        });
        return (seen.isEmpty() ? "no situation in which systems fail" : some(seen))
                + (never.isEmpty() ? "" : "; never: " + some(never))
                + (hidden.isEmpty() ? "" : "; cannot be seen: " + some(hidden));
    }

    private static String some(List<String> situations) {
        int left = situations.size() - NAMED;
        return left <= 1
                ? String.join(", ", situations)
                : String.join(", ", situations.subList(0, NAMED)) + " and " + left + " others";
    }
}
