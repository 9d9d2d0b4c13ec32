package io.schism.checkers.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.MessageVerifier;
import io.schism.checkers.MessageVerifier.Call;
import io.schism.checkers.MessageVerifier.CallHistory;
import io.schism.checkers.Trials;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.store.SimulatedStore.Bug;
import io.schism.checkers.store.StoreRequest.Changes;
import io.schism.checkers.store.StoreRequest.Delete;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.checkers.store.StoreResponse.DeleteResult;
import io.schism.checkers.store.StoreResponse.GetResult;
import io.schism.checkers.store.StoreResponse.PutResult;
import io.schism.checkers.store.StoreResponse.TxnResult;
import io.schism.checkers.store.StoreResponse.WatchResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Verifies every violation message of {@link StoreChecker} independently against the history of a buggy store. */
@Tag(Trials.TAG)
class ClaimsTest {
    private static final int SEEDS = 25;
    private static final int STEPS = 400;

    private static final String ENTRY =
            "(\\S+ \\(mod_revision=\\d+, version=\\d+)(?:, create_revision=\\d+)?(?:, lease=\\d+)?\\)";
    private static final String ONE_EVENT = "(?:PUT|DELETE) \\S+(?: \\d+)?(?: \\([^)]*\\))?";
    private static final String EVENTS = "(no event|" + ONE_EVENT + "(?: and " + ONE_EVENT + ")*)";
    private static final String REQUEST =
            "((?:put|get|delete|txn|grant|compact|revoke|lock|unlock) .*?) by process \\d+";
    private static final String TIME = "(?: at \\S+ s)?";
    private static final String DELIVERED = "the watch of process \\d+ delivered " + EVENTS;

    /** Captures the request and the revision of its response. */
    private static final String RETURNED = REQUEST + " returned revision (\\d+)" + TIME;

    /**
     * Matches the start of a "Wrong response" message. The message names the revision before the request, so a
     * lookahead captures the request first, to number the groups as in {@link #RETURNED}.
     */
    private static final String WRONG =
            "Wrong response at revision (?=\\d+: " + REQUEST + ")(\\d+): \\1 by process \\d+ returned ";

