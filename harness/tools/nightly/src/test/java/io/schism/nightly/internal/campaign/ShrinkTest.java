package io.schism.nightly.internal.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.core.spi.plugin.Plugins;
import io.schism.nemesis.schedule.Plan;
import io.schism.results.spi.store.Json;
import io.schism.results.spi.store.RunStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Shrinks against a fake Schism that fails whenever the plan has a partition and {@code read=default} is set. */
@Timeout(300)
@DisabledOnOs(OS.WINDOWS)
class ShrinkTest {
    private static final String VERDICT = """
            {"verdict": "%s", "reason": "scripted verdict", "checkers": [{"checker": "replay", "verdict": "%1$s", "reason": "scripted verdict",
             "details": {}, "evidence": [], "parts": []}]}
            """;

    private static final String PROGRAM = """
            #!/bin/sh
            for last; do :; done
            plan=none
            while [ $# -gt 0 ]; do
              case "$1" in --plan) plan=$2;; --nodes) nodes=$2;; --concurrency) clients=$2;; read=default) weak=1;; esac
              shift
            done
            if [ $((clients % nodes)) != 0 ]; then echo "schism: concurrency must be a multiple of $nodes" >&2; exit 64; fi
            run="$last/store/$$"; mkdir -p "$run"; echo '{}' > "$run/run.json"
            if [ -d "$0.files" ]; then cp "$0.files"/* "$run"; fi
            verdict=valid
            if [ "$weak" ] && grep -q '"fault":"partition"' "$plan"; then verdict=invalid; fi
            sed "s/%s/$verdict/g" "$0.verdict" > "$run/verdict.json"
            echo "{\\"verdict\\": \\"$verdict\\", \\"reason\\": \\"scripted verdict\\", \\"directory\\": \\"$run\\"}"
            """;

    @TempDir
    Path directory;

    private final List<String> lines = new ArrayList<>();
    private Path run;

    @BeforeEach
    void createRunWithSixFaults() throws IOException {
        run = Files.createDirectories(directory.resolve("invalid-run"));
        Files.writeString(run.resolve("run.json"), """
                {"workload": "store", "system": "ratis", "environment": "local", "nodes": ["n1"], "concurrency": 10, "seed": 7,
                 "started": "2026-12-17T20:00:00Z", "commandLine": [], "versions": {},
                 "configuration": {"system": "ratis", "env": "local", "nodes": 5, "workload": "store", "time-limit": "20s", "concurrency": 10,
                  "set": {"read": "default"}}}
                """);
        Files.writeString(run.resolve("verdict.json"), VERDICT.formatted("invalid"));
        StringBuilder faults = new StringBuilder();
        for (int id = 1; id <= 6; id++) {
            String family = id == 4 ? "partition" : "kill";
            faults.append("""
                    {"event":"planned","id":%d,"at":"%ds","hold":"4s","fault":"%s","variant":"one","seed":1,"parameters":{}}
                    {"event":"evidence","id":%1$d,"time":1,"fault":"%3$s","variant":"one","name":"x","targets":[],"verified":true,"message":"yes","measurements":{}}
                    """.formatted(id, id, family));
        }
        Files.writeString(run.resolve("faults.jsonl"), faults.toString());
        Files.writeString(directory.resolve("schism"), PROGRAM);
        Files.writeString(directory.resolve("schism.verdict"), VERDICT.replace("%1$s", "%s"));
    }

    @Test
    void reducesToRequiredFault() throws IOException {
        Shrink shrink = new Shrink(
                Plugins.installed(),
                List.of("sh", directory.resolve("schism").toString()),
                RunStore.open(run),
                Duration.ofMinutes(10),
                lines::add);

        assertThat(shrink.run().orElseThrow())
                .as("%s", lines)
                .contains(
                        "1. Start 3 nodes of ratis with read=default.",
                        "3. At 4.0 s, for 1.0 s",
                        "Without this fault, the test failed in 0 of",
                        "--plan")
                .doesNotContain("4. ");
        assertThat(run.resolve("shrunk/plan.jsonl")).content().hasLineCount(1).contains("partition");
    }

    @Test
    void keepsTheTriggersOfTheRemainingFault() throws IOException {
        Path faults = run.resolve("faults.jsonl");
        String triggers = "\"on\":{\"event\":\"log\",\"count\":2},\"until\":{\"event\":\"role\"},\"hold\"";
        Files.writeString(faults, Files.readString(faults).replace("\"hold\"", triggers));

        assertThat(shrink(Duration.ofMinutes(10)).run().orElseThrow())
                .contains("At 4.0 s or later, on the event log {count=2}, for 1.0 s or until the event role");
        assertThat(plan(run.resolve("shrunk/plan.jsonl")).faults().get(0).triggers())
                .hasSize(2)
                .isEqualTo(plan(faults).faults().get(3).triggers());
    }

