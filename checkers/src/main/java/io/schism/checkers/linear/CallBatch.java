package io.schism.checkers.linear;

import io.schism.checkers.internal.model.RegisterAction;
import io.schism.checkers.linear.Frontier.Call;
import io.schism.checkers.model.Action;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The calls on all keys that wait to be searched, in reusable columns. The calls on one key form a linked list. Waiting
 * as objects, they would survive garbage collections, and the heap would grow with the history.
 *
 * <p>Several threads may read a batch while none modifies it.
 */
final class CallBatch {
    /** The end of a list. */
    static final int NONE = -1;

    // The columns of a row in numbers.
    private static final int INVOKED = 0;
    private static final int RETURNED = 1;
    private static final int INDEX = 2;
    private static final int PREVIOUS = 3;
    private static final int COLUMNS = 4;

    private static final int INITIAL_ROWS = 16;
    private static final int RECENT_ACTIONS = 256;
    private static final int CHARACTERS_PER_WEIGHT = 64;
    private static final int LOOKAHEAD_WEIGHT = 127;

    /** A direct-mapped cache. Register histories repeat a few actions, whose calls then share one object. */
    private final @Nullable Action[] recent = new @Nullable Action[RECENT_ACTIONS];

    private @Nullable Action[] actions = new @Nullable Action[INITIAL_ROWS];
    private long[] numbers = new long[INITIAL_ROWS * COLUMNS];
    private int size;
    private long extraWeight;

    /**
     * Appends a {@link Call} to a list, and returns its row.
     *
     * @param previous the last row of the list, or {@link #NONE} to start a list
     */
    int add(int previous, Action action, long invoked, long returned, long index) {
        if (size == actions.length) {
            numbers = Arrays.copyOf(numbers, 2 * size * COLUMNS);
            actions = Arrays.copyOf(actions, 2 * size);
        }
        actions[size] = action instanceof RegisterAction ? interned(action) : action;
        extraWeight += extraWeight(action);
        int offset = size * COLUMNS;
        numbers[offset + INVOKED] = invoked;
        numbers[offset + RETURNED] = returned;
        numbers[offset + INDEX] = index;
        numbers[offset + PREVIOUS] = previous;
        return size++;
    }

    /**
     * Returns the weight of the actions beyond one for each call. The batch must stay short if it holds objects that
     * are large or whose search makes much garbage, or they would survive the collections of that garbage.
     */
    long extraWeight() {
        return extraWeight;
    }

    private static int extraWeight(Action action) {
        if (action instanceof RegisterAction.Read read && read.value() instanceof String text) {
            return text.length() / CHARACTERS_PER_WEIGHT;
        }
        return Lookahead.isNeededFor(action) ? LOOKAHEAD_WEIGHT : 0;
    }

    private Action interned(Action action) {
        int slot = action.hashCode() & (RECENT_ACTIONS - 1);
        Action known = recent[slot];
        if (known != null && known.equals(action)) {
            return known;
        }
        recent[slot] = action;
        return action;
    }

    /** Returns the {@code length} calls of the list that ends with the given row, in the order they were added. */
    Call[] list(int last, int length) {
        Call[] calls = new Call[length];
        int row = last;
        for (int i = length - 1; i >= 0; i--) {
            int offset = row * COLUMNS;
            calls[i] = new Call(
                    Objects.requireNonNull(actions[row]),
                    numbers[offset + INVOKED],
                    numbers[offset + RETURNED],
                    numbers[offset + INDEX]);
            row = (int) numbers[offset + PREVIOUS];
        }
        return calls;
    }

    void clear() {
        Arrays.fill(actions, 0, size, null);
        size = 0;
        extraWeight = 0;
    }
}
