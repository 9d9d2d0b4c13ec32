package io.schism.tune.internal.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.cli.CommandRun;
import io.schism.core.spi.configuration.Configuration;
import io.schism.tune.internal.Conditions;
import io.schism.tune.internal.SampleConditions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code schism tune} on deployments that a file and options describe. Starts no cluster. */
class PlannedDeploymentTest {
    private static final String INPUTS =
            Path.of("src/test/resources/tuning/inputs").toAbsolutePath() + "/";

    @TempDir
    Path directory;

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            --rtt 70ms --disk-delay 5ms --fsync-spikes 1s-3s/1h --current 100ms/1s | 0 | CHANGE & so also fix the disk & raise --max-elections
            --rtt 70ms --disk-delay 5ms --fsync-spikes 300ms/10s,1s-3s/1h --current 100ms/1s | 0 | CHANGE & so also fix the disk & raise --max-elections
            --rtt 70ms --current 500ms/5s --pause 2s --max-outage 3s | 1 | No setting meets & the limit is 3 s
            --rtt 70ms --current 500ms/5s --pause 300ms --max-outage 3s | 0 | CHANGE & The current setting fails
            --rtt 70ms --current 500ms/5s --max-outage 3s | 0 | CHANGE & add your longest with --pause
            --rtt 10ms --current 100ms/1s --pause 1200ms --fsync-spikes 1200ms/24h --max-outage 8s --max-elections 1 | 0 | Change to 300 ms/3 s
            --rtt 2ms --current 100ms/1s --pause 1500ms --max-outage 5s | 0 | CHANGE & It lacks the margin
            --rtt 2ms --current 100ms/1s --pause 10s | 0 | CHANGE & state your limit with --max-outage
            --rtt 2ms --current 100ms/1s --pause 3s --try 200ms/2s | 1 | No setting in --try meets
            --rtt 2ms --current 1s/20s --fsync-spikes 1300ms/6h | 0 | KEEP & blocks writes for 3 & state your limit with --max-outage
            --rtt 70ms --current 100ms/1s --pause 500ms --max-outage 2s | 2 | UNKNOWN & may exceed the limit & --confirm
            --rtt 70ms --pause 500ms --max-write-latency 20ms | 1 | fails on write latency p99
            --rtt 70ms --deployment k3s --current 500ms/5s | 0 | KEEP & State it with --pause
            --rtt 70ms --deployment k3s --pause 300ms | 0 | USE & for a new cluster & state its setting with --current
            --current 100ms/1s --pause 500ms --max-write-latency 20ms | 2 | depends on the round trip
            --from-logs @eight-seconds-of-log.log --check 500ms/5s --margin 3x | 2 | covers only 8 s & by --check: --margin
            --from-logs @managers-and-datanodes --check 5s/6s | 64 | needs one Raft group
            --from-metrics @wal-fsync-p99-of-227ms --max-outage 3s | 2 | does not state your setting
            --from-metrics @wal-fsync-p99-of-227ms --check | 2 | does not state your setting
            --rtt 2ms --current 100ms/1s --fsync-spikes 300ms/1d | 0 | KEEP & 3 members (assumed; see --nodes)
            --rtt 2ms --current 100ms/1s --max-outage 1300ms | 2 | depends on the size of the cluster & --nodes
            --rtt 2ms --current 100ms/1s --max-outage 1300ms --nodes 3 | 0 | CHANGE
            --rtt 2ms --current 500ms/5s --max-outage 6500ms --pause 500ms | 0 | CHANGE & 3 members (assumed
            --rtt 2ms --pause 3s --current @../configurations/static-pod.yaml | 2 | depends on the size & the configuration has 1
            --current 100ms/1s --pause 1500ms --max-outage 5s | 2 | depends on the round trip & assumed to be zero
            --current 100ms/1s --pause 1500ms | 0 | CHANGE & assumed to be zero
            --rtt 2ms --current 10s/100s --pause 60s | 64 | must not exceed 50 s
            --rtt 2ms --system ratis --current 1s/2s --max-outage 2900ms --nodes 3 | 2 | may exceed the limit & assume that a follower is behind
            --rtt 2ms --system ratis --current 200s/250s --pause 70s | 2 | shuts down after a pause
            --rtt 2ms --current 100ms/1s --survive-zone-loss | 64 | needs the zone of each member
            --rtt 1ms,70ms --current 100ms/1s --survive-zone-loss | 64 | needs the zone of each member
            --rtt 2ms --pause 1500ms --current @../configurations/unit-with-environment-file.service | 64 | refers to /etc/etcd.env
            --rtt 2ms --pause 500ms --current @../configurations/five-members.env | 0 | KEEP & 5 members (as configured)
            --rtt 2ms --pause 1500ms --current @../configurations/installer-variables.yml | 2 | leaves a timeout to its chart & was assumed
            --rtt 2ms --max-outage 3s --current @../configurations/installer-variables.yml | 2 | leaves a timeout to its chart
            --rtt 2ms --current @../configurations/installer-variables.yml | 0 | Keep the default, 100 ms/1 s (assumed)
            --rtt 2ms --check @../configurations/installer-variables.yml | 64 | leaves to its chart, installer or image
            --from-logs @eight-seconds-of-log.log --check @../configurations/k3s-config.yaml | 2 | the default is 500 ms/5 s
            --zones east,west,west --rtt east:wset=9ms | 64 | given for east:wset, but the nodes are in east, west
            --rtt 70ms --current 100ms/1s --max-elections 0 | 0 | without stalls: --max-elections
            --from-logs @entrypoint-banner --current 100ms/1s | 0 | KEEP & 0 in the data & too short for a weekly rate
            --from-logs @entrypoint-banner --current 100ms/1s --max-elections 1 | 2 | too short to show & Collect 33 days
            --from-logs @entrypoint-banner --current 100ms/1s --max-elections 1 --pause 500ms | 0 | KEEP & 1 per week
            --from-logs @../recorded/harmless/logs | 2 | too short to show & but the simulation predicts
            --from-logs @../recorded/harmless/logs --max-elections 5000 | 0 | KEEP & 5000 per week
            --from-logs @../recorded/harmless/logs --max-elections 1 | 2 | too short to show
            --from-logs @follower-stall-is-no-election.log --current 100ms/1s --max-elections 2 | 0 | KEEP & 2 per week
            --from-logs @single-member-log.log --max-outage 1s | 64 | at least three members
            ../../../examples/three-regions.yaml --max-outage 500ms | 1 | the limit is 500 ms
            """)
    @Tag("ci")
    void decides(String arguments, int exit, String phrases) {
        CommandRun run = tune(Stream.of(arguments.split(" "))
                .map(word -> word.replace("@", INPUTS))
                .toArray(String[]::new));

        assertThat(run.out() + run.err()).contains(phrases.split(" & "));
        assertThat(run.exit()).isEqualTo(exit);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            --system ratis --rtt 70ms --fsync-spikes 20s/1m --current 1s/2s | 0 | KEEP & Slow fsyncs block writes
            --system ratis --rtt 70ms --fsync-spikes 20s/1m --current 1s/2s --max-write-latency 1s | 1 | write latency
            --system ratis --rtt 2ms --current 1s/2s --pause 40s | 0 | Change to min 80 s/max 100 s
            --rtt 2ms --current 100ms/1s --pause 47s | 0 | Change to 100 ms/50 s
            --current 100ms/1s --pause 100ms | 0 | KEEP & State it with --rtt
            --zones a,a,a,b,b --rtt 1ms,20ms --pause 500ms | 0 | zone a leaves no quorum & slower under a leader in zone b
            --zones a,a,a,b,b --rtt 1ms,20ms --pause 500ms --survive-zone-loss | 1 | fails on loss of zone a.
            --from-logs @entrypoint-banner --rtt 70ms --current 100ms/1s --fsync-spikes 1s-3s/1h | 0 | CHANGE
            ../../../examples/three-regions.yaml | 0 | KEEP & loss of zone west
            """)
    @Tag("slow")
    void decidesAfterLongSimulations(String arguments, int exit, String phrases) {
        decides(arguments, exit, phrases);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            max-outtage: 3s       | did you mean max-outage
            pause: 500            | must be a duration
            fsync-spikes: [2s]    | must be a length and a mean interval
            leader-fault: explode | must be one of kill
            current: missing.yaml | (missing.yaml): no such file
            deployment: helm      | must be one of
            max-elections: -1     | must be a number per week
            rtt: {a: {b: 1ms, c: 2ms}} | between zones b and c is missing
            """)
    void namesTheLineOfAMistake(String line, String hint) throws IOException {
        CommandRun run = tune("--check", file("system: etcd\n" + line));

        assertThat(run.exit()).isEqualTo(64);
        assertThat(run.err()).contains("deployment.yaml: line 2: ", hint);
    }

    @Test
    @Tag("slow")
    void everyKeyChangesTheResultOrIsNamedAsIgnored() throws IOException {
        String base = "rtt: 70ms\nfsync-spikes: [1200ms/6h, 4s/2000h]\n";
        List<String> lines = List.of(
                "system: ratis",
                "binary: etcd",
                "compose: compose.yaml",
                "from: " + Files.writeString(directory.resolve("etcd.env"), "ETCD_ELECTION_TIMEOUT=3000\n"),
                "data: backup.db",
                "image: etcd",
                "deployment: k3s",
                "current: 200ms/2s",
                "set: {read: stale}",
                "nodes: 5",
                "zones: [a, b, c]",
                "rtt: 9ms",
                "jitter: 9ms",
                "loss: 2%",
                "disk-delay: 9ms",
                "fsync-spikes: 1s/1h",
                "pause: 1s",
                "from-logs: " + INPUTS + "quiet.log",
                "from-metrics: " + INPUTS + "churn.prom",
                "group: other",
                "leader-fault: terminate",
                "max-outage: 9s",
                "max-elections: 99",
                "max-write-latency: 1s",
                "survive-zone-loss: true\nzones: [a, b, c]",
                "margin: 1x",
                "minimize: elections");
        String choices = "--try=250ms/2500ms,500ms/5s";
        String before = tune(file(base), "--json", choices).out();

        assertThat(lines).map(line -> line.substring(0, line.indexOf(':'))).isEqualTo(DeploymentFile.KEYS);
        for (String line : lines) {
            String others = base.replaceAll(line.substring(0, line.indexOf(':')) + ":.*\n", "");
            // Validating a setting needs the system's servers, and only Ratis is bundled.
            boolean onRatis = line.startsWith("set:");
            String option = onRatis ? "--system=ratis" : choices;
            CommandRun run = tune(file(others + line), "--json", option);

            assertThat(run.out())
                    .as(line)
                    .isNotEqualTo(onRatis ? tune(file(base), "--json", option).out() : before);
            assertThat(run.exit() <= 2
                            || run.err().contains("--group (other) is not in the logs")
                            || run.err().contains("omit --compose"))
                    .as(run.err())
                    .isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6})
    void neverKeepsAFarTooLongTimeoutWithoutNamingTheOutage(int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        int seconds = random.nextInt(4, 9);
        // One stall is short, and the other so rare that it may cause an election.
        String spikes = seed % 2 == 0 ? random.nextInt(100, 500) + "ms/1h" : (seconds + 1) + "s/100d";

        CommandRun run = tune("--rtt=2ms", "--current=500ms/" + seconds + "s", "--fsync-spikes=" + spikes);

        assertThat(run.out()).containsPattern("^KEEP .* blocks writes for .*, but only for .* --max-outage");
    }

    @Test
    void readsVersion1AndRefusesANewerOneByName() throws IOException {
        String deployment = "rtt: 2ms\ncurrent: 100ms/1s\n";

        assertThat(tune(file("format-version: 1\n" + deployment)).out()).startsWith("KEEP");
        assertThat(tune(file("later: true\nformat-version: 2\n" + deployment)).err())
                .contains("deployment.yaml: line 2: the file has format version 2,");
    }

    @Test
    void passesTheConfigurationToTheServersAndNamesTheRest() {
        Conditions ratis = SampleConditions.of("ratis", 3, Duration.ZERO, Duration.ZERO, 0, Duration.ZERO);
        ServerConfiguration read = ServerConfiguration.of(
                List.of(Configuration.read("ratis.properties", """
                raft.server.rpc.timeout.min=1s
                raft.server.rpc.timeout.max = 2s
                raft.server.leaderelection.leader.step-down.wait-time=30s
                # raft.server.log.force.sync.num=1
                raft.server.storage.dir=/data
                product.ha.raft.server.rpc.request.timeout: 9s
                colour blue
                """, ratis.timeouts(), Optional.empty())), ratis);

        assertThat(read.conditions().settings())
                .isEqualTo(Map.of(
                        "raft.server.leaderelection.leader.step-down.wait-time",
                        "30s",
                        "raft.server.rpc.request.timeout",
                        "9s"));
        assertThat(read.ignored()).containsExactly("raft.server.storage.dir", "colour");
    }

    @Test
    void readsTheConfigurationNextToTheFile() throws IOException {
        Files.writeString(directory.resolve("etcd.yaml"), "name: n1\nheartbeat-interval: 200\nelection-timeout: 2000");

        assertThat(tune(file("current: etcd.yaml\nrtt: 70ms")).out())
                .contains("Keep the current setting, 200 ms/2 s", "Ignored in the configuration: name.");
    }

    @Test
    void storedDeploymentKeepsItsDecisionAndTheKeysOfItsResult() throws IOException {
        String json =
                tune(file(StoredResults.read("deployment.yaml")), "--json").out();

        assertThat(json).startsWith("{\"formatVersion\":1,\"verdict\":\"valid\",\"decision\":\"keep\"");
        assertThat(StoredResults.keysOf(json)).containsAll(StoredResults.keysOf(StoredResults.read("advice.json")));
    }

    private String file(String yaml) throws IOException {
        return Files.writeString(directory.resolve("deployment.yaml"), yaml).toString();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            --current | ETCD_ELECTION_TIMEOUT=5000~ETCD_HEARTBEAT_INTERVAL=500
            --current | heartbeat-interval: 500~election-timeout: 5000
            --        | current: 500ms/5s
            """)
    void readsAFileAsWindowsSavesIt(String option, String content) throws IOException {
        Path file = Files.writeString(
                directory.resolve("saved.yaml"), "\uFEFF" + content.replace("~", "\r\n"), StandardCharsets.UTF_16LE);

        assertThat(tune("--rtt=2ms", "--pause=1500ms", option, file.toString()).out())
                .contains("KEEP", "500 ms/5 s");
    }

    @Test
    void takesTheSystemFromTheDeployment() {
        assertThat(tune(
                                "--rtt=2ms",
                                "--pause=8s",
                                "--deployment=ozone-om",
                                "--current=ozone.om.ratis.minimum.timeout=20s")
                        .out())
                .contains("min 20 s/max 20.2 s");
    }

    private CommandRun tune(String... arguments) {
        return CommandRun.of(
                Stream.concat(Stream.of("tune", "--no-confirm", "--runs=" + directory), Stream.of(arguments))
                        .toArray(String[]::new));
    }
}
