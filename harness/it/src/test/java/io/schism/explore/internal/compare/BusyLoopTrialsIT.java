package io.schism.explore.internal.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.core.spi.verdict.StatusRule;
import io.schism.etcd.internal.EtcdProvider;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.linux.Requires;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.spi.engine.cluster.BusyLoops;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.episode.Stepper;
import io.schism.lockstep.spi.engine.pool.Cutoff;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.results.spi.verdict.ReferenceEvidence.Sampled;
import io.schism.results.spi.verdict.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Compares the etcd on the PATH with a wrapper script that loops before it restarts a node. */
@Timeout(600)
class BusyLoopTrialsIT {
    private static final String ENDLESS = "while :; do :; done";

    /** Computes for 170 clock ticks of 10 ms, which is within the limit. */
    private static final String SLOW = """
            until [ $((${user:-0} + ${system:-0})) -ge 170 ]; do
                read -r _ _ _ _ _ _ _ _ _ _ _ _ _ user system _ </proc/self/stat
            done""";

    @TempDir
    Path directory;

    @BeforeEach
    void requireEtcd() {
        Requires.etcd();
    }

    @Test
    void anEndlessLoopIsNew() throws IOException {
        Sampled trials = compareAfterOneEndlessLoop(ENDLESS);

        assertThat(StatusRule.of(trials)).isEqualTo(Status.NEW);
    }

    @Test
    void aSlowRestartIsNoEvidenceOfALoop() throws IOException {
        Sampled trials = compareAfterOneEndlessLoop(SLOW);

        assertThat(trials.build().played()).isPositive();
        assertThat(trials.build().failed()).isZero();
    }

    /** Finds a busy loop, and plays its trials on a build that runs the given commands instead. */
    private Sampled compareAfterOneEndlessLoop(String commands) throws IOException {
        Path restart = Files.writeString(directory.resolve("restart"), ENDLESS);
        Path wrapper = Files.writeString(directory.resolve("etcd"), """
                #!/bin/sh
                for argument; do case $argument in --data-dir=*) data=${argument#*=} ;; esac; done
                if [ -d "$data/member" ]; then trap 'exit 2' QUIT; . '%s'; fi
                exec etcd "$@"
                """.formatted(restart));
        assertThat(wrapper.toFile().setExecutable(true)).isTrue();
        EtcdProvider etcd = new EtcdProvider();
        LockStep stepped = LockStep.require(etcd);
        Map<String, String> settings = Map.of("election-timeout", "500ms");
        try (EpisodePool tested = new EpisodePool(stepped, Optional.of(wrapper.toString()), 1);
                Reference reference = new Reference(stepped, Optional.empty(), settings, Map.of())) {
            tested.open(Optional.empty());
            reference.open(1);
            Episode episode = tested.runFresh(
                    new ClusterShape(1, 0, false, settings),
                    Stepper.Script.of(List.of(ScheduleStep.parse("crash n1"))));
            Hit hit = new Hit(episode, episode.failures().get(0));
            assertThat(hit.failure().anomaly()).isEqualTo(BusyLoops.ANOMALY);

            Files.writeString(restart, commands);
            Catalog catalog = new Catalog(etcd, tested, reference, false);
            return (Sampled) new ScheduleTrials(tested, reference, catalog, new Cutoff(() -> true))
                    .play(hit, 1, new Cutoff(() -> false));
        }
    }
}
