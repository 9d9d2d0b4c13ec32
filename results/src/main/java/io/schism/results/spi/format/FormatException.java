package io.schism.results.spi.format;

import shaded.schism.tools.jackson.core.JacksonException;

/**
 * Thrown when a file is well-formed, but has a newer version or other keys than its format. The message is one line that
 * follows the name of the file.
 */
public final class FormatException extends JacksonException {
    FormatException(String message) {
        super(message);
    }
}
