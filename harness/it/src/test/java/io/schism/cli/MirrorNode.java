package io.schism.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * A node of a store that keeps a copy of each set on every node, and so serves only while it reaches all of them. Its
 * arguments are {@code once} or {@code always}, which says when it resolves a name, and the names of all nodes. With
 * {@code or-exit}, it resolves them always, and exits if one fails at a restart.
 */
public final class MirrorNode {
    private static final int PORT = 7000;
    private static final int TIMEOUT_MILLIS = 300;

    private final boolean resolvesOnce;
    private final List<String> nodes;
    private final Map<String, InetSocketAddress> addresses = new HashMap<>();

    private MirrorNode(boolean resolvesOnce, List<String> nodes) {
        this.resolvesOnce = resolvesOnce;
        this.nodes = nodes;
    }

    public static void main(String[] arguments) throws IOException {
        MirrorNode node =
                new MirrorNode(arguments[0].equals("once"), List.of(arguments).subList(1, arguments.length));
        // At the first start, a peer may have no container yet.
        if (arguments[0].equals("or-exit") && !new File("/data/started").createNewFile()) {
            for (String name : node.nodes) {
                System.out.println(InetAddress.getByName(name));
            }
        }
        try (ServerSocket server = new ServerSocket(PORT)) {
            while (true) {
                Socket socket = server.accept();
                Thread.startVirtualThread(() -> node.serve(socket));
            }
        }
    }

    private void serve(Socket connection) {
        try (connection) {
            connection.getOutputStream().write((handle(readLine(connection)) + "\n").getBytes(UTF_8));
        } catch (IOException e) {
            System.out.println(e);
        }
    }

    /** Handles {@code all REQUEST} from a client, and {@code add KEY ELEMENT} or {@code read KEY} from a node. */
    private String handle(String request) throws IOException {
        if (!request.startsWith("all ")) {
            return apply(request.split(" ", -1));
        }
        List<String> responses = new ArrayList<>();
        for (String node : nodes) {
            try (Socket socket = new Socket()) {
                socket.connect(resolve(node), TIMEOUT_MILLIS);
                socket.setSoTimeout(TIMEOUT_MILLIS);
                socket.getOutputStream().write((request.substring("all ".length()) + "\n").getBytes(UTF_8));
                responses.add(readLine(socket));
            } catch (IOException e) {
                return "error " + node + " is unreachable";
            }
        }
        return "ok " + String.join(" ", responses);
    }

    /** The address is unresolved if the lookup has failed. */
    private synchronized InetSocketAddress resolve(String node) {
        if (!resolvesOnce || !addresses.containsKey(node)) {
            addresses.put(node, new InetSocketAddress(node, PORT));
        }
        return Objects.requireNonNull(addresses.get(node));
    }

    private synchronized String apply(String[] words) throws IOException {
        Path file = Path.of("/data", words[1]);
        if (words[0].equals("add")) {
            Files.writeString(file, words[2] + " ", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            return "";
        }
        return Files.exists(file) ? Files.readString(file) : "";
    }

    private static String readLine(Socket socket) throws IOException {
        String line = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)).readLine();
        if (line == null) {
            throw new IOException("the connection was closed");
        }
        return line;
    }
}
