package io.schism.results.internal.text;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import io.schism.results.spi.run.RecordedCall;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OperationTextTest {
    @ParameterizedTest
    @CsvSource({"get, key", "txn, if"})
    void showsTheRequestOfAStoreCallBesideItsResponse(String f, String field) {
        History history = History.of(List.of(
                new Operation(0, 0, 0, Type.INVOKE, f, null, Map.of(field, "a"), null),
                new Operation(1, 1, 0, Type.OK, f, null, Map.of("at", 2L), null)));

        assertThat(RecordedCall.of(history).get(0).describeWithoutKey()).isEqualTo(f + " {" + field + ": a} → {at: 2}");
    }

    @Test
    void formatsStoreOperationsWithEtcdFieldNames() {
        List<Object> entry = List.of("k", 13L, "v", 2L, 3L);

        assertThat(text("get", Map.of("key", "k"), Map.of("at", 20L, "count", 1L, "entries", List.of(entry))))
                .isEqualTo("get k → revision 20: k=v (mod_revision=13, version=2)");
        assertThat(text("changes", Map.of("from", 5L), Map.of("at", 14L, "changes", List.of(entry, List.of("k", 14L)))))
                .isEqualTo("watch all keys from revision 5 → up to revision 14:"
                        + " PUT k=v (mod_revision=13), DELETE k (mod_revision=14)");
        assertThat(text("changes", Map.of("from", 5L), Map.of("at", 14L, "changes", List.of(entry), "omitted", 2L)))
                .endsWith("PUT k=v (mod_revision=13), 2 other events not shown");
        assertThat(text("changes", Map.of("from", 5L), Map.of("at", 14L, "omitted", 2L)))
                .endsWith("up to revision 14: 2 events not shown");
        assertThat(text("grant", Map.of("seconds", 2L), Map.of("at", 4L, "lease", 7L, "seconds", 2L)))
                .isEqualTo("grant (TTL=2 s) → revision 4: lease 7 (TTL=2 s)");
    }

    @Test
    void keepsFieldsThatAStoreDoesNotHave() {
        assertThat(text("renew", Map.of("lease", 7L), Map.of("ttl", 3L))).isEqualTo("renew {lease: 7} → {ttl: 3}");
        assertThat(text("revoke", Map.of("lease", 7L), Map.of("ttl", 3L))).isEqualTo("revoke {lease: 7} → {ttl: 3}");
    }

    @Test
    void showsAStateMachinesRequestByItsDescriptionOrElseItsPayload() {
        assertThat(text("write", Map.of("name", "open", "description", "", "payload", "open bob"), "ok"))
                .startsWith("open(open bob)");
        assertThat(text("write", Map.of("name", "open", "description", "bob", "payload", "%01"), "ok"))
                .startsWith("open(bob)");
    }

    private static String text(String f, Object request, Object response) {
        History history = History.of(List.of(
                new Operation(0, 0, 0, Type.INVOKE, f, null, request, null),
                new Operation(1, 1, 0, Type.OK, f, null, response, null)));
        return RecordedCall.of(history).get(0).describeWithoutKey();
    }
}
