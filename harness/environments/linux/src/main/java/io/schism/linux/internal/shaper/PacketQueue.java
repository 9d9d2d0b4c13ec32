package io.schism.linux.internal.shaper;

import io.schism.linux.spi.libc.Libc;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A netfilter queue (NFQUEUE), plus a raw socket for sending duplicate packets, which the queue cannot do. Accepted
 * packets and duplicates get a firewall mark, so that no firewall rule queues them again. Only one thread may take
 * packets; any thread may accept or send them.
 */
final class PacketQueue {
    private static final int MAX_QUEUED_PACKETS = 16_384;
    private static final int RECEIVE_BUFFER = 8 << 20;
    private static final int MAX_MESSAGE_BYTES = 1 << 17;

    private static final int AF_INET = 2;
    private static final int AF_NETLINK = 16;
    private static final int SOCK_RAW = 3;
    private static final int NETLINK_NETFILTER = 12;
    private static final int IPPROTO_RAW = 255;
    private static final int SOL_SOCKET = 1;
    private static final int SO_RCVBUFFORCE = 33;
    private static final int SO_MARK = 36;
    private static final int SOL_NETLINK = 270;
    private static final int NETLINK_NO_ENOBUFS = 5;
    private static final int EINTR = 4;

    private final SystemCalls calls;
    private final int queue;
    private final int mark;
    private final int netlink;
    private final int raw;
    private final byte[] received = new byte[MAX_MESSAGE_BYTES];

    private PacketQueue(SystemCalls calls, int queue, int mark) throws IOException {
        this.calls = calls;
        this.queue = queue;
        this.mark = mark;
        netlink = openSocket(AF_NETLINK, NETLINK_NETFILTER);
        raw = openSocket(AF_INET, IPPROTO_RAW);
        // A small buffer would drop packets in a burst, and packet loss is a separate fault.
        try {
            setOption(netlink, SOL_SOCKET, SO_RCVBUFFORCE, RECEIVE_BUFFER);
        } catch (IOException e) {
            throw new IOException(
                    "cannot enlarge the receive buffer (rootless containers may not), so packets would be lost", e);
        }
        setOption(netlink, SOL_NETLINK, NETLINK_NO_ENOBUFS, 1);
        setOption(raw, SOL_SOCKET, SO_MARK, mark);
        for (byte[] request : List.of(
                QueueMessages.bind(queue),
                QueueMessages.copyWhole(queue),
                QueueMessages.maxLength(queue, MAX_QUEUED_PACKETS))) {
            configure(request);
        }
    }

    /**
     * Binds to a queue.
     *
     * @param mark the firewall mark to set on accepted packets
     * @throws IOException if the kernel rejects the request
     */
    static PacketQueue open(int queue, int mark) throws IOException {
        return new PacketQueue(Libc.bind(SystemCalls.class), queue, mark);
    }

    /** Waits for the next packets. */
    List<QueuedPacket> take() throws IOException {
        long length = calls.recv(netlink, received, received.length, 0);
        if (length >= 0) {
            return QueueMessages.packets(received, (int) length);
        }
        if (Libc.errno() == EINTR) {
            return List.of();
        }
        throw failure("receive from the packet queue");
    }

    /**
     * Accepts a packet, replacing its content unless {@code bytes} is null. Ignores packets that are no longer queued.
     */
    void accept(int packet, byte @Nullable [] bytes) {
        byte[] verdict = QueueMessages.accept(queue, packet, mark, bytes);
        calls.send(netlink, verdict, verdict.length, 0);
    }

    /** Drops a packet. */
    void drop(int packet) {
        byte[] verdict = QueueMessages.drop(queue, packet);
        calls.send(netlink, verdict, verdict.length, 0);
    }

    /** Sends a duplicate to the packet's destination, which may be this machine. The duplicate is not queued again. */
    void send(QueuedPacket packet) {
        byte[] to = ByteBuffer.allocate(16)
                .order(ByteOrder.nativeOrder())
                .putShort((short) AF_INET)
                .putShort((short) 0)
                .put(Arrays.copyOfRange(packet.bytes(), 16, 20))
                .array();
        calls.sendto(raw, packet.bytes(), packet.bytes().length, 0, to, to.length);
    }

    private void configure(byte[] request) throws IOException {
        if (calls.send(netlink, request, request.length, 0) < 0) {
            throw failure("configure the packet queue");
        }
        long length = calls.recv(netlink, received, received.length, 0);
        int error = length < 0 ? Libc.errno() : QueueMessages.decodeAck(received, (int) length);
        if (error != 0) {
            throw new IOException("cannot bind to packet queue " + queue + " (errno " + error + ")");
        }
    }

    private int openSocket(int family, int protocol) throws IOException {
        int socket = calls.socket(family, SOCK_RAW, protocol);
        if (socket < 0) {
            throw failure("open a raw socket of family " + family);
        }
        return socket;
    }

    private void setOption(int socket, int level, int option, int value) throws IOException {
        byte[] bytes = ByteBuffer.allocate(Integer.BYTES)
                .order(ByteOrder.nativeOrder())
                .putInt(value)
                .array();
        if (calls.setsockopt(socket, level, option, bytes, bytes.length) < 0) {
            throw failure("set socket option " + option);
        }
    }

    private IOException failure(String action) {
        return new IOException("cannot " + action + " (errno " + Libc.errno() + ")");
    }

    /** The libc functions for the queue's sockets. A negative result means failure. */
    interface SystemCalls {
        int socket(int domain, int type, int protocol);

        int setsockopt(int socket, int level, int option, byte[] value, int length);

        long send(int socket, byte[] bytes, long length, int flags);

        long sendto(int socket, byte[] bytes, long length, int flags, byte[] address, int addressLength);

        long recv(int socket, byte[] bytes, long length, int flags);
    }
}
