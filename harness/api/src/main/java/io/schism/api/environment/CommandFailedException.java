package io.schism.api.environment;

/** Thrown when the engine has run a command in an image, and that command has exited with a code other than 0. */
public final class CommandFailedException extends EnvironmentException {
    public CommandFailedException(String message) {
        super(message);
    }
}
