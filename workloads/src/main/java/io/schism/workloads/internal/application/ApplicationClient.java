package io.schism.workloads.internal.application;

import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.Records;
import io.schism.checkers.store.Entry;
import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Acquire;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Release;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.checkers.store.StoreResponse.GetResult;
import io.schism.checkers.store.StoreResponse.TxnResult;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.ClientLibrary;
import io.schism.workloads.client.ClientLibrary.Subscription;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** Executes the operations that {@link io.schism.checkers.internal.application} describes. */
final class ApplicationClient implements Client {
    /** The limit of every call except an acquisition. It leaves a library the time for a retry. */
    private static final Duration LIMIT = Duration.ofSeconds(2);

    /** An acquisition waits in a queue, for as long as the session's timeout allows. */
    private static final Duration NO_LIMIT = Duration.ofDays(1);

    /**
     * The operations whose timeout is recorded as {@code fail}, so that the process keeps its subscriptions. All but
     * {@code inspect} change no key. That one puts {@code alive/<lease>}, and may do so after it has failed. This is
     * sound because no client reads or watches that key, the put does not renew the lease, and no checker expects
     * revisions to be consecutive or concludes anything from an {@code inspect} that timed out.
     */
    private static final Set<String> READ_ONLY =
            Set.of("get", "inspect", "get-leader", "subscribe", "listen", "unsubscribe");

    private final ClientLibrary library;
    private final Map<Long, Open> subscriptions = new ConcurrentSkipListMap<>();
    private volatile boolean closed;

    private record Open(Subscription subscription, Inbox inbox) {}

    ApplicationClient(ClientLibrary library) {
        this.library = library;
    }

    @Override
    public Outcome invoke(Operation invocation) {
        Map<?, ?> value = (Map<?, ?>) Objects.requireNonNull(invocation.value(), "value");
        return switch (invocation.f()) {
            case "subscribe" -> subscribe(value);
            case "listen" -> listen(value.containsKey("progress"));
            case "unsubscribe" -> unsubscribe(number(value, "id"));
            case "inspect" -> inspect(value);
            case "lock", "campaign" -> acquire((Acquire) StoreRequest.of(invocation.f(), value));
            case "proclaim" ->
                library.proclaim((Release) StoreRequest.of("resign", value), text(value, "value"), LIMIT)
                        ? Outcome.ok(value)
                        : Outcome.fail("not the leader");
            case "get-leader" ->
                Outcome.ok(Map.of(
                        "entries",
                        json(library.leader(text(value, "name"), LIMIT).stream().toList())));
            default ->
                Outcome.ok(library.execute(StoreRequest.of(invocation.f(), value), LIMIT)
                        .json());
        };
    }

    /**
     * Records an error from the library as a failure, because that is what the application learns. The checker does not
     * rely on it, but tests it. If the application stops waiting, the outcome is indeterminate.
     */
    private Outcome acquire(Acquire request) {
        try {
            return Outcome.ok(library.execute(request, NO_LIMIT).json());
        } catch (StoreException e) {
            return Outcome.of(e, e.kind() != Kind.TIMEOUT);
        }
    }

    /** Reads the keys of a lock in a transaction that succeeds only while the lease exists. */
    private Outcome inspect(Map<?, ?> value) {
        long lease = number(value, "lease");
        List<StoreRequest> steps = new ArrayList<>();
        if (value.containsKey("name")) {
            steps.add(new Get(KeyRange.prefix(text(value, "name") + "/")));
        }
        steps.add(new Put("alive/" + Long.toHexString(lease), "", lease, false));
        TxnResult result = (TxnResult) library.execute(new Txn(List.of(), steps), LIMIT);
        List<Entry> entries = result.responses().get(0) instanceof GetResult found ? found.entries() : List.of();
        return Outcome.ok(new TreeMap<>(Map.of("at", result.revision(), "entries", json(entries))));
    }

    private Outcome subscribe(Map<?, ?> value) {
        long id = number(value, "id");
        Inbox inbox = new Inbox(id);
        Subscription subscription =
                switch (text(value, "to")) {
                    case "keys" ->
                        library.watch(
                                Records.fromJson(value, WatchSubscription.class)
                                        .orElseThrow()
                                        .request(),
                                inbox);
                    case "lease" ->
                        library.keepAlive(number(value, "lease"), Duration.ofSeconds(number(value, "seconds")), inbox);
                    default -> library.observe(text(value, "name"), inbox);
                };
        if (value.containsKey("bookmark")) {
            inbox.afterEvents(subscription::requestProgress);
        }
        subscriptions.put(id, new Open(subscription, inbox));
        if (closed) {
            close();
        }
        return Outcome.ok(value);
    }

    private Outcome listen(boolean progress) {
        List<Object> heard = new ArrayList<>();
        long open = 0;
        for (Open each : subscriptions.values()) {
            if (!each.inbox().hasEnded()) {
                open++;
                if (progress && each.inbox().isConfirmed()) {
                    each.subscription().requestProgress();
                }
            }
            heard.addAll(each.inbox().drain());
        }
        return Outcome.ok(new TreeMap<>(Map.of("heard", heard, "open", open)));
    }

    private Outcome unsubscribe(long id) {
        Open open = subscriptions.remove(id);
        if (open == null) {
            return Outcome.ok(Map.of("heard", List.of())); // it ended with an earlier process
        }
        List<Object> heard = open.inbox().drain();
        open.subscription().close();
        return Outcome.ok(Map.of("heard", heard));
    }

    private static List<List<Object>> json(List<Entry> entries) {
        return entries.stream().map(Entry::json).toList();
    }

    private static long number(Map<?, ?> value, String name) {
        return value.get(name) instanceof Long number ? number : 0;
    }

    private static String text(Map<?, ?> value, String name) {
        return (String) Objects.requireNonNull(value.get(name), name);
    }

    @Override
    public boolean readOnly(Operation invocation) {
        return READ_ONLY.contains(invocation.f());
    }

    @Override
    public void close() {
        closed = true;
        subscriptions.keySet().forEach(this::unsubscribe);
    }
}