    private static final MessageVerifier CLAIMS = new MessageVerifier()
            .add(
                    "Events out of order: a watch from revision (\\d+) by process \\d+ delivered revision (\\d+) \\(.*\\)(?: after revision (\\d+))?"
                            + TIME,
                    (history, message) -> deliveries(history)
                            .filter(delivery -> delivery.from() == number(message, 1))
                            .map(delivery -> delivery.response().changes().stream()
                                    .map(Entry::modRevision)
                                    .toList())
                            .anyMatch(revisions -> message.group(3) == null
                                    ? revisions.get(0) == number(message, 2)
                                    : revisions.lastIndexOf(number(message, 2))
                                            > revisions.indexOf(number(message, 3))))
            .add(
                    "Replicas diverged at revision (\\d+): " + DELIVERED + ", " + DELIVERED,
                    (history, message) -> !message.group(2).equals(message.group(3))
                            && versions(history, number(message, 1))
                                    .containsAll(List.of(plain(message, 2), plain(message, 3))))
            .add(
                    "Missing event before revision (\\d+): " + DELIVERED + TIME
                            + ", (?:but the key did not exist|which cannot follow (.*))",
                    (history, message) -> {
                        Entry before = before(history, message);
                        return message.group(3) == null
                                ? before == null || before.deleted()
                                : before != null
                                        && message.group(3)
                                                .equals(before.event() + " (version=" + before.version()
                                                        + ", create_revision=" + before.createRevision() + ")");
                    })
            .add(
                    "(?:Stale read|Write out of order): " + RETURNED
                            + ", but process \\d+ had already received revision (\\d+)" + TIME
                            + ", before the request was sent",
                    (history, message) -> matchingCalls(history, message)
                            .anyMatch(call -> history.calls().stream()
                                    .filter(Call::ok)
                                    .anyMatch(other -> other.end() < call.begin()
                                            && response(other).revision() >= number(message, 3)
                                            && number(message, 3) >= number(message, 2))))
            .add(
                    WRONG + "(?:no prev_kv|(?:prev_kv )?" + ENTRY + ")" + TIME
                            + "; expected (?:no prev_kv|(?:prev_kv )?" + ENTRY + ")(?: in its place)?",
                    (history, message) -> matchingCalls(history, message)
                            .anyMatch(call ->
                                    delivered(call, message.group(3)) && existed(history, call, message.group(4))))
            .add(
                    WRONG + ENTRY + TIME + "; expected no further key",
                    (history, message) -> matchingCalls(history, message)
                            .anyMatch(call ->
                                    delivered(call, message.group(3)) && !existed(history, call, message.group(3))))
            .add(
                    WRONG + "no entry for \\S+" + TIME + "; expected " + ENTRY,
                    (history, message) ->
                            matchingCalls(history, message).anyMatch(call -> existed(history, call, message.group(3))))
            .add(
                    WRONG + "(?:count|deleted)=(\\d+)" + TIME
                            + "; (?:the key did not exist|expected (?:count|deleted)=(\\d+))",
                    (history, message) -> matchingCalls(history, message)
                            .anyMatch(call -> counts(response(call)).contains(number(message, 3))
                                    && number(message, 3) != (message.group(4) == null ? 0 : number(message, 4))))
            .add(
                    WRONG + "succeeded=(true|false)" + TIME
                            + "; expected succeeded=(?!\\3)(?:true, because all comparisons hold|false, because a comparison does not hold)",
                    (history, message) -> matchingCalls(history, message)
                            .anyMatch(call -> tookWrongBranch(history, call, request(call), response(call), message)))
            .add(
                    WRONG + "(\\[.*])" + TIME + "; expected (\\[.*]), sorted by \\S+(?: in descending order)?",
                    (history, message) -> matchingCalls(history, message)
                            .anyMatch(call -> !message.group(3).equals(message.group(4))
                                    && entries(response(call))
                                            .map(ClaimsTest::format)
                                            .allMatch(message.group(3)::contains)))
            .add(
                    "Revision used twice: " + REQUEST + " and " + REQUEST
                            + " were both acknowledged at revision (\\d+)",
                    (history, message) -> history.calls().stream()
                                    .filter(call -> call.ok() && response(call).changed())
                                    .filter(call -> response(call).revision() == number(message, 3))
                                    .count()
                            > 1)
            .add(
                    "Lost write: " + RETURNED + ", but watches delivered " + EVENTS + " for that revision; expected "
                            + EVENTS,
                    (history, message) ->
                            matchingCalls(history, message).findAny().isPresent()
                                    && !message.group(3).equals(message.group(4))
                                    && versions(history, number(message, 2)).contains(plain(message, 3)))
            .add(
                    "Key survived revocation: " + RETURNED + ", but its key (\\S+) still existed",
                    (history, message) ->
                            matchingCalls(history, message).findAny().isPresent()
                                    && state(history, number(message, 2)).values().stream()
                                            .anyMatch(
                                                    entry -> message.group(1).equals("revoke of lease " + entry.lease())
                                                            && entry.key().equals(message.group(3))))
            .add(
                    "Lock not released: " + RETURNED + ", but the key still existed",
                    (history, message) ->
                            matchingCalls(history, message).findAny().isPresent()
                                    && state(history, number(message, 2))
                                            .containsKey(message.group(1).substring("unlock ".length())))
            .add(
                    "Lock held twice: " + RETURNED
                            + " with owner (\\S+) \\(create_revision=(\\d+)\\), but the older key (\\S+) \\(create_revision=(\\d+)\\) still existed",
                    (history, message) -> number(message, 6) < number(message, 4)
                            && Stream.of(3, 5).allMatch(key -> {
                                Entry held = state(history, number(message, 2)).get(message.group(key));
                                return held != null && held.createRevision() == number(message, key + 1);
                            }))
            .add(
                    "Unexpected write at revision (\\d+): " + DELIVERED + TIME + ", which no client wrote",
                    (history, message) -> isInLog(history, message, 2, 1)
                            && writers(history, value(message.group(2)))
                                    .findAny()
                                    .isEmpty())
            .add(
                    "Unexpected change at revision (\\d+): " + DELIVERED + TIME + ", which no client requested",
                    (history, message) -> isInLog(history, message, 2, 1)
                            && indeterminateDeletes(history, number(message, 1)).isEmpty())
            .add(
                    "Unexpected change at revision (\\d+): " + DELIVERED + TIME
                            + ", but every request that could have made it is needed to explain another change",
                    (history, message) -> isInLog(history, message, 2, 1)
                            && indeterminateDeletes(history, number(message, 1)).stream()
                                    .allMatch(call -> log(history).keySet().stream()
                                            .filter(revision -> revision != number(message, 1))
                                            .anyMatch(revision -> deletes(history, request(call), revision))))
            .add(
                    "Failed write applied: " + REQUEST + " failed" + TIME
                            + ", but (?:its (PUT \\S+) )?appears at revision (\\d+)",
                    (history, message) -> appears(history, written(message, 2), number(message, 3))
                            && writers(history, written(message, 2)).allMatch(Call::failed))
            .add(
                    "Write applied twice: " + REQUEST
                            + " was acknowledged at revision (\\d+) and (?:its (PUT \\S+) )?also appears at revision (\\d+)",
                    (history, message) -> appears(history, written(message, 3), number(message, 4))
                            && number(message, 2) != number(message, 4)
                            && writers(history, written(message, 3))
                                    .allMatch(
                                            call -> call.ok() && response(call).revision() == number(message, 2)))
            .add(
                    "Write applied twice: " + REQUEST
                            + " was applied at revision (\\d+) and (?:its (PUT \\S+) )?also appears at revision (\\d+)",
                    (history, message) -> number(message, 2) < number(message, 4)
                            && Stream.of(2, 4)
                                    .allMatch(group -> appears(history, written(message, 3), number(message, group))))
            .add(
                    "Torn write at revision (\\d+): watches delivered " + EVENTS + " for " + REQUEST + "; expected "
                            + EVENTS,
                    (history, message) -> isInLog(history, message, 2, 1)
                            && !message.group(2).equals(message.group(4))
                            && sent(history, request -> request.toString().equals(message.group(3))).stream()
                                    .anyMatch(call -> !call.ok() && !call.failed()));

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void reportsOnlyTrueMessages(Bug bug) {
        int messages = 0;
        for (long seed = 0; seed < (messages > 0 ? Trials.of(SEEDS) : SEEDS); seed++) {
            History history = Simulation.run(bug, seed, STEPS);
            CheckResult result = new StoreChecker().check(history, Budget.ofDefaults());
            for (Evidence evidence : result.evidence()) {
                CLAIMS.assertTrue(history, evidence.message());
                messages++;
            }
            if (result.verdict() == Verdict.INVALID) {
                assertThat(result.reason()).startsWith(result.evidence().get(0).message());
            }
        }
        assertThat(messages).isPositive();
    }

