import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * A node of a replicated store, run as a separate process. The first node is the leader: it accepts all writes and
 * replicates them asynchronously. The seeded bug is that every node serves reads from its local replica. With
 * FIXED=true, followers forward reads to the leader.
 *
 * <p>Arguments: node number, client port, peer port, addresses of all nodes, address to listen on, data directory.
 */
public class StoreNode {
    static final boolean FIXED = Boolean.parseBoolean(System.getenv("FIXED"));
    static final Map<String, String> DATA = new ConcurrentHashMap<>();
    static boolean isLeader;
    static List<String> nodes;
    static Path log;

    public static void main(String[] args) throws IOException {
        isLeader = args[0].equals("1");
        nodes = List.of(args[3].split(","));
        log = Files.createDirectories(Path.of(args[5])).resolve("log");
        if (Files.exists(log)) {
            for (String entry : Files.readAllLines(log)) {
                String[] keyAndValue = entry.split(" ");
                if (keyAndValue.length == 2) DATA.put(keyAndValue[0], keyAndValue[1]);
            }
        }
        System.out.println("node " + args[0] + (isLeader ? " leads" : " follows") + " in term 1");
        new Thread(() -> serve(args[4], Integer.parseInt(args[2]), true)).start();
        serve(args[4], Integer.parseInt(args[1]), false);
    }

    static void serve(String host, int port, boolean fromPeer) {
        try (ServerSocket server = new ServerSocket(port, 50, InetAddress.getByName(host))) {
            while (true) {
                Socket socket = server.accept();
                new Thread(() -> handle(socket, fromPeer)).start();
            }
        } catch (IOException e) {
            e.printStackTrace();
            System.exit(1);
        }
    }

    static void handle(Socket socket, boolean fromPeer) {
        try (socket; var in = new BufferedReader(new InputStreamReader(socket.getInputStream()))) {
            PrintStream out = new PrintStream(socket.getOutputStream(), true);
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                boolean local = isLeader || fromPeer || line.startsWith("read") && !FIXED;
                out.println(local ? apply(line.split(" ")) : call(nodes.get(0), line));
            }
        } catch (IOException e) {
            // The caller sees a closed connection and must treat the request as indeterminate.
        }
    }

    static synchronized String apply(String[] request) throws IOException {
        String key = request[1];
        switch (request[0]) {
            case "copy", "write" -> put(key, request[2]);
            case "cas" -> {
                if (!request[2].equals(DATA.get(key))) return "false";
                put(key, request[3]);
            }
            default -> {
                return DATA.getOrDefault(key, "null");
            }
        }
        if (isLeader) {
            String copy = "copy " + key + " " + DATA.get(key);
            CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS).execute(() -> {
                for (String node : nodes.subList(1, nodes.size())) {
                    try {
                        call(node, copy);
                    } catch (IOException e) {
                        System.out.println("cannot replicate to " + node + ": " + e);
                    }
                }
            });
        }
        return "true";
    }

    /** Logs a write and applies it. Without an fsync, the write survives a kill but not a power failure. */
    static void put(String key, String value) throws IOException {
        Files.writeString(log, key + " " + value + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        DATA.put(key, value);
    }

    /** One connection per node and thread, reopened after an error. */
    static final ThreadLocal<Map<String, Socket>> CONNECTIONS = ThreadLocal.withInitial(HashMap::new);

    static String call(String node, String line) throws IOException {
        Socket socket = CONNECTIONS.get().get(node);
        try {
            if (socket == null) {
                String[] address = node.split(":");
                socket = new Socket(address[0], Integer.parseInt(address[1]));
                socket.setSoTimeout(1000);
                CONNECTIONS.get().put(node, socket);
            }
            new PrintStream(socket.getOutputStream(), true).println(line);
            String response = new BufferedReader(new InputStreamReader(socket.getInputStream())).readLine();
            if (response == null) throw new IOException("no response from " + node);
            return response;
        } catch (IOException e) {
            if (socket != null) socket.close();
            CONNECTIONS.get().remove(node);
            throw e;
        }
    }
}
