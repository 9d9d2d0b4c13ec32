package io.schism.nightly.internal.assess;

import io.schism.api.spi.verdict.Judge;
import io.schism.core.spi.verdict.Baseline;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.results.spi.format.FormerIds;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.result.Problem;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.Status;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The terms under which the {@link Judge} decides a campaign and its runs. Immutable.
 *
 * @param baseline the accepted failures
 * @param today the day with which the expiry dates of the baseline are compared
 * @param maxUnknown the percentage of the runs that may still be inconclusive after their retry
 * @param failsOnNewHarm whether an old failure counts if it harms a client as no earlier campaign has seen
 */
public record Gate(Baseline baseline, LocalDate today, double maxUnknown, boolean failsOnNewHarm) {

    /** Creates a gate that every old failure passes. */
    public Gate(Baseline baseline, LocalDate today, double maxUnknown) {
        this(baseline, today, maxUnknown, false);
    }

    /** Returns one decision for each fingerprint of a run. */
    public List<Finding> decide(CampaignRun run) {
        return baseline.decide(
                run.tested(),
                !run.explanation().build().custom(),
                run.execution().verifiedFaults(),
                Failure.chronological(run.failures()),
                today);
    }

    /** Returns the id of a decision on a run, with the {@linkplain KnownBug#caveat caveat} of its baseline entry. */
    public String label(Finding decision, CampaignRun run) {
        return baseline.find(decision.id())
                .map(entry -> entry.withCaveat(
                        decision.id(), run.explanation().build().version()))
                .orElse(decision.id());
    }

    /** Returns why the accepted failures of a run may hide others. */
    private Optional<Problem> doubt(CampaignRun run) {
        return Judge.doubt(decide(run), run.execution().failedFast()).map(Problem::shortfall);
    }

    /** Returns the {@linkplain CampaignRun#status status} of a run, but not {@code invalid} if all is accepted. */
    public String status(CampaignRun run) {
        List<Finding> findings =
                Stream.concat(decide(run).stream(), run.oldFindings().stream()).toList();
        List<Problem> problems =
                Stream.concat(run.problems().stream(), doubt(run).stream()).toList();
        return findings.isEmpty()
                ? run.status()
                : Judge.of(findings, problems, run.scope(), run.result().reason())
                        .status();
    }

    /**
     * Returns the run as it counts under this gate. A run with only accepted failures is inconclusive if there is
     * {@linkplain Judge#doubt doubt} about others, as when the baseline is added on merging or resuming.
     */
    public CampaignRun assess(CampaignRun run) {
        return run.inconclusive() ? run : doubt(run).map(run::with).orElse(run);
    }

    /**
     * What a gate makes of the findings of a run.
     *
     * @param undecided the anomaly and the known bug of each failure that a search has left undecided
     */
    public record Ruling(List<Finding> decisions, List<String> undecided) {
        /** Returns whether a failure is new or undecided. */
        public boolean rejects() {
            return !decisions.stream().allMatch(Finding::passes) || !undecided.isEmpty();
        }

        /** Names the failures that the baseline does not accept. */
        public Stream<String> open() {
            return Stream.concat(
                    decisions.stream()
                            .filter(decision -> decision.status() != Status.ACCEPTED)
                            .map(Finding::id),
                    undecided.stream());
        }
    }

    /** Returns the decisions on a run, with what it has left undecided. */
    public Ruling rule(CampaignRun run) {
        return new Ruling(
                decide(run),
                run.undecidedFindings().stream()
                        .map(finding -> finding.anomaly() + " " + finding.bug())
                        .toList());
    }

    /** Returns whether the run has a failure that is new or undecided. */
    public boolean rejects(CampaignRun run) {
        return rule(run).rejects();
    }

    /** Returns, for each entry of the baseline that may apply to a failure, whether its run is outside of a bound. */
    List<Boolean> exceededBounds(String target, String id, List<String> verifiedFaults, long violations) {
        boolean anyId = FormerIds.existOn(target);
        List<Boolean> exceeded = new ArrayList<>();
        for (KnownBug entry : baseline.entries()) {
            if (anyId || entry.id().equals(id)) {
                exceeded.add(Baseline.exceededBound(entry, today, verifiedFaults, violations)
                        .isPresent());
            }
        }
        return exceeded;
    }

    /**
     * Returns whether an attempt is worth repeating: it is inconclusive, has no new failure, and the system did not cut
     * it short by crashing or stalling. The failures of the attempt count whatever its retry finds.
     */
    public boolean retries(CampaignRun run) {
        return assess(run).inconclusive()
                && !rejects(run)
                && (!run.inconclusive()
                        || run.failures().stream()
                                .allMatch(failure -> failure.systemFailure().isEmpty()));
    }
}
