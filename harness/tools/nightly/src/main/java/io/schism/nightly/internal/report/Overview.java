package io.schism.nightly.internal.report;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.nightly.internal.assess.CampaignAssessment;
import io.schism.nightly.internal.assess.CauseView;
import io.schism.nightly.internal.assess.FindingCard;
import io.schism.nightly.internal.assess.Sighting;
import io.schism.nightly.internal.assess.Sighting.Exposure;
import io.schism.nightly.internal.assess.Survey;
import io.schism.nightly.internal.assess.UpgradeAnswer;
import io.schism.nightly.internal.store.ClientHarm;
import io.schism.results.spi.verdict.Diagnosis;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The causes that a campaign has found or knows of, as rows, the most urgent first. Immutable.
 *
 * @param upgrades go or no-go? One answer for each target that compares two versions
 * @param news what needs the user's attention
 * @param risks what else runs have shown to hurt a cluster with the user's settings
 * @param unseen the known bugs that no run has shown
 * @param lesser the failures that have harmed no client with the user's settings
 */
record Overview(List<Answer> upgrades, List<Row> news, List<Row> risks, List<Row> unseen, List<Fold> lesser) {
    /** The ids of sections on the page. */
    static final String RISKS = "risks";

    static final String UNSEEN = "not-seen";

    /** A heading with sentences. */
    record Answer(String heading, List<String> sentences) {}

    /** Rows that are one click away. */
    record Fold(String id, String heading, List<Row> rows) {}

    /**
     * One cause, or all unexplained causes of one build.
     *
     * @param tag {@code new}, {@code ongoing} or {@code undecided} among the news, {@code not
     *     seen} for a bug that only the catalog lists; else empty
     * @param needs a sentence about its faults and settings, and whether it was seen in real time
     * @param action a sentence about what to do
     * @param anchor the id of its card on the page; empty if it lists causes instead
     * @param details the command that describes a bug that only the catalog lists; else empty
     */
    record Row(
            String tag,
            String harm,
            String title,
            String software,
            String needs,
            String action,
            String anchor,
            List<CauseView> causes,
            String details) {
        boolean grouped() {
            return causes.size() > 1;
        }

        /** Returns the class of the tag on the page. Only a failure that counts is red, and what no run has shown is grey. */
        String chip() {
            if (!details.isEmpty()) {
                return "";
            }
            return anchor.isEmpty() || tag.equals("undecided") ? "unknown" : "invalid";
        }
    }

    static Overview of(CampaignAssessment assessed) {
        Survey survey = assessed.survey();
        List<Row> news = Stream.of(
                        rowsOf(assessed.regressions(), assessed),
                        rowsOf(
                                assessed.rejected().stream()
                                        .filter(FindingCard::undecided)
                                        .toList(),
                                assessed),
                        survey.newHarm().stream()
                                .map(cause -> CatalogRows.withActor(rowOf("new", List.of(cause)), assessed)),
                        assessed.unclassified().stream().map(cause -> rowOf("undecided", List.of(cause))))
                .flatMap(rows -> rows)
                .toList();
        List<List<CauseView>> others = collapseUnexplained(survey.causes().stream()
                .filter(cause -> !cause.newHarm() && !hasCard(cause, assessed))
                .toList());
        return new Overview(
                describeUpgrades(assessed.scope().upgrades(), assessed.isComplete()),
                news,
                rowsWith(Exposure.OWN_SETTINGS, others).stream()
                        .map(row -> CatalogRows.withActor(row, assessed))
                        .toList(),
                CatalogRows.unseen(assessed),
                withRows(Stream.of(
                        new Fold(
                                "other-settings",
                                "Seen only with other settings",
                                rowsWith(Exposure.OTHER_SETTINGS, others)),
                        new Fold("no-harm", "No harm to a client seen", rowsWith(Exposure.NO_HARM, others)))));
    }

    private static List<Fold> withRows(Stream<Fold> folds) {
        return folds.filter(fold -> !fold.rows.isEmpty()).toList();
    }

    /** Returns the rows that are one click away. */
    List<Fold> folds() {
        return withRows(Stream.concat(
                Stream.of(new Fold(UNSEEN, "Known bugs that no run has shown", unseen)), lesser.stream()));
    }

    private static List<Answer> describeUpgrades(List<UpgradeAnswer> upgrades, boolean complete) {
        List<Answer> answers = new ArrayList<>();
        for (UpgradeAnswer upgrade : upgrades) {
            answers.add(new Answer(
                    upgrade.heading() + (upgrades.size() == 1 ? "" : " (" + upgrade.target() + ")"),
                    upgrade.clauses(complete).stream().map(Overview::sentence).toList()));
        }
        return answers;
    }

    /** Returns whether a known bug has a row among the news, because it counts against the same software elsewhere. */
    private static boolean hasCard(CauseView cause, CampaignAssessment assessed) {
        return cause.finding().explained()
                && assessed.rejected().stream()
                        .map(FindingCard::finding)
                        .anyMatch(found -> found.bug().equals(cause.id())
                                && found.target().software().equals(cause.software()));
    }

