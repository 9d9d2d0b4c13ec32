package io.schism.it.bench;

import io.schism.base.spi.process.Subprocess;
import io.schism.cli.spi.console.ExitCode;
import io.schism.it.bench.Measurement.Outcome;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Times whole commands under GNU time, one at a time, and stops each at a time limit. */
final class Stopwatch {
    static final String TIME = "/usr/bin/time";

    /** How long a stopped command may take to remove its nodes before it is killed. */
    private static final Duration GRACE = Duration.ofSeconds(15);

    private final Path usage;
    private final Path output;
    private final Duration limit;
    private final PrintWriter log;

    /** The log gets the output of each command that fails. */
    Stopwatch(Path directory, Duration limit, PrintWriter log) {
        this.usage = directory.resolve("usage");
        this.output = directory.resolve("output");
        this.limit = limit;
        this.log = log;
    }

    /** Runs a command that must exit with one of the expected codes. */
    Measurement time(ProcessBuilder command, Integer... expected) throws IOException, InterruptedException {
        try (Running running = start(command)) {
            return running.await(expected);
        }
    }

    Running start(ProcessBuilder command) throws IOException {
        return new Running(command);
    }

    /** A command that has been started. Closing it kills what is left of it. */
    final class Running implements AutoCloseable {
        private final List<String> command;
        private final long start = System.nanoTime();
        private final Process timer;

        private Running(ProcessBuilder builder) throws IOException {
            command = List.copyOf(builder.command());
            builder.command().addAll(0, List.of(TIME, "--quiet", "--output=" + usage, "--format=%U %S %M"));
            timer = builder.redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            timer.getOutputStream().close();
        }

        String output() throws IOException {
            return Files.readString(output);
        }

        /** Returns the time until the limit, which is negative after it. */
        Duration remaining() {
            return limit.minusNanos(System.nanoTime() - start);
        }

        /** Waits for at most this long, and returns whether the command has ended. */
        boolean ends(Duration within) throws InterruptedException {
            return timer.waitFor(within.toNanos(), TimeUnit.NANOSECONDS);
        }

        /** Sends SIGTERM to the command, but not to GNU time, which then reports its usage. */
        void terminate() {
            timer.children().forEach(ProcessHandle::destroy);
        }

        Measurement await(Integer... expected) throws IOException, InterruptedException {
            boolean ended = ends(remaining());
            double wall = (System.nanoTime() - start) / 1e9;
            if (!ended) {
                terminate();
                if (!ends(GRACE)) {
                    timer.descendants().toList().forEach(ProcessHandle::destroyForcibly);
                    timer.waitFor();
                }
            }
            String[] used = Files.readString(usage).strip().split(" ", -1);
            double cpu = Double.parseDouble(used[0]) + Double.parseDouble(used[1]);
            Outcome outcome = ended ? outcome(Set.of(expected)) : Outcome.STOPPED;
            return new Measurement(outcome, wall, cpu, Double.parseDouble(used[2]) / 1024, wall, 1);
        }

        private Outcome outcome(Set<Integer> expected) throws IOException {
            if (expected.contains(timer.exitValue())) {
                return Outcome.DONE;
            }
            log.println(String.join(" ", command) + " exited with " + timer.exitValue() + " instead of " + expected);
            output().lines().limit(12).forEach(line -> log.println("    " + line));
            return timer.exitValue() == ExitCode.UNKNOWN.number() ? Outcome.UNKNOWN : Outcome.FAILED;
        }

        @Override
        public void close() {
            if (timer.isAlive()) {
                Subprocess.kill(timer);
            }
        }
    }
}
