package io.schism.tune.internal;

import io.schism.base.InputException;
import io.schism.checkers.UsageException;
import io.schism.simulation.StallTimeline;
import io.schism.tune.internal.observation.Period;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Hypothetical slow fsyncs, which hit each node independently and at random.
 *
 * @param shortest the lower bound of their length
 * @param longest the upper bound of their length; lengths between the bounds are log-uniform
 * @param interval the mean time between two spikes on one node
 */
public record Spike(Duration shortest, Duration longest, Duration interval) {
    private static final Pattern SYNTAX = Pattern.compile("([^-/]+)(?:-([^-/]+))?/([^-/]+)");

    /**
     * Parses a length or a range of lengths, and an interval: {@code 300ms/10s} or {@code 1s-3s/1h}.
     *
     * @throws UsageException if the text is malformed, or the spikes would never end
     */
    public static Spike parse(String text) {
        Matcher parts = SYNTAX.matcher(text.strip());
        if (!parts.matches()) {
            throw malformed(text);
        }
        Duration shortest = duration(parts.group(1), text);
        Duration longest = parts.group(2) == null ? shortest : duration(parts.group(2), text);
        Duration interval = duration(parts.group(3), text);
        if (longest.compareTo(shortest) < 0) {
            throw malformed(text);
        }
        if (interval.compareTo(longest) <= 0) {
            throw new UsageException("--fsync-spikes (" + text + "): the interval must be longer than the spike");
        }
        return new Spike(shortest, longest, interval);
    }

    /** Returns these spikes on every node of a cluster. */
    StallTimeline.Undated on(int nodes) {
        return new StallTimeline.Undated(
                IntStream.range(0, nodes).boxed().toList(), shortest, longest, 1e9 / interval.toNanos());
    }

    private static Duration duration(String part, String text) {
        return Period.parseLength(part)
                .filter(time -> time.compareTo(Duration.ZERO) > 0)
                .orElseThrow(() -> malformed(text));
    }

    private static InputException malformed(String text) {
        return new UsageException(
                "--fsync-spikes (" + text + ") must be a length and a mean interval, such as 300ms/10s or 1s-3s/1h");
    }
}
