package io.schism.checkers.txn;

import static java.util.Objects.requireNonNull;

import io.schism.checkers.txn.CommitOrder.Point;
import io.schism.checkers.txn.TransactionTable.Codes;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What {@link AppendMonitor} retains of one list. An append is <em>unobserved</em> from its invocation,
 * <em>observed</em> once a read has returned it, and <em>settled</em> once every pending transaction was invoked after
 * that read. Only the value of a settled append is kept. Not thread-safe, and unusable once a method has returned
 * false.
 */
final class AppendKey {
    /** Bounds the time of an append, which walks past the earlier ones. */
    private static final int MAX_UNSETTLED = 10_000;

    /** The history index of the first operation on this key. */
    final long firstIndex;
    /** The history index of the latest invocation that appends to this key. */
    long lastAppendIndex;

    private final PackedLongs settled = new PackedLongs();
    private @Nullable PackedLongs failed;
    private long highestValue = Codes.NIL;

    /** A linked list of the observed appends in version order, then the unobserved ones in order of invocation. */
    private @Nullable Append head;

    private static final class Append {
        final long value;
        final Point writer;
        boolean observed;

        @Nullable Append next;

        Append(long value, Point writer) {
            this.value = value;
            this.writer = writer;
        }
    }

    AppendKey(long firstIndex) {
        this.firstIndex = firstIndex;
        this.lastAppendIndex = firstIndex;
    }

    /** Adds an invoked append. Returns false if its value is not unique, or too many appends are unsettled. */
    boolean tryAppend(long value, Point writer) {
        if (value <= highestValue && (settled.contains(value) || (failed != null && failed.contains(value)))) {
            return false;
        }
        highestValue = Math.max(highestValue, value);
        Append last = null;
        int unsettled = 0;
        for (Append append = head; append != null; append = append.next) {
            if (append.value == value || ++unsettled > MAX_UNSETTLED) {
                return false;
            }
            last = append;
        }
        link(last, new Append(value, writer));
        writer.retain();
        return true;
    }

    /** Removes the append of a failed transaction. Returns false if a read has returned it. */
    boolean tryAbort(long value, CommitOrder order) {
        Append previous = null;
        Append append = head;
        while (append != null && append.value != value) {
            previous = append;
            append = append.next;
        }
        if (append == null || append.observed) {
            return false;
        }
        link(previous, append.next);
        order.release(append.writer);
        failed = failed == null ? new PackedLongs() : failed;
        failed.add(value);
        return true;
    }

    /**
     * Adds the dependencies of a read. Returns false if they close a cycle or the list is not a possible version.
     *
     * @param ownAppends how often the reader appended to this key before this read
     * @param onObserved receives this key once for each append that no earlier read has returned
     */
    boolean tryRead(
            List<?> list,
            Point reader,
            int ownAppends,
            Codes codes,
            CommitOrder order,
            Consumer<AppendKey> onObserved) {
        int size = list.size();
        int index = 0;
        for (PackedLongs.Cursor values = settled.cursor(); values.hasNext(); index++) {
            if (index == size || values.next() != codes.code(list.get(index))) {
                return false;
            }
        }
        Append last = null;
        int ownElements = 0;
        for (; index < size; index++) {
            long value = codes.code(list.get(index));
            Append append = after(last);
            if (append != null && !append.observed) {
                append = observe(value, last);
                if (append == null || (last != null && !order.tryOrder(last.writer, append.writer))) {
                    return false;
                }
                onObserved.accept(this);
            }
            if (append == null || append.value != value) {
                return false;
            }
            ownElements += append.writer == reader ? 1 : 0;
            last = append;
        }
        return ownElements == ownAppends && tryPlaceAfter(last, reader, order);
    }

    /** Orders a reader after the last append that it returned, and before all that it did not return. */
    private boolean tryPlaceAfter(@Nullable Append last, Point reader, CommitOrder order) {
        for (Append missed = after(last); missed != null; missed = missed.next) {
            if (!order.tryOrder(reader, missed.writer)) {
                return false;
            }
            if (missed.observed) {
                break; // The remaining appends already follow this one.
            }
        }
        return last == null || order.tryOrder(last.writer, reader);
    }

    /**
     * Moves the unobserved append of a value to the end of the version order. Returns null if there is none, or if it
     * would pass an earlier append of its own transaction.
     */
    private @Nullable Append observe(long value, @Nullable Append lastObserved) {
        Append previous = lastObserved;
        Append append = after(lastObserved);
        while (append != null && append.value != value) {
            previous = append;
            append = append.next;
        }
        // The unobserved appends of one transaction are adjacent.
        if (append == null || (previous != null && !previous.observed && previous.writer == append.writer)) {
            return null;
        }
        link(previous, append.next);
        append.next = after(lastObserved);
        link(lastObserved, append);
        append.observed = true;
        return append;
    }

    /** Settles the oldest observed append. */
    void settle(CommitOrder order) {
        Append oldest = requireNonNull(head);
        head = oldest.next;
        settled.add(oldest.value);
        order.release(oldest.writer);
    }

    private @Nullable Append after(@Nullable Append previous) {
        return previous == null ? head : previous.next;
    }

    private void link(@Nullable Append previous, @Nullable Append next) {
        if (previous == null) {
            head = next;
        } else {
            previous.next = next;
        }
    }
}
