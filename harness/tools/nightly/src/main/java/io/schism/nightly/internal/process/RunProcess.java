package io.schism.nightly.internal.process;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.file.CommandScope;
import io.schism.api.spi.verdict.Judge;
import io.schism.base.spi.file.Owned;
import io.schism.base.spi.json.Json;
import io.schism.base.spi.process.JvmOptions;
import io.schism.base.spi.secret.Secrets;
import io.schism.checkers.Verdict;
import io.schism.core.spi.verdict.StoredRun;
import io.schism.nightly.internal.format.ResumeFiles;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.FullDisk;
import io.schism.nightly.internal.store.StoredTests;
import io.schism.results.spi.format.StoredFormat;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.result.Problem;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.result.Scope;
import io.schism.results.spi.result.TestTarget;
import io.schism.results.spi.spec.TestFile;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.AtomicFile;
import io.schism.results.spi.store.JsonLines;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.store.RunStoreException;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Runs Schism in a child process, which isolates the caller from crashes and hangs. Runs one process at a time. */
public final class RunProcess implements Runner {
    /**
     * How long a child process may take beyond its {@code --time-limit}. It is generous, because on a busy machine a
     * 20 s run takes up to two minutes with setup, recovery and checking.
     */
    private static final Duration RUN_TIMEOUT = Duration.ofMinutes(10);

    private static final Duration GRACE = Duration.ofSeconds(30);

    /** The exit code of a command that rejects its arguments. */
    private static final int USAGE_ERROR = 64;

    private static final int HARNESS_ERROR = 70;

    /** The exit codes of a JVM that SIGINT or SIGTERM has reached before its run could handle them. */
    private static final List<Integer> STOPPED = List.of(130, 143);

    private final List<String> schism;
    private final Path baseDirectory;
    private final Path runs;
    private volatile @Nullable ProcessHandle running;
    private boolean failFast = true;
    private Optional<Duration> stopAfter = Optional.empty();
    private boolean cutShort;
    private @Nullable Process child;
    private RunOutput output;
    private Optional<StartedRun> last = Optional.empty();

    /**
     * The outcome of a run. Immutable.
     *
     * @param verdict the verdict, or null if the run ended without one
     * @param reason the reason for the verdict, or the error
     * @param directory the run directory, or null if there is none
     * @param took the duration, including setup and checking
     * @param failedFast whether the run may have been ended early by {@code --fail-fast}
     * @param lost whether the run may have found something that it could not report
     */
    public record ProcessOutcome(
            @Nullable Verdict verdict,
            String reason,
            @Nullable Path directory,
            Duration took,
            boolean failedFast,
            boolean lost) {
        public ProcessOutcome(@Nullable Verdict verdict, String reason, @Nullable Path directory, Duration took) {
            this(verdict, reason, directory, took, false, false);
        }
    }

    /**
     * A started child process. It is stored on disk so that, if the parent Schism process is killed, the next one can
     * adopt the run's outcome.
     */
    record StartedRun(long pid, Instant at, List<String> command, TestSpec test) {
        static final StoredFormat<StartedRun> FORMAT = ResumeFiles.Running.FORMAT.as(
                run -> new StartedRun(run.pid(), run.at(), run.command(), StoredTests.read(run.test())),
                run -> new ResumeFiles.Running(run.pid, run.at, run.command, run.test.toMap()));

        StartedRun {
            Objects.requireNonNull(at, "at");
        }

        /** Returns the child process, or empty if it has exited. Ignores a newer process that has reused the PID. */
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
     * @param baseDirectory the directory that holds {@code runs} and the output of the last run
     */
    public RunProcess(List<String> schism, Path baseDirectory) {
        this(schism, baseDirectory, baseDirectory.resolve("runs"));
    }

    /** Creates a launcher whose runs are not below {@code baseDirectory}. */
    public RunProcess(List<String> schism, Path baseDirectory, Path runs) {
        this.runs = runs.toAbsolutePath();
        this.schism = List.copyOf(schism);
        this.baseDirectory = baseDirectory.toAbsolutePath();
        this.output = new RunOutput(this.baseDirectory);
    }

    @Override
    public void failFast(boolean enabled) {
        failFast = enabled;
    }

    @Override
    public void stopAfter(Duration limit) {
        stopAfter = Optional.of(limit);
    }

    @Override
    public boolean cutShort() {
        return cutShort;
    }

    @Override
    public boolean rejectedArguments() {
        return exitCode().equals(Optional.of(USAGE_ERROR));
    }

