package io.schism.nightly;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.json.Json;
import io.schism.cli.CommandRun;
import io.schism.linux.Requires;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import shaded.schism.tools.jackson.databind.JsonNode;

/** Replays a real-time run of the etcd on the PATH. Its serializable reads are the seeded bug. */
@Timeout(600)
class ReplayIT {
    @TempDir
    Path directory;

    @Test
    void failsAgainWithTheBugAndPassesWithoutIt() throws IOException {
        Requires.etcd();
        // A follower: linearizable reads block at an isolated leader, so the control would miss stale-leader-read.
        Path plan = Files.writeString(directory.resolve("plan.jsonl"), """
                {"event":"planned","id":1,"at":"1s","hold":"4s","fault":"partition","variant":"one","seed":1,\
                "parameters":{"nodes":"n3","leader":"n1"}}
                """);
        JsonNode original = run(
                1,
                "test --system etcd --nodes 3 --set read=serializable --set pre-vote=on --rate 100 --time-limit 5s --plan "
                        + plan);
        String replay = "replay " + original.get("directory").asString();

        JsonNode again = run(1, replay);
        JsonNode fixed = run(0, replay + " --set read=linearizable --repeat 2");

        assertThat(again.get("failed").asInt()).isOne();
        assertThat(again.has("divergence")).as(again.toString()).isFalse();
        assertThat(fixed.get("conclusive").asInt()).isEqualTo(2);
    }

    private JsonNode run(int exit, String command) throws IOException {
        CommandRun run = CommandRun.of((command + " --json --runs " + directory.resolve("runs")).split(" "));
        assertThat(run.exit()).as(run.out() + run.err()).isEqualTo(exit);
        return Json.plainMapper().readTree(run.out());
    }
}
