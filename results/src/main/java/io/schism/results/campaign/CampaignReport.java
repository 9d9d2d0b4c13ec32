package io.schism.results.campaign;

import io.schism.checkers.Formats;
import io.schism.checkers.Verdict;
import io.schism.results.page.Page;
import io.schism.results.report.CommandLine;
import io.schism.results.report.Headline;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.commons.statistics.distribution.BetaDistribution;

/**
 * The overall verdict of a campaign (the runs made by {@code nightly}), with equivalent failures grouped. Immutable.
 */
public final class CampaignReport {
    private static final DateTimeFormatter CLOCK =
            DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ROOT).withZone(ZoneOffset.UTC);
    /** The significance level of the upper confidence bound on the failure rate. */
    private static final double SIGNIFICANCE_LEVEL = 0.05;

    private final String day;
    private final List<CampaignRun> all;
    private final List<CampaignRun> runs;
    private final List<CampaignRun> canaries;
    private final List<FailureKind> kinds;
    private final String coverage;
    private final Optional<String> missing;
    private final Comparisons comparisons;

    /**
     * Creates the report.
     *
     * @param earlier the earlier campaigns
     * @param coverage a sentence on how much of the test matrix was covered
     * @param missing a description of any missing runs, which prevent a valid verdict
     * @param accepted the known bugs that do not make the campaign invalid
     */
    public CampaignReport(
            CampaignDirectory campaign,
            EarlierCampaigns earlier,
            String coverage,
            Optional<String> missing,
            List<String> accepted) {
        this.day = campaign.day();
        this.all = campaign.runs();
        this.runs = all.stream().filter(run -> !run.canary()).toList();
        this.canaries = all.stream().filter(CampaignRun::canary).toList();
        this.coverage = coverage;
        this.missing = missing;
        this.kinds = FailureKind.of(campaign.path(), runs, earlier.firstSeen(), accepted);
        this.comparisons = new Comparisons(day, all, earlier);
    }

    /**
     * Returns one run to shrink for each failure kind that is new in this campaign, matches no known bug, and has not
     * been shrunk yet.
     */
    public List<CampaignRun> toShrink() {
        return kinds.stream()
                .filter(kind ->
                        kind.isNew() && kind.bug().isEmpty() && kind.steps().isEmpty())
                .map(FailureKind::representative)
                .filter(run -> run.verdict() == Verdict.INVALID)
                .toList();
    }

    static String command(CampaignRun run) {
        return CommandLine.schism(run.arguments());
    }

    static String report(CampaignRun run) {
        return run.directory().isEmpty() ? "" : run.directory() + "/report.html";
    }

    /**
     * Returns invalid if there is a failure other than an accepted known bug. Otherwise returns unknown if a run was
     * inconclusive or is missing, or if the canary's seeded bug was not detected, and valid in all other cases.
     */
    public Verdict verdict() {
        if (kinds.stream().anyMatch(kind -> !kind.accepted())) {
            return Verdict.INVALID;
        }
        return runs.isEmpty()
                        || missing.isPresent()
                        || !canaryDetected()
                        || !inconclusive().isEmpty()
                ? Verdict.UNKNOWN
                : Verdict.VALID;
    }

    /** Returns whether the canary's seeded bug was detected on every machine that took part in the campaign. */
    boolean canaryDetected() {
        Map<String, List<CampaignRun>> machines = canaries.stream().collect(Collectors.groupingBy(CampaignRun::target));
        return !machines.isEmpty()
                && machines.values().stream()
                        .allMatch(group -> group.stream().anyMatch(run -> run.verdict() == Verdict.INVALID));
    }

    private List<CampaignRun> inconclusive() {
        return runs.stream()
                .filter(run -> run.verdict() == null || run.verdict() == Verdict.UNKNOWN)
                .toList();
    }

    String day() {
        return day;
    }

    /** Returns all runs except the canaries (the runs with a seeded bug). */
    List<CampaignRun> runs() {
        return runs;
    }

    List<FailureKind> kinds() {
        return kinds;
    }

    Comparisons comparisons() {
        return comparisons;
    }

    String coverage() {
        return coverage;
    }

    /** Returns the reason for the verdict. */
    public String reason() {
        List<String> clauses = new ArrayList<>();
        List<FailureKind> unaccepted =
                kinds.stream().filter(kind -> !kind.accepted()).toList();
        long newKinds = unaccepted.stream()
                .filter(kind -> kind.isNew() && kind.bug().isEmpty())
                .count();
        String all = Formats.count(runs.size(), "run");
        if (unaccepted.isEmpty()) {
            missing.ifPresent(clauses::add);
        }
        if (runs.isEmpty()) {
            clauses.add("nothing was tested");
        } else if (kinds.isEmpty()) {
            clauses.add("no failures in " + all);
        } else if (unaccepted.isEmpty()) {
            clauses.add("only accepted known bugs (" + bugs(kinds) + ") occurred in " + all);
        } else {
            clauses.add(Formats.count(unaccepted.size(), "kind") + " of failure in " + all + ", " + newKinds
                    + " new in this campaign"
                    + (bugs(unaccepted).isEmpty() ? "" : "; known bugs: " + bugs(unaccepted)));
        }
        if (!canaryDetected()) {
            clauses.add("the canary's stale reads were not detected, so this campaign may miss bugs"
                    + canaries.stream()
                            .filter(run -> run.verdict() == null || run.verdict() == Verdict.UNKNOWN)
                            .findFirst()
                            .map(run -> " (it was " + run.status() + ": " + run.reason() + ")")
                            .orElse(""));
        }
        if (!inconclusive().isEmpty()) {
            clauses.add(Formats.count(inconclusive().size(), "run") + " inconclusive");
        }
        if (!unaccepted.isEmpty()) {
            missing.ifPresent(clauses::add);
        }
        return String.join("; ", clauses);
    }

    private static String bugs(List<FailureKind> kinds) {
        return kinds.stream()
                .map(FailureKind::bug)
                .filter(bug -> !bug.isEmpty())
                .distinct()
                .collect(Collectors.joining(", "));
    }

    /** Describes the planned runs that are missing from the campaign, if any. */
    Optional<String> missing() {
        return missing;
    }

    /** Returns one row for each combination of workload and target that had no failures. */
    List<PassingGroup> passing() {
        Map<String, List<CampaignRun>> groups = runs.stream()
                .collect(Collectors.groupingBy(
                        run -> run.target() + "\n" + run.workload(), LinkedHashMap::new, Collectors.toList()));
        return groups.values().stream()
                .filter(group -> group.stream().noneMatch(CampaignRun::hasFailure))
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

        /**
         * Returns the 95 % upper confidence bound on the failure rate (Clopper and Pearson, "The use of confidence or
         * fiducial limits", Biometrika 26(4), 1934). Inconclusive runs count as failures.
         */
        String bound() {
            double upperBound = 100
                    * BetaDistribution.of(all - valid + 1.0, (double) valid)
                            .inverseSurvivalProbability(SIGNIFICANCE_LEVEL);
            return String.format(Locale.ROOT, upperBound < 10 ? "%.2f %%" : "%.0f %%", upperBound);
        }
    }

    /** Inconclusive runs with the same reason. */
    record InconclusiveGroup(String reason, long count, String target, String report) {}

    List<InconclusiveGroup> inconclusiveGroups() {
        // Ignore the numbers in a reason, so that reasons that differ only in those fall into one group.
        Function<CampaignRun, String> groupKey = run -> run.reason().replaceAll("\\d[\\d.,]*", "#");
        Map<String, List<CampaignRun>> groups = inconclusive().stream()
                .collect(Collectors.groupingBy(groupKey, LinkedHashMap::new, Collectors.toList()));
        return groups.values().stream()
                .map(group -> new InconclusiveGroup(
                        group.get(0).status() + ": " + group.get(0).reason(),
                        group.size(),
                        group.get(0).workload() + " on " + group.get(0).target(),
                        report(group.get(0))))
                .sorted(Comparator.comparingLong(InconclusiveGroup::count).reversed())
                .toList();
    }

    /** A coverage condition, with its total count and the number of runs in which it occurred. */
    record CoverageRow(String item, long count, long runs) {}

    /** Returns the coverage summed over all runs, most frequent condition first. */
    List<CoverageRow> coverageRows() {
        Map<String, List<Double>> counted = new TreeMap<>();
        runs.forEach(run -> run.metrics()
                .forEach((name, count) -> CampaignRun.coverage(name)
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
        static Line of(CampaignRun run) {
            return new Line(
                    CLOCK.format(run.started()),
                    run.status(),
                    run.status().equals("found")
                            ? "valid"
                            : run.verdict() == null || run.canary() ? "unknown" : run.status(),
                    run.canary() ? run.target() : run.workload() + " on " + run.target(),
                    String.join(", ", run.faults()),
                    Formats.duration(run.duration().toNanos()),
                    run.outcome(),
                    CampaignReport.report(run));
        }
    }

    /** Returns {@code campaign.html}, a self-contained page. */
    public String html() {
        return Page.plain("Nightly campaign " + day + ": " + verdict().id(), "campaign", this);
    }

    String verdictId() {
        return verdict().id();
    }

    String glyph() {
        return Headline.glyph(verdict());
    }

    List<Line> lines() {
        return all.stream().map(Line::of).toList();
    }

    String canary() {
        if (canaries.isEmpty()) {
            return "No canary has run yet.";
        }
        return "The canary run lets nodes serve reads from local state, to verify that the campaign can detect bugs."
                + (canaryDetected()
                        ? " Its stale reads were detected, as expected."
                        : " Its stale reads were not detected in " + Formats.count(canaries.size(), "attempt") + ".");
    }
}
