package io.schism.api.spi.system;

import io.schism.statemachine.Transport;
import io.schism.workloads.client.Session;
import java.util.Set;

/** A {@code StateMachineCluster} whose nodes replicate another state machine than the key-value one. */
public interface OwnSessions {
    /** Returns a session with that state machine, which owns the transport. */
    Session session(Transport transport);

    /** Returns the capabilities of every such session. */
    Set<Class<?>> sessionCapabilities();
}
