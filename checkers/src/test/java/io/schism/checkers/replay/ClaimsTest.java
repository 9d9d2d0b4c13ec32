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

/** What the replay says of a store with a mistake is true of all that its clients were told. */
class ClaimsTest {
    private static final int SEEDS = 25;
    private static final int STEPS = 400;

    /** An entry as sentences name it, and in what it differs from the right one. */
    private static final String ENTRY = "(nothing|k\\d [^,:]*?of position \\d+|lock/\\S+ [^,:]*?of position \\d+)";

    private static final String DIFFERENCE =
            "(?: created at position \\d+ instead of \\d+| without its lease| with lease \\d+ (?:though it has none|instead of \\d+))?";
    private static final String REQUEST =
            "((?:put|get|delete|txn|grant|compact|revoke|lock|unlock|release|acquire) .*?)";
    private static final String ANSWERED = REQUEST + ", answered at position (\\d+): ";

    private static final Claims CLAIMS = new Claims()
            .add(
                    "A watch from position (\\d+) on was told of position (\\d+) \\(.*\\)(?: after position (\\d+))?",
                    (history, said) -> tellings(history)
                            .filter(telling -> telling.from() == number(said, 1))
                            .map(telling -> telling.answer().changes().stream()
                                    .map(Entry::modified)
                                    .toList())
                            .anyMatch(told -> said.group(3) == null
                                    ? told.get(0) == number(said, 2)
                                    : told.lastIndexOf(number(said, 2)) > told.indexOf(number(said, 3))))
            .add(
                    "At position (\\d+) one watch was told (.*), another (of no change|\\[.*])",
                    (history, said) -> !said.group(2).equals(said.group(3))
                            && versions(history, number(said, 1)).containsAll(List.of(said.group(2), plain(said, 3))))
            .add("At position (\\d+) the log has (.*), which cannot follow (.*)", (history, said) -> {
                Entry before = before(history, said);
                return said.group(3).equals("a key that is not there")
                        ? before == null || before.deleted()
                        : before != null && said.group(3).startsWith(before.toString());
            })
            .add(
                    "(?:Stale read|Write out of order): " + REQUEST
                            + " by process \\d+ returned revision (\\d+)(?: at \\S+ s)?,"
                            + " but process \\d+ had received revision (\\d+)(?: at \\S+ s)?, before the request was sent",
                    (history, said) -> named(history, said)
                            .anyMatch(call -> history.calls().stream()
                                    .filter(Call::ok)
                                    .anyMatch(other -> other.end() < call.begin()
                                            && answer(other).position() >= number(said, 3)
                                            && number(said, 3) >= number(said, 2))))
            .add(
                    ANSWERED + "it was (?:answered|told that before there was) " + ENTRY + DIFFERENCE
                            + ", but there was " + ENTRY,
                    (history, said) -> named(history, said)
                            .anyMatch(call -> told(call, said.group(3)) && stood(history, call, said.group(4))))
            .add(
                    ANSWERED + "it was answered " + ENTRY + " where " + ENTRY + " belongs",
                    (history, said) -> named(history, said)
                            .anyMatch(call -> told(call, said.group(3)) && stood(history, call, said.group(4))))
            .add(
                    ANSWERED + "it was answered " + ENTRY + ", which was not there",
                    (history, said) -> named(history, said)
                            .anyMatch(call -> told(call, said.group(3)) && !stood(history, call, said.group(3))))
            .add(
                    ANSWERED + "it was not answered " + ENTRY + ", which was there",
                    (history, said) -> named(history, said).anyMatch(call -> stood(history, call, said.group(3))))
            .add(
                    ANSWERED + "it was told that (\\d+) keys were (?:there|deleted), but it was (\\d+)",
                    (history, said) -> named(history, said)
                            .anyMatch(call -> counts(answer(call)).contains(number(said, 3))
                                    && number(said, 3) != number(said, 4)))
            .add(
                    ANSWERED
                            + "(its comparisons hold|one of its comparisons does not hold) there, but it went the other way",
                    (history, said) -> named(history, said)
                            .anyMatch(call -> wentWrong(history, call, request(call), answer(call), said)))
            .add(
                    ANSWERED + "answered was (\\[.*]), but by (\\S+) there was (\\[.*])",
                    (history, said) -> named(history, said)
                            .anyMatch(call -> !said.group(3).equals(said.group(5))
                                    && entries(answer(call))
                                            .map(Entry::toString)
                                            .allMatch(said.group(3)::contains)))
            .add(
                    "two writes were acknowledged at position (\\d+)",
                    (history, said) -> history.calls().stream()
                                    .filter(call -> call.ok() && answer(call).changed())
                                    .filter(call -> answer(call).position() == number(said, 1))
                                    .count()
                            > 1)
            .add(
                    "(\\S+) was acknowledged at position (\\d+) and must have made there (\\[.*]), but the log has (no change|\\[.*])",
                    (history, said) -> history.ok(said.group(1)).stream()
                                    .anyMatch(call -> answer(call).position() == number(said, 2))
                            && !said.group(3).equals(said.group(4))
                            && versions(history, number(said, 2))
                                    .contains(said.group(4).equals("no change") ? "of no change" : plain(said, 4)))
            .add(
                    "lease (\\d+) was revoked at position (\\d+), but its key (.*) was still there",
                    (history, said) -> history.ok("revoke").stream()
                                    .anyMatch(call -> answer(call).position() == number(said, 2))
                            && state(history, number(said, 2)).values().stream()
                                    .anyMatch(entry -> entry.lease() == number(said, 1)
                                            && entry.toString().equals(said.group(3))))
            .add(
                    "(.*) was answered at position (\\d+), but (.*) was still there",
                    (history, said) -> named(history, said).findAny().isPresent()
                            && state(history, number(said, 2)).values().stream()
                                    .anyMatch(entry -> entry.toString().equals(said.group(3))))
            .add(
                    "(\\S+) of (\\S+) was won at position (\\d+) by (\\S+), created at (\\d+), while (\\S+), created at (\\d+), still had it",
                    (history, said) -> number(said, 7) < number(said, 5)
                            && Stream.of(4, 6).allMatch(key -> {
                                Entry held = state(history, number(said, 3)).get(said.group(key));
                                return held != null && held.created() == number(said, key + 1);
                            }))
            .add(
                    "the log has (.*) at position (\\d+), which no client wrote",
                    (history, said) -> isThere(history, said, 1, 2)
                            && sent(history, request -> request.toString().contains(value(said.group(1)) + " "))
                                    .isEmpty())
            .add(
                    "the log has (\\[.*]) at position (\\d+), which no client requested",
                    (history, said) -> isThere(history, said, 1, 2)
                            && unanswered(history, number(said, 2)).isEmpty())
            .add(
                    "the log has (\\[.*]) at position (\\d+), but every request that can have made it is needed for another change",
                    (history, said) -> isThere(history, said, 1, 2)
                            && unanswered(history, number(said, 2)).stream()
                                    .allMatch(call -> log(history).keySet().stream()
                                            .filter(position -> position != number(said, 2))
                                            .anyMatch(position -> deletes(history, request(call), position))))
            .add(
                    "(\\S+) (was refused|was acknowledged elsewhere), but the log has its (.*) at position (\\d+)",
                    (history, said) -> isThere(history, said, 3, 4)
                            && writers(history, said.group(3))
                                    .allMatch(call -> said.group(2).equals("was refused")
                                            ? call.failed()
                                            : call.ok() && answer(call).position() != number(said, 4)))
            .add(
                    "(\\S+) took effect again at position (\\d+)",
                    (history, said) -> log(history).getOrDefault(number(said, 2), List.of()).stream()
                            .filter(change -> change.value() != null)
                            .anyMatch(change -> log(history).headMap(number(said, 2)).values().stream()
                                    .flatMap(List::stream)
                                    .anyMatch(earlier -> Objects.equals(earlier.value(), change.value()))))
            .add(
                    "at position (\\d+) the log has (\\[.*]), but (.*) makes (\\[.*]) of the state there",
                    (history, said) -> isThere(history, said, 2, 1)
                            && !said.group(2).equals(said.group(4))
                            && sent(history, request -> request.toString().equals(said.group(3))).stream()
                                    .anyMatch(call -> !call.ok() && !call.failed()));

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void sayWhatIsTrue(Mistake mistake) {
        int said = 0;
        for (long seed = 0; seed < SEEDS; seed++) {
            History history = Simulation.run(mistake, seed, STEPS);
            CheckResult result = new Replay().check(history, Budget.ofDefaults());
            for (Evidence evidence : result.evidence()) {
                CLAIMS.demand(history, evidence.contradiction());
                said++;
            }
            if (result.verdict() == Verdict.INVALID) {
                assertThat(result.reason()).startsWith(result.evidence().get(0).contradiction());
            }
        }
        assertThat(said).isPositive();
    }

