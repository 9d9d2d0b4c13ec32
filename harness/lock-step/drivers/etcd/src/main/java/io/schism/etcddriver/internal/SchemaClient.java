package io.schism.etcddriver.internal;

import io.schism.etcddriver.internal.SteppedEtcdStore.Receiver;
import io.schism.etcddriver.internal.SteppedEtcdStore.Sender;
import io.schism.lockstep.spi.api.SteppedApi;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.function.Supplier;
import shaded.schism.com.google.protobuf.Descriptors.MethodDescriptor;
import shaded.schism.com.google.protobuf.DynamicMessage;
import shaded.schism.io.grpc.Status;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

/** Calls any method of a {@link GrpcSchema}. Not thread-safe. */
record SchemaClient(Supplier<GrpcSchema> schema, MessageText text, Logins logins) implements SteppedApi {
    @Override
    public Call open(Node node, String name, String user, Listener listener) throws IOException {
        MethodDescriptor method = schema.get().method(name);
        Receiver receiver = new Receiver() {
            @Override
            public void received(byte[] bytes) throws IOException {
                DynamicMessage message = DynamicMessage.parseFrom(method.getOutputType(), bytes);
                if (method.isServerStreaming()) {
                    text.items(message).forEach(item -> listener.received(laneOf(item), item.toString()));
                } else {
                    listener.received("", text.format(message).toString());
                }
            }

            @Override
            public void ended(Status status) {
                listener.ended(status.getCode().name());
            }

            @Override
            public void tokenRejected() {
                listener.tokenRejected();
            }
        };
        Sender sender = logins.call(node, GrpcSchema.path(method), user.isEmpty() ? Logins.ROOT : user, receiver);
        return new Call() {
            @Override
            public void send(String request) throws IOException {
                sender.send(text.parse(method.getInputType(), request).toByteArray(), !method.isClientStreaming());
            }

            @Override
            public void cancel() throws IOException {
                sender.cancel();
            }
        };
    }

    /** A stream serves several watches or leases, each in its own order. */
    private static String laneOf(ObjectNode item) {
        return item.properties().stream()
                .filter(field -> field.getKey().matches("(?i)(.*_)?id"))
                .map(field -> field.getValue().asString(""))
                .findFirst()
                .orElse("");
    }
}
