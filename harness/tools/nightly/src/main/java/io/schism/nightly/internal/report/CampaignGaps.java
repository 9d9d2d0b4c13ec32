package io.schism.nightly.internal.report;

import io.schism.nightly.internal.store.CampaignRun;
import io.schism.results.spi.result.Omission.Cause;
import io.schism.results.spi.result.Scope;
import io.schism.results.spi.result.ScopeItem;
import io.schism.results.spi.result.ScopeItem.Kind;
import io.schism.results.spi.result.ScopeText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Condenses the gaps in the scope of a campaign for its first screen. The environments of one build count together, and
 * builds with the same gap share a clause. Stateless.
 */
final class CampaignGaps {
    private static final Comparator<ScopeItem> LARGEST_FIRST = Comparator.comparing(
                    (ScopeItem item) -> !item.preventsValid())
            .thenComparing(item -> !item.isRuledOut())
            .thenComparing(CampaignGaps::isMinor)
            .thenComparing(ScopeItem::kind)
            .thenComparing(item -> item.cause() != Cause.EXCUSED);

    private CampaignGaps() {}

    /** Returns one clause for each kind of gap, the largest first. */
    static List<String> of(Scope scope, List<CampaignRun> runs) {
        Map<String, String> software = new HashMap<>();
        runs.forEach(run -> software.put(run.target(), run.software()));
        Scope byBuild = new Scope(scope.items().stream()
                .map(item -> item.isRuledOut() || item.preventsValid()
                        ? item
                        : item.on(software.getOrDefault(item.target(), item.target())))
                .toList());
        Map<List<Object>, List<ScopeItem>> groups = byBuild.gaps().stream()
                .sorted(LARGEST_FIRST)
                .map(item -> summarized(item, byBuild))
                .collect(Collectors.groupingBy(
                        item -> List.of(item.kind(), item.target(), item.omission()),
                        LinkedHashMap::new,
                        Collectors.toList()));
        Map<String, List<String>> targets = new LinkedHashMap<>();
        groups.values()
                .forEach(group -> ScopeText.gaps(new Scope(group).on(""))
                        .forEach(clause -> targets.computeIfAbsent(clause, key -> new ArrayList<>())
                                .add(group.get(0).target())));
        boolean oneBuild = software.values().stream().distinct().count() == 1
                && scope.items().stream()
                        .allMatch(item -> item.target().isEmpty() || software.containsKey(item.target()))
                && runs.stream()
                                .filter(run -> !run.inLockStep())
                                .map(CampaignRun::target)
                                .distinct()
                                .count()
                        <= 1;
        return targets.entrySet().stream()
                .map(gap -> oneBuild || gap.getValue().contains("")
                        ? gap.getKey()
                        : "on " + String.join(" and ", gap.getValue()) + ": " + gap.getKey())
                .toList();
    }

    /** Returns whether it is a fault that the plan never held. The kinds of check stand for the important ones. */
    private static boolean isMinor(ScopeItem item) {
        return item.kind() == Kind.FAULT && item.omission().isPresent() && !item.preventsValid();
    }

    /** Says how much of the plan is missing, and gives all unavailable faults one reason. */
    private static ScopeItem summarized(ScopeItem gap, Scope scope) {
        if (gap.kind() == Kind.FAULT
                && (gap.cause() == Cause.TARGET || gap.cause() == Cause.MACHINE)
                && !gap.preventsValid()) {
            return gap.because(gap.cause(), "not available");
        }
        if ((gap.kind() != Kind.WORKLOAD && gap.kind() != Kind.FAULT)
                || gap.omission().isPresent()) {
            return gap;
        }
        List<ScopeItem> planned = scope.items().stream()
                .filter(item -> item.kind() == gap.kind() && item.target().equals(gap.target()))
                .filter(item -> !item.isGap() || item.omission().isEmpty())
                .toList();
        return gap.because(
                Cause.NOT_REACHED,
                planned.stream().filter(ScopeItem::isGap).count() + " of " + planned.size() + " in the plan");
    }
}
