package io.schism.base.spi.json;

import io.schism.base.spi.text.InputLimit;
import shaded.schism.com.fasterxml.jackson.core.StreamReadConstraints;
import shaded.schism.com.fasterxml.jackson.core.exc.StreamConstraintsException;

/** Makes a JSON parser enforce each {@link InputLimit} that applies, and name it in Schism's words. Immutable. */
public final class JsonLimits extends StreamReadConstraints {
    private static final long serialVersionUID = 1L;

    public JsonLimits() {
        super(
                InputLimit.NESTING.value(),
                DEFAULT_MAX_DOC_LEN,
                InputLimit.NUMBER_LENGTH.value(),
                InputLimit.STRING_LENGTH.value(),
                InputLimit.NAME_LENGTH.value(),
                DEFAULT_MAX_TOKEN_COUNT);
    }

    @Override
    public void validateNestingDepth(int depth) throws StreamConstraintsException {
        require(depth <= _maxNestingDepth, InputLimit.NESTING, "the nesting");
    }

    @Override
    public void validateIntegerLength(int length) throws StreamConstraintsException {
        require(length <= _maxNumLen, InputLimit.NUMBER_LENGTH, "a number");
    }

    @Override
    public void validateFPLength(int length) throws StreamConstraintsException {
        validateIntegerLength(length);
    }

    @Override
    public void validateStringLength(int length) throws StreamConstraintsException {
        require(length <= _maxStringLen, InputLimit.STRING_LENGTH, "a value");
    }

    @Override
    public void validateNameLength(int length) throws StreamConstraintsException {
        require(length <= _maxNameLen, InputLimit.NAME_LENGTH, "the name of a field");
    }

    private static void require(boolean within, InputLimit limit, String what) throws StreamConstraintsException {
        if (!within) {
            throw new StreamConstraintsException(limit.exceededBy(what));
        }
    }
}
