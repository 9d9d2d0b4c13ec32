package io.schism.docker.internal;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.InspectContainerResponse.ContainerState;
import io.schism.api.environment.EnvironmentException;
import io.schism.nemesis.Polling;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

/**
 * Awaits the jobs of a Compose project. A job is a service that finishes in the trial start, such as one that creates
 * users or restores a backup. It finishes by exiting with status 0, or by idling for good.
 */
final class SetUp {
    /** How long the trial start waits, once the nodes serve, to see whether a service exits. */
    static final Duration TRIAL_TIMEOUT = Duration.ofMinutes(1);

    /** How long a service may take that is known to be a job. */
    static final Duration TIMEOUT = Duration.ofMinutes(5);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    enum Progress {
        RUNNING,
        DONE,
        FAILED
    }

    private final DockerClient client;
    private final ComposeModel model;
    private final ComposeCommand compose;
    private final Predicate<String> mayIdle;

    /** Creates an instance for which only the services that match {@code mayIdle} finish by idling. */
    SetUp(DockerClient client, ComposeModel model, ComposeCommand compose, Predicate<String> mayIdle) {
        this.mayIdle = mayIdle;
        this.client = client;
        this.model = model;
        this.compose = compose;
    }

    /** Changes the restart policy of some services of a project, so that they stay down once they have succeeded. */
    static void runOnce(ObjectNode project, Predicate<String> jobs) {
        for (var entry : project.path("services").properties()) {
            if (jobs.test(entry.getKey()) && entry.getValue() instanceof ObjectNode service) {
                if (service.path("restart").asString("").matches("always|unless-stopped")) {
                    service.put("restart", "on-failure");
                }
                if (service.at("/deploy/restart_policy") instanceof ObjectNode policy
                        && policy.path("condition").asString("").equals("any")) {
                    policy.put("condition", "on-failure");
                }
            }
        }
    }

    /** Returns how far all containers of a service are. One that the engine will restart is running. */
    Progress progress(String service) {
        List<String> containers = compose.containers(service);
        List<ContainerState> states = containers.stream().map(this::state).toList();
        if (states.stream().anyMatch(state -> !Boolean.TRUE.equals(state.getRunning()) && isError(state))) {
            return Progress.FAILED;
        }
        boolean done = states.stream().allMatch(state -> "exited".equals(state.getStatus()))
                || (mayIdle.test(service)
                        && containers.stream()
                                .allMatch(id -> ProcessTree.of(client, id).idles()));
        return done && !containers.isEmpty() ? Progress.DONE : Progress.RUNNING;
    }

    /** Returns whether a container of a service has exited with an error, even if the engine restarts it. */
    boolean hasFailed(String service) {
        return compose.containers(service).stream().map(this::state).anyMatch(SetUp::isError);
    }

    /**
     * Waits until the jobs are done, and ends those that idle, as they might wake up and write.
     *
     * @throws EnvironmentException if one fails or does not finish
     */
    void await(Collection<String> jobs) {
        for (String job : jobs) {
            if (Polling.until(it -> it != Progress.RUNNING, () -> progress(job), POLL_INTERVAL, TIMEOUT)
                    != Progress.DONE) {
                throw failure(job);
            }
            compose.containers(job).stream()
                    .filter(id -> Boolean.TRUE.equals(state(id).getRunning()))
                    .forEach(id -> client.killContainerCmd(id).exec());
        }
    }

    /** Returns the error about a job that has failed or is still running. */
    EnvironmentException failure(String job) {
        String outcome = compose.containers(job).stream()
                .filter(id ->
                        isError(state(id)) || Boolean.TRUE.equals(state(id).getRunning()))
                .findFirst()
                .map(id ->
                        (isError(state(id)) ? "exits with status " + state(id).getExitCodeLong() : "does not finish")
                                + ContainerLogs.cause(client, id))
                .orElse("fails");
        return new EnvironmentException(model.file() + ": set-up service " + job + " " + outcome
                + "; repair it, or give it profiles: [manual] to leave it out");
    }

    private ContainerState state(String container) {
        return client.inspectContainerCmd(container).exec().getState();
    }

    private static boolean isError(ContainerState state) {
        return !Objects.equals(state.getExitCodeLong(), 0L);
    }
}
