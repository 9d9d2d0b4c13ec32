package io.schism.statemachine;

import io.schism.statemachine.internal.frame.Frames;
import io.schism.statemachine.spi.TcpTransport;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;

/**
 * The client port of a node: accepts {@link TcpTransport} connections and sends each request along its {@link Route}.
 * It has no authentication and is meant only for tests. Each connection has its own thread. Thread-safe.
 */
public final class TcpServer implements AutoCloseable {
    /** Frees the thread of a request that the library never completes. Clients give up earlier. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(1);

    private static final int BACKLOG = 512;

    private final UnaryOperator<byte[]> localReads;
    private final Replicator replicator;
    private final Map<String, AdminCommand> commands = new ConcurrentHashMap<>();
    private final Set<Socket> connections = ConcurrentHashMap.newKeySet();
    private final ServerSocket listener;

    /** An operation outside the state machine, such as a membership change. {@link TcpTransport#admin} invokes it. */
    @FunctionalInterface
    public interface AdminCommand {
        /** Runs the command and returns its result as text. May block. */
        String run(String argument) throws Exception;
    }

    /** Creates a server that does not listen yet. */
    public TcpServer(KeyValueStateMachine stateMachine, Replicator replicator) throws IOException {
        this(stateMachine::read, replicator);
    }

    /**
     * Creates a server for any state machine.
     *
     * @param localReads returns the response to a request whose route is {@link Route#LOCAL}
     */
    public TcpServer(UnaryOperator<byte[]> localReads, Replicator replicator) throws IOException {
        this.localReads = Objects.requireNonNull(localReads, "localReads");
        this.replicator = Objects.requireNonNull(replicator, "replicator");
        this.listener = new ServerSocket();
    }

    /** Registers an admin command under a name without spaces, and returns this server. */
    public TcpServer admin(String name, AdminCommand command) {
        commands.put(name, command);
        return this;
    }

    /** Starts accepting connections and returns the bound address. The server keeps the JVM alive until closed. */
    public InetSocketAddress listen(InetSocketAddress address) throws IOException {
        listener.setReuseAddress(true);
        listener.bind(address, BACKLOG);
        Thread acceptor = new Thread(this::accept, "state-machine-server");
        acceptor.setDaemon(false);
        acceptor.start();
        return (InetSocketAddress) listener.getLocalSocketAddress();
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                Socket connection = listener.accept();
                connections.add(connection);
                Thread thread = new Thread(() -> serve(connection), "state-machine-connection");
                thread.setDaemon(true);
                thread.start();
            } catch (IOException e) {
                // The server was closed, or the process is out of file descriptors until some connection ends.
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
            }
        }
    }

    private void serve(Socket connection) {
        try (connection) {
            connection.setTcpNoDelay(true);
            InputStream in = new BufferedInputStream(connection.getInputStream());
            OutputStream out = connection.getOutputStream();
            out.write(Frames.GREETING);
            while (!listener.isClosed()) {
                Frames.write(out, respond(Frames.read(in)));
            }
        } catch (IOException ignored) {
            // The client has disconnected.
        } finally {
            connections.remove(connection);
        }
    }

    private byte[] respond(byte[] request) {
        try {
            if (request.length > 0 && request[0] == Frames.ADMIN) {
                return WireFormat.success(admin(new String(request, StandardCharsets.UTF_8).substring(1)));
            }
            return switch (Route.of(request)) {
                case WRITE -> replicator.write(request).get(REQUEST_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                case READ -> replicator.read(request).get(REQUEST_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                case LOCAL -> localReads.apply(request);
            };
        } catch (ExecutionException e) {
            return failure(Objects.requireNonNullElse(e.getCause(), e));
        } catch (Exception e) {
            return failure(e);
        }
    }

    private String admin(String line) throws Exception {
        String[] words = line.split(" ", 2);
        AdminCommand command = commands.get(words[0]);
        if (command == null) {
            throw new StoreException(
                    Kind.INVALID_REQUEST,
                    "no admin command '" + words[0] + "'; register it with TcpServer.admin",
                    null);
        }
        return command.run(words.length < 2 ? "" : words[1]);
    }

    private static byte[] failure(Throwable error) {
        return error instanceof StoreException failure
                ? WireFormat.failure(failure.kind(), String.valueOf(failure.getMessage()))
                : WireFormat.failure(error instanceof TimeoutException ? Kind.TIMEOUT : Kind.OTHER, error.toString());
    }

    /** Stops listening and closes all connections. */
    @Override
    public void close() {
        Frames.close(listener);
        connections.forEach(Frames::close);
    }
}
