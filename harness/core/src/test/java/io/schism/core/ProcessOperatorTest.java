package io.schism.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.cluster.ClusterClient;
import io.schism.api.environment.Environment;
import io.schism.api.environment.NodeConfig;
import io.schism.api.environment.Provisioning;
import io.schism.api.process.LeaderQuery;
import io.schism.api.process.ProcessCluster;
import io.schism.api.process.ProcessNode;
import io.schism.api.process.Reconfigurable;
import io.schism.api.process.ReplicaState;
import io.schism.api.system.ClientContext;
import io.schism.api.system.SystemOptions;
import io.schism.nemesis.control.AdminControl.Action;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl;
import io.schism.nemesis.control.ProcessControl.State;
import io.schism.nemesis.spi.membership.MemberReplacement;
import io.schism.workloads.spi.client.Replica;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ProcessOperatorTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** The listening socket that serves as the client port of every node. */
    private ServerSocket serverSocket;

    private List<NodeConfig> sites;
    private Environment environment;

    @BeforeEach
    void open() throws IOException {
        serverSocket = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        sites = IntStream.rangeClosed(1, 4).mapToObj(this::site).toList();
    }

    @AfterEach
    void close() throws IOException {
        serverSocket.close();
    }

    private NodeConfig site(int number) {
        NodeConfig.PeerPort port = new NodeConfig.PeerPort(100 + number, 200 + number);
        Node node = new Node("n" + number);
        int clients = serverSocket.getLocalPort();
        return new NodeConfig(
                node, "127.0.0.1", 1, clients, "127.0.0.1", "data", "logs", OptionalInt.empty(), List.of(port));
    }

    /** Creates a system with three running nodes and a fourth that can be added. */
    private ProcessCluster createSystem(ProcessCluster cluster) {
        ProcessCluster system = (ProcessCluster) cluster.create();
        ProcessControl processes = stub(ProcessControl.class, (proxy, method, arguments) -> {
            if (method.getName().equals("start")) {
                system.launch(sites.get(3), sites);
                return null;
            }
            return method.getName().equals("state") ? State.RUNNING : null;
        });
        Provisioning provisioning = stub(
                Provisioning.class,
                (proxy, method, arguments) -> method.getName().equals("addNode") ? sites.get(3) : Optional.empty());
        environment = stub(Environment.class, (proxy, method, arguments) -> switch (method.getName()) {
            case "nodes" -> sites.subList(0, 3).stream().map(NodeConfig::node).toList();
            case "nodeConfigs" -> sites.subList(0, 3);
            case "processes" -> processes;
            case "provisioning" -> Optional.of(provisioning);
            case "clientAddress" -> serverSocket.getLocalSocketAddress();
            case "hashCode" -> 1;
            case "equals" -> proxy == arguments[0];
            default -> throw new UnsupportedOperationException(method.getName());
        });
        return system;
    }

    @Test
    void replacesMemberInOneStepThroughLeader() {
        Complete cluster = new Complete();
        var membership = (MemberReplacement) createSystem(cluster).membership(environment);
        assertThat(membership.growUnsupportedReason()).isEmpty();

        assertThat(membership.replace(new Node("n1"))).isEqualTo(new Node("n4"));

        assertThat(cluster.calls).containsExactly("n4 joins", "n2: members 127.0.0.1:202,127.0.0.1:203,127.0.0.1:204");
        assertThat(membership.members()).extracting(Node::name).containsExactly("n2", "n3", "n4");
    }

    @Test
    void namesMethodsThatFaultRequires() {
        ProcessCluster system = createSystem(new Plain());

        assertThat(system.membership(environment).unsupportedReason())
                .contains("requires Plain to implement Reconfigurable and roles(); see ProcessCluster");
        assertThat(system.admin(environment).unsupportedReason(Action.SNAPSHOT))
                .contains("requires Plain to implement SnapshotTrigger; see ProcessCluster");
        assertThat(system.capabilities()).doesNotContain(Replica.class);
    }

    @Test
    void reportsReplicaIndexAndHash() {
        ProcessCluster system = createSystem(new Complete());
        assertThat(system.capabilities()).contains(Replica.class);

        Replica replica = system.connect(ClientContext.of(environment, new Node("n1"), TIMEOUT))
                .capability(Replica.class)
                .orElseThrow();

        assertThat(replica.status().revision()).isEqualTo(7);
        assertThat(replica.digest(7)).contains(new Replica.Digest(7, 0, -1));
        assertThat(replica.digest(6)).isEmpty();
    }

    private static <T> T stub(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    @Test
    void describesTheVersionAndTheSettingsOfTheRun() {
        Plain system = new Plain() {
            @Override
            protected String version() {
                return "1.2.3";
            }

            @Override
            protected Map<String, String> settings() {
                return Map.of("read", "lease", "fsync", "false");
            }
        };

        assertThat(system.create(SystemOptions.local(Map.of("fsync", "true"), Optional.empty()))
                        .description())
                .containsAllEntriesOf(Map.of("version", "1.2.3", "read", "lease", "fsync", "true"));
    }

    private static class Plain extends ProcessCluster {
        final List<String> calls = new ArrayList<>();

        @Override
        protected List<String> command(ProcessNode node, List<ProcessNode> all) {
            calls.add(node.name() + (node.joins() ? " joins" : " bootstraps"));
            return List.of("true");
        }

        @Override
        public ClusterClient client() {
            return (operation, arguments) -> null;
        }
    }

    private static final class Complete extends Plain implements LeaderQuery, Reconfigurable, ReplicaState {
        private List<String> members = List.of("127.0.0.1:201", "127.0.0.1:202", "127.0.0.1:203");

        @Override
        public Optional<String> leader() {
            return Optional.of("n2");
        }

        @Override
        public List<String> members(String node) {
            return members;
        }

        @Override
        public void changeMembers(String leader, List<ProcessNode> newMembers) {
            members = newMembers.stream().map(ProcessNode::advertisedAddress).toList();
            calls.add(leader + ": members " + String.join(",", members));
        }

        @Override
        public StateHash stateHash(String node) {
            return new StateHash(7, -1);
        }
    }
}