    private static long number(Matcher message, int group) {
        return Long.parseLong(message.group(group));
    }

    /** Returns the events in a regex group, without the parenthesized fields that distinguish similar events. */
    private static String plain(Matcher message, int group) {
        return message.group(group).replaceAll(" \\((?:version|create_revision|lease)=[^)]*\\)", "");
    }

    /** A watch response and the start revision of its request. */
    private record Delivery(long from, WatchResponse response) {}

    private static Stream<Delivery> deliveries(CallHistory history) {
        return history.ok("changes").stream()
                .map(call ->
                        new Delivery(Math.max(1, ((Changes) request(call)).from()), (WatchResponse) response(call)));
    }

    /** Returns every distinct set of events that watches delivered for a revision. */
    private static List<String> versions(CallHistory history, long revision) {
        return deliveries(history)
                .filter(delivery -> delivery.from() <= revision
                        && revision <= delivery.response().revision())
                .map(delivery -> delivered(delivery, revision))
                .map(Entry::events)
                .distinct()
                .toList();
    }

    private static List<Entry> delivered(Delivery delivery, long revision) {
        return delivery.response().changes().stream()
                .filter(change -> change.modRevision() == revision)
                .toList();
    }

    /** Returns the history index at which a client first observed this revision or a later one. */
    private static long firstObserved(CallHistory history, long revision) {
        return history.calls().stream()
                .filter(call -> call.ok() && response(call).revision() >= revision)
                .mapToLong(Call::end)
                .min()
                .orElseThrow();
    }

