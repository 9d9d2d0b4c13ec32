package io.schism.docker.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.tap.Tappable;
import io.schism.api.system.DataFiles;
import io.schism.local.SharedCluster;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.LinkImpairment;
import io.schism.nemesis.control.NetworkControl.ActiveLinkImpairment;
import io.schism.nemesis.control.Node;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Connects from the network namespace of one etcd member to the ports of another. */
@Timeout(600)
class PeerProxyIT {
    private static final Node SENDER = new Node("n1");
    private static final Node RECEIVER = new Node("n2");

    /** The link on which the tap has seen each request of this test. */
    private static final Map<String, Link> REQUESTS = new ConcurrentHashMap<>();

    @RegisterExtension
    static final SharedCluster<DockerEnvironment> CLUSTER =
            ContainerRuns.etcd("proxy-" + ProcessHandle.current().pid(), 3, PeerProxyIT::tapped);

    private static DockerEnvironment tapped(DockerEngine engine, DockerOptions options) {
        Instrumentation.Wanted proxyOnly = new Instrumentation.Wanted(
                true, false, Optional.empty(), Optional.of("not needed"), DataFiles.UNKNOWN, line -> {});
        DockerEnvironment cluster = DockerEnvironment.create(engine, options, proxyOnly, HostProcesses.ofThisMachine());
        cluster.tap(new Tappable.Tap() {
            @Override
            public Tappable.Flow connecting(Node client, Node server) {
                return new Tappable.Flow() {
                    @Override
                    public void sent(ByteBuffer bytes) {
                        StandardCharsets.ISO_8859_1
                                .decode(bytes.duplicate())
                                .toString()
                                .lines()
                                .filter(line -> line.startsWith("GET /version?"))
                                .forEach(line -> REQUESTS.put(line, new Link(client, server)));
                    }
                };
            }
        });
        return cluster;
    }

    @ParameterizedTest
    @ValueSource(ints = {DockerOptions.PEER_PORT, DockerOptions.CLIENT_PORT})
    void showsEveryPortToTheTap(int port) {
        assertThat(request(port, 60)).contains("200 OK");

        CLUSTER.environment().instrumentation.agent().orElseThrow().catchUp();
        assertThat(REQUESTS).containsEntry("GET /version?" + port + " HTTP/1.0", new Link(SENDER, RECEIVER));
    }

    @Test
    void receiverSeesTheAddressesOfItsPeers() {
        DockerEnvironment cluster = CLUSTER.environment();

        String connections =
                cluster.sidecar(RECEIVER).shell().run("ss -Htn state established sport = " + DockerOptions.PEER_PORT);

        assertThat(connections).contains(cluster.sidecar(SENDER).address()).doesNotContain(cluster.clients.address());
    }

    @Test
    void partitionCutsPeersOffTheClientPortButNotClients() {
        List<Link> links = List.of(new Link(SENDER, RECEIVER), new Link(RECEIVER, SENDER));
        DockerEnvironment cluster = CLUSTER.environment();

        try (ActiveLinkImpairment partition = cluster.network().impair(new LinkImpairment.Drop(), links)) {
            assertThat(request(DockerOptions.CLIENT_PORT, 1)).isEmpty();
            assertThat(cluster.clients.shell().run(get(DockerOptions.CLIENT_PORT, 60)))
                    .contains("200 OK");
            assertThat(partition.affected()).isPositive();
        }
        assertThat(request(DockerOptions.CLIENT_PORT, 60)).contains("200 OK");
    }

    private static String request(int port, int timeoutSeconds) {
        return CLUSTER.environment().sidecar(SENDER).shell().run(get(port, timeoutSeconds));
    }

    /** Returns a command that prints the receiver's response, or nothing after the timeout. */
    private static String get(int port, int timeoutSeconds) {
        String address = CLUSTER.environment().sidecar(RECEIVER).address();
        return "timeout " + timeoutSeconds + " bash -c 'exec 3<>/dev/tcp/" + address + "/" + port
                + "; printf \"GET /version?" + port + " HTTP/1.0\\r\\n\\r\\n\" >&3; cat <&3' || true";
    }
}
