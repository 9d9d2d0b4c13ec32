package io.schism.api.environment;

import io.schism.base.spi.secret.Secrets;

/**
 * Thrown when an environment cannot be set up or stops working. The message is one line with the cause and a hint.
 * Results in exit code 70.
 */
public sealed class EnvironmentException extends RuntimeException permits CommandFailedException {
    public EnvironmentException(String message) {
        super(Secrets.maskMessage(String.valueOf(message)));
    }

    public EnvironmentException(String message, Throwable cause) {
        super(Secrets.maskMessage(String.valueOf(message)), cause);
    }
}
