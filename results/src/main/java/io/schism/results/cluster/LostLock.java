package io.schism.results.cluster;

import io.schism.checkers.history.Operation;
import io.schism.results.figures.RecordedCall;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Explains why two clients believed that they held the same lock. */
final class LostLock {
    private static final long SILENCE = 1_000_000_000;

    private final Facts facts;
    private final RecordedCall wrong;

    LostLock(Facts facts) {
        this.facts = facts;
        this.wrong = facts.contradiction().wrong();
    }

    /**
     * Detects that another client acquired the lock while its holder was stalled, or was busy and had not released it.
     */
    Optional<Cause> takenMeanwhile() {
        boolean two = facts.contradiction().title().equals("lock-held-twice");
        if (!two && !facts.contradiction().title().equals("stale-token-accepted")) {
            return Optional.empty();
        }
        List<RecordedCall> all = RecordedCall.of(facts.run().history());
        Optional<RecordedCall> first = two
                ? facts.contradiction().calls().stream()
                        .filter(LostLock::acquires)
                        .min(Comparator.comparingLong(Contradiction::end))
                : all.stream()
                        .filter(call -> acquires(call) && gaveTokenOf(call, wrong))
                        .findFirst();
        if (first.isEmpty()) {
            return Optional.empty();
        }
        long from = Contradiction.end(first.get());
        int holder = first.get().invocation().process();
        List<RecordedCall> own = all.stream()
                .filter(call -> call.invocation().process() == holder
                        && call.invocation().time() >= from)
                .toList();
        if (own.isEmpty()) {
            return Optional.empty();
        }
        long active = own.get(0).invocation().time();
        if (active - from >= SILENCE) {
            return takenBetween(all, holder, from, active)
                    .map(other -> new Cause(
                            "Process " + holder + " acquired the lock at " + Facts.at(from) + " and then stalled until "
                                    + Facts.at(active)
                                    + "; meanwhile, at " + Facts.at(Contradiction.end(other)) + ", process "
                                    + other.invocation().process() + " acquired it, and process " + holder
                                    + " continued as if it still held it.",
                            from));
        }
        return own.stream()
                .filter(call -> call.invocation().f().equals("release"))
                .findFirst()
                .filter(release -> release.outcome() == Operation.Type.FAIL)
                .flatMap(release -> takenBetween(
                                all, holder, from, release.invocation().time())
                        .map(other -> new Cause(
                                "Process " + holder + " acquired the lock at " + Facts.at(from)
                                        + ", but had lost it when it released it at "
                                        + Facts.at(release.invocation().time()) + "; process "
                                        + other.invocation().process()
                                        + " had acquired it at " + Facts.at(Contradiction.end(other)) + ".",
                                from)));
    }

    private static Optional<RecordedCall> takenBetween(List<RecordedCall> all, int holder, long from, long to) {
        return all.stream()
                .filter(call -> acquires(call) && call.invocation().process() != holder)
                .filter(call -> Contradiction.end(call) > from && Contradiction.end(call) < to)
                .findFirst();
    }

    /** Returns whether the acquisition issued the fencing token that the other call used. */
    private static boolean gaveTokenOf(RecordedCall acquired, RecordedCall use) {
        return acquired.invocation().process() == use.invocation().process()
                && use.completion() != null
                && use.completion().value() instanceof Map<?, ?> answer
                && Objects.equals(Objects.requireNonNull(acquired.completion()).value(), answer.get("token"));
    }

    private static boolean acquires(RecordedCall call) {
        return call.invocation().f().equals("acquire") && call.outcome() == Operation.Type.OK;
    }
}
