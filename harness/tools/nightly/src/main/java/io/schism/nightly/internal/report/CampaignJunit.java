package io.schism.nightly.internal.report;

import io.schism.base.spi.text.Formats;
import io.schism.core.spi.verdict.Fingerprint;
import io.schism.nightly.internal.assess.CampaignAssessment;
import io.schism.nightly.internal.assess.Completeness;
import io.schism.nightly.internal.assess.FindingCard;
import io.schism.nightly.internal.assess.Gate;
import io.schism.nightly.internal.assess.RunLinks;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.results.spi.report.JunitXml;
import io.schism.results.spi.report.JunitXml.Case;
import io.schism.results.spi.report.JunitXml.CaseStatus;
import io.schism.results.spi.report.OpeningText;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Exports a campaign as JUnit XML. Seeds and faults change every night, so a test case is one result of one workload on
 * one target, such as {@code store: safety}. There is a failure if and only if the campaign is invalid, and an error if
 * and only if it is incomplete.
 */
final class CampaignJunit {
    private static final int MAX_LISTED_RUNS = 20;

    private final CampaignReport campaign;

    private CampaignJunit(CampaignReport campaign) {
        this.campaign = campaign;
    }

    static String of(CampaignReport campaign) {
        return JunitXml.of("schism nightly", new CampaignJunit(campaign).cases());
    }

    private List<Case> cases() {
        List<Case> cases = new ArrayList<>();
        cases.add(whole(
                "campaign completed",
                campaign.assessed().completeness().shortfall(),
                CaseStatus.ERROR,
                OpeningText.junit(
                        campaign.opening(),
                        "Nightly campaign " + campaign.assessed().name())));
        Map<String, List<CampaignRun>> groups = campaign.assessed().runs().stream()
                .collect(Collectors.groupingBy(
                        run -> group(run) + " " + run.workload(), TreeMap::new, Collectors.toList()));
        for (List<CampaignRun> runs : groups.values()) {
            Duration time = runs.stream().map(CampaignRun::duration).reduce(Duration.ZERO, Duration::plus);
            cases.add(failures("safety", runs, time, failure -> !failure.exceedsLimit()));
            if (runs.stream().anyMatch(CampaignAssessment::hasLimits)) {
                cases.add(failures("limits", runs, Duration.ZERO, Failure::exceedsLimit));
            }
            cases.add(completeness(runs));
        }
        cases.add(canary());
        if (campaign.assessed().gate().failsOnNewHarm()) {
            cases.add(newHarm());
        }
        if (!campaign.assessed().scope().upgrades().isEmpty()) {
            cases.add(whole("nothing rules out the upgrade", campaign.assessed().noGo(), CaseStatus.FAILURE));
        }
        return cases;
    }

    private Case failures(String result, List<CampaignRun> runs, Duration time, Predicate<Failure> selected) {
        Gate gate = campaign.assessed().gate();
        List<String> rejected = new ArrayList<>();
        List<CampaignRun> failing = new ArrayList<>();
        StringBuilder text = new StringBuilder();
        for (FindingCard kind : campaign.assessed().rejected()) {
            if (selected.test(kind.failure())
                    && runs.stream()
                            .anyMatch(run ->
                                    run.target().equals(kind.representative().target())
                                            && kind.ids().stream().anyMatch(run.fingerprints()::contains))) {
                kind.ownCause().ifPresent(_ -> rejected.add(kind.id() + ": " + kind.reason()));
                text.append(kind.title() + "\n" + String.join("\n", kind.card().lines()) + "\n\n");
            }
        }
        // Runs that fail the campaign come first, because the list is cut off.
        for (CampaignRun run : runs.stream()
                .sorted(Comparator.comparing(candidate -> !gate.rejects(candidate)))
                .toList()) {
            List<Finding> failures = gate.decide(run).stream()
                    .filter(decision -> selected.test(decision.failure()))
                    .toList();
            StringBuilder lines = new StringBuilder();
            for (Finding decision : failures) {
                String line = decision.id() + ": " + decision.failure().message();
                if (decision.status() == Status.NEW) {
                    rejected.add(line);
                }
                lines.append(
                                decision.status() == Status.NEW
                                        ? ""
                                        : decision.status().id() + " ")
                        .append(line)
                        .append('\n');
            }
            if (!failures.isEmpty() && failing.size() < MAX_LISTED_RUNS) {
                failing.add(run);
                text.append(lines).append(links(run));
            }
        }
        CaseStatus outcome = CaseStatus.PASSED;
        String reason = "";
        if (!rejected.isEmpty()) {
            outcome = CaseStatus.FAILURE;
            reason = rejected.get(0);
        } else if (runs.stream()
                .anyMatch(run -> !run.undecidedFindings().isEmpty()
                        || gate.decide(run).stream().anyMatch(decision -> decision.status() == Status.UNDECIDED))) {
            outcome = CaseStatus.SKIPPED;
            reason = "a failure may be either old or new";
        } else if (runs.stream().allMatch(CampaignRun::inconclusive)) {
            outcome = CaseStatus.SKIPPED;
            reason = "no run was conclusive";
        }
        return testCase(result, runs, time, outcome, reason, text.toString(), failing);
    }

