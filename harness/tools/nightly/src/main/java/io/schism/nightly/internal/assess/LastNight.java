package io.schism.nightly.internal.assess;

import io.schism.nightly.internal.store.BugWarning;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.NightSummary;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * How a campaign differs from the latest earlier one that tested any of its systems. Immutable.
 *
 * @param name the name of that campaign
 * @param status its status, such as {@code invalid}; empty if its summary is gone
 * @param otherBuilds the software whose build or settings it has not tested
 * @param sameKnownBugs whether it has listed the same known bugs
 */
public record LastNight(String name, Optional<String> status, List<String> otherBuilds, boolean sameKnownBugs) {
    static Optional<LastNight> of(List<CampaignRun> runs, List<BugWarning> known, EarlierLists earlier) {
        List<String> systems =
                runs.stream().map(run -> run.tested().system()).distinct().toList();
        return earlier.on(systems).stream().findFirst().map(last -> {
            NightSummary summary = earlier.summaryOf(last);
            Set<List<String>> builds = last.tested().stream()
                    .map(subject -> List.of(subject.target(), subject.build()))
                    .collect(Collectors.toSet());
            // One environment suffices, since a night may not reach all. A run that failed early knows no build.
            Set<String> same = runs.stream()
                    .filter(run -> builds.contains(List.of(run.target(), run.build())))
                    .map(CampaignRun::software)
                    .collect(Collectors.toSet());
            return new LastNight(
                    last.campaign().name(),
                    summary.status(),
                    runs.stream()
                            .filter(run -> !run.inconclusive()
                                    && !run.rehearsal()
                                    && last.hasTested(run.tested().system()))
                            .map(CampaignRun::software)
                            .filter(software -> !same.contains(software))
                            .distinct()
                            .toList(),
                    summary.knownBugs().equals(Optional.of(known)));
        });
    }
}
