package io.schism.nightly.internal.campaign;

import io.schism.nightly.internal.report.CampaignDirectory;
import io.schism.nightly.internal.report.CampaignRun;
import io.schism.nightly.internal.report.Gate;
import io.schism.results.spi.store.JsonLines;
import io.schism.results.spi.verdict.Decision;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.Status;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The real-time failures that the other shards of a campaign have shown to be new, so that each id is compared and
 * shrunk once. Old failures are not shared, because another bug can have the same id. Every call rereads the file,
 * which the caller of the shards replaces. Thread-safe.
 */
record SharedFindings(CampaignDirectory shard, Gate gate) {
    /** Holds runs of the other shards. They never count among the runs of this one. */
    static final String FILE = ".other-shards.jsonl";

    /** Returns the runs of this shard that the others need: the first with each new failure. */
    List<CampaignRun> own() {
        List<CampaignRun> runs =
                shard.runs().stream().filter(CampaignRun::hasFailure).toList();
        return runs.stream()
                .flatMap(run -> run.fingerprints().stream())
                .distinct()
                .flatMap(id -> firstWith(id, runs).stream())
                .distinct()
                .toList();
    }

    /** Returns a run in which each undecided failure has the trials by which another shard found its id to be new. */
    CampaignRun appliedTo(CampaignRun run) {
        CampaignRun decided = run;
        for (Decision decision : gate.decide(run)) {
            if (decision.status() != Status.UNDECIDED) {
                continue;
            }
            Optional<ReferenceEvidence> trials = others().stream()
                    .filter(other -> other.target().equals(run.target()))
                    .flatMap(other -> newIn(other, decision.id()))
                    .map(found -> found.failure().comparison())
                    .filter(ReferenceEvidence.Sampled.class::isInstance)
                    .findFirst();
            if (trials.isPresent()) {
                decided = decided.withComparison(decision.failures(), trials.get());
            }
        }
        return decided;
    }

    /** Returns whether another shard had a new failure first, and therefore shrinks it. */
    boolean isShrunkElsewhere(String id) {
        return firstWith(id, others())
                .flatMap(other -> firstWith(id, shard.runs())
                        .filter(own -> other.started().isBefore(own.started())))
                .isPresent();
    }

    private List<CampaignRun> others() {
        return JsonLines.read(shard.path().resolve(FILE), CampaignRun.class);
    }

    private Optional<CampaignRun> firstWith(String id, List<CampaignRun> runs) {
        return runs.stream()
                .filter(CampaignRun::plannedTest)
                .filter(run -> newIn(run, id).findAny().isPresent())
                .min(Comparator.comparing(CampaignRun::started));
    }

    private Stream<Decision> newIn(CampaignRun run, String id) {
        return gate.decide(run).stream()
                .filter(decision -> decision.id().equals(id) && decision.status() == Status.NEW);
    }
}