    private static long number(Matcher said, int group) {
        return Long.parseLong(said.group(group));
    }

    /** Changes as they were told, without the words that tell in what they differ from the right ones. */
    private static String plain(Matcher said, int group) {
        return said.group(group)
                .replaceAll("(version \\d+\\)) (?:of position|created at|without|with lease)[^,\\]]*", "$1");
    }

    /** What one watch was told. */
    private record Telling(long from, Told answer) {}

    private static Stream<Telling> tellings(Facts history) {
        return history.ok("changes").stream()
                .map(call -> new Telling(Math.max(1, ((Changes) request(call)).from()), (Told) answer(call)));
    }

    /** All that was told of a position. */
    private static List<String> versions(Facts history, long position) {
        return tellings(history)
                .filter(telling -> telling.from() <= position
                        && position <= telling.answer().position())
                .map(telling -> told(telling, position))
                .map(changes -> changes.isEmpty() ? "of no change" : changes.toString())
                .distinct()
                .toList();
    }

    private static List<Entry> told(Telling telling, long position) {
        return telling.answer().changes().stream()
                .filter(change -> change.modified() == position)
                .toList();
    }

    /** When anybody was first told that the store was at this position or behind it. */
    private static long firstTold(Facts history, long position) {
        return history.calls().stream()
                .filter(call -> call.ok() && answer(call).position() >= position)
                .mapToLong(Call::end)
                .min()
                .orElseThrow();
    }