    @Test
    void namesTheNodesAndRolesOfAFailingTrial() throws IOException {
        // The fake Schism copies these files into each run.
        Path recorded = Files.createDirectories(directory.resolve("schism.files"));
        Files.writeString(recorded.resolve("run.json"), "{\"system\": \"ratis\", \"nodes\": [\"n1\", \"n2\", \"n3\"]}");
        Files.writeString(recorded.resolve("roles.jsonl"), """
                {"time":0,"node":"n2","role":"follower","term":1}
                {"time":5000000000,"node":"n2","role":"candidate","term":2}
                """);
        Files.writeString(recorded.resolve("faults.jsonl"), """
                {"event":"begun","id":4,"time":4000000000,"fault":"partition","variant":"random-halves","name":"partition n2 | n1,n3",\
                "targets":["n2"],"cut":[["n2","n1"],["n2","n3"],["n1","n2"],["n3","n2"]]}
                """);

        assertThat(shrink(Duration.ofMinutes(10)).run().orElseThrow())
                .contains(
                        "3. At 4.0 s, for 1.0 s: isolate follower n2. Without this fault",
                        "Node names and roles are those of " + run.resolve("shrunk/runs"));
    }

    @Test
    void startsWithFaultsActiveDuringViolation() throws IOException {
        addViolationDuringPartition();

        assertThat(shrink(Duration.ofMinutes(10)).run()).isPresent();

        assertThat(lines.get(1))
                .isEqualTo(
                        "trying only the faults active during the violation: partition@one at 4.0 s, kill@one at 5.0 s");
        assertThat(lines.get(2)).isEqualTo("accepted: removed the other 4 faults");
    }

    @Test
    void keepsReductionWhenStoppedRightAfterIt() throws IOException {
        addViolationDuringPartition();
        List<Shrink> search = new ArrayList<>();
        search.add(new Shrink(
                Plugins.installed(),
                List.of("sh", directory.resolve("schism").toString()),
                RunStore.open(run),
                Duration.ofMinutes(10),
                line -> {
                    if (line.startsWith("accepted:")) {
                        search.get(0).stop();
                    }
                }));

        assertThat(search.get(0).run().orElseThrow())
                .contains("This fails in 1 of 1 run.", "The search did not finish");
        assertThat(run.resolve("shrunk/plan.jsonl")).content().hasLineCount(2);
    }

    /** Edits the recorded run so that its six faults start at seconds 1 to 6 and its violation occurs at second 5.5. */
    private void addViolationDuringPartition() throws IOException {
        StringBuilder times = new StringBuilder(Files.readString(run.resolve("faults.jsonl")));
        for (int id = 1; id <= 6; id++) {
            for (String event : List.of("begun", "healed")) {
                times.append("""
                        {"event":"%s","id":%d,"time":%d000000000,"fault":"f","variant":"one","name":"x","targets":[]}
                        """.formatted(event, id, event.equals("begun") ? id : id + (id < 4 ? 1 : 4)));
            }
        }
        Files.writeString(run.resolve("faults.jsonl"), times.toString());
        for (Path verdict : List.of(run.resolve("verdict.json"), directory.resolve("schism.verdict"))) {
            Files.writeString(verdict, Files.readString(verdict).replace("\"evidence\": []", """
                    "evidence": [{"title": "", "message": "", "explanation": "", "details": {}, "operations": [
                      {"index": 1, "time": 5500000000, "process": 0, "type": "ok", "f": "read", "value": 1}]}]"""));
        }
    }

    @Test
    void reportsWhenStopped() {
        Shrink shrink = shrink(Duration.ofMinutes(10));
        shrink.stop();

        assertThat(shrink.run()).isEmpty();
        assertThat(shrink.stopped()).isTrue();
        assertThat(run.resolve("shrunk/steps.md")).doesNotExist();
    }

    private Shrink shrink(Duration budget) {
        return new Shrink(
                Plugins.installed(),
                List.of("sh", directory.resolve("schism").toString()),
                RunStore.open(run),
                budget,
                lines::add);
    }

    @Test
    void findsNothingWithoutBudget() {
        Shrink shrink = new Shrink(
                Plugins.installed(),
                List.of("sh", directory.resolve("schism").toString()),
                RunStore.open(run),
                Duration.ZERO,
                lines::add);

        assertThat(shrink.run()).isEmpty();
        assertThat(lines).contains("time budget exhausted; run the same command to resume");
        assertThat(run.resolve("shrunk/steps.md")).content().startsWith("The time budget ran out");
    }

    private static Plan plan(Path file) throws IOException {
        List<Map<String, Object>> lines = new ArrayList<>();
        for (String line : Files.readAllLines(file)) {
            lines.add(Json.object(line));
        }
        return Plan.fromMaps(lines);
    }
}