    /** Returns the events that most watches delivered, by revision. */
    private static TreeMap<Long, List<Entry>> log(CallHistory history) {
        Map<Long, Map<List<Entry>, Integer>> votes = new TreeMap<>();
        deliveries(history).forEach(delivery -> {
            List<Long> order = delivery.response().changes().stream()
                    .map(Entry::modRevision)
                    .toList();
            if (!order.equals(order.stream().sorted().toList())) {
                return;
            }
            for (long revision = delivery.from();
                    revision <= delivery.response().revision();
                    revision++) {
                votes.computeIfAbsent(revision, each -> new HashMap<>())
                        .merge(delivered(delivery, revision), 1, Integer::sum);
            }
        });
        TreeMap<Long, List<Entry>> log = new TreeMap<>();
        votes.forEach((revision, each) -> log.put(
                revision,
                each.entrySet().stream()
                        .max(Map.Entry.<List<Entry>, Integer>comparingByValue()
                                .thenComparing(version -> version.getKey().size()))
                        .orElseThrow()
                        .getKey()));
        return log;
    }

    private static Map<String, Entry> state(CallHistory history, long revision) {
        Map<String, Entry> state = new TreeMap<>();
        log(history).headMap(revision, true).values().stream()
                .flatMap(List::stream)
                .forEach(change -> state.put(change.key(), change));
        state.values().removeIf(Entry::deleted);
        return state;
    }

    private static boolean isInLog(CallHistory history, Matcher message, int what, int revision) {
        List<Entry> changes = log(history).getOrDefault(number(message, revision), List.of());
        return Entry.events(changes).equals(plain(message, what))
                || changes.stream().anyMatch(change -> change.event().equals(message.group(what)));
    }

    private static Entry before(CallHistory history, Matcher message) {
        String key = message.group(2).split("[ =]")[1];
        return log(history).headMap(number(message, 1)).values().stream()
                .flatMap(List::stream)
                .filter(change -> change.key().equals(key))
                .reduce((first, last) -> last)
                .orElse(null);
    }

    private static StoreRequest request(Call call) {
        return StoreRequest.of(call.invocation().f(), call.invocation().value());
    }

    private static StoreResponse response(Call call) {
        return StoreResponse.of(request(call), call.response());
    }

    /** Returns the calls whose request matches regex group 1 and whose response has the revision in group 2. */
    private static Stream<Call> matchingCalls(CallHistory history, Matcher message) {
        return history.calls().stream()
                .filter(Call::ok)
                .filter(call -> request(call).toString().equals(message.group(1))
                        && response(call).revision() == number(message, 2));
    }

    private static List<Call> sent(CallHistory history, Predicate<StoreRequest> filter) {
        return history.calls().stream()
                .filter(call -> filter.test(request(call)))
                .toList();
    }

    private static Stream<Entry> entries(StoreResponse response) {
        if (response instanceof TxnResult decided) {
            return decided.responses().stream().flatMap(ClaimsTest::entries);
        }
        return response instanceof GetResult found
                ? found.entries().stream()
                : response instanceof DeleteResult deleted
                        ? deleted.previous().stream()
                        : response instanceof PutResult written ? Stream.ofNullable(written.previous()) : Stream.of();
    }

    private static List<Long> counts(StoreResponse response) {
        if (response instanceof TxnResult decided) {
            return decided.responses().stream()
                    .flatMap(each -> counts(each).stream())
                    .toList();
        }
        return response instanceof GetResult found
                ? List.of(found.count())
                : response instanceof DeleteResult deleted ? List.of(deleted.count()) : List.of();
    }

