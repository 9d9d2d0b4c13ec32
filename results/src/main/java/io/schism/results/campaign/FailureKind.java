package io.schism.results.campaign;

import io.schism.checkers.Formats;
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
 * @param representative the representative run: preferably one with a known cause and few faults
 * @param workloads the workloads of the failing runs
 * @param times the number of failing runs
 * @param totalRuns the number of all runs of these workloads on this target
 * @param before the day of the first campaign that found this failure, or empty if it is new in this campaign
 * @param steps the steps to reproduce the failure manually, or empty
 * @param picture the representative run's diagram as a data URI, or empty
 * @param accepted whether the failure is a known bug that does not make the campaign invalid
 */
record FailureKind(
        CampaignRun representative,
        List<String> workloads,
        long times,
        long totalRuns,
        String before,
        String steps,
        String picture,
        boolean accepted) {
    /** The file with reproduction steps that {@code schism shrink} writes, relative to a run directory. */
    private static final String STEPS = "shrunk/steps.md";

    private static final String PICTURE = "picture.svg";

    /** Groups the failing runs by kind. New kinds that match no known bug come first, and accepted known bugs last. */
    static List<FailureKind> of(
            Path directory, List<CampaignRun> runs, Map<String, String> firstSeen, List<String> accepted) {
        Map<String, List<CampaignRun>> failures = runs.stream()
                .filter(CampaignRun::hasFailure)
                .collect(Collectors.groupingBy(CampaignRun::kind, LinkedHashMap::new, Collectors.toList()));
        List<FailureKind> kinds = new ArrayList<>();
        failures.forEach((kind, group) -> {
            CampaignRun representative = group.stream()
                    .min(Comparator.comparing((CampaignRun run) ->
                                    run.explanation().cause().isEmpty())
                            .thenComparing(run -> run.faults().size())
                            .thenComparing(CampaignRun::duration))
                    .orElseThrow();
            List<String> workloads = group.stream()
                    .map(CampaignRun::workload)
                    .distinct()
                    .sorted()
                    .toList();
            long totalRuns = runs.stream()
                    .filter(run -> run.target().equals(representative.target()) && workloads.contains(run.workload()))
                    .count();
            kinds.add(new FailureKind(
                    representative,
                    workloads,
                    group.size(),
                    totalRuns,
                    firstSeen.getOrDefault(kind, ""),
                    steps(directory, group),
                    picture(directory, representative),
                    accepted.contains(representative.explanation().bug())));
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
        return representative.explanation().bug();
    }

    String cause() {
        return representative.explanation().cause();
    }

    /** Describes the known bug and its workaround. */
    String knownBugNote() {
        CampaignRun.Explanation known = representative.explanation();
        return "This is the known bug " + known.bug() + (accepted ? ", which nightly.yaml accepts" : "") + ": "
                + known.reason() + ". To avoid it, " + known.workaround() + ". See docs/reference/bugs.md#"
                + known.bug() + ".";
    }

    String heading() {
        return String.join(", ", workloads) + " on " + representative.target() + ": "
                + representative.anomaly().replaceFirst("^[^:]*: ", "");
    }

    String frequency() {
        return times + " of " + Formats.count(totalRuns, "run") + " with " + String.join(" or ", workloads)
                + " on this target"
                + (!isNew()
                        ? "; first seen in the campaign of " + before
                        : bug().isEmpty() ? "; new in this campaign" : "; first seen in this campaign");
    }

    String reason() {
        return representative.reason();
    }

    String command() {
        return CampaignReport.command(representative);
    }

    String report() {
        return CampaignReport.report(representative);
    }

    /**
     * Returns the reproduction steps that {@code schism shrink} found for a run in the group; empty if none was shrunk.
     */
    private static String steps(Path directory, List<CampaignRun> group) {
        for (CampaignRun run : group) {
            Path steps = directory.resolve(run.directory()).resolve(STEPS);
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
    private static String picture(Path directory, CampaignRun run) {
        Path picture = directory.resolve(run.directory()).resolve(PICTURE);
        try {
            return run.directory().isEmpty() || !Files.isRegularFile(picture)
                    ? ""
                    : SvgImage.dataUri(Files.readString(picture)).orElse("");
        } catch (IOException e) {
            return ""; // the diagram is optional here, because the run's report also shows it
        }
    }
}
