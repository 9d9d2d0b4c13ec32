package io.schism.core.spi.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Verdict;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.options.RunOptions;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.docker.internal.RequiresDocker;
import io.schism.linux.Requires;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** End-to-end runs with the faults that limit a container. Each must be verified, and the cluster must recover. */
@Timeout(600)
final class LimitFaultsIT {
    @TempDir
    Path directory;

    @BeforeAll
    static void needsContainers() {
        Requires.etcd();
        RequiresDocker.containers();
    }

    @Test
    void throttlesAndFreezesNodes() throws IOException {
        RunOutcome outcome = WholeRun.of(
                configuration(planned(1, "1000ms", "cpu-throttle", "one"), planned(2, "6000ms", "freeze", "leader")));

        assertThat(outcome.record().faults()).hasSize(2).allMatch(FaultPeriod::verified);
        assertThat(outcome.combined().verdict()).as(outcome.combined().reason()).isEqualTo(Verdict.VALID);
    }

    /** The kernel kills a node only when it allocates, which a busy machine can delay beyond the fault's timeout. */
    @Test
    void oomKillsANodeAndRestartsIt() throws IOException {
        RunOutcome outcome = WholeRun.until(
                configuration(planned(1, "1000ms", "memory", "leader")),
                3,
                run -> run.combined().verdict() != Verdict.UNKNOWN);

        assertThat(outcome.record().faults()).singleElement().matches(FaultPeriod::verified);
        assertThat(outcome.combined().verdict()).as(outcome.combined().reason()).isEqualTo(Verdict.VALID);
    }

    private RunOptions configuration(String... faults) throws IOException {
        return RunConfiguration.builder()
                .system("etcd")
                .environment("docker")
                .nodes(3)
                .plan(Files.write(directory.resolve("plan.jsonl"), List.of(faults)))
                .seed(1)
                .timeLimit(Duration.ofSeconds(12))
                .runs(directory);
    }

    private static String planned(int id, String at, String fault, String variant) {
        String line = "{'id':%d,'event':'planned','at':'%s','hold':'2000ms','fault':'%s','variant':'%s','seed':%d}";
        return line.formatted(id, at, fault, variant, id).replace('\'', '"');
    }
}
