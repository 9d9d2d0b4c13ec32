package io.schism.etcddriver.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.store.StoreRequest.Changes;
import io.schism.checkers.store.StoreResponse;
import io.schism.etcd.spi.client.StoreRpcs;
import io.schism.etcddriver.internal.SteppedEtcdStore.Receiver;
import io.schism.etcddriver.internal.SteppedEtcdStore.Sender;
import io.schism.etcddriver.internal.SteppedEtcdStore.Transport;
import io.schism.lockstep.SteppedStore.Listener;
import io.schism.lockstep.SteppedStore.Watches;
import io.schism.nemesis.control.Node;
import io.schism.workloads.client.StoreException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import shaded.schism.com.google.protobuf.ByteString;
import shaded.schism.io.etcd.jetcd.api.Event;
import shaded.schism.io.etcd.jetcd.api.KeyValue;
import shaded.schism.io.etcd.jetcd.api.ResponseHeader;
import shaded.schism.io.etcd.jetcd.api.WatchResponse;

/** Checks which watches get a response, given the reorderings of etcd-early-progress. */
class SteppedEtcdStoreTest {
    private final ScriptedMember member = new ScriptedMember();
    private final Watches stream = new SteppedEtcdStore(member, false, Set.of()).watches(new Node("n1"));

    /** The ID of a watch for each notification that was withheld from it. */
    private final List<Long> withheld = new ArrayList<>();

    @Test
    void withholdsANotificationFromAWatchThatWasCreatedAfterTheRequest() throws IOException {
        List<Long> older = watch(1);
        member.confirm(1);
        stream.requestProgress();
        List<Long> newer = watch(2);

        member.confirm(2);
        member.notifyProgress(5);

        assertThat(older).containsExactly(5L);
        assertThat(newer).isEmpty();
        assertThat(withheld).containsExactly(2L);
    }

    @Test
    void withholdsTheResponseToAnEarlierRequestFromAMemberThatReadsItsStreamLate() throws IOException {
        stream.requestProgress();
        List<Long> revisions = watch(1);
        stream.requestProgress();

        member.confirm(1);
        member.notifyProgress(5);
        stream.requestProgress();
        member.notifyProgress(6);

        assertThat(revisions).containsExactly(6L);
        assertThat(withheld).containsExactly(1L);
    }

    @Test
    void deliversAnEarlyNotificationAfterANewRequest() throws IOException {
        List<Long> older = watch(1);
        member.confirm(1);
        stream.requestProgress();
        List<Long> newer = watch(2);
        member.confirm(2);
        member.notifyProgress(5);

        stream.requestProgress();
        member.notifyProgress(6);

        assertThat(older).containsExactly(5L, 6L);
        assertThat(newer).as("the checker sees progress without the backlog").containsExactly(6L);
    }

    @Test
    void withholdsANotificationFromAWatchOnlyUntilItIsConfirmed() throws IOException {
        List<Long> older = watch(1);
        member.confirm(1);
        List<Long> newer = watch(2);
        stream.requestProgress();
        stream.requestProgress();

        member.notifyProgress(5);
        member.confirm(2);
        member.notifyProgress(6);

        assertThat(older).containsExactly(5L, 6L);
        assertThat(newer).containsExactly(6L);
        assertThat(withheld).containsExactly(2L);
    }

    @Test
    void discardsTheEventsThatPrecedeTheConfirmationOfTheirWatch() throws IOException {
        List<Long> revisions = watch(1);

        member.deliver(1, 2);
        member.confirm(1);
        member.deliver(1, 3);

        assertThat(revisions).containsExactly(3L);
    }

    /** Creates a watch from a past revision, and returns a list that collects the revisions of its responses. */
    private List<Long> watch(long id) throws IOException {
        List<Long> revisions = new ArrayList<>();
        stream.create(id, new Changes(2, false), new Listener() {
            @Override
            public void received(StoreResponse response) {
                revisions.add(response.revision());
            }

            @Override
            public void failed(StoreException error) {
                throw error;
            }

            @Override
            public void progressWithheld() {
                withheld.add(id);
            }
        });
        return revisions;
    }

    /** Ignores requests, and sends the responses of a test on the latest call. */
    private static final class ScriptedMember implements Transport {
        private final List<Receiver> calls = new ArrayList<>();

        @Override
        public Sender call(Node node, String method, Receiver receiver) {
            calls.add(receiver);
            return new Sender() {
                @Override
                public void send(byte[] message, boolean last) {}

                @Override
                public void cancel() {}
            };
        }

        void confirm(long id) throws IOException {
            send(WatchResponse.newBuilder().setWatchId(id).setCreated(true));
        }

        void deliver(long id, long revision) throws IOException {
            send(WatchResponse.newBuilder()
                    .setWatchId(id)
                    .setHeader(ResponseHeader.newBuilder().setRevision(revision))
                    .addEvents(Event.newBuilder()
                            .setKv(KeyValue.newBuilder()
                                    .setKey(ByteString.copyFromUtf8("k00"))
                                    .setModRevision(revision))));
        }

        void notifyProgress(long revision) throws IOException {
            send(WatchResponse.newBuilder()
                    .setWatchId(StoreRpcs.ALL_WATCHES)
                    .setHeader(ResponseHeader.newBuilder().setRevision(revision)));
        }

        private void send(WatchResponse.Builder response) throws IOException {
            calls.get(calls.size() - 1).received(response.build().toByteArray());
        }
    }
}
