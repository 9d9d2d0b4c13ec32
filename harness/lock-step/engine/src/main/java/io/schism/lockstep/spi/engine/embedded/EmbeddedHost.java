package io.schism.lockstep.spi.engine.embedded;

import io.schism.api.spi.application.ReplicaEvent;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.spi.process.RewritingLoader;
import io.schism.lockstep.spi.process.VirtualProcess;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.time.Duration;

/** What an {@link EmbeddedDriver} needs beyond the host of any driver. */
public interface EmbeddedHost extends LockStep.Host {
    /** Creates the process of a node. See {@link VirtualProcess#VirtualProcess} for the slack. */
    VirtualProcess launch(Node node, RewritingLoader loader, Duration slack) throws IOException;

    /** Returns whether a node is an initial voter, or has been named in an addition. */
    boolean knows(String node);

    /** Takes an event of an application's replica. */
    void recorded(Node node, ReplicaEvent event);
}
