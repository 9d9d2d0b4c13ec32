package io.schism.ratis.internal;

import io.schism.grpc.spi.PinnedChannel;
import io.schism.ratis.spi.store.NodeReport;
import io.schism.ratis.spi.store.Reply;
import io.schism.ratis.spi.store.Request;
import io.schism.ratis.spi.store.Wire;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import shaded.schism.io.grpc.MethodDescriptor;

/** The RPCs that the harness sends to a Ratis node. */
final class NodeRpc {
    private static final MethodDescriptor<byte[], byte[]> CALL = MethodDescriptor.<byte[], byte[]>newBuilder()
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName(MethodDescriptor.generateFullMethodName("schism.raft.Node", "Call"))
            .setRequestMarshaller(new Bytes())
            .setResponseMarshaller(new Bytes())
            .build();

    private NodeRpc() {}

    /** Returns the node's status, with the state digest at {@code index}, or at the last applied index if that is 0. */
    static NodeReport inspect(PinnedChannel channel, long index) {
        Reply reply = call(channel, new Request.Inspect(index));
        if (reply instanceof Reply.Status status) {
            return status.report();
        }
        throw unexpected(reply);
    }

    /** Executes a request of the state machine and returns its response. */
    static byte[] execute(PinnedChannel channel, byte[] command) {
        Reply reply = call(channel, new Request.Execute(command, false));
        if (reply instanceof Reply.Result result) {
            return result.response();
        }
        throw unexpected(reply);
    }

    /** Sends a read as a health check. Returns true, or throws a {@link StoreException}. */
    static boolean ping(PinnedChannel channel) {
        return call(channel, Request.ping()) instanceof Reply.Result;
    }

    /** Sends an admin request and returns the log index from the response. */
    static long admin(PinnedChannel channel, Request request) {
        Reply reply = call(channel, request);
        if (reply instanceof Reply.Done done) {
            return done.index();
        }
        throw unexpected(reply);
    }

    /** Returns the node's state, serialized by {@link io.schism.statemachine.KeyValueStateMachine#save}. */
    static byte[] state(PinnedChannel channel) {
        Reply reply = call(channel, new Request.State());
        if (reply instanceof Reply.StateDump saved) {
            return saved.state();
        }
        throw unexpected(reply);
    }

    /** Returns the node's latest configuration. */
    static Reply.MemberList members(PinnedChannel channel) {
        Reply reply = call(channel, new Request.Members());
        if (reply instanceof Reply.MemberList listed) {
            return listed;
        }
        throw unexpected(reply);
    }

    private static Reply call(PinnedChannel channel, Request request) {
        Reply reply = Wire.reply(channel.call(CALL, Wire.encode(request)));
        if (reply instanceof Reply.Failure failure) {
            throw new StoreException(failure.kind(), failure.message(), null);
        }
        return reply;
    }

    private static StoreException unexpected(Reply reply) {
        return new StoreException(Kind.OTHER, "unexpected response from the node: " + reply, null);
    }

    private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                return stream.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
