package io.schism.checkers.internal.sequential;

/**
 * A read, write or compare-and-set that succeeded or is indeterminate. Values are represented by ids, one for each pair
 * of key and value.
 *
 * @param invocation the history index of the invocation
 * @param completion the history index of the {@code ok} completion, or {@link #NONE} if the outcome is indeterminate
 * @param key the id of the key, which is also the id of its initial value
 * @param expects the value that the register must hold, or {@link #NONE} for a write
 * @param writes the value that the register holds afterwards, or {@link #NONE} for a read
 */
record Access(int process, int invocation, int completion, int key, int expects, int writes) {
    static final int NONE = -1;

    boolean ok() {
        return completion != NONE;
    }
}
