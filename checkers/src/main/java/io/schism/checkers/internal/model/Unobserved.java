package io.schism.checkers.internal.model;

/**
 * Stands for any value of a register that no call will observe before it is overwritten. The search puts it into
 * states, so that states which differ only in such values become equal. No read returns it, and appends leave it as it
 * is.
 */
public enum Unobserved {
    VALUE;

    @Override
    public String toString() {
        return "an unobserved value";
    }
}
