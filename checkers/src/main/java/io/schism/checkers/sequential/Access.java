package io.schism.checkers.sequential;

/**
 * A read, write or compare-and-set that succeeded or is indeterminate. Each pair of a key and a value has a number.
 *
 * @param invocation the position of the invocation in the history
 * @param completion the position of the {@code ok} completion, or {@link #NONE} if the outcome is indeterminate
 * @param key the number of the key, which is also the number of its initial value
 * @param expects the value that the register must hold, or {@link #NONE} for a write
 * @param writes the value that it holds afterwards, or {@link #NONE} for a read
 */
record Access(int process, int invocation, int completion, int key, int expects, int writes) {
    static final int NONE = -1;

    boolean ok() {
        return completion != NONE;
    }
}
