package io.schism.core.internal.recording;

import io.schism.api.event.EventStream;
import io.schism.api.event.RunEvent.ReplicaObserved;
import io.schism.api.event.RunEvent.ResourcesSampled;
import io.schism.results.spi.store.JsonLines;
import io.schism.results.spi.store.RunDirectory;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/** Stores replica states and resource usage as they are published. Thread-safe. */
final class SampleFiles implements AutoCloseable {
    private final RunDirectory directory;
    private final JsonLines resources;
    /** Opened on first use, because {@code check} compares the replicas of every run that has this file. */
    private @Nullable JsonLines replicas;

    SampleFiles(EventStream events, RunDirectory directory) {
        this.directory = directory;
        this.resources = new JsonLines(directory.resourcesFile());
        events.subscribeDirect(ReplicaObserved.class, this::storeReplica);
        events.subscribeDirect(ResourcesSampled.class, this::storeResources);
    }

    private synchronized void storeReplica(ReplicaObserved event) {
        replicas = replicas == null ? new JsonLines(directory.replicasFile()) : replicas;
        replicas.append(event.observation());
    }

    private void storeResources(ResourcesSampled event) {
        try {
            resources.append(event.sample());
        } catch (UncheckedIOException diskFull) {
            return; // the recorder reports a full disk, and the charts can do without this sample
        }
    }

    @Override
    public synchronized void close() {
        try (@Nullable JsonLines opened = replicas) {
            resources.close();
        } catch (UncheckedIOException e) {
            return; // every line was flushed when it was written
        }
    }
}
