package io.schism.nightly.internal.assess;

import io.schism.base.spi.text.Formats;
import io.schism.core.spi.verdict.Limits;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.CanaryResult;
import io.schism.nightly.internal.store.Purpose;
import io.schism.results.spi.result.Problem;
import io.schism.results.spi.result.Problem.Kind;
import io.schism.results.spi.verdict.Failure;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Finds the problems that keep the absence of failures in a campaign from counting. Immutable. */
public final class Completeness {
    /** The percentage of inconclusive runs above which a campaign is unknown even if the reference shares them. */
    private static final double MAX_UNKNOWN_ON_BOTH = 25;

    private final Path directory;
    private final List<CampaignRun> runs;
    private final boolean missedEarlyCanary;
    /** The last attempt of each planned run. */
    private final List<CampaignRun> lastAttempts;

    private final Optional<String> missing;
    private final double maxUnknown;

    /**
     * Assesses the runs of a campaign.
     *
     * @param runs oldest first; a retry has the purpose of the run that it repeats
     * @param missedEarlyCanary whether an early build has recorded a canary run that detected nothing
     */
    Completeness(
            Path directory,
            List<CampaignRun> runs,
            boolean missedEarlyCanary,
            Optional<String> missing,
            double maxUnknown) {
        this.directory = directory;
        this.runs = runs;
        this.missedEarlyCanary = missedEarlyCanary;
        Map<Purpose, CampaignRun> last = new LinkedHashMap<>();
        runs.forEach(run -> last.put(run.purpose(), run));
        this.lastAttempts = List.copyOf(last.values());
        this.missing = missing;
        this.maxUnknown = maxUnknown;
    }

    /** Returns the problems, the most fundamental first; none if the campaign is complete. */
    public List<Problem> problems() {
        List<Problem> problems = new ArrayList<>();
        shortfall().ifPresent(reason -> problems.add(new Problem(Kind.SHORTFALL, reason)));
        canaryProblem().ifPresent(reason -> problems.add(new Problem(Kind.NO_CANARY, reason)));
        describeLosses().ifPresent(reason -> problems.add(new Problem(Kind.LOST_RESULT, reason)));
        if (hasUnresolvedStall()) {
            problems.add(new Problem(
                    Kind.STARVED, "a run stalled beside others, and has no conclusive retry; lower --jobs"));
        }
        if (!fewInconclusive()) {
            problems.add(new Problem(Kind.INCONCLUSIVE_RUNS, describeRuns()));
        }
        return problems;
    }

    /** Lists the {@link #problems}, and counts the inconclusive runs. */
    String describe() {
        List<String> clauses =
                new ArrayList<>(problems().stream().map(Problem::reason).toList());
        if (fewInconclusive() && (clauses.isEmpty() || runs.stream().anyMatch(CampaignRun::inconclusive))) {
            clauses.add(describeRuns());
        }
        return String.join("; ", clauses);
    }

    /** Describes the requested work that was not done. */
    public Optional<String> shortfall() {
        return missing.or(() -> runs.isEmpty() ? Optional.of("nothing was tested") : Optional.empty());
    }

    /** Describes the planted violation that the checkers of a target have accepted. */
    public Optional<String> canaryProblem() {
        return runs.stream()
                .filter(run -> CanaryResult.of(run).equals(Optional.of(CanaryResult.MISSED)))
                .findFirst()
                .map(CanaryResult.MISSED::describe)
                .or(() -> Optional.of("the canary's stale reads were not detected")
                        .filter(_ -> missedEarlyCanary && !CanaryResult.anyDetected(runs)))
                .map(what -> what + ", so this campaign may miss bugs");
    }

    /** Returns whether the checkers have detected a planted violation, and have missed none. */
    public boolean canaryDetected() {
        return CanaryResult.anyDetected(runs) && canaryProblem().isEmpty();
    }

    /** Says for each target what came of its canary, as a clause. */
    public List<String> canaries() {
        return runs.stream()
                .map(CampaignRun::target)
                .distinct()
                .flatMap(target -> CanaryResult.decisiveRun(target, runs).stream())
                .map(run -> CanaryResult.of(run).orElseThrow().describe(run))
                .toList();
    }

    /** Returns the planned runs whose last attempt was inconclusive. */
    public List<CampaignRun> unknown() {
        return lastAttempts.stream().filter(CampaignRun::inconclusive).toList();
    }

    /** Returns the number of attempts that repeated an inconclusive one. */
    public int retries() {
        return runs.size() - lastAttempts.size();
    }

    /** Returns whether the {@link #unknown} runs are no problem. */
    public boolean tolerated() {
        return fewInconclusive() && describeLosses().isEmpty() && !hasUnresolvedStall();
    }