    private Case completeness(List<CampaignRun> runs) {
        Completeness completeness = campaign.assessed().completeness();
        List<CampaignRun> unknown =
                completeness.unknown().stream().filter(runs::contains).toList();
        List<CampaignRun> attempts = runs.stream()
                .filter(CampaignRun::inconclusive)
                .limit(MAX_LISTED_RUNS)
                .toList();
        String text = attempts.stream()
                .map(run -> run.incomplete() + "\n" + links(run))
                .collect(Collectors.joining());
        CaseStatus outcome = CaseStatus.PASSED;
        String reason = "";
        if (!unknown.isEmpty()) {
            outcome = completeness.tolerated() ? CaseStatus.SKIPPED : CaseStatus.ERROR;
            reason = unknown.get(0).incomplete();
        } else if (!attempts.isEmpty()) {
            outcome = CaseStatus.SKIPPED; // CI servers hide the output of a case that passed
            reason = "conclusive only on retry: " + attempts.get(0).incomplete();
        }
        return testCase("completeness", runs, Duration.ZERO, outcome, reason, text, attempts);
    }

    /** Creates a case that links to the reports of the {@code shown} runs, or to that of its last run. */
    private Case testCase(
            String result,
            List<CampaignRun> runs,
            Duration time,
            CaseStatus outcome,
            String reason,
            String text,
            List<CampaignRun> shown) {
        CampaignRun last = runs.getLast();
        return new Case(
                group(last),
                last.workload() + ": " + result,
                runs.get(0).started(),
                time,
                outcome,
                reason,
                shown.isEmpty() ? Formats.count(runs.size(), "run") + "; the last one:\n" + links(last) : text,
                (shown.isEmpty() ? Stream.of(last) : shown.stream())
                        .map(run -> RunLinks.report(campaign.assessed().directory(), run))
                        .filter(report -> !report.isEmpty())
                        .toList());
    }

    private Case newHarm() {
        return whole(
                "no new harm",
                Optional.of(campaign.assessed())
                        .filter(CampaignAssessment::failsOnNewHarm)
                        .map(CampaignAssessment::describeNewHarm),
                CaseStatus.FAILURE);
    }

    private Case canary() {
        Completeness completeness = campaign.assessed().completeness();
        return completeness.canaryDetected() || completeness.canaryProblem().isPresent()
                ? whole("canary", completeness.canaryProblem(), CaseStatus.ERROR)
                : whole("canary", Optional.of("no history has taken a planted violation"), CaseStatus.SKIPPED);
    }

    private Case whole(String name, Optional<String> problem, CaseStatus ofProblem) {
        return whole(name, problem, ofProblem, problem.orElse(""));
    }

    private Case whole(String name, Optional<String> problem, CaseStatus ofProblem, String text) {
        return new Case(
                "schism",
                name,
                campaign.assessed().started(),
                Duration.ZERO,
                problem.isPresent() ? ofProblem : CaseStatus.PASSED,
                problem.orElse(""),
                text,
                List.of(CampaignDirectory.PAGE));
    }

    private static String group(CampaignRun run) {
        return "schism."
                + Fingerprint.series(run.target())
                        .replace('.', '_')
                        .replace(", ", ".")
                        .replace(' ', '_');
    }

    private String links(CampaignRun run) {
        String report = RunLinks.report(campaign.assessed().directory(), run);
        return (report.isEmpty() ? "" : "report: " + report + "\n") + "repeat: " + campaign.command(run) + "\n\n";
    }
}
