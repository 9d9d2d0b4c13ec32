package io.schism.checkers.store;

import io.schism.base.spi.json.Fields;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.store.StoreRequest.Acquire;
import io.schism.checkers.store.StoreRequest.Append;
import io.schism.checkers.store.StoreRequest.Changes;
import io.schism.checkers.store.StoreRequest.Compact;
import io.schism.checkers.store.StoreRequest.Delete;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Grant;
import io.schism.checkers.store.StoreRequest.KeepAlive;
import io.schism.checkers.store.StoreRequest.Leader;
import io.schism.checkers.store.StoreRequest.ListLeases;
import io.schism.checkers.store.StoreRequest.Part;
import io.schism.checkers.store.StoreRequest.Proclaim;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Release;
import io.schism.checkers.store.StoreRequest.Revoke;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.checkers.store.StoreResponse.AcquireResponse;
import io.schism.checkers.store.StoreResponse.DeleteResult;
import io.schism.checkers.store.StoreResponse.EmptyResponse;
import io.schism.checkers.store.StoreResponse.GetResult;
import io.schism.checkers.store.StoreResponse.LeaseList;
import io.schism.checkers.store.StoreResponse.LeaseResponse;
import io.schism.checkers.store.StoreResponse.PutResult;
import io.schism.checkers.store.StoreResponse.TxnResult;
import io.schism.checkers.store.StoreResponse.WatchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The representation of requests and responses in a history. Fields that have their default value are omitted. Parsing
 * throws {@link IllegalArgumentException} if a value is malformed.
 */
final class StoreJson {
    private static final Map<String, StoreRequest.Type> TYPES =
            Stream.of(StoreRequest.Type.values()).collect(Collectors.toMap(type -> type.f, type -> type));

    private StoreJson() {}

    // ---- requests

    static StoreRequest request(String f, Fields fields) {
        StoreRequest.Type type = TYPES.get(f);
        if (type == null) {
            throw new IllegalArgumentException("'" + f + "' is not a store request");
        }
        return switch (type) {
            case PUT ->
                new Put(
                        fields.text("key"),
                        fields.text("value"),
                        fields.number("lease", 0),
                        fields.flag("previous"),
                        fields.choice("keep", Keep.NOTHING));
            case APPEND -> new Append(fields.text("key"), fields.text("element"));
            case GET ->
                new Get(
                        keys(fields),
                        fields.number("at", 0),
                        fields.number("limit", 0),
                        fields.get("order") == null ? null : Order.of(fields.text("order")),
                        fields.choice("only", Part.ENTRIES),
                        fields.flag("serializable"),
                        fields.get("filter") == null ? null : RevisionFilter.of(fields.get("filter")),
                        fields.flag("streamed"));
            case DELETE -> new Delete(keys(fields), fields.flag("previous"));
            case TXN ->
                new Txn(
                        map(fields.list("if"), Comparison::of),
                        map(fields.list("then"), StoreJson::step),
                        map(fields.list("else"), StoreJson::step));
            case GRANT -> new Grant(fields.number("seconds"), fields.number("lease", 0));
            case KEEP_ALIVE -> new KeepAlive(fields.number("lease"));
            case REVOKE -> new Revoke(fields.number("lease"));
            case LIST_LEASES -> new ListLeases(fields.number("lease"));
            case COMPACT -> new Compact(fields.number("at"), fields.flag("physical"));
            case LOCK, CAMPAIGN ->
                new Acquire(
                        type == StoreRequest.Type.CAMPAIGN,
                        fields.text("name"),
                        fields.number("lease"),
                        fields.text("value", ""));
            case UNLOCK, RESIGN ->
                new Release(
                        type == StoreRequest.Type.RESIGN,
                        fields.text("name"),
                        fields.text("key"),
                        fields.number("created", 0),
                        fields.number("lease"));
            case LEADER -> new Leader(fields.text("name"), fields.flag("observed"));
            case PROCLAIM ->
                new Proclaim(
                        fields.text("name"),
                        fields.text("key"),
                        fields.number("created"),
                        fields.number("lease"),
                        fields.text("value"));
            case CHANGES ->
                new Changes(
                        fields.number("from"),
                        fields.flag("reopen"),
                        fields.number("until", 0),
                        fields.number("node", 0),
                        fields.get("key") == null ? null : watchOptions(fields));
        };
    }

    private static KeyRange keys(Fields fields) {
        return new KeyRange(fields.text("key"), fields.get("to") == null ? null : fields.text("to"));
    }

    private static WatchOptions watchOptions(Fields fields) {
        return new WatchOptions(
                keys(fields),
                fields.flag("previous"),
                fields.number("idle", 0),
                fields.choice("only", EventFilter.ALL),
                fields.flag("leader"),
                fields.number("pause", 0),
                map(fields.list("script"), StreamStep::of));
    }

