package io.schism.base.spi.text;

import io.schism.base.InputException;

/** The limits on what Schism reads from files, nodes and servers. */
public enum InputLimit {
    /** The length of a file that is read whole, such as a configuration, a test file or a schedule. */
    FILE_LENGTH(16 << 20, "characters");

    private final int value;
    private final String unit;

    InputLimit(int value, String unit) {
        this.value = value;
        this.unit = unit;
    }

    /** Returns the largest amount that is accepted. */
    public int value() {
        return value;
    }

    /**
     * Returns the exception for an input beyond this limit.
     *
     * @param what the input, such as a file's name or {@code line 3 of metrics.txt}
     * @param remedy what the user can do about it
     */
    public InputException exceededBy(String what, String remedy) {
        return new InputException(what + " exceeds the limit of " + this + "; " + remedy);
    }

    /** Returns the limit with its unit. */
    @Override
    public String toString() {
        return Formats.count(value) + " " + unit;
    }
}
