package io.schism.core.spi.configuration;

import io.schism.base.spi.text.InputLimit;

/** Counts the text that the variables of one file expand to, which can be far longer than the file. Not thread-safe. */
final class ExpandedText {
    private long length;

    /** Counts the value of a variable, and throws once all of them exceed their limit. */
    void add(String value) {
        length += value.length();
        ConfigurationParser.require(InputLimit.ALIASED_LENGTH, length);
    }
}
