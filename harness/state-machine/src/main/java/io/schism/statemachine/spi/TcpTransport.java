package io.schism.statemachine.spi;

import io.schism.statemachine.TcpServer;
import io.schism.statemachine.Transport;
import io.schism.statemachine.WireFormat;
import io.schism.statemachine.internal.frame.Frames;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A connection to a {@link TcpServer}. It connects on first use and again after a failure, but never resends a request.
 * Not thread-safe, except for {@link #close}.
 */
public final class TcpTransport implements Transport {
    private final InetSocketAddress address;
    private final Duration timeout;
    private volatile @Nullable Socket socket;
    private volatile boolean closed;

    /**
     * Creates a transport without connecting.
     *
     * @param timeout how long each call may wait for the node, including the time to connect
     */
    public TcpTransport(InetSocketAddress address, Duration timeout) {
        this.address = Objects.requireNonNull(address, "address");
        this.timeout = Objects.requireNonNull(timeout, "timeout");
    }

    @Override
    public byte[] send(byte[] request) {
        long deadline = System.nanoTime() + timeout.toNanos();
        Socket connection = connect(deadline);
        try {
            connection.setSoTimeout(remainingMillis(deadline));
            Frames.write(connection.getOutputStream(), request);
            // The server sends nothing after the response, so the buffer cannot swallow a later message.
            return Frames.read(new BufferedInputStream(connection.getInputStream(), 1024));
        } catch (IOException e) {
            disconnect(); // a late response must not be taken for that of the next request
            throw e instanceof SocketTimeoutException
                    ? new StoreException(Kind.TIMEOUT, "no response within " + timeout.toMillis() + " ms", e)
                    : new StoreException(Kind.UNAVAILABLE, "the connection was lost", e);
        }
    }

    /**
     * Runs a command that the node registered with {@link TcpServer#admin}, and returns its result.
     *
     * @throws StoreException if the command fails or times out
     */
    public String admin(String name, String argument) {
        return String.valueOf(
                WireFormat.result(send((Frames.ADMIN + name + " " + argument).getBytes(StandardCharsets.UTF_8))));
    }

    private Socket connect(long deadline) {
        Socket connection = socket;
        if (connection != null) {
            return connection;
        }
        connection = new Socket();
        socket = connection;
        try {
            if (closed) {
                throw new IOException("the transport is closed");
            }
            connection.setTcpNoDelay(true);
            connection.connect(address, remainingMillis(deadline));
            // A proxy accepts connections even if the node is down. Waiting for the greeting makes that a definite
            // failure instead of an indeterminate one.
            connection.setSoTimeout(remainingMillis(deadline));
            if (connection.getInputStream().read() != Frames.GREETING) {
                throw new EOFException("no greeting from a TcpServer");
            }
            return connection;
        } catch (IOException e) {
            disconnect();
            throw new StoreException(Kind.NOT_SENT, "cannot connect: " + e.getMessage(), e);
        }
    }

    private static int remainingMillis(long deadline) {
        return (int)
                Math.max(1, Math.min(Integer.MAX_VALUE, TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime())));
    }

    private void disconnect() {
        Socket connection = socket;
        socket = null;
        if (connection != null) {
            Frames.close(connection);
        }
    }

    @Override
    public void close() {
        closed = true;
        disconnect();
    }
}
