package io.schism.results.campaign;

import io.schism.checkers.Verdict;
import io.schism.results.Failure;
import java.time.LocalDate;

/**
 * The rules by which a campaign passes or fails. Immutable.
 *
 * @param baseline the accepted failures
 * @param today the day with which the expiry dates of the baseline are compared
 * @param maxUnknown the percentage of the runs that may still be inconclusive after their retry
 */
public record Gate(Baseline baseline, LocalDate today, double maxUnknown) {
    /** Returns whether the baseline has an entry with this fingerprint that has not expired. */
    boolean accepts(String id) {
        return baseline.find(id).filter(entry -> !entry.expired(today)).isPresent();
    }

    /** Returns whether the baseline accepts a failure of this run. */
    public boolean accepts(CampaignRun run, Failure failure) {
        return accepts(Fingerprint.of(run.target(), failure));
    }

    /** Returns the {@linkplain CampaignRun#status status} of a run, but not {@code invalid} if all is accepted. */
    public String status(CampaignRun run) {
        if (!run.hasFailure() || rejects(run)) {
            return run.status();
        }
        return assess(run).inconclusive() ? Verdict.UNKNOWN.id() : "accepted";
    }

    /**
     * Returns the run as it counts under this gate. A run that was ended by a violation which the baseline accepts has
     * not looked for others, so it is inconclusive. This happens if the baseline is added on merging or resuming.
     */
    public CampaignRun assess(CampaignRun run) {
        return run.failedFast() && run.hasFailure() && !run.inconclusive() && !rejects(run)
                ? run.inconclusiveBecause("--fail-fast ended the run at a violation that the baseline accepts")
                : run;
    }

    /** Returns whether the run has a failure that the baseline does not accept. */
    public boolean rejects(CampaignRun run) {
        return run.hasFailure() && !run.failures().stream().allMatch(failure -> accepts(run, failure));
    }
}
