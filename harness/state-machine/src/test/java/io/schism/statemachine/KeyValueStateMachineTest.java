package io.schism.statemachine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.schism.checkers.store.Entry;
import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest.Delete;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Grant;
import io.schism.checkers.store.StoreRequest.Part;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.checkers.store.StoreResponse.GetResult;
import io.schism.statemachine.spi.StateMachineClient;
import io.schism.workloads.client.KeyValue;
import io.schism.workloads.client.RevisionedStore;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import io.schism.workloads.client.WatchableStore;
import io.schism.workloads.spi.client.Replica;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class KeyValueStateMachineTest {
    private final AtomicLong log = new AtomicLong();
    private final List<Route> routes = new ArrayList<>();

    private Session session(KeyValueStateMachine machine) {
        return new StateMachineClient("n1", request -> {
            routes.add(Route.of(request));
            return Route.of(request) == Route.WRITE ? machine.apply(log.addAndGet(2), request) : machine.read(request);
        });
    }

    private static KeyValueStateMachine copy(KeyValueStateMachine machine) throws IOException {
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        machine.save(snapshot);
        KeyValueStateMachine copy = new KeyValueStateMachine();
        copy.load(new ByteArrayInputStream(snapshot.toByteArray()));
        return copy;
    }

    private static List<Entry> changes(Session session, long from) {
        return session.require(WatchableStore.class)
                .watch(from)
                .next(Duration.ZERO)
                .orElseThrow()
                .changes();
    }

    @Test
    void routesEachRequestAndUsesTheLogIndexAsRevision() {
        Session session = session(new KeyValueStateMachine());
        RevisionedStore store = session.require(RevisionedStore.class);
        String value = "ü € 𝄞 \n" + "x".repeat(100_000);

        store.execute(new Put("k", value));
        GetResult read = (GetResult) store.execute(new Get("k"));
        store.execute(new Get(KeyRange.one("k"), 0, 0, null, Part.ENTRIES, true));

        assertThat(read.entries()).containsExactly(new Entry("k", 2, value, 1, 2, 0));
        assertThat(changes(session, 1)).isEqualTo(read.entries());
        assertThat(routes).containsExactly(Route.WRITE, Route.READ, Route.LOCAL, Route.LOCAL);
        assertThat(StateMachineClient.CAPABILITIES)
                .allMatch(type -> session.capability(type).isPresent());
    }

    @Test
    void deliversChangesAndDigestsAfterLoadingSnapshot() throws IOException {
        KeyValueStateMachine machine = new KeyValueStateMachine();
        Session original = session(machine);
        RevisionedStore store = original.require(RevisionedStore.class);
        store.execute(Txn.of(new Put("a", "1"), new Put("b", "2")));
        store.execute(new Delete("a"));

        Session restored = session(copy(machine));

        assertThat(changes(restored, 1)).hasSize(3).isEqualTo(changes(original, 1));
        Replica replica = restored.require(Replica.class);
        assertThat(replica.status().revision()).isEqualTo(4);
        assertThat(replica.digest(4))
                .isPresent()
                .isEqualTo(original.require(Replica.class).digest(4));
        assertThat(replica.digest(5)).isEmpty();
    }

    @Test
    void neverKeepsPartOfARevisionInSnapshot() throws IOException {
        KeyValueStateMachine machine = new KeyValueStateMachine(100); // room for two changes
        RevisionedStore store = session(machine).require(RevisionedStore.class);
        store.execute(Txn.of(new Put("a", "1"), new Put("b", "2")));
        store.execute(new Put("c", "3"));

        Session restored = session(copy(machine));

        assertThat(catchThrowableOfType(StoreException.class, () -> changes(restored, 2))
                        .kind())
                .isEqualTo(Kind.COMPACTED);
        assertThat(changes(restored, 3)).extracting(Entry::key).containsExactly("c");
    }

    @Test
    void respondsInsteadOfThrowingWhenLoggedReadIsCompacted() throws IOException {
        KeyValueStateMachine machine = new KeyValueStateMachine(0);
        session(machine).require(KeyValue.class).put("k", "a");
        session(machine).require(KeyValue.class).put("k", "b");
        KeyValueStateMachine restored = copy(machine);
        RevisionedStore logged =
                new StateMachineClient("n1", request -> restored.apply(9, request)).require(RevisionedStore.class);

        StoreException failure = catchThrowableOfType(
                StoreException.class,
                () -> logged.execute(new Get(KeyRange.one("k"), 2, 0, null, Part.ENTRIES, false)));

        assertThat(failure.kind()).isEqualTo(Kind.COMPACTED);
    }

    @Test
    void explainsMisuse() {
        KeyValueStateMachine machine = new KeyValueStateMachine();

        assertThatThrownBy(() -> machine.apply(0, KeyValueStateMachine.noOp())).hasMessageContaining("counts from 0");
        assertThatThrownBy(() -> machine.apply(1, new byte[0]))
                .hasMessageContaining("skip the library's own log entries");
        assertThatThrownBy(() -> machine.load(new ByteArrayInputStream(new byte[9])))
                .isInstanceOf(IOException.class);
        assertThatThrownBy(() -> new StateMachineClient("n1", request -> request)
                        .require(KeyValue.class)
                        .put("k", "v"))
                .isInstanceOfSatisfying(
                        StoreException.class, e -> assertThat(e.definite()).isFalse())
                .hasMessageContaining("not a response");
    }

    @Test
    void keepsUnsupportedRequestsOutOfTheLog() {
        RevisionedStore store = session(new KeyValueStateMachine()).require(RevisionedStore.class);

        assertThatThrownBy(() -> store.execute(new Grant(2))).isInstanceOf(StoreException.class);
        assertThat(routes).isEmpty();
    }
}
