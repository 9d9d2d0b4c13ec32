package io.schism.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.cluster.Cluster;
import io.schism.api.cluster.ClusterClient;
import io.schism.api.cluster.Killable;
import io.schism.checkers.Verdict;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.options.RunOptions;
import io.schism.core.spi.plugin.ClusterEnvironment;
import io.schism.core.spi.plugin.ClusterProvider;
import io.schism.core.spi.run.TestRun;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs a user's system with a single node, so that nothing can succeed while it is killed. */
@Timeout(120)
class TotalOutageIT {
    @TempDir
    Path runs;

    @Test
    void isValidWhenTheNodesRestart() {
        RunOutcome outcome = run(false);

        assertThat(outcome.combined().verdict()).as(outcome.combined().reason()).isEqualTo(Verdict.VALID);
    }

    @Test
    void headlineQuotesTheErrorWhenNoNodeComesBack() {
        RunOutcome outcome = run(true);

        assertThat(outcome.combined().verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(outcome.combined().reason())
                .startsWith("recovery: no node became ready within")
                .contains("the log of n1 is corrupt");
    }

    @Test
    void reportsRestartErrorAsLogTail() {
        Cluster cluster = new Killable() {
            @Override
            public boolean ready(String node) {
                return true;
            }

            @Override
            public void start() {}

            @Override
            public void kill(String node) {}

            @Override
            public void restart(String node) throws IOException {
                throw new IOException("address in use");
            }

            @Override
            public ClusterClient client() {
                return (operation, arguments) -> null;
            }
        };
        ClusterEnvironment nodes = new ClusterEnvironment(cluster, false);
        Node node = nodes.nodes().get(0);
        nodes.kill(node);

        assertThatThrownBy(() -> nodes.start(node)).isInstanceOf(FaultException.class);
        assertThat(nodes.logTail(node, 1)).isEqualTo("restart(n1) failed: java.io.IOException: address in use");
    }

    private RunOutcome run(boolean corrupt) {
        Store store = new Store(new ToyStore(false), corrupt, new AtomicBoolean());
        RunOptions options = RunConfiguration.builder()
                .system(ClusterProvider.of(store, false))
                .nodes(1)
                .rate(100)
                .faults("kill")
                .faultInterval(Duration.ofSeconds(1))
                .timeLimit(Duration.ofSeconds(4))
                .readyTimeout(Duration.ofSeconds(corrupt ? 3 : 60))
                .seed(3)
                .runs(runs);
        return new TestRun(options.build(), line -> {}).execute();
    }

    private record Store(ToyStore store, boolean corrupt, AtomicBoolean killed) implements Killable {
        @Override
        public int nodes() {
            return 1;
        }

        @Override
        public void start() {
            store.start();
        }

        @Override
        public void stop() {
            store.stop();
        }

        @Override
        public boolean ready(String node) throws IOException {
            if (corrupt && killed.get()) {
                throw new IOException("the log of " + node + " is corrupt");
            }
            return store.ready(node);
        }

        @Override
        public void kill(String node) {
            killed.set(true);
            store.kill(node);
        }

        @Override
        public void restart(String node) {
            if (!corrupt) {
                store.restart(node);
            }
        }

        @Override
        public ClusterClient client() {
            return store.client();
        }
    }
}
