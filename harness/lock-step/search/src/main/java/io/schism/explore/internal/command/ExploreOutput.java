package io.schism.explore.internal.command;

import io.schism.base.spi.text.Formats;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.explore.internal.run.InconclusiveEpisodes;
import io.schism.explore.internal.run.Investigation;
import io.schism.explore.internal.run.SavedSchedule;
import io.schism.explore.internal.run.SearchOutcome;
import io.schism.explore.internal.run.SearchStatistics;
import io.schism.explore.internal.search.SearchTotals;
import io.schism.lockstep.spi.engine.cluster.MemberTransitions.MemberTransition;
import io.schism.lockstep.spi.engine.log.Tolerance;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.results.spi.comparison.ReferenceComparison;
import io.schism.results.spi.report.ChangeAnswer;
import io.schism.results.spi.report.ChangeSummary;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.verdict.ReferenceEvidence;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Prints the result of {@code explore} for people. */
final class ExploreOutput {
    private static final int MAX_INCONCLUSIVE_SHOWN = 3;

    private final LockStepOutput output;

    ExploreOutput(PrintWriter out) {
        output = new LockStepOutput(out);
    }

    /** Prints the result. {@code replay} returns the command that plays a schedule. */
    void print(SearchOutcome result, boolean isApplication, Function<Path, String> replay) {
        RunOutcome outcome = result.run();

        Optional<SavedSchedule> ofFailure = result.failingSchedule();
        output.headline(outcome, ", seed " + outcome.record().info().seed(), ofFailure.map(SavedSchedule::story));
        ofFailure.ifPresent(
                reproducer -> printFailure(reproducer, result.investigation().orElseThrow()));
        if (isApplication) {
            result.comparison().ifPresent(comparison -> printLibrary(comparison, result));
        } else {
            result.comparison().ifPresent(comparison -> printComparison(comparison, outcome));
        }
        SearchStatistics search = result.statistics();
        SearchTotals totals = search.totals();
        output.row(
                "search",
                String.join(
                                ", ",
                                Formats.count(totals.episodes(), "episode"),
                                Formats.count(totals.steps(), "step"),
                                Formats.count(totals.elections(), "election"),
                                Formats.count(totals.steps(StepKind.CRASH, StepKind.POWER), "restart"),
                                Formats.count(totals.operations(), "operation"))
                        + " in " + Formats.duration(search.searchTime().toNanos()));
        if (result.reproducer().isEmpty() && totals.episodes() > 0) {
            printThoroughness(result, isApplication);
        }
        if (search.unconfirmed() > 0) {
            output.row("unknown", Formats.count(search.unconfirmed(), "failure") + " could not be confirmed");
        }

        printInconclusive(search.inconclusive());
        printCounts("accepted", search.accepted(), "episode");
        for (Finding finding : outcome.result().rejected()) {
            output.row("id", finding.id() + "  " + finding.failure().name());
        }
        output.command("report", outcome.directory().resolve("report.html").toString());
        ofFailure.ifPresent(reproducer -> output.command("replay", replay.apply(reproducer.file())));
    }

    private void printFailure(SavedSchedule reproducer, Investigation found) {
        output.row(
                "steps",
                Formats.count(reproducer.steps(), "step") + ", shrunk from "
                        + found.failure().originalSteps()
                        + (found.replays().isEmpty()
                                ? "; not replayed"
                                : "; " + Collections.frequency(found.replays(), true) + " of "
                                        + found.replays().size() + " replays were the same"));
        output.steps(reproducer.lines());
        if (found.harm().isPresent()) {
            SavedSchedule harm = found.harm().get();
            output.row("harm", harm.story().violation());
            output.command("", Formats.count(harm.steps(), "step") + " in " + harm.file());
        } else if (reproducer.story().rule().isPresent()) {
            output.row("harm", "no continuation was found that harms a client; a longer --shrink-limit tries more");
        }
    }

    private void printComparison(ReferenceComparison comparison, RunOutcome outcome) {
        ChangeSummary change =
                ChangeSummary.of(outcome.record().info(), outcome.result(), outcome.directory(), comparison);
        change.examples().stream().findFirst().ifPresent(this::printExample);
        output.row("build", change.build());
        output.row("against", change.reference());
        for (ChangeAnswer answer : change.answers()) {
            output.row(answer.label(), answer.text());
            answer.items().forEach(output::item);
        }
        output.row("note", change.caveat());
        if (comparison.reference().unchanged()) {
            // The old failures are all that a survey of one build finds.
            comparison
                    .old()
                    .forEach(old -> output.row(
                            "old",
                            describe(old) + "; " + old.diagnosis().needs().summarize()));
        } else {
            output.row("old", change.old());
        }
        output.out().println();
    }

