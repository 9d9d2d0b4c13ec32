package io.schism.nightly.internal.triage;

import io.schism.checkers.spi.check.Harm;
import io.schism.core.spi.verdict.Baseline;
import io.schism.core.spi.verdict.Fingerprint;
import io.schism.nightly.internal.baseline.BugCatalog;
import io.schism.nightly.internal.plan.CampaignTarget;
import io.schism.nightly.internal.plan.PinnedBuilds;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.verdict.Failure;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** What a campaign knows about the failures of the reference build of one target. Not thread-safe. */
final class ReferenceBuild {
    private final CampaignTarget target;
    private final Baseline knownBugs;
    private final BugCatalog catalog;
    private final List<ReplayedRun> replays = new ArrayList<>();

    /** A failure of the tested build that is looked for in replays. */
    record Sought(String id, Failure failure) {
        static Sought of(Finding decision) {
            return new Sought(decision.id(), decision.failure());
        }

        /** Returns whether a failure with an id is this one. */
        boolean is(String otherId, Failure other) {
            return Fingerprint.compared(id, failure).equals(Fingerprint.compared(otherId, other));
        }
    }

    ReferenceBuild(CampaignTarget target, BugCatalog catalog) {
        this.target = target;
        this.catalog = catalog;
        // A change may consist of a setting. Without a change, a defect is the release's, whichever setting exposes it.
        Stream<KnownBug> defects =
                catalog.recognizable().stream().filter(bug -> !bug.documented() && !target.comparesBuilds());
        this.knownBugs = new Baseline(Stream.concat(catalog.baseline().stream(), defects)
                .filter(bug -> target.options().find(TestKey.SYSTEM).equals(Optional.of(bug.system()))
                        && target.versionOfKnownBugs().filter(bug::affects).isPresent())
                .toList());
    }

    CampaignTarget target() {
        return target;
    }

    /** Returns the bugs that are listed for its version and may excuse a failure, whether or not it is a release. */
    Baseline knownBugs() {
        return knownBugs;
    }

    /**
     * Returns a baseline with which a run goes on past the {@link #knownBugs} in any build. The campaign decides them
     * afterwards.
     */
    Baseline tolerating(Baseline accepted) {
        return new Baseline(accepted.entries().stream()
                        .filter(entry -> !entry.builtin())
                        .toList())
                .plus(knownBugs.entries().stream()
                        .map(bug -> KnownBug.of(bug.id(), bug.reason()))
                        .toList())
                .plus(accepted.entries());
    }

    /** Returns a test without the user's settings, which are part of the change that the reference lacks. */
    static TestSpec without(Set<String> settings, TestSpec test) {
        Map<String, String> others = new HashMap<>(test.get(TestKey.SET));
        others.keySet().removeAll(settings);
        return test.with(TestKey.SET, others);
    }

    /** Remembers a replay on the reference, which counts for every later failure. */
    void add(ReplayedRun replay) {
        replays.add(replay);
    }

    /**
     * Returns whether a failure of a replay is the sought one. A known bug with the same anomaly does not stand in for
     * it, unless that bug is recognized in only one of the two builds.
     */
    boolean isSame(Sought sought, Failure found) {
        if (sought.is(Fingerprint.of(target.name(), found), found)) {
            return true;
        }
        if (!found.anomaly().equals(sought.failure.anomaly())) {
            return false;
        }
        if (sought.failure.bug().isEmpty()) {
            return isUnlisted(found.bug(), target.builds().tested());
        }
        return found.bug().isEmpty()
                && isUnlisted(sought.failure.bug(), target.builds().reference());
    }

    private boolean isUnlisted(String bug, PinnedBuilds.Build build) {
        return catalog.find(bug)
                .filter(entry -> !entry.affects(build.version()))
                .isPresent();
    }

    /**
     * Returns whether the reference has shown a failure at all. That does not make the failure old: its own trials
     * must still show that it has not become frequent.
     *
     * @param runs the runs of the campaign so far
     */
    boolean isKnownToHave(Sought sought, List<CampaignRun> runs) {
        return replays.stream().anyMatch(replay -> replay.has(found -> isSame(sought, found)))
                || hadInLockStep(sought.failure, runs);
    }

    /**
     * Applies only to the rules of Raft. A lost write or a stall has too many causes to be equated with another.
     * Nor does a violation count that a different known bug explains.
     */
    private boolean hadInLockStep(Failure failure, List<CampaignRun> runs) {
        return Harm.of(failure.anomaly()) == Harm.BROKEN_RULE
                && runs.stream()
                        .filter(run -> run.target().equals(target.exploredAs()))
                        .flatMap(run -> run.oldFindings().stream())
                        .anyMatch(found -> found.bug().equals(failure.bug())
                                && found.anomalies().contains(failure.anomaly()));
    }
}
