package io.schism.nightly.internal.triage;

import io.schism.base.spi.json.Json;
import io.schism.checkers.Anomaly;
import io.schism.core.spi.verdict.Fingerprint;
import io.schism.core.spi.verdict.StatusRule;
import io.schism.nightly.internal.assess.Gate;
import io.schism.nightly.internal.format.OtherShards;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignMetrics;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.results.spi.comparison.ReferenceComparison;
import io.schism.results.spi.format.StoredFormat;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.store.StoredJson;
import io.schism.results.spi.verdict.ReferenceEvidence.Sampled;
import io.schism.results.spi.verdict.Status;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The evidence of all runs of a campaign, which decides what no single run could. Shards exchange it while they run, and
 * a merge applies it once more. Immutable.
 *
 * <p>Each run keeps its own trials. A failure is new or old in all runs once the trials of one run or their
 * {@linkplain FailureTally.Pool sum} show that. Two bugs can have the same id, so a run whose own trials contradict the others
 * keeps its own status.
 */
public final class CampaignFindings {
    /** Holds the findings of the other shards. The caller of the shards replaces it. */
    public static final String FILE = ".other-shards.json";

    public static final CampaignFindings NONE = new CampaignFindings(Map.of(), Map.of());

    private static final StoredFormat<CampaignFindings> FORMAT = OtherShards.FORMAT.as(
            stored -> sum(stored.tallies().stream().map(FailureTally::read), stored.episodes()),
            all -> new OtherShards(
                    all.tallies.values().stream().map(FailureTally::stored).toList(), all.episodes));

    /** Up to this p-value, with Bonferroni's correction for all series, a run's own trials contradict an old failure. */
    private static final double CONTRADICTION = 0.05;

    /** The tallies by their target and id. */
    private final Map<List<String>, FailureTally> tallies;

    /** The {@linkplain CampaignMetrics#sufficiency sufficiency} of all searches that lack nothing else, by target. */
    private final Map<String, Double> episodes;

    private CampaignFindings(Map<List<String>, FailureTally> tallies, Map<String, Double> episodes) {
        this.tallies = tallies;
        this.episodes = episodes;
    }

    /** Returns the findings of some runs. */
    public static CampaignFindings of(List<CampaignRun> runs, Gate gate) {
        Map<String, Double> episodes = new HashMap<>();
        runs.stream()
                .filter(run -> run.exploration() && (!run.inconclusive() || lacksOnlyEvidence(run)))
                .forEach(run -> episodes.merge(run.target(), CampaignMetrics.sufficiency(run), Double::sum));
        return sum(runs.stream().flatMap(run -> talliesOf(run, gate)), episodes);
    }

    /** Returns the findings of a campaign or a shard, with the latest that it has received from the other shards. */
    public static CampaignFindings knownTo(CampaignDirectory shard, Gate gate) {
        return of(shard.runs(), gate)
                .plus(StoredJson.readFile(shard.path().resolve(FILE), FORMAT).orElse(NONE));
    }

    private static CampaignFindings sum(Stream<FailureTally> all, Map<String, Double> episodes) {
        Map<List<String>, FailureTally> tallies = new LinkedHashMap<>();
        all.forEach(tally -> tallies.merge(List.of(tally.target(), tally.id()), tally, FailureTally::plus));
        return new CampaignFindings(tallies, episodes);
    }

    private static Stream<FailureTally> talliesOf(CampaignRun run, Gate gate) {
        List<FailureTally> found = new ArrayList<>();
        for (Finding decision : gate.decide(run)) {
            found.add(FailureTally.of(
                    run.target(),
                    idOf(decision),
                    run.bugOf(decision),
                    decision.status(),
                    decision.failure().comparison(),
                    run.started()));
        }
        for (Finding finding : Stream.concat(run.oldFindings().stream(), run.undecidedFindings().stream())
                .toList()) {
            found.add(FailureTally.of(
                    run.target(),
                    idOf(finding, finding.anomaly()),
                    "",
                    StatusRule.of(finding.lead().comparison()),
                    finding.lead().comparison(),
                    run.started()));
        }
        return found.stream();
    }

    private static String idOf(Finding decision) {
        return Fingerprint.compared(decision.id(), decision.failure());
    }

    /** A search tells failures apart in the same way. */
    private static String idOf(Finding finding, Anomaly anomaly) {
        return anomaly.id() + " of " + finding.bug();
    }

    /** Returns the findings of these and of other runs. */
    public CampaignFindings plus(CampaignFindings others) {
        Map<String, Double> allEpisodes = new HashMap<>(episodes);
        others.episodes.forEach((target, share) -> allEpisodes.merge(target, share, Double::sum));
        return sum(Stream.concat(tallies.values().stream(), others.tallies.values().stream()), allEpisodes);
    }

    /** Returns the content of {@value #FILE}. */
    public String json() {
        return Json.line(FORMAT.members(this));
    }

    /** Returns whether no earlier run of these findings had a failure with the same status. */
    public boolean isFirst(CampaignRun run, Finding decision) {
        Instant first = find(run, idOf(decision))
                .map(tally -> tally.first().get(decision.status()))
                .orElse(Instant.MAX);
        return !first.isBefore(run.started());
    }

