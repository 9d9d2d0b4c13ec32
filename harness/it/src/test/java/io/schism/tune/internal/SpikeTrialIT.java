package io.schism.tune.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.Await;
import io.schism.api.system.timeouts.Timeouts;
import io.schism.checkers.Verdict;
import io.schism.core.spi.plugin.Plugins;
import io.schism.linux.Requires;
import io.schism.results.RoleChange.Role;
import io.schism.results.spi.store.RoleLog;
import io.schism.simulation.StallForecast;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Injects fsync spikes into a real etcd cluster. */
@Tag("soak")
class SpikeTrialIT {
    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void reportsElectionsAfterInterrupt(@TempDir Path directory) throws Exception {
        Requires.etcd();
        Requires.fuse();
        Conditions conditions = new Conditions(
                "etcd",
                Topology.uniform(3, Duration.ZERO),
                Duration.ZERO,
                0,
                Duration.ZERO,
                false,
                Map.of(),
                Optional.empty(),
                Optional.empty(),
                Plugins.installed());
        Timeouts timeouts = new Timeouts(Duration.ofMillis(100), Duration.ofSeconds(1));
        List<Spike> spikes = List.of(Spike.parse("3s/5s"));
        FutureTask<SpikeTrial> task = new FutureTask<>(
                () -> SpikeTrial.run(conditions, timeouts, spikes, Duration.ofMinutes(4), directory, 1));
        Thread thread = new Thread(task, "spike-trial");

        thread.start();
        try {
            Await.until("the spikes begin", () -> task.isDone() || hasFaults(directory));
            long before = leaders(directory);
            Await.until("the spikes cause two elections", () -> task.isDone() || leaders(directory) > before + 1);
        } finally {
            thread.interrupt();
        }

        SpikeTrial trial = task.get();
        assertThat(trial.problem()).contains("interrupted");
        assertThat(trial.elections()).isPositive();
        assertThat(trial.evaluate(new StallForecast.Estimate(0, 0, 0)).verdict())
                .isEqualTo(Verdict.INVALID);
    }

    private static boolean hasFaults(Path directory) {
        return directory.resolve("latest/faults.jsonl").toFile().length() > 0;
    }

    private static long leaders(Path directory) {
        return RoleLog.read(directory.resolve("latest/roles.jsonl")).stream()
                .filter(change -> change.role() == Role.LEADER)
                .count();
    }
}
