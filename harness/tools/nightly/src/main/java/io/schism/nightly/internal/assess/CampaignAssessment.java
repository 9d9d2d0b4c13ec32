package io.schism.nightly.internal.assess;

import io.schism.api.spi.verdict.Judge;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Verdict;
import io.schism.core.spi.verdict.Fingerprint;
import io.schism.nightly.internal.store.BugWarning;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignMetrics;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.ClientHarm;
import io.schism.nightly.internal.store.Diagnoses;
import io.schism.results.spi.format.FormerIds;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.result.Problem;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The result of a campaign (the runs made by {@code nightly}). It groups the failures, compares them with the baseline
 * and with earlier campaigns, and has the {@link Judge} decide. Immutable.
 */
public final class CampaignAssessment {
    private static final String OLD_OR_NEW = "undecided whether this failure is old or new: ";

    private final String name;
    private final Path directory;
    private final List<CampaignRun> runs;
    private final Gate gate;
    private final EarlierCampaigns earlier;
    private final List<FindingCard> kinds;
    private final List<EarlierFailures.Fixed> fixed;
    private final Survey survey;
    private final List<CauseView> unclassified;
    private final List<TargetChange> changes;
    private final CampaignScope scope;
    private final Completeness completeness;
    private final Result result;

    /** Assesses the runs that are now in the campaign's directory. */
    public CampaignAssessment(CampaignDirectory campaign, EarlierCampaigns earlier, CampaignScope scope, Gate gate) {
        this.name = campaign.name();
        this.directory = campaign.path();
        this.runs = campaign.runs().stream().map(gate::assess).toList();
        this.gate = gate;
        this.earlier = earlier;
        this.scope = scope;

        List<IndexedRun> indexed = CampaignIndex.of(campaign, runs);
        this.kinds = FindingCard.of(campaign.path(), runs, indexed, earlier, gate);
        this.fixed = earlier.failures(gate).fixedBy(indexed);
        this.changes = TargetChange.of(directory, runs, gate);
        this.survey = Survey.of(directory, runs, earlier, gate, knownBugs());
        this.unclassified = Survey.undecided(directory, runs);
        Optional<String> undecided = Stream.concat(
                        kinds.stream()
                                .filter(FindingCard::undecided)
                                .map(kind -> kind.failure().comparison() instanceof ReferenceEvidence.OfSettings
                                        ? "undecided whether your settings cause this failure: " + kind.heading()
                                        : OLD_OR_NEW + kind.heading()),
                        unclassified.stream()
                                .map(cause -> OLD_OR_NEW + cause.id() + " in "
                                        + cause.lead().rate()))
                .findFirst();
        Optional<String> missing = Stream.concat(undecided.or(scope::shortfall).stream(), earlier.warnings().stream())
                .reduce((some, next) -> some + "; " + next);
        this.completeness = new Completeness(directory, runs, campaign.missedEarlyCanary(), missing, gate.maxUnknown());

        List<Problem> problems = completeness.problems();
        boolean complete = problems.isEmpty();
        var reasons = new Judge.Reasons(
                summarizeUpgrades(complete).orElseGet(() -> summarize(complete)),
                describeSafety(complete),
                describeLimits(),
                completeness.describe());
        this.result =
                Judge.campaign(findings(), failsOnNewHarm() || noGo().isPresent(), problems, scope.tested(), reasons);
    }

    /** Returns why an upgrade is no-go; empty if none is. */
    public Optional<String> noGo() {
        return scope.upgrades().stream()
                .flatMap(answer -> answer.refusal().stream())
                .findFirst();
    }

    /** Returns whether nothing keeps the absence of failures from counting. */
    public boolean isComplete() {
        return completeness.problems().isEmpty();
    }

