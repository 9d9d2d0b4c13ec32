package io.schism.tune.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.Await;
import io.schism.base.spi.json.Json;
import io.schism.cli.CommandRun;
import io.schism.linux.Requires;
import java.io.IOException;
import java.io.InputStream;
import java.net.ServerSocket;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import shaded.schism.tools.jackson.core.JacksonException;
import shaded.schism.tools.jackson.databind.JsonNode;

/** Queries a real Prometheus that scrapes a real etcd cluster through restarts. */
class PrometheusIT {
    private static final int MEMBERS = 3;
    private static final int PROMETHEUS = 2 * MEMBERS;

    /** The client addresses, the peer addresses, and that of Prometheus. */
    private final List<String> addresses = new ArrayList<>();

    private final Map<Integer, Process> processes = new HashMap<>();

    @TempDir
    Path directory;

    @AfterEach
    void stop() throws InterruptedException {
        for (Process process : processes.values()) {
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void countsLeaderChangesThatRestartsErased() throws Exception {
        Requires.etcd();
        Requires.program("prometheus", "prometheus");
        startAll();
        int leader =
                Integer.parseInt(await("etcd_server_is_leader == 1 and on() sum(etcd_server_has_leader offset 1s) == 3")
                        .at("/metric/member")
                        .asString());

        processes.get(leader).destroyForcibly().waitFor();
        await("count(etcd_server_leader_changes_seen_total offset 1s > 1) >= 2");
        stopEtcd();
        await("sum(up{job='etcd'}) == 0");
        for (int member = 0; member < MEMBERS; member++) {
            startEtcd(member);
        }
        await(
                "sum(etcd_server_has_leader offset 1s) == 3 and count(changes(process_start_time_seconds[1h] offset 1s) > 0) == 3");
        CommandRun run = CommandRun.of(
                "tune",
                "--from-prometheus=http://user:hunter2@" + addresses.get(PROMETHEUS),
                "--since=7d",
                "--verbose",
                "--runs=" + directory);

        assertThat(run.out() + run.err())
                .contains("\n\nUNKNOWN")
                .contains("Cluster: 3 members,")
                .containsPattern("The metrics count [1-9] leader change")
                .doesNotContain("hunter2");
        assertThat(run.out().lines().filter(line -> line.contains("Metrics of")))
                .hasSize(MEMBERS)
                .allMatch(line -> line.endsWith(" 1 restart."));
        try (Stream<Path> files = Files.walk(directory.resolve("tune"))) {
            assertThat(files.filter(Files::isRegularFile))
                    .isNotEmpty()
                    .allSatisfy(file ->
                            assertThat(file).content(StandardCharsets.UTF_8).doesNotContain("hunter2"));
        }
        assertThat(CommandRun.of("tune", "--from-prometheus=" + url(PROMETHEUS), "--selector=job='other'")
                        .err())
                .contains("has no etcd_server_leader_changes_seen_total{job='other'}");
    }

    private void startAll() throws IOException {
        while (addresses.size() <= PROMETHEUS) {
            try (ServerSocket free = new ServerSocket(0)) {
                String address = "127.0.0.1:" + free.getLocalPort();
                if (!addresses.contains(address)) {
                    addresses.add(address);
                }
            }
        }
        List<String> targets = new ArrayList<>();
        for (int member = 0; member < MEMBERS; member++) {
            startEtcd(member);
            targets.add("{targets: ['%s'], labels: {member: '%d'}}".formatted(addresses.get(member), member));
        }
        Files.writeString(directory.resolve("prometheus.yml"), """
                global: {scrape_interval: 1s}
                scrape_configs:
                  - {job_name: etcd, static_configs: %s}
                  - {job_name: other, static_configs: [{targets: ['%s']}]}
                """.formatted(targets, addresses.get(PROMETHEUS)));
        start(
                PROMETHEUS,
                "prometheus",
                "--config.file=prometheus.yml",
                "--storage.tsdb.path=tsdb",
                "--web.listen-address=" + addresses.get(PROMETHEUS));
    }

    private void startEtcd(int member) throws IOException {
        start(
                member,
                "etcd",
                "--name=n" + member,
                "--pre-vote",
                "--listen-client-urls=" + url(member),
                "--advertise-client-urls=" + url(member),
                "--listen-peer-urls=" + url(MEMBERS + member),
                "--initial-advertise-peer-urls=" + url(MEMBERS + member),
                "--initial-cluster=n0=%s,n1=%s,n2=%s".formatted(url(MEMBERS), url(MEMBERS + 1), url(MEMBERS + 2)));
    }

    private void stopEtcd() throws InterruptedException {
        for (int member = 0; member < MEMBERS; member++) {
            processes.get(member).destroyForcibly().waitFor();
        }
    }

    private void start(int index, String... command) throws IOException {
        processes.put(
                index,
                new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(directory.resolve(index + ".log").toFile())
                        .start());
    }

    private String url(int index) {
        return "http://" + addresses.get(index);
    }

    /** Waits until a query has a result, and returns the first. */
    private JsonNode await(String query) {
        URI uri =
                URI.create(url(PROMETHEUS) + "/api/v1/query?query=" + URLEncoder.encode(query, StandardCharsets.UTF_8));
        return Await.until(query, Duration.ofMinutes(1), () -> {
            try (InputStream body = uri.toURL().openStream()) {
                return Optional.ofNullable(
                        Json.plainMapper().readTree(body).at("/data/result").get(0));
            } catch (IOException | JacksonException notReady) {
                return Optional.empty();
            }
        });
    }
}
