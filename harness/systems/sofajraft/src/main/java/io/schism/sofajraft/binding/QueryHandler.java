package io.schism.sofajraft.binding;

import java.io.Serializable;
import org.jspecify.annotations.Nullable;

/**
 * Serves a query, as your server does once {@code Node.readIndex} has succeeded.
 *
 * @param <S> the class of the state machine
 */
@FunctionalInterface
public interface QueryHandler<S> extends Serializable {
    /**
     * Returns a result of a type that {@link ClosureFactory.Reply#send} accepts. An exception is an error response. In
     * a cluster, this method runs concurrently with {@code onApply}, {@code onSnapshotLoad} and other queries.
     */
    @Nullable Object serve(S stateMachine, byte[] query) throws Exception;
}
