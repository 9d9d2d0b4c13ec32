package io.schism.results.night;

import io.schism.checkers.Amounts;
import io.schism.results.report.SvgImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A group of runs that failed with the same anomaly on the same target.
 *
 * @param clearest the representative run: preferably one with a known cause and few faults
 * @param workloads the workloads of the failing runs
 * @param times the number of failing runs
 * @param tried the number of all runs of these workloads on this target
 * @param before the day of the first earlier campaign that found it, or empty
 * @param steps the steps to reproduce it manually, or empty
 * @param picture the representative run's diagram as a data URI, or empty
 * @param accepted whether it is a known bug that does not make the campaign invalid
 */
record FailureKind(
        NightRun clearest,
        List<String> workloads,
        long times,
        long tried,
        String before,
        String steps,
        String picture,
        boolean accepted) {
    /** The output of {@code schism shrink}, relative to a run directory. */
    private static final String STEPS = "shrunk/steps.md";

    private static final String PICTURE = "picture.svg";

    /** Groups the failing runs by kind: new and unrecognized kinds first, accepted ones last. */
    static List<FailureKind> of(
            Path folder, List<NightRun> runs, Map<String, String> firstSeen, List<String> accepted) {
        Map<String, List<NightRun>> failures = runs.stream()
                .filter(NightRun::broke)
                .collect(Collectors.groupingBy(NightRun::kind, LinkedHashMap::new, Collectors.toList()));
        List<FailureKind> kinds = new ArrayList<>();
        failures.forEach((kind, same) -> {
            NightRun clearest = same.stream()
                    .min(Comparator.comparing(
                                    (NightRun run) -> run.explanation().cause().isEmpty())
                            .thenComparing(run -> run.faults().size())
                            .thenComparing(NightRun::took))
                    .orElseThrow();
            List<String> workloads =
                    same.stream().map(NightRun::workload).distinct().sorted().toList();
            long tried = runs.stream()
                    .filter(run -> run.place().equals(clearest.place()) && workloads.contains(run.workload()))
                    .count();
            kinds.add(new FailureKind(
                    clearest,
                    workloads,
                    same.size(),
                    tried,
                    firstSeen.getOrDefault(kind, ""),
                    steps(folder, same),
                    picture(folder, clearest),
                    accepted.contains(clearest.explanation().bug())));
        });
        kinds.sort(Comparator.comparing(FailureKind::accepted)
                .thenComparing(kind -> !kind.bug().isEmpty())
                .thenComparing(kind -> !kind.isNew())
                .thenComparing(Comparator.comparingLong(FailureKind::times).reversed()));
        return kinds;
    }

    boolean isNew() {
        return before.isEmpty();
    }

    /** Returns the id of the matching known bug, or an empty string. */
    String bug() {
        return clearest.explanation().bug();
    }

    String cause() {
        return clearest.explanation().cause();
    }

    /** Describes the known bug and its workaround. */
    String knownBugNote() {
        NightRun.Explanation known = clearest.explanation();
        return "This is the known bug " + known.bug() + (accepted ? ", which nightly.yaml accepts" : "") + ": "
                + known.why() + ". To avoid it, " + known.mend() + ". See docs/reference/bugs.md#" + known.bug() + ".";
    }

    String heading() {
        return String.join(", ", workloads) + " on " + clearest.place() + ": "
                + clearest.anomaly().replaceFirst("^[^:]*: ", "");
    }

    String frequency() {
        return times + " of " + Amounts.count(tried, "run") + " with " + String.join(" or ", workloads)
                + " on this target"
                + (!isNew()
                        ? "; first seen in the campaign of " + before
                        : bug().isEmpty() ? "; new tonight" : "; first seen tonight");
    }

    String reason() {
        return clearest.reason();
    }

    String command() {
        return NightReport.command(clearest);
    }

    String report() {
        return NightReport.report(clearest);
    }

    /** Returns the steps that {@code schism shrink} found for one of these runs; empty if none was shrunk. */
    private static String steps(Path folder, List<NightRun> same) {
        for (NightRun run : same) {
            Path steps = folder.resolve(run.directory()).resolve(STEPS);
            if (!run.directory().isEmpty() && Files.isRegularFile(steps)) {
                try {
                    return Files.readString(steps).replaceFirst("^# .*\\R+", "").strip();
                } catch (IOException e) {
                    return "The steps in " + steps + " cannot be read: " + e.getMessage();
                }
            }
        }
        return "";
    }

    /** Returns the diagram of the violation as a data URI; empty if there is none. */
    private static String picture(Path folder, NightRun run) {
        Path picture = folder.resolve(run.directory()).resolve(PICTURE);
        try {
            return run.directory().isEmpty() || !Files.isRegularFile(picture)
                    ? ""
                    : SvgImage.address(Files.readString(picture)).orElse("");
        } catch (IOException e) {
            return ""; // optional: the run's report also shows it
        }
    }
}
