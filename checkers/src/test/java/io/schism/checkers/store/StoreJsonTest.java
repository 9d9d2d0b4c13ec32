package io.schism.checkers.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.OperationKind;
import io.schism.checkers.store.StoreRequest.Acquire;
import io.schism.checkers.store.StoreRequest.Append;
import io.schism.checkers.store.StoreRequest.Changes;
import io.schism.checkers.store.StoreRequest.Compact;
import io.schism.checkers.store.StoreRequest.Delete;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Grant;
import io.schism.checkers.store.StoreRequest.KeepAlive;
import io.schism.checkers.store.StoreRequest.Leader;
import io.schism.checkers.store.StoreRequest.Part;
import io.schism.checkers.store.StoreRequest.Proclaim;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Release;
import io.schism.checkers.store.StoreRequest.Revoke;
import io.schism.checkers.store.StoreRequest.Txn;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class StoreJsonTest {
    @ParameterizedTest
    @EnumSource(StoreRequest.Type.class)
    void parsesWhatItWrites(StoreRequest.Type type) {
        KeyRange keys = KeyRange.prefix("k");
        StoreRequest request = switch (type) {
            case PUT -> new Put("k", "", 7, true, Keep.VALUE);
            case APPEND -> new Append("k", "1");
            case GET ->
                new Get(
                        keys,
                        3,
                        2,
                        new Order(Column.VERSION, true),
                        Part.KEYS,
                        true,
                        new RevisionFilter(1, 2, 3, 4),
                        true);
            case DELETE -> new Delete(keys, true);
            case TXN -> new Txn(List.of(Comparison.absent("k")), List.of(new Put("k", "v")), List.of(new Get("k")));
            case GRANT -> new Grant(2, 7);
            case LIST_LEASES -> new StoreRequest.ListLeases(7);
            case KEEP_ALIVE -> new KeepAlive(7);
            case REVOKE -> new Revoke(7);
            case COMPACT -> new Compact(3, true);
            case LOCK -> new Acquire(false, "l", 7, "");
            case CAMPAIGN -> new Acquire(true, "e", 7, "v");
            case UNLOCK -> new Release(false, "l", "l/7", 0, 7);
            case RESIGN -> new Release(true, "e", "e/7", 3, 7);
            case LEADER -> new Leader("e", true);
            case PROCLAIM -> new Proclaim("e", "e/7", 3, 7, "v");
            case CHANGES -> new Changes(2, true, 9, 1, new WatchOptions(keys, true, 5, EventFilter.PUTS, true, 800));
        };

        assertThat(request.type()).isEqualTo(type);
        assertThat(StoreRequest.of(request.f(), request.json())).isEqualTo(request);
        if (type.effect == StoreRequest.Type.Effect.NONE) {
            Operation invocation =
                    new Operation(0, 0, 0, Operation.Type.INVOKE, request.f(), null, request.json(), null);
            assertThat(OperationKind.of(invocation))
                    .as("list it in OperationKind")
                    .isNotEqualTo(OperationKind.WRITE);
        }
    }
}
