import io.schism.api.cluster.ClusterClient;
import io.schism.api.cluster.Guarantees;
import io.schism.api.cluster.NotAppliedException;
import io.schism.api.process.ProcessCluster;
import io.schism.api.process.ProcessNode;
import io.schism.api.system.ClientContext;
import io.schism.api.system.Packaged;
import io.schism.api.system.Packaging;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.ConnectException;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Tells Schism how to start the nodes of the store and how to connect to them. */
public class MyStore extends ProcessCluster implements Packaged {
    @Override
    protected List<String> command(ProcessNode node, List<ProcessNode> all) {
        String nodes = all.stream().map(ProcessNode::advertisedAddress).collect(Collectors.joining(","));
        return List.of(
                "java",
                "-Xmx64m",
                "-cp",
                classPath(),
                "StoreNode",
                "" + node.number(),
                "" + node.clientPort(),
                "" + node.peerPorts().get(0),
                nodes,
                node.host(),
                "" + node.data());
    }

    /** Lets the nodes run in containers and on SSH hosts. */
    @Override
    public Packaging packaging() {
        return Packaging.ofJava(classPath());
    }

    /** Passes FIXED on, because only local nodes inherit the variables of the harness. */
    @Override
    protected Map<String, String> environment(ProcessNode node) {
        return Map.of("FIXED", System.getenv().getOrDefault("FIXED", "false"));
    }

    @Override
    protected Map<String, String> roles() {
        return Map.of("leader", "leads in term (?<term>\\d+)", "follower", "follows in term (?<term>\\d+)");
    }

    @Override
    public Guarantees supportedWorkloads() {
        return Guarantees.of("register");
    }

    @Override
    public ClusterClient client() {
        return new Client();
    }

    class Client implements ClusterClient {
        ClientContext context;
        Socket socket;

        @Override
        public void open(ClientContext context) {
            this.context = context;
        }

        @Override
        public Object invoke(String operation, List<Object> arguments) throws Exception {
            connect();
            try {
                String request = operation + " "
                        + arguments.stream().map(String::valueOf).collect(Collectors.joining(" "));
                new PrintStream(socket.getOutputStream(), true).println(request);
                String response = new BufferedReader(new InputStreamReader(socket.getInputStream())).readLine();
                if (response == null) throw new IOException("the connection was closed");
                return operation.equals("cas")
                        ? (Object) Boolean.valueOf(response)
                        : response.equals("null") ? null : operation.equals("read") ? Long.valueOf(response) : null;
            } catch (Exception e) {
                close();
                throw e; // indeterminate: the request may have taken effect
            }
        }

        void connect() throws Exception {
            if (socket != null) return;
            String[] address = address(context.node().name()).split(":");
            try {
                socket = new Socket(address[0], Integer.parseInt(address[1]));
                socket.setSoTimeout((int) context.timeout().toMillis());
            } catch (ConnectException refused) {
                throw new NotAppliedException(refused.getMessage()); // definite failure: nothing was sent
            }
        }

        @Override
        public void close() throws Exception {
            if (socket != null) socket.close();
            socket = null;
        }
    }
}
