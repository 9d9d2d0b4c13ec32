package io.schism.nightly.internal.store;

import io.schism.results.spi.store.RunStoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Tells a full disk from the other reasons why a write fails. Stateless. */
public final class FullDisk {
    /** The system's words for {@code ENOSPC} and {@code EDQUOT}. Java does not expose the numbers. */
    private static final Pattern ERRORS = Pattern.compile("(?i)no space left on device|quota exceeded");

    private static final long MIN_FREE_BYTES = 1 << 20;

    private FullDisk() {}

    /** Returns whether an error message quotes the system's words for a full disk. */
    public static boolean isNamedIn(String message) {
        return ERRORS.matcher(message).find();
    }

    /** Returns whether a write below a directory has failed for lack of space, in whichever language that is said. */
    public static boolean caused(RunStoreException failure, Path directory) {
        try {
            return failure.getCause() instanceof IOException cause
                    && (isNamedIn(String.valueOf(cause.getMessage()))
                            || Files.getFileStore(directory).getUsableSpace() < MIN_FREE_BYTES);
        } catch (IOException noDirectory) {
            return false;
        }
    }
}
