package io.schism.nightly.internal.kubernetes;

import io.schism.api.environment.EnvironmentException;
import io.schism.base.spi.json.Json;
import io.schism.base.spi.process.JvmOptions;
import io.schism.base.spi.text.InputLimit;
import io.schism.base.spi.text.LineSplitter;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.nemesis.Polling;
import io.schism.results.spi.store.AtomicFile;
import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The main process of a shard's pod. It waits for the caller's instructions, runs the shard, and stays until the caller
 * has fetched the results, because they exist only in the pod. Call {@link #run} once. {@link #stop} is thread-safe.
 */
public final class PodAgent {
    /** The exit code of a process that SIGTERM has ended. Kubernetes replaces the pod, since it is not 0. */
    private static final int TERMINATED = 143;

    private static final Duration POLL_PERIOD = Duration.ofMillis(200);

    /** A caller that has been silent for this long is considered gone. */
    private static final Duration HEARTBEAT_TIMEOUT = Duration.ofSeconds(30);

    private final PodDirectory directory;
    private final List<String> schism;
    private final Consumer<String> log;
    private volatile boolean stopped;

    /** The content of {@link PodDirectory#start}. */
    record Start(List<String> arguments) {}

    /**
     * Creates the agent.
     *
     * @param root the pod's working directory
     * @param schism the command that starts Schism, without a subcommand
     * @param log receives the shard's output, for {@code kubectl logs}
     */
    public PodAgent(Path root, List<String> schism, Consumer<String> log) {
        this.directory = new PodDirectory(root);
        this.schism = List.copyOf(schism);
        this.log = log;
    }

    /** Runs the shard, and returns the pod's exit code. */
    public int run() {
        log.accept("waiting for schism nightly --on kubernetes to send the plan");
        try {
            await(() -> stopped || Files.exists(directory.start()) || released());
            if (!stopped && !released()) {
                runShard();
                await(() -> released() || abandoned());
            }
            return released() ? Integer.parseInt(Files.readString(directory.released())) : TERMINATED;
        } catch (IOException e) {
            throw new EnvironmentException("cannot run the shard: " + e.getMessage(), e);
        }
    }

    /**
     * Handles SIGTERM. If a caller is connected, the shard ends its current run, and the caller fetches it. Otherwise
     * nothing can be saved, and the pod exits at once.
     */
    public void stop() {
        stopped = true;
    }

    private void runShard() throws IOException {
        List<String> command = new ArrayList<>(schism);
        List<String> given = Json.read(Files.readString(directory.start()), Start.class)
                .orElseThrow(() -> new IOException(directory.start() + " is corrupt"))
                .arguments();
        command.addAll(command.indexOf("-cp"), given.subList(0, given.indexOf("--")));
        command.addAll(given.subList(given.indexOf("--") + 1, given.size()));
        Process shard = JvmOptions.withoutInherited(new ProcessBuilder(command))
                .directory(directory.root().toFile())
                .redirectErrorStream(true)
                .start();
        shard.getOutputStream().close();
        Thread output = DaemonThread.start("schism-shard-output", () -> copyOutput(shard));
        await(() -> stopped || !shard.isAlive());
        shard.toHandle().destroy(); // unlike Process.destroy, this leaves the output open
        await(() -> abandoned() || (!shard.isAlive() && !output.isAlive()));
        if (shard.isAlive()) {
            shard.destroyForcibly();
        } else {
            AtomicFile.write(directory.exited(), Integer.toString(shard.exitValue()));
        }
    }

    private void copyOutput(Process shard) {
        try (Reader lines = shard.inputReader(StandardCharsets.UTF_8);
                Writer file = Files.newBufferedWriter(directory.output())) {
            new LineSplitter(InputLimit.NODE_LOG_LINE.value()).readAll(lines, (line, number, end) -> {
                log.accept(line);
                file.write(line + "\n");
                file.flush();
            });
        } catch (IOException e) {
            log.accept("cannot copy the shard's output: " + e.getMessage());
        }
    }

    private boolean released() {
        return Files.exists(directory.released());
    }

    /** Returns whether the pod is terminating and no caller is there to fetch its results. */
    private boolean abandoned() {
        long silentMs =
                System.currentTimeMillis() - directory.heartbeat().toFile().lastModified();
        return stopped && silentMs > HEARTBEAT_TIMEOUT.toMillis();
    }

    private static void await(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            if (!Polling.sleep(POLL_PERIOD)) {
                throw new EnvironmentException("interrupted");
            }
        }
    }
}
