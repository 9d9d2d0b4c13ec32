package io.schism.harness.nights;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.Verdict;
import io.schism.harness.environment.EnvironmentException;
import io.schism.results.store.AtomicFile;
import io.schism.results.store.Json;
import io.schism.results.store.JsonLines;
import io.schism.results.store.RunStore;
import io.schism.results.store.RunStoreException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Runs Schism in a child process, which isolates the caller from crashes and hangs. Runs one process at a time. */
public final class RunProcess {
    /** Generous, because a 20 s run takes up to two minutes on a busy machine with setup, recovery and checking. */
    private static final Duration PATIENCE = Duration.ofMinutes(10);

    private static final Duration GRACE = Duration.ofSeconds(30);
    private static final String WITH = "--plugin";

    private final List<String> schism;
    private final Path folder;
    private volatile @Nullable ProcessHandle running;

    /**
     * The outcome of a run. Immutable.
     *
     * @param verdict the verdict, or null if the run ended without one
     * @param reason the reason for the verdict, or the error
     * @param anomaly the checker and anomaly, such as {@code replay: stale-read}; empty unless invalid
     * @param directory the run directory, or null if there is none
     * @param took the duration, including setup and checking
     */
    public record Ended(
            @Nullable Verdict verdict,
            String reason,
            String anomaly,
            @Nullable Path directory,
            Duration took) {}

    /** A started run, stored so that the next command can adopt it if this one is killed. */
    private record Begun(long pid, Instant at, List<String> command) {
        Begun {
            Objects.requireNonNull(at, "at");
        }

        /** Returns the process, or empty if it has exited. A process that started later has only reused the PID. */
        Optional<ProcessHandle> process() {
            return ProcessHandle.of(pid)
                    .filter(process -> process.info()
                            .startInstant()
                            .map(start -> start.isBefore(at.plusSeconds(1)))
                            .orElse(true));
        }
    }

    /**
     * Creates a launcher.
     *
     * @param schism the command that starts Schism, without a subcommand
     * @param folder the directory that holds {@code runs} and the output of the last run
     */
    public RunProcess(List<String> schism, Path folder) {
        this.schism = List.copyOf(schism);
        this.folder = folder.toAbsolutePath();
    }

    /** Returns the arguments that a user would pass to {@code ./schism}, including this command's {@code --plugin}. */
    List<String> typed(List<String> arguments) {
        int with = schism.indexOf(WITH);
        List<String> words = new ArrayList<>(with < 0 ? List.of() : schism.subList(with, with + 2));
        words.addAll(withoutOwnClasses(arguments));
        return words;
    }

    /** Drops a stored {@code --plugin}, so that a rerun uses the plugin of the current campaign. */
    private static List<String> withoutOwnClasses(List<String> arguments) {
        return arguments.subList(arguments.indexOf(WITH) == 0 ? 2 : 0, arguments.size());
    }

    /**
     * Runs {@code schism} with arguments that start at {@code test}. If a killed command had already started the same
     * run, adopts its outcome instead. Call {@link #recorded} once the outcome is stored.
     */
    public Ended run(List<String> arguments) {
        List<String> command = new ArrayList<>(schism);
        command.addAll(withoutOwnClasses(arguments));
        command.addAll(List.of("--json", "--runs", folder.resolve("runs").toString()));
        try {
            Optional<Ended> left = leftBehind(command);
            return left.isPresent() ? left.get() : ended(start(command));
        } finally {
            running = null;
        }
    }

    /** Marks the last outcome as stored, so that no later command adopts it. */
    public void recorded() {
        try {
            Files.deleteIfExists(note());
        } catch (IOException e) {
            throw new EnvironmentException("cannot remove " + note() + ": " + e.getMessage(), e);
        }
    }

    private Begun start(List<String> command) {
        try {
            Files.createDirectories(folder);
            ProcessHandle process = new ProcessBuilder(command)
                    .redirectOutput(out().toFile())
                    .redirectError(err().toFile())
                    .redirectInput(ProcessBuilder.Redirect.from(new File("/dev/null")))
                    .start()
                    .toHandle();
            running = process;
            Begun begun = new Begun(process.pid(), Instant.now(), command);
            try {
                AtomicFile.write(note(), Json.line(begun));
            } catch (RunStoreException e) {
                // The run continues, but cannot be adopted if this command is killed.
            }
            return begun;
        } catch (IOException e) {
            throw new EnvironmentException("cannot start " + schism.get(0) + ": " + e.getMessage(), e);
        }
    }

