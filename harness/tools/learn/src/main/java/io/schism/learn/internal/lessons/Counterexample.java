package io.schism.learn.internal.lessons;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.Operation;
import io.schism.learn.internal.lessons.Phrases.Phrase;
import io.schism.results.RecordedCall;
import io.schism.results.RunRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Describes a run's shortest counterexample as translatable phrases. */
final class Counterexample {
    private final RunRecord run;
    private final List<RecordedCall> calls;
    private final Evidence evidence;

    private Counterexample(RunRecord run, Evidence evidence) {
        this.run = run;
        this.evidence = evidence;
        this.calls = RecordedCall.of(evidence.operations(), run.history());
    }

    /**
     * Describes the violation that takes the fewest phrases, or returns the checker's reason if no violation can be
     * described.
     */
    static List<Phrase> of(RunRecord run) {
        String reason = run.result() == null ? "" : run.result().reason();
        return parts(run.result())
                .filter(part -> part.verdict() == Verdict.INVALID)
                .flatMap(part -> part.evidence().stream())
                .map(evidence -> new Counterexample(run, evidence).describe())
                .filter(timeline -> !timeline.isEmpty())
                .min(Comparator.comparingInt(List::size))
                .orElse(List.of(Phrase.of("saw.reason", reason)));
    }

    private static Stream<CheckResult> parts(@Nullable CheckResult result) {
        return result == null ? Stream.empty() : result.parts().isEmpty() ? Stream.of(result) : result.parts().stream();
    }

    private List<Phrase> describe() {
        return switch (evidence.anomaly().id()) {
            case "stale", "lost" -> missingElement(evidence.subject().element().orElseThrow());
            case "nonlinearizable" -> calls.stream().anyMatch(call -> version(call) >= 0) ? staleRead() : staleValue();
            case "duplicate-elements" -> duplicateAppend();
            case "wrong-total" -> wrongTotal();
            case "lock-held-twice" -> lockHeldTwice();
            case "stale-token-accepted" -> staleToken();
            default -> List.of();
        };
    }

    /** Describes an acknowledged add and a later read that lacks the element. */
    private List<Phrase> missingElement(Object element) {
        Optional<RecordedCall> acknowledgedAdd = calls.stream()
                .filter(call -> call.invocation().f().equals("add") && call.outcome() == Operation.Type.OK)
                .findFirst();
        Optional<RecordedCall> read = acknowledgedAdd.flatMap(add -> calls.stream()
                .filter(call -> call.invocation().f().equals("read") && call.outcome() == Operation.Type.OK)
                .filter(call -> call.start() > add.end())
                .filter(call -> Objects.requireNonNull(call.completion()).value() instanceof Collection<?> elements
                        && !elements.contains(element))
                .findFirst());
        if (read.isEmpty()) {
            return List.of();
        }
        return List.of(
                Phrase.of(
                        "saw.added",
                        at(acknowledgedAdd.get().end()),
                        client(acknowledgedAdd.get()),
                        element,
                        node(acknowledgedAdd.get())),
                Phrase.of("saw.missing", at(read.get().start()), client(read.get()), element, node(read.get())));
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

    /** Describes a read of a plain register that missed a write which was acknowledged before the read began. */
    private List<Phrase> staleValue() {
        long failing = evidence.completedAt().orElse(-1);
        return calls.stream()
                .filter(read -> read.invocation().f().equals("read") && read.end() == failing)
                .flatMap(read -> calls.stream()
                        .filter(write -> write.invocation().f().equals("write") && write.outcome() == Operation.Type.OK)
                        .filter(write -> write.end() < read.start())
                        .max(Comparator.comparingLong(RecordedCall::end))
                        .filter(write -> !write.describeResponse().equals(read.describeResponse()))
                        .map(write -> List.of(
                                Phrase.of("saw.wrote", at(write.end()), write.describeResponse(), node(write)),
                                Phrase.of("saw.read", at(read.start()), read.describeResponse(), node(read))))
                        .stream())
                .findFirst()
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
    private static long version(RecordedCall call) {
        return call.completion() != null
                        && call.completion().value() instanceof List<?> pair
                        && pair.size() == 2
                        && pair.get(0) instanceof Long version
                ? version
                : -1;
    }

    /** Describes an element that was appended once during a fault and later appears twice in its list. */
    private List<Phrase> duplicateAppend() {
        List<RecordedCall> all = RecordedCall.of(run.history());
        for (RecordedCall append : all) {
            long invokedAt = append.start();
            boolean duringFault = run.faults().stream()
                    .anyMatch(fault -> fault.begun() != null
                            && invokedAt > fault.begun()
                            && (fault.healed() == null || invokedAt < fault.healed()));
            for (Object step : duringFault ? steps(append.invocation().value()) : List.of()) {
                if (step instanceof List<?> parts && parts.size() == 3 && "append".equals(parts.get(0))) {
                    Optional<RecordedCall> read = all.stream()
                            .filter(call -> call.end() > invokedAt && hasTwice(call, parts.get(1), parts.get(2)))
                            .findFirst();
                    if (read.isPresent()) {
                        Object line = parts.get(2);
                        return List.of(
                                Phrase.of("saw.appended", at(invokedAt), client(append), line),
                                Phrase.of("saw.twice", at(read.get().end()), client(read.get()), line));
                    }
                }
            }
        }
        return List.of();
    }

    private static boolean hasTwice(RecordedCall call, Object key, Object element) {
        return call.outcome() == Operation.Type.OK
                && steps(Objects.requireNonNull(call.completion()).value()).stream()
                        .anyMatch(step -> step instanceof List<?> parts
                                && parts.size() == 3
                                && "r".equals(parts.get(0))
                                && key.equals(parts.get(1))
                                && parts.get(2) instanceof List<?> elements
                                && elements.indexOf(element) != elements.lastIndexOf(element));
    }

    private static List<?> steps(@Nullable Object transaction) {
        return transaction instanceof List<?> steps ? steps : List.of();
    }

    private List<Phrase> wrongTotal() {
        // The evidence holds the totals of two reads of all accounts. The first read precedes all transfers, so its
        // total is the correct one.
        if (!(evidence.details().get("totals") instanceof List<?> totals)) {
            return List.of();
        }
        return calls.stream()
                .max(Comparator.comparingLong(RecordedCall::end))
                .map(read ->
                        List.of(Phrase.of("saw.total", at(read.end()), client(read), totals.get(1), totals.get(0))))
                .orElse(List.of());
    }

    private List<Phrase> lockHeldTwice() {
        List<RecordedCall> acquisitions = calls.stream()
                .filter(call -> call.invocation().f().equals("acquire") && call.outcome() == Operation.Type.OK)
                .sorted(Comparator.comparingLong(RecordedCall::end))
                .toList();
        if (acquisitions.size() < 2) {
            return List.of();
        }
        return List.of(
                Phrase.of("saw.locked", at(acquisitions.get(0).end()), client(acquisitions.get(0))),
                Phrase.of(
                        "saw.locked-too",
                        at(acquisitions.get(1).end()),
                        client(acquisitions.get(1)),
                        client(acquisitions.get(0))));
    }

    private List<Phrase> staleToken() {
        List<Phrase> timeline = new ArrayList<>();
        for (RecordedCall call : calls) {
            if (call.completion() != null && call.completion().value() instanceof Map<?, ?> response) {
                timeline.add(Phrase.of(
                        timeline.isEmpty() ? "saw.used" : "saw.used-late",
                        at(call.end()),
                        client(call),
                        Objects.requireNonNull(response.get("token"))));
            }
        }
        return timeline.size() == 2 ? timeline : List.of();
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
