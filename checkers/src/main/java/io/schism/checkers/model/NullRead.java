package io.schism.checkers.model;

/** Specifies how to interpret an {@code ok} read that returned null. */
public enum NullRead {
    /** The value is unknown, so the read matches every state, as in Knossos's register models. */
    ANY,
    /** The read found no value. */
    UNSET
}
