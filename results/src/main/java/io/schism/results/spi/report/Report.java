package io.schism.results.spi.report;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.spi.Records;
import io.schism.checkers.spi.availability.AvailabilityMetrics;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.nemesis.spi.crash.CrashPointEntry;
import io.schism.nemesis.spi.crash.CrashPointTable;
import io.schism.results.internal.timeline.Timeline;
import io.schism.results.spi.ApplicationEvents;
import io.schism.results.spi.cluster.DetailWindow;
import io.schism.results.spi.cluster.RunDiagram;
import io.schism.results.spi.logs.MergedLog;
import io.schism.results.spi.logs.MergedLog.Moment;
import io.schism.results.spi.logtext.LogFormat;
import io.schism.results.spi.metrics.Aggregates;
import io.schism.results.spi.metrics.NodeRecovery;
import io.schism.results.spi.metrics.RunMetrics;
import io.schism.results.spi.page.Page;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.result.ScopeHint;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.store.CheckerList;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunLines;
import io.schism.results.spi.verdict.BugLabel;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.Status;
import io.schism.results.spi.viewer.ViewerRecording;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Renders {@code report.html}, a self-contained page about one run. */
public final class Report {
    private static final int MAX_SURROUNDING_CALLS = 80;
    private static final int MAX_CONSEQUENCES = 4;
    private static final long MAX_BYTES = 4_900_000;
    private static final int MAX_LOG_BYTES = 2_000_000;
    private static final int LOG_MARKUP_BYTES = 100_000;

    /** The width of the log window around a fault, relative to that around the violation. */
    private static final double SECONDARY_WEIGHT = 0.1;

