package io.schism.nightly.internal.store;

import io.schism.api.spi.bugs.KnownBugs;
import io.schism.results.spi.comparison.ReferenceComparison;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.verdict.Diagnosis;
import io.schism.results.spi.verdict.Failure;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link CampaignRun} knows besides its result. Immutable.
 *
 * @param cards the card of each failure
 * @param diagnoses what the failures need, by {@link Diagnoses#keyOf their keys}
 * @param excused the broken rules of Raft in a real-time run that known bugs of a release explain
 * @param search the old and the undecided failures of a search in lock-step; null for other runs
 */
public record Explanation(
        Build build,
        Cause cause,
        List<Failure.Card> cards,
        Map<String, Diagnosis> diagnoses,
        List<Finding> excused,
        @Nullable ReferenceComparison search,
        Doubts doubts) {
    public static final Explanation NONE = new Explanation(Build.UNKNOWN, Cause.of(""), List.of());

    /**
     * The build that was tested. Its description and its version are empty if they are unknown.
     *
     * @param custom whether it is not known to be a release, so that no known bug excuses it
     */
    public record Build(String description, String version, boolean custom) {
        static final Build UNKNOWN = new Build("", "", false);
    }

    /**
     * The cause of the run's first violation.
     *
     * @param description empty if it is unknown
     * @param bug the id of the matching known bug, as in {@code ./schism replay --list}; otherwise empty
     * @param reason the reason that the failure matches this bug
     * @param workaround the workaround for the bug
     */
    public record Cause(String description, String bug, String reason, String workaround) {
        /** Returns a cause that no known bug matches. */
        public static Cause of(String description) {
            return new Cause(description, "", "", "");
        }
    }

    /**
     * Why the run may have missed something.
     *
     * @param obstacles the ids of what kept the checkers from deciding; empty if the run stored no verdict
     * @param starved the missed deadlines that other runs may have caused; they need a retry, and are not failures
     * @param sharedByReference whether the same test was inconclusive on the reference, for the same reason
     */
    public record Doubts(List<String> obstacles, List<Failure> starved, boolean sharedByReference) {
        static final Doubts NONE = new Doubts(List.of(), List.of(), false);

        Doubts withObstacles(List<String> ids) {
            return new Doubts(ids, starved, sharedByReference);
        }
    }

    /** Creates the explanation of a run that has been neither diagnosed nor compared with a reference. */
    public Explanation(Build build, Cause cause, List<Failure.Card> cards) {
        this(build, cause, cards, Map.of(), List.of(), null, Doubts.NONE);
    }

    /**
     * Returns what a run has stored about its failure. Only a confirmed label names a bug.
     *
     * @param described a fuller description of the build than the run has stored
     */
    public static Explanation of(RunDirectory run, Optional<String> described) {
        String cause = run.readCause();
        Optional<RunInfo> info = run.readInfo();
        return new Explanation(
                new Build(
                        described.or(() -> info.map(RunInfo::build)).orElse(""),
                        info.map(RunInfo::softwareVersion).orElse(""),
                        info.filter(it -> !KnownBugs.isRelease(it.versions())).isPresent()),
                run.readBugLabel()
                        .map(label -> label.confirmed()
                                ? new Cause(cause, label.id(), label.reason(), label.workaround())
                                : Cause.of((cause + " " + label.describe()).strip()))
                        .orElse(Cause.of(cause)),
                run.readCards());
    }

    /** Returns a copy with the diagnoses of the run's failures, and with its excused violations. */
    public Explanation withDiagnoses(Map<String, Diagnosis> ofFailures, List<Finding> rules) {
        return new Explanation(build, cause, cards, ofFailures, rules, search, doubts);
    }

    /** Returns a copy with other obstacles. */
    public Explanation withObstacles(List<String> ids) {
        return with(doubts.withObstacles(ids));
    }

    Explanation with(Doubts others) {
        return new Explanation(build, cause, cards, diagnoses, excused, search, others);
    }

    Explanation with(ReferenceComparison other) {
        return new Explanation(build, cause, cards, diagnoses, excused, other, doubts);
    }
}
