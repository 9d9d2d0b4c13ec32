package io.schism.explore.internal.compare;

import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.Status;
import java.util.List;
import java.util.function.Predicate;

/** The failures of a comparison that are not new. */
record ListedFailures(List<FailureGroup> old, List<FailureGroup> undecided) {
    static ListedFailures of(BuildComparison comparison) {
        return new ListedFailures(comparison.failures(Status.OLD), comparison.failures(Status.UNDECIDED));
    }

    long oldEpisodes() {
        return episodes(old, failure -> true);
    }

    /** Returns the number of episodes whose failure needed trials to be old. */
    long slipped() {
        return episodes(old, failure -> failure.evidence() instanceof ReferenceEvidence.Sampled);
    }

    long undecidedEpisodes() {
        return episodes(undecided, failure -> true);
    }

    private static long episodes(List<FailureGroup> groups, Predicate<Suspect> counted) {
        return FailureGroup.episodesOf(groups.stream()
                        .flatMap(group -> group.members().stream())
                        .filter(counted))
                .size();
    }
}