    private static StoreRequest step(Object json) {
        if (json instanceof List<?> step && step.size() == 2 && step.get(0) instanceof String f) {
            return request(f, Fields.of(step.get(1)));
        }
        throw new IllegalArgumentException(json + " is not a transaction step; expected a list such as [\"put\", {…}]");
    }

    static Fields.Builder write(StoreRequest request) {
        Fields.Builder json = new Fields.Builder();
        return switch (request.type()) {
            case PUT -> {
                Put put = (Put) request;
                yield json.put("key", put.key())
                        .put("value", put.value())
                        .putUnlessDefault(0L, "lease", put.lease())
                        .putUnlessDefault(false, "previous", put.previous())
                        .putUnlessDefault("nothing", "keep", put.keep().name().toLowerCase(Locale.ROOT));
            }
            case APPEND -> {
                Append append = (Append) request;
                yield json.put("key", append.key()).put("element", append.element());
            }
            case GET -> {
                Get get = (Get) request;
                yield putKeys(json, get.keys())
                        .putUnlessDefault(0L, "at", get.at())
                        .putUnlessDefault(0L, "limit", get.limit())
                        .putUnlessDefault("", "order", Objects.toString(get.order(), ""))
                        .putUnlessDefault("entries", "only", get.part().name().toLowerCase(Locale.ROOT))
                        .putUnlessDefault(false, "serializable", get.serializable())
                        .putUnlessDefault(false, "streamed", get.streamed())
                        .putUnlessDefault(
                                "",
                                "filter",
                                get.filter() == null ? null : get.filter().json());
            }
            case DELETE -> {
                Delete delete = (Delete) request;
                yield putKeys(json, delete.keys()).putUnlessDefault(false, "previous", delete.previous());
            }
            case TXN -> {
                Txn txn = (Txn) request;
                yield json.putUnlessDefault(List.of(), "if", map(txn.comparisons(), Comparison::json))
                        .putUnlessDefault(List.of(), "then", map(txn.then(), step -> List.of(step.f(), step.json())))
                        .putUnlessDefault(
                                List.of(), "else", map(txn.otherwise(), step -> List.of(step.f(), step.json())));
            }
            case GRANT -> {
                Grant grant = (Grant) request;
                yield json.put("seconds", grant.seconds()).putUnlessDefault(0L, "lease", grant.lease());
            }
            case LIST_LEASES -> json.put("lease", ((ListLeases) request).lease());
            case KEEP_ALIVE -> json.put("lease", ((KeepAlive) request).lease());
            case REVOKE -> json.put("lease", ((Revoke) request).lease());
            case COMPACT -> {
                Compact compact = (Compact) request;
                yield json.put("at", compact.at()).putUnlessDefault(false, "physical", compact.physical());
            }
            case LOCK, CAMPAIGN -> {
                Acquire acquire = (Acquire) request;
                yield json.put("name", acquire.name())
                        .put("lease", acquire.lease())
                        .putUnlessDefault("", "value", acquire.value());
            }
            case UNLOCK, RESIGN -> {
                Release release = (Release) request;
                yield json.put("name", release.name())
                        .put("key", release.key())
                        .putUnlessDefault(0L, "created", release.created())
                        .put("lease", release.lease());
            }
            case LEADER -> {
                Leader leader = (Leader) request;
                yield json.put("name", leader.name()).putUnlessDefault(false, "observed", leader.observed());
            }
            case PROCLAIM -> {
                Proclaim proclaim = (Proclaim) request;
                yield json.put("name", proclaim.name())
                        .put("key", proclaim.key())
                        .put("created", proclaim.created())
                        .put("lease", proclaim.lease())
                        .put("value", proclaim.value());
            }
            case CHANGES -> {
                Changes poll = (Changes) request;
                yield (poll.watched() == null ? json : putOptions(json, poll.watched()))
                        .put("from", poll.from())
                        .putUnlessDefault(false, "reopen", poll.newWatch())
                        .putUnlessDefault(0L, "until", poll.until())
                        .putUnlessDefault(0L, "node", poll.node());
            }
        };
    }

    private static Fields.Builder putKeys(Fields.Builder json, KeyRange keys) {
        return json.put("key", keys.first()).putUnlessDefault("", "to", keys.end());
    }

    private static Fields.Builder putOptions(Fields.Builder json, WatchOptions watched) {
        return putKeys(json, watched.keys())
                .putUnlessDefault(false, "previous", watched.previous())
                .putUnlessDefault(0L, "idle", watched.idleWatches())
                .putUnlessDefault("all", "only", watched.events().id())
                .putUnlessDefault(false, "leader", watched.requireLeader())
                .putUnlessDefault(0L, "pause", watched.pauseMillis())
                .putUnlessDefault(List.of(), "script", map(watched.script(), StreamStep::id));
    }