    private static final DateTimeFormatter WALL_CLOCK = DateTimeFormatter.ofPattern(
                    "d MMMM yyyy HH:mm:ss 'UTC'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private Report() {}

    /**
     * Renders the page of a stored run, with its node logs and known bug. The page stays under 5 MB however long the
     * run was.
     *
     * @param result the verdict that the page opens with
     */
    public static String html(RunRecord run, Result result, RunDirectory directory, LogFormat logFormat) {
        String path = directory.path().toString();
        Stored stored = new Stored(
                result,
                directory.readBugLabel(),
                directory.readCards().stream().findFirst(),
                directory.readSteps(),
                ComparisonSection.read(run.info(), result, directory));
        MergedLog logs = logs(run, directory, logFormat, MAX_LOG_BYTES);
        long violation =
                run.result() == null ? -1 : run.result().firstViolationTime().orElse(-1);
        CrashPointTable points = CrashPointTable.of(
                RunLines.CRASH_POINTS.read(directory.path().resolve(CrashPointEntry.FILE)),
                run.faults().stream()
                        .filter(fault -> fault.begun() != null && fault.begun() <= violation)
                        .map(FaultPeriod::id)
                        .collect(Collectors.toSet()));
        ViewerRecording recording = TraceExcerpt.of(run, Optional.of(directory.path()));
        String html = html(run, path, stored, points, recording, logs, EvidenceSections.MAX_SECTIONS);
        if (bytes(html) <= MAX_BYTES) {
            return html;
        }
        Fitted bare = withoutLogs(run, path, stored, points, recording);
        long room = Math.min(MAX_LOG_BYTES, MAX_BYTES - LOG_MARKUP_BYTES - bytes(bare.html()));
        return room <= 0
                ? bare.html()
                : html(run, path, stored, points, recording, logs(run, directory, logFormat, room), bare.sections());
    }

    /** What a run has stored about its failures. */
    private record Stored(
            Result result,
            Optional<BugLabel> bug,
            Optional<Failure.Card> card,
            List<String> steps,
            Optional<ComparisonSection> comparison) {}

    /** A page, and the maximum number of evidence sections with which it was rendered. */
    private record Fitted(String html, int sections) {}

    /** Renders the page without node logs, and halves the evidence until it fits. Large values can fill a page. */
    private static Fitted withoutLogs(
            RunRecord run, String directory, Stored stored, CrashPointTable points, ViewerRecording recording) {
        for (int sections = EvidenceSections.MAX_SECTIONS; ; sections /= 2) {
            String html = html(run, directory, stored, points, recording, MergedLog.EMPTY, sections);
            if (bytes(html) <= MAX_BYTES || sections == 0) {
                return new Fitted(html, sections);
            }
        }
    }

    /**
     * Renders the page without node logs.
     *
     * @param directory the run directory, as the user typed it
     */
    public static String html(RunRecord run, Result result, String directory) {
        return withoutLogs(
                        run,
                        directory,
                        new Stored(result, Optional.empty(), Optional.empty(), List.of(), Optional.empty()),
                        CrashPointTable.EMPTY,
                        TraceExcerpt.of(run, Optional.empty()))
                .html();
    }

    /** Says how another run in real time can close the gaps of one that has found no violation. */
    static Optional<String> hint(RunRecord run, Result result) {
        return result.verdict() == Verdict.INVALID || run.info().inLockStep()
                ? Optional.empty()
                : ScopeHint.of(result.scope(), run.info(), run.faults());
    }

    private static int bytes(String html) {
        return html.getBytes(StandardCharsets.UTF_8).length;
    }

    /** Reads the log lines around the violations, the faults and the end of the run, in this order of priority. */
    private static MergedLog logs(RunRecord run, RunDirectory directory, LogFormat format, long maxBytes) {
        Instant origin = run.info().origin();
        if (origin == null) {
            return MergedLog.EMPTY;
        }
        List<Moment> moments = new ArrayList<>();
        OptionalLong violation = RunDiagram.violationTime(run);
        moments.add(new Moment(violation.orElse(end(run)), 1));
        if (run.result() != null) {
            run.result().firstViolationTime().ifPresent(first -> moments.add(new Moment(first, SECONDARY_WEIGHT)));
        }
        moments.add(new Moment(end(run), SECONDARY_WEIGHT));
        DetailWindow.of(run).faults().stream()
                .flatMap(fault -> Stream.of(fault.begun(), fault.healed()))
                .filter(Objects::nonNull)
                .forEach(time -> moments.add(new Moment(time, SECONDARY_WEIGHT)));
        return MergedLog.read(directory.path(), origin, format, moments, maxBytes);
    }

    private static String html(
            RunRecord run,
            String directory,
            Stored stored,
            CrashPointTable points,
            ViewerRecording recording,
            MergedLog logs,
            int maxSections) {
        RunInfo info = run.info();
        RunMetrics metrics = Aggregates.of(run).metrics();
        AvailabilityMetrics availability = AvailabilityMetrics.in(RunDescription.availability(run));
        DetailWindow focus = DetailWindow.of(run);
        ChartData charts = new ChartData(Aggregates.of(run).series());
        NodeRecovery serving = new NodeRecovery(run);
        EvidenceSections evidence = EvidenceSections.of(
                run.result(),
                new EvidenceSection.Context(run.history(), focus.faults(), info, MAX_SURROUNDING_CALLS),
                maxSections);
        RunDiagram cluster = RunDiagram.of(run, end(run));
        Optional<String> activeFaults = cluster.activeFaults(stored.steps());
        Presentation presentation = Presentation.of(run);
        Result result = stored.result();
        // What is stored does not apply if the history was checked again with another result.
        boolean invalid = result.observed().failed();
        Optional<BugLabel> bug = stored.bug().filter(_ -> invalid);
        Optional<Failure.Card> card = stored.card().filter(_ -> invalid);
        String heading = heading(run, result, evidence);
        Banner banner =
                RunBanner.of(result, info.timeFormat(), heading, presentation.subject() + ", " + setup(info), bug);
        LeaseIds leaseIds = LeaseIds.of(run, logs.format());
        var chartSection = new ReportModel.ChartSection(
                !charts.empty(),
                Formats.duration(charts.interval()),
                charts.sampled(),
                info.concurrency() > 0 && !info.nodes().isEmpty());
        var faultSection = new ReportModel.FaultSection(
                focus.faults().stream()
                        .map(fault -> Tables.Fault.of(fault, availability, serving))
                        .toList(),
                focus.describeOmitted(),
                !ApplicationEvents.of(run).faults().isEmpty());
        var operationSection = new ReportModel.OperationSection(
                Tables.Metrics.of(metrics.operations()),
                Tables.Errors.of(Aggregates.of(run).errors()),
                info.concurrency() > 0 ? info.nodes() : List.of(),
                Tables.Gaps.of(availability),
                Tables.Outage.of(availability));
        var repeatSection = new ReportModel.RepeatSection(
                CommandLine.of(info.commandLine()),
                presentation.reproducer().isPresent()
                        ? replay(
                                info,
                                directory,
                                result.decided().stream().map(Finding::failure).toList())
                        : null,
                CommandLine.schism(List.of("check", directory)) + budgetOption(result.withoutBaseline()),
                IssueText.of(run, result, heading, bug, cluster, activeFaults, logs, Path.of(directory)),
                Tables.Setting.of(info.configuration()),
                info.versions().entrySet().stream()
                        .map(version -> new Tables.Setting(version.getKey(), version.getValue()))
                        .toList(),
                run.isExcerpt());
        ReportModel model = new ReportModel(
                banner,
                new ReportModel.FailureOverview(
                        result.decided(),
                        stored.comparison().orElse(null),
                        card.orElse(null),
                        card.filter(lead -> banner.opening().furtherFinding().isPresent()
                                        || !banner.opening().finding().equals(Optional.of(lead.violation()))
                                        || !lead.consequences().isEmpty())
                                .isPresent(),
                        activeFaults.orElse(null),
                        stored.steps()),
                evidence,
                cluster,
                !info.nodes().isEmpty(),
                recording.lockStep(),
                new ReportModel.LogSection(logs, leaseIds, info.origin() == null),
                presentation.summary(result.withoutBaseline(), metrics),
                new ReportModel.Measurements(
                        chartSection, ResourceSection.of(run.resources()), points, faultSection, operationSection),
                new ReportModel.CheckSections(
                        ScopeTable.of(result.scope()).withHint(hint(run, result).orElse("")),
                        new GuaranteeSummary(result.observed().guarantees(), info.timeFormat()),
                        ProtocolSection.of(CheckerSection.checkers(run.result()), info.timeFormat()),
                        CheckerSection.of(CheckerList.of(result.observed()), info.timeFormat())),
                repeatSection);
        Data data = new Data(
                evidence.drawings(),
                new Axis(
                        end(run),
                        evidence.violationTimes(),
                        RunDiagram.violationTime(run).orElse(-1)),
                recording,
                ApplicationEvents.of(run).events().stream().map(Records::toJson).toList(),
                // Without a workload, the merged log still needs the faults.
                charts.empty() && !info.workload().equals(RunInfo.NO_WORKLOAD)
                        ? null
                        : charts.json(
                                Stream.concat(focus.faults().stream(), focus.stalls().stream())
                                        .toList(),
                                focus.omitted()),
                ResourceSection.json(run.resources()),
                logs.empty() ? null : logs.json(),
                leaseIds.all(),
                info.origin() == null ? null : info.origin().toEpochMilli());
        String title = result.status() + ": " + heading + ", seed " + info.seed();
        return model.viewer()
                ? Page.withViewer(title, "report", model, data)
                : Page.withCharts(title, "report", model, data);
    }

    /**
     * Renders the page of a history that was checked without a run. It stays under 2 MB for any history.
     *
     * @param name the history's file name
     * @param command the command that repeats the check, split into arguments; may be empty
     */
    public static String ofHistory(String name, History history, Result result, List<String> command) {
        return EvidencePage.html(name, history, result, command);
    }

    /**
     * Returns the card of one id.
     *
     * @param failures the failures of the run that have this id, starting with the one that the others follow from
     * @param steps the stored steps of a run in lock-step
     * @param directory the run directory
     */
    public static Failure.Card card(
            RunRecord run, String id, List<Failure> failures, List<String> steps, String directory) {
        RunDiagram diagram = RunDiagram.of(run, end(run));
        List<Failure> others = failures.subList(1, failures.size());
        String consequences = others.stream()
                        .limit(MAX_CONSEQUENCES)
                        .map(other -> other.kind() + " × " + Formats.count(other.count()))
                        .collect(Collectors.joining(", "))
                + (others.size() > MAX_CONSEQUENCES
                        ? " and " + Formats.count(others.size() - MAX_CONSEQUENCES, "more kind")
                        : "");
        boolean replayable =
                !run.info().commandLine().isEmpty() && Presentation.of(run).replayable();
        return new Failure.Card(
                id,
                failures.get(0).message(),
                Stream.concat(
                                diagram.eventsBefore(failures.get(0)).stream(),
                                diagram.activeFaults(steps, failures.get(0)).stream())
                        .toList(),
                consequences,
                run.info().build(),
                PathAliases.OF_THIS_PROCESS.apply(directory) + "/report.html",
                replayable ? replay(run.info(), directory, failures) : "");
    }

    private static String replay(RunInfo info, String directory, List<Failure> failures) {
        return CommandLine.replay(info, directory) + CommandLine.referenceFor(info.test(), failures);
    }

    /** Returns the violation as a standalone SVG; empty if the run has none. */
    public static Optional<String> picture(RunRecord run) {
        return run.result() == null || run.result().verdict() != Verdict.INVALID
                ? Optional.empty()
                : RunDiagram.of(run, end(run)).picture();
    }

    /** Returns the content of {@code summary.md}; empty if the run has no such file. */
    public static Optional<String> markdown(RunRecord run, Result result, Path directory) {
        return Presentation.of(run).markdown(result, directory);
    }

    /** Returns the time of the run's last event, in nanoseconds since its start. */
    static long end(RunRecord run) {
        long end = Stream.concat(
                        run.faults().stream().map(FaultPeriod::healed),
                        ApplicationEvents.of(run).events().stream().map(ApplicationEvents.Event::end))
                .filter(Objects::nonNull)
                .reduce(run.activity().end(), Math::max);
        return run.result() != null && Presentation.of(run).outlastsRequests()
                ? Math.max(end, run.result().firstViolationTime().orElse(0))
                : end;
    }

    /** Suggests a larger budget for an unknown verdict, since the checker may have run out of time. */
    private static String budgetOption(Verdict ofRun) {
        return ofRun == Verdict.UNKNOWN ? " --budget 10m" : "";
    }

    /** Names the anomaly and the system, or else the workload and the system. */
    private static String heading(RunRecord run, Result result, EvidenceSections evidence) {
        RunInfo info = run.info();
        if (ApplicationEvents.onlyTestFailed(result.observed().failures())) {
            return info.testName().orElse("The test") + " failed";
        }
        String subject =
                ApplicationEvents.onlyApplicationFailed(result.observed().failures())
                        ? "the application"
                        : info.software();
        // A failure that awaits its trials makes the verdict unknown, and is still what the page is about.
        boolean failed = result.verdict() == Verdict.INVALID
                || result.findings().stream().anyMatch(finding -> finding.status() == Status.UNDECIDED);
        return failed && evidence.any()
                ? evidence.sections().get(0).title() + " in " + subject
                : info.subject() + " on " + info.software();
    }

    private static String setup(RunInfo info) {
        return Formats.count(info.nodes().size(), "node")
                + (info.settings().isEmpty() ? "" : " with " + info.describeSettings())
                + ", environment " + info.environment() + ", seed " + info.seed() + ", "
                + WALL_CLOCK.format(info.started()) + (info.ended() == null ? ", unfinished" : "");
    }

    private record Axis(long end, List<Long> marks, long violation) {}

    /** The data for the scripts. */
    private record Data(
            Map<String, Timeline> timelines,
            Axis axis,
            ViewerRecording recording,
            List<Map<String, @Nullable Object>> application,
            ChartData.@Nullable Charts charts,
            Map<String, ResourceSection.Plot> resources,
            MergedLog.@Nullable Data logs,
            List<LeaseIds.Id> leaseIds,
            @Nullable Long origin) {}
}
