package io.schism.local.internal;

import io.schism.linux.spi.libc.Libc;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Looks up a single TCP socket through Linux's sock_diag interface; see {@code linux/inet_diag.h}. Unlike scanning
 * {@code /proc/net/tcp}, a lookup stays fast with thousands of sockets. Thread-safe. Creating the first instance is
 * slow.
 */
public final class SocketQuery {
    private static final int AF_INET = 2;
    private static final int AF_NETLINK = 16;
    private static final int SOCK_RAW_CLOSED_ON_EXEC = 3 | 0x80000;
    private static final int NETLINK_SOCK_DIAG = 4;
    private static final short SOCK_DIAG_BY_FAMILY = 20;
    private static final short REQUEST = 1;
    private static final byte TCP = 6;
    private static final int HEADER = 16;
    private static final int REQUEST_SIZE = 56;
    private static final int STATE = HEADER + 1;
    private static final int INODE = HEADER + 68;
    private static final byte LISTENING = 10;
    private static final byte[] LOOPBACK = {127, 0, 0, 1};

    private final SystemCalls calls = Libc.bind(SystemCalls.class);
    private final byte[] response = new byte[512];
    private final int netlink = calls.socket(AF_NETLINK, SOCK_RAW_CLOSED_ON_EXEC, NETLINK_SOCK_DIAG);

    /**
     * Returns the inode of the loopback socket connected from port {@code from} to port {@code to}, if there is one.
     */
    public OptionalLong inode(int from, int to) {
        return query(request(from, LOOPBACK, to)).stream()
                .mapToLong(socket -> Integer.toUnsignedLong(socket.getInt(INODE)))
                .filter(inode -> inode != 0)
                .findFirst();
    }

    /** Returns whether any process listens on the given loopback port. */
    public boolean listens(int port) {
        return query(request(port, new byte[LOOPBACK.length], 0))
                .filter(socket -> socket.get(STATE) == LISTENING)
                .isPresent();
    }

    /** Returns a copy of the kernel's response, or empty if there is no such socket. */
    private synchronized Optional<ByteBuffer> query(byte[] request) {
        if (netlink < 0 || calls.send(netlink, request, request.length, 0) < 0) {
            return Optional.empty();
        }
        long length = calls.recv(netlink, response, response.length, 0);
        ByteBuffer in = ByteBuffer.wrap(response.clone()).order(ByteOrder.nativeOrder());
        return length < INODE + Integer.BYTES || in.getShort(4) != SOCK_DIAG_BY_FAMILY
                ? Optional.empty()
                : Optional.of(in);
    }

    private static byte[] request(int port, byte[] remoteHost, int remotePort) {
        ByteBuffer message = ByteBuffer.allocate(HEADER + REQUEST_SIZE).order(ByteOrder.nativeOrder());
        message.putInt(message.capacity())
                .putShort(SOCK_DIAG_BY_FAMILY)
                .putShort(REQUEST)
                .putLong(0); // sequence and sender: only one request is in flight
        message.put((byte) AF_INET).put(TCP).putShort((short) 0).putInt(-1); // in all states
        message.order(ByteOrder.BIG_ENDIAN).putShort((short) port).putShort((short) remotePort);
        message.put(LOOPBACK).position(message.position() + 12);
        message.put(remoteHost).position(message.position() + 12);
        message.putInt(0).putLong(-1); // any interface, any cookie
        return message.array();
    }

    /** The libc functions for querying sockets. A negative result means failure. */
    interface SystemCalls {
        int socket(int domain, int type, int protocol);

        long send(int socket, byte[] bytes, long length, int flags);

        long recv(int socket, byte[] bytes, long length, int flags);
    }
}
