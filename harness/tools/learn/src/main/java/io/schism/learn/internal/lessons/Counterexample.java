package io.schism.learn.internal.lessons;

import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.history.Operation;
import io.schism.learn.internal.lessons.Phrases.Phrase;
import io.schism.results.spi.run.RecordedCall;
import io.schism.results.spi.run.RunRecord;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/**
 * Describes a stale read of a run in real time as translatable phrases, and any other violation in the checker's words.
 */
final class Counterexample {
    private final RunRecord run;

    private Counterexample(RunRecord run) {
        this.run = run;
    }

    /** Describes the violation of an invalid run. */
    static List<Phrase> of(RunRecord run) {
        CheckResult result = Objects.requireNonNull(run.result());
        boolean nonlinearizable =
                result.allEvidence().anyMatch(evidence -> evidence.anomaly().equals(Anomaly.NONLINEARIZABLE));
        List<Phrase> timeline = nonlinearizable ? new Counterexample(run).staleRead() : List.of();
        return timeline.isEmpty() ? List.of(Phrase.of("saw.reason", result.reason())) : timeline;
    }

    /**
     * Describes a stale read: one that returned an older version than a write acknowledged before the read began.
     * Requires responses that include a version.
     */
    private List<Phrase> staleRead() {
        List<RecordedCall> versionedCalls = RecordedCall.of(run.history()).stream()
                .filter(call -> call.outcome() == Operation.Type.OK && version(call) >= 0)
                .toList();
        List<RecordedCall> writes = versionedCalls.stream()
                .filter(call -> !call.invocation().f().equals("read"))
                .toList();
        return versionedCalls.stream()
                .filter(call -> call.invocation().f().equals("read"))
                .flatMap(read -> writes.stream()
                        .filter(write -> isOlder(read, write))
                        .min(Comparator.comparingLong(RecordedCall::end))
                        .map(write -> List.of(
                                versionPhrase("saw.written", write.end(), write),
                                versionPhrase("saw.older", read.start(), read)))
                        .stream())
                // Prefer a read of a written version. Version 0 (never written) is a less instructive example.
                .min(Comparator.comparing(
                        timeline -> timeline.get(1).arguments().get(4).equals(0L)))
                .orElse(List.of());
    }

    /** Returns whether the read began after the write was acknowledged, yet returned an older version. */
    private static boolean isOlder(RecordedCall read, RecordedCall write) {
        return Objects.equals(write.invocation().key(), read.invocation().key())
                && write.end() < read.start()
                && version(write) > version(read);
    }

    private Phrase versionPhrase(String key, long time, RecordedCall call) {
        Object note = Objects.requireNonNull(call.invocation().key());
        return Phrase.of(key, at(time), client(call), note, node(call), version(call));
    }

    /** Returns the version in the call's response, or -1 if there is none. */
    static long version(RecordedCall call) {
        return call.completion() != null
                        && call.completion().value() instanceof List<?> pair
                        && pair.size() == 2
                        && pair.get(0) instanceof Long version
                ? version
                : -1;
    }

    private static int client(RecordedCall call) {
        return call.invocation().process();
    }

    private String node(RecordedCall call) {
        return run.info().nodeOf(call.invocation().process());
    }

    static EventTime at(long nanos) {
        return new EventTime(nanos);
    }

    /** A phrase argument that holds the time of an event, in nanoseconds since the start of the run. */
    record EventTime(long nanos) {
        @Override
        public String toString() {
            return String.format(Locale.ROOT, "%5.1f s", nanos / 1e9);
        }
    }
}
