package io.schism.base.spi.json;

import io.schism.base.spi.text.InputLimit;
import shaded.schism.tools.jackson.core.StreamReadConstraints;
import shaded.schism.tools.jackson.core.exc.StreamConstraintsException;

/** Makes a JSON parser enforce each {@link InputLimit} that applies, and name it in Schism's words. Immutable. */
public final class JsonLimits extends StreamReadConstraints {
    private static final long serialVersionUID = 1L;

    public JsonLimits() {
        super(
                InputLimit.NESTING.value(),
                DEFAULT_MAX_DOC_LEN,
                DEFAULT_MAX_TOKEN_COUNT,
                InputLimit.NUMBER_LENGTH.value(),
                InputLimit.STRING_LENGTH.value(),
                InputLimit.NAME_LENGTH.value());
    }

    @Override
    public void validateNestingDepth(int depth) {
        require(depth <= _maxNestingDepth, InputLimit.NESTING, "the nesting");
    }

    @Override
    public void validateIntegerLength(int length) {
        require(length <= _maxNumLen, InputLimit.NUMBER_LENGTH, "a number");
    }

    @Override
    public void validateFPLength(int length) {
        validateIntegerLength(length);
    }

    @Override
    public void validateStringLength(int length) {
        validateStringLengthLong(length);
    }

    @Override
    public void validateStringLengthLong(long length) {
        require(length <= _maxStringLen, InputLimit.STRING_LENGTH, "a value");
    }

    @Override
    public void validateNameLength(int length) {
        require(length <= _maxNameLen, InputLimit.NAME_LENGTH, "the name of a field");
    }

    private static void require(boolean within, InputLimit limit, String what) {
        if (!within) {
            throw new StreamConstraintsException(limit.exceededBy(what));
        }
    }
}
