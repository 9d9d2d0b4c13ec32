package io.schism.workloads;

import io.schism.checkers.history.Operation;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.Stores;
import java.util.List;

/** A workload for a system under test: each client uses one session. {@link io.schism.workloads.catalog.Workloads} lists them all. */
public interface SessionWorkload extends Workload {
    /** What it does and what it can find, for the reference page. */
    Description description();

    @Override
    List<Class<?>> needs();

    /** A client on this session, which offers all that the workload {@link #needs} and is closed after the client. */
    Client client(Session session);

    @Override
    default Client open(Stores stores, int node) {
        Session session = stores.open(node);
        for (Class<?> ability : needs()) {
            if (session.ability(ability).isEmpty()) {
                session.close();
                throw new IllegalArgumentException("workload (" + name() + ") needs " + ability.getSimpleName()
                        + ", which the system does not offer; choose another system or workload");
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
     * A workload in words, as Markdown without the last full stop.
     *
     * @param clients what clients do, after the word "clients"
     * @param promise what the system must keep
     * @param details how it works
     * @param finds what a run can find
     * @param misses what it cannot find; empty for a lesson
     * @param unsent requests that users of a store send and this workload never does; empty for a lesson
     * @param lesson whether the client has a deliberate bug, so that an invalid run says nothing about the system
     */
    record Description(
            String clients,
            String promise,
            String details,
            String finds,
            String misses,
            String unsent,
            boolean lesson) {
        /** Describes a workload that tests the system. */
        public Description(String clients, String promise, String details, String finds, String misses, String unsent) {
            this(clients, promise, details, finds, misses, unsent, false);
        }

        /** Of a workload with a mistake in its client. */
        public static Description ofLesson(String clients, String promise, String details) {
            return new Description(
                    clients,
                    promise,
                    details,
                    "nothing about the system. This is a lesson: the mistake is in the client, and every system is *invalid*, without any fault",
                    "",
                    "",
                    true);
        }
    }
}
