package io.schism.api.spi.client;

import io.schism.checkers.UsageException;
import java.io.PrintWriter;
import java.io.StringWriter;

/** Reports that a user's adapter cannot perform an operation. The cause, if any, is what the adapter threw. */
public final class AdapterException extends UsageException {
    private static final long serialVersionUID = 1;

    public AdapterException(String message) {
        super(message);
    }

    AdapterException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Returns the stack trace of what the adapter threw; empty if it threw nothing. */
    public String adapterTrace() {
        StringWriter trace = new StringWriter();
        Throwable cause = getCause();
        if (cause != null) {
            cause.printStackTrace(new PrintWriter(trace));
        }
        return trace.toString();
    }
}
