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
import io.schism.docker.internal.TrialStartResult.Connection;
import io.schism.docker.internal.TrialStartResult.Identity;
import io.schism.docker.internal.TrialStartResult.Replica;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLockInterruptionException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the results of {@link TrialStart}s. All runs of a command get the same one. Later commands get it only if it is
 * conclusive, and a trial that throws leaves nothing. Safe between processes, but not between threads.
 *
 * <p>An entry is named after its key, and starts with a digest of that name and its content. Any other file is ignored.
 * The key covers Schism's code, so the format needs no version.
 *
 * @param ofCommand the directory that ends with the command
 * @param lasting the directory for later commands, which need not exist or be writable
 */
record TrialStartCache(Path ofCommand, Path lasting) {
    private static final Duration MAX_AGE = Duration.ofDays(30);
    private static final long MAX_BYTES = 20_000_000;
    private static final int DIGITS = 64;

    /**
     * What a trial has decided.
     *
     * @param conclusive false if a service has failed, or if a faster machine might have seen more
     */
    record Outcome(NodeSelection.Result result, boolean conclusive) {}

    static TrialStartCache ofUser() {
        try {
            return new TrialStartCache(
                    CommandScope.directory(), SearchPath.cache(System.getenv()).resolve("trial-starts"));
        } catch (IOException e) {
            throw new EnvironmentException("cannot use the temporary directory: " + e.getMessage(), e);
        }
    }

    /**
     * Returns the result that is kept under a key, or else makes the trial. Other processes of the command wait for it.
     *
     * @param model the file that is tried
     */
    NodeSelection.Result reuseOr(TrialStartKey key, ComposeModel model, Supplier<Outcome> trial) {
        Path own = ofCommand.resolve(key.ofCommand());
        Optional<Path> shared = key.lasting().map(lasting::resolve);
        try (FileChannel turn = FileChannel.open(own.resolveSibling(key.ofCommand() + ".lock"), CREATE, WRITE)) {
            awaitTurn(turn);
            Optional<Decision> known = read(own);
            if (known.isEmpty()) {
                known = shared.flatMap(TrialStartCache::read);
                known.ifPresent(decision -> write(own, Json.line(decision)));
            }
            if (known.isPresent()) {
                return known.get().on(model);
            }
            Outcome outcome = trial.get();
            String json = Json.line(Decision.of(outcome.result));
            write(own, json);
            if (outcome.conclusive && Secrets.maskMessage(json).equals(json)) {
                shared.ifPresent(entry -> keep(entry, json));
            }
            return outcome.result;
        } catch (IOException e) {
            throw new EnvironmentException("cannot use the temporary directory: " + e, e);
        }
    }

    private static void awaitTurn(FileChannel turn) {
        try {
            var _ = turn.lock();
        } catch (FileLockInterruptionException e) {
            throw new EnvironmentException("the trial start was interrupted", e);
        } catch (IOException withoutLocks) {
            // Each process makes its own trial.
        }
    }

    private void keep(Path entry, String json) {
        try {
            Files.createDirectories(lasting.resolveSibling(""));
            Files.createDirectories(
                    lasting, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            write(entry, json);
            Instant oldest = Instant.now().minus(MAX_AGE);
            for (Path other : DirectoryTree.entries(lasting)) {
                if (Files.getLastModifiedTime(other, NOFOLLOW_LINKS).toInstant().isBefore(oldest)) {
                    Owned.recognized(other, file -> content(file).isPresent()).delete();
                }
            }
        } catch (IOException readOnly) {
            // The next command makes its own trial.
        }
    }

    private static void write(Path entry, String json) {
        try {
            Files.writeString(entry, seal(entry, json) + json, CREATE, WRITE, TRUNCATE_EXISTING, NOFOLLOW_LINKS);
        } catch (IOException full) {
            // A reader ignores a part of an entry.
        }
    }

    private static Optional<Decision> read(Path entry) {
        return content(entry).flatMap(json -> Json.read(json, Decision.class));
    }

    private static Optional<String> content(Path entry) {
        try {
            if (!Files.isRegularFile(entry, NOFOLLOW_LINKS) || Files.size(entry) > MAX_BYTES) {
                return Optional.empty();
            }
            String text = Files.readString(entry);
            return Optional.of(text.substring(text.indexOf('\n') + 1))
                    .filter(json -> text.equals(seal(entry, json) + json));
        } catch (IOException damaged) {
            return Optional.empty();
        }
    }

    private static String seal(Path entry, String json) {
        return Sha256.ofText(entry.getFileName() + json, DIGITS) + "\n";
    }

    /** A result with the names of its services in place of their definitions, which may hold secrets. */
    private record Decision(
            List<String> services,
            Map<String, Integer> ports,
            Set<String> needed,
            Set<String> jobs,
            List<Seen> seen,
            List<String> notes) {
        static Decision of(NodeSelection.Result result) {
            return new Decision(
                    List.copyOf(result.model().services()),
                    result.ports(),
                    result.needed(),
                    result.jobs(),
                    result.seen().stream().map(Seen::of).toList(),
                    result.notes());
        }

        NodeSelection.Result on(ComposeModel model) {
            return new NodeSelection.Result(
                    model.without(model.services().stream()
                            .filter(service -> !services.contains(service))
                            .toList()),
                    ports,
                    new TreeSet<>(needed),
                    Collections.unmodifiableSet(new TreeSet<>(jobs)),
                    seen.stream().map(Seen::result).toList(),
                    notes);
        }
    }

    /** A {@link TrialStartResult} without {@link Optional}, which has no JSON form. An empty string is absent. */
    private record Seen(
            Replica replica,
            boolean running,
            Set<Integer> listening,
            Set<Connection> connections,
            @Nullable Identity identity,
            List<String> added,
            String likeliest,
            String refusal,
            @Nullable Integer processes) {
        static Seen of(TrialStartResult seen) {
            return new Seen(
                    seen.replica(),
                    seen.running(),
                    seen.listening(),
                    seen.connections(),
                    seen.identity().orElse(null),
                    seen.data().added(),
                    seen.data().likeliest().orElse(""),
                    seen.refusal().orElse(""),
                    seen.processes().isPresent() ? seen.processes().getAsInt() : null);
        }

        TrialStartResult result() {
            return new TrialStartResult(
                    replica,
                    running,
                    listening,
                    connections,
                    Optional.ofNullable(identity),
                    new DataFinder(added, unlessEmpty(likeliest)),
                    unlessEmpty(refusal),
                    processes == null ? OptionalInt.empty() : OptionalInt.of(processes));
        }

        private static Optional<String> unlessEmpty(String text) {
            return text.isEmpty() ? Optional.empty() : Optional.of(text);
        }
    }
}
