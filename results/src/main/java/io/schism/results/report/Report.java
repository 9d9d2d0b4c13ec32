package io.schism.results.report;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Formats;
import io.schism.checkers.Verdict;
import io.schism.results.FaultWindow;
import io.schism.results.RunInfo;
import io.schism.results.RunRecord;
import io.schism.results.cluster.Focus;
import io.schism.results.cluster.RunDiagram;
import io.schism.results.metrics.AvailabilityMetrics;
import io.schism.results.metrics.NodeRecovery;
import io.schism.results.metrics.RunMetrics;
import io.schism.results.page.Page;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Renders {@code report.html}, a self-contained page about one run. */
public final class Report {
    private static final int MAX_SURROUNDING_CALLS = 80;
    private static final DateTimeFormatter WALL_CLOCK = DateTimeFormatter.ofPattern(
                    "d MMMM yyyy HH:mm:ss 'UTC'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private Report() {}

    /**
     * Renders the page, which stays under 5 MB however long the run was.
     *
     * @param directory the run directory, as the user typed it
     */
    public static String html(RunRecord run, String directory) {
        RunInfo info = run.info();
        RunMetrics metrics = run.activity().metrics();
        AvailabilityMetrics availability = AvailabilityMetrics.of(run);
        Focus focus = Focus.of(run);
        ChartData charts = new ChartData(run.activity().series());
        NodeRecovery serving = new NodeRecovery(run);
        EvidenceSections evidence = EvidenceSections.of(
                run.result(), new EvidenceSection.Context(run.history(), focus.faults(), info, MAX_SURROUNDING_CALLS));
        RunDiagram cluster = RunDiagram.of(run, end(run));
        Model model = new Model(
                Headline.of(run.result()).withWeaknessWarning(metrics, availability.longestGap()),
                cluster,
                info.workload() + " on " + info.system(),
                subheading(info),
                RunDescription.of(run, metrics),
                evidence,
                !charts.empty(),
                Formats.duration(charts.interval()),
                charts.sampled(),
                info.concurrency() > 0 && !info.nodes().isEmpty(),
                ResourceSection.of(run.resources()),
                focus.faults().stream()
                        .map(fault -> Tables.Fault.of(fault, availability, serving))
                        .toList(),
                focus.describeOmitted(),
                run.isExcerpt(),
                Tables.Metrics.of(metrics.operations()),
                Tables.Errors.of(run.activity().errors()),
                info.concurrency() > 0 ? info.nodes() : List.of(),
                Tables.Gaps.of(availability),
                Tables.Outage.of(availability),
                CheckerSection.of(Headline.checkers(run.result())),
                Tables.Setting.of(info.configuration()),
                info.versions().entrySet().stream()
                        .map(version -> new Tables.Setting(version.getKey(), version.getValue()))
                        .toList(),
                CommandLine.of(info.commandLine()),
                CommandLine.schism(List.of("check", directory)) + budgetOption(run.result()));
        Map<String, @Nullable Object> data = new LinkedHashMap<>();
        data.put("timelines", evidence.drawings());
        data.put("axis", Map.of("end", end(run), "marks", evidence.violationTimes()));
        data.put("cluster", cluster.empty() ? null : cluster.json());
        data.put(
                "charts",
                charts.empty()
                        ? null
                        : charts.json(
                                Stream.concat(focus.faults().stream(), focus.stalls().stream())
                                        .toList(),
                                focus.omitted()));
        data.put("resources", ResourceSection.json(run.resources()));
        String title = model.headline().verdict() + ": " + model.heading() + ", seed " + info.seed();
        return Page.withCharts(title, "report", model, data);
    }

    /** Returns the violation as a standalone SVG; empty if the run has none. */
    public static Optional<String> picture(RunRecord run) {
        return run.result() == null || run.result().verdict() != Verdict.INVALID
                ? Optional.empty()
                : RunDiagram.of(run, end(run)).picture();
    }

    /** Returns the time of the run's last event, in nanoseconds since its start. */
    static long end(RunRecord run) {
        return run.faults().stream()
                .map(FaultWindow::healed)
                .filter(Objects::nonNull)
                .reduce(run.activity().end(), Math::max);
    }

    /** Suggests a larger budget for an unknown verdict, since the checker may have run out of time. */
    private static String budgetOption(@Nullable CheckResult result) {
        return result != null && result.verdict() == Verdict.UNKNOWN ? " --budget 10m" : "";
    }

    private static String subheading(RunInfo info) {
        String settings = info.configuration().get("set") instanceof Map<?, ?> set && !set.isEmpty()
                ? ", with "
                        + set.entrySet().stream().map(String::valueOf).sorted().collect(Collectors.joining(", "))
                : "";
        return WALL_CLOCK.format(info.started()) + ", environment " + info.environment() + ", seed " + info.seed()
                + settings + (info.ended() == null ? ", unfinished" : "");
    }

    /** The model for {@code report.mustache}. */
    record Model(
            Headline headline,
            RunDiagram cluster,
            String heading,
            String subheading,
            List<String> summary,
            EvidenceSections evidence,
            boolean charts,
            String percentileInterval,
            String sampled,
            boolean nodeChart,
            ResourceSection resources,
            List<Tables.Fault> faults,
            String omittedFaults,
            boolean excerpt,
            List<Tables.Metrics> metrics,
            List<Tables.Errors> errors,
            List<String> nodes,
            List<Tables.Gaps> gaps,
            List<Tables.Outage> outages,
            List<CheckerSection> checkers,
            List<Tables.Setting> configuration,
            List<Tables.Setting> versions,
            String repeat,
            String checkAgain) {
        boolean hasFaults() {
            return !faults.isEmpty();
        }

        boolean hasErrors() {
            return !errors.isEmpty();
        }

        boolean hasOutages() {
            return !outages.isEmpty();
        }

        boolean hasConfiguration() {
            return !configuration.isEmpty();
        }

        boolean hasVersions() {
            return !versions.isEmpty();
        }
    }
}
