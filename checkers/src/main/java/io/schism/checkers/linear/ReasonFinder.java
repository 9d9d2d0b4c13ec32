package io.schism.checkers.linear;

import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.internal.model.BagAction;
import io.schism.checkers.internal.model.LockAction;
import io.schism.checkers.internal.model.QueueAction;
import io.schism.checkers.internal.model.SetAction;
import io.schism.checkers.model.Action;
import io.schism.checkers.model.Action.Effect;
import io.schism.checkers.model.Call;
import io.schism.checkers.model.NotInModelException;
import io.schism.checkers.model.NullRead;
import io.schism.checkers.spi.check.BudgetMeter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the {@link ViolationReason} of an illegal call, in a bounded number of passes over the calls. Not thread-safe.
 */
final class ReasonFinder {
    /** The number of observed values to examine. Each takes a few passes. */
    static final int MAX_SUSPECTS = 16;

    private static final int MAX_WRITER_DISTANCE = 2_000;
    private static final Pattern WORD = Pattern.compile("[\\p{L}\\p{N}_-]+");

    private final IllegalCall illegal;
    private final Calls calls;
    private final int target;
    private final Action targetAction;
    private final CallFormatter formatter;
    private final BudgetMeter meter;

    ReasonFinder(IllegalCall illegal, BudgetMeter meter) {
        this.illegal = illegal;
        this.calls = illegal.calls();
        this.target = illegal.target();
        this.targetAction = illegal.action();
        this.formatter = illegal.formatter();
        this.meter = meter;
    }

    /** Returns the reason, whose message is null if there is no simple one. */
    ViolationReason find() {
        ViolationReason reason = fromValues();
        return reason.message() != null ? reason : Objects.requireNonNullElse(GrowthReasons.find(illegal), reason);
    }

    private ViolationReason fromValues() {
        ViolationReason best = ViolationReason.unexplained(List.of());
        if (targetAction.impossibleReason() != null) {
            return best;
        }
        List<Object> needs = targetAction.needs();
        if (needs == null
                || targetAction instanceof LockAction
                || calls.actions().stream().anyMatch(ReasonFinder::derivesValues)) {
            return ViolationReason.unexplained(likelyWriter());
        }
        ElementReasons elements = new ElementReasons(illegal);
        boolean set = targetAction instanceof SetAction;
        List<Object> suspects = set && needs.size() > MAX_SUSPECTS ? elements.unexpectedElements(needs, meter) : needs;
        for (Object token : suspects.subList(0, Math.min(MAX_SUSPECTS, suspects.size()))) {
            meter.checkTime();
            if (targetAction.offers().contains(token)) {
                continue; // The call may have observed its own write.
            }
            ViolationReason reason = neverWritten(token);
            if (reason == null) {
                reason = targetAction instanceof QueueAction || targetAction instanceof BagAction
                        ? elements.dequeued(token)
                        : overwritten(token);
            }
            if (reason.message() != null) {
                return reason;
            }
            best = reason.deciding().size() > best.deciding().size() ? reason : best;
        }
        ViolationReason elementReason = set ? elements.missingElement() : elements.skippedElement();
        return elementReason == null ? best : elementReason;
    }

    /** Returns whether the action can produce values that no call wrote, as an append does. */
    static boolean derivesValues(Action action) {
        return action.effect() != Effect.READS && action.needs() == null;
    }

    /**
     * Returns the last write whose request has a word that the failing call returned, for a model that does not say
     * which call wrote what. A counterexample that keeps this write must also keep what replaced it.
     */
    private List<Integer> likelyWriter() {
        Set<String> returned = new HashSet<>(words(calls.returned(target)));
        words(calls.invoked(target)).forEach(returned::remove);
        int end = calls.invokedBefore(calls.returned(target));
        for (int call = end - 1; call >= Math.max(0, end - MAX_WRITER_DISTANCE); call--) {
            if (call != target
                    && calls.actionOf(call).effect() != Effect.READS
                    && !Collections.disjoint(returned, words(calls.invoked(call)))) {
                return List.of(calls.invoked(call));
            }
        }
        return List.of();
    }

    private List<String> words(int index) {
        return WORD.matcher(Objects.toString(illegal.history().get(index).value(), ""))
                .results()
                .map(MatchResult::group)
                .toList();
    }

    /**
     * Explains an observed value that no successful or pending call had written when the failing call returned.
     * Returns null if the value may have been written by then.
     */
    private @Nullable ViolationReason neverWritten(Object token) {
        int[] offers = illegal.otherCalls(call -> calls.actionOf(call).offers().contains(token));
        if (targetAction.has(illegal.initial(), token) || IntStream.of(offers).anyMatch(illegal::mayFollow)) {
            return null;
        }
        String value = CallFormatter.token(token);
        boolean reads = targetAction.effect() == Effect.READS;
        if (offers.length > 0) {
            int first = calls.invoked(offers[0]);
            return new ViolationReason(
                    reads ? "Future read" : ViolationReason.NOT_LINEARIZABLE,
                    value + " had not been " + formatter.written(targetAction)
                            + " yet; the first operation to do so, " + formatter.call(first)
                            + ", was invoked later",
                    List.of(),
                    List.of(first),
                    History.NONE);
        }
        String never = value + " was never " + formatter.written(targetAction);
        List<Integer> failed = failed(token);
        if (!failed.isEmpty()) {
            int last = failed.getLast();
            return new ViolationReason(
                    reads ? "Aborted read" : ViolationReason.NOT_LINEARIZABLE,
                    never + ": " + formatter.call(last) + " failed"
                            + (failed.size() == 1 ? "" : ", as did every other attempt"),
                    List.of(),
                    List.of(last),
                    History.NONE);
        }
        return ViolationReason.of(ViolationReason.NOT_LINEARIZABLE, never);
    }

