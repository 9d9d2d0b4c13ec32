package io.schism.workloads.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.store.Comparison;
import io.schism.checkers.store.Entry;
import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Delete;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.checkers.store.StoreResponse;
import io.schism.workloads.client.KeyValue.Versioned;
import io.schism.workloads.spi.RequestInterpreter;
import io.schism.workloads.spi.RequestInterpreter.Keyspace;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RevisionedKeyValueTest {
    private final MemoryStore memory = new MemoryStore();
    private final RevisionedKeyValue store = new RevisionedKeyValue(memory);

    @Test
    void allRequestFormsMatchTheModel() {
        Random random = new Random(7);
        TreeMap<String, String> model = new TreeMap<>();
        for (int i = 0; i < 5_000; i++) {
            String key = "k" + random.nextInt(12);
            String value = "v" + random.nextInt(3);
            String other = "v" + random.nextInt(3);
            switch (random.nextInt(6)) {
                case 0 -> {
                    assertThat(store.put(key, value)).isEqualTo(memory.revision);
                    model.put(key, value);
                }
                case 1 ->
                    assertThat(store.compareAndSet(key, value, other)).isEqualTo(model.replace(key, value, other));
                case 2 -> {
                    assertThat(store.run(Txn.of(new Delete(key))).succeeded()).isTrue();
                    model.remove(key);
                }
                case 3 -> {
                    List<Optional<Versioned>> read = store.get(List.of("k1", key, "k3"));
                    assertThat(read.stream().map(each -> each.map(Versioned::value)))
                            .containsExactly(value(model, "k1"), value(model, key), value(model, "k3"));
                }
                case 4 -> {
                    boolean exists = model.containsKey(key);
                    Txn transaction = new Txn(
                            List.of(Comparison.present(key)), List.of(new Put(key, value)), List.of(new Get(key)));
                    assertThat(store.run(transaction).succeeded()).isEqualTo(exists);
                    model.replace(key, value);
                }
                default -> assertThat(store.get(key).map(Versioned::value)).isEqualTo(value(model, key));
            }
        }
        assertThat(memory.requests).contains("get k1", "get [k1, k1\0)", "txn {get k1}", "delete k1", "put k1=v1");
    }

    private static Optional<String> value(TreeMap<String, String> model, String key) {
        return Optional.ofNullable(model.get(key));
    }

    /** A map-backed store that records the requests it receives. */
    private static final class MemoryStore implements RevisionedStore, Keyspace {
        private final TreeMap<String, Entry> entries = new TreeMap<>();
        private final Set<String> requests = new HashSet<>();
        private long revision;

        @Override
        public StoreResponse execute(StoreRequest request) {
            requests.add(request.toString());
            return RequestInterpreter.run(request, this, request.readOnly() ? revision : ++revision);
        }

        @Override
        public List<Entry> range(KeyRange keys) {
            return entries.values().stream()
                    .filter(entry -> keys.contains(entry.key()))
                    .toList();
        }

        @Override
        public Optional<List<Entry>> rangeAt(KeyRange keys, long at) {
            return Optional.empty();
        }

        @Override
        public void change(Entry change) {
            if (change.deleted()) {
                entries.remove(change.key());
            } else {
                entries.put(change.key(), change);
            }
        }
    }
}
