package io.schism.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.DockerClient;
import com.sun.net.httpserver.HttpServer;
import io.schism.docker.StandInImages;
import io.schism.docker.internal.DockerEngine;
import io.schism.docker.internal.image.LocalImages;
import io.schism.docker.internal.owned.OwnedResources;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a run of a Compose file leaves the user's own services and images alone. */
@Timeout(600)
class ComposeIsolationIT {
    private static final String NODE = "command: etcd --listen-client-urls http://0.0.0.0:2379"
            + " --advertise-client-urls http://a:2379 --data-dir /data";

    @TempDir
    Path directory;

    private DockerClient client;

    @BeforeEach
    void requireCompose() throws IOException {
        StandInImages.requireCompose();
        client = DockerEngine.connect().client();
    }

    /** A job has no holder, so a file with one is isolated in another way. */
    @ParameterizedTest
    @ValueSource(strings = {"service_started", "service_completed_successfully"})
    void onlyNetworkThatSaysSoReachesThisMachine(String condition) throws Exception {
        InetAddress machine = NetworkInterface.networkInterfaces()
                .filter(device -> device.getName().equals("docker0"))
                .flatMap(NetworkInterface::inetAddresses)
                .filter(Inet4Address.class::isInstance)
                .findFirst()
                .orElseGet(() -> Assumptions.abort("needs an engine on this machine"));
        Set<String> callers = ConcurrentHashMap.newKeySet();
        HttpServer service = HttpServer.create(new InetSocketAddress(machine, 0), 0);
        service.createContext("/", exchange -> {
            callers.add(exchange.getRequestURI().getPath());
            exchange.close();
        });
        service.start();
        try {
            ForkedJvm.Result result = test("""
                    x-caller: &caller
                      image: %s
                      extra_hosts: ["host.docker.internal:host-gateway"]
                      entrypoint:
                        - bash
                        - -c
                        - printf 'GET /%%s HTTP/1.0\\r\\n\\r\\n' $$0 >/dev/tcp/host.docker.internal/%d; %s
                    services:
                      a:
                        image: %s
                        %s
                        depends_on: {closed: {condition: %s}}
                      closed: {<<: *caller, command: [closed]}
                      open: {<<: *caller, command: [open], networks: [default, outside]}
                    networks:
                      outside: {internal: false}
                    """.formatted(
                            new LocalImages(client, line -> {}).sidecar(),
                            service.getAddress().getPort(),
                            condition.equals("service_started") ? "exec sleep 600" : "exit 0",
                            StandInImages.of("etcd"),
                            NODE,
                            condition));

            assertThat(result.exit()).as(result.output()).isZero();
            assertThat(result.output()).doesNotContain("left out");
            assertThat(callers).containsExactly("/open");
        } finally {
            service.stop(0);
        }
    }

    @Test
    void buildLeavesTheUsersTag() throws Exception {
        String repository = "schism-test-" + UUID.randomUUID();
        String base = StandInImages.of("etcd");
        client.tagImageCmd(base, repository, "latest").exec();
        try {
            Files.writeString(directory.resolve("Dockerfile"), "FROM " + base + "\nENV BUILT=" + repository);

            ForkedJvm.Result result = test("""
                    services:
                      a:
                        image: %1$s
                        build: {context: ., tags: [%1$s]}
                        %2$s
                    """.formatted(repository, NODE));

            assertThat(result.exit()).as(result.output()).isZero();
            assertThat(client.inspectImageCmd(repository).exec().getId())
                    .isEqualTo(client.inspectImageCmd(base).exec().getId());
            String built = Pattern.compile("schism/compose:a-\\w+")
                    .matcher(Files.readString(directory.resolve("runs/latest/run.json")))
                    .results()
                    .map(MatchResult::group)
                    .findFirst()
                    .orElseThrow();
            assertThat(new OwnedResources(client).removeImage(built)).isTrue();
        } finally {
            client.removeImageCmd(repository).withNoPrune(true).exec();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            pre_start: [{command: "true", privileged: true}] | has pre_start.privileged
            pre_stop: [{command: "true", privileged: true}]  | has pre_stop.privileged
            cgroup_parent: schism-test                       | has cgroup_parent
            """)
    void refusesKeyThatIsNotUnderstood(String setting, String expected) throws Exception {
        ForkedJvm.Result result = test(node(setting));

        assertThat(result.exit()).as(result.output()).isEqualTo(64);
        assertThat(result.output()).contains("service a " + expected);
    }

    @Test
    void hookWritesToACopyOfTheUsersDirectory() throws Exception {
        Path data = Files.createDirectory(directory.resolve("data"));
        String hook = "pre_start: [{image: '%s', command: [bash, -c, 'echo >/seed/changed']%s}]";
        String image = new LocalImages(client, line -> {}).sidecar();

        ForkedJvm.Result result = test(node(hook.formatted(image, ", volumes: ['./data:/seed']")));
        if (result.output().contains("is not a valid Compose file")) {
            // Before Compose 5.6, a hook has only the volumes of its service.
            result = test(node(hook.formatted(image, ""), "volumes: ['./data:/seed']"));
        }

        assertThat(result.exit()).as(result.output()).isZero();
        assertThat(data).isEmptyDirectory();
    }

    @Test
    void failedHookLeavesNoContainer() throws Exception {
        String mark = "schism-test-" + UUID.randomUUID();

        ForkedJvm.Result result = test(node(
                "pre_start: [{image: '%s', command: [bash, -c, 'exit 1', %s]}]"
                        .formatted(new LocalImages(client, line -> {}).sidecar(), mark),
                "volumes: ['./data:/data']"));

        assertThat(result.exit()).as(result.output()).isNotZero();
        assertThat(result.output()).contains("pre_start").doesNotContain("could not remove");
        assertThat(client.listContainersCmd().withShowAll(true).exec())
                .noneMatch(container -> container.getCommand().contains(mark));
    }

    private static String node(String... settings) throws Exception {
        return "services:\n  a:\n    image: %s\n    %s\n    %s\n"
                .formatted(StandInImages.of("etcd"), NODE, String.join("\n    ", settings));
    }

    private ForkedJvm.Result test(String compose) throws Exception {
        return ForkedJvm.run(
                Map.of(),
                "test",
                "--system=etcd",
                "--compose=" + Files.writeString(directory.resolve("compose.yaml"), compose),
                "--compose-nodes=a:2379",
                "--confine",
                "--time-limit=2s",
                "--rate=50",
                "--faults=none",
                "--runs=" + directory.resolve("runs"));
    }
}
