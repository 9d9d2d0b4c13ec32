package io.schism.docker.internal;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.file.CommandScope;
import io.schism.base.spi.file.DirectoryTree;
import io.schism.base.spi.file.Owned;
import io.schism.base.spi.file.Sha256;
import io.schism.base.spi.json.Json;
import io.schism.base.spi.process.SearchPath;
import io.schism.base.spi.secret.Secrets;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLockInterruptionException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Keeps what Schism finds out by starting containers, such as the result of a {@link TrialStart}. All processes of a
 * command get the same answer. Later commands get it only if it is conclusive and has no secret, and a question that
 * throws leaves nothing. Thread-safe, also between processes.
 *
 * <p>An entry is named after its key, and starts with a digest of that name and its content. Any other file is ignored.
 *
 * @param ofCommand the directory that ends with the command
 * @param lasting the directory for later commands, which need not exist or be writable
 */
record AnswerCache(Path ofCommand, Path lasting) {
    private static final Duration MAX_AGE = Duration.ofDays(30);
    private static final long MAX_BYTES = 20_000_000;
    private static final int DIGITS = 64;

    /**
     * Digests of everything that an answer depends on.
     *
     * @param ofCommand may leave out what a command need not look at again
     * @param lasting empty if some of it cannot be examined
     */
    record Key(String ofCommand, Optional<String> lasting) {
        static Key of(List<?> facts) {
            String digest = Sha256.ofText(Json.line(facts), DIGITS);
            return new Key(digest, Optional.of(digest));
        }
    }

    /**
     * What has been found out.
     *
     * @param conclusive false if something has failed, or if a faster machine might have seen more
     */
    record Answer(String text, boolean conclusive) {}

    static AnswerCache ofUser() {
        try {
            return new AnswerCache(
                    CommandScope.directory(), SearchPath.cache(System.getenv()).resolve("containers"));
        } catch (IOException e) {
            throw new EnvironmentException("cannot use the temporary directory: " + e, e);
        }
    }

    /** Returns the answer that is kept under a key, or else asks. Other processes of the command wait for that. */
    String reuseOr(Key key, Supplier<Answer> question) {
        Path own = ofCommand.resolve(key.ofCommand);
        Optional<Path> shared = key.lasting.map(lasting::resolve);
        // A file lock belongs to the whole process.
        synchronized (AnswerCache.class) {
            try (FileChannel turn = FileChannel.open(ofCommand.resolve(key.ofCommand + ".lock"), CREATE, WRITE)) {
                awaitTurn(turn);
                return read(own).orElseGet(() -> {
                    String text = shared.filter(entry -> !isOld(entry))
                            .flatMap(AnswerCache::read)
                            .orElseGet(() -> ask(question, shared));
                    write(own, text);
                    return text;
                });
            } catch (IOException e) {
                throw new EnvironmentException("cannot use the temporary directory: " + e, e);
            }
        }
    }

    private String ask(Supplier<Answer> question, Optional<Path> entry) {
        Answer answer = question.get();
        if (answer.conclusive && Secrets.maskMessage(answer.text).equals(answer.text)) {
            entry.ifPresent(file -> keep(file, answer.text));
        }
        return answer.text;
    }

    private static void awaitTurn(FileChannel turn) {
        try {
            var _ = turn.lock();
        } catch (FileLockInterruptionException e) {
            throw new EnvironmentException("interrupted while waiting for another process", e);
        } catch (IOException withoutLocks) {
            // Each process asks for itself.
        }
    }

    private void keep(Path entry, String text) {
        try {
            Files.createDirectories(lasting.resolveSibling(""));
            Files.createDirectories(
                    lasting, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            write(entry, text);
            for (Path other : DirectoryTree.entries(lasting)) {
                if (isOld(other)) {
                    Owned.recognized(other, file -> read(file).isPresent()).delete();
                }
            }
        } catch (IOException readOnly) {
            // The next command asks for itself.
        }
    }

    private static boolean isOld(Path entry) {
        return Instant.ofEpochMilli(entry.toFile().lastModified()).plus(MAX_AGE).isBefore(Instant.now());
    }

    private static void write(Path entry, String text) {
        try {
            Files.writeString(entry, seal(entry, text) + text, CREATE, WRITE, TRUNCATE_EXISTING, NOFOLLOW_LINKS);
        } catch (IOException full) {
            // A reader ignores a part of an entry.
        }
    }

    private static Optional<String> read(Path entry) {
        try {
            if (!Files.isRegularFile(entry, NOFOLLOW_LINKS) || Files.size(entry) > MAX_BYTES) {
                return Optional.empty();
            }
            String whole = Files.readString(entry);
            return Optional.of(whole.substring(whole.indexOf('\n') + 1))
                    .filter(text -> whole.equals(seal(entry, text) + text));
        } catch (IOException damaged) {
            return Optional.empty();
        }
    }

    private static String seal(Path entry, String text) {
        return Sha256.ofText(entry.getFileName() + text, DIGITS) + "\n";
    }
}
