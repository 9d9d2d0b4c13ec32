package io.schism.docker.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.model.HostConfig;
import io.schism.api.Await;
import io.schism.api.environment.provider.EnvironmentRequest;
import io.schism.api.environment.provider.EnvironmentRequest.Compose;
import io.schism.api.environment.provider.EnvironmentRequest.Containers;
import io.schism.api.system.Database;
import io.schism.core.spi.plugin.Plugins;
import io.schism.docker.StandInImages;
import io.schism.nemesis.control.ClockControl.Skew;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.LinkImpairment;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl.State;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Observes faults from outside, on containers with an init program, an unprivileged user, limits and two networks.
 * The link rules out holders, so each container owns its network namespace. */
@Timeout(300)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class AttachedEnvironmentIT {
    private static final Node ONE = new Node("n1");
    private static final Node TWO = new Node("n2");
    private static final Node OTHER = new Node("other");
    private static final String FILE = """
            x-server: &server
              image: %s
              command: etcd --data-dir /tmp/data --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://a:2379
              init: true
              user: "65534"
              restart: always
              cpus: 0.9
              networks: [front, back]
            services: {a: *server, b: *server, other: {<<: *server, links: [a]}}
            networks: {front: {}, back: {}}
            """;

    @TempDir
    static Path directory;

    private static AttachedEnvironment cluster;

    @BeforeAll
    static void start() throws IOException {
        StandInImages.requireCompose();
        Path file = Files.writeString(directory.resolve("compose.yaml"), FILE.formatted(StandInImages.of("etcd")));
        // As etcd, these separate servers would be refused.
        Compose compose = ComposeProject.resolve(
                file,
                List.of("a", "b"),
                Plugins.installed().system("etcd-api"),
                Optional.empty(),
                Map.of(),
                List.of(),
                List.of());
        Database etcd = Plugins.installed().system("etcd").create();
        List<Node> nodes = List.of(ONE, TWO);
        cluster = (AttachedEnvironment) compose.instance()
                .createEnvironment(new EnvironmentRequest(
                        etcd,
                        nodes,
                        directory,
                        List.of(),
                        List.of(),
                        Containers.DEFAULTS,
                        false,
                        false,
                        false,
                        line -> {}));
        cluster.start(etcd);
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void partitionFollowsNodeWhenAddressesAreSwapped() {
        List<Node> byAddress = Stream.of(ONE, TWO)
                .sorted(Comparator.comparing(node -> cluster.sidecar(node).address()))
                .toList();
        Node cut = byAddress.get(0);
        Node free = byAddress.get(1);
        List<String> before = cluster.sidecar(cut).addresses();
        try (var partition = cluster.network()
                .impair(new LinkImpairment.Drop(), List.of(new Link(cut, OTHER), new Link(Node.CLIENTS, cut)))) {
            byAddress.forEach(cluster.processes()::kill);
            cluster.processes().start(free);
            assertThat(cluster.sidecar(free).addresses()).containsAnyElementsOf(before);
            Await.until("the other node responds", () -> clock(free).isPresent());
            assertThat(clock(cut))
                    .as("a response from the node that took its address")
                    .isEmpty();
            assertThat(cluster.processes().state(cut))
                    .as("despite its restart policy")
                    .isEqualTo(State.DEAD);

            cluster.processes().start(cut);

            Await.until("the other node is connected", () -> paths(free, OTHER) == 2);
            assertThat(paths(cut, OTHER)).isZero();
            assertThat(paths(Node.CLIENTS, cut)).isZero();
            assertThat(partition.affected()).isPositive();
            assertThat(directory.resolve("fault-gaps.log"))
                    .content(StandardCharsets.UTF_8)
                    .contains(cut + " restarted");
        }
        Await.until(
                "the partition heals",
                () -> paths(cut, OTHER) == 2 && clock(cut).isPresent());
    }

    @Test
    void restoresOwnCpuLimit() {
        try (var limit = cluster.cpu().orElseThrow().limit(ONE, 0.01)) {
            Await.until("CPU is throttled", () -> limit.throttled() > 0);
        }

        assertThat(config(ONE).getNanoCPUs()).isEqualTo(900_000_000L);
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void faultsReachServerBelowInitAndHealWhenHarnessDisconnects() throws IOException {
        Instant tomorrow = Instant.now().plus(Duration.ofDays(1));
        cluster.clocks().orElseThrow().skew(ONE, new Skew(Duration.ofDays(2), 0), Skew.NONE);
        cluster.processes().kill(ONE);
        cluster.processes().start(ONE);
        Await.until(
                "the new process has the skew",
                () -> clock(ONE).filter(tomorrow::isBefore).isPresent());
        cluster.processes().pause(ONE);
        assertThat(clock(ONE)).isEmpty();
        cluster.network().impair(new LinkImpairment.Drop(), List.of(new Link(Node.CLIENTS, ONE)));
        cluster.cpu().orElseThrow().limit(TWO, 0.01);
        cluster.freezer().orElseThrow().freeze(TWO);
        cluster.processes().kill(OTHER);

        cluster.watchdog.trigger();
        cluster.tracers.close();
        cluster.sidecar(ONE).shell().close();

        Await.until(
                "all faults heal", () -> clock(ONE).filter(tomorrow::isAfter).isPresent());
        Await.until("the frozen node responds", () -> clock(TWO).isPresent());
        Await.until("the limit is restored", () -> config(TWO).getNanoCPUs() == 900_000_000L);
        Await.until(
                "the killed service runs", () -> cluster.processes().pid(OTHER).isPresent());
        assertThat(config(OTHER).getRestartPolicy().getName()).isEqualTo("always");
    }

    private static HostConfig config(Node node) {
        return cluster.client
                .inspectContainerCmd(cluster.sidecar(node).container())
                .exec()
                .getHostConfig();
    }

    /** Returns the number of networks on which one container reaches another. */
    private static long paths(Node from, Node to) {
        return cluster.sidecar(to).addresses().stream()
                .filter(address -> cluster.sidecar(from)
                        .shell()
                        .run("timeout 0.5 bash -c ': </dev/tcp/" + address + "/9'; true")
                        .contains("refused"))
                .count();
    }

    /** Returns the time in a node's HTTP response, or empty if it does not respond. */
    private static Optional<Instant> clock(Node node) {
        try {
            var connection = URI.create(
                            "http://127.0.0.1:" + cluster.clientAddress(node).getPort() + "/version")
                    .toURL()
                    .openConnection();
            connection.setReadTimeout(1000);
            connection.setRequestProperty("Connection", "close");
            connection.getInputStream().close();
            return Optional.of(Instant.ofEpochMilli(connection.getDate()));
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
