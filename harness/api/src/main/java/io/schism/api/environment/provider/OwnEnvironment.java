package io.schism.api.environment.provider;

import io.schism.api.environment.Environment;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.TestDefaults;

/**
 * A {@link DatabaseProvider} whose nodes run in an environment that it supplies. The cluster always has
 * {@link TestDefaults#defaultNodeCount} nodes, and options that select another environment or size are rejected.
 */
@FunctionalInterface
public interface OwnEnvironment {
    /** Creates the environment of one run without starting any node. */
    Environment createEnvironment(EnvironmentRequest request);

    /** Containers that run a system which Schism knows, and are tested with that system's own client and workloads. */
    interface OfSystem extends OwnEnvironment {
        /** Returns the name of the system, as {@code --system} accepts it. */
        String system();

        /** Returns the image of the nodes. */
        String image();
    }
}
