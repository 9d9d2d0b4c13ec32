package io.schism.base.spi.text;

import java.io.IOException;

/** Signals that a node, a server or a helper program sent more than an {@link InputLimit} allows, or too slowly. */
public final class LimitExceededException extends IOException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception whose message names the limit.
     *
     * @param what the input, such as {@code the output of kubectl}
     */
    public LimitExceededException(InputLimit limit, String what) {
        super(limit.exceededBy(what));
    }
}
