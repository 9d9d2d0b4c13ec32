package io.schism.checkers.linear;

import io.schism.checkers.internal.model.RegisterAction;
import io.schism.checkers.model.Action;
import io.schism.checkers.model.Action.Effect;
import io.schism.checkers.spi.check.BudgetMeter;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Looks for a short window of calls that is not linearizable, whatever the state before it. Proves only that calls are
 * invalid, and the violation need not be their first. Not thread-safe.
 *
 * <p>A window starts at an <em>anchor</em>: an {@code ok} call that {@linkplain Action#resultingState determines the
 * state}. The anchor is replaced by a write of that state, and the calls that returned before it are omitted. Of the
 * calls that overlap it, reads are omitted, and calls that depend on the state become optional. Every earlier
 * indeterminate call stays available.
 *
 * <p>A linearization of all calls yields one of the window. Before the anchor, skip the optional and indeterminate
 * calls; only overwrites remain, which are legal in every state. From the anchor on, the states are the original ones.
 */
final class Refutation {
    /** The number of calls after the anchor in each pass over the history. */
    private static final int[] WINDOW_LENGTHS = {2, 16, 128};

    /** The maximum distance, in calls, between a suspect and its anchor. */
    private static final int MAX_DISTANCE = 256;

    // In the units of Search.effort.
    private static final long SETUP_EFFORT_PER_CALL = 50;
    private static final long SEARCH_EFFORT_PER_CALL = 10_000;
    private static final long EFFORT_PER_SUSPECT_WINDOW = 1_000_000;

    private final Calls calls;
    private final BudgetMeter meter;

    /** The calls that are known to have returned before the next anchor of the current pass. */
    private final BitSet past = new BitSet();

    private int pass;
    private int nextAnchor;
    private long effort;

    Refutation(Calls calls, BudgetMeter meter) {
        this.calls = calls;
        this.meter = meter;
    }

    /**
     * Tries increasingly long windows that end with a suspect call. Returns the violation, or null if there is none.
     *
     * @param firstAnchor the first call for which no overlapping call is missing from the calls
     */
    @Nullable SearchResult endingWith(int suspect, int firstAnchor) {
        List<Indeterminacy> modes = Indeterminacy.canReuse(calls)
                ? List.of(Indeterminacy.REUSED, Indeterminacy.EXACT)
                : List.of(Indeterminacy.EXACT);
        int candidates = 0;
        for (int anchor = suspect - 1; anchor >= firstAnchor && candidates < MAX_DISTANCE; anchor--) {
            if (isAnchor(anchor)
                    && calls.returned(anchor) < calls.invoked(suspect)
                    && Integer.bitCount(++candidates) == 1) {
                for (Indeterminacy mode : modes) {
                    SearchResult violation =
                            search(anchor, calls.returned(suspect), new BitSet(), mode, EFFORT_PER_SUSPECT_WINDOW);
                    if (violation != null) {
                        return violation;
                    }
                }
            }
        }
        return null;
    }

    /**
     * Continues to slide windows over the calls, shortest first. Returns the violation, or null if there is none so
     * far.
     *
     * @param verified the history index before which all completions are known to be linearizable
     * @param maxEffort the total {@linkplain Search#effort effort} at which to pause
     */
    @Nullable SearchResult sweep(int verified, long maxEffort) {
        while (pass < WINDOW_LENGTHS.length && effort < maxEffort) {
            int length = WINDOW_LENGTHS[pass];
            int anchor = nextAnchor++;
            if (anchor >= calls.size()) {
                pass++;
                nextAnchor = 0;
                past.clear();
            } else if (isAnchor(anchor)) {
                nextAnchor += length / 4;
                int end = lastCompletion(anchor, length);
                SearchResult violation = end < verified
                        ? null
                        : search(anchor, end, past, Indeterminacy.EXACT, SEARCH_EFFORT_PER_CALL * length);
                if (violation != null) {
                    return violation;
                }
            }
        }
        return null;
    }

    private boolean isAnchor(int call) {
        return calls.ok(call) && calls.actionOf(call).resultingState() != null;
    }

    /** Returns the history index by which the first {@code ok} calls that follow the anchor have returned, or -1. */
    private int lastCompletion(int anchor, int count) {
        return IntStream.range(calls.invokedBefore(calls.returned(anchor)), calls.size())
                .filter(calls::ok)
                .limit(count)
                .map(calls::returned)
                .max()
                .orElse(-1);
    }

    private @Nullable SearchResult search(int anchor, int end, BitSet omitted, Indeterminacy mode, long maxEffort) {
        meter.checkTime();
        Object state = Objects.requireNonNull(calls.actionOf(anchor).resultingState());
        // The lookahead applies only if it knows every action.
        Action assign = calls.actionOf(anchor) instanceof RegisterAction
                ? new RegisterAction.Write(((Optional<?>) state).orElse(null))
                : new Assign(state);
        Calls window = window(anchor, assign, end, omitted);
        Search search = Search.start(UnobservedCalls.drop(window), state, mode, meter.share(1));
        SearchResult result = search.advance(end, maxEffort);
        effort += SETUP_EFFORT_PER_CALL * window.size() + search.effort();
        return result != null && result.isInvalid() ? search.tryToLocate(result) : null;
    }

    /** Builds a window, and adds the calls that returned before its anchor to {@code omitted}. */
    private Calls window(int anchor, Action assign, int end, BitSet omitted) {
        List<Action> actions = new ArrayList<>();
        IntStream.Builder invoked = IntStream.builder();
        IntStream.Builder returned = IntStream.builder();
        int count = calls.invokedBefore(end);
        for (int call = omitted.nextClearBit(0); call < count; call = omitted.nextClearBit(call + 1)) {
            Action action = call == anchor ? assign : calls.actionOf(call);
            boolean overlaps = calls.ok(call) && calls.invoked(call) < calls.returned(anchor);
            if (calls.returned(call) < calls.invoked(anchor)) {
                omitted.set(call);
            } else if (!overlaps || action.effect() != Effect.READS) {
                actions.add(overlaps && action.effect() == Effect.CHANGES ? new SkippableAction(action) : action);
                invoked.add(calls.invoked(call));
                returned.add(calls.returned(call));
            }
        }
        int[] numbers = IntStream.range(0, actions.size()).toArray();
        return new Calls(
                        actions,
                        numbers,
                        invoked.build().toArray(),
                        returned.build().toArray())
                .compacted();
    }

    /** Replaces the state. */
    private record Assign(Object value) implements Action {
        @Override
        public List<Object> after(Object state) {
            return List.of(value);
        }

        @Override
        public Effect effect() {
            return Effect.OVERWRITES;
        }

        @Override
        public List<Object> needs() {
            return List.of();
        }
    }
}