    /** Returns whether few enough runs are unknown, and every target had a conclusive run. */
    private boolean fewInconclusive() {
        // A user who tolerates no inconclusive run gets no allowance either.
        double maxInTotal = maxUnknown == 0 ? 0 : Math.max(maxUnknown, MAX_UNKNOWN_ON_BOTH);
        return (unknown().size() - unknownOnBoth()) * 100.0 <= maxUnknown * lastAttempts.size()
                && (unknown().size() + intermittent()) * 100.0 <= maxInTotal * lastAttempts.size()
                && undecidedTargets().isEmpty();
    }

    /** Names the runs whose result was lost. Each may have seen a violation, so none is tolerated. */
    private Optional<String> describeLosses() {
        List<CampaignRun> lost = runs.stream().filter(CampaignRun::lostResult).toList();
        return lost.stream()
                .findFirst()
                .map(first -> "a result of " + first.workload() + " on " + first.target() + " was lost"
                        + (first.inconclusive() ? " (" + first.incomplete() + ")" : " in a trial")
                        + (lost.size() == 1 ? "" : ", and " + (lost.size() - 1) + " more"));
    }

    /** Returns whether a stall was set aside for a retry that did not reach a verdict. */
    private boolean hasUnresolvedStall() {
        List<Purpose> open = unknown().stream().map(CampaignRun::purpose).toList();
        return runs.stream()
                .anyMatch(run ->
                        open.contains(run.purpose()) && !run.doubts().starved().isEmpty());
    }

    /** Counts the runs that needed more than one retry, so that repeated attempts cannot hide an unreliable build. */
    private long intermittent() {
        Map<Purpose, Long> attempts =
                runs.stream().collect(Collectors.groupingBy(CampaignRun::purpose, Collectors.counting()));
        return lastAttempts.stream()
                .filter(run -> !run.inconclusive() && attempts.getOrDefault(run.purpose(), 0L) > 2)
                .count();
    }

    private long unknownOnBoth() {
        return unknown().stream().filter(CampaignRun::inconclusiveOnReference).count();
    }

    private List<String> undecidedTargets() {
        return unknown().stream()
                .map(CampaignRun::target)
                .distinct()
                .filter(target -> runs.stream().noneMatch(run -> run.target().equals(target) && !run.inconclusive()))
                .toList();
    }

    private String describeRuns() {
        int unknown = unknown().size();
        int retries = retries();
        long starved = runs.stream()
                .flatMap(run -> run.doubts().starved().stream())
                .mapToLong(Failure::count)
                .sum();
        return unknown + " of " + Formats.count(lastAttempts.size(), "run") + " inconclusive"
                + (retries == 0 ? "" : " after " + retries + (retries == 1 ? " retry" : " retries"))
                + " (" + Limits.plain(maxUnknown) + " % tolerated)"
                + (unknownOnBoth() == 0 ? "" : ", " + unknownOnBoth() + " of them on the reference too")
                + (intermittent() == 0 ? "" : ", and " + intermittent() + " conclusive only after several retries")
                + (starved == 0 ? "" : "; " + Formats.count(starved, "stall") + " set aside because of overload")
                + (undecidedTargets().isEmpty()
                        ? ""
                        : "; no conclusive run on " + String.join("; ", undecidedTargets()));
    }

    /**
     * Inconclusive attempts with the same obstacles or, if they have none, the same error.
     *
     * @param reason the reason of the first of them
     * @param resolved how many of them were followed by a conclusive retry
     */
    public record Group(String reason, long count, long resolved, String target, String report) {
        public String describe() {
            return Formats.count(count, "attempt") + ", " + resolved + " conclusive on retry: " + reason;
        }
    }

    public List<Group> groups() {
        Set<Purpose> unknown = unknown().stream().map(CampaignRun::purpose).collect(Collectors.toSet());
        Function<CampaignRun, List<String>> groupKey =
                run -> run.doubts().obstacles().isEmpty()
                        ? List.of(run.incomplete())
                        : run.doubts().obstacles();
        Map<List<String>, List<CampaignRun>> groups = runs.stream()
                .filter(CampaignRun::inconclusive)
                .collect(Collectors.groupingBy(groupKey, LinkedHashMap::new, Collectors.toList()));
        return groups.values().stream()
                .map(group -> new Group(
                        group.get(0).incomplete(),
                        group.size(),
                        group.stream()
                                .filter(run -> !unknown.contains(run.purpose()))
                                .count(),
                        group.get(0).workload() + " on " + group.get(0).target(),
                        RunLinks.report(directory, group.get(0))))
                .sorted(Comparator.comparingLong(Group::count).reversed())
                .toList();
    }
}
