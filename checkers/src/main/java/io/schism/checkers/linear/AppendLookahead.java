package io.schism.checkers.linear;

import io.schism.checkers.internal.model.RegisterAction;
import io.schism.checkers.model.Action;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Prunes the linearizability search for registers whose value grows by appends until a write replaces it. Without
 * pruning, the search would track every order of the appends between two reads separately.
 *
 * <ol>
 *   <li>Each upcoming read must remain possible: either the current value is a prefix of the value it returns, or a
 *       write of such a prefix can still take effect before it returns. A configuration that meets neither condition is
 *       dropped immediately.
 *   <li>If the current value is not a prefix of any read that could still observe it, it must be overwritten and no
 *       longer matters. All such values collapse into the single state {@link #UNOBSERVED}, which appends do not
 *       change.
 * </ol>
 */
final class AppendLookahead {
    /** Represents any value that no read will observe. */
    static final Object UNOBSERVED = new Object() {
        @Override
        public String toString() {
            return "an unobserved value";
        }
    };

    /** The number of upcoming reads to examine. The first read almost always decides whether to prune. */
    private static final int READS_AHEAD = 4;

    private final Calls calls;
    private final int[] reads;
    private final int[] writes;
    private final int[] invokedReads;
    private int nextRead;
    private int nextInvoked;
    private int nextWrite;

    private AppendLookahead(Calls calls, int[] reads, int[] writes) {
        this.calls = calls;
        this.reads = reads;
        this.writes = writes;
        this.invokedReads = reads.clone();
        Arrays.sort(invokedReads); // Calls are numbered in invocation order.
    }

    /**
     * Returns a lookahead for the calls, or null if they include no append or anything other than reads, writes and
     * appends.
     */
    static @Nullable AppendLookahead of(Calls calls) {
        boolean appends = false;
        for (Action action : calls.actions()) {
            if (!(action instanceof RegisterAction)
                    || action instanceof RegisterAction.CompareAndSet
                    || action instanceof RegisterAction.Mismatch) {
                return null;
            }
            appends |= action instanceof RegisterAction.Append;
        }
        if (!appends) {
            return null;
        }
        int[] reads = IntStream.range(0, calls.size())
                .filter(call -> calls.actionOf(call) instanceof RegisterAction.Read)
                .boxed()
                .sorted(Comparator.comparingInt(calls::returned))
                .mapToInt(call -> call)
                .toArray();
        int[] writes = IntStream.range(0, calls.size())
                .filter(call -> calls.actionOf(call) instanceof RegisterAction.Write)
                .toArray();
        return new AppendLookahead(calls, reads, writes);
    }

    /** Moves the lookahead window forward to the completion at the given history index. */
    void advance(int index) {
        while (nextRead < reads.length && calls.returned(reads[nextRead]) < index) {
            nextRead++;
        }
        while (nextInvoked < invokedReads.length && calls.invoked(invokedReads[nextInvoked]) < index) {
            nextInvoked++;
        }
        while (nextWrite < writes.length && calls.invoked(writes[nextWrite]) < index) {
            nextWrite++;
        }
    }

    /** Returns the i-th upcoming read in completion order, or -1 if there is none within the lookahead window. */
    int read(int i) {
        return i < READS_AHEAD && nextRead + i < reads.length ? reads[nextRead + i] : -1;
    }

    /** Returns the history index of the last completion in the lookahead window. */
    int horizon() {
        int last = Math.min(nextRead + READS_AHEAD, reads.length) - 1;
        return last < nextRead ? Calls.NEVER - 1 : calls.returned(reads[last]);
    }

    /** Returns whether a write that has not been invoked yet can supply a prefix of the read's value. */
    boolean hasPrefixFromLaterWrite(int read) {
        for (int i = nextWrite; i < writes.length && calls.invoked(writes[i]) < calls.returned(read); i++) {
            if (writesPrefixOf(calls.actionOf(writes[i]), read)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the written value is a prefix of the read's value. */
    boolean writesPrefixOf(Action write, int read) {
        return isPrefixOf(Optional.ofNullable(((RegisterAction.Write) write).value()), read);
    }

    /** Returns the i-th of the reads that have not been invoked yet, in invocation order, or -1 if there is none. */
    int laterRead(int i) {
        return nextInvoked + i < invokedReads.length ? invokedReads[nextInvoked + i] : -1;
    }

    /** Returns whether appends alone can turn the state into the read's value. */
    boolean isPrefixOf(Object state, int read) {
        if (state.equals(UNOBSERVED)) {
            return false;
        }
        Object readValue = ((RegisterAction.Read) calls.actionOf(read)).value();
        Object value = ((Optional<?>) state).orElse(null);
        if (value == null) {
            return readValue == null || readValue instanceof String;
        }
        if (value instanceof String prefix && readValue instanceof String text) {
            return text.startsWith(prefix);
        }
        return value.equals(readValue);
    }
}
