package io.schism.workloads;

import io.schism.checkers.UsageException;
import io.schism.checkers.history.Operation;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.SessionFactory;
import java.util.List;

/**
 * A workload in which each client uses one {@link Session}. {@link io.schism.workloads.spi.catalog.Workloads} lists all
 * such workloads.
 */
public interface SessionWorkload extends Workload {
    /** Returns the description shown in help and in the reference. */
    Description description();

    @Override
    List<Class<?>> requiredCapabilities();

    /**
     * Creates a client on the session. The session has everything in {@link #requiredCapabilities} and is closed after
     * the client.
     */
    Client client(Session session);

    @Override
    default Client open(SessionFactory stores, int node) {
        Session session = stores.open(node);
        for (Class<?> capability : requiredCapabilities()) {
            if (session.capability(capability).isEmpty()) {
                session.close();
                throw new UsageException("workload (" + name() + ") needs " + capability.getSimpleName()
                        + ", which the system does not support; choose another system or workload");
            }
        }
        Client client = client(session);
        return new Client() {
            @Override
            public Outcome invoke(Operation invocation) {
                return client.invoke(invocation);
            }

            @Override
            public boolean readOnly(Operation invocation) {
                return client.readOnly(invocation);
            }

            @Override
            public void close() {
                client.close();
                session.close();
            }
        };
    }

    /**
     * The documentation of a workload. Each text is Markdown without a final period. A <em>lesson</em> is a teaching
     * workload whose client has a deliberate bug.
     *
     * @param clients what the clients do, phrased to follow the word "clients"
     * @param guarantee the guarantee that is checked
     * @param details how the workload works
     * @param finds the bugs that the workload can detect
     * @param misses the bugs that the workload cannot detect; empty for a lesson
     * @param unsent common store requests that the workload never sends; empty for a lesson
     * @param lesson whether the workload is a lesson, so that an invalid run says nothing about the system
     */
    record Description(
            String clients,
            String guarantee,
            String details,
            String finds,
            String misses,
            String unsent,
            boolean lesson) {
        /** Describes a workload that tests the system. */
        public Description(
                String clients, String guarantee, String details, String finds, String misses, String unsent) {
            this(clients, guarantee, details, finds, misses, unsent, false);
        }

        /** Describes a lesson: a workload whose client has a deliberate bug. */
        public static Description ofLesson(String clients, String guarantee, String details) {
            return new Description(
                    clients,
                    guarantee,
                    details,
                    "nothing about the system. This is a lesson: the bug is in the client, so the run is *invalid* on every system, even without faults",
                    "",
                    "",
                    true);
        }
    }
}
