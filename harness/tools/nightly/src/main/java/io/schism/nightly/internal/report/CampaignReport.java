package io.schism.nightly.internal.report;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Verdict;
import io.schism.nightly.internal.assess.CampaignAssessment;
import io.schism.nightly.internal.assess.CampaignScope;
import io.schism.nightly.internal.assess.EarlierCampaigns;
import io.schism.nightly.internal.assess.FindingCard;
import io.schism.nightly.internal.assess.Gate;
import io.schism.nightly.internal.assess.RunLinks;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignMetrics;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.ClientHarm;
import io.schism.results.spi.page.Page;
import io.schism.results.spi.page.RemovedLinks;
import io.schism.results.spi.report.Banner;
import io.schism.results.spi.report.ScopeTable;
import io.schism.results.spi.result.Opening;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.verdict.Assessment;
import io.schism.results.spi.verdict.Failure;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Presents a {@link CampaignAssessment} on the console, as a page, and in files for CI and monitoring. Immutable. */
public final class CampaignReport {
    private static final DateTimeFormatter CLOCK =
            DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ROOT).withZone(ZoneOffset.UTC);

    /** More gaps would crowd the first screen. */
    private static final int MAX_GAPS = 6;

    private final CampaignDirectory campaign;
    private final CampaignAssessment assessed;
    private final Overview overview;

    /** Creates the report of the runs that are now in the campaign's directory. */
    public CampaignReport(CampaignDirectory campaign, EarlierCampaigns earlier, CampaignScope scope, Gate gate) {
        this.campaign = campaign;
        this.assessed = new CampaignAssessment(campaign, earlier, scope, gate);
        this.overview = Overview.of(assessed);
    }

    /** Returns what the report presents. */
    public CampaignAssessment assessed() {
        return assessed;
    }

    /** Returns the {@link Result#verdict()} of the campaign. */
    public Verdict verdict() {
        return result().verdict();
    }

    /** Returns the {@link Result#status()} of the campaign. */
    public String status() {
        return result().status();
    }

    /** Returns the {@link Result#reason()} of the campaign. */
    public String reason() {
        return result().reason();
    }

    /** Returns {@link CampaignAssessment#result()}. */
    public Result result() {
        return assessed.result();
    }

    /** Writes the HTML report and the files for CI and monitoring into the campaign's directory. */
    public void write() {
        write(html -> campaign.write(CampaignDirectory.PAGE, html));
    }

    /** Like {@link #write()}, but leaves it to the caller to store the page. */
    public void write(Consumer<String> page) {
        // Besides --keep, a cache or the artifact of a shard may have left a file out.
        page.accept(RemovedLinks.marked(html(), campaign.page(), "not kept"));
        campaign.write("summary.md", CampaignExports.markdown(this));
        campaign.write("junit.xml", CampaignJunit.of(this));
        campaign.write("summary.json", CampaignSummary.of(this));
        campaign.write("metrics.prom", CampaignExports.prometheus(this));
    }

    Overview overview() {
        return overview;
    }

    String command(CampaignRun run) {
        return RunLinks.command(assessed.directory(), run, RunLinks.schedule(run));
    }

    /** Returns the card of a failure, with a path of its report that a shell can open. */
    Failure.Card consoleCard(FindingCard kind) {
        Failure.Card card = kind.card();
        return card.report().isEmpty()
                ? card
                : card.withReport(
                        RunLinks.fromWorkingDirectory(assessed.directory().resolve(card.report())));
    }

    /** Returns the first facts of every output, with the largest gaps. */
    Opening opening() {
        Opening whole = Opening.of(result());
        String headline = assessed.headline();
        return new Opening(
                        headline.equals(status()) ? whole.title() : headline.toUpperCase(Locale.ROOT),
                        whole.verdict(),
                        whole.color(),
                        whole.reason(),
                        whole.finding(),
                        gaps())
                .map(assessed.scope().names()::shorten);
    }

    /** Returns the facts that follow the verdict. */
    List<Banner.Remark> morning() {
        return Morning.of(assessed, overview);
    }

    private List<String> gaps() {
        CampaignScope scope = assessed.scope();
        List<String> gaps = new ArrayList<>(scope.gaps());
        if (!scope.lostNodes().isEmpty()) {
            gaps.addFirst("lost during the campaign: " + (scope.lostNodes().size() == 1 ? "node " : "nodes ")
                    + String.join(", ", scope.lostNodes()));
        }
        if (verdict() == Verdict.INVALID) { // any other verdict has this as its reason
            scope.missing().ifPresent(why -> gaps.addFirst("the rest of the plan (" + why + ")"));
        }
        if (gaps.isEmpty() && !scope.tested().gaps().isEmpty()) {
            gaps.add("some rarer cases, which the report lists");
        }
        return gaps.size() <= MAX_GAPS + 1
                ? gaps
                : Stream.concat(gaps.stream().limit(MAX_GAPS), Stream.of(gaps.size() - MAX_GAPS + " more gaps"))
                        .toList();
    }

    /** Returns the results to show beside the verdict, which without limits says it all. */
    List<Assessment.Row> results() {
        return assessed.runs().stream().anyMatch(CampaignAssessment::hasLimits)
                ? result().assessment().summaryRows()
                : List.of();
    }

    /** Returns the lines that end the console output: any failures, and then the verdict with its few facts. */
    public List<String> consoleLines() {
        return CampaignExports.console(this);
    }

    /** Returns one row for each combination of workload and target that had no failures. */
    List<PassingGroup> passing() {
        Map<String, List<CampaignRun>> groups = assessed.runs().stream()
                .collect(Collectors.groupingBy(
                        run -> run.target() + "\n" + run.workload(), LinkedHashMap::new, Collectors.toList()));
        return groups.values().stream()
                .filter(group -> group.stream()
                        .allMatch(run -> !run.hasFailure()
                                && run.oldFindings().isEmpty()
                                && run.undecidedFindings().isEmpty()))
                .map(group -> new PassingGroup(
                        group.get(0).target(),
                        group.get(0).workload(),
                        group.stream()
                                .filter(run -> run.verdict() == Verdict.VALID)
                                .count(),
                        group.size()))
                .filter(line -> line.valid() > 0)
                .sorted(Comparator.comparing(PassingGroup::target).thenComparing(PassingGroup::workload))
                .toList();
    }

    /** The runs of one workload and target, none of which failed. */
    record PassingGroup(String target, String workload, long valid, long all) {
        /**
         * Formats the number of valid runs: {@code 12} if all were valid, or {@code 12 of 14} if two were inconclusive.
         */
        String passed() {
            return valid == all ? Long.toString(valid) : valid + " of " + all;
        }
    }

    ScopeTable scopeTable() {
        return ScopeTable.of(assessed.scope().tested());
    }

    /** A coverage condition, with its total count and the number of runs in which it occurred. */
    record CoverageRow(String item, long count, long runs) {}

    /** Returns the coverage summed over all runs, most frequent condition first. */
    List<CoverageRow> coverageRows() {
        Map<String, List<Double>> counted = new TreeMap<>();
        assessed.runs()
                .forEach(run -> run.execution()
                        .metrics()
                        .forEach((name, count) -> CampaignMetrics.coverage(name)
                                .ifPresent(item -> counted.computeIfAbsent(item.label(), key -> new ArrayList<>())
                                        .add(count))));
        return counted.entrySet().stream()
                .map(entry -> new CoverageRow(
                        entry.getKey(),
                        entry.getValue().stream().mapToLong(Double::longValue).sum(),
                        entry.getValue().stream().filter(count -> count > 0).count()))
                .sorted(Comparator.comparingLong(CoverageRow::count).reversed())
                .toList();
    }

    /** A row in the table of all runs. */
    record Line(
            String started,
            String verdict,
            String chip,
            String description,
            String faults,
            String duration,
            String reason,
            String report) {
        static Line of(Path directory, CampaignRun run, Gate gate) {
            String status = gate.status(run);
            return new Line(
                    CLOCK.format(run.started()),
                    status,
                    switch (status) {
                        case "valid", "accepted" -> "valid";
                        case "invalid" -> "invalid";
                        default -> "unknown";
                    },
                    run.workload() + " on " + run.target(),
                    String.join(", ", run.request().faults()),
                    Formats.duration(run.duration().toNanos()),
                    run.result().reason(),
                    RunLinks.report(directory, run));
        }
    }

    /** Returns {@code campaign.html}, a self-contained page. */
    public String html() {
        String page =
                Page.withSections("Nightly campaign " + assessed.name() + ": " + assessed.headline(), "campaign", this);
        return assessed.scope().names().shorten(page, Page::escape);
    }

    /** Returns the head of the page. It is never green above a row with harm that a run saw, even an earlier one. */
    Banner banner() {
        Opening first = opening();
        boolean harmful = assessed.survey().causes().stream().anyMatch(cause -> cause.harm() != ClientHarm.NONE);
        Verdict color = first.color().and(harmful ? Verdict.UNKNOWN : Verdict.VALID);
        return new Banner(
                new Opening(first.title(), first.verdict(), color, first.reason(), first.finding(), first.gaps()),
                "Nightly campaign " + assessed.name(),
                morning().stream()
                        .map(fact -> new Banner.Remark(fact.label() + ":", fact.text(), fact.section()))
                        .toList(),
                "",
                true,
                false);
    }

    List<Line> lines() {
        return assessed.runs().stream()
                .map(run -> Line.of(assessed.directory(), run, assessed.gate()))
                .toList();
    }
}
