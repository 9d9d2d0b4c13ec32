package io.schism.etcd.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.schism.api.Await;
import io.schism.api.system.Administration;
import io.schism.api.system.Database;
import io.schism.checkers.store.Comparison;
import io.schism.checkers.store.Entry;
import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Delete;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.checkers.store.StoreResponse.TxnResult;
import io.schism.checkers.store.StoreResponse.WatchResponse;
import io.schism.checkers.store.WatchOptions;
import io.schism.etcd.internal.jetcd.ReleasedJetcd;
import io.schism.etcd.spi.settings.EtcdSettings;
import io.schism.local.SystemContract;
import io.schism.nemesis.control.AdminControl;
import io.schism.nemesis.control.AdminControl.Action;
import io.schism.workloads.client.KeyValue;
import io.schism.workloads.client.KeyValue.Versioned;
import io.schism.workloads.client.Leases;
import io.schism.workloads.client.Leases.Lease;
import io.schism.workloads.client.RevisionedStore;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.SessionFactory;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import io.schism.workloads.client.Transactions;
import io.schism.workloads.client.WatchableStore;
import io.schism.workloads.client.WatchableStore.WatchStream;
import io.schism.workloads.spi.client.FilteredWatchStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class EtcdSystemIT extends SystemContract {
    @Override
    protected Database system() {
        return TestEtcd.orSkip();
    }

    @Test
    void deletesKeyWhenLeaseIsRevoked() {
        try (Session session = stores.open(1)) {
            Leases leases = session.capability(Leases.class).orElseThrow();
            KeyValue store = session.capability(KeyValue.class).orElseThrow();
            Lease lease = leases.grant(Duration.ofSeconds(60));
            leases.put("leased", "v", lease.id());
            assertThat(leases.keepAlive(lease.id())).isEqualTo(lease.timeToLive());
            assertThat(store.get("leased")).isPresent();

            var unused = session.capability(RevisionedStore.class)
                    .orElseThrow()
                    .execute(new StoreRequest.Revoke(lease.id()));

            assertThat(store.get("leased")).isEmpty();
            assertThat(kindOf(() -> leases.keepAlive(lease.id()))).isEqualTo(Kind.NOT_FOUND);
            assertThat(kindOf(() -> leases.put("leased", "v", lease.id()))).isEqualTo(Kind.NOT_FOUND);
        }
    }

    @Test
    void expiresLeaseWithoutKeepAlive() {
        try (Session session = stores.open(0)) {
            Leases leases = session.capability(Leases.class).orElseThrow();
            KeyValue store = session.capability(KeyValue.class).orElseThrow();
            Lease lease = leases.grant(Duration.ofSeconds(1));
            leases.put("leased", "v", lease.id());
            Await.until(
                    "the key is gone",
                    START_TIMEOUT,
                    () -> store.get("leased").isEmpty() ? Optional.of(true) : Optional.empty());
        }
    }

    @Test
    void watchDeliversAllEventsInOrderFromStartRevision() {
        try (Session session = stores.open(0);
                Session other = stores.open(1)) {
            KeyValue store = session.capability(KeyValue.class).orElseThrow();
            Transactions transactions = session.capability(Transactions.class).orElseThrow();
            long first = store.put("w/a", "1");
            store.put("x", "not watched");
            store.put("w/a", "2");
            long last = transactions
                    .run(Txn.of(new Delete("w/a"), new Put("w/b", "3")))
                    .revision();

            List<Entry> events = new ArrayList<>();
            List<Entry> previous = new ArrayList<>();
            try (WatchStream watch = other.require(FilteredWatchStore.class)
                    .watch(first, new WatchOptions(KeyRange.prefix("w/"), true, 0))) {
                while (events.size() < 4) {
                    WatchResponse response = watch.next(START_TIMEOUT).orElseThrow();
                    events.addAll(response.changes());
                    previous.addAll(response.previous());
                }
            }

            assertThat(events)
                    .extracting(event -> event.key() + "=" + event.value() + "#" + event.version())
                    .containsExactly("w/a=1#1", "w/a=2#2", "w/a=null#0", "w/b=3#1");
            assertThat(previous).isEqualTo(events.subList(0, 2));
            assertThat(events.get(3).modRevision()).isEqualTo(last);
        }
    }

    @Test
    void watchFailsWhenStartRevisionIsCompacted() {
        try (Session session = stores.open(0)) {
            KeyValue store = session.capability(KeyValue.class).orElseThrow();
            long first = store.put("w", "1");
            long second = store.put("w", "2");
            AdminControl admin = ((Administration) system).admin(environment);
            assertThat(admin.perform(Action.COMPACT, environment.nodes().get(0)))
                    .isEqualTo("compacted up to revision " + second);
            WatchableStore watches = session.require(WatchableStore.class);

            assertThat(kindOf(() -> {
                        try (WatchStream watch = watches.watch(first)) {
                            watch.next(START_TIMEOUT);
                        }
                    }))
                    .isEqualTo(Kind.COMPACTED);
            admin.perform(Action.DEFRAGMENT, environment.nodes().get(0));
            assertThat(store.get("w")).isPresent();
        }
    }

    @Test
    void releasedJetcdSharesDataWithPinnedClient() {
        NeedsEtcd.oldJetcd();
        SessionFactory jetcdSessions = new ReleasedJetcd(EtcdSettings.Client.RETRYING, Optional.empty())
                .stores(
                        environment.nodes().stream()
                                .map(environment::clientAddress)
                                .toList(),
                        CALL_TIMEOUT);
        try (Session session = jetcdSessions.open(0);
                Session pinnedSession = stores.open(1)) {
            KeyValue store = session.capability(KeyValue.class).orElseThrow();
            Transactions transactions = session.capability(Transactions.class).orElseThrow();
            long first = store.put("jetcd", "1");
            long second = store.put("jetcd", "2");

            TxnResult guarded = transactions.run(new Txn(
                    List.of(Comparison.modRevisionIs("jetcd", first)),
                    List.of(new Put("jetcd", "3")),
                    List.of(new Get("jetcd"), new Get("jetcd-not-there"))));
            boolean swapped = store.compareAndSet("jetcd", "2", "4");

            assertThat(guarded.succeeded()).isFalse();
            assertThat(guarded.responses().stream().map(Versioned::read))
                    .containsExactly(Optional.of(new Versioned("2", 2, second)), Optional.empty());
            assertThat(swapped).isTrue();
            assertThat(pinnedSession.capability(KeyValue.class).orElseThrow().get("jetcd"))
                    .map(Versioned::value)
                    .contains("4");
        }
    }

    private static Kind kindOf(ThrowingCallable call) {
        return catchThrowableOfType(StoreException.class, call).kind();
    }
}