    private void printExample(ChangeSummary.ChangeExample example) {
        output.row("compare", example.title());
        output.row("", example.note());
        example.card().lines().forEach(output.out()::println);
        output.command("", example.command());
        output.out().println();
    }

    private void printLibrary(ReferenceComparison comparison, SearchOutcome result) {
        result.investigation()
                .map(found -> found.failure().evidence())
                .filter(ReferenceEvidence.Sampled.class::isInstance)
                .ifPresent(
                        trials -> output.row("against", comparison.reference().describe() + ": " + trials.describe()));
        comparison
                .undecided()
                .forEach(undecided -> output.row(
                        "unknown",
                        describe(undecided) + "; "
                                + undecided.lead().comparison().describe()));
        if (!comparison.old().isEmpty()) {
            output.row("library", "These failures are the library's own, and do not fail the run:");
            comparison.old().forEach(old -> output.row("", describe(old)));
        }
    }

    private static String describe(Finding finding) {
        return finding.describeCause() + ": " + finding.describeAnomalies() + " ("
                + Formats.count(finding.episodes(), "episode") + ", " + finding.reproducerName() + ")";
    }

    private void printApplicationChecks(SearchTotals totals) {
        output.row("ok", describeCounts(totals.successes()));
        output.row("checked", describeCounts(totals.workloadCases()));
        output.row("", "crashes and progress, with " + Formats.count(totals.installs(), "installed snapshot"));
    }

    private static String describeCounts(Map<String, Long> counts) {
        return counts.entrySet().stream()
                .map(count -> count.getKey() + " (" + Formats.count(count.getValue()) + ")")
                .collect(Collectors.joining(", "));
    }

    private void printSystemChecks(SearchTotals totals) {
        long applied =
                totals.cases().values().stream().filter(cases -> cases > 0).count();
        output.row(
                "checked",
                "linearizability, replicas, crashes, progress, and "
                        + applied + " of "
                        + totals.cases().size() + " Raft rules");
        if (totals.storeEpisodes() > 0) {
            output.row(
                    "store",
                    Formats.count(totals.storeEpisodes(), "episode") + " checked "
                            + describeCounts(totals.workloadCases()));
        }
    }

    private void printFirstRequests(SearchTotals totals) {
        Map<String, Long> counts = new LinkedHashMap<>();
        for (MemberTransition transition : MemberTransition.values()) {
            counts.put(transition.id(), 0L);
        }
        counts.putAll(totals.firstRequests(first -> first.transition().id()));
        output.row(
                "first",
                "requests right after " + describeCounts(counts) + "; " + Formats.count(totals.served(), "request")
                        + " served as required");
    }

    private void printThoroughness(SearchOutcome result, boolean isApplication) {
        SearchTotals totals = result.statistics().totals();
        if (isApplication) {
            printApplicationChecks(totals);
        } else {
            printSystemChecks(totals);
        }
        output.row("api", totals.programs().describe());
        printFirstRequests(totals);
        if (result.change().isPresent()) {
            output.row("races", Formats.count(totals.parked(), "parked thread"));
        }
        List<String> missed = new ArrayList<>();
        totals.firstGap()
                .ifPresent(gap -> missed.add("the rules in " + Formats.count(totals.partlyChecked(), "episode")
                        + " (in the first: " + gap + ")"));
        missed.addAll(Tolerance.describe(totals.tolerated()));
        output.row("skipped", String.join("; ", missed));
    }

    private void printInconclusive(InconclusiveEpisodes.Summary inconclusive) {
        if (!inconclusive.saved().isEmpty()) {
            output.row(
                    "partial",
                    Formats.count(inconclusive.episodes(), "episode") + " and "
                            + Formats.count(inconclusive.replays() + inconclusive.onReference(), "replay")
                            + " could not be checked to the end");
            inconclusive.saved().stream()
                    .limit(MAX_INCONCLUSIVE_SHOWN)
                    .forEach(saved -> output.row("", saved.describe()));
        }
    }

    private void printCounts(String label, Map<String, Long> counts, String noun) {
        if (!counts.isEmpty()) {
            output.row(
                    label,
                    counts.entrySet().stream()
                            .map(count -> count.getKey() + " (" + Formats.count(count.getValue(), noun) + ")")
                            .collect(Collectors.joining(", ")));
        }
    }
}
