package io.schism.core.internal.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Verdict;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.docker.internal.RequiresDocker;
import io.schism.linux.Requires;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** End-to-end runs with the faults that limit a container. Each must be verified, and the cluster must recover. */
@Timeout(300)
final class LimitFaultsIT {
    /** The fault plan. Its last two faults overlap on one node. */
    private static final String PLAN = String.join(
            "\n",
            planned(1, "2000ms", "cpu-throttle", "one"),
            planned(2, "5000ms", "freeze", "leader"),
            planned(3, "9000ms", "memory", "leader"),
            planned(4, "14000ms", "freeze", "all"),
            planned(5, "14500ms", "kill", "one"));

    @TempDir
    Path directory;

    @BeforeAll
    static void needsContainers() {
        RequiresDocker.containers();
    }

    @ParameterizedTest
    @ValueSource(strings = {"etcd", "ratis"})
    void verifiesEveryLimitAndRecovers(String system) throws Exception {
        if (system.equals("etcd")) {
            Requires.etcd();
        }
        Path plan = Files.writeString(directory.resolve("plan.jsonl"), PLAN + "\n");

        RunOutcome outcome = WholeRun.of(RunConfiguration.builder()
                .system(system)
                .environment("docker")
                .nodes(3)
                .plan(plan)
                .seed(1)
                .timeLimit(Duration.ofSeconds(19))
                .runs(directory));

        // The kill is scheduled while all nodes are frozen and may be skipped, which makes the nemesis result unknown.
        assertThat(outcome.result().parts())
                .filteredOn(part -> !part.checker().equals("nemesis"))
                .isNotEmpty()
                .allSatisfy(part -> assertThat(part.verdict()).as(part.reason()).isEqualTo(Verdict.VALID));
        List<String> faults = Files.readAllLines(outcome.directory().resolve("faults.jsonl"));
        for (int id = 1; id <= 4; id++) {
            String start = "{\"id\":" + id + ",\"event\":\"evidence\"";
            assertThat(faults).anyMatch(line -> line.startsWith(start) && line.contains("\"verified\":true"));
            String end = "{\"id\":" + id + ",\"event\":\"healed\"";
            assertThat(faults).anyMatch(line -> line.startsWith(end));
        }
    }

    private static String planned(int id, String at, String fault, String variant) {
        String line = "{'id':%d,'event':'planned','at':'%s','hold':'2000ms','fault':'%s','variant':'%s','seed':%d}";
        return line.formatted(id, at, fault, variant, id).replace('\'', '"');
    }
}
