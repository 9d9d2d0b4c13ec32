package io.schism.docker.internal;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.exception.NotFoundException;
import io.schism.api.environment.EnvironmentException;
import io.schism.base.spi.file.Owner;
import io.schism.base.spi.file.Sha256;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.base.spi.thread.Deadline;
import io.schism.docker.internal.owned.OwnedResources;
import io.schism.docker.internal.owned.OwnedResources.Resource;
import io.schism.results.spi.report.CommandLine;
import io.schism.results.spi.store.RunLock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/**
 * Removes the containers, networks and volumes of runs. Finds them by label, so it also works after the harness has
 * died, and retries while the engine restarts. Thread-safe.
 */
public final class DockerCleanup {
    static final String SIDECAR_SUFFIX = "-side";
    static final String AGENT_SUFFIX = "-agent";
    static final String TRACER_SUFFIX = "-clock";
    static final String ATTACHED_SUFFIX = "-net";

    /** The label of a {@linkplain #borrow marker volume}. Its value is the ID of the user's container. */
    private static final String BORROWED_LABEL = "io.schism.borrowed";

    private static final int TAG_DIGITS = 6;
    private static final int PARALLEL_REMOVALS = 8;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration GRACE = Duration.ofSeconds(5);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);

    private final DockerClient client;
    private final OwnedResources owned;

    public DockerCleanup(DockerEngine engine) {
        this.client = engine.client();
        this.owned = new OwnedResources(client);
    }

    /**
     * Returns what the names and labels of a run's resources contain: its {@link #name}, and a tag that differs from
     * that of any other run with the same start time and seed.
     */
    static String id(Path directory) {
        return name(directory.getFileName().toString())
                + OwnedResources.TAG_SEPARATOR
                + Sha256.ofText(Owner.current() + " " + directory.toAbsolutePath(), TAG_DIGITS);
    }

    /** Converts the name of a run directory to a name that the engine accepts. */
    public static String name(String directory) {
        return directory.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "-");
    }

    /**
     * Removes the containers, networks and volumes of runs that have ended. Those of a run of which neither the lock nor
     * the process can be seen from here are removed only if it is named.
     *
     * @param run the {@link #name} of the run, or empty for all runs
     * @return a line for each removed resource, and for each run that was kept
     * @throws EnvironmentException if a resource could not be removed within a minute
     */
    public List<String> remove(Optional<String> run) {
        return remove(run, resource -> true, resource -> resource.isRemovable(run.isPresent()));
    }

    /** Removes the resources that this process created for a run. */
    void removeOwn(String run) {
        var _ = remove(Optional.of(run), Resource::isOwn, resource -> true);
    }

    private List<String> remove(Optional<String> run, Predicate<Resource> wanted, Predicate<Resource> removable) {
        CompletableFuture<List<String>> result = new CompletableFuture<>();
        // Use a separate thread: a hung engine never responds, and interrupting the caller must not abort cleanup.
        Thread thread = DaemonThread.start(
                "schism-cleanup", () -> removeWithRetries(lines -> removeOnce(run, wanted, removable, lines), result));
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

    private static void removeWithRetries(Consumer<Set<String>> attempt, CompletableFuture<List<String>> result) {
        Set<String> lines = new LinkedHashSet<>();
        Deadline deadline = Deadline.after(TIMEOUT);
        while (!result.isDone()) {
            try {
                attempt.accept(lines);
                result.complete(List.copyOf(lines));
            } catch (RuntimeException e) {
                // The engine may be restarting. docker-java wraps a refused connection in a plain RuntimeException.
                if (!deadline.sleepBeforeRetry(RETRY_INTERVAL)) {
                    result.completeExceptionally(e);
                }
            }
        }
    }

    private void removeOnce(
            Optional<String> run, Predicate<Resource> wanted, Predicate<Resource> removable, Set<String> lines) {
        List<Resource> resources = owned.list(run).stream()
                .filter(wanted)
                .sorted(Comparator.comparing(Resource::kind).thenComparingInt(it -> removalRank(it.name())))
                .toList();
        List<List<Resource>> groups = resources.stream()
                .collect(Collectors.groupingBy(
                        it -> List.of(it.kind(), removalRank(it.name())), LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .flatMap(alike -> alike.stream().gather(Gatherers.windowFixed(PARALLEL_REMOVALS)))
                .toList();
        for (List<Resource> group : groups) {
            Map<Resource, String> outcomes = new ConcurrentHashMap<>();
            try {
                // The engine mostly waits for the kernel while it removes a container.
                DaemonThread.forEach(
                        "schism-cleanup",
                        group,
                        resource -> outcomes.put(
                                resource, removable.test(resource) ? remove(resource, run) : whyKept(resource)));
            } catch (CompletionException e) {
                throw e.getCause() instanceof RuntimeException cause ? cause : e;
            } finally {
                group.stream().filter(outcomes::containsKey).map(outcomes::get).forEach(lines::add);
            }
        }
    }

    private String remove(Resource resource, Optional<String> run) {
        resource.label(BORROWED_LABEL).ifPresent(this::thaw);
        owned.remove(resource, run.isPresent());
        return "removed " + resource.kind().name().toLowerCase(Locale.ROOT) + " " + resource.name();
    }

    private static String whyKept(Resource resource) {
        String run = name(resource.run());
        return "kept the containers of run " + run
                + (resource.state() == Owner.State.ALIVE
                        ? ", which is in progress"
                        : ", whose process cannot be seen from here; if it has ended, run: " + CommandLine.launcher()
                                + " clean --run " + run);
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

    /** Unpauses the container that a {@linkplain #borrow marker} of a run names, and removes the marker. */
    void giveBack(String run, String marker) {
        var _ = remove(
                Optional.of(run),
                resource -> resource.isOwn() && resource.name().equals(marker),
                resource -> true);
    }

    private void thaw(String container) {
        try {
            if (Boolean.TRUE.equals(
                    client.inspectContainerCmd(container).exec().getState().getPaused())) {
                new Freezer(client).thaw(container);
            }
        } catch (NotFoundException removed) {
            return; // nothing is left to unpause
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

    /** Returns the labels that identify the resources of a run, and lead to its lock. */
    public static Map<String, String> labels(String run) {
        Map<String, String> labels = new HashMap<>(OwnedResources.labels(run));
        RunLock.heldByThisProcess().stream()
                .filter(directory -> id(directory).equals(run))
                .forEach(directory -> labels.put(
                        OwnedResources.DIRECTORY_LABEL,
                        directory.toAbsolutePath().toString()));
        return Map.copyOf(labels);
    }
}
