package io.schism.core.spi.protocol;

import io.schism.api.spi.tap.Tappable;
import io.schism.checkers.raft.RaftEvent.Gap;
import io.schism.checkers.raft.RaftEvent.PowerLost;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.checkers.spi.raft.RaftTraceReader;
import io.schism.checkers.spi.raft.RaftTraceWriter;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Offers the nodes a file to which they may append their own Raft events. Thread-safe. */
final class SuppliedTrace implements Tappable.Tap {
    private final Path file;
    private volatile @Nullable IOException failure;

    SuppliedTrace(Path runDirectory) {
        file = runDirectory.resolve(RaftTraceReader.FILE).toAbsolutePath();
    }

    @Override
    public Map<String, String> variables() {
        return Map.of("SCHISM_RAFT_TRACE", file.toString());
    }

    /** Adds what the nodes cannot know. Their members may have any names, so lost data ends the check. */
    @Override
    public void changed(Node node, Tappable.NodeChange change) {
        if (change == Tappable.NodeChange.STARTING || !Files.exists(file)) {
            return;
        }
        try (RaftTraceWriter writer = new RaftTraceWriter(Files.newOutputStream(file, StandardOpenOption.APPEND))) {
            writer.write(
                    change == Tappable.NodeChange.POWER_LOST
                            ? new PowerLost(0, node.name())
                            : new Gap(0, "what followed after a fault changed the files of " + node));
        } catch (IOException e) {
            failure = e;
        }
    }

    boolean exists() {
        return Files.exists(file);
    }

    ProtocolReport check() {
        return failure == null
                ? RaftTraceReader.check(file)
                : ProtocolReport.notChecked("the trace is incomplete: " + failure);
    }
}
