package io.schism.results.spi;

import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.spi.Formats;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.verdict.Failure;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What the user's application did and suffered during a run, stored as the details of the result {@value #RESULT}. Its
 * faults are not among those of the run, so they excuse nothing that the nodes do. Immutable.
 *
 * @param events the latest events, in chronological order
 */
public record ApplicationEvents(List<Event> events) {
    /** The name of the result of the test's own code. */
    public static final String RESULT = "test";

    private static final int MAX_DESCRIBED = 8;

    public ApplicationEvents {
        events = events.stream()
                .sorted(Comparator.comparingLong(Event::timeNanos))
                .toList();
    }

    /**
     * An event or a verified fault. Times count from the start of the run.
     *
     * @param healedNanos the end of a fault; empty for any other event
     */
    public record Event(String instance, String text, long timeNanos, Optional<Long> healedNanos) {
        public boolean isFault() {
            return healedNanos.isPresent();
        }

        /** Returns when the event or the fault ended. */
        public long end() {
            return healedNanos.orElse(timeNanos);
        }

        private String describe() {
            return Formats.timestamp(timeNanos) + " " + instance + ": " + text
                    + (isFault() ? " until " + Formats.timestamp(end()) : "");
        }
    }

    /** Returns the events of a run; none unless the user's code has accompanied it. */
    public static ApplicationEvents of(RunRecord run) {
        return Optional.ofNullable(run.result())
                .flatMap(result -> result.find(RESULT))
                .flatMap(result -> result.details(ApplicationEvents.class))
                .orElse(new ApplicationEvents(List.of()));
    }

    /** Returns whether the test's own code has failed, and nothing else has. */
    public static boolean onlyTestFailed(@Nullable CheckResult result) {
        List<Failure> failures = result == null ? List.of() : Failure.in(result);
        return failures.size() == 1 && failures.get(0).anomaly().equals(Anomaly.FAILED_TEST);
    }

    /** Returns the faults. */
    public List<Event> faults() {
        return events.stream().filter(Event::isFault).toList();
    }

    /** Describes the last few events up to a time, one per line. */
    public List<String> describeUntil(long nanos) {
        List<String> lines = events.stream()
                .filter(event -> event.timeNanos <= nanos)
                .map(Event::describe)
                .toList();
        return lines.subList(Math.max(0, lines.size() - MAX_DESCRIBED), lines.size());
    }
}
