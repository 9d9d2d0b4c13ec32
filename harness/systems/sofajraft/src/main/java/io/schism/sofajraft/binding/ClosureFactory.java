package io.schism.sofajraft.binding;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import java.io.Serializable;
import org.jspecify.annotations.Nullable;

/**
 * Creates the closure that your server passes to {@code Node.apply} with a command.
 *
 * @param <S> the class of the state machine
 */
@FunctionalInterface
public interface ClosureFactory<S> extends Serializable {
    /**
     * Returns a closure that calls {@link Reply#send} whenever it runs, with any status. May be called on any thread.
     *
     * @param stateMachine the proposing node's instance, for a closure that uses it when it runs. Do not use it
     *     earlier, because it may still be applying other commands.
     */
    Closure create(S stateMachine, byte[] command, Reply reply) throws Exception;

    /** Passes the outcome of a command to its client. Thread-safe. */
    interface Reply {
        /**
         * Completes the command. A status other than OK is an error response, whose result is ignored.
         *
         * @param result a {@code byte[]}, a {@code ByteBuffer}, a protobuf message, a string, a number, a Boolean, an
         *     enum constant or null
         */
        void send(Status status, @Nullable Object result);
    }
}
