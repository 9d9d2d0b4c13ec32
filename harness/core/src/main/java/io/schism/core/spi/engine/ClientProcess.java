package io.schism.core.spi.engine;

import io.schism.workloads.Workload;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.SessionFactory;
import org.jspecify.annotations.Nullable;

/**
 * A logical process and its lazily opened client. Used by one worker at a time, but any thread may call {@link #close}.
 */
final class ClientProcess {
    final int thread;
    final int number;
    private final int node;

    private @Nullable Client client;
    private boolean closed;

    ClientProcess(int thread, int number, int node) {
        this.thread = thread;
        this.number = number;
        this.node = node;
    }

    /** Returns the client, opening it if necessary, or null if the process has been closed. */
    @Nullable Client client(Workload workload, SessionFactory stores) {
        synchronized (this) {
            if (client != null || closed) {
                return client;
            }
        }
        // Open outside the lock, so that close() does not block if opening hangs.
        Client opened = workload.open(stores, node);
        synchronized (this) {
            if (!closed) {
                client = opened;
                return opened;
            }
        }
        opened.close();
        return null;
    }

    /** Closes the client. */
    void close() {
        Client closing;
        synchronized (this) {
            closed = true;
            closing = client;
            client = null;
        }
        if (closing != null) {
            closing.close();
        }
    }
}
