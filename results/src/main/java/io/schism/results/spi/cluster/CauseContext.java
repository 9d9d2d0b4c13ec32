package io.schism.results.spi.cluster;

import io.schism.base.spi.text.TimeFormat;
import io.schism.checkers.Evidence;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.results.spi.run.Cause;
import io.schism.results.spi.run.RecordedCall;
import io.schism.results.spi.run.RunRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The data about a run and one violation that the {@link Cause} rules query. */
public record CauseContext(RunRecord run, Roles roles, ViolationCalls violation) {
    /** Returns the context of a violation; empty if its evidence has no calls. */
    public static Optional<CauseContext> of(RunRecord run, Evidence evidence) {
        long end = run.history().operations().stream()
                .mapToLong(Operation::time)
                .max()
                .orElse(0);
        return ViolationCalls.of(evidence, run).map(calls -> new CauseContext(run, Roles.of(run, end), calls));
    }

    /** Returns a system setting, or an empty string if it is not set. */
    public String setting(String name) {
        return run.info().versions().getOrDefault(name, "");
    }

    public Stream<RecordedCall> calls(String f) {
        return RecordedCall.of(run.history()).stream()
                .filter(call -> call.invocation().f().equals(f));
    }

    /** Returns the verified faults that were active at the given time, ordered by start time. */
    public Stream<FaultPeriod> activeFaults(long time) {
        return run.faults().stream()
                .filter(fault -> fault.verified() && fault.overlaps(time, time))
                .sorted(Comparator.comparingLong(FaultPeriod::start));
    }

    public String nodeOf(RecordedCall call) {
        return run.info().nodeOf(call.invocation());
    }

    /** Returns {@code 4.1 s} or {@code step 4}. */
    public String moment(long nanos) {
        return run.info().inLockStep()
                ? TimeFormat.STEPS.moment(nanos)
                : String.format(Locale.ROOT, "%.1f s", nanos / 1e9);
    }

    /** Returns {@code at 4.1 s} or {@code in step 4}. */
    public String when(long nanos) {
        return run.info().inLockStep() ? TimeFormat.STEPS.when(nanos) : "at " + moment(nanos);
    }

    public static String joinNames(List<String> names) {
        List<String> all = new ArrayList<>(names);
        String last = all.removeLast();
        return all.isEmpty() ? last : String.join(", ", all) + " and " + last;
    }
}