    /** By position: what most watches were told. */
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
        return changes.toString().equals(said.group(what))
                || changes.stream().anyMatch(change -> change.toString().equals(said.group(what)));
    }

    private static Entry before(Facts history, Matcher said) {
        String key = said.group(2).replaceFirst("^the deletion of ", "").split(" ")[0];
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

    /** The calls with this request, the first group, that were answered at this position, the second. */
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

    private static String words(Entry entry) {
        return entry + " of position " + entry.modified();
    }

    private static boolean told(Call call, String entry) {
        return entry.equals("nothing")
                || entries(answer(call)).map(ClaimsTest::words).anyMatch(entry::equals);
    }

    /** Whether the store held this when the call took effect, or at an older position for which it asked, or the call itself wrote it. */
    private static boolean stood(Facts history, Call call, String entry) {
        StoreAnswer answer = answer(call);
        long now = answer.changed() ? answer.position() - 1 : answer.position();
        return entry.equals("nothing")
                || Stream.concat(Stream.of(now), asOf(request(call)))
                        .flatMap(position -> state(history, position).values().stream())
                        .flatMap(held -> Stream.of(held, held.withoutValue()))
                        .anyMatch(held -> words(held).equals(entry))
                || (request(call).toString().contains(value(entry)) && entry.endsWith(" " + answer.position()));
    }

    private static Stream<Long> asOf(StoreRequest request) {
        return request instanceof Txn txn
                ? Stream.concat(txn.then().stream(), txn.otherwise().stream()).flatMap(ClaimsTest::asOf)
                : request instanceof Get get && get.at() > 0 ? Stream.of(get.at()) : Stream.of();
    }

    private static String value(String entry) {
        return entry.replaceFirst("^\\S+ = (.*) \\(version .*", "$1");
    }

    private static boolean wentWrong(Facts history, Call call, StoreRequest request, StoreAnswer answer, Matcher said) {
        if (!(request instanceof Txn txn) || !(answer instanceof Decided decided)) {
            return false;
        }
        StoreAnswer whole = answer(call);
        Map<String, Entry> state = state(history, whole.changed() ? whole.position() - 1 : whole.position());
        boolean holds = txn.comparisons().stream().allMatch(each -> each.holds(state.get(each.key())));
        if (holds != decided.succeeded()) {
            return holds == said.group(3).startsWith("its");
        }
        List<StoreRequest> steps = holds ? txn.then() : txn.otherwise();
        return IntStream.range(0, steps.size())
                .anyMatch(i ->
                        wentWrong(history, call, steps.get(i), decided.answers().get(i), said));
    }

    private static Stream<Call> writers(Facts history, String entry) {
        String value = value(entry);
        return history.calls().stream().filter(call -> (request(call) + " ").matches(".* = " + value + "[\\], ].*"));
    }

    /** Deletions without an answer that can have made what the log has at a position, because they were sent before anybody was told of it. */
    private static List<Call> unanswered(Facts history, long position) {
        return sent(history, request -> deletes(history, request, position)).stream()
                .filter(call -> !call.ok() && !call.failed() && call.begin() < firstTold(history, position))
                .toList();
    }

    /** Whether the request is a deletion, and makes of the state before the position just what the log has there. */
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
