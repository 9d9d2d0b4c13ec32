package io.schism.results.spi.report;

import io.schism.nemesis.spi.crash.CrashPointTable;
import io.schism.results.spi.cluster.RunDiagram;
import io.schism.results.spi.logs.MergedLog;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.Status;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The model for {@code report.mustache}, by the parts of the page. */
record ReportModel(
        Banner banner,
        FailureOverview overview,
        EvidenceSections evidence,
        RunDiagram cluster,
        boolean viewer,
        boolean lockStep,
        LogSection logSection,
        List<String> summary,
        Measurements measurements,
        CheckSections checks,
        RepeatSection repeatSection) {
    private static final int MAX_OPEN_STEPS = 30;

    record FailureOverview(
            List<Finding> findings,
            @Nullable ComparisonSection comparison,
            Failure.@Nullable Card card,
            boolean leadsWithCard,
            @Nullable String activeFaults,
            List<String> steps) {
        /** Returns the status of the failure on the card. */
        String cardStatus() {
            return findings.stream()
                    .map(Finding::status)
                    .max(Comparator.naturalOrder())
                    .orElse(Status.NEW)
                    .id();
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

    record CheckSections(
            ScopeTable scope,
            GuaranteeSummary guarantees,
            List<ProtocolSection> protocol,
            List<CheckerSection> checkers) {
        boolean brokenRules() {
            return !protocol.isEmpty();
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
