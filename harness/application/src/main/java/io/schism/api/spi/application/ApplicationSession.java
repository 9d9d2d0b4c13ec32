package io.schism.api.spi.application;

import io.schism.statemachine.Route;
import io.schism.statemachine.Transport;
import io.schism.statemachine.WireFormat;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.StoreException;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * A session with one node that runs an application; also its only capability. Not thread-safe, except for {@link
 * #close}.
 */
public final class ApplicationSession implements Session {
    /** The capabilities of every session. */
    public static final Set<Class<?>> CAPABILITIES = Set.of(ApplicationSession.class);

    private final Transport transport;

    /** Creates a session that owns the transport and closes it. */
    public ApplicationSession(Transport transport) {
        this.transport = transport;
    }

    /** Sends a call once, and returns its completion for the history. Classifies a {@link StoreException} too. */
    public Outcome execute(ApplicationCall call) {
        try {
            return Outcome.ok(send(
                    call.route(), ApplicationWire.CALL, call.request().payload().toString()));
        } catch (StoreException e) {
            return e.kind() == StoreException.Kind.CONFLICT && e.definite()
                    ? Outcome.fail("rejected: " + e.getMessage())
                    : Outcome.of(e, call.route() != Route.WRITE);
        }
    }

    /**
     * Fetches events from the node's {@link EventJournal}.
     *
     * @param cursor that of the previous batch, or empty
     * @param captureState whether the node should first record its state, unless a command is in progress
     */
    EventJournal.Batch observe(String cursor, boolean captureState) {
        List<?> result = (List<?>) send(Route.LOCAL, ReplicaEvent.OBSERVE, List.of(cursor, captureState));
        return new EventJournal.Batch((String) result.get(0), (List<?>) result.get(1));
    }

    private Object send(Route route, String f, Object arguments) {
        try {
            return Objects.requireNonNull(WireFormat.result(transport.send(WireFormat.request(route, f, arguments))));
        } catch (IOException e) {
            throw new StoreException(StoreException.Kind.UNAVAILABLE, e.toString(), e);
        }
    }

    @Override
    public <T> Optional<T> capability(Class<T> type) {
        return Optional.of(this).filter(type::isInstance).map(type::cast);
    }

    @Override
    public void close() {
        transport.close();
    }
}
