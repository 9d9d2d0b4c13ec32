package io.schism.results.spi;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.verdict.Failure;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the user's application did and suffered during a run, stored as the details of the result {@value #RESULT}. Its
 * faults are not among those of the run, so they excuse nothing that the nodes do. Immutable.
 *
 * @param events the latest events, in chronological order
 */
public record ApplicationEvents(List<Event> events) {
    /** The name of the result of the test's own code. */
    public static final String RESULT = "test";

    /** The family under which {@code faults.jsonl} lists the faults on instances. They are no faults of the cluster. */
    public static final String FAULT_FAMILY = "application-instance";

    private static final int MAX_DESCRIBED = 12;
    private static final int MAX_BEFORE_FAULT = 3;
    private static final int MAX_DESCRIBED_FAULTS = 3;

    /** The details of a violation's evidence: the instances whose events explain it. */
    public record Involved(List<String> instances) {}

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
                    + (end() > timeNanos ? " until " + Formats.timestamp(end()) : "");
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
    public static boolean onlyTestFailed(List<Failure> failures) {
        return failures.size() == 1 && failures.get(0).anomaly().equals(Anomaly.FAILED_TEST);
    }

    /** Returns whether a checker of the application has found a violation, and nothing else has failed. */
    public static boolean onlyApplicationFailed(List<Failure> failures) {
        return failures.size() == 1 && failures.get(0).checker().equals(RESULT) && !onlyTestFailed(failures);
    }

    /** Returns the faults. */
    public List<Event> faults() {
        return events.stream().filter(Event::isFault).toList();
    }

    /**
     * Describes what led to a failure of the application, one line each: the last few events of the test and of the
     * instances involved, and the last faults on those instances or on the cluster.
     */
    public static List<String> story(RunRecord run, Failure failure) {
        long time = failure.time().orElse(Long.MAX_VALUE);
        Optional<Involved> involved =
                Optional.ofNullable(failure.evidence()).flatMap(evidence -> evidence.details(Involved.class));
        Stream<Event> inCluster = run.faults().stream()
                .filter(fault -> fault.verified() && !fault.stallsHarness())
                .map(fault ->
                        new Event("cluster", fault.name(), fault.start(), Optional.of(fault.endOr(fault.start()))));
        Stream<Event> inApplication = of(run).events.stream()
                .filter(event -> event.instance.equals(RESULT)
                        || involved.map(some -> some.instances().contains(event.instance))
                                .orElse(true));
        List<Event> before = new ApplicationEvents(Stream.concat(inCluster, inApplication)
                        .filter(event -> event.timeNanos <= time)
                        .toList())
                .events;
        List<Event> faults = last(before.stream().filter(Event::isFault).toList(), MAX_DESCRIBED_FAULTS);
        long lastFault = faults.isEmpty() ? 0 : faults.getLast().timeNanos;
        Map<Boolean, List<Event>> earlier = before.stream()
                .filter(event -> !event.isFault())
                .collect(Collectors.partitioningBy(event -> event.timeNanos < lastFault));
        List<Event> others = new ArrayList<>(last(earlier.getOrDefault(true, List.of()), MAX_BEFORE_FAULT));
        others.addAll(last(earlier.getOrDefault(false, List.of()), MAX_DESCRIBED));
        long from = others.isEmpty() ? lastFault : Math.min(lastFault, others.get(0).timeNanos);
        return before.stream()
                .filter(event -> others.contains(event) || (faults.contains(event) && event.end() >= from))
                .map(Event::describe)
                .toList();
    }

    private static List<Event> last(List<Event> events, int count) {
        return events.subList(Math.max(0, events.size() - count), events.size());
    }
}
