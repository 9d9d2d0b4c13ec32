package io.schism.explore.internal.search;

import io.schism.api.system.EmbeddedServers;
import io.schism.api.system.LockStep;
import io.schism.api.system.SystemOptions;
import io.schism.explore.internal.engine.Episode;
import io.schism.explore.internal.engine.Stepper;
import io.schism.explore.internal.engine.Workspace;
import io.schism.explore.internal.schedule.ClusterShape;
import io.schism.linux.spi.SteppedProcess;
import io.schism.nemesis.spi.thread.DaemonThread;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** Runs episodes of one build in parallel, each on a thread and in a workspace of its own. Thread-safe. */
public final class EpisodePool implements AutoCloseable {
    private final LockStep system;
    private final Optional<String> program;
    private final int size;
    private final Map<Map<String, String>, LockStep.Servers> servers = new ConcurrentHashMap<>();
    private final Map<Thread, Workspace> workspaces = new ConcurrentHashMap<>();
    private final ExecutorService threads;
    private Optional<String> disksUnsupportedReason = Optional.empty();

    /**
     * Creates a pool without starting anything.
     *
     * @param program the value of {@code --binary}
     * @param size how many episodes run at once
     */
    public EpisodePool(LockStep system, Optional<String> program, int size) {
        this.system = system;
        this.program = program;
        this.size = size;
        threads = Executors.newFixedThreadPool(size, DaemonThread.named("schism-episode"));
    }

    /**
     * Returns the servers with the given settings.
     *
     * @throws IllegalArgumentException if the system rejects the settings
     */
    public LockStep.Servers servers(Map<String, String> settings) {
        return servers.computeIfAbsent(settings, first -> {
            LockStep.Servers selected = system.lockStep(SystemOptions.local(settings, program));
            Optional<String> unsupported = SteppedProcess.unsupportedReason();
            if (unsupported.isPresent() && !(selected instanceof EmbeddedServers)) {
                throw new IllegalArgumentException(unsupported.get() + "; use schism test here");
            }
            return selected;
        });
    }

    /**
     * Creates the workspaces. Call this once, before the first episode.
     *
     * @param logFiles see {@link Workspace#Workspace}
     */
    public void open(Optional<Pattern> logFiles) throws IOException {
        // A fixed thread pool starts a new thread for each of its first tasks.
        List<CompletableFuture<Workspace>> opening = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            int index = i;
            opening.add(onThread(() -> {
                SteppedProcess.pinThread(index, size);
                Workspace workspace = new Workspace(logFiles);
                workspaces.put(Thread.currentThread(), workspace);
                return workspace;
            }));
        }
        for (CompletableFuture<Workspace> workspace : opening) {
            disksUnsupportedReason = disksUnsupportedReason.or(await(workspace)::disksUnsupportedReason);
        }
    }

    /** Returns why episodes cannot run on disks, or empty if they can. */
    public Optional<String> disksUnsupportedReason() {
        return disksUnsupportedReason;
    }

    int size() {
        return size;
    }

    /** Queues an episode. Get its result with {@link #await}. */
    CompletableFuture<Episode> submit(ClusterShape shape, Stepper.Script script) {
        return onThread(() -> Stepper.run(
                servers(shape.settings()),
                shape,
                Objects.requireNonNull(workspaces.get(Thread.currentThread())),
                script));
    }

    private interface Task<T> {
        T run() throws IOException;
    }

    private <T> CompletableFuture<T> onThread(Task<T> task) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return task.run();
                    } catch (IOException e) {
                        throw new CompletionException(e);
                    }
                },
                threads);
    }

    static <T> T await(CompletableFuture<T> result) throws IOException {
        try {
            return result.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof IOException failure) {
                throw failure;
            }
            throw e;
        }
    }

    /** See {@link Stepper#run}. */
    public Episode run(ClusterShape shape, Stepper.Script script) throws IOException {
        return await(submit(shape, script));
    }

    /** Waits for the running episodes, and removes the workspaces. */
    @Override
    public void close() throws IOException {
        threads.shutdown();
        try {
            var unused = threads.awaitTermination(2, TimeUnit.MINUTES);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        for (Workspace workspace : workspaces.values()) {
            workspace.close();
        }
        workspaces.clear();
    }
}
