package io.schism.etcd.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.schism.api.Await;
import io.schism.api.environment.Environment;
import io.schism.api.system.Administration;
import io.schism.api.system.ClientContext;
import io.schism.api.system.Database;
import io.schism.api.system.Leadership;
import io.schism.api.system.Membership;
import io.schism.etcd.spi.client.Bytes;
import io.schism.etcd.spi.client.EtcdErrors;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.local.SharedCluster;
import io.schism.local.internal.LocalNodes;
import io.schism.nemesis.control.AdminControl.Action;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.LinkImpairment;
import io.schism.nemesis.control.NetworkControl.ActiveLinkImpairment;
import io.schism.nemesis.control.Node;
import io.schism.workloads.client.KeyValue;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import io.schism.workloads.spi.client.Replica;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import shaded.schism.io.etcd.jetcd.api.KVGrpc;
import shaded.schism.io.etcd.jetcd.api.RangeRequest;
import shaded.schism.io.grpc.netty.GrpcSslContexts;
import shaded.schism.io.netty.handler.ssl.SslContext;
import shaded.schism.io.netty.handler.ssl.SslContextBuilder;
import shaded.schism.io.netty.handler.ssl.SslProvider;

/** Tests a real three-member cluster with mutual TLS between peers and with clients. */
@Timeout(600)
class EtcdTlsIT {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(3);

    @RegisterExtension
    static final SharedCluster<Environment> CLUSTER = new SharedCluster<>(
            () -> TestEtcd.orSkip(Map.of("tls", "mutual")), directory -> LocalNodes.of(3, directory));

    private Database etcd;
    private Environment cluster;
    private Path tlsDirectory;

    @BeforeEach
    void setUp() {
        etcd = CLUSTER.system();
        cluster = CLUSTER.environment();
        tlsDirectory = CLUSTER.directory().resolve("tls");
    }

    @Test
    void servesClientWithCertificate() {
        try (Session session =
                ClientContext.sessions(etcd, cluster, "register", CALL_TIMEOUT).open(0)) {
            KeyValue keys = session.capability(KeyValue.class).orElseThrow();

            keys.put("key", "value");

            assertThat(keys.get("key")).map(KeyValue.Versioned::value).contains("value");
            assertThat(session.capability(Replica.class).orElseThrow().status().node())
                    .isEqualTo("n1");
        }
    }

    @Test
    void adminRequestsUseCertificate() {
        assertThat(((Membership) etcd).membership(cluster).members()).isEqualTo(cluster.nodes());
        assertThat(((Administration) etcd)
                        .admin(cluster)
                        .perform(Action.SNAPSHOT, cluster.nodes().get(0)))
                .startsWith("streamed a snapshot");
    }

    @Test
    void rejectsClientWithoutCertificate() throws Exception {
        assertRejected(Optional.of(
                GrpcSslContexts.configure(SslContextBuilder.forClient().trustManager(authority()), SslProvider.JDK)
                        .build()));
    }

    @Test
    void rejectsPlaintextClient() {
        assertRejected(Optional.empty());
    }

    private void assertRejected(Optional<SslContext> tls) {
        Node node = cluster.nodes().get(0);
        try (PinnedChannel channel =
                PinnedChannel.open(cluster.clientAddress(node), PROBE_TIMEOUT, EtcdErrors::kindOf, tls)) {
            assertThat(catchThrowableOfType(
                                    StoreException.class,
                                    () -> channel.call(
                                            KVGrpc.getRangeMethod(),
                                            RangeRequest.newBuilder()
                                                    .setKey(Bytes.of("key"))
                                                    .build()))
                            .kind())
                    .isEqualTo(Kind.NOT_SENT);
        }
    }

    @Test
    void restrictsKeyFilesToOwner() throws IOException {
        try (Stream<Path> files = Files.list(tlsDirectory)) {
            assertThat(files)
                    .hasSize(3 + 3 * 4)
                    .allSatisfy(file -> assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                            .isEqualTo("rw-------"));
        }
    }

    /**
     * Peer connections are encrypted but still pass through the proxies, so each link can be partitioned and healed.
     */
    @Test
    void supportsPartitionsWithTls() {
        Node leader = CLUSTER.awaitReady();
        List<Link> links = cluster.nodes().stream()
                .filter(node -> !node.equals(leader))
                .flatMap(node -> Stream.of(new Link(leader, node), new Link(node, leader)))
                .toList();
        try (ActiveLinkImpairment cut = cluster.network().impair(new LinkImpairment.Drop(), links)) {
            Await.until(
                    "a new leader",
                    SharedCluster.READY_TIMEOUT,
                    () -> Leadership.of(etcd).leader(cluster, PROBE_TIMEOUT).filter(other -> !other.equals(leader)));
            assertThat(cut.affected()).isPositive();
        }
        CLUSTER.awaitReady();
        cluster.processes().kill(leader);
        cluster.processes().start(leader);
        CLUSTER.awaitReady();
    }

    private X509Certificate authority() throws IOException, CertificateException {
        try (InputStream in = Files.newInputStream(tlsDirectory.resolve("ca.pem"))) {
            return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
        }
    }
}
