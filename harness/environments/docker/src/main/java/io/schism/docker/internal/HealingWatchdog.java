package io.schism.docker.internal;

import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.RestartPolicy;
import io.schism.api.environment.EnvironmentException;
import io.schism.base.spi.process.SearchPath;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Heals freezes, kills and limits, and restores restart policies, if the harness is killed. Only the engine can do
 * that, and helper containers must not control it. So for each container, a shell on this machine waits for the end of
 * its input, and then runs the {@code docker} command. Without that command, it does nothing. Thread-safe.
 */
final class HealingWatchdog implements AutoCloseable {
    /** A service is started only after SIGKILL, because it may be a job that has completed. */
    private static final String SCRIPT = """
            trap '' HUP INT
            id=$1 node=$2 policy=$3 limits=$4
            read -r _
            docker unpause "$id"
            docker update $limits "$id"
            docker update --restart "$policy" "$id"
            if $node || [ "$(docker inspect --format '{{.State.ExitCode}}' "$id")" = 137 ]; then docker start "$id"; fi
            """;

    private final Map<String, Process> shells = new ConcurrentHashMap<>();
    private final DockerEngine engine;

    HealingWatchdog(DockerEngine engine) {
        this.engine = engine;
    }

    /** Starts to guard a container, given its configuration before any fault. */
    void guard(String container, boolean node, HostConfig original) {
        if (SearchPath.find("sh").isEmpty() || SearchPath.find("docker").isEmpty()) {
            return;
        }
        ProcessBuilder shell = new ProcessBuilder(
                "sh",
                "-c",
                SCRIPT,
                "schism-watchdog",
                container,
                Boolean.toString(node),
                restartPolicy(original),
                ContainerLimits.restoringOptions(original));
        try {
            shells.put(
                    container,
                    engine.selectFor(shell)
                            .redirectErrorStream(true)
                            .redirectOutput(Redirect.DISCARD)
                            .start());
        } catch (IOException e) {
            throw new EnvironmentException(
                    "cannot start the shell that heals faults if Schism is killed: " + e.getMessage(), e);
        }
    }

    /** Stops guarding a container that has been removed. */
    void release(String container) {
        Optional.ofNullable(shells.remove(container)).ifPresent(Process::destroyForcibly);
    }

    private static String restartPolicy(HostConfig config) {
        RestartPolicy policy = config.getRestartPolicy();
        return policy == null ? "no" : policy.toString();
    }

    /** Ends the shells' input, as the death of the harness does. */
    void trigger() throws IOException {
        for (Process shell : shells.values()) {
            shell.getOutputStream().close();
        }
    }

    /** Ends the shells without healing anything. */
    @Override
    public void close() {
        shells.values().forEach(Process::destroyForcibly);
    }
}
