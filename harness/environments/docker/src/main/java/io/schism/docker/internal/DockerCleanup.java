package io.schism.docker.internal;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.ListVolumesResponse;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.Container;
import com.github.dockerjava.api.model.Network;
import io.schism.api.environment.EnvironmentException;
import io.schism.nemesis.Polling;
import io.schism.nemesis.spi.thread.DaemonThread;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Removes the containers, networks and volumes of runs. Finds them by label, so it also works after the harness has
 * died, and retries while the engine restarts. Thread-safe.
 */
public final class DockerCleanup {
    static final String SIDECAR_SUFFIX = "-side";
    static final String AGENT_SUFFIX = "-agent";
    static final String TRACER_SUFFIX = "-clock";
    static final String ATTACHED_SUFFIX = "-net";

    /**
     * The label that identifies the harness process. It distinguishes two processes whose runs share a name because
     * they started in the same second with the same seed.
     */
    private static final String OWNER_LABEL = "io.schism.harness";

    /** The label of a {@linkplain #borrow marker volume}. Its value is the ID of the user's container. */
    private static final String BORROWED_LABEL = "io.schism.borrowed";

    private static final String OWNER = UUID.randomUUID().toString();

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration GRACE = Duration.ofSeconds(5);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);

    private final DockerClient client;

    public DockerCleanup(DockerEngine engine) {
        this.client = engine.client();
    }

    /** Converts the name of a run directory to the run name used in container names and labels. */
    public static String name(String directory) {
        return directory.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "-");
    }

    /**
     * Removes the containers, networks and volumes of a run, regardless of which harness process created them.
     *
     * @param run the {@link #name} of the run, or empty for all runs
     * @return a description of each removed resource
     * @throws EnvironmentException if a resource could not be removed within a minute
     */
    public List<String> remove(Optional<String> run) {
        return remove(
                List.of(run.map(name -> DockerEngine.RUN_LABEL + "=" + name).orElse(DockerEngine.RUN_LABEL)));
    }

    /** Like {@link #remove(Optional)}, but removes only the resources that this process created. */
    void removeOwn(String run) {
        var unused = remove(List.of(DockerEngine.RUN_LABEL + "=" + run, OWNER_LABEL + "=" + OWNER));
    }

    private List<String> remove(List<String> labels) {
        CompletableFuture<List<String>> result = new CompletableFuture<>();
        // Use a separate thread: a hung engine never responds, and interrupting the caller must not abort cleanup.
        Thread thread = DaemonThread.start("schism-cleanup", () -> removeWithRetries(TIMEOUT, labels, result));
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return result.get(TIMEOUT.plus(GRACE).toSeconds(), TimeUnit.SECONDS);
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        } catch (TimeoutException e) {
            thread.interrupt();
            throw cleanupFailure("the engine is not responding", e);
        } catch (ExecutionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw cleanupFailure(String.valueOf(cause.getMessage()), cause);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private static EnvironmentException cleanupFailure(String reason, Throwable cause) {
        return new EnvironmentException(
                "could not remove the run's containers, networks and volumes (" + reason
                        + "); run schism clean once the container engine responds",
                cause);
    }

    private void removeWithRetries(Duration timeout, List<String> labels, CompletableFuture<List<String>> result) {
        List<String> removed = new ArrayList<>();
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!result.isDone()) {
            try {
                removeOnce(labels, removed);
                result.complete(removed);
            } catch (RuntimeException e) {
                // The engine may be restarting. docker-java wraps a refused connection in a plain RuntimeException.
                if (System.nanoTime() > deadline || !Polling.sleep(RETRY_INTERVAL)) {
                    result.completeExceptionally(e);
                }
            }
        }
    }

    private void removeOnce(List<String> labels, List<String> removed) {
        List<Container> containers = new ArrayList<>(client.listContainersCmd()
                .withShowAll(true)
                .withLabelFilter(labels)
                .exec());
        containers.sort(Comparator.comparingInt(container -> removalRank(String.join(",", container.getNames()))));
        for (Container container : containers) {
            ignoreIfMissing(() -> client.removeContainerCmd(container.getId())
                    .withForce(true)
                    .withRemoveVolumes(true)
                    .exec());
            removed.add("container " + String.join(",", container.getNames()));
        }
        for (Network network :
                client.listNetworksCmd().withFilter("label", labels).exec()) {
            ignoreIfMissing(() -> client.removeNetworkCmd(network.getId()).exec());
            removed.add("network " + network.getName());
        }
        ListVolumesResponse volumes =
                client.listVolumesCmd().withFilter("label", labels).exec();
        for (var volume : Optional.ofNullable(volumes.getVolumes()).orElse(List.of())) {
            removeVolume(volume.getName(), volume.getLabels().get(BORROWED_LABEL));
            removed.add("volume " + volume.getName());
        }
    }

    /**
     * Records that a run may pause one of the user's containers, so that cleanup can unpause it even after Schism was
     * killed. Docker cannot label an existing container, so the record is an empty marker volume. Returns its name.
     */
    static String borrow(DockerClient client, String run, String container) {
        Map<String, String> labels = new HashMap<>(labels(run));
        labels.put(BORROWED_LABEL, container);
        return client.createVolumeCmd().withLabels(labels).exec().getName();
    }

    /** Removes a volume. If it is a {@linkplain #borrow marker}, first unpauses the container that it names. */
    void removeVolume(String volume, @Nullable String borrowed) {
        if (borrowed != null) {
            ignoreIfMissing(() -> thaw(borrowed));
        }
        ignoreIfMissing(() -> client.removeVolumeCmd(volume).exec());
    }

    private void thaw(String container) {
        if (Boolean.TRUE.equals(
                client.inspectContainerCmd(container).exec().getState().getPaused())) {
            new Freezer(client).thaw(container);
        }
    }

    /**
     * Ranks containers by name, so that each is removed before the one whose namespace it joined: tracers, nodes,
     * the agent that serves their disks, and sidecars. Podman refuses to remove a container that another depends on.
     */
    static int removalRank(String name) {
        if (name.endsWith(TRACER_SUFFIX) || name.endsWith(ATTACHED_SUFFIX)) {
            return 0;
        }
        if (name.endsWith(AGENT_SUFFIX)) {
            return 2;
        }
        return name.endsWith(SIDECAR_SUFFIX) ? 3 : 1;
    }

    /** Returns the labels that identify the resources of a run. */
    public static Map<String, String> labels(String run) {
        return Map.of(DockerEngine.RUN_LABEL, run, OWNER_LABEL, OWNER);
    }

    private static void ignoreIfMissing(Runnable removal) {
        try {
            removal.run();
        } catch (NotFoundException removed) {
            return; // removed concurrently
        } catch (DockerException e) {
            if (!String.valueOf(e.getMessage()).contains("already in progress")) {
                throw e;
            }
        }
    }
}
