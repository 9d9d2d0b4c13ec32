package io.schism.checkers;

import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Locates the histories that Knossos, Porcupine and Elle recorded, which are not part of this repository. Tests that
 * read them carry the tag {@link #TAG}, and Maven selects them only if {@code -Dschism.corpus=DIRECTORY} is given.
 *
 * <p>The directory holds the histories and an {@code index.json}, an array with one object per history:
 *
 * <ul>
 *   <li>{@code file}, {@code model}: the path of the history in JSON Lines, and a model of {@code schism check}. An EDN
 *       file of the same name must contain the same operations.
 *   <li>{@code expected}, {@code initial}: for linearizability, the verdict and the initial value.
 *   <li>{@code null_ok_read}: starts with {@code unknown value} if a read of null is always legal, as in Knossos.
 *   <li>{@code checks}: for transactions, a list of Elle's {@code options}, each with its result in {@code elle}.
 * </ul>
 */
public final class ExternalCorpus {
    public static final String TAG = "corpus";

    private static final String PROPERTY = "schism.corpus";

    private ExternalCorpus() {}

    /** Returns whether a corpus was specified. */
    public static boolean specified() {
        return System.getProperty(PROPERTY) != null;
    }

    /**
     * Returns the directory of the corpus. A relative path starts at the root of the repository.
     *
     * @throws IllegalStateException if no directory was specified, or it contains no corpus
     */
    public static Path directory() {
        if (!specified()) {
            throw new IllegalStateException("no corpus was specified; add -D" + PROPERTY + "=DIRECTORY");
        }
        Path directory = Path.of("..")
                .resolve(System.getProperty(PROPERTY))
                .toAbsolutePath()
                .normalize();
        if (!Files.isRegularFile(directory.resolve("index.json"))) {
            throw new IllegalStateException(
                    directory + " has no index.json; set -D" + PROPERTY + " to the directory of the corpus");
        }
        return directory;
    }
}