    /** Returns the reason for go or no-go, if that is what the verdict says. */
    private Optional<String> summarizeUpgrades(boolean complete) {
        return noGo().or(() -> scope.upgrades().stream()
                .filter(_ -> rejected().isEmpty() && survey.newHarm().isEmpty())
                .filter(_ -> scope.upgrades().stream().allMatch(answer -> answer.verdict(complete) == Verdict.VALID))
                .map(UpgradeAnswer::describePass)
                .reduce((some, next) -> some + "; " + next)
                .map(passed -> passed + (survey.hasOld() ? "; the runs also saw " + describeOldFailures() : "")));
    }

    /** Returns {@code go} or {@code no-go} if the verdict answers whether to upgrade, and otherwise its status. */
    public String headline() {
        boolean answers = scope.upgrades().stream()
                .map(answer -> answer.verdict(isComplete()))
                .reduce(Verdict::and)
                .equals(Optional.of(result.verdict()));
        return answers ? UpgradeAnswer.word(result.verdict()) : result.status();
    }

    /** Returns the reason for the verdict, in one line. */
    private String summarize(boolean complete) {
        List<FindingCard> regressions = regressions();
        String all =
                Formats.count(runs.stream().map(CampaignRun::purpose).distinct().count(), "run");
        if (!regressions.isEmpty() && regressions.getFirst().ownCause().isPresent()) {
            return regressions.getFirst().reason()
                    + (regressions.size() == 1
                            ? ""
                            : "; and " + Formats.count(regressions.size() - 1, "other kind") + " of failure");
        }
        if (!regressions.isEmpty()) {
            return Formats.count(regressions.size(), "kind") + " of failure in " + all
                    + (regressions.size() == 1 ? ": " : ", above all: ")
                    + regressions.get(0).reason();
        }
        List<String> clauses = new ArrayList<>();
        if (!survey.newHarm().isEmpty()) {
            clauses.add(describeNewHarm());
        }
        if (!complete) {
            clauses.add(completeness.describe());
        }
        if (survey.newHarm().isEmpty() && rejected().isEmpty() && unclassified.isEmpty() && !runs.isEmpty()) {
            clauses.add(
                    survey.hasOld()
                            ? "no new failure in " + all + ", but " + describeOldFailures()
                            : (kinds.isEmpty() ? "no failures in " : "only accepted failures in ") + all);
        }
        if (complete && !completeness.groups().isEmpty()) {
            clauses.add(completeness.describe());
        }
        if (complete && !scope.omitted().isEmpty()) {
            long episodes = CampaignMetrics.episodes(runs);
            clauses.add("a short campaign, with " + (episodes == 0 ? "" : Formats.count(episodes, "episode") + " and ")
                    + "partial coverage");
        }
        return String.join("; ", clauses);
    }

    private String describeOldFailures() {
        List<String> counts = new ArrayList<>();
        if (survey.knownBugs() > survey.documented()) {
            counts.add(Formats.count(survey.knownBugs() - survey.documented(), "known bug"));
        }
        if (survey.documented() > 0) {
            counts.add(Formats.count(survey.documented(), "documented behavior"));
        }
        if (survey.unexplained() > 0) {
            counts.add(Formats.count(survey.unexplained(), "possible new bug"));
        }
        boolean compared = survey.causes().stream()
                .map(cause -> cause.finding().lead().comparison())
                .anyMatch(evidence -> evidence instanceof ReferenceEvidence.Sampled
                        || evidence instanceof ReferenceEvidence.Reproduced);
        return String.join(" and ", counts) + (compared ? " of the reference" : "");
    }

    /**
     * Returns the campaign's result, with one finding for each id, target and status of its runs' failures, and for each
     * cause that a search has continued past. What only earlier campaigns saw is not among them.
     */
    public Result result() {
        return result;
    }

    private List<Finding> findings() {
        List<Finding> passedOver = runs.stream()
                .flatMap(run -> Stream.concat(run.oldFindings().stream(), run.undecidedFindings().stream())
                        .map(listed ->
                                Sighting.passedOver(directory, run, listed).finding()))
                .sorted(Finding.WORST_FIRST)
                .toList();
        return Stream.concat(
                        kinds.stream().map(FindingCard::finding),
                        Finding.group(passedOver, found -> found).stream().map(cause -> cause.get(0)))
                .toList();
    }

