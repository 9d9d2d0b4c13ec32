package io.schism.ratis.spi.node;

import io.schism.statemachine.KeyValueStateMachine;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;

/**
 * Passes requests to the key-value store unchanged. Its responses and digests already carry log indexes. Thread-safe.
 */
record StoreProbe(KeyValueStateMachine store) implements StateMachineProbe {
    @Override
    public Message command(byte[] request) {
        return StateMachineProbe.message(request);
    }

    @Override
    public Optional<byte[]> response(RaftClientReply reply) {
        return reply.isSuccess() ? Optional.of(reply.getMessage().getContent().toByteArray()) : Optional.empty();
    }

    @Override
    public CompletableFuture<Message> query(Message request, Function<Message, CompletableFuture<Message>> method) {
        return method.apply(request);
    }

    @Override
    public byte[] readLocal(byte[] request) {
        return store.read(request);
    }

    @Override
    public Optional<KeyValueStateMachine> keyValueStore() {
        return Optional.of(store);
    }
}
