package io.schism.local.internal.proxy;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;

/**
 * TLS on a non-blocking socket. It hides nothing from the selector: a read returns all complete records, and a write
 * consumes bytes only once their record is in the kernel. Confined to the event loop.
 */
final class TlsLayer {
    /** Two records of the largest size. Their plain text fits into {@link EventLoop#scratch}. */
    static final int BUFFER_BYTES = 34 * 1024;

    private final SocketChannel channel;
    private final SSLEngine engine;

    /** Both are ready for appending. */
    private final ByteBuffer incoming = ByteBuffer.allocate(BUFFER_BYTES);

    private final ByteBuffer outgoing = ByteBuffer.allocate(BUFFER_BYTES);

    /** The plain bytes that have been encrypted, but that {@link #write} has yet to consume. */
    private int encrypted;

    private boolean spoke;

    /** Starts a handshake. {@code received} has the bytes that were already read from the socket. */
    TlsLayer(SocketChannel channel, SSLEngine engine, ByteBuffer received) throws SSLException {
        this.channel = channel;
        this.engine = engine;
        incoming.put(received);
        engine.beginHandshake();
    }

    SSLEngine engine() {
        return engine;
    }

    /** Returns whether anything has been sent. */
    boolean spoke() {
        return spoke;
    }

    /** Returns whether records wait for room in the socket. */
    boolean blocked() {
        return outgoing.position() > 0;
    }

    /** Returns whether the other end has sent close_notify. */
    boolean notified() {
        return engine.isInboundDone();
    }

    /**
     * Continues the handshake, and returns whether it is complete.
     *
     * @throws SSLException if either end refuses it
     * @throws IOException if the connection ends
     */
    boolean handshake(ByteBuffer scratch) throws IOException {
        while (respond()) {
            if (engine.getHandshakeStatus() == HandshakeStatus.NOT_HANDSHAKING) {
                return true;
            }
            Status status = unwrap(scratch).getStatus();
            int count = status == Status.BUFFER_UNDERFLOW ? channel.read(incoming) : 1;
            if (count < 0 || status == Status.CLOSED) {
                throw new EOFException();
            } else if (count == 0) {
                break;
            }
        }
        return false;
    }

    /** Sends what the protocol itself requires. Returns false if the socket is full. */
    private boolean respond() throws IOException {
        while (true) {
            HandshakeStatus status = engine.getHandshakeStatus();
            if (status == HandshakeStatus.NEED_TASK) {
                engine.getDelegatedTask().run();
            } else if (status != HandshakeStatus.NEED_WRAP) {
                return drain();
            } else if (wrap(ByteBuffer.allocate(0)).getStatus() == Status.BUFFER_OVERFLOW && !drain()) {
                return false;
            }
        }
    }

    /** Reads like a channel. The stream ends with close_notify, or with a FIN. */
    int read(ByteBuffer plain) throws IOException {
        int start = plain.position();
        boolean open = channel.read(incoming) >= 0;
        while (incoming.position() > 0 && !notified()) {
            if (engine.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING) {
                var _ = respond();
            }
            if (unwrap(plain).bytesConsumed() == 0) {
                break;
            }
        }
        int count = plain.position() - start;
        return count > 0 || (open && !notified()) ? count : -1;
    }

    /** Writes like a channel. The next call must start with the bytes that this one has left. */
    int write(ByteBuffer plain) throws IOException {
        int start = plain.position();
        while (plain.hasRemaining() && drain()) {
            if (encrypted > 0) {
                int sent = Math.min(encrypted, plain.remaining());
                plain.position(plain.position() + sent);
                encrypted -= sent;
            } else {
                SSLEngineResult result = wrap(plain.duplicate());
                if (result.getStatus() == Status.CLOSED) {
                    throw new EOFException("TLS 1.2 closes both directions at once");
                }
                encrypted = result.bytesConsumed();
                if (result.bytesProduced() == 0) {
                    throw new SSLException("renegotiation is not supported");
                }
            }
        }
        return plain.position() - start;
    }

    /** Sends close_notify. Returns false if the socket is full, so that the call must be repeated. */
    boolean notifyClose() throws IOException {
        engine.closeOutbound();
        return respond();
    }

    private SSLEngineResult unwrap(ByteBuffer plain) throws SSLException {
        try {
            return engine.unwrap(incoming.flip(), plain);
        } finally {
            incoming.compact();
        }
    }

    private SSLEngineResult wrap(ByteBuffer plain) throws SSLException {
        return engine.wrap(plain, outgoing);
    }

    private boolean drain() throws IOException {
        if (blocked()) {
            spoke = true;
            channel.write(outgoing.flip());
            outgoing.compact();
        }
        return !blocked();
    }
}