    /** Puts the unexplained causes of each build into one group, at the position of the most urgent. */
    private static List<List<CauseView>> collapseUnexplained(List<CauseView> causes) {
        Map<String, List<CauseView>> groups = causes.stream()
                .collect(Collectors.groupingBy(
                        cause -> cause.finding().explained() || cause.accepted()
                                ? cause.id() + " in " + cause.software()
                                : cause.software(),
                        LinkedHashMap::new,
                        Collectors.toList()));
        return List.copyOf(groups.values());
    }

    private static List<Row> rowsWith(Exposure exposure, List<List<CauseView>> groups) {
        return groups.stream()
                .filter(group -> group.get(0).exposure() == exposure)
                .map(group -> rowOf("", group))
                .toList();
    }

    private static Row rowOf(String tag, List<CauseView> causes) {
        CauseView first = causes.get(0);
        String title = first.finding().diagnosis().title();
        if (!first.finding().explained() && first.accepted()) {
            title = "Accepted in the baseline: " + title;
        } else if (!first.finding().explained() && !tag.equals("undecided")) {
            title = (causes.size() == 1
                            ? "A possible new bug: "
                            : Formats.count(causes.size(), "possible new bug") + "; the worst: ")
                    + title;
        }

        return new Row(
                tag,
                first.harm().label(),
                title,
                first.software(),
                describeNeeds(first.harm(), first.example(), first.lead().seen()),
                tag.equals("undecided") ? "Replay it on both builds." : actionOn(first),
                "",
                causes,
                "");
    }

    /**
     * Returns the needs as a sentence, which says if the runs saw less than the row's harm. A history that is not
     * linearizable may show any wrong result, so it is not known to be less.
     */
    private static String describeNeeds(ClientHarm harm, Sighting sighting, String where) {
        Anomaly seen = sighting.anomaly();
        String needs = sighting.needs().summarize() + "; " + where;
        ClientHarm shown = ClientHarm.of(seen);
        boolean unspecific = seen.equals(Anomaly.NONLINEARIZABLE);
        if (shown == harm || (unspecific && harm == ClientHarm.STALE_READ)) {
            return sentence(needs);
        }
        if (unspecific) {
            return sentence("the runs saw a history that is not linearizable (" + needs + ")");
        }
        return sentence("this harm is known from its report; the runs saw only "
                + (shown == ClientHarm.NONE ? "a broken Raft rule" : seen.id()) + " (" + needs + ")");
    }

    private static String actionOn(CauseView cause) {
        if (cause.exposure() == Exposure.OTHER_SETTINGS) {
            return "Shrinking could not remove " + cause.example().needs().describeSettings() + ".";
        }
        if (!cause.finding().explained()) {
            return cause.accepted()
                    ? "Fix it, and remove its entry."
                    : "Replay it, and report it upstream if it holds.";
        }
        String advice = cause.finding().diagnosis().advice();
        return advice.isEmpty() ? "No fix or workaround is known." : sentence(advice);
    }

    /** Returns one row for each id, although a known bug has a card for each target. */
    private static Stream<Row> rowsOf(List<FindingCard> kinds, CampaignAssessment assessed) {
        return kinds.stream()
                .collect(Collectors.groupingBy(FindingCard::id, LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(alike -> rowOf(alike, assessed));
    }

    /** Returns the row of some cards with one id. */
    static Row rowOf(List<FindingCard> alike, CampaignAssessment assessed) {
        FindingCard kind = alike.get(0);
        Sighting sighting = new Sighting(assessed.directory(), kind.representative(), kind.finding());
        Diagnosis diagnosis = sighting.finding().diagnosis();
        String harm = sighting.risk().label();
        String title = diagnosis.title();
        String needs = describeNeeds(
                sighting.risk(), sighting, sighting.realTime() ? "seen in real time" : "seen in lock-step");
        if (kind.failure().exceedsLimit()) {
            harm = "Limit";
            title = kind.reason();
            needs = "";
        } else if (kind.ownCause().isPresent()) {
            // The title ends with the cause, which has a place of its own in a row.
            String cause = kind.ownCause().get().sentence();
            harm = kind.harmLabel();
            title = title.replace(". " + cause, "");
            needs = sentence(cause);
        }
        return new Row(
                kind.status(),
                harm,
                title,
                alike.stream()
                        .map(each -> each.finding().target().software())
                        .distinct()
                        .collect(Collectors.joining(", ")),
                needs,
                diagnosis.advice().isEmpty() ? "Replay it with the command on its card." : sentence(diagnosis.advice()),
                kind.anchor(),
                List.of(),
                "");
    }

    static String sentence(String clause) {
        return clause.substring(0, 1).toUpperCase(Locale.ROOT)
                + clause.substring(1)
                + (clause.endsWith(".") ? "" : ".");
    }

    /** Returns whether a row stands outside of the folds. */
    boolean hasRows() {
        return !news.isEmpty() || !risks.isEmpty();
    }
}
