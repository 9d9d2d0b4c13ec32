package io.schism.linux.spi;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;

/** A child JVM that connects to the Unix socket in its argument, waits in {@code epoll} and echoes each byte. */
public final class EchoServer {
    private EchoServer() {}

    public static void main(String[] arguments) throws IOException {
        try (Selector selector = Selector.open();
                SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(arguments[0]))) {
            channel.configureBlocking(false).register(selector, SelectionKey.OP_READ);
            ByteBuffer buffer = ByteBuffer.allocate(1);
            while (channel.read(buffer.clear()) >= 0) {
                channel.write(buffer.flip());
                selector.select();
                selector.selectedKeys().clear();
            }
        }
    }
}
