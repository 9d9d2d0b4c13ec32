package io.schism.checkers.linear;

import io.schism.checkers.history.Operation;
import io.schism.checkers.model.Action;
import io.schism.checkers.model.Action.Effect;
import io.schism.checkers.spi.check.LossWitnesses;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Distinguishes a lost write from a stale read by the calls that follow the illegal one. Immutable. */
final class LostWriteFinder {
    private final IllegalCall illegal;
    private final Calls calls;
    private final int target;
    private final Action targetAction;
    private final CallFormatter formatter;

    LostWriteFinder(IllegalCall illegal) {
        this.illegal = illegal;
        this.calls = illegal.calls();
        this.target = illegal.target();
        this.targetAction = illegal.action();
        this.formatter = illegal.formatter();
    }

    /**
     * Explains an overwritten value as a lost write, if the history shows more than a stale read. No call may
     * observe the write from then on, and either a conditional write succeeds on the old value, or the key ends
     * with that value according to the {@link LossWitnesses}.
     *
     * @param stale the explanation without the calls that follow the failing one
     * @param write the call that replaced the old value, {@code token}
     */
    Optional<ViolationReason> find(ViolationReason stale, Object token, int write) {
        Action written = calls.actionOf(write);
        if (written.effect() == Effect.READS || written.resultingState() == null) {
            return Optional.empty();
        }
        int[] later = IntStream.range(0, calls.size())
                .filter(call -> calls.ok(call) && calls.returned(call) > calls.invoked(target))
                .toArray();
        int rewritten = firstOffer(List.of(token));
        int restored = firstOffer(written.offers());
        if (IntStream.of(later).anyMatch(call -> calls.returned(call) < restored && observes(call, written.offers()))) {
            return Optional.empty();
        }
        int[] witnesses = IntStream.of(later)
                .filter(call -> calls.invoked(call) > calls.returned(write) && calls.returned(call) < rewritten)
                .filter(call -> observes(call, List.of(token)))
                .toArray();
        if (targetAction.effect() != Effect.READS) {
            return Optional.of(stale.asLostWrite("", List.of()));
        }
        for (int call : witnesses) {
            if (calls.actionOf(call).effect() != Effect.READS) {
                int update = calls.invoked(call);
                return Optional.of(stale.asLostWrite(
                        "; " + formatter.call(update) + " then succeeded on the old value", List.of(update)));
            }
        }
        return endsWith(later, witnesses)
                .map(last -> stale.asLostWrite("; every later read returned the old value too", last));
    }

    /** Returns the last read of each node or process, if these reads show that the key ends with the old value. */
    private Optional<List<Integer>> endsWith(int[] later, int[] reads) {
        Object state = targetAction.resultingState();
        if (state == null
                || IntStream.of(later)
                        .mapToObj(calls::actionOf)
                        .anyMatch(action -> action.effect() != Effect.READS
                                || action.after(state).isEmpty())) {
            return Optional.empty();
        }
        LossWitnesses witnesses = new LossWitnesses();
        IntStream.range(0, calls.size())
                .filter(calls::ok)
                .forEach(call -> witnesses.served(illegal.history().get(calls.returned(call))));
        Map<String, Integer> last = new TreeMap<>();
        for (int read : reads) {
            Operation completion = illegal.history().get(calls.returned(read));
            witnesses.lacks(completion);
            last.put(completion.origin(), calls.invoked(read));
        }
        return witnesses.showLoss()
                ? Optional.of(last.values().stream()
                        .limit(ViolationReason.MAX_DECIDING_CALLS)
                        .toList())
                : Optional.empty();
    }

    private boolean observes(int call, List<Object> tokens) {
        List<Object> needs = calls.actionOf(call).needs();
        return needs != null && !Collections.disjoint(needs, tokens);
    }

    /** Returns the history index at which a later call is first invoked to write one of these values. */
    private int firstOffer(List<Object> tokens) {
        return IntStream.range(0, calls.size())
                .filter(call -> calls.invoked(call) > calls.invoked(target))
                .filter(call -> !Collections.disjoint(calls.actionOf(call).offers(), tokens))
                .map(calls::invoked)
                .min()
                .orElse(Calls.NEVER);
    }
}
