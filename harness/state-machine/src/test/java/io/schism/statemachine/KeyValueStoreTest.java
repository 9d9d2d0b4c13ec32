package io.schism.statemachine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.checkers.store.Column;
import io.schism.checkers.store.Comparison;
import io.schism.checkers.store.Comparison.Operator;
import io.schism.checkers.store.Entry;
import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Append;
import io.schism.checkers.store.StoreRequest.Delete;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.checkers.store.StoreResponse;
import io.schism.checkers.store.StoreResponse.TxnResult;
import io.schism.workloads.client.StoreException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyValueStoreTest {
    private final KeyValueStore store = new KeyValueStore();

    private static final KeyRange ALL = new KeyRange("", "z");

    private static StoreResponse apply(KeyValueStore store, long index, StoreRequest request) {
        return store.apply(index, WireFormat.request(Route.WRITE, request.f(), request.json()), request);
    }

    private static Put put(String key, String value) {
        return new Put(key, value);
    }

    private static Delete delete(String key) {
        return new Delete(KeyRange.one(key), false);
    }

    private void put(long index, String key, String value) {
        apply(store, index, put(key, value));
    }

    @Test
    void countsVersionsFromCreationAndRevisionsByLogIndex() {
        put(3, "k", "a");
        put(5, "k", "b");
        apply(store, 6, delete("k"));
        put(9, "k", "c");

        assertThat(store.range(ALL)).containsExactly(new Entry("k", 9, "c", 1, 9, 0));
        assertThat(store.lastAppliedIndex()).isEqualTo(9);
    }

    @ParameterizedTest
    @CsvSource({"EQUAL,2,true", "NOT_EQUAL,2,false", "GREATER,1,true", "LESS,2,false", "LESS,3,true"})
    void comparesNumbers(Operator sign, long operand, boolean expected) {
        put(1, "k", "a");
        put(2, "k", "b");

        StoreResponse response = apply(store, 3, check(new Comparison("k", Column.VERSION, sign, operand)));

        assertThat(((TxnResult) response).succeeded()).isEqualTo(expected);
    }

    private static Txn check(Comparison comparison) {
        return new Txn(List.of(comparison), List.of(), List.of());
    }

    @Test
    void missingKeyFailsValueComparisonsAndHasVersionZero() {
        for (Operator sign : Operator.values()) {
            TxnResult result = (TxnResult) store.read(check(new Comparison("k", Column.VALUE, sign, "")));
            assertThat(result.succeeded()).isFalse();
        }
        TxnResult result = (TxnResult) store.read(check(new Comparison("k", Column.VERSION, Operator.EQUAL, 0L)));
        assertThat(result.succeeded()).isTrue();
    }

    @Test
    void rejectsWriteOnReadPath() {
        assertThatThrownBy(() -> store.read(put("k", "v"))).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void continuesDigestChainAfterLoadingSnapshot() throws IOException {
        put(1, "a", "1");
        put(2, "b", "2");
        apply(store, 4, delete("a"));
        KeyValueStore copy = new KeyValueStore();
        put(1, "to be", "replaced");
        KeyValueStore original = new KeyValueStore();
        apply(original, 1, put("a", "1"));
        apply(original, 2, put("b", "2"));
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        original.save(new DataOutputStream(bytes), 0);
        copy.load(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray())));
        assertThat(copy.digestAt(2)).isEqualTo(original.digestAt(2));

        apply(original, 5, put("b", "3"));
        apply(copy, 5, put("b", "3"));

        assertThat(copy.digestAt(5)).isPresent().isEqualTo(original.digestAt(5));
        assertThat(copy.digestAt(1)).isEmpty();
        assertThat(copy.range(ALL)).isEqualTo(original.range(ALL));
    }

    @Test
    void keepsDigestsDifferentAfterDivergedStatesConverge() {
        KeyValueStore other = new KeyValueStore();
        put(1, "k", "a");
        apply(other, 1, put("k", "b"));
        put(2, "k", "c");
        apply(other, 2, put("k", "c"));

        assertThat(store.range(ALL)).isEqualTo(other.range(ALL));
        assertThat(store.digestAt(2)).isNotEqualTo(other.digestAt(2));
    }

    @Test
    void includesLogIndexInDigest() {
        KeyValueStore other = new KeyValueStore();
        put(1, "k", "a");
        apply(other, 2, put("k", "a"));

        assertThat(store.digestAt(2)).isNotEqualTo(other.digestAt(2));
    }

    @Test
    void servesOnlyLatestRevisionAfterLoadingSnapshot() throws IOException {
        put(1, "a", "1");
        put(2, "b", "2");
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        store.save(new DataOutputStream(bytes), 0);
        KeyValueStore copy = new KeyValueStore();
        copy.load(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray())));
        KeyRange all = new KeyRange("a", "z");

        assertThat(copy.rangeAt(all, 2)).contains(store.range(all));

        apply(copy, 3, put("b", "3"));
        assertThat(copy.rangeAt(all, 3)).contains(copy.range(all));
        assertThat(copy.rangeAt(all, 2)).isEmpty();
    }

    @Test
    void compactsHistoryWhenValuesExceedMemoryLimit() {
        for (int index = 1; index <= 150; index++) {
            apply(store, index, new Append("list", "x".repeat(1_000)));
        }
        assertThat(store.changes(1)).isPresent();

        for (int index = 151; index <= 300; index++) {
            apply(store, index, new Append("list", "x".repeat(1_000)));
        }
        assertThat(store.changes(1)).isEmpty();
        assertThat(store.changes(300).orElseThrow().changes()).hasSize(1);
    }

    @Test
    void rejectsReadAtFutureRevision() {
        put(1, "a", "1");
        StoreRequest futureRead = new Get(KeyRange.one("a"), 2, 0, null, StoreRequest.Part.ENTRIES, false);

        assertThatThrownBy(() -> store.read(futureRead))
                .isInstanceOf(StoreException.class)
                .hasMessageContaining("the current revision is 1");
    }
}
