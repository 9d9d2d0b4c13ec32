package io.schism.base.spi.json;

import shaded.schism.tools.jackson.core.JacksonException;
import shaded.schism.tools.jackson.databind.DeserializationFeature;
import shaded.schism.tools.jackson.databind.ObjectReader;

/** Recognizes the incomplete last line that a killed writer leaves in a file of JSON objects. */
public final class TornLine {
    private static final ObjectReader JSON = Json.plainMapper().reader(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    private TornLine() {}

    /** Returns whether a line, given with its line break if it has one, is torn. */
    public static boolean matches(String line) {
        // After a power failure, an append that was not synced can read as zeros.
        if (line.endsWith("\n") || !(line.startsWith("{") || line.startsWith("\0"))) {
            return false;
        }
        try {
            JSON.readTree(line);
            return false;
        } catch (JacksonException incomplete) {
            return true;
        }
    }
}
