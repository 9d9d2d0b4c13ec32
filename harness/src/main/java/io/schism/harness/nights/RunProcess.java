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

/** Runs Schism in a process of its own, so that a run that crashes or hangs ends nothing else. One run at a time. */
public final class RunProcess {
    /** A run of 20 s that has to start, to recover and to be checked takes one or two minutes on a busy machine. */
    private static final Duration PATIENCE = Duration.ofMinutes(10);

    private static final Duration GRACE = Duration.ofSeconds(30);
    private static final String WITH = "--plugin";

    private final List<String> schism;
    private final Path folder;
    private volatile @Nullable ProcessHandle running;

    /**
     * How a run ended. Immutable.
     *
     * @param verdict its verdict, or null when it ended without one
     * @param reason the reason of the verdict, or what went wrong
     * @param anomaly which promise was broken, and how: {@code replay: stale-read}; empty unless invalid
     * @param directory where the run is, or null when it has none
     * @param took set-up and checks included
     */
    public record Ended(
            @Nullable Verdict verdict,
            String reason,
            String anomaly,
            @Nullable Path directory,
            Duration took) {}

    /** A run that goes on, as a command that follows a killed one has to know it. */
    private record Begun(long pid, Instant at, List<String> command) {
        Begun {
            Objects.requireNonNull(at, "at");
        }

        /** Empty when it has ended; a process that started later only has the same number. */
        Optional<ProcessHandle> process() {
            return ProcessHandle.of(pid)
                    .filter(process -> process.info()
                            .startInstant()
                            .map(start -> start.isBefore(at.plusSeconds(1)))
                            .orElse(true));
        }
    }

    /**
     * A launcher.
     *
     * @param schism the command that starts Schism, without a subcommand
     * @param folder where the runs are kept, in {@code runs}, and what the last of them said
     */
    public RunProcess(List<String> schism, Path folder) {
        this.schism = List.copyOf(schism);
        this.folder = folder.toAbsolutePath();
    }

    /** What a user types after {@code ./schism} for a run with these arguments: {@code --plugin PATH} comes first, if this command had it. */
    List<String> typed(List<String> arguments) {
        int with = schism.indexOf(WITH);
        List<String> words = new ArrayList<>(with < 0 ? List.of() : schism.subList(with, with + 2));
        words.addAll(withoutOwnClasses(arguments));
        return words;
    }

    /** A run of an earlier night is repeated with the classes of this one. */
    private static List<String> withoutOwnClasses(List<String> arguments) {
        return arguments.subList(arguments.indexOf(WITH) == 0 ? 2 : 0, arguments.size());
    }

    /**
     * Runs {@code schism} with these arguments, from {@code test} on. If a command that was killed had begun this very run, it went on by
     * itself: then its outcome is taken, and nothing is run again. Call {@link #recorded} when the outcome cannot be lost any more.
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

    /** Forgets the last run; until then, a command that follows a killed one takes its outcome. */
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
                // The run goes on. If this command is killed meanwhile, nobody takes it over.
            }
            return begun;
        } catch (IOException e) {
            throw new EnvironmentException("cannot start " + schism.get(0) + ": " + e.getMessage(), e);
        }
    }

    /** Waits for a run that another command began and did not see end. Empty when there is none, or it was another one or left no verdict. */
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

    /** When a run that nobody waited for ended: then it said its verdict. */
    private static Instant written(Path out) {
        try {
            return Files.getLastModifiedTime(out).toInstant();
        } catch (IOException e) {
            return Instant.now();
        }
    }

    /** Whether it ended in time; if not, it is ended. */
    private boolean awaited(ProcessHandle process) {
        running = process;
        boolean inTime = endsWithin(process, PATIENCE);
        if (!inTime) {
            end(process);
        }
        return inTime;
    }

    /** What the run says on its standard output: its verdict. */
    private Path out() {
        return folder.resolve("last-run.json");
    }

    private Path err() {
        return folder.resolve("last-run.log");
    }

    /** There from the start of a run until its outcome is recorded. */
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
     * Ends a run early; it still judges what it has. Ctrl-C in a terminal has reached it already, so it gets a signal only when it does not
     * end by itself.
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
            throw new IllegalStateException(e); // it completes with the process and never fails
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

    /** What the run complained of last; below it may stand the end of a node's log. */
    private static String complaint(Path err) {
        try {
            return Files.readAllLines(err).stream()
                    .filter(line -> line.startsWith("schism: "))
                    .reduce((first, last) -> last)
                    .map(line -> line.substring("schism: ".length()))
                    .orElse("the run ended without a verdict and without a word");
        } catch (IOException e) {
            return "the run ended without a verdict, and what it said cannot be read: " + e.getMessage();
        }
    }

    /**
     * What runs that broke the same promise have in common: the checker that convicts and the anomaly that it names first. All anomalies of
     * transactions are one: which of them a bug shows is a matter of luck.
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
