import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.common.exception.CompactedException;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.support.CloseableClient;
import io.etcd.jetcd.support.Observers;
import io.schism.roles.Etcd;
import io.schism.roles.RoleTest;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Tests jetcd's own lock, election and watch, with its default options. With jetcd 0.8.7, expect failures. */
@EnabledIfSystemProperty(named = "jetcd", matches = "true")
class JetcdBugsTest {
    private static final long TTL_SECONDS = 10;

    /** Keeps one lease for as long as it lives, as a session of etcd's Go client does. */
    static final class Participant {
        final Client etcd;
        CompletableFuture<Void> leaseEnded = CompletableFuture.completedFuture(null);
        long lease;
        ByteSequence key;

        Participant(Etcd.Instance self) {
            etcd = Client.builder().endpoints(self.endpoints()).build();
        }

        long lease() throws Exception {
            if (leaseEnded.isDone()) {
                lease = etcd.getLeaseClient().grant(TTL_SECONDS).get().getID();
                CompletableFuture<Void> ended = new CompletableFuture<>();
                leaseEnded = ended;
                CloseableClient keepAlive = etcd.getLeaseClient()
                        .keepAlive(
                                lease,
                                Observers.<LeaseKeepAliveResponse>builder()
                                        .onError(error -> ended.complete(null))
                                        .onCompleted(() -> ended.complete(null))
                                        .build());
                ended.thenRunAsync(keepAlive::close);
            }
            return lease;
        }

        void lock() throws Exception {
            key = etcd.getLockClient().lock(Session.bytes("/lock"), lease()).get().getKey();
        }

        void unlock() throws Exception {
            etcd.getLockClient().unlock(key).get();
        }

        boolean lead(Runnable work) throws Exception {
            etcd.getElectionClient().campaign(Session.bytes("/leader"), lease(), Session.bytes("")).get();
            while (!leaseEnded.isDone()) {
                work.run();
                Thread.sleep(100);
            }
            return true;
        }

        /** Starts a new watch after a compaction, which ends the old one. */
        void watch(long revision, Consumer<String> listener) {
            etcd.getWatchClient()
                    .watch(
                            Session.bytes("/events"),
                            WatchOption.builder().withRevision(revision).build(),
                            response -> response.getEvents()
                                    .forEach(event -> listener.accept(event.getKeyValue().getValue().toString(UTF_8))),
                            error -> {
                                if (error instanceof CompactedException) {
                                    resync(listener);
                                }
                            });
        }

        void resync(Consumer<String> listener) {
            etcd.getKVClient().get(Session.bytes("/events")).thenAccept(current -> {
                listener.accept(current.getKvs().get(0).getValue().toString(UTF_8));
                watch(current.getHeader().getRevision() + 1, listener);
            });
        }
    }

    static RoleTest lock() {
        return Etcd.lock(Participant::new, Participant::lock, Participant::unlock);
    }

    static RoleTest election() {
        return Etcd.election((self, worked) -> {
            Participant participant = new Participant(self);
            Session.loop(() -> participant.lead(worked));
        });
    }

    static RoleTest watch() {
        return Etcd.watchedEvents("/events", (self, listener) -> new Participant(self).watch(0, listener));
    }

    @Test
    void lockHasOneHolder() {
        lock().verify();
    }

    @Test
    void electionHasOneLeader() {
        election().verify();
    }

    @Test
    void watchDeliversEveryEvent() {
        watch().verify();
    }
}
