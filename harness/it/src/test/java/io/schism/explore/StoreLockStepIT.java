package io.schism.explore;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.json.Json;
import io.schism.cli.CommandRun;
import io.schism.etcd.internal.NeedsEtcd;
import io.schism.linux.Requires;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import shaded.schism.tools.jackson.databind.JsonNode;

/** Runs the {@code store} workload and the shared clock on real servers. */
@Timeout(600)
class StoreLockStepIT {
    @TempDir
    Path directory;

    @Test
    @Tag("smoke")
    void etcdRenewsALeaseThroughAFollowerAndThenExpiresIt() throws IOException {
        NeedsEtcd.version("3.7");
        Path schedule = schedule("""
        system etcd
        cluster voters=3 workload=store clock=shared
        set election-timeout=500ms
        request n1 grant {"seconds":2,"lease":1}
        deliver append n1>n2
        deliver append-response n2>n1
        request n3 changes {"key":"a","from":0}
        request n1 put {"key":"a","value":"v1","lease":1}
        deliver append n1>n2
        deliver append-response n2>n1
        request n2 renew {"lease":1}        -> keep-alive to n1
        deliver keep-alive n2>n1            -> keep-alive-response to n2
        deliver keep-alive-response n1>n2   -> renew returns TTL=2
        progress n3                         -> watch reports progress to revision 1
        heal
        """);

        JsonNode result = run(0, "replay " + schedule + " --binary 3.7");

        assertThat(Path.of(result.get("directory").asString(), "history.jsonl"))
                .content(StandardCharsets.UTF_8)
                .containsPattern("\\[\"a\",\\d+]");
    }

    @Test
    void etcdRenewsARevokedLeaseOnlyWithFastKeepAlives() throws IOException {
        Requires.fuse();
        NeedsEtcd.version("3.7");
        String replay = "replay ../../docs/found/etcd-renewed-after-revocation.schedule --binary 3.7";

        assertThat(run(1, replay + " --repeat 3").get("reason").asString()).startsWith("Keep-alive after revocation");
        run(0, replay + " --set feature-gates=FastLeaseKeepAlive=false");
    }

    @Test
    void ratisAppliesARetryTwiceOnlyAfterASnapshot() throws IOException {
        Path found = Path.of("../../docs/found/ratis-retry-applied-twice.schedule");

        assertThat(run(1, "replay " + found).get("reason").asString()).startsWith("Write applied twice");
        String control = run(0, "replay " + schedule(Files.readString(found).replace("compact n1", "")))
                .get("directory")
                .asString();
        assertThat(CommandRun.of("check", control).exit()).isZero();
    }

    @Test
    void aLeaderLeaseOfRatisEndsWhileItsLeaderIsPaused() throws IOException {
        String steps = """
        system ratis
        cluster voters=3 clock=shared
        set election-timeout=300ms
        set read=lease
        read n1 -> read returns []
        wait n2
        read n1
        """;

        JsonNode result = run(0, "replay " + schedule(steps));

        assertThat(Files.readAllLines(Path.of(result.get("directory").asString(), "history.jsonl")))
                .filteredOn(line -> line.contains("\"ok\""))
                .hasSize(1);
        assertThat(CommandRun.of(
                                "replay",
                                schedule(steps.replace(" clock=shared", "")).toString())
                        .err())
                .contains("add clock=shared");
    }

    @Test
    void shrinksARealTimeFailureToASchedule() throws IOException {
        NeedsEtcd.version("3.7");
        run(
                1,
                "test --system etcd --binary 3.7 --nodes 3 --workload store --set read=serializable --time-limit 60 --seed 1 --fail-fast");

        CommandRun shrink =
                CommandRun.of("shrink", directory.resolve("store/latest").toString(), "--binary", "3.7");

        assertThat(shrink.exit()).as(shrink.out() + shrink.err()).isZero();
        assertThat(shrink.out()).contains("steps in lock-step: Stale read", ".schedule --binary 3.7");
    }

    private Path schedule(String text) throws IOException {
        return Files.writeString(directory.resolve("test.schedule"), text);
    }

    private JsonNode run(int exit, String command) throws IOException {
        CommandRun run = CommandRun.of((command + " --json --runs " + directory).split(" "));
        assertThat(run.exit()).as(run.out() + run.err()).isEqualTo(exit);
        return Json.plainMapper().readTree(run.out());
    }
}