    /** Formats an entry as {@link #ENTRY} captures it. */
    private static String format(Entry entry) {
        return entry.toString().replaceFirst("\\)$", "");
    }

    private static boolean delivered(Call call, String entry) {
        return entry == null || entries(response(call)).map(ClaimsTest::format).anyMatch(entry::equals);
    }

    /**
     * Returns whether the entry existed when the call was applied, existed at an older revision that the call read, or
     * was written by the call itself.
     */
    private static boolean existed(CallHistory history, Call call, String entry) {
        StoreResponse response = response(call);
        long now = response.changed() ? response.revision() - 1 : response.revision();
        return entry == null
                || Stream.concat(Stream.of(now), asOf(request(call)))
                        .flatMap(revision -> state(history, revision).values().stream())
                        .flatMap(held -> Stream.of(held, held.withoutValue()))
                        .anyMatch(held -> format(held).equals(entry))
                || (request(call).toString().contains(value(entry))
                        && entry.contains("mod_revision=" + response.revision() + ","));
    }

    private static Stream<Long> asOf(StoreRequest request) {
        return request instanceof Txn txn
                ? Stream.concat(txn.then().stream(), txn.otherwise().stream()).flatMap(ClaimsTest::asOf)
                : request instanceof Get get && get.at() > 0 ? Stream.of(get.at()) : Stream.of();
    }

    /** Returns the value in an entry, an event or a put request. */
    private static String value(String entry) {
        return entry.replaceFirst("^[^=(]*=(.*?)(?: \\(.*)?$", "$1");
    }

    /**
     * Returns the value of the event in the given regex group, or of the put in group 1 if the message has no event.
     */
    private static String written(Matcher message, int event) {
        return value(Objects.requireNonNullElse(message.group(event), message.group(1)));
    }

    private static boolean appears(CallHistory history, String value, long revision) {
        return log(history).getOrDefault(revision, List.of()).stream().anyMatch(change -> value.equals(change.value()));
    }

    private static boolean tookWrongBranch(
            CallHistory history, Call call, StoreRequest request, StoreResponse response, Matcher message) {
        if (!(request instanceof Txn txn) || !(response instanceof TxnResult decided)) {
            return false;
        }
        StoreResponse whole = response(call);
        Map<String, Entry> state = state(history, whole.changed() ? whole.revision() - 1 : whole.revision());
        boolean holds = txn.comparisons().stream().allMatch(each -> each.holds(state.get(each.key())));
        if (holds != decided.succeeded()) {
            return decided.succeeded() == Boolean.parseBoolean(message.group(3));
        }
        List<StoreRequest> steps = holds ? txn.then() : txn.otherwise();
        return IntStream.range(0, steps.size())
                .anyMatch(i -> tookWrongBranch(
                        history, call, steps.get(i), decided.responses().get(i), message));
    }

    private static Stream<Call> writers(CallHistory history, String value) {
        return history.calls().stream().filter(call -> (request(call) + ";").matches(".*put \\S+=" + value + "[;}].*"));
    }

    /**
     * Returns the indeterminate deletes that would make exactly the changes of a revision, and that were sent before
     * any client observed that revision.
     */
    private static List<Call> indeterminateDeletes(CallHistory history, long revision) {
        return sent(history, request -> deletes(history, request, revision)).stream()
                .filter(call -> !call.ok() && !call.failed() && call.begin() < firstObserved(history, revision))
                .toList();
    }

    /** Returns whether the request is a delete that makes exactly the changes of this revision. */
    private static boolean deletes(CallHistory history, StoreRequest request, long revision) {
        if (!(request instanceof Delete delete)) {
            return false;
        }
        List<Entry> changes = log(history).get(revision);
        List<String> gone = changes.stream().map(Entry::key).toList();
        return !gone.isEmpty()
                && changes.stream().allMatch(Entry::deleted)
                && state(history, revision - 1).keySet().stream()
                        .filter(delete.keys()::contains)
                        .toList()
                        .equals(gone);
    }
}
