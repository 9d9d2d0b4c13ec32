package io.schism.docker.internal;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.InspectContainerResponse.ContainerState;
import io.schism.api.environment.EnvironmentException;
import io.schism.nemesis.Polling;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;

/**
 * Awaits the jobs of a Compose project. A job is a service that exits with status 0 in the trial start, such as one that
 * creates users or restores a backup.
 */
final class SetUp {
    /** How long the trial start waits, once the nodes serve, to see whether a service exits. */
    static final Duration TRIAL_TIMEOUT = Duration.ofMinutes(1);

    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    enum Progress {
        RUNNING,
        DONE,
        FAILED
    }

    private final DockerClient client;
    private final ComposeModel model;
    private final ComposeCommand compose;

    SetUp(DockerClient client, ComposeModel model, ComposeCommand compose) {
        this.client = client;
        this.model = model;
        this.compose = compose;
    }

    /** Returns how far all containers of a service are. One that the engine will restart is running. */
    Progress progress(String service) {
        List<ContainerState> states =
                compose.containers(service).stream().map(this::state).toList();
        if (states.stream().anyMatch(state -> !Boolean.TRUE.equals(state.getRunning()) && isError(state))) {
            return Progress.FAILED;
        }
        return !states.isEmpty() && states.stream().allMatch(state -> "exited".equals(state.getStatus()))
                ? Progress.DONE
                : Progress.RUNNING;
    }

    /** Returns whether a container of a service has exited with an error, even if the engine restarts it. */
    boolean hasFailed(String service) {
        return compose.containers(service).stream().map(this::state).anyMatch(SetUp::isError);
    }

    /**
     * Waits until the jobs are done.
     *
     * @throws EnvironmentException if one fails or does not finish
     */
    void await(Collection<String> jobs) {
        for (String job : jobs) {
            if (Polling.until(it -> it != Progress.RUNNING, () -> progress(job), POLL_INTERVAL, TIMEOUT)
                    != Progress.DONE) {
                throw failure(job);
            }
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
