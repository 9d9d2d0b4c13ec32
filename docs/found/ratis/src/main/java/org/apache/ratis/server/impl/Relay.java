package org.apache.ratis.server.impl;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;

/** A TCP proxy for the inbound connections of one server. Can drop requests, delay replies and break connections. */
final class Relay {
    private final ServerSocket entrance;
    private final int serverPort;
    private final Set<Connection> connections = ConcurrentHashMap.newKeySet();

    Relay(int port, int serverPort) {
        try {
            this.entrance = new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        this.serverPort = serverPort;
        inBackground(this::accept);
    }

    /** Drops data sent to the server on the currently open connections. */
    void loseRequests() {
        connections.forEach(connection -> connection.losesRequests = true);
    }

    /** Closes all connections. Peers can reconnect immediately. */
    void breakConnections() {
        connections.forEach(Connection::close);
    }

    /** Delays the server's replies on the currently open connections. */
    void holdReplies() {
        connections.forEach(connection -> connection.repliesMayPass = new CountDownLatch(1));
    }

    void releaseReplies() {
        connections.forEach(connection -> connection.repliesMayPass.countDown());
    }

    private void accept() throws IOException {
        while (true) {
            Socket client = entrance.accept();
            Connection connection = new Connection(client, new Socket(InetAddress.getLoopbackAddress(), serverPort));
            connections.add(connection);
            inBackground(connection::forwardRequests);
            inBackground(connection::forwardReplies);
        }
    }

    private static void inBackground(Work work) {
        Thread thread = new Thread(() -> {
            try {
                work.run();
            } catch (IOException | InterruptedException e) {
                // The connection was closed; both servers detect that on their own.
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    private interface Work {
        void run() throws IOException, InterruptedException;
    }

    private final class Connection {
        private final Socket client;
        private final Socket server;
        private volatile boolean losesRequests;
        private volatile CountDownLatch repliesMayPass = new CountDownLatch(0);

        Connection(Socket client, Socket server) throws IOException {
            this.client = client;
            this.server = server;
            client.setTcpNoDelay(true);
            server.setTcpNoDelay(true);
        }

        void forwardRequests() throws IOException {
            byte[] buffer = new byte[65536];
            try {
                InputStream from = client.getInputStream();
                OutputStream to = server.getOutputStream();
                for (int length = from.read(buffer); length >= 0; length = from.read(buffer)) {
                    if (!losesRequests) {
                        to.write(buffer, 0, length);
                    }
                }
            } finally {
                close();
            }
        }

        void forwardReplies() throws IOException, InterruptedException {
            byte[] buffer = new byte[65536];
            try {
                InputStream from = server.getInputStream();
                OutputStream to = client.getOutputStream();
                for (int length = from.read(buffer); length >= 0; length = from.read(buffer)) {
                    repliesMayPass.await();
                    to.write(buffer, 0, length);
                }
            } finally {
                close();
            }
        }

        void close() {
            connections.remove(this);
            try (client;
                    server) {
                repliesMayPass.countDown();
            } catch (IOException e) {
                // The socket is no longer used either way.
            }
        }
    }
}
