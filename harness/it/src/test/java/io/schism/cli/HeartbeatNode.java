package io.schism.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A node of a store of sets with a fixed leader. As in Raft, a follower forwards requests only once the leader has sent
 * it a heartbeat. The arguments are {@code once} or {@code always}, which says when a name is resolved, and on the
 * leader the names of the followers.
 */
public final class HeartbeatNode {
    private static final int PORT = 7000;
    private static final int TIMEOUT_MILLIS = 2000;
    private static final int HEARTBEAT_MILLIS = 300;

    private final boolean resolvesOnce;
    private final boolean leads;
    private final Map<String, InetAddress> addresses = new ConcurrentHashMap<>();
    private final Map<String, Set<String>> sets = new ConcurrentHashMap<>();

    private HeartbeatNode(boolean resolvesOnce, boolean leads) {
        this.resolvesOnce = resolvesOnce;
        this.leads = leads;
    }

    public static void main(String[] arguments) throws IOException {
        List<String> followers = List.of(arguments).subList(1, arguments.length);
        HeartbeatNode node = new HeartbeatNode(arguments[0].equals("once"), !followers.isEmpty());
        followers.forEach(follower -> Thread.ofPlatform().daemon().start(() -> node.sendHeartbeats(follower)));
        try (ServerSocket server = new ServerSocket(PORT)) {
            while (true) {
                Socket socket = server.accept();
                Thread.startVirtualThread(() -> node.serve(socket));
            }
        }
    }

    private void sendHeartbeats(String follower) {
        try {
            while (true) {
                try {
                    if (!resolvesOnce || !addresses.containsKey(follower)) {
                        addresses.put(follower, InetAddress.getByName(follower));
                    }
                    call(addresses.get(follower), "heartbeat");
                } catch (IOException e) {
                    System.out.println(follower + " at " + addresses.get(follower) + ": " + e);
                }
                Thread.sleep(HEARTBEAT_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void serve(Socket connection) {
        try (connection) {
            String response = handle(readLine(connection), connection.getInetAddress());
            connection.getOutputStream().write((response + "\n").getBytes(UTF_8));
        } catch (IOException e) {
            System.out.println(e);
        }
    }

    /** Handles {@code heartbeat}, {@code add KEY ELEMENT} and {@code read KEY}. */
    private String handle(String request, InetAddress sender) throws IOException {
        if (request.equals("heartbeat")) {
            addresses.put("leader", sender);
            return "ok";
        }
        if (leads) {
            return apply(request.split(" ", -1));
        }
        return addresses.containsKey("leader") ? call(addresses.get("leader"), request) : "unavailable";
    }

    private synchronized String apply(String[] words) {
        Set<String> set = sets.computeIfAbsent(words[1], key -> ConcurrentHashMap.newKeySet());
        if (words[0].equals("add")) {
            set.add(words[2]);
            return "ok";
        }
        return "ok " + String.join(" ", set);
    }

    private static String call(InetAddress node, String request) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(node, PORT), TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write((request + "\n").getBytes(UTF_8));
            return readLine(socket);
        }
    }

    private static String readLine(Socket socket) throws IOException {
        String line = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)).readLine();
        if (line == null) {
            throw new IOException("the connection was closed");
        }
        return line;
    }
}
