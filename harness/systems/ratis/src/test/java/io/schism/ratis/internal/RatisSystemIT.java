package io.schism.ratis.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.schism.api.Await;
import io.schism.api.system.Database;
import io.schism.checkers.store.StoreRequest.Append;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.local.SystemContract;
import io.schism.nemesis.control.Node;
import io.schism.ratis.spi.cluster.RatisSettings;
import io.schism.workloads.client.KeyValue;
import io.schism.workloads.client.KeyValue.Versioned;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import io.schism.workloads.client.Transactions;
import io.schism.workloads.spi.client.Replica;
import io.schism.workloads.spi.client.Replica.Digest;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RatisSystemIT extends SystemContract {
    @Override
    protected Database system() {
        return new RatisSystem(RatisSettings.of(Map.of("snapshot-threshold", "100")), RatisBuild.current());
    }

    @Test
    void installsSnapshotOnLaggingFollower() {
        Node laggingNode = follower();
        environment.processes().kill(laggingNode);
        long revision;
        try (Session session = stores.open(indexOf(leader))) {
            KeyValue store = session.capability(KeyValue.class).orElseThrow();
            String text = "x".repeat(1000);
            for (int i = 0; i < 500; i++) {
                String key = "missed" + i % 10;
                String value = text + i;
                retryUntilSuccess("a write with a quorum succeeds", START_TIMEOUT, () -> store.put(key, value));
            }
            revision = session.capability(Replica.class).orElseThrow().status().revision();
        } finally {
            environment.processes().start(laggingNode);
        }

        try (Session session = stores.open(indexOf(laggingNode));
                Session other = stores.open(indexOf(leader))) {
            Replica replica = session.capability(Replica.class).orElseThrow();
            Digest digest = Await.until("the node has caught up", START_TIMEOUT, () -> {
                return retryUntilSuccess("the node responds", START_TIMEOUT, () -> replica.digest(revision));
            });
            assertThat(digest)
                    .isEqualTo(other.capability(Replica.class)
                            .orElseThrow()
                            .digest(revision)
                            .orElseThrow());
            KeyValue store = session.capability(KeyValue.class).orElseThrow();
            assertThat(retryUntilSuccess("a read on the node succeeds", START_TIMEOUT, () -> store.get("missed9"))
                            .map(Versioned::value))
                    .contains("x".repeat(1000) + "499");
        }
        assertThat(environment.logTail(laggingNode, 10_000)).contains("successfully install the entire snapshot");
    }

    @Test
    void restoresStateFromSnapshotOnRestart() {
        try (Session session = stores.open(0)) {
            KeyValue store = session.capability(KeyValue.class).orElseThrow();
            for (int i = 0; i < 250; i++) {
                store.put("kept in a snapshot", "v" + i);
            }
        }
        try (PinnedChannel channel = PinnedChannel.open(
                environment.clientAddress(environment.nodes().get(0)), CALL_TIMEOUT, PinnedChannel::transportError)) {
            assertThat(NodeRpc.inspect(channel, 0).snapshotIndex()).isGreaterThan(100);
        }

        environment.nodes().forEach(environment.processes()::kill);
        environment.nodes().forEach(environment.processes()::start);

        awaitReady();
        try (Session session = stores.open(0)) {
            Versioned value = session.capability(KeyValue.class)
                    .orElseThrow()
                    .get("kept in a snapshot")
                    .orElseThrow();
            assertThat(value.value()).isEqualTo("v249");
            assertThat(value.version()).isEqualTo(250);
        }
    }

    @Test
    void supportsAppendsInTransactions() {
        try (Session session = stores.open(2)) {
            Transactions transactions = session.capability(Transactions.class).orElseThrow();
            assertThat(transactions.supportsAppend()).isTrue();
            transactions.run(Txn.of(new Append("list", "1"), new Append("list", "2")));
            assertThat(session.capability(KeyValue.class)
                            .orElseThrow()
                            .get("list")
                            .map(Versioned::value))
                    .contains("1 2");
        }
    }

    @Test
    void rejectsLeases() {
        try (Session session = stores.open(2)) {
            Transactions transactions = session.capability(Transactions.class).orElseThrow();
            StoreException failure = catchThrowableOfType(
                    StoreException.class, () -> transactions.run(Txn.of(new Put("k", "v", 7, false))));
            assertThat(failure.kind()).isEqualTo(Kind.INVALID_REQUEST);
        }
    }
}
