package io.schism.checkers.store;

import io.schism.base.spi.json.Fields;
import io.schism.base.spi.text.Formats;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Formats store operations in the notation of the checker's messages: {@code get k → revision 20: k=v (mod_revision=13,
 * version=2)}. Thread-safe.
 */
public final class StoreText {
    private static final int MAX_ENTRIES = 8;

    private StoreText() {}

    /**
     * Formats a request and its response.
     *
     * @param request the value of the invocation
     * @param response the value of the {@code ok} completion, or null if there is none
     * @return the text, or empty if the values are not a well-formed store request and response
     */
    public static Optional<String> of(String f, @Nullable Object request, @Nullable Object response) {
        try {
            StoreRequest parsed = StoreRequest.of(f, request);
            // Other workloads use the same function names, but their values do not round-trip through StoreRequest.
            if (!parsed.json().equals(request)) {
                return Optional.empty();
            }
            if (response == null) {
                return Optional.of(request(parsed));
            }
            StoreResponse result = StoreResponse.of(parsed, response);
            // In evidence, a long watch response is truncated, and "omitted" is the number of events left out.
            long omitted = Fields.of(response).number("omitted", 0);
            Fields.Builder fields = StoreJson.write(result).putUnlessDefault(0L, "omitted", omitted);
            if (!fields.build().equals(response)) {
                return Optional.empty();
            }
            String revision = result.revision() == 0
                    ? "ok"
                    : (result instanceof StoreResponse.WatchResponse ? "up to revision " : "revision ")
                            + result.revision();
            String body = body(result);
            if (omitted > 0) {
                boolean none = result instanceof StoreResponse.WatchResponse watchResponse
                        && watchResponse.changes().isEmpty();
                body = (none ? "" : body + ", ") + Formats.count(omitted, none ? "event" : "other event")
                        + " not shown";
            }
            return Optional.of(request(parsed) + " → " + revision + (body.isEmpty() ? "" : ": " + body));
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    private static String request(StoreRequest request) {
        List<String> options = new ArrayList<>();
        if (request instanceof StoreRequest.Put put) {
            if (put.lease() != 0) {
                options.add("lease=" + put.lease());
            }
            if (put.keep() == Keep.LEASE) {
                options.add("ignore_lease");
            }
        } else if (request instanceof StoreRequest.Get get) {
            if (get.serializable()) {
                options.add("serializable");
            }
            if (get.limit() != 0) {
                options.add("limit=" + get.limit());
            }
            if (get.filter() != null) {
                options.add(get.filter().toString());
            }
            Order order = get.order();
            if (order != null) {
                options.add("sort by " + order.column().fieldName() + (order.descending() ? " descending" : ""));
            }
            if (get.part() != StoreRequest.Part.ENTRIES) {
                options.add(get.part() == StoreRequest.Part.KEYS ? "keys_only" : "count_only");
            }
            if (get.streamed()) {
                options.add("streamed");
            }
        }
        return request + (options.isEmpty() ? "" : " (" + String.join(", ", options) + ")");
    }

    private static String body(StoreResponse result) {
        return switch (result.type()) {
            case PUT -> {
                StoreResponse.PutResult written = (StoreResponse.PutResult) result;
                yield written.previous() == null ? "" : "prev_kv " + written.previous();
            }
            case GET -> {
                StoreResponse.GetResult found = (StoreResponse.GetResult) result;
                String count = "count=" + found.count() + (found.more() ? ", more=true" : "");
                if (found.entries().isEmpty()) {
                    yield count;
                }
                boolean complete = found.count() == found.entries().size() && !found.more();
                yield list(found.entries(), Entry::toString) + (complete ? "" : ", " + count);
            }
            case DELETE -> {
                StoreResponse.DeleteResult deleted = (StoreResponse.DeleteResult) result;
                yield "deleted " + Formats.count(deleted.count(), "key") + previous(deleted.previous());
            }
            case TXN -> {
                StoreResponse.TxnResult txn = (StoreResponse.TxnResult) result;
                yield txn.responses().stream()
                        .map(StoreText::body)
                        .map(step -> step.isEmpty() ? "ok" : step)
                        .collect(Collectors.joining("; ", "succeeded=" + txn.succeeded() + " {", "}"));
            }
            case LEASE -> {
                StoreResponse.LeaseResponse leased = (StoreResponse.LeaseResponse) result;
                yield "lease " + leased.lease() + " (TTL=" + leased.seconds() + " s)";
            }
            case LEASE_LIST -> {
                StoreResponse.LeaseList listed = (StoreResponse.LeaseList) result;
                yield Formats.count(listed.leases().size(), "lease")
                        + (listed.keys() == null ? "" : ", keys {" + list(listed.keys(), String::valueOf) + "}");
            }
            case ACQUIRE -> {
                StoreResponse.AcquireResponse acquired = (StoreResponse.AcquireResponse) result;
                yield acquired.key() + (acquired.created() == 0 ? "" : " (create_revision=" + acquired.created() + ")");
            }
            case WATCH -> {
                StoreResponse.WatchResponse events = (StoreResponse.WatchResponse) result;
                yield events.changes().isEmpty()
                        ? "no event"
                        : list(events.changes(), event -> event.event() + " (mod_revision=" + event.modRevision() + ")")
                                + previous(events.previous());
            }
            case EMPTY -> "";
        };
    }

    private static String previous(List<Entry> entries) {
        return entries.isEmpty() ? "" : ", prev_kv " + list(entries, Entry::toString);
    }

    private static <T> String list(List<T> entries, Function<T, String> format) {
        return entries.stream().limit(MAX_ENTRIES).map(format).collect(Collectors.joining(", "))
                + (entries.size() > MAX_ENTRIES ? " and " + (entries.size() - MAX_ENTRIES) + " more" : "");
    }
}
