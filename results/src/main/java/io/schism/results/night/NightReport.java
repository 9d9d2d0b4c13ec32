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

/** What a night found, as one judgement: kinds of failure, not single runs. Immutable. */
public final class NightReport {
    private static final DateTimeFormatter CLOCK =
            DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ROOT).withZone(ZoneOffset.UTC);
    /** With what confidence a bound is stated. */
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
     * A report.
     *
     * @param earlier the nights before
     * @param coverage how much of what could be tried has been tried, as a sentence
     * @param missing what should be here and is not, in words; then the night is not valid
     * @param accepted the known bugs that do not make the night invalid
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

    /** The kinds of failure that nobody knows and that nobody has made small, each by its clearest run. */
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

    /** Invalid when any run was; else unknown when one was, when one failed or is missing, or when the canary stayed green. */
    public Verdict verdict() {
        if (kinds.stream().anyMatch(kind -> !kind.accepted())) {
            return Verdict.INVALID;
        }
        return runs.isEmpty() || missing.isPresent() || !alive() || !undecided().isEmpty()
                ? Verdict.UNKNOWN
                : Verdict.VALID;
    }

    /** Whether a run that had to be invalid was; when several machines shared the night, on each of them. */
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

    /** All runs but the canaries. */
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

    /** The judgement in a sentence or two. */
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

    /** What should be here and is not, in words. */
    Optional<String> missing() {
        return missing;
    }

    /** What the runs that passed prove, one line for each workload in each place. */
    List<Green> green() {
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
                .sorted(Comparator.comparing(Green::place).thenComparing(Green::workload))
                .toList();
    }

    /** Runs of which none failed. */
    record Green(String place, String workload, long valid, long all) {
        /** {@code 12}, or {@code 12 of 14} when two could not be decided. */
        String passed() {
            return valid == all ? Long.toString(valid) : valid + " of " + all;
        }

        /**
         * The highest probability of a failure that still leaves these runs a chance of 5 % (Clopper and Pearson, "The use of confidence or fiducial
         * limits", Biometrika 26(4), 1934). A run without a decision may have been a failure, so it counts as one.
         */
        String bound() {
            double most =
                    100 * BetaDistribution.of(all - valid + 1.0, (double) valid).inverseSurvivalProbability(DOUBT);
            return String.format(Locale.ROOT, most < 10 ? "%.2f %%" : "%.0f %%", most);
        }
    }

    /** Runs without a decision, by reason. */
    record Doubt(String reason, long times, String place, String report) {}

    List<Doubt> doubts() {
        // Numbers differ from run to run where the reason is the same.
        Function<NightRun, String> sort = run -> run.reason().replaceAll("\\d[\\d.,]*", "#");
        Map<String, List<NightRun>> groups =
                undecided().stream().collect(Collectors.groupingBy(sort, LinkedHashMap::new, Collectors.toList()));
        return groups.values().stream()
                .map(same -> new Doubt(
                        same.get(0).word() + ": " + same.get(0).reason(),
                        same.size(),
                        same.get(0).workload() + " on " + same.get(0).place(),
                        report(same.get(0))))
                .sorted(Comparator.comparingLong(Doubt::times).reversed())
                .toList();
    }

    /** A situation in which systems fail, and how often it occurred. */
    record Exposure(String situation, long times, long runs) {}

    /** What the runs were exposed to, all together; the most frequent first. */
    List<Exposure> exposures() {
        Map<String, List<Double>> counted = new TreeMap<>();
        runs.forEach(run -> run.figures()
                .forEach((name, times) -> NightRun.coverage(name)
                        .ifPresent(item -> counted.computeIfAbsent(item.label(), key -> new ArrayList<>())
                                .add(times))));
        return counted.entrySet().stream()
                .map(entry -> new Exposure(
                        entry.getKey(),
                        entry.getValue().stream().mapToLong(Double::longValue).sum(),
                        entry.getValue().stream().filter(times -> times > 0).count()))
                .sorted(Comparator.comparingLong(Exposure::times).reversed())
                .toList();
    }

    /** One run in the list of all. */
    record Line(
            String clock,
            String verdict,
            String chip,
            String what,
            String faults,
            String took,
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

    /** {@code night.html}: one file that opens offline. */
    public String html() {
        return Page.plain("Nightly campaign " + day + ": " + verdict().word(), "night", this);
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
