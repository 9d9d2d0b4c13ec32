package io.schism.cli.spi.console;

import java.util.function.Supplier;

/** A usage error that the parser cannot detect (exit code 64). The message is one line and includes a hint. */
public final class UsageException extends RuntimeException {
    public UsageException(String message) {
        super(message);
    }

    /** Runs a step that interprets the user's input, so that its {@link IllegalArgumentException} is a usage error. */
    public static <T> T ifInvalid(Supplier<T> step) {
        try {
            return step.get();
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }
}
