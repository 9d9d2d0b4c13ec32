package io.schism.nightly.internal.report;

import io.schism.base.spi.text.Formats;
import io.schism.nemesis.spi.run.OrdinaryIncident;
import io.schism.nightly.internal.assess.CampaignAssessment;
import io.schism.nightly.internal.assess.Completeness;
import io.schism.nightly.internal.assess.FindingCard;
import io.schism.nightly.internal.assess.IncidentAnswer;
import io.schism.nightly.internal.assess.LastNight;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.results.spi.report.Banner.Remark;
import io.schism.results.spi.result.ScopeText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The facts between the verdict of a campaign and its gaps, which the console, the Markdown summary and the page share.
 * Each is one line, whatever the size of the campaign. With the verdict, the gaps and a link, they make at most ten.
 * Immutable.
 */
final class Morning {
    private static final int MAX_ACCEPTED = 2;

    private final CampaignAssessment assessed;
    private final Overview overview;

    private Morning(CampaignAssessment assessed, Overview overview) {
        this.assessed = assessed;
        this.overview = overview;
    }

    static List<Remark> of(CampaignAssessment assessed, Overview overview) {
        Morning morning = new Morning(assessed, overview);
        return Stream.of(
                        morning.incidents(),
                        morning.limits(),
                        morning.changes(),
                        morning.seen(),
                        morning.knownBugs(),
                        morning.baseline(),
                        morning.inconclusive())
                .flatMap(Optional::stream)
                .toList();
    }

    private Optional<Remark> incidents() {
        List<IncidentAnswer> targets = IncidentAnswer.of(assessed.scope().tested(), assessed.runs());
        List<String> clauses = new ArrayList<>();
        name(targets, IncidentAnswer::survived).ifPresent(names -> clauses.add("survived " + names));
        name(targets, IncidentAnswer::withFailure)
                .ifPresent(names -> clauses.add("a failure occurred in a run with " + names));
        targets.stream()
                .flatMap(target -> target.longestOutage().stream())
                .max(Comparator.comparing(IncidentAnswer.Outage::duration))
                .ifPresent(outage -> clauses.add("the longest outage was "
                        + Formats.duration(outage.duration().toNanos()) + ", after "
                        + outage.incident().label()));
        name(
                        targets,
                        target -> target.notTried().stream()
                                .map(IncidentAnswer.NotTried::incident)
                                .toList())
                .ifPresent(names -> clauses.add("not checked: " + names));
        return line("Incidents", clauses, "");
    }

    /** Names some incidents of each target, and counts the targets of those that not all have. */
    private static Optional<String> name(
            List<IncidentAnswer> targets, Function<IncidentAnswer, List<OrdinaryIncident>> selected) {
        Map<OrdinaryIncident, Long> counts = targets.stream()
                .flatMap(target -> selected.apply(target).stream())
                .collect(Collectors.groupingBy(incident -> incident, TreeMap::new, Collectors.counting()));
        List<String> names = counts.entrySet().stream()
                .map(count -> count.getKey().label()
                        + (count.getValue() == targets.size()
                                ? ""
                                : " (on " + count.getValue() + " of " + targets.size() + " targets)"))
                .toList();
        return names.isEmpty() ? Optional.empty() : Optional.of(ScopeText.list(names, "and"));
    }

    private Optional<Remark> limits() {
        return assessed.runs().stream().anyMatch(CampaignAssessment::hasLimits)
                ? line("Limits", List.of(assessed.result().assessment().limits().reason()), "results")
                : Optional.empty();
    }

    private Optional<Remark> changes() {
        List<String> clauses = new ArrayList<>();
        if (!assessed.survey().firstOn().isEmpty()) {
            clauses.add("this is the first night on "
                    + ScopeText.list(assessed.survey().firstOn(), "and"));
        }
        assessed.lastNight().ifPresent(last -> clauses.add(since(last)));
        return line("Changed", clauses, "");
    }

