package io.schism.lockstep.spi.engine.pool;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

class EpisodeThreadsTest {
    @Test
    void suspendsOnlyTheQueuedEpisodesAndKeepsTheirOrder() throws IOException {
        EpisodeThreads threads = new EpisodeThreads(1);
        List<String> started = new CopyOnWriteArrayList<>();
        CompletableFuture<Boolean> release = new CompletableFuture<>();
        try {
            Future<Boolean> running = threads.submit(release::join);
            Future<Boolean> first = threads.submit(() -> started.add("episode 1"));
            Future<Boolean> second = threads.submit(() -> started.add("episode 2"));
            Future<Boolean> trial = threads.submitNext(() -> started.add("trial 1"));

            threads.suspendQueued();
            release.complete(true);
            EpisodePool.await(trial);
            EpisodePool.await(threads.submit(() -> started.add("trial 2")));
            threads.resumeQueued();
            EpisodePool.await(second);

            assertThat(List.of(running, first)).allMatch(Future::isDone);
            assertThat(started).containsExactly("trial 1", "trial 2", "episode 1", "episode 2");
        } finally {
            threads.shutdown();
        }
    }
}