    /** Returns the exit code of the last run; empty if it has not ended, or was started by another process. */
    private Optional<Integer> exitCode() {
        // The handle reports the exit before the process does.
        return Optional.ofNullable(child)
                .filter(process -> !process.toHandle().isAlive())
                .map(process -> process.onExit().join().exitValue());
    }

    @Override
    public Optional<Path> adapterError() {
        return last.filter(run -> rejectedArguments())
                .flatMap(this::directoryOf)
                .map(RunDirectory::adapterErrorFile)
                .filter(Files::exists);
    }

    /** Returns the test as a child runs it. Data is not kept, because there can be hundreds of failing runs. */
    private TestSpec withFailFast(TestSpec test) {
        return failFast && !test.has(TestKey.FAIL_FAST)
                ? test.with(TestKey.FAIL_FAST, true).withDefault(TestKey.KEEP_DATA, false)
                : test;
    }

    /** Returns where a child finds its test. One that no command line can repeat is kept beside the runs. */
    private Path testFile(TestSpec test) {
        return test.inlinePlan().isEmpty()
                ? baseDirectory.resolve("last-test.yaml")
                : runs.resolve("tests")
                        .resolve(UUID.nameUUIDFromBytes(TestFile.format(test).getBytes(StandardCharsets.UTF_8))
                                + ".yaml");
    }

    /**
     * Runs a test. If an earlier parent process started the same run and was then killed, returns the outcome of that
     * run instead. Call {@link #recorded} once the outcome is stored.
     *
     * @param arguments the subcommand, and its arguments that are not part of the test
     * @param requested the test, which the child receives as a file; a replay has its own file, and receives options
     */
    @Override
    public ProcessOutcome run(List<String> arguments, TestSpec requested) {
        cutShort = false;
        child = null;
        boolean asFile = !arguments.get(0).equals(CampaignRun.REPLAY);
        TestSpec test = (arguments.get(0).equals(CampaignRun.TEST) ? withFailFast(requested) : requested)
                .resolvedAgainst(Path.of(""));
        List<String> command = new ArrayList<>(schism);
        command.addAll(arguments);
        command.addAll(asFile ? List.of(testFile(test).toString()) : test.arguments());
        command.addAll(List.of("--json", "--runs", runs.toString()));
        try {
            return adoptOrphan(command, test).orElseGet(() -> ended(start(command, test)));
        } finally {
            running = null;
        }
    }

    /**
     * Records that the caller has stored the last run's outcome, so that a later Schism process does not return that
     * outcome again.
     */
    @Override
    public void recorded() {
        try {
            Owned.recognized(
                            markerFile(),
                            own -> JsonLines.readFirst(own, StartedRun.FORMAT).isPresent())
                    .delete();
        } catch (IOException e) {
            throw new EnvironmentException("cannot remove " + markerFile() + ": " + e.getMessage(), e);
        }
    }

    @Override
    public Optional<ProcessOutcome> adopt(Instant notBefore) {
        try {
            return adoptOrphan(orphan -> !orphan.at().isBefore(notBefore));
        } finally {
            running = null;
        }
    }

    @Override
    public RunProcess sibling(Path directory) {
        RunProcess sibling = new RunProcess(schism, directory, runs);
        sibling.failFast(failFast);
        return sibling;
    }

    private StartedRun start(List<String> command, TestSpec test) {
        try {
            Files.createDirectories(baseDirectory);
            Path file = testFile(test);
            Files.createDirectories(file.resolveSibling(""));
            AtomicFile.write(file, TestFile.format(test));
            ProcessBuilder builder = new ProcessBuilder(command);
            builder.environment().putAll(Secrets.forChild());
            if (test.has(TestKey.COMPOSE)) {
                builder.environment().putAll(CommandScope.forChild()); // for one trial start
            }
            child = output.start(JvmOptions.withoutInherited(builder)
                    .redirectError(err().toFile())
                    .redirectInput(ProcessBuilder.Redirect.from(new File("/dev/null"))));
            ProcessHandle process = child.toHandle();
            running = process;
            StartedRun startedRun = new StartedRun(process.pid(), Instant.now(), command, test);
            last = Optional.of(startedRun);
            try {
                AtomicFile.write(markerFile(), Json.line(StartedRun.FORMAT.write(startedRun)));
            } catch (RunStoreException e) {
                // The run continues, but cannot be adopted if this process is killed.
            }
            return startedRun;
        } catch (IOException e) {
            throw new EnvironmentException("cannot start " + schism.get(0) + ": " + e.getMessage(), e);
        }
    }

