package io.schism.lockstep.spi.engine.cluster;

import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Delete;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.lockstep.spi.schedule.RequestText;
import io.schism.workloads.client.StoreException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Tells which errors a correct store may return. */
final class StoreErrors {
    private StoreErrors() {}

    /** Returns whether a request has overlapping writes, which a store may reject even in different branches. */
    static boolean mayWriteTwice(StoreRequest request) {
        List<String> puts = new ArrayList<>();
        List<KeyRange> deletes = new ArrayList<>();
        RequestText.parts(request).forEach(part -> {
            if (part instanceof Put put) {
                puts.add(put.key());
            } else if (part instanceof Delete delete) {
                deletes.add(delete.keys());
            }
        });
        return puts.stream()
                .anyMatch(key -> Collections.frequency(puts, key) > 1
                        || deletes.stream().anyMatch(range -> range.contains(key)));
    }

    static boolean isUnexplained(StoreRequest request, StoreException error) {
        return switch (error.kind()) {
            case OTHER, INVALID_REQUEST, REFUSED -> true;
            // A store may decline to sort or filter a stream.
            case UNSUPPORTED ->
                !(request instanceof Get get && get.streamed() && (get.order() != null || get.filter() != null));
            default -> false;
        };
    }
}
