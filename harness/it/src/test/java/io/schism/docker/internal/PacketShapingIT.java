package io.schism.docker.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.schism.api.Await;
import io.schism.base.spi.thread.Deadline;
import io.schism.local.SharedCluster;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.LinkImpairment;
import io.schism.nemesis.control.NetworkControl;
import io.schism.nemesis.control.NetworkControl.ActiveLinkImpairment;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProbeResults;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests packet faults between real containers, using kernel counters. All tests share one cluster and must leave it
 * healthy.
 */
@Timeout(600)
class PacketShapingIT {
    private static final String RUN = "packets-" + ProcessHandle.current().pid() + "-" + System.nanoTime();

    @RegisterExtension
    static final SharedCluster<DockerEnvironment> CLUSTER = ContainerRuns.etcd(RUN, 3);

    private static final Node one = new Node("n1");
    private static final Node two = new Node("n2");
    private static final Node three = new Node("n3");
    private static final Link link = new Link(one, two);

    @BeforeEach
    void assumePacketQueue() {
        Optional<String> refusal = network().unsupportedReason(new LinkImpairment.Corrupt(0.5));
        assumeTrue(refusal.isEmpty(), () -> "needs a packet queue: " + refusal);
    }

    @AfterEach
    void recovers() {
        assertThat(roundTrip(link)).isPresent();
        assertThat(roundTrip(new Link(one, three))).isPresent();
        CLUSTER.awaitReady();
    }

    @Test
    void delaysOnlyRequestedLink() {
        try (ActiveLinkImpairment delay = network()
                .impair(new LinkImpairment.Delay(Duration.ofMillis(150), Duration.ofMillis(30), 0.5), List.of(link))) {
            assertThat(roundTrip(link).orElseThrow()).isGreaterThan(Duration.ofMillis(110));
            awaitResponseWithin(Duration.ofMillis(110), new Link(two, three));
            assertThat(delay.affected()).isPositive();
        }
        awaitResponseWithin(Duration.ofMillis(110), link);
    }

    @Test
    void addsDelaysOnSameLink() {
        LinkImpairment.Delay delay = new LinkImpairment.Delay(Duration.ofMillis(60), Duration.ZERO, 0);
        try (ActiveLinkImpairment first = network().impair(delay, List.of(link));
                ActiveLinkImpairment second = network().impair(delay, List.of(link, link.reversed()))) {
            assertThat(roundTrip(link).orElseThrow()).isGreaterThan(Duration.ofMillis(180));
            first.close();
            assertThat(roundTrip(link).orElseThrow()).isGreaterThanOrEqualTo(Duration.ofMillis(120));
            awaitResponseWithin(Duration.ofMillis(180), link);
            assertThat(second.affected()).isPositive();
        }
    }

    @Test
    void duplicatesPackets() throws Exception {
        try (ActiveLinkImpairment doubled = network().impair(new LinkImpairment.Duplicate(1), List.of(link))) {
            long before = counter(two, "snmp", "Tcp", "OutRsts");
            for (int i = 0; i < 5; i++) {
                roundTrip(link);
            }
            // The receiver's kernel gets each connection attempt twice, and responds to each copy with a reset.
            assertThat(counter(two, "snmp", "Tcp", "OutRsts") - before).isGreaterThanOrEqualTo(10);
            assertThat(doubled.affected()).isGreaterThanOrEqualTo(5);
        }
    }

    @Test
    void corruptsPacketsSoThatChecksumsFail() throws Exception {
        long before = counter(two, "snmp", "Tcp", "InCsumErrors");
        try (ActiveLinkImpairment corrupt = network().impair(new LinkImpairment.Corrupt(1), List.of(link))) {
            assertThat(roundTrip(link)).isEmpty();
            assertThat(corrupt.affected()).isPositive();
            assertThat(counter(two, "snmp", "Tcp", "InCsumErrors")).isGreaterThan(before);
        }
    }

