package io.schism.api.spi.storage;

import io.schism.checkers.UsageException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The data directory of a node, as its deployment declares it.
 *
 * @param directory its path in the user's container; empty if that is not known
 * @param remark a clause that helps to find the mistake, or an empty string
 */
public record Storage(Medium medium, String directory, String remark) {
    /** Creates a storage without a remark. */
    public Storage(Medium medium, String directory) {
        this(medium, directory, "");
    }

    /**
     * Parses {@code MEDIUM} or {@code MEDIUM:DIRECTORY}.
     *
     * @throws UsageException if there is no such medium
     */
    public static Storage parse(String text) {
        String[] parts = text.split(":", 2);
        Medium medium = Stream.of(Medium.values())
                .filter(each -> each.id().equals(parts[0]))
                .findFirst()
                .orElseThrow(() -> new UsageException("--storage (" + text + ") must start with one of "
                        + Stream.of(Medium.values()).map(Medium::id).collect(Collectors.joining(", "))));
        return new Storage(medium, parts.length == 2 ? parts[1] : "");
    }

    /** Returns the form that {@link #parse} reads, which has no remark. */
    public String format() {
        return medium.id() + (directory.isEmpty() ? "" : ":" + directory);
    }

    /** Says why the directory is lost, as a clause. */
    public String reason() {
        return medium.reason() + (remark.isEmpty() ? "" : " (" + remark + ")");
    }

    /** Says how to keep the directory, in the imperative. */
    public String hint() {
        return medium.hint();
    }
}
