package io.schism.results.spi.cluster;

import io.schism.base.spi.text.Formats;
import io.schism.results.spi.ApplicationEvents;
import io.schism.results.spi.run.RunRecord;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Says which faults were active at a violation. It knows only recorded ones, not those from outside Schism. */
final class FaultsAtViolation {
    private static final int MAX_NAMED = 4;

    /** A fault on the nodes or the application, from the start of its injection until it was healed. */
    private record Span(String name, long from, long to) {}

    private FaultsAtViolation() {}

    /** Returns a sentence about a time of a run in real time, in nanoseconds since its start. */
    static String at(RunRecord run, long time) {
        List<Span> begun = spans(run).filter(span -> span.from <= time).toList();
        List<Span> active = begun.stream().filter(span -> span.to >= time).toList();
        String when = " at the violation (" + Formats.timestamp(time) + ")";
        if (active.isEmpty()) {
            return "No recorded fault was active" + when
                    + begun.stream()
                            .max(Comparator.comparingLong(Span::to))
                            .map(last -> ". The last one, " + last.name + ", was healed at "
                                    + Formats.timestamp(last.to) + ".")
                            .orElse(", and none came before it.");
        }
        return "Active" + when + ": "
                + active.stream().limit(MAX_NAMED).map(Span::name).collect(Collectors.joining(", "))
                + (active.size() > MAX_NAMED ? " and " + (active.size() - MAX_NAMED) + " more." : ".");
    }

    private static Stream<Span> spans(RunRecord run) {
        return Stream.concat(
                run.faults().stream()
                        .filter(fault -> fault.begun() != null)
                        .map(fault -> new Span(
                                "\"" + fault.name() + "\"" + (fault.verified() ? "" : " (not verified)"),
                                fault.from(),
                                fault.endOr(Long.MAX_VALUE))),
                ApplicationEvents.of(run).faults().stream()
                        .map(fault -> new Span(
                                "\"" + fault.text() + "\" on " + fault.instance(), fault.timeNanos(), fault.end())));
    }
}
