package io.schism.checkers;

import io.schism.base.InputException;

/**
 * Reports a mistake in the user's input, such as an option, a test file, a setting or a plug-in. The message is one
 * line that says what is wrong and how to fix it.
 *
 * <p>The command line prints the message and exits with 64. An exception that is no {@link InputException} is a bug and
 * exits with 70, so code that parses input must translate exceptions such as {@link NumberFormatException}.
 */
public class UsageException extends InputException {

    private static final long serialVersionUID = 1L;

    public UsageException(String message) {
        super(message);
    }

    public UsageException(String message, Throwable cause) {
        super(message, cause);
    }
}