    /**
     * Awaits a run whose parent process was killed. Returns empty if there is no such run, or if it had other arguments
     * or was killed too.
     */
    private Optional<ProcessOutcome> adoptOrphan(List<String> command, TestSpec test) {
        // A time limit depends on the budget that was left when the run started.
        return adoptOrphan(orphan -> orphan.command().equals(command)
                && orphan.test().without(TestKey.TIME_LIMIT).equals(test.without(TestKey.TIME_LIMIT)));
    }

    private Optional<ProcessOutcome> adoptOrphan(Predicate<StartedRun> wanted) {
        Optional<StartedRun> startedRun =
                JsonLines.read(markerFile(), StartedRun.FORMAT).stream().findFirst();
        // The marker may have come from another machine, and must not make this one end an unrelated process.
        boolean unrelated = startedRun
                .flatMap(StartedRun::process)
                .flatMap(process -> process.info().arguments())
                .filter(arguments -> !List.of(arguments).contains(runs.toString()))
                .isPresent();
        if (startedRun.isEmpty() || unrelated) {
            return Optional.empty();
        }
        child = null;
        output = new RunOutput(baseDirectory);
        return Optional.of(ended(startedRun.get()))
                .filter(ended -> wanted.test(startedRun.get()) && (ended.verdict() != null || ended.lost()));
    }

    private ProcessOutcome ended(StartedRun startedRun) {
        Optional<ProcessHandle> process = startedRun.process();
        Duration timeout = timeout(startedRun.test());
        boolean inTime =
                process.map(running -> awaitOrTerminate(running, timeout)).orElse(true);
        // An orphan has ended when it printed its verdict. If it printed none, the file is older than the run.
        Duration took = Duration.between(
                startedRun.at(),
                process.isPresent() ? Instant.now() : Collections.max(List.of(startedRun.at(), output.written())));
        try {
            output.drain();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new EnvironmentException("interrupted", e);
        }
        return printed(Printed.class)
                .filter(printed -> inTime || printed.verdict() == Verdict.INVALID)
                .map(printed -> printed.after(took))
                .or(() -> storedViolation(startedRun, took))
                .orElseGet(() -> inTime
                        ? withoutVerdict(startedRun, took, process.isPresent())
                        : new ProcessOutcome(
                                null,
                                "the run did not end within " + timeout.toMinutes() + " min",
                                null,
                                took,
                                false,
                                true));
    }

    /**
     * Tells a run that has tested nothing, which a retry can replace, from one whose result is lost.
     *
     * @param awaited whether this process has seen it alive
     */
    private ProcessOutcome withoutVerdict(StartedRun startedRun, Duration took, boolean awaited) {
        Optional<String> error = lastError(err());
        Optional<Integer> exit = exitCode();
        boolean lost;
        if (output.wasPrinted()) {
            lost = true;
        } else if (exit.isEmpty() && !awaited && error.isEmpty()) {
            lost = false; // a run that was killed with its campaign is as unfinished as the campaign
        } else if (rejectedArguments()) {
            lost = false;
        } else if (exit.isEmpty() || exit.get() == HARNESS_ERROR) {
            lost = error.map(FullDisk::isNamedIn).orElse(true) || hasHistory(startedRun);
        } else {
            // That includes 1, which is also the exit code of a JVM that cannot start, and so proves no violation.
            lost = !STOPPED.contains(exit.get()) || hasHistory(startedRun);
        }
        String reason = error.orElse("the run ended without a verdict or an error message"
                + exit.map(code -> " (exit code " + code + ")").orElse(""));
        return new ProcessOutcome(null, reason, null, took, false, lost);
    }

    /** Returns whether a run has got as far as its workload. */
    private boolean hasHistory(StartedRun startedRun) {
        try {
            return directoryOf(startedRun)
                    .filter(run -> run.history().exists())
                    .flatMap(RunDirectory::readInfo)
                    .filter(info -> !info.started().isBefore(startedRun.at()))
                    .isPresent();
        } catch (RunStoreException damaged) {
            return true;
        }
    }

