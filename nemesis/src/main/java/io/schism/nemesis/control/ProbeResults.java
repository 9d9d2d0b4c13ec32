package io.schism.nemesis.control;

import io.schism.base.spi.text.Formats;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import shaded.schism.com.fasterxml.jackson.annotation.JsonValue;

/**
 * The results of probes between nodes. A probe is a round trip, so it fails if either direction is cut. Immutable.
 *
 * @param roundTrips the round-trip time by node pair ({@code "n1–n2"}), or empty if there was no response
 */
public record ProbeResults(Map<String, Optional<Duration>> roundTrips) {
    public ProbeResults {
        Map<String, Optional<Duration>> sorted = new TreeMap<>(Node.BY_NUMBER);
        sorted.putAll(roundTrips);
        roundTrips = sorted;
    }

    /** Returns the name of the link's two nodes, such as {@code "n1–n2"}, which is the same for both directions. */
    public static String pair(Link link) {
        boolean ordered = link.from().compareTo(link.to()) < 0;
        return (ordered ? link.from() : link.to()) + "–" + (ordered ? link.to() : link.from());
    }

    /** Returns the number of successful probes. */
    public long succeeded() {
        return roundTrips.values().stream().filter(Optional::isPresent).count();
    }

    /** Returns a summary such as {@code "0 of 6 probes succeeded"}, with the median round-trip time if there is one. */
    public String describe() {
        List<Duration> times =
                roundTrips.values().stream().flatMap(Optional::stream).sorted().toList();
        String latency = times.isEmpty()
                ? ""
                : String.format(
                        Locale.ROOT,
                        ", median RTT %.1f ms",
                        times.get((times.size() - 1) / 2).toNanos() / 1e6);
        return times.size() + " of " + Formats.count(roundTrips.size(), "probe") + " succeeded" + latency;
    }

    /** Returns the round-trip time in milliseconds by pair, or {@code silent} for a pair that did not respond. */
    @JsonValue
    public Map<String, Object> measurements() {
        Map<String, Object> measurements = new LinkedHashMap<>();
        roundTrips.forEach((pair, roundTrip) -> measurements.put(
                pair, roundTrip.<Object>map(time -> time.toNanos() / 1e6).orElse("silent")));
        return measurements;
    }
}
