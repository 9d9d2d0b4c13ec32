package io.schism.explore.internal.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.explore.internal.search.SearchTotals;
import io.schism.lockstep.EmbeddedNode;
import io.schism.lockstep.spi.engine.cluster.MemberTransitions.FirstRequest;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.episode.Stepper;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.toy.ToyStore;
import io.schism.statemachine.KeyValueStateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FirstRequestsTest {
    private static final int EPISODES = 10;

    @ParameterizedTest
    @CsvSource({
        "cold-read, G-single-item-realtime",
        "cold-cache, duplicate-elements",
        "refused-write, no-progress (refused write)",
        "refused-retry, no-progress (refused retry)"
    })
    void exposesASeededBugOfARestartedMember(String flaw, String anomaly) throws IOException {
        assertThat(restarts(flaw, true))
                .flatMap(Episode::violations)
                .map(violation -> violation.anomaly().id())
                .contains(anomaly);
    }

    @Test
    void theNextWriteHidesTheBugWithoutThem() throws IOException {
        assertThat(restarts("cold-read", false)).flatMap(Episode::violations).isEmpty();
    }

    @Test
    void theControlPassesAndCountsItsCases() throws IOException {
        List<Episode> episodes = restarts("none", true);
        SearchTotals totals = new SearchTotals();
        episodes.forEach(totals::add);

        assertThat(episodes)
                .allMatch(Episode::conclusive)
                .flatMap(Episode::violations)
                .isEmpty();
        assertThat(totals.firstRequests(FirstRequest::id))
                .containsKeys(
                        "read-after-restart",
                        "write-after-restart",
                        "completed-retry-after-restart",
                        "read-after-election");
        assertThat(totals.served()).isPositive();
    }

    private static List<Episode> restarts(String flaw, boolean asks) throws IOException {
        List<Episode> episodes = new ArrayList<>();
        try (EpisodePool pool = new EpisodePool(new Deduplicating(), Optional.empty(), 1)) {
            pool.open(Optional.empty());
            for (int seed = 0; seed < EPISODES; seed++) {
                SplittableRandom random = new SplittableRandom(seed);
                Stepper.Script script = cluster -> {
                    ChoicePlayer player = new ChoicePlayer(cluster);
                    FirstRequests first =
                            new FirstRequests(new Moves(new Dice(player.view(), random), Set.of()), Optional.empty());
                    if (asks) {
                        player.take(new Choice.AfterTransitions(first::after));
                    }
                    for (String step : List.of("write n1 call=1", "crash n1", "write n1", "read n1")) {
                        cluster.apply(ScheduleStep.parse(step));
                    }
                    player.take(first.serve());
                };
                episodes.add(pool.run(new ClusterShape(1, 0, false, Map.of("flaw", flaw)), script, () -> true)
                        .orElseThrow());
            }
        }
        return episodes;
    }

    private static final class Deduplicating extends ToyStore {
        @Override
        public Class<? extends EmbeddedNode> nodeClass() {
            return DeduplicatingServer.class;
        }

        @Override
        public Optional<Duration> retryWindow() {
            return Optional.of(Duration.ofHours(1));
        }

        @Override
        public Set<Guarantee> guarantees() {
            return Set.of(Guarantee.COMPLETES_RETRIES);
        }
    }

    /** Keeps the response to each call in a file. Its flaws begin with a restart, and a write ends the cold ones. */
    public static final class DeduplicatingServer extends ToyStore.Server {
        private Path data;
        private String activeFlaw;

        @Override
        public void start(Context context) throws IOException {
            data = context.data();
            activeFlaw = Files.exists(data.resolve("log")) ? context.setting("flaw") : "none";
            super.start(context);
        }

        @Override
        public CompletableFuture<byte[]> write(byte[] command) {
            activeFlaw = activeFlaw.startsWith("cold") ? "none" : activeFlaw;
            return activeFlaw.equals("refused-write") ? refusal() : super.write(command);
        }

        @Override
        public CompletableFuture<byte[]> write(byte[] command, long callId) {
            Path response = data.resolve("call-" + callId);
            try {
                if (!Files.exists(response) || activeFlaw.equals("cold-cache")) {
                    Files.write(response, write(command).join());
                } else if (activeFlaw.equals("refused-retry")) {
                    return refusal();
                }
                return CompletableFuture.completedFuture(Files.readAllBytes(response));
            } catch (IOException e) {
                return CompletableFuture.failedFuture(e);
            }
        }

        private static CompletableFuture<byte[]> refusal() {
            return CompletableFuture.failedFuture(new IOException("too many requests"));
        }

        @Override
        public synchronized CompletableFuture<byte[]> read(byte[] query) {
            return activeFlaw.equals("cold-read")
                    ? CompletableFuture.completedFuture(new KeyValueStateMachine().read(query))
                    : super.read(query);
        }
    }
}
