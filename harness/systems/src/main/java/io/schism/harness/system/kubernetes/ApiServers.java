package io.schism.harness.system.kubernetes;

import io.schism.harness.environment.Environment;
import io.schism.harness.environment.EnvironmentException;
import io.schism.harness.environment.process.SearchPath;
import io.schism.harness.environment.process.Subprocess;
import io.schism.harness.system.PinnedStores;
import io.schism.nemesis.target.Node;
import io.schism.workloads.client.GuardedObjects;
import io.schism.workloads.client.Pages;
import io.schism.workloads.client.Stores;
import io.schism.workloads.client.StreamedRanges;
import io.schism.workloads.client.Watches;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * An API server of Kubernetes in front of each member of an etcd cluster. Each reaches its own member as the harness' clients do, so faults between clients
 * and members hit it. Safe for several threads.
 */
public final class ApiServers implements AutoCloseable {
    /** What sessions can do. */
    public static final Set<Class<?>> ABILITIES =
            Set.of(GuardedObjects.class, Pages.class, StreamedRanges.class, Watches.class);

    private final Map<Node, ApiServer> servers = new LinkedHashMap<>();

    /**
     * Starts them; returns before they are ready.
     *
     * @param program the {@code kube-apiserver}
     * @param logs has a folder for each node, where the output goes
     * @param flags further ones for every server
     * @throws EnvironmentException when it cannot be done
     */
    public ApiServers(Path program, Environment environment, Path logs, List<String> flags) {
        try {
            for (Node node : environment.nodes()) {
                Path log = logs.resolve(node.name()).resolve("api-server.log").toAbsolutePath();
                servers.put(node, new ApiServer(program, environment.clientAddress(node), log, flags));
            }
        } catch (EnvironmentException e) {
            close();
            throw e;
        }
    }

    /**
     * Finds the program.
     *
     * @param program a path, or a name on the PATH
     * @throws EnvironmentException when it is not there
     */
    public static Path find(String program) {
        return SearchPath.named(program)
                .map(Path::toAbsolutePath)
                .orElseThrow(() -> new EnvironmentException(
                        "there is no program " + program + "; download kube-apiserver from a release of Kubernetes"));
    }

    /**
     * Asks the program for its version: {@code Kubernetes v1.37.2}.
     *
     * @throws EnvironmentException when it is no API server
     */
    public static String version(Path program) {
        try {
            String said = Subprocess.run(Duration.ofSeconds(30), program.toString(), "--version")
                    .output()
                    .strip();
            if (said.matches("Kubernetes v\\S+")) {
                return said;
            }
        } catch (IOException e) {
            throw new EnvironmentException("cannot run " + program + " (" + e.getMessage() + ")", e);
        }
        throw new EnvironmentException(program + " is no kube-apiserver: it does not say its version");
    }

    /** Whether the one of this node says that it is ready; nodes that were added later have none, and need none. */
    public boolean ready(Node node, Duration deadline) {
        ApiServer server = servers.get(node);
        return server == null || server.ready(deadline);
    }

    /** Why the one of this node will never be ready, in one line, or empty. */
    public Optional<String> hopeless(Node node) {
        return Optional.ofNullable(servers.get(node)).flatMap(ApiServer::hopeless);
    }

    Optional<Long> pid(Node node) {
        return Optional.ofNullable(servers.get(node)).flatMap(ApiServer::pid);
    }

    /** Opens sessions, each with one server. */
    public Stores stores(Duration callDeadline) {
        return new PinnedStores<>(List.copyOf(servers.values()), server -> server.session(callDeadline));
    }

    /** Ends all of them and removes their files. */
    @Override
    public void close() {
        servers.values().forEach(ApiServer::close);
    }
}
