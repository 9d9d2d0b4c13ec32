package io.schism.kraft.internal.client;

import io.schism.base.spi.thread.Deadline;
import io.schism.kraft.internal.client.ControllerApi.Call;
import io.schism.kraft.internal.client.ControllerApi.ErrorResponse;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A plaintext connection to one controller, which opens on demand. It is dropped after a call without a response, so
 * that a late one cannot be taken for the next call's response. One thread may call, while another closes.
 */
public final class ControllerConnection implements AutoCloseable {
    private static final int MAX_RESPONSE_BYTES = 64 << 20;

    private final InetSocketAddress address;
    private volatile @Nullable Socket socket;

    public ControllerConnection(InetSocketAddress address) {
        this.address = address;
    }

    /** Returns whether a controller has loaded the metadata, and knows the active controller. */
    public static boolean isReady(InetSocketAddress address, ControllerApi api, Duration timeout) {
        Deadline deadline = Deadline.after(timeout);
        try (ControllerConnection connection = new ControllerConnection(address)) {
            return connection.call(api.hasMetadata(), deadline) && connection.call(api.knowsLeader(), deadline);
        }
    }

    /** Makes one call on a connection of its own; see {@link #call}. */
    public static <T> T once(InetSocketAddress address, Call<T> call, Duration timeout) {
        try (ControllerConnection connection = new ControllerConnection(address)) {
            return connection.call(call, Deadline.after(timeout));
        }
    }

    /**
     * Sends a request once, and returns the response.
     *
     * @throws StoreException if there is no response, or it is an error
     */
    <T> T call(Call<T> call, Deadline deadline) {
        Socket open = connect(deadline);
        ByteBuffer response;
        try {
            ByteBuffer request = call.request().duplicate();
            open.getOutputStream()
                    .write(ByteBuffer.allocate(Integer.BYTES + request.remaining())
                            .putInt(request.remaining())
                            .put(request)
                            .array());
            int length = read(open, Integer.BYTES, deadline).getInt();
            if (length < 0 || length > MAX_RESPONSE_BYTES) {
                throw new IOException("the response is not in Kafka's plaintext protocol");
            }
            response = read(open, length, deadline);
        } catch (IOException e) {
            close();
            throw new StoreException(
                    e instanceof SocketTimeoutException ? Kind.TIMEOUT : Kind.UNAVAILABLE,
                    String.valueOf(e.getMessage()),
                    e);
        }
        try {
            return call.response().apply(response);
        } catch (ErrorResponse e) {
            throw new StoreException(kindOf(e.code()), String.valueOf(e.getMessage()), null);
        }
    }

    /**
     * Only a rejection of the request itself is definite. A controller that loses its leadership responds with {@code
     * NOT_CONTROLLER} to changes that it has appended, and that its successor may commit.
     */
    private static Kind kindOf(String code) {
        return switch (code) {
            case "NOT_CONTROLLER" -> Kind.LEADER_CHANGED;
            case "REQUEST_TIMED_OUT" -> Kind.TIMEOUT;
            case "CLUSTER_AUTHORIZATION_FAILED" -> Kind.REFUSED;
            case "INVALID_REQUEST", "INVALID_CONFIG", "POLICY_VIOLATION" -> Kind.INVALID_REQUEST;
            default -> Kind.OTHER;
        };
    }

    private Socket connect(Deadline deadline) {
        Socket open = socket;
        if (open != null) {
            return open;
        }
        open = new Socket();
        socket = open;
        try {
            open.setTcpNoDelay(true);
            open.connect(new InetSocketAddress(address.getHostString(), address.getPort()), millisUntil(deadline));
            return open;
        } catch (IOException e) {
            close();
            throw new StoreException(Kind.NOT_SENT, String.valueOf(e.getMessage()), e);
        }
    }

    private static ByteBuffer read(Socket from, int length, Deadline deadline) throws IOException {
        byte[] bytes = new byte[length];
        for (int done = 0; done < length; ) {
            from.setSoTimeout(millisUntil(deadline));
            int count = from.getInputStream().read(bytes, done, length - done);
            if (count < 0) {
                throw new EOFException("the controller closed the connection");
            }
            done += count;
        }
        return ByteBuffer.wrap(bytes);
    }

    /** Never returns 0, which a socket takes for no limit. */
    private static int millisUntil(Deadline deadline) {
        return (int)
                Math.max(1, Math.min(Integer.MAX_VALUE, deadline.remaining().toMillis()));
    }

    @Override
    public void close() {
        Socket open = socket;
        socket = null;
        if (open != null) {
            try {
                open.close();
            } catch (IOException e) {
                // Nothing more is sent or expected on it.
            }
        }
    }
}
