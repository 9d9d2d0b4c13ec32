package io.schism.docker.internal;

import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.RestartPolicy;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessExit;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Suspends the restart policies of the user's containers, and restores them after the run. Thread-safe. */
final class RestartPolicies {
    private final DockerEngine engine;

    /** The policies to restore, by container ID. */
    private final Map<String, RestartPolicy> suspended = new ConcurrentHashMap<>();

    /** The restart policy of each node that has one, also while it has no container. */
    private final Map<Node, RestartPolicy> ofNodes = new ConcurrentHashMap<>();

    RestartPolicies(DockerEngine engine) {
        this.engine = engine;
    }

    /** Suspends the policy of a node's container, if it has one. */
    void suspend(Node node, String container, @Nullable RestartPolicy policy) {
        if (policy != null && !Set.of("", "no").contains(policy.getName())) {
            ofNodes.put(node, policy);
            suspended.put(container, policy);
            set(container, "no", 0);
        }
    }

    boolean isSuspended(String container) {
        return suspended.containsKey(container);
    }

    /** Forgets a container that has been removed. */
    void forget(String container) {
        suspended.remove(container);
    }

    /** Returns whether a node's policy would restart it for good. One with a limit gives up after a few seconds. */
    boolean restarts(ProcessExit exit) {
        RestartPolicy policy = ofNodes.get(exit.node());
        return policy != null
                && (!policy.getName().equals("on-failure")
                        || (Objects.requireNonNullElse(policy.getMaximumRetryCount(), 0) == 0
                                && !Objects.equals(exit.status(), 0)));
    }

    /** Restores the policy of each container that still exists. */
    void restore() {
        suspended.forEach((container, policy) -> {
            try {
                set(container, policy.getName(), policy.getMaximumRetryCount());
            } catch (NotFoundException removed) {
                // It belonged to the run.
            }
        });
    }

    private void set(String container, String name, int maximumRetries) {
        ContainerUpdate.apply(
                engine, container, Map.of("RestartPolicy", Map.of("Name", name, "MaximumRetryCount", maximumRetries)));
    }
}
