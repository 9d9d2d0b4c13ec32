package io.schism.core.spi.doctor;

import io.schism.api.environment.Environment;
import io.schism.api.spi.event.RunExtension;
import io.schism.api.system.Database;
import io.schism.api.system.Leadership;
import io.schism.core.internal.event.EventBus;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.protocol.ProtocolExtension;
import io.schism.nemesis.control.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** Reads the leader from the Raft messages outside of a run, for nodes that do not report it. Not thread-safe. */
final class WireLeader implements AutoCloseable {
    private final Optional<ProtocolExtension> protocol;

    /** Starts to decode the traffic if that {@link #isNeeded}. The environment must not be prepared yet. */
    WireLeader(RunConfiguration configuration, Environment environment, Database system, Path directory) {
        protocol = isNeeded(configuration, system)
                ? Optional.of(new ProtocolExtension(configuration, environment, system, event -> {}))
                : Optional.empty();
        // Nothing is checked, so the stream is never started.
        EventBus events = new EventBus(configuration.readyTimeout());
        protocol.ifPresent(it -> it.attach(new RunExtension.Run(events, environment, system, directory)));
    }

    static boolean isNeeded(RunConfiguration configuration, Database system) {
        return !Leadership.of(system).findsLeader() && ProtocolExtension.decodes(configuration, system);
    }

    /** See {@link ProtocolExtension#awaitUnreportedLeader}. */
    Optional<Node> await(Duration start) {
        return protocol.flatMap(it -> it.awaitUnreportedLeader(start));
    }

    @Override
    public void close() {
        protocol.ifPresent(ProtocolExtension::detach);
    }
}
