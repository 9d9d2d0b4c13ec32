package io.schism.lockstep.spi.application;

import io.schism.api.application.Application;
import io.schism.api.spi.application.ApplicationProvider;
import io.schism.api.spi.application.ApplicationRecorder;
import io.schism.api.spi.application.ReplicaEvent;
import io.schism.lockstep.EmbeddedNode;

/**
 * The context of an {@link EmbeddedNode} whose system is an {@link ApplicationProvider}. Use it only on the node's own
 * threads.
 */
public interface ApplicationContext extends EmbeddedNode.Context {
    /** Returns the application, with the classes of this node. */
    Application<?> application();

    /** Adds an event of the node's {@link ApplicationRecorder} to the history. */
    void record(ReplicaEvent event);
}
