package io.schism.explore.internal.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.lockstep.spi.engine.cluster.LeasedStore;
import io.schism.lockstep.spi.engine.episode.Stepper;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.EpisodeKind;
import io.schism.lockstep.spi.schedule.EpisodeWorkload;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.lockstep.toy.ToyStore;
import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class PolicyTest {

    private static final int EPISODES = 12;

    private interface Play {
        Choice with(Policy policy);
    }

    @Test
    void anOperatorExposesWritesThatARestartLoses() throws IOException {
        Play operate = policy ->
                Choice.times(8, policy::next).then(() -> policy.moves.step(StepKind.READ, ClusterShape.node(1)));
        EpisodeKind register = new EpisodeKind(EpisodeWorkload.APPEND, false);

        assertThat(anomalies(new ToyStore(), register, "amnesia", operate)).isNotEmpty();
        assertThat(anomalies(new ToyStore(), register, "none", operate)).isEmpty();
    }

    @Test
    void aLeaseHolderExposesKeepAlivesThatHaveNoEffect() throws IOException {
        Play hold =
                policy -> new LeaseHolder(policy.moves).holdThroughAnyFault().then(() -> Choice.of(StepKind.SETTLE));
        EpisodeKind leases = new EpisodeKind(EpisodeWorkload.STORE, true);

        assertThat(anomalies(new LeasedStore(), leases, "unrenewed", hold)).contains("lease-expired-early");
        assertThat(anomalies(new LeasedStore(), leases, "none", hold)).isEmpty();
    }

    private static Set<String> anomalies(ToyStore system, EpisodeKind kind, String flaw, Play play) throws IOException {
        Set<String> found = new HashSet<>();
        try (EpisodePool pool = new EpisodePool(system, Optional.empty(), 1)) {
            pool.open(Optional.empty());
            for (int seed = 0; seed < EPISODES; seed++) {
                SplittableRandom random = new SplittableRandom(seed);
                Stepper.Script script = cluster -> {
                    ChoicePlayer player = new ChoicePlayer(cluster);
                    player.take(play.with(new WholeOperations(new Moves(new Dice(player.view(), random), Set.of()))));
                };
                pool.run(new ClusterShape(1, 0, false, Map.of("flaw", flaw), kind), script, () -> true)
                        .orElseThrow()
                        .violations()
                        .forEach(violation -> found.add(violation.anomaly().id()));
            }
        }
        return found;
    }
}