    private String since(LastNight last) {
        List<String> changes = new ArrayList<>();
        long added = assessed.regressions().stream()
                        .filter(kind -> kind.status().equals("new"))
                        .map(FindingCard::id)
                        .distinct()
                        .count()
                + assessed.survey().newHarm().size();
        if (added > 0) {
            changes.add(Formats.count(added, "new failure"));
        }
        if (!assessed.fixed().isEmpty()) {
            changes.add(assessed.fixed().getFirst().id() + more(assessed.fixed()) + " fixed");
        }
        boolean undecided = !assessed.unclassified().isEmpty()
                || assessed.rejected().stream().anyMatch(FindingCard::undecided)
                || assessed.runs().stream().allMatch(CampaignRun::inconclusive);
        if (added == 0) {
            changes.add(undecided ? "not known whether a failure is new" : "no new failure");
        }
        return String.join(", ", changes) + " since " + last.name()
                + last.status()
                        .filter(status -> !status.equals(assessed.result().status()))
                        .map(", which was "::concat)
                        .orElse("")
                + (last.otherBuilds().isEmpty()
                        ? ""
                        : "; the build or the settings differ: " + String.join(", ", last.otherBuilds()));
    }

    /** Names the worst of what runs have shown, and what does not fail the campaign. */
    private Optional<Remark> seen() {
        int all = overview.risks().size()
                + overview.lesser().stream()
                        .mapToInt(fold -> fold.rows().size())
                        .sum();
        if (overview.risks().isEmpty()) {
            return all == 0
                    ? Optional.empty()
                    : line(
                            "Also seen",
                            List.of(Formats.count(all, "failure") + " that harmed no client with your settings"),
                            overview.lesser().getFirst().id());
        }
        Overview.Row worst = overview.risks().getFirst();
        return Optional.of(new Remark(
                "Can hurt",
                worst.harm() + ": " + Overview.sentence(worst.title()) + " " + worst.action()
                        + (all == 1 ? "" : " The report lists " + (all - 1) + " more."),
                Overview.RISKS));
    }

    /** The page always lists them, so this line stays away until the list changes. */
    private Optional<Remark> knownBugs() {
        int unseen = overview.unseen().size();
        return unseen == 0
                        || assessed.lastNight().filter(LastNight::sameKnownBugs).isPresent()
                ? Optional.empty()
                : line(
                        "Known bugs",
                        List.of("your version and settings have " + unseen + " that no run has shown"),
                        Overview.UNSEEN);
    }

    private Optional<Remark> baseline() {
        List<String> clauses = new ArrayList<>();
        List<FindingCard> accepted = assessed.accepted();
        if (!accepted.isEmpty()) {
            List<String> named = new ArrayList<>(accepted.stream()
                    .limit(MAX_ACCEPTED)
                    .map(kind -> kind.withCaveat(kind.id()) + " with "
                            + Formats.count(kind.occurrences().violations(), "violation") + " in "
                            + Formats.count(kind.occurrences().times(), "run"))
                    .toList());
            if (accepted.size() > MAX_ACCEPTED) {
                named.add(accepted.size() - MAX_ACCEPTED + " more");
            }
            clauses.add("it accepts " + ScopeText.list(named, "and"));
        }
        // An expired entry sorts before an unused one.
        List<CampaignAssessment.StaleEntry> stale = assessed.staleEntries().stream()
                .sorted(Comparator.comparing(CampaignAssessment.StaleEntry::status))
                .toList();
        if (!stale.isEmpty()) {
            clauses.add("the entry " + stale.getFirst().id() + " "
                    + stale.getFirst().note() + (stale.size() == 1 ? "" : "; review " + (stale.size() - 1) + " more"));
        }
        return line("Baseline", clauses, stale.isEmpty() ? "accepted" : "stale");
    }

    private Optional<Remark> inconclusive() {
        List<Completeness.Group> groups = assessed.completeness().groups();
        return groups.stream()
                .findFirst()
                .map(first -> new Remark(
                        "Inconclusive",
                        first.describe()
                                + (groups.size() == 1
                                        ? ""
                                        : " (and " + Formats.count(groups.size() - 1, "other reason") + ")"),
                        "inconclusive"));
    }

    private static String more(List<?> all) {
        return all.size() == 1 ? "" : " and " + (all.size() - 1) + " more";
    }

    private static Optional<Remark> line(String label, List<String> clauses, String section) {
        return clauses.isEmpty()
                ? Optional.empty()
                : Optional.of(new Remark(label, Overview.sentence(String.join("; ", clauses)), section));
    }
}