    /** Returns the history indexes of failed invocations that would have written the value {@code token}. */
    private List<Integer> failed(Object token) {
        List<Integer> failed = new ArrayList<>();
        History history = illegal.history();
        for (int index = 0; index < history.size(); index++) {
            Operation invocation = history.get(index);
            int pair = history.pairOf(index);
            if (invocation.type() == Operation.Type.INVOKE
                    && invocation.ofClient()
                    && pair != History.NONE
                    && history.get(pair).type() == Operation.Type.FAIL
                    && Objects.equals(invocation.key(), illegal.key())
                    && offers(invocation, token)) {
                failed.add(index);
            }
        }
        return failed;
    }

    private boolean offers(Operation invocation, Object token) {
        try {
            Action action = illegal.model()
                    .toAction(new Call(
                            invocation.process(), invocation.f(), invocation.value(), null, false, NullRead.UNSET));
            return action != null && action.offers().contains(token);
        } catch (NotInModelException e) {
            return false; // Failed calls have no effect, so the model need not support them.
        }
    }

    /**
     * Explains an observed value that was overwritten after its last write and before the failing call was invoked.
     * If the value has only one write, that write was applied no later than the first call that observed the value,
     * even if the write is indeterminate.
     */
    private ViolationReason overwritten(Object token) {
        int[] offers = illegal.otherCalls(
                call -> illegal.mayFollow(call) && calls.actionOf(call).offers().contains(token));
        int[] others = illegal.otherCalls(call -> calls.returned(call) < calls.invoked(target)
                && calls.actionOf(call).rulesOut(token));
        if (others.length == 0) {
            return ViolationReason.unexplained(illegal.last(offers));
        }
        int observer = offers.length == 1 && !targetAction.has(illegal.initial(), token)
                ? firstObserver(token, offers[0])
                : -1;
        int end = IntStream.of(offers)
                .map(call -> observer >= 0 ? calls.returned(observer) : calls.returned(call))
                .max()
                .orElse(-1);
        // Prefer the last write that replaced the value, and fall back to a read of a different value.
        int other = -1;
        for (int call : others) {
            boolean writes = calls.actionOf(call).effect() != Effect.READS;
            boolean wrote = other >= 0 && calls.actionOf(other).effect() != Effect.READS;
            if (calls.invoked(call) > end && (writes || !wrote)) {
                other = call;
            }
        }
        if (other < 0) {
            int latest = others[others.length - 1];
            List<Integer> deciding = new ArrayList<>(illegal.last(IntStream.of(offers)
                    .filter(call -> calls.returned(call) > calls.invoked(latest))
                    .toArray()));
            deciding.add(calls.invoked(latest));
            return ViolationReason.unexplained(deciding);
        }
        List<Integer> deciding = new ArrayList<>(List.of(calls.invoked(other)));
        String message = formatter.completed(calls.invoked(other)) + ", and no operation "
                + formatter.wrote(targetAction) + " " + CallFormatter.token(token) + " in between";
        if (offers.length > 0) {
            deciding.add(calls.invoked(offers[offers.length - 1]));
        }
        if (observer >= 0) {
            deciding.add(calls.invoked(observer));
            message += "; " + formatter.call(calls.invoked(offers[0])) + " had been applied earlier, because "
                    + formatter.call(calls.invoked(observer)) + " observed it";
        }
        String anomaly =
                targetAction.effect() == Effect.READS ? ViolationReason.STALE_READ : ViolationReason.NOT_LINEARIZABLE;
        ViolationReason reason = new ViolationReason(anomaly, message, deciding, List.of(), calls.invoked(other));
        return new LostWriteFinder(illegal).find(reason, token, other).orElse(reason);
    }

    /**
     * Returns the earliest completed call that observed the value {@code token}, or -1 if no such call completed
     * before the value's writer, {@code offer}, did.
     */
    private int firstObserver(Object token, int offer) {
        int first = -1;
        for (int call : illegal.otherCalls(other -> other != offer && calls.ok(other))) {
            Action action = calls.actionOf(call);
            List<Object> needs = action.needs();
            boolean saw =
                    needs != null && needs.contains(token) && !action.offers().contains(token);
            if (saw && calls.returned(call) < (first < 0 ? calls.returned(offer) : calls.returned(first))) {
                first = call;
            }
        }
        return first;
    }
}