    /** Returns the violation that a run stored before it hung or died. A retry might not find it again. */
    private Optional<ProcessOutcome> storedViolation(StartedRun startedRun, Duration took) {

        try {
            Optional<RunDirectory> latest = directoryOf(startedRun);
            if (latest.isEmpty()) {
                return Optional.empty();
            }
            boolean concluded = Files.exists(latest.get().verdictFile());
            Instant written = Files.getLastModifiedTime(
                            concluded
                                    ? latest.get().verdictFile()
                                    : latest.get().interimFile())
                    .toInstant();
            if (written.isBefore(startedRun.at())) {
                return Optional.empty();
            }
            // The store resolves links, but callers need a path below the directory as they named it.
            Path directory = runs.resolve(
                    runs.toRealPath().relativize(latest.get().path().toRealPath()));
            boolean failsFast = startedRun.test().find(TestKey.FAIL_FAST).orElse(false);
            Optional<Result> violation = concluded
                    ? latest.get().readObserved().filter(Observed::failed).map(run -> Judge.run(run, TestTarget.NONE))
                    : StoredRun.announcements(latest.get()).stream().findFirst().map(RunProcess::announced);
            Duration atLeast = took.isZero() ? Duration.between(startedRun.at(), written) : took;
            return violation.map(result ->
                    new ProcessOutcome(result.verdict(), result.reason(), directory, atLeast, failsFast, !concluded));
        } catch (IOException | RunStoreException e) {
            return Optional.empty(); // the run did not get that far
        }
    }

    /** Returns the result of a run that has stored nothing but the announcement of a violation. */
    private static Result announced(String violation) {
        String reason = violation + ", and the run ended without a verdict; run schism check on it";
        Problem lost = new Problem(Problem.Kind.LOST_RESULT, reason);
        return CampaignRun.resultOf(
                reason, List.of(CampaignRun.unidentifiedFailure(reason)), List.of(lost), Scope.EMPTY);
    }

    /** Returns the latest directory that may be that of a run. The runs of other jobs differ in seed or kind. */
    private Optional<RunDirectory> directoryOf(StartedRun startedRun) {
        RunStore store = RunStore.at(runs);
        Optional<Long> seed = startedRun.test().find(TestKey.SEED);
        if (seed.isEmpty()) {
            return store.latest();
        }
        boolean searches = startedRun.command().contains(CampaignRun.EXPLORE);
        return store.runs().stream()
                .filter(run -> run.readInfo()
                        .filter(info -> info.seed() == seed.get() && info.inLockStep() == searches)
                        .isPresent())
                .findFirst();
    }

    /** Returns the time after which a run counts as hung. */
    static Duration timeout(TestSpec test) {
        return RUN_TIMEOUT.plus(test.find(TestKey.TIME_LIMIT).orElse(Duration.ZERO));
    }

    /** Returns whether the process exited before the timeout, and terminates it otherwise. */
    private boolean awaitOrTerminate(ProcessHandle process, Duration timeout) {
        running = process;
        if (stopAfter.filter(limit -> limit.compareTo(timeout) < 0).isPresent()
                && !endsWithin(process, stopAfter.get())) {
            cutShort = terminate(process);
            return true;
        }
        boolean inTime = endsWithin(process, timeout);
        if (!inTime) {
            end(process);
        }
        return inTime;
    }

    private Path err() {
        return baseDirectory.resolve("last-run.log");
    }

    /** Returns the marker file that exists from the start of a run until its outcome is recorded. */
    private Path markerFile() {
        return baseDirectory.resolve("running.json");
    }

    /** The part of the output of {@code test --json} that a campaign needs. */
    private record Printed(
            @Nullable Verdict verdict, String reason, String directory, boolean failedFast, boolean lost) {
        ProcessOutcome after(Duration took) {
            Path run = directory.isEmpty() ? null : Path.of(directory).toAbsolutePath();
            return new ProcessOutcome(
                    Objects.requireNonNullElse(verdict, Verdict.UNKNOWN), reason, run, took, failedFast, lost);
        }
    }

    /**
     * Stops the current run, which still checks its partial history. Signals the child process only after a grace
     * period, because the child may already have received Ctrl-C from the terminal.
     */
    @Override
    public void stop() {
        ProcessHandle process = running;
        if (process != null) {
            end(process);
        }
    }

    private static void end(ProcessHandle process) {
        if (!endsWithin(process, GRACE)) {
            terminate(process);
        }
    }

    /** Returns false if the process had to be killed. */
    private static boolean terminate(ProcessHandle process) {
        process.destroy();
        if (!endsWithin(process, GRACE.multipliedBy(2))) {
            process.destroyForcibly();
            return false;
        }
        return true;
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

    @Override
    public <T> Optional<T> printed(Class<T> type) {
        return Json.read(output.json(), type);
    }

    /** Returns the run's last error message, which may be followed by the tail of a node's log. */
    private static Optional<String> lastError(Path err) {
        try {
            return Files.readAllLines(err).stream()
                    .filter(line -> line.startsWith("schism: "))
                    .reduce((first, last) -> last)
                    .map(line -> line.substring("schism: ".length()));
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
