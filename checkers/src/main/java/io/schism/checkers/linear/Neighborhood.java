package io.schism.checkers.linear;

import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.PendingInvocations;
import io.schism.checkers.model.Action;
import io.schism.checkers.model.Action.Effect;
import io.schism.checkers.model.Model;
import io.schism.checkers.model.NotInModelException;
import io.schism.checkers.model.NullRead;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Selects the few operations of a long key that explain an illegal call, in one pass and bounded memory: the calls
 * around it, and those distant ones that could contradict a {@link ViolationReason}. So a reason that is true of the
 * selection is true of the whole key. Not for queues and sets, whose reasons count calls. Not thread-safe.
 */
final class Neighborhood implements Consumer<Operation> {
    /** The number of calls that are kept on each side of the illegal one. */
    private static final int RADIUS = 1_000;

    /** Two of a kind tell "the only one" from "one of several". */
    private static final int KEPT_OF_A_KIND = 2;

    /**
     * A call and the positions of its operations.
     *
     * @param last the completion, or the invocation if there is none
     */
    private record Recorded(Operation invocation, long invoked, Operation last, long returned, Action action) {
        boolean ok() {
            return last.type() == Operation.Type.OK || last.failedPrecondition();
        }
    }

    /** The distant calls that concern one value which the illegal call observed. */
    private static final class Observed {
        final Object token;
        final Deque<Recorded> writes = new ArrayDeque<>();
        final Deque<Recorded> indeterminateWrites = new ArrayDeque<>();
        final Deque<Recorded> failedWrites = new ArrayDeque<>();

        @Nullable Recorded firstObserver;

        @Nullable Recorded lastOverwrite;

        @Nullable Recorded lastOtherRead;

        @Nullable Recorded nextWrite;

        Observed(Object token) {
            this.token = token;
        }

        void before(Recorded call) {
            Action action = call.action;
            if (action.offers().contains(token)) {
                keepLast(call.ok() ? writes : indeterminateWrites, call);
            } else if (firstObserver == null && !indeterminateWrites.isEmpty() && observes(call)) {
                firstObserver = call;
            }
            if (call.ok() && action.rulesOut(token)) {
                if (action.effect() == Effect.READS) {
                    lastOtherRead = call;
                } else {
                    lastOverwrite = call;
                }
            }
        }

        private boolean observes(Recorded call) {
            List<Object> needs = call.action.needs();
            return call.ok() && needs != null && needs.contains(token);
        }

        void after(Recorded call) {
            if ((nextWrite == null || call.invoked < nextWrite.invoked)
                    && call.action.offers().contains(token)) {
                nextWrite = call;
            }
        }

        Stream<Recorded> calls() {
            return Stream.concat(
                    Stream.of(writes, indeterminateWrites, failedWrites).flatMap(Deque::stream),
                    Stream.of(firstObserver, lastOverwrite, lastOtherRead, nextWrite)
                            .filter(Objects::nonNull));
        }
    }

    private final Model model;
    private final NullRead nullRead;
    private final long failingIndex;
    private final @Nullable Object failingState;
    private final List<Observed> observed;
    private final PendingInvocations open = new PendingInvocations();
    private final Deque<Recorded> recent = new ArrayDeque<>();
    private final List<Recorded> following = new ArrayList<>();
    private final Map<String, Recorded> lastOnNode = new HashMap<>();

    /** The last reads of each origin, as long as all later calls return what the illegal one did. */
    private final Map<String, Recorded> finalReads = new HashMap<>();

    private @Nullable Recorded firstChange;
    private @Nullable Recorded deriving;
    private @Nullable Recorded subtracting;
    private long failingPosition = Long.MAX_VALUE;
    private long callsBefore;

