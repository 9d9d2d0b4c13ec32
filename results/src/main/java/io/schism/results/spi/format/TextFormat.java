package io.schism.results.spi.format;

import io.schism.base.spi.input.InputValue;
import io.schism.checkers.UsageException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * The version of a format that users also write by hand. A file without {@value #KEY} has version 1.
 */
public final class TextFormat {
    /** The key that holds the version. */
    public static final String KEY = "format-version";

    /** Test files and reproducers. */
    public static final TextFormat TEST = new TextFormat(1);

    /** Schedules. */
    public static final TextFormat SCHEDULE = new TextFormat(1);

    /** The entries of a baseline. */
    public static final TextFormat BASELINE = new TextFormat(1);

    /** {@code nightly.yaml}. */
    public static final TextFormat MATRIX = new TextFormat(1);

    /** The deployment files of {@code tune}. */
    public static final TextFormat DEPLOYMENT = new TextFormat(1);

    private final int version;

    private TextFormat(int version) {
        this.version = version;
    }

    /** Returns the newest version that can be read, which is the one that is written. */
    public int version() {
        return version;
    }

    /**
     * Checks a version.
     *
     * @throws UsageException if it is malformed or too new
     */
    public void require(String stated) {
        if (number(stated) > version) {
            throw new UsageException("the file " + StoredFormat.newer(number(stated), version));
        }
    }

    /**
     * Checks the version of a YAML mapping, and returns the rest of it. Any other value is returned as it is.
     *
     * @throws UsageException if the version is malformed or too new; the message names the line
     */
    public InputValue read(InputValue input) {
        Optional<InputValue> stated = stated(input);
        stated.ifPresent(value -> value.check(() -> require(value.text())));
        return stated.isPresent() ? input.without(List.of(KEY)) : input;
    }

    /** Returns the refusal of a mapping that Schism wrote, if it has a newer version or an unknown key. */
    public Optional<FormatException> refusal(InputValue input, Collection<String> keys) {
        if (input.isScalar() || input.isList()) {
            return Optional.empty();
        }
        long found = stated(input).map(value -> number(value.text())).orElse(1L);
        return found > version
                ? Optional.of(new FormatException(StoredFormat.newer(found, version)))
                : input.members().keySet().stream()
                        .filter(key -> !key.equals(KEY) && !keys.contains(key))
                        .findFirst()
                        .map(key -> StoredFormat.unknownKey(key, found));
    }

    private static Optional<InputValue> stated(InputValue input) {
        return input.isScalar() || input.isList() ? Optional.empty() : input.find(KEY);
    }

    private static long number(String stated) {
        if (!stated.matches("[1-9]\\d{0,17}")) {
            throw new UsageException(KEY + " must be a whole number above zero; correct it, or leave it out");
        }
        return Long.parseLong(stated);
    }
}
