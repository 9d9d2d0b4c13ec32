package io.schism.results.night;

import io.schism.checkers.Amounts;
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

/** The overall verdict of a campaign, with failures grouped by kind. Immutable. */
public final class NightReport {
    private static final DateTimeFormatter CLOCK =
            DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ROOT).withZone(ZoneOffset.UTC);
    /** The significance level of the failure-rate bound. */
    private static final double DOUBT = 0.05;

    private final String day;
    private final List<NightRun> all;
    private final List<NightRun> runs;
    private final List<NightRun> canaries;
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
    public NightReport(
            NightFolder night,
            EarlierNights earlier,
            String coverage,
            Optional<String> missing,
            List<String> accepted) {
        this.day = night.day();
        this.all = night.runs();
        this.runs = all.stream().filter(run -> !run.canary()).toList();
        this.canaries = all.stream().filter(NightRun::canary).toList();
        this.coverage = coverage;
        this.missing = missing;
        this.kinds = FailureKind.of(night.path(), runs, earlier.firstSeen(), accepted);
        this.comparisons = new Comparisons(day, all, earlier);
    }

    /** Returns the representative run of each new, unrecognized failure kind that has not been shrunk yet. */
    public List<NightRun> toShrink() {
        return kinds.stream()
                .filter(kind ->
                        kind.isNew() && kind.bug().isEmpty() && kind.steps().isEmpty())
                .map(FailureKind::clearest)
                .filter(run -> run.verdict() == Verdict.INVALID)
                .toList();
    }

    static String command(NightRun run) {
        return "./schism " + CommandLine.of(run.arguments());
    }

    static String report(NightRun run) {
        return run.directory().isEmpty() ? "" : run.directory() + "/report.html";
    }

    /**
     * Returns invalid if there is a failure that is not accepted. Otherwise returns unknown if a run was inconclusive
     * or is missing, or if the canary was not detected.
     */
    public Verdict verdict() {
        if (kinds.stream().anyMatch(kind -> !kind.accepted())) {
            return Verdict.INVALID;
        }
        return runs.isEmpty() || missing.isPresent() || !alive() || !undecided().isEmpty()
                ? Verdict.UNKNOWN
                : Verdict.VALID;
    }

    /** Returns whether the canary was detected on every machine that took part in the campaign. */
    boolean alive() {
        Map<String, List<NightRun>> machines = canaries.stream().collect(Collectors.groupingBy(NightRun::place));
        return !machines.isEmpty()
                && machines.values().stream()
                        .allMatch(same -> same.stream().anyMatch(run -> run.verdict() == Verdict.INVALID));
    }

    private List<NightRun> undecided() {
        return runs.stream()
                .filter(run -> run.verdict() == null || run.verdict() == Verdict.UNKNOWN)
                .toList();
    }

    String day() {
        return day;
    }

    /** Returns all runs except the canaries. */
    List<NightRun> runs() {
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
        List<String> sentences = new ArrayList<>();
        List<FailureKind> broken =
                kinds.stream().filter(kind -> !kind.accepted()).toList();
        long fresh = broken.stream()
                .filter(kind -> kind.isNew() && kind.bug().isEmpty())
                .count();
        String all = Amounts.count(runs.size(), "run");
        if (broken.isEmpty()) {
            missing.ifPresent(sentences::add);
        }
        if (runs.isEmpty()) {
            sentences.add("nothing was tested");
        } else if (kinds.isEmpty()) {
            sentences.add("no failures in " + all);
        } else if (broken.isEmpty()) {
            sentences.add("only accepted known bugs (" + bugs(kinds) + ") occurred in " + all);
        } else {
            sentences.add(Amounts.count(broken.size(), "kind") + " of failure in " + all + ", " + fresh + " new tonight"
                    + (bugs(broken).isEmpty() ? "" : "; known bugs: " + bugs(broken)));
        }
        if (!alive()) {
            sentences.add("the canary's stale reads were not detected, so this campaign may miss bugs"
                    + canaries.stream()
                            .filter(run -> run.verdict() == null || run.verdict() == Verdict.UNKNOWN)
                            .findFirst()
                            .map(run -> " (it was " + run.word() + ": " + run.reason() + ")")
                            .orElse(""));
        }
        if (!undecided().isEmpty()) {
            sentences.add(Amounts.count(undecided().size(), "run") + " inconclusive");
        }
        if (!broken.isEmpty()) {
            missing.ifPresent(sentences::add);
        }
        return String.join("; ", sentences);
    }

    private static String bugs(List<FailureKind> kinds) {
        return kinds.stream()
                .map(FailureKind::bug)
                .filter(bug -> !bug.isEmpty())
                .distinct()
                .collect(Collectors.joining(", "));
    }

    /** Describes the missing runs, if any. */
    Optional<String> missing() {
        return missing;
    }

    /** Returns one row per workload and target without failures. */
    List<Green> passing() {
        Map<String, List<NightRun>> groups = runs.stream()
                .collect(Collectors.groupingBy(
                        run -> run.place() + "\n" + run.workload(), LinkedHashMap::new, Collectors.toList()));
        return groups.values().stream()
                .filter(same -> same.stream().noneMatch(NightRun::broke))
                .map(same -> new Green(
                        same.get(0).place(),
                        same.get(0).workload(),
                        same.stream()
                                .filter(run -> run.verdict() == Verdict.VALID)
                                .count(),
                        same.size()))
                .filter(line -> line.valid() > 0)
                .sorted(Comparator.comparing(Green::target).thenComparing(Green::workload))
                .toList();
    }

    /** The runs of one workload and target, none of which failed. */
    record Green(String target, String workload, long valid, long all) {
        /** Returns {@code 12}, or {@code 12 of 14} if two runs were inconclusive. */
        String passed() {
            return valid == all ? Long.toString(valid) : valid + " of " + all;
        }

        /**
         * Returns the 95 % upper confidence bound on the failure rate (Clopper and Pearson, "The use of confidence or
         * fiducial limits", Biometrika 26(4), 1934). Inconclusive runs count as failures.
         */
        String bound() {
            double most =
                    100 * BetaDistribution.of(all - valid + 1.0, (double) valid).inverseSurvivalProbability(DOUBT);
            return String.format(Locale.ROOT, most < 10 ? "%.2f %%" : "%.0f %%", most);
        }
    }

    /** Inconclusive runs with the same reason. */
    record Doubt(String reason, long count, String target, String report) {}

    List<Doubt> inconclusiveGroups() {
        // Group reasons that differ only in their numbers.
        Function<NightRun, String> sort = run -> run.reason().replaceAll("\\d[\\d.,]*", "#");
        Map<String, List<NightRun>> groups =
                undecided().stream().collect(Collectors.groupingBy(sort, LinkedHashMap::new, Collectors.toList()));
        return groups.values().stream()
                .map(same -> new Doubt(
                        same.get(0).word() + ": " + same.get(0).reason(),
                        same.size(),
                        same.get(0).workload() + " on " + same.get(0).place(),
                        report(same.get(0))))
                .sorted(Comparator.comparingLong(Doubt::count).reversed())
                .toList();
    }

    /** A coverage item, with its total count and the number of runs in which it occurred. */
    record Exposure(String item, long count, long runs) {}

    /** Returns the coverage summed over all runs, most frequent item first. */
    List<Exposure> coverageRows() {
        Map<String, List<Double>> counted = new TreeMap<>();
        runs.forEach(run -> run.figures()
                .forEach((name, count) -> NightRun.coverage(name)
                        .ifPresent(item -> counted.computeIfAbsent(item.label(), key -> new ArrayList<>())
                                .add(count))));
        return counted.entrySet().stream()
                .map(entry -> new Exposure(
                        entry.getKey(),
                        entry.getValue().stream().mapToLong(Double::longValue).sum(),
                        entry.getValue().stream().filter(count -> count > 0).count()))
                .sorted(Comparator.comparingLong(Exposure::count).reversed())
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
        static Line of(NightRun run) {
            return new Line(
                    CLOCK.format(run.started()),
                    run.word(),
                    run.word().equals("found")
                            ? "valid"
                            : run.verdict() == null || run.canary() ? "unknown" : run.word(),
                    run.canary() ? run.place() : run.workload() + " on " + run.place(),
                    String.join(", ", run.faults()),
                    Amounts.duration(run.took().toNanos()),
                    run.outcome(),
                    NightReport.report(run));
        }
    }

    /** Returns {@code night.html}, a self-contained page. */
    public String html() {
        return Page.plain("Nightly campaign " + day + ": " + verdict().word(), "campaign", this);
    }

    String verdictId() {
        return verdict().word();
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
                + (alive()
                        ? " Its stale reads were detected, as expected."
                        : " Its stale reads were not detected in " + Amounts.count(canaries.size(), "attempt") + ".");
    }
}
