package io.schism.docker.internal;

import static io.schism.docker.RunResources.leftovers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.model.Capability;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.Network;
import io.schism.api.Await;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.Provisioning;
import io.schism.api.spi.admin.Readiness;
import io.schism.api.system.ClientContext;
import io.schism.api.system.Database;
import io.schism.api.system.Leadership;
import io.schism.docker.internal.image.LocalImages;
import io.schism.docker.internal.owned.OwnedResources;
import io.schism.linux.spi.image.ImageSpec;
import io.schism.local.SharedCluster;
import io.schism.nemesis.control.ClockControl;
import io.schism.nemesis.control.ClockControl.Skew;
import io.schism.nemesis.control.CpuControl;
import io.schism.nemesis.control.CpuControl.CpuLimit;
import io.schism.nemesis.control.FreezeControl;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.LinkImpairment;
import io.schism.nemesis.control.NetworkControl.ActiveLinkImpairment;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl.State;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Runs etcd in real containers. All tests share one cluster and must leave it healthy. */
@Timeout(600)
class DockerEnvironmentIT {
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);
    private static final int DATAGRAM_BYTES = 928;
    private static final String RUN = "test-" + ProcessHandle.current().pid() + "-" + System.nanoTime();

    @RegisterExtension
    static final SharedCluster<DockerEnvironment> CLUSTER = ContainerRuns.etcd(RUN, 3);

    private static Database etcd;
    private static DockerEnvironment cluster;
    private static List<Node> nodes;

    @TempDir
    Path logs;

    @BeforeEach
    void setUp() {
        etcd = CLUSTER.system();
        cluster = CLUSTER.environment();
        nodes = cluster.nodes();
    }

    @AfterAll
    static void leavesOnlyLogsBehind() {
        if (cluster != null) {
            CLUSTER.close();
            assertThat(leftovers(RUN)).isEmpty();
            assertThat(CLUSTER.directory().resolve("n1").resolve("container.log"))
                    .isNotEmptyFile();
        }
    }

    @Test
    void pausesAndResumesNode() {
        Node node = nodes.get(0);
        long pid = cluster.processes().pid(node).orElseThrow();

        cluster.processes().pause(node);

        assertThat(cluster.processes().state(node)).isEqualTo(State.PAUSED);
        assertThat(Readiness.isReady(etcd, ClientContext.of(cluster, node, PROBE_TIMEOUT)))
                .isFalse();
        cluster.processes().resume(node);
        assertThat(cluster.processes().state(node)).isEqualTo(State.RUNNING);
        assertThat(cluster.processes().pid(node)).contains(pid);
        CLUSTER.awaitReady();
    }

    @Test
    void replacesNodeDataWithStagedData() throws IOException {
        Provisioning provisioning = cluster.provisioning().orElseThrow();
        Node node = provisioning.addNode().node();
        Path file = Files.writeString(logs.resolve("file"), "content");
        provisioning.put(node, file, "old", "data");
        provisioning.put(node, file, "new", "data");

        assertThat(provisioning.replaceData(node, "new")).isTrue();

        assertThat(provisioning.replaceData(node, "new"))
                .as("staged data is consumed")
                .isFalse();
        assertThat(provisioning.replaceData(node, "old"))
                .as("old data is deleted")
                .isFalse();
        provisioning.removeNode(node);
    }

    @Test
    void killsPausedNodeAndRestartsItOnSamePort() {
        long start = System.nanoTime();
        Node node = nodes.get(1);
        long pid = cluster.processes().pid(node).orElseThrow();
        cluster.processes().pause(node);

        cluster.processes().kill(node);

        assertThat(cluster.processes().state(node)).isEqualTo(State.DEAD);
        assertThat(cluster.processes().pid(node)).isEmpty();
        var address = cluster.clientAddress(node);
        cluster.processes().start(node);
        CLUSTER.awaitReady();
        assertThat(cluster.clientAddress(node)).isEqualTo(address);
        assertThat(cluster.processes().pid(node).orElseThrow()).isNotEqualTo(pid);
        assertThat(cluster.processes().takeExits())
                .noneMatch(exit -> exit.node().equals(node) && exit.noticedAt() > start);
    }

    @Test
    void keepsTheLogOfAnExitThatOnlyTheRestartNotices() {
        Node node = nodes.get(1);
        cluster.processes().takeExits();
        client().killContainerCmd("schism-" + RUN + "-" + node).exec();
        Await.until("the exit of " + node, () -> cluster.processes().state(node) == State.DEAD);

        cluster.processes().start(node);
        CLUSTER.awaitReady();

        assertThat(cluster.processes().takeExits())
                .filteredOn(exit -> exit.node().equals(node))
                .singleElement()
                .satisfies(exit -> assertThat(exit.log()).isNotEmpty());
    }

    @Test
    void skewsOnlyTargetClockAndKeepsSkewAcrossRestart() throws Exception {
        ClockControl clocks = cluster.clocks().orElseThrow();
        Node node = nodes.get(2);
        assertThat(clocks.unsupportedReason()).isEmpty();
        Duration hostBefore = Duration.between(Instant.EPOCH, Instant.now()).minusNanos(System.nanoTime());

        clocks.skew(node, new Skew(Duration.ofHours(1), 0), Skew.NONE);

        assertThat(clockOffset(node)).isBetween(Duration.ofMinutes(59), Duration.ofMinutes(61));
        assertThat(clocks.offset(node)).isBetween(Duration.ofMinutes(59), Duration.ofMinutes(61));
        assertThat(clockOffset(nodes.get(0)).abs()).isLessThan(Duration.ofMinutes(1));
        cluster.processes().kill(node);
        cluster.processes().start(node);
        CLUSTER.awaitReady();
        assertThat(clockOffset(node)).as("after the restart").isGreaterThan(Duration.ofMinutes(59));
        clocks.reset(node);
        assertThat(clockOffset(node).abs()).isLessThan(Duration.ofMinutes(1));
        assertThat(clocks.offset(node)).isZero();
        Duration host = Duration.between(Instant.EPOCH, Instant.now()).minusNanos(System.nanoTime());
        assertThat(host.minus(hostBefore).abs()).as("the host's clock").isLessThan(Duration.ofSeconds(30));
    }

    @Test
    void keepsNodePausedWhenClockIsSkewed() {
        Node node = nodes.get(0);
        ClockControl clocks = cluster.clocks().orElseThrow();
        cluster.processes().pause(node);

        clocks.skew(node, new Skew(Duration.ofMinutes(-5), 0), Skew.NONE);

        assertThat(cluster.processes().state(node)).isEqualTo(State.PAUSED);
        assertThat(Readiness.isReady(etcd, ClientContext.of(cluster, node, PROBE_TIMEOUT)))
                .isFalse();
        clocks.reset(node);
        assertThat(cluster.processes().state(node)).isEqualTo(State.PAUSED);
        cluster.processes().resume(node);
        CLUSTER.awaitReady();
    }

    @Test
    void freezesThawsAndKillsFrozenNode() {
        Node node = nodes.get(1);
        FreezeControl freezer = cluster.freezer().orElseThrow();

        freezer.freeze(node);

        assertThat(freezer.frozen(node)).isTrue();
        assertThat(Readiness.isReady(etcd, ClientContext.of(cluster, node, PROBE_TIMEOUT)))
                .isFalse();
        cluster.clocks().orElseThrow().skew(node, new Skew(Duration.ofMinutes(5), 0), Skew.NONE);
        assertThat(freezer.frozen(node)).as("after its clock was changed").isTrue();
        cluster.clocks().orElseThrow().reset(node);
        freezer.thaw(node);
        assertThat(freezer.frozen(node)).isFalse();
        CLUSTER.awaitReady();
        freezer.freeze(node);
        cluster.processes().kill(node);
        assertThat(cluster.processes().state(node)).isEqualTo(State.DEAD);
        cluster.processes().start(node);
        CLUSTER.awaitReady();
    }

    /** Returns how far the node's HTTP {@code Date} header is ahead of the harness clock, to the second. */
    private static Duration clockOffset(Node node) throws IOException, InterruptedException {
        InetSocketAddress address = cluster.clientAddress(node);
        HttpResponse<Void> response = HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create(
                                        "http://" + address.getHostString() + ":" + address.getPort() + "/version"))
                                .timeout(Duration.ofSeconds(10))
                                .build(),
                        HttpResponse.BodyHandlers.discarding());
        String date = response.headers().firstValue("Date").orElseThrow();
        return Duration.between(
                Instant.now(),
                ZonedDateTime.parse(date, DateTimeFormatter.RFC_1123_DATE_TIME).toInstant());
    }

    @Test
    void electsNewLeaderWhenIsolatedAndHealsPartitionsIndependently() {
        Node leader = CLUSTER.awaitReady();
        List<Link> links = new ArrayList<>();
        for (Node node : nodes) {
            if (!node.equals(leader)) {
                links.add(new Link(leader, node));
                links.add(new Link(node, leader));
            }
        }
        Node other =
                nodes.stream().filter(node -> !node.equals(leader)).findFirst().orElseThrow();
        try (ActiveLinkImpairment cut = cluster.network().impair(new LinkImpairment.Drop(), links);
                ActiveLinkImpairment clientPartition =
                        cluster.network().impair(new LinkImpairment.Drop(), List.of(new Link(Node.CLIENTS, other)))) {
            Await.until("packets on the cut links", () -> cut.affected() > 0);
            assertThat(Readiness.isReady(etcd, ClientContext.of(cluster, other, PROBE_TIMEOUT)))
                    .as("node is partitioned from clients")
                    .isFalse();
            clientPartition.close();
            Await.until(
                    "another leader",
                    () -> Leadership.of(etcd)
                            .leader(cluster, PROBE_TIMEOUT)
                            .filter(now -> !now.equals(leader))
                            .isPresent());
            assertThat(Readiness.isReady(etcd, ClientContext.of(cluster, leader, PROBE_TIMEOUT)))
                    .isFalse();
        }
        CLUSTER.awaitReady();
    }

    @Test
    void dropsRequestedFractionOfPackets() throws IOException {
        Link link = new Link(nodes.get(0), nodes.get(1));
        try (ActiveLinkImpairment loss = cluster.network().impair(new LinkImpairment.Loss(0.2), List.of(link))) {
            long lost = 400 - countReceived(link, "for i in {1..400}; do " + send(link) + "; done");
            Link spared = new Link(nodes.get(0), nodes.get(2));

            // Expect 80 lost datagrams, give or take five standard deviations. loss.affected() can be higher, because
            // it also counts etcd's own packets.
            assertThat(lost).isBetween(40L, 120L).isLessThanOrEqualTo(loss.affected());
            assertThat(countReceived(spared, "for i in {1..100}; do " + send(spared) + "; done"))
                    .isEqualTo(100);
        }
        CLUSTER.awaitReady();
    }

    @Test
    void limitsBandwidthAndCountsPackets() throws IOException {
        int rate = 20_000;
        Link link = new Link(nodes.get(0), nodes.get(1));
        String floodCommand = "((end = SECONDS + 5)); while ((SECONDS < end)); do for i in {1..10}; do " + send(link)
                + "; done; sleep 0.02; done";
        long startNanos = System.nanoTime();
        try (ActiveLinkImpairment rateLimit = cluster.network().impair(new LinkImpairment.Rate(rate), List.of(link))) {
            long bytes = countReceived(link, floodCommand) * DATAGRAM_BYTES;
            double seconds = (System.nanoTime() - startNanos) / 1e9;

            // The lower bound is loose: packets still queued at the end are not counted, and Bash's SECONDS can shorten
            // the loop by up to 1 s.
            assertThat(bytes).isBetween(4 * rate / 2L, (long) (65_536 + rate * seconds));
            assertThat(rateLimit.affected() * DATAGRAM_BYTES).isGreaterThan(2 * bytes);
        }
        CLUSTER.awaitReady();
    }

    /**
     * Returns a command that sends one datagram of {@link #DATAGRAM_BYTES} bytes, including headers, to a closed port.
     */
    private static String send(Link link) {
        return "printf %0900d 0 >/dev/udp/" + cluster.sidecar(link.to()).address() + "/9";
    }

    /** Runs the command on the sender and returns how many datagrams the receiver's kernel counted. */
    private static long countReceived(Link link, String command) throws IOException {
        String receiver = ContainerRuns.sidecar(RUN, link.to());
        long before = ContainerRuns.counter(client(), receiver, "snmp", "Udp", "NoPorts");
        var unused = ContainerRuns.exec(client(), ContainerRuns.sidecar(RUN, link.from()), command);
        return ContainerRuns.counter(client(), receiver, "snmp", "Udp", "NoPorts") - before;
    }

    @Test
    void throttlesCpuToTighterOfTwoLimits() {
        CpuControl cpu = cluster.cpu().orElseThrow();
        Node node = nodes.get(2);
        try (CpuLimit wide = cpu.limit(node, 1.5)) {
            try (CpuLimit tight = cpu.limit(node, 0.01)) {
                assertThat(quota(node)).isEqualTo(1_000);
                Await.until("CPU is throttled", () -> tight.throttled() > 0);
            }
            assertThat(quota(node)).isEqualTo(150_000);
            assertThat(wide.throttled()).isNotNegative();
        }
        assertThat(quota(node)).isNotPositive();
        CLUSTER.awaitReady();
    }

    private static long quota(Node node) {
        return client().inspectContainerCmd("schism-" + RUN + "-" + node)
                .exec()
                .getHostConfig()
                .getCpuQuota();
    }

    @Test
    void runsNodesUnprivilegedAndPublishesNoPorts() {
        for (var container : client().listContainersCmd()
                .withLabelFilter(List.of(OwnedResources.RUN_LABEL + "=" + RUN))
                .exec()) {
            HostConfig config =
                    client().inspectContainerCmd(container.getId()).exec().getHostConfig();
            String name = container.getNames()[0];
            boolean side = name.endsWith("-side");
            List<Capability> granted = name.endsWith("-clock")
                    ? List.of(Capability.SYS_PTRACE, Capability.KILL, Capability.DAC_OVERRIDE)
                    : side ? List.of(Capability.NET_ADMIN, Capability.NET_RAW) : List.of();
            assertThat(config.getPrivileged()).isNotEqualTo(true);
            assertThat(Optional.ofNullable(config.getCapAdd()).map(List::of).orElse(List.of()))
                    .isEqualTo(granted);
            if (!side) {
                assertThat(config.getCapDrop()).containsExactly(Capability.ALL);
            }
            assertThat(container.getPorts()).isEmpty();
        }
    }

    @Test
    void namesMissingKernelFeature() {
        assertThat(cluster.network().unsupportedReason(new LinkImpairment.Drop()))
                .isEmpty();
        cluster.network()
                .unsupportedReason(new LinkImpairment.Corrupt(0.1))
                .ifPresent(reason -> assertThat(reason).contains("corrupt").contains("netem"));
    }

    @Test
    void nodeCannotReachThisMachine() throws IOException {
        Network network =
                client().inspectNetworkCmd().withNetworkId("schism-" + RUN).exec();
        String gateway = network.getIpam().getConfig().get(0).getGateway();
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getByName(gateway))) {
            String connect = "timeout 10 bash -c ': </dev/tcp/" + gateway + "/" + listener.getLocalPort()
                    + "' 2>/dev/null && echo open || echo closed";

            assertThat(ContainerRuns.exec(client(), ContainerRuns.sidecar(RUN, nodes.get(0)), connect))
                    .contains("closed");
            assertThat(ContainerRuns.exec(client(), ContainerRuns.sidecar(RUN, Node.CLIENTS), connect))
                    .as("control")
                    .contains("open");
        }
        assertThat(network.getInternal()).isTrue();
    }

    @Test
    void leavesNothingWhenAnImageIsMissing() {
        String run = RUN + "-broken";
        DockerOptions validOptions = options(run);
        DockerOptions broken = new DockerOptions(
                run,
                1,
                "schism/not-there:0",
                validOptions.sidecarImage(),
                validOptions.inImage(),
                logs,
                Optional.empty(),
                Optional.empty());

        assertThatThrownBy(() -> DockerEnvironment.create(DockerEngine.connect(), broken))
                .isInstanceOf(EnvironmentException.class)
                .hasMessageContaining("schism/not-there:0");

        assertThat(leftovers(run)).isEmpty();
    }

    @Test
    void cleansUpAfterKilledRun() {
        String run = RUN + "-killed";
        DockerEnvironment abandoned = DockerEnvironment.create(DockerEngine.connect(), options(run));
        assertThat(leftovers(run)).isNotEmpty();

        assertThat(new DockerCleanup(DockerEngine.connect()).remove(Optional.of(run)))
                .isNotEmpty();

        assertThat(leftovers(run)).isEmpty();
        abandoned.close();
    }

    private DockerOptions options(String run) {
        LocalImages images = new LocalImages(client(), line -> {});
        return ContainerRuns.options(run, 3, images.buildIfMissing(ImageSpec.of(etcd, Optional.empty())), images, logs);
    }

    private static DockerClient client() {
        return DockerEngine.connect().client();
    }

    @Test
    void keepsNodeLogs() throws Exception {
        assertThat(cluster.logTail(nodes.get(2), 5).lines()).hasSizeBetween(1, 5);
        assertThat(Files.isDirectory(CLUSTER.directory())).isTrue();
    }
}
