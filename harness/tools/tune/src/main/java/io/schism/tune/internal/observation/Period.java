package io.schism.tune.internal.observation;

import io.schism.base.spi.input.Durations;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The time that some data covers, including both ends. Immutable. */
public record Period(Instant from, Instant to) {
    public Duration length() {
        return Duration.between(from, to);
    }

    public boolean contains(Instant time) {
        return !time.isBefore(from) && !time.isAfter(to);
    }

    /** Returns whether each starts before the other ends. */
    boolean overlaps(Period other) {
        return from.isBefore(other.to) && other.from.isBefore(to);
    }

    /** Returns the shortest period that contains both. */
    public Period with(Period other) {
        return new Period(from.isBefore(other.from) ? from : other.from, to.isAfter(other.to) ? to : other.to);
    }

    @Override
    public String toString() {
        return from.truncatedTo(ChronoUnit.SECONDS) + " to " + to.truncatedTo(ChronoUnit.SECONDS);
    }

    /** Parses a length of time, which can be in days, such as {@code 7d}. Returns empty if it is malformed. */
    public static Optional<Duration> parseLength(String text) {
        Matcher days = Pattern.compile("(\\d{1,4}(?:\\.\\d{1,3})?)d").matcher(text);
        return days.matches()
                ? Durations.parse(days.group(1) + "h").map(hours -> hours.multipliedBy(24))
                : Durations.parse(text);
    }
}
