package io.schism.checkers.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Claims;
import io.schism.checkers.Claims.Call;
import io.schism.checkers.Claims.Facts;
import io.schism.checkers.Evidence;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.replay.SimulatedStore.Mistake;
import io.schism.checkers.replay.StoreAnswer.Decided;
import io.schism.checkers.replay.StoreAnswer.Deleted;
import io.schism.checkers.replay.StoreAnswer.Found;
import io.schism.checkers.replay.StoreAnswer.Told;
import io.schism.checkers.replay.StoreAnswer.Written;
import io.schism.checkers.replay.StoreRequest.Changes;
import io.schism.checkers.replay.StoreRequest.Delete;
import io.schism.checkers.replay.StoreRequest.Get;
import io.schism.checkers.replay.StoreRequest.Txn;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Verifies every violation message of {@link Replay} independently against the history of a buggy store. */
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

    /** Captures the same groups as {@link #RETURNED}; the lookahead reads the request first. */
    private static final String WRONG =
            "Wrong response at revision (?=\\d+: " + REQUEST + ")(\\d+): \\1 by process \\d+ returned ";

    private static final Claims CLAIMS = new Claims()
            .add(
                    "Events out of order: a watch from revision (\\d+) by process \\d+ delivered revision (\\d+) \\(.*\\)(?: after revision (\\d+))?"
                            + TIME,
                    (history, said) -> tellings(history)
                            .filter(telling -> telling.from() == number(said, 1))
                            .map(telling -> telling.answer().changes().stream()
                                    .map(Entry::modified)
                                    .toList())
                            .anyMatch(revisions -> said.group(3) == null
                                    ? revisions.get(0) == number(said, 2)
                                    : revisions.lastIndexOf(number(said, 2)) > revisions.indexOf(number(said, 3))))
            .add(
                    "Replicas diverged at revision (\\d+): " + DELIVERED + ", " + DELIVERED,
                    (history, said) -> !said.group(2).equals(said.group(3))
                            && versions(history, number(said, 1)).containsAll(List.of(plain(said, 2), plain(said, 3))))
            .add(
                    "Missing event before revision (\\d+): " + DELIVERED + TIME
                            + ", (?:but the key did not exist|which cannot follow (.*))",
                    (history, said) -> {
                        Entry before = before(history, said);
                        return said.group(3) == null
                                ? before == null || before.deleted()
                                : before != null
                                        && said.group(3)
                                                .equals(before.event() + " (version=" + before.version()
                                                        + ", create_revision=" + before.created() + ")");
                    })
            .add(
                    "(?:Stale read|Write out of order): " + RETURNED
                            + ", but process \\d+ had already received revision (\\d+)" + TIME
                            + ", before the request was sent",
                    (history, said) -> named(history, said)
                            .anyMatch(call -> history.calls().stream()
                                    .filter(Call::ok)
                                    .anyMatch(other -> other.end() < call.begin()
                                            && answer(other).position() >= number(said, 3)
                                            && number(said, 3) >= number(said, 2))))
            .add(
                    WRONG + "(?:no prev_kv|(?:prev_kv )?" + ENTRY + ")" + TIME
                            + "; expected (?:no prev_kv|(?:prev_kv )?" + ENTRY + ")(?: in its place)?",
                    (history, said) -> named(history, said)
                            .anyMatch(call -> told(call, said.group(3)) && stood(history, call, said.group(4))))
            .add(
                    WRONG + ENTRY + TIME + "; expected no further key",
                    (history, said) -> named(history, said)
                            .anyMatch(call -> told(call, said.group(3)) && !stood(history, call, said.group(3))))
            .add(
                    WRONG + "no entry for \\S+" + TIME + "; expected " + ENTRY,
                    (history, said) -> named(history, said).anyMatch(call -> stood(history, call, said.group(3))))
            .add(
                    WRONG + "(?:count|deleted)=(\\d+)" + TIME
                            + "; (?:the key did not exist|expected (?:count|deleted)=(\\d+))",
                    (history, said) -> named(history, said)
                            .anyMatch(call -> counts(answer(call)).contains(number(said, 3))
                                    && number(said, 3) != (said.group(4) == null ? 0 : number(said, 4))))
            .add(
                    WRONG + "succeeded=(true|false)" + TIME
                            + "; expected succeeded=(?!\\3)(?:true, because all comparisons hold|false, because a comparison does not hold)",
                    (history, said) -> named(history, said)
                            .anyMatch(call -> wentWrong(history, call, request(call), answer(call), said)))
            .add(
                    WRONG + "(\\[.*])" + TIME + "; expected (\\[.*]), sorted by \\S+(?: in descending order)?",
                    (history, said) -> named(history, said)
                            .anyMatch(call -> !said.group(3).equals(said.group(4))
                                    && entries(answer(call))
                                            .map(ClaimsTest::words)
                                            .allMatch(said.group(3)::contains)))
            .add(
                    "Revision used twice: " + REQUEST + " and " + REQUEST
                            + " were both acknowledged at revision (\\d+)",
                    (history, said) -> history.calls().stream()
                                    .filter(call -> call.ok() && answer(call).changed())
                                    .filter(call -> answer(call).position() == number(said, 3))
                                    .count()
                            > 1)
            .add(
                    "Lost write: " + RETURNED + ", but watches delivered " + EVENTS + " for that revision; expected "
                            + EVENTS,
                    (history, said) -> named(history, said).findAny().isPresent()
                            && !said.group(3).equals(said.group(4))
                            && versions(history, number(said, 2)).contains(plain(said, 3)))
            .add(
                    "Key survived revocation: " + RETURNED + ", but its key (\\S+) still existed",
                    (history, said) -> named(history, said).findAny().isPresent()
                            && state(history, number(said, 2)).values().stream()
                                    .anyMatch(entry -> said.group(1).equals("revoke of lease " + entry.lease())
                                            && entry.key().equals(said.group(3))))
            .add(
                    "Lock not released: " + RETURNED + ", but the key still existed",
                    (history, said) -> named(history, said).findAny().isPresent()
                            && state(history, number(said, 2))
                                    .containsKey(said.group(1).substring("unlock ".length())))
            .add(
                    "Lock held twice: " + RETURNED
                            + " with owner (\\S+) \\(create_revision=(\\d+)\\), but the older key (\\S+) \\(create_revision=(\\d+)\\) still existed",
                    (history, said) -> number(said, 6) < number(said, 4)
                            && Stream.of(3, 5).allMatch(key -> {
                                Entry held = state(history, number(said, 2)).get(said.group(key));
                                return held != null && held.created() == number(said, key + 1);
                            }))
            .add(
                    "Unexpected write at revision (\\d+): " + DELIVERED + TIME + ", which no client wrote",
                    (history, said) -> isThere(history, said, 2, 1)
                            && writers(history, value(said.group(2))).findAny().isEmpty())
            .add(
                    "Unexpected change at revision (\\d+): " + DELIVERED + TIME + ", which no client requested",
                    (history, said) -> isThere(history, said, 2, 1)
                            && unanswered(history, number(said, 1)).isEmpty())
            .add(
                    "Unexpected change at revision (\\d+): " + DELIVERED + TIME
                            + ", but every request that could have made it is needed to explain another change",
                    (history, said) -> isThere(history, said, 2, 1)
                            && unanswered(history, number(said, 1)).stream()
                                    .allMatch(call -> log(history).keySet().stream()
                                            .filter(position -> position != number(said, 1))
                                            .anyMatch(position -> deletes(history, request(call), position))))
            .add(
                    "Failed write applied: " + REQUEST + " failed" + TIME
                            + ", but (?:its (PUT \\S+) )?appears at revision (\\d+)",
                    (history, said) -> appears(history, written(said, 2), number(said, 3))
                            && writers(history, written(said, 2)).allMatch(Call::failed))
            .add(
                    "Write applied twice: " + REQUEST
                            + " was acknowledged at revision (\\d+) and (?:its (PUT \\S+) )?also appears at revision (\\d+)",
                    (history, said) -> appears(history, written(said, 3), number(said, 4))
                            && number(said, 2) != number(said, 4)
                            && writers(history, written(said, 3))
                                    .allMatch(call -> call.ok() && answer(call).position() == number(said, 2)))
            .add(
                    "Write applied twice: " + REQUEST
                            + " was applied at revision (\\d+) and (?:its (PUT \\S+) )?also appears at revision (\\d+)",
                    (history, said) -> number(said, 2) < number(said, 4)
                            && Stream.of(2, 4)
                                    .allMatch(group -> appears(history, written(said, 3), number(said, group))))
            .add(
                    "Torn write at revision (\\d+): watches delivered " + EVENTS + " for " + REQUEST + "; expected "
                            + EVENTS,
                    (history, said) -> isThere(history, said, 2, 1)
                            && !said.group(2).equals(said.group(4))
                            && sent(history, request -> request.toString().equals(said.group(3))).stream()
                                    .anyMatch(call -> !call.ok() && !call.failed()));

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void sayWhatIsTrue(Mistake mistake) {
        int messages = 0;
        for (long seed = 0; seed < SEEDS; seed++) {
            History history = Simulation.run(mistake, seed, STEPS);
            CheckResult result = new Replay().check(history, Budget.ofDefaults());
            for (Evidence evidence : result.evidence()) {
                CLAIMS.demand(history, evidence.contradiction());
                messages++;
            }
            if (result.verdict() == Verdict.INVALID) {
                assertThat(result.reason()).startsWith(result.evidence().get(0).contradiction());
            }
        }
        assertThat(messages).isPositive();
    }

    private static long number(Matcher said, int group) {
        return Long.parseLong(said.group(group));
    }

    /** Returns the events in a group, without the fields that distinguish them from similar events. */
    private static String plain(Matcher said, int group) {
        return said.group(group).replaceAll(" \\((?:version|create_revision|lease)=[^)]*\\)", "");
    }

    /** A watch response and the start revision of its request. */
    private record Telling(long from, Told answer) {}

    private static Stream<Telling> tellings(Facts history) {
        return history.ok("changes").stream()
                .map(call -> new Telling(Math.max(1, ((Changes) request(call)).from()), (Told) answer(call)));
    }

    /** Returns every distinct set of events that watches delivered for a revision. */
    private static List<String> versions(Facts history, long position) {
        return tellings(history)
                .filter(telling -> telling.from() <= position
                        && position <= telling.answer().position())
                .map(telling -> told(telling, position))
                .map(Entry::events)
                .distinct()
                .toList();
    }

    private static List<Entry> told(Telling telling, long position) {
        return telling.answer().changes().stream()
                .filter(change -> change.modified() == position)
                .toList();
    }

    /** Returns the history index at which a client first observed this revision or a later one. */
    private static long firstTold(Facts history, long position) {
        return history.calls().stream()
                .filter(call -> call.ok() && answer(call).position() >= position)
                .mapToLong(Call::end)
                .min()
                .orElseThrow();
    }

    /** Returns the events that most watches delivered, by revision. */
    private static TreeMap<Long, List<Entry>> log(Facts history) {
        Map<Long, Map<List<Entry>, Integer>> votes = new TreeMap<>();
        tellings(history).forEach(telling -> {
            List<Long> order =
                    telling.answer().changes().stream().map(Entry::modified).toList();
            if (!order.equals(order.stream().sorted().toList())) {
                return;
            }
            for (long position = telling.from(); position <= telling.answer().position(); position++) {
                votes.computeIfAbsent(position, each -> new HashMap<>())
                        .merge(told(telling, position), 1, Integer::sum);
            }
        });
        TreeMap<Long, List<Entry>> log = new TreeMap<>();
        votes.forEach((position, each) -> log.put(
                position,
                each.entrySet().stream()
                        .max(Map.Entry.<List<Entry>, Integer>comparingByValue()
                                .thenComparing(version -> version.getKey().size()))
                        .orElseThrow()
                        .getKey()));
        return log;
    }

    private static Map<String, Entry> state(Facts history, long position) {
        Map<String, Entry> state = new TreeMap<>();
        log(history).headMap(position, true).values().stream()
                .flatMap(List::stream)
                .forEach(change -> state.put(change.key(), change));
        state.values().removeIf(Entry::deleted);
        return state;
    }

    private static boolean isThere(Facts history, Matcher said, int what, int position) {
        List<Entry> changes = log(history).getOrDefault(number(said, position), List.of());
        return Entry.events(changes).equals(plain(said, what))
                || changes.stream().anyMatch(change -> change.event().equals(said.group(what)));
    }

    private static Entry before(Facts history, Matcher said) {
        String key = said.group(2).split("[ =]")[1];
        return log(history).headMap(number(said, 1)).values().stream()
                .flatMap(List::stream)
                .filter(change -> change.key().equals(key))
                .reduce((first, last) -> last)
                .orElse(null);
    }

    private static StoreRequest request(Call call) {
        return StoreRequest.of(call.begun().f(), call.begun().value());
    }

    private static StoreAnswer answer(Call call) {
        return StoreAnswer.of(request(call), call.answer());
    }

    /** Returns the calls whose request is group 1 and whose response has the revision in group 2. */
    private static Stream<Call> named(Facts history, Matcher said) {
        return history.calls().stream()
                .filter(Call::ok)
                .filter(call -> request(call).toString().equals(said.group(1))
                        && answer(call).position() == number(said, 2));
    }

    private static List<Call> sent(Facts history, Predicate<StoreRequest> wanted) {
        return history.calls().stream()
                .filter(call -> wanted.test(request(call)))
                .toList();
    }

    private static Stream<Entry> entries(StoreAnswer answer) {
        if (answer instanceof Decided decided) {
            return decided.answers().stream().flatMap(ClaimsTest::entries);
        }
        return answer instanceof Found found
                ? found.entries().stream()
                : answer instanceof Deleted deleted
                        ? deleted.previous().stream()
                        : answer instanceof Written written ? Stream.ofNullable(written.previous()) : Stream.of();
    }

    private static List<Long> counts(StoreAnswer answer) {
        if (answer instanceof Decided decided) {
            return decided.answers().stream()
                    .flatMap(each -> counts(each).stream())
                    .toList();
        }
        return answer instanceof Found found
                ? List.of(found.count())
                : answer instanceof Deleted deleted ? List.of(deleted.count()) : List.of();
    }

    /** Formats an entry as {@link #ENTRY} captures it. */
    private static String words(Entry entry) {
        return entry.toString().replaceFirst("\\)$", "");
    }

    private static boolean told(Call call, String entry) {
        return entry == null || entries(answer(call)).map(ClaimsTest::words).anyMatch(entry::equals);
    }

    /**
     * Returns whether the entry existed when the call was applied or at a revision that it read, or if the call wrote
     * it.
     */
    private static boolean stood(Facts history, Call call, String entry) {
        StoreAnswer answer = answer(call);
        long now = answer.changed() ? answer.position() - 1 : answer.position();
        return entry == null
                || Stream.concat(Stream.of(now), asOf(request(call)))
                        .flatMap(position -> state(history, position).values().stream())
                        .flatMap(held -> Stream.of(held, held.withoutValue()))
                        .anyMatch(held -> words(held).equals(entry))
                || (request(call).toString().contains(value(entry))
                        && entry.contains("mod_revision=" + answer.position() + ","));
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

    /** Returns the value of the event in a group, or of the put in group 1 if the message names no event. */
    private static String written(Matcher said, int event) {
        return value(Objects.requireNonNullElse(said.group(event), said.group(1)));
    }

    private static boolean appears(Facts history, String value, long position) {
        return log(history).getOrDefault(position, List.of()).stream().anyMatch(change -> value.equals(change.value()));
    }

    private static boolean wentWrong(Facts history, Call call, StoreRequest request, StoreAnswer answer, Matcher said) {
        if (!(request instanceof Txn txn) || !(answer instanceof Decided decided)) {
            return false;
        }
        StoreAnswer whole = answer(call);
        Map<String, Entry> state = state(history, whole.changed() ? whole.position() - 1 : whole.position());
        boolean holds = txn.comparisons().stream().allMatch(each -> each.holds(state.get(each.key())));
        if (holds != decided.succeeded()) {
            return decided.succeeded() == Boolean.parseBoolean(said.group(3));
        }
        List<StoreRequest> steps = holds ? txn.then() : txn.otherwise();
        return IntStream.range(0, steps.size())
                .anyMatch(i ->
                        wentWrong(history, call, steps.get(i), decided.answers().get(i), said));
    }

    private static Stream<Call> writers(Facts history, String value) {
        return history.calls().stream().filter(call -> (request(call) + ";").matches(".*put \\S+=" + value + "[;}].*"));
    }

    /** Returns the indeterminate deletes that match a revision and were sent before any client observed it. */
    private static List<Call> unanswered(Facts history, long position) {
        return sent(history, request -> deletes(history, request, position)).stream()
                .filter(call -> !call.ok() && !call.failed() && call.begin() < firstTold(history, position))
                .toList();
    }

    /** Returns whether the request is a delete that makes exactly the changes of this revision. */
    private static boolean deletes(Facts history, StoreRequest request, long position) {
        Map<String, Entry> before = state(history, position - 1);
        List<String> gone = log(history).get(position).stream().map(Entry::key).toList();
        return !gone.isEmpty()
                && request instanceof Delete delete
                && log(history).get(position).stream().allMatch(Entry::deleted)
                && before.keySet().stream()
                        .filter(delete.keys()::contains)
                        .toList()
                        .equals(gone);
    }
}