    @Test
    void reordersPackets() throws Exception {
        Node leader = CLUSTER.awaitReady();
        Node follower = leader.equals(two) ? one : two;
        long before = counter(follower, "netstat", "TcpExt", "TCPOFOQueue");
        try (ActiveLinkImpairment reorder = network()
                .impair(new LinkImpairment.Reorder(0.5, Duration.ofMillis(20)), List.of(new Link(leader, follower)))) {
            writeLargeValues(leader);
            assertThat(reorder.affected()).isPositive();
            assertThat(counter(follower, "netstat", "TcpExt", "TCPOFOQueue")).isGreaterThan(before);
        }
    }

    @Test
    void passesPacketsWhenShaperDies() throws Exception {
        try (ActiveLinkImpairment corrupt = network().impair(new LinkImpairment.Corrupt(1), List.of(link))) {
            assertThat(roundTrip(link)).isEmpty();

            exec(
                    two,
                    "for p in /proc/[0-9]*; do read -r -d '' program <$p/cmdline || continue;"
                            + " if [[ $program = */java ]]; then kill -9 ${p#/proc/}; fi; done");

            assertThat(Deadline.after(Duration.ofSeconds(20))
                            .await(() -> !roundTrip(link).isEmpty(), Duration.ZERO))
                    .as("packets pass within 20 s")
                    .isTrue();
        }
        duplicatesPackets(); // starts a new shaper
    }

    @Test
    void dropsProbesOnPartitionedLink() {
        try (ActiveLinkImpairment cut = network().impair(new LinkImpairment.Drop(), List.of(link))) {
            ProbeResults reach = network()
                    .probe(List.of(link, link.reversed(), new Link(one, three)))
                    .orElseThrow();

            assertThat(reach.roundTrips()).hasSize(2).containsEntry("n1–n2", Optional.empty());
            assertThat(reach.succeeded()).isEqualTo(1);
            assertThat(reach.describe()).startsWith("1 of 2 probes succeeded, median RTT ");
            assertThat(cut.affected()).isPositive();
        }
    }

    @Test
    void throwsWhenSidecarCommandFails() {
        assertThatThrownBy(() -> exec(one, "echo a reason; false"))
                .isInstanceOf(FaultException.class)
                .hasMessageEndingWith("a reason");
    }

    @Test
    void sendsNoProbeToClients() {
        assertThat(network().probe(List.of(new Link(Node.CLIENTS, one)))).isEmpty();
    }

    private static NetworkControl network() {
        return CLUSTER.environment().network();
    }

    /**
     * Probes the link until one round trip takes less than the limit, because a busy machine can delay any single
     * probe.
     */
    private static void awaitResponseWithin(Duration limit, Link probed) {
        Await.until(
                "a response within " + limit,
                () -> roundTrip(probed)
                        .filter(time -> time.compareTo(limit) < 0)
                        .isPresent());
    }

    private static Optional<Duration> roundTrip(Link probed) {
        return network()
                .probe(List.of(probed))
                .orElseThrow()
                .roundTrips()
                .values()
                .iterator()
                .next();
    }

    /** Writes values that span many packets, from several clients concurrently. */
    private static void writeLargeValues(Node node) {
        InetSocketAddress address = CLUSTER.environment().clientAddress(node);
        URI put = URI.create("http://" + address.getHostString() + ":" + address.getPort() + "/v3/kv/put");
        String value = Base64.getEncoder().encodeToString(new byte[60_000]);
        HttpClient http = HttpClient.newHttpClient();
        List<CompletableFuture<Integer>> statusCodes = IntStream.range(0, 40)
                .mapToObj(number -> http.sendAsync(
                                HttpRequest.newBuilder(put)
                                        .timeout(Duration.ofSeconds(20))
                                        .POST(BodyPublishers.ofString("{\"key\":\"Zm9v\",\"value\":\"" + value + "\"}"))
                                        .build(),
                                BodyHandlers.discarding())
                        .thenApply(response -> response.statusCode()))
                .toList();
        assertThat(statusCodes).allSatisfy(status -> assertThat(status.join()).isEqualTo(200));
    }

    private static long counter(Node node, String file, String group, String name) throws IOException {
        return ContainerRuns.counter(DockerEngine.connect().client(), sidecar(node), file, group, name);
    }

    private static String exec(Node node, String command) throws IOException {
        return ContainerRuns.exec(DockerEngine.connect().client(), sidecar(node), command);
    }

    private static String sidecar(Node node) {
        return ContainerRuns.sidecar(RUN, node);
    }
}