    // ---- responses

    static StoreResponse response(StoreRequest request, Fields fields) {
        long revision = fields.number("at", 0);
        return switch (request.type()) {
            case PUT, APPEND ->
                new PutResult(revision, fields.get("previous") == null ? null : Entry.of(fields.get("previous")));
            case GET, LEADER ->
                new GetResult(
                        revision, fields.number("count"), fields.flag("more"), Entry.listOf(fields.list("entries")));
            case DELETE -> new DeleteResult(revision, fields.number("deleted"), Entry.listOf(fields.list("previous")));
            case TXN -> txnResult((Txn) request, revision, fields);
            case GRANT, KEEP_ALIVE ->
                new LeaseResponse(
                        revision,
                        fields.number("lease"),
                        fields.number("seconds"),
                        fields.number("term", 0),
                        fields.number("leader", 0));
            case LIST_LEASES ->
                new LeaseList(
                        revision,
                        fields.number("since"),
                        map(fields.list("leases"), StoreJson::leaseId),
                        fields.get("keys") == null ? null : map(fields.list("keys"), String::valueOf));
            case LOCK, CAMPAIGN ->
                new AcquireResponse(revision, fields.text("key"), fields.number("created", 0), fields.flag("exists"));
            case CHANGES ->
                new WatchResponse(
                        revision, Entry.listOf(fields.list("changes")), Entry.listOf(fields.list("previous")));
            case REVOKE, COMPACT, UNLOCK, RESIGN, PROCLAIM -> new EmptyResponse(revision);
        };
    }

    private static Long leaseId(Object json) {
        if (json instanceof Long id) {
            return id;
        }
        throw new IllegalArgumentException(json + " is not a lease ID; expected an integer");
    }

    private static TxnResult txnResult(Txn txn, long revision, Fields fields) {
        boolean succeeded = fields.flag("succeeded");
        List<StoreRequest> steps = succeeded ? txn.then() : txn.otherwise();
        List<?> json = fields.list("responses");
        if (json.size() != steps.size()) {
            throw new ImpossibleResponseException("the transaction has " + Formats.count(steps.size(), "step") + " but "
                    + Formats.count(json.size(), "response"));
        }
        List<StoreResponse> responses = new ArrayList<>(steps.size());
        for (int i = 0; i < steps.size(); i++) {
            responses.add(response(steps.get(i), Fields.of(json.get(i))));
        }
        return new TxnResult(revision, succeeded, responses);
    }

    static Fields.Builder write(StoreResponse response) {
        Fields.Builder json = new Fields.Builder().putUnlessDefault(0L, "at", response.revision());
        return switch (response.type()) {
            case PUT -> {
                Entry previous = ((PutResult) response).previous();
                yield previous == null ? json : json.put("previous", previous.json());
            }
            case GET -> {
                GetResult found = (GetResult) response;
                yield json.put("count", found.count())
                        .putUnlessDefault(false, "more", found.more())
                        .putUnlessDefault(List.of(), "entries", map(found.entries(), Entry::json));
            }
            case DELETE -> {
                DeleteResult deleted = (DeleteResult) response;
                yield json.put("deleted", deleted.count())
                        .putUnlessDefault(List.of(), "previous", map(deleted.previous(), Entry::json));
            }
            case TXN -> {
                TxnResult txn = (TxnResult) response;
                yield json.put("succeeded", txn.succeeded())
                        .putUnlessDefault(List.of(), "responses", map(txn.responses(), StoreResponse::json));
            }
            case LEASE -> {
                LeaseResponse leased = (LeaseResponse) response;
                yield json.put("lease", leased.lease())
                        .put("seconds", leased.seconds())
                        .putUnlessDefault(0L, "term", leased.term())
                        .putUnlessDefault(0L, "leader", leased.leader());
            }
            case LEASE_LIST -> {
                LeaseList list = (LeaseList) response;
                json.put("since", list.since()).put("leases", list.leases());
                yield list.keys() == null ? json : json.put("keys", list.keys());
            }
            case ACQUIRE -> {
                AcquireResponse acquired = (AcquireResponse) response;
                yield json.put("key", acquired.key())
                        .putUnlessDefault(0L, "created", acquired.created())
                        .putUnlessDefault(false, "exists", acquired.exists());
            }
            case WATCH -> {
                WatchResponse events = (WatchResponse) response;
                yield json.putUnlessDefault(List.of(), "changes", map(events.changes(), Entry::json))
                        .putUnlessDefault(List.of(), "previous", map(events.previous(), Entry::json));
            }
            case EMPTY -> json;
        };
    }

    private static <T, R> List<R> map(List<? extends T> elements, Function<T, R> function) {
        List<R> results = new ArrayList<>(elements.size());
        for (T element : elements) {
            results.add(function.apply(element));
        }
        return results;
    }
}
