package io.schism.results.spi.spec;

import io.schism.base.spi.input.InputValue;
import io.schism.checkers.UsageException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * How the values of a {@link TestKey} are read, written and described. Reading what was written gives an equal value.
 */
interface ValueType<T> {

    /** Returns an immutable value, or throws a {@link UsageException} that names the input. */
    T read(InputValue input);

    /** Returns the value as JSON: strings, numbers, booleans, lists and maps. */
    Object write(T value);

    /** Returns the JSON Schema of the values in a test file. */
    Map<String, Object> schema();

    default TestKey.Syntax syntax() {
        return TestKey.Syntax.SINGLE;
    }

    /** Reads the argument of each occurrence of an option. */
    default T parse(String option, List<String> arguments) {
        if (arguments.size() != 1) {
            throw InputValue.of(option, arguments).invalid("must be given once; remove the others");
        }
        return read(InputValue.of(option, arguments.get(0)));
    }

    /** The inverse of {@link #parse}. */
    default List<String> format(T value) {
        return List.of(write(value).toString());
    }

    /** Resolves a relative path in the value against a directory. */
    default T resolve(T value, Path directory) {
        return value;
    }

    /** Returns whether the value names a resource that ships with Schism or a plug-in, or is complete in itself. */
    default boolean isSelfContained(T value) {
        return false;
    }
}
