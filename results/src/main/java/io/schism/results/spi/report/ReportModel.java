package io.schism.results.spi.report;

import io.schism.base.spi.text.Formats;
import io.schism.nemesis.spi.crash.CrashPointTable;
import io.schism.results.spi.cluster.RunDiagram;
import io.schism.results.spi.logs.MergedLog;
import io.schism.results.spi.verdict.BugLabel;
import io.schism.results.spi.verdict.Decision;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.Status;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.samskivert.mustache.Mustache;

/** The model for {@code report.mustache}, by the parts of the page. */
record ReportModel(
        Banner banner,
        FailureOverview overview,
        EvidenceSections evidence,
        RunDiagram cluster,
        boolean viewer,
        boolean lockStep,
        Presentation presentation,
        LogSection logSection,
        List<String> summary,
        Measurements measurements,
        CheckSections checks,
        RepeatSection repeatSection) {
    private static final int MAX_OPEN_STEPS = 30;

    /** Renders a part of the page, with its times in the run's unit. */
    Mustache.Lambda timed() {
        return (part, out) -> out.write(presentation.convertTimes(part.execute()));
    }

    record Banner(
            Headline headline,
            String heading,
            String subheading,
            @Nullable BugLabel bug) {}

    record FailureOverview(
            List<Decision> decisions,
            @Nullable ComparisonSection comparison,
            Failure.@Nullable Card card,
            boolean leadsWithCard,
            List<String> steps) {
        /** Returns the status of the failure on the card. */
        String cardStatus() {
            return decisions.stream()
                    .map(Decision::status)
                    .max(Comparator.naturalOrder())
                    .orElse(Status.NEW)
                    .id();
        }

        /** Lists the failures that do not make the run invalid. */
        List<String> notCounted() {
            return decisions.stream()
                    .filter(decision -> decision.status() != Status.NEW)
                    .map(Decision::describe)
                    .toList();
        }

        /** A long schedule would push the evidence off the page. */
        boolean fewSteps() {
            return steps.size() <= MAX_OPEN_STEPS;
        }

        boolean cardHasFacts() {
            return card != null && !leadsWithCard;
        }
    }

    record LogSection(MergedLog logs, LeaseIds leaseIds, boolean lacksOrigin) {}

    record Measurements(
            ChartSection chartSection,
            ResourceSection resources,
            CrashPointTable crashPoints,
            FaultSection faultSection,
            OperationSection operationSection) {}

    record ChartSection(boolean charts, String percentileInterval, String sampled, boolean nodeChart) {}

    record FaultSection(List<Tables.Fault> faults, String omittedFaults, boolean applicationFaults) {
        boolean hasFaults() {
            return !faults.isEmpty();
        }
    }

    record OperationSection(
            List<Tables.Metrics> metrics,
            List<Tables.Errors> errors,
            List<String> nodes,
            List<Tables.Gaps> gaps,
            List<Tables.Outage> outages) {
        boolean hasErrors() {
            return !errors.isEmpty();
        }

        boolean hasOutages() {
            return !outages.isEmpty();
        }
    }

    record CheckSections(GuaranteeSummary guarantees, List<ProtocolSection> protocol, List<CheckerSection> checkers) {
        @Nullable String notTested() {
            return guarantees.notTested().orElse(null);
        }

        /** Explains the broken rules of Raft that leave the verdict alone; null if there are none. */
        @Nullable String brokenRules() {
            if (protocol.isEmpty()) {
                return null;
            }
            return protocol.stream().allMatch(ProtocolSection::known)
                    ? "The messages between the nodes showed a known issue of this software. On its own, it does not"
                            + " fail the run; a wrong result to a client would."
                    : "The messages between the nodes broke " + Formats.count(protocol.size(), "rule")
                            + " of Raft. With --protocol advisory, that does not fail the run.";
        }
    }

    record RepeatSection(
            String repeat,
            @Nullable String replayCommand,
            String checkAgain,
            String issue,
            List<Tables.Setting> configuration,
            List<Tables.Setting> versions,
            boolean excerpt) {
        boolean hasConfiguration() {
            return !configuration.isEmpty();
        }

        boolean hasVersions() {
            return !versions.isEmpty();
        }
    }
}
