package io.schism.lockstep.spi.engine.cluster;

import io.schism.checkers.store.Entry;
import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Part;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreResponse;
import io.schism.checkers.store.StoreResponse.GetResult;
import io.schism.lockstep.LockStep.Request;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;

/** Keeps the list of {@code write} and {@code read} in a store, with one key for each element. */
final class ListKeys {
    static final KeyRange LIST = KeyRange.prefix("element/");

    private static final Pattern ELEMENT = Pattern.compile("\\d{1,18}");

    private ListKeys() {}

    /** Returns the store request for an append or a read. */
    static StoreRequest translate(Request request) {
        return request instanceof Request.Append append
                ? new Put(LIST.first() + append.element(), LIST.first() + append.element())
                : new Get(LIST, 0, 0, null, Part.ENTRIES, ((Request.Read) request).local());
    }

    static List<Long> elements(StoreResponse response) {
        return response instanceof GetResult found
                ? found.entries().stream()
                        .filter(entry -> LIST.contains(entry.key()))
                        .sorted(Comparator.comparingLong(Entry::modRevision))
                        .map(entry -> elementOf(entry.key()))
                        .toList()
                : List.of();
    }

    /** Returns the element that a key in the list's range stands for, or -1, which no client appends. */
    static long elementOf(String key) {
        String number = key.substring(LIST.first().length());
        return ELEMENT.matcher(number).matches() ? Long.parseLong(number) : -1;
    }
}
