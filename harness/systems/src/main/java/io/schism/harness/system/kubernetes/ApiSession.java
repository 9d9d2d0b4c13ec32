package io.schism.harness.system.kubernetes;

import io.schism.harness.system.kubernetes.ApiCalls.Answer;
import io.schism.workloads.client.GuardedObjects;
import io.schism.workloads.client.KeyValue.Versioned;
import io.schism.workloads.client.Pages;
import io.schism.workloads.client.Ranges;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StreamedRanges;
import io.schism.workloads.client.Watches;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Writes, lists and watches objects through one API server. Not thread-safe. */
final class ApiSession implements GuardedObjects, Pages, StreamedRanges, Watches {
    private static final int CONFLICT = 409;
    private static final int NOT_FOUND = 404;

    private final ApiCalls calls;
    /** The server's {@code continue} token for the most recent list; empty after the last page. */
    private String rest = "";

    ApiSession(ApiCalls calls) {
        this.calls = calls;
    }

    @Override
    public Attempt create(String key, String value, long lease) {
        if (lease != 0) {
            throw new IllegalArgumentException("API servers do not support leases on objects");
        }
        Answer answer = calls.call("POST", ApiObject.PATH, ApiObject.written(key, value, 0));
        return answer.status() == CONFLICT
                ? Attempt.refused(Optional.empty())
                : Attempt.done(ApiObject.revision(answer.object()));
    }

    @Override
    public Attempt update(String key, String value, long expected) {
        return guarded(key, calls.call("PUT", path(key), ApiObject.written(key, value, expected)));
    }

    @Override
    public Attempt delete(String key, long expected) {
        return guarded(key, calls.call("DELETE", path(key), ApiObject.deletion(expected)));
    }

    private Attempt guarded(String key, Answer answer) {
        return switch (answer.status()) {
            case CONFLICT -> Attempt.refused(StoreException.harmless(() -> read(key)));
            case NOT_FOUND -> Attempt.refused(Optional.empty());
            default -> Attempt.done(ApiObject.revision(answer.object()));
        };
    }

    private Optional<Versioned> read(String key) {
        Answer answer = calls.call("GET", path(key), "");
        return answer.status() == NOT_FOUND ? Optional.empty() : Optional.of(ApiObject.versioned(answer.object()));
    }

    private static String path(String key) {
        return ApiObject.PATH + "/" + ApiObject.name(key);
    }

    @Override
    public long newest(String prefix) {
        return ApiObject.revision(
                calls.call("GET", ApiObject.PATH + "?limit=1", "").object());
    }

    /** Ignores {@code revision}: the {@code continue} token pins later pages to the revision of the first. */
    @Override
    public Page page(String prefix, String after, int limit, long revision) {
        String further = after.isEmpty() ? "" : "&continue=" + URLEncoder.encode(rest, StandardCharsets.UTF_8);
        Map<String, @Nullable Object> list = calls.call("GET", ApiObject.PATH + "?limit=" + limit + further, "")
                .object();
        List<Ranges.Entry> entries = new ArrayList<>();
        if (list.get("items") instanceof List<?> items) {
            for (Object item : items) {
                Map<?, ?> object = (Map<?, ?>) item;
                entries.add(new Ranges.Entry(ApiObject.key(object), 0, ApiObject.versioned(object)));
            }
        }
        rest = ApiObject.metadata(list).get("continue") instanceof String token ? token : "";
        return new Page(new Ranges.View(ApiObject.revision(list), entries), !rest.isEmpty());
    }

    @Override
    public Ranges.View stream(String prefix) {
        return ApiWatch.list(calls);
    }

    @Override
    public Watch watch(String prefix, long fromRevision, boolean withPrevious) {
        return new ApiWatch(calls, fromRevision - 1);
    }
}
