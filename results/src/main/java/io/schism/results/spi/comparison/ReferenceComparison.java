package io.schism.results.spi.comparison;

import io.schism.results.spi.result.Finding;
import java.util.List;

/**
 * How the failures of a lock-step search compare with a reference build. A new failure ends the search and is the
 * failure of the run, so it is not listed here. Stored as {@value #FILE}. Immutable.
 *
 * @param episodes the number of episodes of the search
 * @param oldEpisodes the number of failing episodes that were classified as old
 * @param slipped how many of those the reference did not reproduce in the same steps
 * @param undecidedEpisodes the number of failing episodes that could not be classified
 * @param old the failures that the reference has too: the unexplained ones first, and then by harm
 * @param undecided the failures that could be either old or new, in the same order
 */
public record ReferenceComparison(
        Build reference,
        long episodes,
        long oldEpisodes,
        long slipped,
        long undecidedEpisodes,
        List<Finding> old,
        List<Finding> undecided) {
    /** The name of the file in a run directory. */
    public static final String FILE = "comparison.json";

    /** The obstacle of a search that has too few episodes for a change to pass. */
    public static final String TOO_FEW_EPISODES = "too-few-episodes";

    /** The obstacle of a search that has an {@linkplain #undecided undecided} failure. */
    public static final String UNDECIDED_FAILURE = "undecided-failure";

    public ReferenceComparison {
        old = List.copyOf(old);
        undecided = List.copyOf(undecided);
    }

    /** Returns a copy with other old failures. */
    public ReferenceComparison withOld(List<Finding> others) {
        return new ReferenceComparison(reference, episodes, oldEpisodes, slipped, undecidedEpisodes, others, undecided);
    }

    /**
     * The reference build.
     *
     * @param software its name and version
     * @param sha256 its digest in hexadecimal; empty if the system reports none
     * @param unchanged whether it is the tested build with the same settings, so that the search is a survey
     * @param program its path or version, as for {@code --against}; empty if it has neither
     */
    public record Build(String software, String sha256, boolean unchanged, String program) {
        private static final int SHORT_DIGEST = 12;

        /** Returns the name and the start of the digest, and says if it is the tested build. */
        public String describe() {
            return software
                    + (sha256.isEmpty()
                            ? ""
                            : " (sha256 " + sha256.substring(0, Math.min(SHORT_DIGEST, sha256.length())) + ")")
                    + (unchanged ? ", the tested build itself" : "");
        }
    }
}
