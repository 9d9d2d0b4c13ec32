package io.schism.harness.environment.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.schism.harness.Await;
import io.schism.harness.SharedCluster;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.target.Link;
import io.schism.nemesis.target.LinkImpairment;
import io.schism.nemesis.target.NetworkControl;
import io.schism.nemesis.target.NetworkControl.Imposed;
import io.schism.nemesis.target.Node;
import io.schism.nemesis.target.ProbeAnswers;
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
class PacketShapingTest {
    private static final String RUN = "packets-" + ProcessHandle.current().pid() + "-" + System.nanoTime();

    @RegisterExtension
    static final SharedCluster<DockerEnvironment> CLUSTER = ContainerRuns.etcd(RUN, 3);

    private static final Node one = new Node("n1");
    private static final Node two = new Node("n2");
    private static final Node three = new Node("n3");
    private static final Link link = new Link(one, two);

    @BeforeEach
    void needsAPacketQueue() {
        Optional<String> refusal = network().refusal(new LinkImpairment.Corrupt(0.5));
        assumeTrue(refusal.isEmpty(), () -> "needs a packet queue: " + refusal);
    }

    @AfterEach
    void recovers() {
        assertThat(answer(link)).isPresent();
        assertThat(answer(new Link(one, three))).isPresent();
        CLUSTER.awaitReady();
    }

    @Test
    void delaysTheLinkAskedForAndNoOther() {
        try (Imposed delay = network()
                .impose(new LinkImpairment.Delay(Duration.ofMillis(150), Duration.ofMillis(30), 0.5), List.of(link))) {
            assertThat(answer(link).orElseThrow()).isGreaterThan(Duration.ofMillis(110));
            awaitAnswerWithin(Duration.ofMillis(110), new Link(two, three));
            assertThat(delay.affected()).isPositive();
        }
        awaitAnswerWithin(Duration.ofMillis(110), link);
    }

    @Test
    void delaysAddUpWhereTwoAreOnOneLink() {
        LinkImpairment.Delay delay = new LinkImpairment.Delay(Duration.ofMillis(60), Duration.ZERO, 0);
        try (Imposed first = network().impose(delay, List.of(link));
                Imposed second = network().impose(delay, List.of(link, link.reversed()))) {
            assertThat(answer(link).orElseThrow()).isGreaterThan(Duration.ofMillis(180));
            first.close();
            assertThat(answer(link).orElseThrow()).isGreaterThanOrEqualTo(Duration.ofMillis(120));
            awaitAnswerWithin(Duration.ofMillis(180), link);
            assertThat(second.affected()).isPositive();
        }
    }

    @Test
    void doublesPackets() throws Exception {
        try (Imposed doubled = network().impose(new LinkImpairment.Duplicate(1), List.of(link))) {
            long before = counter(two, "snmp", "Tcp", "OutRsts");
            for (int i = 0; i < 5; i++) {
                answer(link);
            }
            // The kernel sends one reset per connection attempt, and receives each attempt twice.
            assertThat(counter(two, "snmp", "Tcp", "OutRsts") - before).isGreaterThanOrEqualTo(10);
            assertThat(doubled.affected()).isGreaterThanOrEqualTo(5);
        }
    }

    @Test
    void damagesPacketsSoThatTheReceiverThrowsThemAway() throws Exception {
        long before = counter(two, "snmp", "Tcp", "InCsumErrors");
        try (Imposed corrupt = network().impose(new LinkImpairment.Corrupt(1), List.of(link))) {
            assertThat(answer(link)).isEmpty();
            assertThat(corrupt.affected()).isPositive();
            assertThat(counter(two, "snmp", "Tcp", "InCsumErrors")).isGreaterThan(before);
        }
    }