    private String describeSafety(boolean complete) {
        List<FindingCard> violations = kinds.stream()
                .filter(kind -> !kind.failure().exceedsLimit() && !kind.undecided())
                .toList();
        boolean none = kinds.stream().allMatch(kind -> kind.failure().exceedsLimit())
                && !survey.hasOld()
                && unclassified.isEmpty();
        String counted = count(violations, "violation", none ? "no violations" : "no violation known to be new");
        if (!violations.stream().allMatch(FindingCard::accepted)) {
            return counted;
        }
        return failsOnNewHarm() ? describeNewHarm() : noGo().orElse(counted + (complete ? "" : " in what was tested"));
    }

    private String describeLimits() {
        return count(
                kinds.stream().filter(kind -> kind.failure().exceedsLimit()).toList(),
                "exceeded limit",
                runs.stream().anyMatch(CampaignAssessment::hasLimits) ? "no limit was exceeded" : "no limits were set");
    }

    public static boolean hasLimits(CampaignRun run) {
        return run.request().test().keys().stream().anyMatch(key -> key.section() == TestKey.Section.LIMITS)
                || run.failures().stream().anyMatch(Failure::exceedsLimit);
    }

    private static String count(List<FindingCard> found, String noun, String none) {
        long accepted = found.stream().filter(FindingCard::accepted).count();
        long rejected = found.size() - accepted;
        if (rejected > 0) {
            return Formats.count(rejected, "kind") + " of " + noun + " not in the baseline"
                    + (accepted == 0 ? "" : ", " + accepted + " accepted");
        }
        return accepted == 0 ? none : "only " + Formats.count(accepted, "accepted kind") + " of " + noun;
    }

    /** Returns whether harm that no earlier campaign saw makes this one invalid. */
    public boolean failsOnNewHarm() {
        return gate.failsOnNewHarm() && !survey.newHarm().isEmpty();
    }

    /** Names the worst of the harm that no earlier campaign saw. There must be some. */
    public String describeNewHarm() {
        List<CauseView> causes = survey.newHarm();
        CauseView worst = causes.get(0);
        return "harm that no earlier campaign saw, in " + worst.software() + ": "
                + worst.finding().diagnosis().title()
                + (causes.size() == 1 ? "" : ", and " + (causes.size() - 1) + " more");
    }

    /** Returns the failures that the baseline does not accept, most urgent first. */
    public List<FindingCard> rejected() {
        return kinds.stream().filter(kind -> !kind.accepted()).toList();
    }

    /** Returns the failures that make the campaign invalid, most urgent first. */
    public List<FindingCard> regressions() {
        return rejected().stream().filter(kind -> !kind.undecided()).toList();
    }

    public List<FindingCard> accepted() {
        return kinds.stream().filter(kind -> kind.accepted() && !kind.old()).toList();
    }

    /**
     * Returns, by fingerprint, one run to shrink for each violation that is new in this campaign, is neither accepted
     * nor a known bug nor caused by the user's files, and has not been shrunk yet. Without those, it returns the old ones that harm a client, to learn
     * what they need. An exploration shrinks its own failure.
     */
    public Map<String, CampaignRun> toShrink() {
        Map<String, CampaignRun> selected = new LinkedHashMap<>();
        List<FindingCard> harmfulOld = kinds.stream()
                .filter(kind ->
                        kind.old() && kind.harm() != ClientHarm.NONE && !Sighting.needsVariedSetting(kind.failure()))
                .toList();
        for (FindingCard kind : rejected().isEmpty() ? harmfulOld : regressions()) {
            if ((kind.isNew() || (kind.old() && !isShrunk(kind)))
                    && kind.bug().isEmpty()
                    && kind.ownCause().isEmpty()
                    && kind.reproducer().isEmpty()
                    && !kind.failure().exceedsLimit()) {
                Stream.concat(Stream.of(kind.representative()), runs.stream())
                        .filter(run -> run.plannedTest()
                                && !run.rehearsal()
                                && !run.lostResult()
                                && run.fingerprints().contains(kind.id()))
                        .findFirst()
                        .ifPresent(run -> selected.put(kind.id(), run));
            }
        }
        return selected;
    }

