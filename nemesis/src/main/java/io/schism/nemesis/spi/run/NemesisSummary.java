package io.schism.nemesis.spi.run;

import io.schism.base.spi.text.Formats;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.spi.lifecycle.NemesisProblem;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A summary of the faults of one run. Immutable.
 *
 * @param planned the number of planned faults
 * @param injected the number of injected faults
 * @param verified the number of injected faults that were verified
 * @param healed the number of injected faults that were healed
 * @param missed the faults that were skipped or had no measurable effect, in the order in which that was determined
 * @param exercised the faults that were verified, or impaired links that the nodes did not use
 * @param problems the errors that occurred
 * @param latencies the injection latency of every injected fault, by family
 */
public record NemesisSummary(
        int planned,
        int injected,
        int verified,
        int healed,
        List<Missed> missed,
        List<PlannedFault> exercised,
        List<NemesisProblem> problems,
        Map<String, List<Duration>> latencies) {
    /**
     * A fault that was skipped or had no measurable effect.
     *
     * @param fault the plan entry
     * @param name the label, such as {@code kill@one}, or the display name once targets were chosen
     * @param injected true if the fault was injected without a measurable effect, false if it was skipped
     * @param reason why the fault was skipped or had no effect
     */
    public record Missed(PlannedFault fault, String name, boolean injected, String reason) {}

    public NemesisSummary {
        missed = List.copyOf(missed);
        exercised = List.copyOf(exercised);
        problems = List.copyOf(problems);
        Map<String, List<Duration>> sorted = new LinkedHashMap<>();
        latencies.forEach(
                (family, times) -> sorted.put(family, times.stream().sorted().toList()));
        latencies = Collections.unmodifiableMap(sorted);
    }

    /**
     * Returns whether there were no problems, which a {@code valid} verdict requires. Skipped and unverified faults are
     * not problems.
     */
    public boolean hasNoProblems() {
        return problems.isEmpty();
    }

    /** Returns a copy with more faults, which others have injected, verified and healed. */
    public NemesisSummary plus(List<PlannedFault> faults) {
        int more = faults.size();
        List<PlannedFault> all =
                Stream.concat(exercised.stream(), faults.stream()).toList();
        return new NemesisSummary(
                planned + more, injected + more, verified + more, healed + more, missed, all, problems, latencies);
    }

    /** Returns the number of skipped faults. */
    public long skipped() {
        return missed.stream().filter(fault -> !fault.injected()).count();
    }

    /** Returns the number of injected faults without a measurable effect. */
    public long unverified() {
        return missed.stream().filter(Missed::injected).count();
    }

    /** Returns whether any of these faults was {@linkplain #exercised() exercised}. */
    public boolean exercisedAny(Predicate<PlannedFault> faults) {
        return exercised.stream().anyMatch(faults);
    }

    /** Returns why the first of these faults that was missed was skipped or had no effect, or empty if none was. */
    public Optional<String> missedReason(Predicate<PlannedFault> faults) {
        return missed.stream()
                .filter(each -> faults.test(each.fault()))
                .findFirst()
                .map(Missed::reason);
    }

    /** Describes the skipped faults, one line per reason: {@code "kill@one, pause@all: the run ended first"}. */
    public List<String> describeSkipped() {
        Map<String, Set<String>> byReason = new LinkedHashMap<>();
        missed.stream()
                .filter(fault -> !fault.injected())
                .forEach(fault -> byReason.computeIfAbsent(fault.reason(), reason -> new LinkedHashSet<>())
                        .add(fault.name()));
        return byReason.entrySet().stream()
                .map(entry -> String.join(", ", entry.getValue()) + ": " + entry.getKey())
                .toList();
    }

    /** Returns a family's median injection latency in milliseconds, or NaN if none of its faults was injected. */
    public double medianMillis(String family) {
        List<Duration> times = latencies.getOrDefault(family, List.of());
        return times.isEmpty() ? Double.NaN : times.get((times.size() - 1) / 2).toNanos() / 1e6;
    }

    /** Returns a family's maximum injection latency in milliseconds, or NaN if none of its faults was injected. */
    public double slowestMillis(String family) {
        List<Duration> times = latencies.getOrDefault(family, List.of());
        return times.isEmpty() ? Double.NaN : times.getLast().toNanos() / 1e6;
    }

    /**
     * Describes the injection latencies: {@code "partition 12 ms (max 31 ms), pause 40 ms (max 44 ms)"}. Empty if there
     * are none.
     */
    public String describeLatencies() {
        return latencies.keySet().stream()
                .sorted()
                .map(family -> String.format(
                        Locale.ROOT, "%s %.0f ms (max %.0f ms)", family, medianMillis(family), slowestMillis(family)))
                .collect(Collectors.joining(", "));
    }

    /** Returns the first problem that left a fault in effect, and so may have caused the others. */
    public Optional<NemesisProblem> lastingProblem() {
        return problems.stream()
                .filter(problem -> problem.kind() == NemesisProblem.Kind.PARTIALLY_INJECTED
                        || problem.kind() == NemesisProblem.Kind.NOT_HEALED)
                .findFirst();
    }

    /** Returns a one-line summary that starts with the {@link #lastingProblem}, or else with the first one, if any. */
    public String describe() {
        String summary = String.format(
                Locale.ROOT,
                "%d %s: %d injected, %d verified, %d healed, %d skipped",
                planned,
                planned == 1 ? "fault" : "faults",
                injected,
                verified,
                healed,
                skipped());
        if (unverified() > 0) {
            summary += ", " + unverified() + " without a measurable effect";
        }
        if (!latencies.isEmpty()) {
            summary += "; median injection latency: " + describeLatencies();
        }
        if (problems.isEmpty()) {
            return summary;
        }
        String more = problems.size() == 1 ? "" : " (and " + Formats.count(problems.size() - 1, "more problem") + ")";
        return lastingProblem().orElse(problems.get(0)).message() + more + "; " + summary;
    }
}
