package io.schism.results.spi.cluster;

import io.schism.base.spi.text.TimeFormat;
import io.schism.results.spi.ApplicationEvents;
import io.schism.results.spi.run.RunRecord;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Says which faults were active at a violation. It knows only recorded ones, not those from outside Schism. */
public final class FaultsAtViolation {
    private static final int MAX_NAMED = 4;

    private FaultsAtViolation() {}

    /**
     * Returns a sentence about a time of a run, in nanoseconds since its start.
     *
     * @param steps the stored steps of a run in lock-step, without which there is no sentence
     */
    static Optional<String> at(RunRecord run, List<String> steps, long time) {
        if (!run.info().inLockStep()) {
            return Optional.of(sentence(spans(run), time, TimeFormat.SECONDS));
        }
        return steps.isEmpty() ? Optional.empty() : Optional.of(inStep(steps, TimeUnit.NANOSECONDS.toSeconds(time)));
    }

    /**
     * Returns a sentence about one step of a run in lock-step, counted from 1.
     *
     * @param steps the lines of the steps that have applied
     */
    public static String inStep(List<String> steps, long step) {
        return sentence(FaultSteps.in(steps), TimeUnit.SECONDS.toNanos(step) + 1, TimeFormat.STEPS);
    }

    private static String sentence(List<FaultSpan> faults, long time, TimeFormat times) {
        List<FaultSpan> begun =
                faults.stream().filter(span -> span.from() <= time).toList();
        List<String> active = begun.stream()
                .filter(span -> span.to() >= time)
                .map(FaultSpan::name)
                .distinct()
                .toList();
        String when = " at the violation (" + times.moment(time) + ")";
        if (active.isEmpty()) {
            // Lock-step holds every message until a step delivers it.
            return (times == TimeFormat.STEPS ? "Apart from delays, no fault" : "No recorded fault") + " was active"
                    + when
                    + begun.stream()
                            .max(Comparator.comparingLong(FaultSpan::to).thenComparingLong(FaultSpan::from))
                            .map(last -> ". The last one, " + last.name() + ", ended " + times.when(last.to()) + ".")
                            .orElse(", and none came before it.");
        }
        return "Active" + when + ": "
                + active.stream().limit(MAX_NAMED).collect(Collectors.joining(", "))
                + (active.size() > MAX_NAMED ? " and " + (active.size() - MAX_NAMED) + " more." : ".");
    }

    /** Returns the faults on the nodes and the application. */
    private static List<FaultSpan> spans(RunRecord run) {
        return Stream.concat(
                        run.faults().stream()
                                .filter(fault -> fault.begun() != null)
                                .map(fault -> new FaultSpan(
                                        "\"" + fault.name() + "\"" + (fault.verified() ? "" : " (not verified)"),
                                        fault.from(),
                                        fault.endOr(FaultSpan.UNHEALED))),
                        ApplicationEvents.of(run).faults().stream()
                                .map(fault -> new FaultSpan(
                                        "\"" + fault.text() + "\" on " + fault.instance(),
                                        fault.timeNanos(),
                                        fault.end())))
                .toList();
    }
}