    /** Returns whether this or an earlier campaign has found what an old failure needs. */
    private boolean isShrunk(FindingCard kind) {
        Anomaly effect = Diagnoses.effectOf(kind.representative(), kind.failure());
        return survey.causes().stream()
                .flatMap(cause -> cause.symptoms().stream())
                .map(CauseView.Symptom::example)
                .anyMatch(seen -> seen.anomaly().equals(effect) && seen.needs().shrunk());
    }

    /**
     * An entry of the baseline that needs attention.
     *
     * @param status {@code expired} or {@code unused}
     */
    public record StaleEntry(String id, String status, String note, String reason) {}

    /** Returns the user's entries whose failure did not occur, and all entries that have expired. */
    public List<StaleEntry> staleEntries() {
        List<StaleEntry> stale = new ArrayList<>();
        for (KnownBug entry : gate.baseline().entries()) {
            boolean occurred = kinds.stream().anyMatch(kind -> kind.id().equals(entry.id()))
                    || runs.stream().anyMatch(run -> run.passedOver(entry.id()))
                    || runs.stream()
                            .anyMatch(run -> run.failures().stream()
                                    .anyMatch(
                                            failure -> FormerIds.of(run.target(), name -> Fingerprint.of(name, failure))
                                                    .contains(entry.id())));
            List<String> seen = earlier.campaignsWith(entry.id());
            String absence = "did not occur"
                    + (seen.isEmpty()
                            ? ", here or in an earlier campaign"
                            : "; last seen in campaign " + seen.getLast());
            if (entry.expired(gate.today())) {
                String note = "expired on " + entry.until() + " and " + (occurred ? "still occurs" : absence);
                stale.add(new StaleEntry(entry.id(), "expired", note, entry.reason()));
            } else if (!occurred && !entry.builtin()) {
                stale.add(new StaleEntry(entry.id(), "unused", absence, entry.reason()));
            }
        }
        return stale;
    }

    /** Returns the known bugs that this campaign warns of. One that has failed it is not thereby known to be old. */
    public List<BugWarning> knownBugs() {
        return ListedBug.warnings(
                scope.knownBugs(), rejected().stream().map(FindingCard::bug).toList());
    }

    /** Compares it with the latest campaign that tested one of its systems; empty if there is none. */
    public Optional<LastNight> lastNight() {
        return LastNight.of(runs, knownBugs(), earlier.lists());
    }

    /** Returns the failures that do not count against the tested builds. */
    public Survey survey() {
        return survey;
    }

    /** Returns the failures that searches in lock-step could not classify. */
    public List<CauseView> unclassified() {
        return unclassified;
    }

    /** Returns the failures of earlier campaigns that repeats of their runs on a new build did not have. */
    public List<EarlierFailures.Fixed> fixed() {
        return fixed;
    }

    public List<TargetChange> changes() {
        return changes;
    }

    public List<FindingCard> kinds() {
        return kinds;
    }

    /** Returns the rules by which the campaign passes or fails. */
    public Gate gate() {
        return gate;
    }

    public CampaignScope scope() {
        return scope;
    }

    public Completeness completeness() {
        return completeness;
    }

    public String name() {
        return name;
    }

    public Path directory() {
        return directory;
    }

    /** Returns all runs, oldest first. */
    public List<CampaignRun> runs() {
        return runs;
    }

    /** Returns when the first run started, or the current time if there is none. */
    public Instant started() {
        return runs.stream()
                .map(CampaignRun::started)
                .min(Comparator.naturalOrder())
                .orElseGet(Instant::now);
    }
}
