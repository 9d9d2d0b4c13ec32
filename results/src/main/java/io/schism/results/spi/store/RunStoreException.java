package io.schism.results.spi.store;

import io.schism.results.spi.format.FormatException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Thrown when the runs directory cannot be used. The one-line message states the problem and how to fix it. */
public final class RunStoreException extends RuntimeException {
    private @Nullable String refusal;

    public RunStoreException(String message) {
        super(message);
    }

    RunStoreException(String message, Throwable cause) {
        super(message, cause);
    }

    RunStoreException(Path file, FormatException cause) {
        super(file + " " + cause.getOriginalMessage(), cause);
        refusal = file.getFileName() + " " + cause.getOriginalMessage();
    }

    /**
     * Wraps an {@link IOException}, whose own message is often just the path.
     *
     * @param action the failed action, such as {@code cannot write}
     */
    public RunStoreException(String action, Path path, IOException cause) {
        super(action + " " + path + ": " + explain(cause), cause);
    }

    /** Returns why a well-formed file was refused, naming it without its directory; empty for any other problem. */
    Optional<String> refusal() {
        return Optional.ofNullable(refusal);
    }

    private static String explain(IOException e) {
        if (e instanceof AccessDeniedException) {
            return "permission denied; change its permissions or give another directory with --runs";
        }
        if (e instanceof NoSuchFileException) {
            return "no such file or directory";
        }
        if (e instanceof FileAlreadyExistsException || e instanceof NotDirectoryException) {
            return "a file of that name is in the way; give another directory with --runs";
        }
        if (e instanceof FileSystemException known && known.getReason() != null) {
            return known.getReason() + "; give another directory with --runs";
        }
        return String.valueOf(e.getMessage());
    }
}
