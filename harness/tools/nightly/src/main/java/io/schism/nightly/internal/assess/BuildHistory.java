package io.schism.nightly.internal.assess;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The builds in which one failure came and went. Immutable. */
final class BuildHistory {
    private final String id;
    private final Failing earlierFailing;

    /** The earlier runs that had the failure, or that passed on a build that has not had it. */
    private final List<IndexedRun> earlier = new ArrayList<>();

    BuildHistory(String id, List<IndexedRun> earlierRuns) {
        this.id = id;
        this.earlierFailing = new Failing(earlierRuns);
        String lastBad = "";
        for (IndexedRun run : earlierRuns) {
            if (fails(run) ? !run.build().equals(lastBad) : earlierFailing.mayClear(run)) {
                earlier.add(run);
                lastBad = fails(run) ? run.build() : "";
            }
        }
    }

    /** See {@link EarlierCampaigns#describeBuilds}. */
    String describe(List<IndexedRun> later, String named) {
        Failing laterFailing = new Failing(later);
        String firstBad = "";
        String lastGood = "";
        for (List<IndexedRun> runs : List.of(earlier, later)) {
            for (IndexedRun run : runs) {
                boolean open = !firstBad.isEmpty();
                if (fails(run)) {
                    firstBad = open ? firstBad : run.build();
                } else if ((open || !run.build().equals(lastGood))
                        && (earlierFailing.includeOneLike(run, open) || laterFailing.includeOneLike(run, open))
                        && earlierFailing.mayClear(run)
                        && laterFailing.mayClear(run)) {
                    lastGood = run.build();
                    firstBad = "";
                }
            }
        }
        return firstBad.isEmpty()
                ? ""
                : (firstBad.equals(named) ? "the first bad one" : "first bad " + firstBad)
                        + (lastGood.isEmpty() ? "" : "; last good " + lastGood);
    }

    private boolean fails(IndexedRun run) {
        return run.failures().containsKey(id) && !run.build().isEmpty();
    }

    /** Those of some runs that had the failure. */
    private final class Failing {
        private final Set<String> builds = new HashSet<>();
        private final Map<String, Set<String>> workloadsBySeries = new HashMap<>();
        private final Map<Optional<Long>, List<IndexedRun>> bySeed = new HashMap<>();

        Failing(List<IndexedRun> runs) {
            for (IndexedRun run : runs) {
                if (fails(run)) {
                    builds.add(run.build());
                    workloadsBySeries
                            .computeIfAbsent(run.subject().series(), any -> new HashSet<>())
                            .add(run.workload());
                    bySeed.computeIfAbsent(run.seed(), any -> new ArrayList<>(1))
                            .add(run);
                }
            }
        }

        /** Returns whether a run that lacks the failure can speak for its build. */
        boolean mayClear(IndexedRun run) {
            return run.ranToEnd() && !run.build().isEmpty() && !builds.contains(run.build());
        }

        /** Returns whether a run repeats one of them or, unless {@code exactly}, shares its workload. */
        boolean includeOneLike(IndexedRun run, boolean exactly) {
            if (exactly) {
                List<IndexedRun> sameSeed = bySeed.get(run.seed());
                return sameSeed != null && sameSeed.stream().anyMatch(run::repeats);
            }
            return workloadsBySeries
                    .getOrDefault(run.subject().series(), Set.of())
                    .contains(run.workload());
        }
    }
}