    /** Creates a selection around the call that completes at the index, and has this action. */
    Neighborhood(Model model, NullRead nullRead, long failingIndex, Action failing) {
        this.model = model;
        this.nullRead = nullRead;
        this.failingIndex = failingIndex;
        this.failingState = failing.resultingState();
        this.observed = Objects.requireNonNullElse(failing.needs(), List.of()).stream()
                .limit(ReasonFinder.MAX_SUSPECTS)
                .map(Observed::new)
                .toList();
    }

    /** Consumes the next operation on the key. Each completion must follow its invocation. */
    @Override
    public void accept(Operation operation) {
        Operation invocation = open.pair(operation);
        if (operation.type() != Operation.Type.INVOKE) {
            add(invocation, open.pairedPosition(), operation, open.position());
        }
    }

    private void add(Operation invocation, long invoked, Operation last, long returned) {
        boolean failed = last.type() == Operation.Type.FAIL && !last.failedPrecondition();
        boolean ok = last.type() == Operation.Type.OK || last.failedPrecondition();
        if (last.type() == Operation.Type.FAIL && !observed.isEmpty()) {
            Action attempt = action(invocation, null);
            for (Observed value : observed) {
                if (attempt != null && attempt.offers().contains(value.token)) {
                    keepLast(value.failedWrites, new Recorded(invocation, invoked, last, returned, attempt));
                }
            }
        }
        Action action = failed ? null : action(invocation, ok ? last : null);
        if (action == null) {
            return;
        }
        Recorded call = new Recorded(invocation, invoked, last, returned, action);
        deriving = ReasonFinder.derivesValues(action) ? call : deriving;
        subtracting = GrowthReasons.subtracts(action) ? call : subtracting;
        if (ok && last.node() != null) {
            lastOnNode.put(last.node(), call);
        }
        callsBefore += invoked < failingPosition ? 1 : 0;
        if (failingPosition == Long.MAX_VALUE) {
            addEarlier(call);
            failingPosition = last.index() == failingIndex ? returned : failingPosition;
        } else if (invoked < failingPosition || following.size() < RADIUS) {
            following.add(call);
        } else {
            addLater(call);
        }
    }

    private @Nullable Action action(Operation invocation, @Nullable Operation completion) {
        try {
            return Calls.toAction(invocation, completion, model, nullRead);
        } catch (NotInModelException e) {
            return null; // The call failed or follows the violation, so the model need not support it.
        }
    }

    private void addEarlier(Recorded call) {
        recent.add(call);
        if (recent.size() > RADIUS) {
            Recorded distant = recent.remove();
            for (Observed value : observed) {
                value.before(distant);
            }
        }
    }

    private void addLater(Recorded call) {
        for (Observed value : observed) {
            value.after(call);
        }
        if (firstChange != null || !call.ok()) {
            return;
        }
        if (failingState != null
                && call.action.effect() == Effect.READS
                && !call.action.after(failingState).isEmpty()) {
            finalReads.put(call.last.origin(), call);
        } else {
            firstChange = call;
        }
    }

    private static void keepLast(Deque<Recorded> calls, Recorded call) {
        calls.add(call);
        if (calls.size() > KEPT_OF_A_KIND) {
            calls.remove();
        }
    }

    /** Ends the pass, and returns the selected operations. Call once. */
    History finish() {
        open.pending().forEach(call -> add(call.invocation(), call.position(), call.invocation(), call.position()));
        NavigableMap<Long, Operation> selected = new TreeMap<>();
        Stream.of(
                        recent.stream(),
                        following.stream(),
                        observed.stream().flatMap(Observed::calls),
                        lastOnNode.values().stream(),
                        finalReads.values().stream(),
                        Stream.ofNullable(firstChange),
                        Stream.ofNullable(deriving),
                        Stream.ofNullable(subtracting))
                .flatMap(calls -> calls)
                .forEach(call -> {
                    selected.put(call.invoked, call.invocation);
                    selected.put(call.returned, call.last);
                });
        return History.of(selected.values());
    }

    /** Returns the number of calls on the whole key that were invoked before the illegal one returned. */
    long callsBefore() {
        return callsBefore;
    }
}
