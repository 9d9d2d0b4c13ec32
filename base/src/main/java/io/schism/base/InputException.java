package io.schism.base;

import io.schism.base.spi.secret.Secrets;
import org.jspecify.annotations.Nullable;

/**
 * Reports a mistake in the user's input. The message is one line that says what is wrong and how to fix it.
 *
 * <p>The command line prints the message and exits with 64. Plug-ins and the modules above this one throw the subclass
 * {@code UsageException}; code that handles such mistakes catches this class.
 */
public class InputException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    public InputException(String message) {
        super(Secrets.maskMessage(String.valueOf(message)));
    }

    public InputException(String message, @Nullable Throwable cause) {
        super(Secrets.maskMessage(String.valueOf(message)), cause);
    }
}