    @Test
    void letsPacketsOvertakeOthers() throws Exception {
        Node leader = CLUSTER.awaitReady();
        Node follower = leader.equals(two) ? one : two;
        long before = counter(follower, "netstat", "TcpExt", "TCPOFOQueue");
        try (Imposed reorder = network()
                .impose(new LinkImpairment.Reorder(0.5, Duration.ofMillis(20)), List.of(new Link(leader, follower)))) {
            writeMuch(leader);
            assertThat(reorder.affected()).isPositive();
            assertThat(counter(follower, "netstat", "TcpExt", "TCPOFOQueue")).isGreaterThan(before);
        }
    }

    @Test
    void letsPacketsPassWhenTheShaperDies() throws Exception {
        try (Imposed corrupt = network().impose(new LinkImpairment.Corrupt(1), List.of(link))) {
            assertThat(answer(link)).isEmpty();

            look(
                    two,
                    "for p in /proc/[0-9]*; do read -r -d '' program <$p/cmdline || continue;"
                            + " if [[ $program = */java ]]; then kill -9 ${p#/proc/}; fi; done");

            long deadline = System.nanoTime() + Duration.ofSeconds(20).toNanos();
            while (answer(link).isEmpty()) {
                assertThat(System.nanoTime())
                        .as("waited 20 s for packets to pass")
                        .isLessThan(deadline);
            }
        }
        doublesPackets(); // starts a new shaper
    }

    @Test
    void silencesALinkForProbesToo() {
        try (Imposed cut = network().impose(new LinkImpairment.Drop(), List.of(link))) {
            ProbeAnswers reach = network()
                    .probe(List.of(link, link.reversed(), new Link(one, three)))
                    .orElseThrow();

            assertThat(reach.answers()).hasSize(2).containsEntry("n1–n2", Optional.empty());
            assertThat(reach.answered()).isEqualTo(1);
            assertThat(reach.sentence()).startsWith("1 of 2 probes succeeded, median RTT ");
            assertThat(cut.affected()).isPositive();
        }
    }

    @Test
    void tellsWhenACommandInAPodFails() {
        assertThatThrownBy(() -> look(one, "echo a reason; false"))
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

    /** Waits for one response within the limit; a busy machine can delay any single probe. */
    private static void awaitAnswerWithin(Duration limit, Link probed) {
        Await.until(
                "a response within " + limit,
                () -> answer(probed).filter(time -> time.compareTo(limit) < 0).isPresent());
    }

    private static Optional<Duration> answer(Link probed) {
        return network()
                .probe(List.of(probed))
                .orElseThrow()
                .answers()
                .values()
                .iterator()
                .next();
    }

    /** Writes values that span many packets, from several clients concurrently. */
    private static void writeMuch(Node node) {
        InetSocketAddress address = CLUSTER.environment().clientAddress(node);
        URI put = URI.create("http://" + address.getHostString() + ":" + address.getPort() + "/v3/kv/put");
        String value = Base64.getEncoder().encodeToString(new byte[60_000]);
        HttpClient http = HttpClient.newHttpClient();
        List<CompletableFuture<Integer>> answers = IntStream.range(0, 40)
                .mapToObj(number -> http.sendAsync(
                                HttpRequest.newBuilder(put)
                                        .timeout(Duration.ofSeconds(20))
                                        .POST(BodyPublishers.ofString("{\"key\":\"Zm9v\",\"value\":\"" + value + "\"}"))
                                        .build(),
                                BodyHandlers.discarding())
                        .thenApply(response -> response.statusCode()))
                .toList();
        assertThat(answers).allSatisfy(status -> assertThat(status.join()).isEqualTo(200));
    }

    private static long counter(Node node, String file, String group, String name) throws IOException {
        return ContainerRuns.counter(DockerEngine.connect().client(), side(node), file, group, name);
    }

    private static String look(Node node, String command) throws IOException {
        return ContainerRuns.look(DockerEngine.connect().client(), side(node), command);
    }

    private static String side(Node node) {
        return ContainerRuns.side(RUN, node);
    }
}
