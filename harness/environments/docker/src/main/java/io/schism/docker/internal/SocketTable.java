package io.schism.docker.internal;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;

/**
 * The TCP sockets of a network namespace.
 *
 * @param listening the ports that accept connections from other hosts
 * @param outgoing the remote ends of the connections that were opened here, including those closed recently
 */
record SocketTable(Set<Integer> listening, Set<InetSocketAddress> outgoing) {
    /** Prints the table. The second file is missing if the kernel has no IPv6. */
    static final String COMMAND = "cat /proc/net/tcp /proc/net/tcp6 2>/dev/null || true";

    static final SocketTable EMPTY = new SocketTable(Set.of(), Set.of());

    private static final String SYN_SENT = "02";
    private static final String LISTEN = "0A";

    /** Parses the output of {@link #COMMAND} on a little-endian machine. */
    static SocketTable parse(String text) {
        List<String[]> rows = text.lines()
                .map(line -> line.strip().split("\\s+"))
                .filter(fields -> fields.length > 3 && fields[0].endsWith(":"))
                .toList();
        Set<Integer> listening = new HashSet<>();
        for (String[] row : rows) {
            if (row[3].equals(LISTEN) && !address(row[1]).getAddress().isLoopbackAddress()) {
                listening.add(address(row[1]).getPort());
            }
        }
        Set<InetSocketAddress> outgoing = new HashSet<>();
        for (String[] row : rows) {
            if (!List.of(LISTEN, SYN_SENT).contains(row[3])
                    && !listening.contains(address(row[1]).getPort())) {
                outgoing.add(address(row[2]));
            }
        }
        return new SocketTable(listening, outgoing);
    }

    /** The kernel prints an address as 32-bit words in its own byte order. */
    private static InetSocketAddress address(String field) {
        String[] hostAndPort = field.split(":", 2);
        ByteBuffer words = ByteBuffer.wrap(HexFormat.of().parseHex(hostAndPort[0]));
        ByteBuffer bytes = ByteBuffer.allocate(words.remaining()).order(ByteOrder.LITTLE_ENDIAN);
        while (words.hasRemaining()) {
            bytes.putInt(words.getInt());
        }
        try {
            return new InetSocketAddress(InetAddress.getByAddress(bytes.array()), Integer.parseInt(hostAndPort[1], 16));
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("not a socket address: " + field, e);
        }
    }
}
