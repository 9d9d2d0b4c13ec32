package io.schism.nemesis.run;

import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What the nemesis did. Immutable.
 *
 * @param planned how many faults the plan had
 * @param begun how many were in force
 * @param proved how many of them were measured to have happened
 * @param healed how many of them were undone
 * @param missed those that did not happen although nothing went wrong, in the order in which that was clear
 * @param happened the families of those that were measured to have happened, or were in force beyond doubt and had nothing to disturb
 * @param problems what went wrong
 * @param latencies from the decision to the effect, of every fault begun, by family
 */
public record NemesisSummary(
        int planned,
        int begun,
        int proved,
        int healed,
        List<Missed> missed,
        Set<String> happened,
        List<Problem> problems,
        Map<String, List<Duration>> latencies) {
    /**
     * A fault that did not happen.
     *
     * @param family {@code kill}
     * @param name {@code kill@one}, or what it did and to whom
     * @param begun whether it was injected and no measurement showed an effect; otherwise it was left out
     * @param why the reason, in words
     */
    public record Missed(String family, String name, boolean begun, String why) {}

    public NemesisSummary {
        missed = List.copyOf(missed);
        happened = Set.copyOf(happened);
        problems = List.copyOf(problems);
        Map<String, List<Duration>> sorted = new LinkedHashMap<>();
        latencies.forEach(
                (family, times) -> sorted.put(family, times.stream().sorted().toList()));
        latencies = Collections.unmodifiableMap(sorted);
    }

    /**
     * Whether nothing went wrong; otherwise the run cannot be {@code valid}. A fault that was left out or showed no effect did not happen, which
     * spoils nothing.
     */
    public boolean sound() {
        return problems.isEmpty();
    }

    /** How many were left out. */
    public long skipped() {
        return missed.stream().filter(fault -> !fault.begun()).count();
    }

    /** How many were injected and showed no effect. */
    public long unproved() {
        return missed.stream().filter(Missed::begun).count();
    }

    /** Why no fault of this family happened: the reason of the first one; empty when one did, or when none was planned. */
    public Optional<String> whyNone(String family) {
        return happened.contains(family)
                ? Optional.empty()
                : missed.stream()
                        .filter(fault -> fault.family().equals(family))
                        .findFirst()
                        .map(Missed::why);
    }

    /** What was left out, one sentence a reason: {@code "kill@one, pause@all: the run ended first"}. */
    public List<String> leftOutInWords() {
        Map<String, Set<String>> byReason = new LinkedHashMap<>();
        missed.stream()
                .filter(fault -> !fault.begun())
                .forEach(fault -> byReason.computeIfAbsent(fault.why(), why -> new LinkedHashSet<>())
                        .add(fault.name()));
        return byReason.entrySet().stream()
                .map(entry -> String.join(", ", entry.getValue()) + ": " + entry.getKey())
                .toList();
    }

    /** The median latency of a family in milliseconds, or NaN when none was in force. */
    public double medianMillis(String family) {
        List<Duration> times = latencies.getOrDefault(family, List.of());
        return times.isEmpty() ? Double.NaN : times.get((times.size() - 1) / 2).toNanos() / 1e6;
    }

    /** The longest latency of a family in milliseconds, or NaN when none was in force. */
    public double slowestMillis(String family) {
        List<Duration> times = latencies.getOrDefault(family, List.of());
        return times.isEmpty() ? Double.NaN : times.get(times.size() - 1).toNanos() / 1e6;
    }

    /** How long decisions took to take effect: {@code "partition 12 ms (31 at most), pause 40 ms (44 at most)"}; empty without faults. */
    public String latencySentence() {
        return latencies.keySet().stream()
                .sorted()
                .map(family -> String.format(
                        Locale.ROOT, "%s %.0f ms (%.0f at most)", family, medianMillis(family), slowestMillis(family)))
                .collect(Collectors.joining(", "));
    }

    /** One line for people; what went wrong comes first. */
    public String sentence() {
        String what = String.format(
                Locale.ROOT,
                "%d %s: %d in force, %d proved, %d healed, %d left out",
                planned,
                planned == 1 ? "fault" : "faults",
                begun,
                proved,
                healed,
                skipped());
        if (unproved() > 0) {
            what += ", " + unproved() + " without a measurable effect";
        }
        if (!latencies.isEmpty()) {
            what += "; from decision to effect, at the median: " + latencySentence();
        }
        if (problems.isEmpty()) {
            return what;
        }
        String more = problems.size() == 1 ? "" : " (and " + (problems.size() - 1) + " more problems)";
        return problems.get(0).sentence() + more + "; " + what;
    }
}
