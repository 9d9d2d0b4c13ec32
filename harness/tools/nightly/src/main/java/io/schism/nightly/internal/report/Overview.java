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
import io.schism.nightly.internal.store.CampaignRun;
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
 * The first screen of a campaign, which the page, the console and the Markdown summary share. It answers three
 * questions in at most {@value #MAX_ROWS} rows. Immutable.
 *
 * @param upgrades go or no-go? One answer for each target that compares two versions
 * @param news is anything new?
 * @param risks what can hurt a cluster with the user's settings?
 * @param untested what was not tested?
 * @param further the rows that are one click away
 */
record Overview(List<Answer> upgrades, Answer news, Answer risks, Answer untested, List<Answer> further) {
    static final int MAX_ROWS = 7;

    /** New failures leave this many rows for the second question. */
    private static final int MIN_RISKS = 3;

    private static final String RISKS = "risks";

    /** A heading with sentences and rows. */
    record Answer(String id, String heading, List<String> sentences, List<Row> rows) {
        /** Returns whether the count of the {@link Overview#further} rows follows this answer. */
        boolean countsFurther() {
            return id.equals(RISKS);
        }
    }

    /**
     * One cause, or all unexplained causes of one build.
     *
     * @param tag {@code new}, {@code ongoing} or {@code undecided} for the answer to the first question, {@code not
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

    static Overview of(CampaignReport campaign) {
        CampaignAssessment assessed = campaign.assessed();
        Survey survey = assessed.survey();
        List<Row> news = Stream.of(
                        rowsOf(assessed.regressions(), campaign),
                        survey.newHarm().stream()
                                .map(cause -> CatalogRows.withActor(rowOf("new", List.of(cause)), campaign)),
                        rowsOf(
                                assessed.rejected().stream()
                                        .filter(FindingCard::undecided)
                                        .toList(),
                                campaign),
                        assessed.unclassified().stream().map(cause -> rowOf("undecided", List.of(cause))))
                .flatMap(rows -> rows)
                .toList();
        List<List<CauseView>> others = collapseUnexplained(survey.causes().stream()
                .filter(cause -> !cause.newHarm() && !hasCard(cause, campaign))
                .toList());
        List<Row> risks = rowsWith(Exposure.OWN_SETTINGS, others).stream()
                .map(row -> CatalogRows.withActor(row, campaign))
                .toList();
        int shownNews = Math.min(news.size(), MAX_ROWS - Math.min(MIN_RISKS, risks.size()));
        int shownRisks = Math.min(risks.size(), MAX_ROWS - shownNews);
        List<Row> unseen = CatalogRows.unseen(campaign);
        int shownUnseen = Math.min(unseen.size(), MAX_ROWS - shownNews - shownRisks);
        List<Answer> further = Stream.of(
                        fold("more-news", "More that is new", news.subList(shownNews, news.size())),
                        fold("more-risks", "More with your settings", risks.subList(shownRisks, risks.size())),
                        fold(
                                "not-seen",
                                "More known bugs that no run has shown",
                                unseen.subList(shownUnseen, unseen.size())),
                        fold(
                                "other-settings",
                                "Seen only with other settings",
                                rowsWith(Exposure.OTHER_SETTINGS, others)),
                        fold("no-harm", "No harm to a client seen", rowsWith(Exposure.NO_HARM, others)))
                .filter(answer -> !answer.rows.isEmpty())
                .toList();
        return new Overview(
                describeUpgrades(assessed.scope().upgrades(), assessed.isComplete()),
                new Answer("news", "Is anything new?", describeNews(campaign, news), news.subList(0, shownNews)),
                new Answer(
                        RISKS,
                        "What can hurt a cluster with your settings?",
                        risks.isEmpty() ? List.of(describeNoRisk(campaign, news, unseen)) : List.of(),
                        Stream.concat(
                                        risks.stream().limit(shownRisks),
                                        unseen.stream().limit(shownUnseen))
                                .toList()),
                new Answer("untested", "What was not tested?", campaign.summarizeUntested(), List.of()),
                further);
    }

    private static List<Answer> describeUpgrades(List<UpgradeAnswer> upgrades, boolean complete) {
        List<Answer> answers = new ArrayList<>();
        for (UpgradeAnswer upgrade : upgrades) {
            answers.add(new Answer(
                    "upgrade-" + (answers.size() + 1),
                    upgrade.heading() + (upgrades.size() == 1 ? "" : " (" + upgrade.target() + ")"),
                    upgrade.clauses(complete).stream().map(Overview::sentence).toList(),
                    List.of()));
        }
        return answers;
    }

    /** Returns whether a known bug has a row among the news, because it counts against the same software elsewhere. */
    private static boolean hasCard(CauseView cause, CampaignReport campaign) {
        return cause.finding().explained()
                && campaign.assessed().rejected().stream()
                        .map(FindingCard::finding)
                        .anyMatch(found -> found.bug().equals(cause.id())
                                && found.target().software().equals(cause.software()));
    }

    private static String describeNoRisk(CampaignReport campaign, List<Row> news, List<Row> unseen) {
        String found = news.isEmpty() && campaign.assessed().runs().stream().allMatch(CampaignRun::inconclusive)
                ? "Unknown: no run was conclusive."
                : "The runs found nothing" + (news.isEmpty() ? "." : " else.");
        return unseen.isEmpty()
                ? found
                : found + " Your version and settings have " + Formats.count(unseen.size(), "known bug")
                        + " that no run has shown.";
    }

    private static Answer fold(String id, String heading, List<Row> rows) {
        return new Answer(id, heading, List.of(), rows);
    }

    private static List<String> describeNews(CampaignReport campaign, List<Row> news) {
        CampaignAssessment assessed = campaign.assessed();
        Survey survey = assessed.survey();
        List<String> sentences = new ArrayList<>();
        if (news.isEmpty() && assessed.runs().stream().allMatch(CampaignRun::inconclusive)) {
            sentences.add("Unknown: no run was conclusive.");
        } else if (news.isEmpty()) {
            int accepted = assessed.accepted().size();
            sentences.add("No failure counts against a tested build"
                    + (accepted == 0 ? "." : "; the baseline accepts " + Formats.count(accepted, "kind") + "."));
            if (survey.compared() && survey.hasOld() && survey.firstOn().isEmpty()) {
                sentences.add("Earlier campaigns saw all of the harm that the old failures did.");
            }
        }
        if (!survey.firstOn().isEmpty()) {
            sentences.add("This is the first campaign on " + String.join(" and ", survey.firstOn())
                    + "; the next one will report the harm that this one has not seen.");
        }
        return sentences.isEmpty() ? List.of() : List.of(String.join(" ", sentences));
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
    private static Stream<Row> rowsOf(List<FindingCard> kinds, CampaignReport campaign) {
        return kinds.stream()
                .collect(Collectors.groupingBy(FindingCard::id, LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(alike -> rowOf(alike, campaign));
    }

    private static Row rowOf(List<FindingCard> alike, CampaignReport campaign) {
        FindingCard kind = alike.get(0);
        Sighting sighting = new Sighting(campaign.assessed().directory(), kind.representative(), kind.finding());
        Diagnosis diagnosis = sighting.finding().diagnosis();
        boolean limit = kind.failure().exceedsLimit();
        return new Row(
                kind.status(),
                limit ? "Limit" : sighting.risk().label(),
                limit ? kind.reason() : diagnosis.title(),
                alike.stream()
                        .map(each -> each.finding().target().software())
                        .distinct()
                        .collect(Collectors.joining(", ")),
                limit
                        ? ""
                        : describeNeeds(
                                sighting.risk(),
                                sighting,
                                sighting.realTime() ? "seen in real time" : "seen in lock-step"),
                diagnosis.advice().isEmpty()
                        ? "Replay it as the card " + kind.id() + " shows."
                        : sentence(diagnosis.advice()),
                kind.anchor(),
                List.of(),
                "");
    }

    static String sentence(String clause) {
        return clause.substring(0, 1).toUpperCase(Locale.ROOT)
                + clause.substring(1)
                + (clause.endsWith(".") ? "" : ".");
    }

    /** Returns whether any answer has a row. */
    boolean hasRows() {
        return Stream.concat(answers().stream(), further.stream()).anyMatch(answer -> !answer.rows.isEmpty());
    }

    /** Returns the answers, in order. */
    List<Answer> answers() {
        return Stream.concat(upgrades.stream(), Stream.of(news, risks, untested))
                .toList();
    }

    /** Counts the {@link #further} rows in one line; empty if there are none. */
    String describeFurther() {
        return further.stream()
                .map(answer -> answer.heading + ": " + answer.rows.size() + ".")
                .collect(Collectors.joining(" "));
    }
}