    /** Awaits an orphaned run. Returns empty if there is none, or if it had other arguments or left no verdict. */
    private Optional<Ended> leftBehind(List<String> command) {
        Optional<Begun> begun = JsonLines.read(note(), Begun.class).stream().findFirst();
        if (begun.isEmpty()) {
            return Optional.empty();
        }
        Ended ended = ended(begun.get());
        return begun.get().command().equals(command) && ended.verdict() != null ? Optional.of(ended) : Optional.empty();
    }

    private Ended ended(Begun begun) {
        Optional<ProcessHandle> process = begun.process();
        boolean inTime = process.map(this::awaited).orElse(true);
        Duration took = Duration.between(begun.at(), process.isPresent() ? Instant.now() : written(out()));
        if (!inTime) {
            return new Ended(null, "the run did not end within " + PATIENCE.toMinutes() + " min", "", null, took);
        }
        return outcome(out())
                .map(outcome -> ended(outcome, took))
                .orElseGet(() -> new Ended(null, complaint(err()), "", null, took));
    }

    /** Returns when an orphaned run wrote its verdict, which is when it ended. */
    private static Instant written(Path out) {
        try {
            return Files.getLastModifiedTime(out).toInstant();
        } catch (IOException e) {
            return Instant.now();
        }
    }

    /** Returns whether the process exited before the timeout, and terminates it otherwise. */
    private boolean awaited(ProcessHandle process) {
        running = process;
        boolean inTime = endsWithin(process, PATIENCE);
        if (!inTime) {
            end(process);
        }
        return inTime;
    }

    /** Returns the file that receives the run's standard output, which is its verdict. */
    private Path out() {
        return folder.resolve("last-run.json");
    }

    private Path err() {
        return folder.resolve("last-run.log");
    }

    /** Returns the marker file that exists from the start of a run until its outcome is recorded. */
    private Path note() {
        return folder.resolve("running.json");
    }

    private static Ended ended(Map<String, @Nullable Object> outcome, Duration took) {
        Verdict verdict = Verdict.valueOf(
                Objects.toString(outcome.get("verdict"), "unknown").toUpperCase(Locale.ROOT));
        Path directory = Path.of(Objects.toString(outcome.get("directory"), "")).toAbsolutePath();
        return new Ended(
                verdict,
                Objects.toString(outcome.get("reason"), ""),
                verdict == Verdict.INVALID ? anomaly(RunStore.open(directory).readVerdict()) : "",
                directory,
                took);
    }

    /**
     * Stops the current run, which still checks its partial history. Signals the process only after a grace period,
     * because Ctrl-C in a terminal has already reached it.
     */
    public void stop() {
        ProcessHandle process = running;
        if (process != null) {
            end(process);
        }
    }

    private static void end(ProcessHandle process) {
        if (!endsWithin(process, GRACE)) {
            process.destroy();
            if (!endsWithin(process, GRACE.multipliedBy(2))) {
                process.destroyForcibly();
            }
        }
    }

    private static boolean endsWithin(ProcessHandle process, Duration limit) {
        try {
            process.onExit().get(limit.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            throw new IllegalStateException(e); // onExit() never completes exceptionally
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new EnvironmentException("interrupted", e);
        }
    }

    private static Optional<Map<String, @Nullable Object>> outcome(Path out) {
        try {
            String text = Files.readString(out);
            return text.isBlank() ? Optional.empty() : Optional.of(Json.object(text));
        } catch (JsonProcessingException e) {
            return Optional.empty();
        } catch (IOException e) {
            throw new EnvironmentException("cannot read " + out + ": " + e.getMessage(), e);
        }
    }

    /** Returns the run's last error message, which may be followed by the tail of a node's log. */
    private static String complaint(Path err) {
        try {
            return Files.readAllLines(err).stream()
                    .filter(line -> line.startsWith("schism: "))
                    .reduce((first, last) -> last)
                    .map(line -> line.substring("schism: ".length()))
                    .orElse("the run ended without a verdict or an error message");
        } catch (IOException e) {
            return "the run ended without a verdict, and its log cannot be read: " + e.getMessage();
        }
    }

    /**
     * Returns the key that groups similar failures: the first invalid checker and its first anomaly. All transaction
     * anomalies share one key, because a bug produces one or another by chance.
     */
    public static String anomaly(Optional<CheckResult> result) {
        return result.stream()
                .flatMap(whole -> whole.parts().stream())
                .filter(part -> part.verdict() == Verdict.INVALID)
                .findFirst()
                .map(part ->
                        part.checker() + kind(part).map(kind -> ": " + kind).orElse(""))
                .orElse("unnamed");
    }

    private static Optional<String> kind(CheckResult part) {
        return part.details().containsKey("not")
                ? Optional.of("isolation-anomaly")
                : part.evidence().stream().findFirst().map(Evidence::title);
    }
}