    /** Returns whether another shard had a new failure first, and therefore shrinks it. */
    public boolean isShrunkElsewhere(String id, List<CampaignRun> own, Gate gate) {
        List<Boolean> first = own.stream()
                .flatMap(run -> gate.decide(run).stream()
                        .filter(decision -> decision.id().equals(id) && decision.status() == Status.NEW)
                        .map(decision -> isFirst(run, decision)))
                .toList();
        return !first.isEmpty() && !first.contains(true);
    }

    private Optional<FailureTally> find(CampaignRun run, String id) {
        return Optional.ofNullable(tallies.get(List.of(run.target(), id)));
    }

    /** Returns one of the runs of these findings as the campaign decides it. */
    public CampaignRun appliedTo(CampaignRun run, Gate gate) {
        if (run.exploration()) {
            return completed(run);
        }
        CampaignRun decided = run;
        for (Finding decision : gate.decide(run)) {
            Optional<FailureTally> tally = find(run, idOf(decision));
            if (tally.isPresent() && decision.failure().comparison() instanceof Sampled stored) {
                Sampled evidence = decide(stored, tally.get(), ReferenceTrials.namesBug(decision.failure()));
                decided = evidence.equals(stored) ? decided : decided.withComparison(decision.failures(), evidence);
            }
        }
        return decided;
    }

    private Sampled decide(Sampled stored, FailureTally tally, boolean namesBug) {
        Sampled own = (tally.onReference() ? stored.knownOnReference() : stored).withDecidingTrials(null);
        Status alone = StatusRule.of(own);
        boolean cleared =
                alone == Status.OLD && own.build().failed() <= own.reference().failed();
        if (alone == Status.NEW || cleared) {
            return StatusRule.of(stored) == alone ? stored : own;
        }
        Optional<Sampled> proof = tally.proofOf(Status.NEW);
        if (proof.isEmpty() && alone == Status.UNDECIDED) {
            boolean checked = namesBug || own.build().played() >= ReferenceTrials.SPOT_CHECKS;
            proof = tally.proofOf(Status.OLD)
                    .filter(old -> checked && StatusRule.pValue(own) * Math.max(1, tally.series()) > CONTRADICTION)
                    .or(() -> provenElsewhere(tally));
        }
        Sampled decided = own.withDecidingTrials(proof.orElse(null));
        // The sum changes with every trial, which is no reason to rewrite the records of all runs.
        boolean unchanged =
                StatusRule.of(stored) == StatusRule.of(decided) && StatusRule.of(stored) != Status.UNDECIDED;
        return unchanged ? stored : decided;
    }

    /** Returns the trials by which the same build has shown a failure to be new in another environment. */
    private Optional<Sampled> provenElsewhere(FailureTally tally) {
        return tallies.values().stream()
                .filter(other -> !other.bug().isEmpty() && other.bug().equals(tally.bug()))
                .flatMap(other -> other.proofOf(Status.NEW).stream())
                .findFirst();
    }

    private static boolean lacksOnlyEvidence(CampaignRun search) {
        List<String> obstacles = search.doubts().obstacles();
        return !obstacles.isEmpty()
                && obstacles.stream()
                        .allMatch(id -> id.endsWith("/" + ReferenceComparison.TOO_FEW_EPISODES)
                                || id.endsWith("/" + ReferenceComparison.UNDECIDED_FAILURE));
    }

    /** Adds the episodes and the trials of the other searches to a search that has too few. */
    private CampaignRun completed(CampaignRun search) {
        ReferenceComparison comparison = search.explanation().search();
        if (!search.inconclusive()
                || search.hasFailure()
                || !lacksOnlyEvidence(search)
                || episodes.getOrDefault(search.target(), 0.0) < 1) {
            return search;
        }
        String reason = "no new violation, with the evidence of the campaign's other searches; alone, "
                + search.result().reason();
        if (comparison == null) {
            return search.completed(reason);
        }
        List<Finding> old = new ArrayList<>(comparison.old());
        for (Finding finding : comparison.undecided()) {
            Optional<Finding> decided = asOld(search, finding);
            if (decided.isEmpty()) {
                return search;
            }
            old.add(decided.get());
        }
        return search.withSearch(new ReferenceComparison(
                        comparison.reference(),
                        comparison.episodes(),
                        comparison.oldEpisodes() + comparison.undecidedEpisodes(),
                        comparison.slipped() + comparison.undecidedEpisodes(),
                        0,
                        old,
                        List.of()))
                .completed(reason);
    }

    private Optional<Finding> asOld(CampaignRun search, Finding finding) {
        boolean allOnReference = finding.anomalies().stream()
                .allMatch(anomaly -> find(search, idOf(finding, anomaly))
                        .filter(FailureTally::onReference)
                        .isPresent());
        boolean namesBug = !finding.bug().isEmpty() || ReferenceTrials.namesBug(finding.anomaly());
        return find(search, idOf(finding, finding.anomaly()))
                .filter(tally -> allOnReference)
                .flatMap(tally -> finding.lead().comparison() instanceof Sampled trials
                        ? Optional.of(decide(trials, tally, namesBug))
                        : Optional.empty())
                .filter(evidence -> StatusRule.of(evidence) == Status.OLD)
                .map(evidence -> finding.restated(
                        Status.OLD, finding.harm(), finding.lead().withComparison(evidence)));
    }
}
