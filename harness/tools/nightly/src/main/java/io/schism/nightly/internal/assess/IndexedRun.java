package io.schism.nightly.internal.assess;

import io.schism.core.spi.verdict.Fingerprint;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignRun;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What later campaigns need of a {@link CampaignRun}. None of it depends on a baseline. Immutable.
 *
 * @param faults the requested faults
 * @param seed empty if the run chose its own
 * @param planned whether it is a test of the plan, other than a rehearsal
 * @param findings null if it has found nothing
 */
public record IndexedRun(
        Subject subject,
        String workload,
        List<String> faults,
        Optional<Long> seed,
        boolean planned,
        boolean conclusive,
        boolean failedFast,
        @Nullable Findings findings) {

    /**
     * What a run has tested.
     *
     * @param series the {@linkplain Fingerprint#series series} of the target
     * @param build empty if unknown
     */
    record Subject(String target, String series, String system, String build) {
        Subject(String target, String system, String build) {
            this(target, Fingerprint.series(target), system, build);
        }
    }

    /**
     * What a run has found, and where its whole record is.
     *
     * @param offset the position of that record in {@code campaign.jsonl}
     * @param directory the {@linkplain CampaignRun#trustedDirectory trusted directory}, or an empty string
     * @param violations the number of violations for each of the kind's decisions
     */
    record Findings(
            CampaignDirectory campaign,
            long offset,
            Instant started,
            String directory,
            Kind kind,
            List<Long> violations,
            List<String> verifiedFaults,
            List<Seen> sightings) {
        /** Reads the whole record; empty if it has been removed since. */
        Optional<CampaignRun> load() {
            return campaign.runAt(offset, started);
        }
    }

    /**
     * The failures of a run, without their counts.
     *
     * @param digest equal for runs on which every gate decides alike, if they exceed the same bounds of its baseline
     * @param failures the {@linkplain Fingerprint#describe description} of each fingerprint
     * @param decisions the ids of the gate's decisions
     */
    record Kind(String digest, Map<String, String> failures, List<String> decisions) {}

    /**
     * A {@link Sighting} that passes, or that a baseline may accept.
     *
     * @param gist the digest of its {@link Sighting#gist}
     * @param lasting see {@link Sighting#lasts}
     * @param decision the position of its decision among those of the run, or {@link #ALWAYS_PASSES}
     */
    record Seen(String gist, Sighting.Precedent precedent, boolean lasting, int decision) {
        static final int ALWAYS_PASSES = -1;
    }

    public String target() {
        return subject.target;
    }

    String build() {
        return subject.build;
    }

    /** Returns the description of each of its failures, by fingerprint. */
    public Map<String, String> failures() {
        return findings == null ? Map.of() : findings.kind.failures;
    }

    /** A run that another violation has ended says nothing about the failures that it lacks. */
    boolean ranToEnd() {
        return conclusive && !failedFast;
    }

    /** Returns whether this run repeats an earlier one. A pass on the same build is chance, and resolves nothing. */
    boolean repeats(IndexedRun earlier) {
        return seed.equals(earlier.seed)
                && workload.equals(earlier.workload)
                && subject.series.equals(earlier.subject.series)
                && faults.equals(earlier.faults)
                && (build().isEmpty() || !build().equals(earlier.build()));
    }
}
