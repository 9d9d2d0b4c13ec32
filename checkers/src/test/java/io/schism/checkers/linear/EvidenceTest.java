package io.schism.checkers.linear;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.LIST;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Claims;
import io.schism.checkers.Claims.Call;
import io.schism.checkers.Claims.Facts;
import io.schism.checkers.Evidence;
import io.schism.checkers.Lines;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.model.Models;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What is shown of a history that is not linearizable is few, was recorded so, fails by itself, and what is said of it is true of the whole history. */
@Timeout(value = 10, unit = java.util.concurrent.TimeUnit.MINUTES)
class EvidenceTest {
    private static final int HISTORIES = 200;

    static List<String> models() {
        return Models.names();
    }

    @ParameterizedTest
    @MethodSource("models")
    void isTrueOfTheWholeHistory(String name) {
        int convicted = 0;
        for (long seed = 1; seed <= HISTORIES; seed++) {
            Toy start = Toy.named(name);
            Random random = new Random(seed);
            int length = seed % 8 == 0 ? 30 : 11;
            History history = timed(RandomHistories.make(start, random, 2 + random.nextInt(3), length));
            CheckResult result = Linearizable.of(Models.named(name))
                    .check(history, Budget.ofDefaults().withThreads(1));
            if (result.verdict() != Verdict.INVALID) {
                continue;
            }
            convicted++;
            Evidence evidence = result.evidence().get(0);
            Claims.demandRecorded(history, evidence);
            History shown = History.of(evidence.operations());
            assertThat(Linearizable.of(Models.named(name))
                            .check(shown, Budget.ofDefaults())
                            .verdict())
                    .as("%s, seed %d: %s", name, seed, evidence)
                    .isEqualTo(Verdict.INVALID);
            if (length > 20) {
                continue;
            }
            assertThat(BruteForce.linearizable(shown, start)).isFalse();
            long failing = (Long) Objects.requireNonNull(evidence.details().get("failing"));
            History upTo = upTo(history, failing);
            assertThat(BruteForce.linearizable(upTo, start))
                    .as("%s, seed %d: fails there", name, seed)
                    .isFalse();
            assertThat(BruteForce.linearizable(upTo(history, failing - 1), start))
                    .as("%s, seed %d: not before", name, seed)
                    .isTrue();
            assertThat(result.contradictedAt())
                    .hasValue(upTo.get(upTo.size() - 1).time());
            claims(name, upTo, failing, start).demand(history, result.reason());
        }
        assertThat(convicted).isGreaterThan(HISTORIES / 20);
    }

    private static Evidence evidence(String model, String lines) {
        CheckResult result = Linearizable.of(Models.named(model)).check(Lines.history(lines), Budget.ofDefaults());
        assertThat(result.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(result.reason()).isEqualTo(result.evidence().get(0).contradiction());
        return result.evidence().get(0);
    }

    private static List<String> shown(Evidence evidence) {
        return evidence.operations().stream()
                .filter(operation -> operation.type() != Operation.Type.INVOKE)
                .map(operation -> operation.type().word() + " " + operation.f() + " " + operation.value())
                .toList();
    }

    @Test
    void saysWhatWasNeverWritten() {
        Evidence evidence = evidence("register", """
                0 invoke write 1
                0 ok write 1
                0 invoke read
                0 ok read 7
                """);

        assertThat(evidence.contradiction())
                .isEqualTo("read 7 by process 0 (operation 3) cannot be explained: 7 was never written");
        assertThat(shown(evidence)).containsExactly("ok write 1", "ok read 7");
        assertThat(evidence.details()).containsEntry("lastState", List.of(1L));
    }

    @Test
    void saysWhichWriteFailed() {
        Evidence evidence = evidence("register", """
                0 invoke write 7
                0 fail write 7
                1 invoke read
                1 ok read 7
                """);

        assertThat(evidence.contradiction())
                .endsWith("cannot be explained: 7 was never written: write 7 by process 0 (operation 1) failed");
        assertThat(shown(evidence)).containsExactly("fail write 7", "ok read 7");
    }

    @Test
    void saysWhatReplacedTheValueAndWhen() {
        Evidence evidence = evidence("register", """
                0 invoke write 3 @12000
                0 ok write 3 @12100
                1 invoke read null @12200
                1 ok read null @12300
                """);

        assertThat(evidence.contradiction())
                .endsWith(
                        "cannot be explained: after write 3 by process 0 (operation 1) ended at 12.100 s, nobody wrote"
                                + " null until this call ended");
        assertThat(evidence.details()).containsEntry("replacedBy", 0L);
    }

    /** The write of 5 found 7, so it took effect before 1 was written, though it ended after. */
    @Test
    void keepsWhatDecidesWithItsOutcome() {
        Evidence evidence = evidence("cas-register", """
                0 invoke write 7
                0 ok write 7
                1 invoke cas [7, 5]
                2 invoke write 1
                2 ok write 1
                1 ok cas [7, 5]
                1 invoke read
                1 ok read 5
                """);

        assertThat(shown(evidence)).containsExactly("ok write 7", "ok write 1", "ok cas [7, 5]", "ok read 5");
        assertThat(evidence.contradiction())
                .endsWith("cannot be explained: in every order of the operations up to then it finds the state 1");
        assertThat(evidence.details().get("paths")).asInstanceOf(LIST).isNotEmpty();
    }

    @Test
    void saysWhatIsMissingInALongRead() {
        StringBuilder lines = new StringBuilder();
        List<Long> elements = new ArrayList<>();
        for (long element = 0; element < 60; element++) {
            lines.append("0 invoke add ")
                    .append(element)
                    .append("\n0 ok add ")
                    .append(element)
                    .append('\n');
            elements.add(element);
        }
        elements.remove(14L);

        Evidence evidence = evidence("set", lines + "1 invoke read\n1 ok read " + elements);

        assertThat(evidence.contradiction())
                .isEqualTo(
                        "read [0, 1, 2, 3, 4, 5, …] (59 elements) by process 1 (operation 121) cannot be explained: 14 is"
                                + " missing: after add 14 by process 0 (operation 29) ended, nobody removed"
                                + " it until this call ended");
        assertThat(evidence.operations()).hasSize(4);
    }

    @Test
    void tellsWhenTheFirstOfAllKeysFailed() {
        CheckResult result = Linearizable.of(Models.named("register")).check(Lines.history("""
                        0 invoke write [x] 1 @100
                        0 ok write [x] 1 @110
                        0 invoke write [x] 2 @120
                        0 ok write [x] 2 @130
                        0 invoke read [x] null @140
                        0 ok read [x] 1 @148
                        1 invoke read [y] null @9000
                        1 ok read [y] 1 @9230
                        """), Budget.ofDefaults());

        assertThat(result.contradictedAt()).hasValue(148_000_000);
        assertThat(result.details()).containsEntry("invalidKeyCount", 2L);
    }

    /** What had happened by then. What failed later took no effect, so it is left out. */
    private static History upTo(History history, long last) {
        List<Operation> before = new ArrayList<>();
        for (int i = 0; i <= last; i++) {
            int pair = history.pairOf(i);
            boolean refused = pair != History.NONE && history.get(pair).type() == Operation.Type.FAIL;
            if (!refused && history.get(i).type() != Operation.Type.FAIL) {
                before.add(history.get(i));
            }
        }
        return History.of(before);
    }

    private static History timed(History history) {
        List<Operation> operations = new ArrayList<>();
        for (Operation each : history.operations()) {
            operations.add(new Operation(
                    each.index(),
                    each.index() * 1_000_000,
                    each.process(),
                    each.type(),
                    each.f(),
                    each.key(),
                    each.value(),
                    each.error()));
        }
        return History.of(operations);
    }

    /** The sentences, for one history and what had happened when the call in question returned. */
    private static Claims claims(String model, History upTo, long then, Toy start) {
        String call = "CALL cannot be explained: ";
        return new Claims()
                .add(
                        "CALL holds (\\S+) twice, which a set cannot",
                        (history, said) -> ((List<?>) Objects.requireNonNull(
                                                history.named(said.group(1)).answer()))
                                        .stream()
                                                .filter(each -> said.group(2).equals(String.valueOf(each)))
                                                .count()
                                > 1)
                .add(
                        call + "(.+) was never (?:written|added|enqueued)",
                        (history, said) -> writers(model, history, said.group(2), any -> true)
                                .isEmpty())
                .add(
                        call
                                + "(.+) was never (?:written|added|enqueued): CALL failed(, as did all others that tried)?",
                        (history, said) -> {
                            List<Call> writers = writers(model, history, said.group(2), any -> true);
                            return writers.stream().allMatch(Call::failed)
                                    && writers.contains(history.named(said.group(3)))
                                    && (said.group(4) == null) == (writers.size() == 1);
                        })
                .add(
                        call
                                + "(.+) had not been (?:written|added|enqueued) then; the first to do so was CALL, which began"
                                + " later",
                        (history, said) -> {
                            List<Call> writers = writers(model, history, said.group(2), each -> !each.failed());
                            return writers.get(0).equals(history.named(said.group(3)))
                                    && writers.get(0).begin() > then;
                        })
                .add(
                        call + "after CALL ended at (\\S+) s, nobody (?:wrote|added) (.+?) until this call ended"
                                + "(?:; CALL had taken effect before, as CALL shows)?",
                        (history, said) -> replaced(model, history, said, then))
                .add(
                        call + "(.+) is missing: after CALL ended at (\\S+) s, nobody removed it until this call ended",
                        (history, said) -> {
                            Call add = history.named(said.group(3));
                            return ended(add, said.group(4), history.named(said.group(1)))
                                    && add.begun().f().equals("add")
                                    && String.valueOf(add.begun().value()).equals(said.group(2))
                                    && history.effective("remove").stream()
                                            .filter(remove -> String.valueOf(
                                                            remove.begun().value())
                                                    .equals(said.group(2)))
                                            .noneMatch(remove -> remove.begin() < then && remove.end() > add.begin());
                        })
                .add(
                        call
                                + "(.+) was in the queue( before it)?: CALL ended at (\\S+) s before (?:this call|any enqueue"
                                + " of (.+)) began, and nobody tried to dequeue it until this call ended",
                        (history, said) -> {
                            Call judged = history.named(said.group(1));
                            Call put = history.named(said.group(4));
                            boolean first = said.group(3) == null
                                    ? put.end() < judged.begin() && judged.answer() == null
                                    : String.valueOf(judged.answer()).equals(said.group(6))
                                            && model.equals("fifo-queue")
                                            && writers(model, history, said.group(6), each -> !each.failed()).stream()
                                                    .allMatch(each -> put.end() < each.begin());
                            return first
                                    && ended(put, said.group(5), judged)
                                    && String.valueOf(put.begun().value()).equals(said.group(2))
                                    && history.effective("dequeue").stream()
                                            .filter(each -> each.begin() < then)
                                            .noneMatch(each -> !each.ok()
                                                    || String.valueOf(each.answer())
                                                            .equals(said.group(2)));
                        })
                .add(
                        call + "(.+) had been dequeued (\\S+)(?: times)? then, but enqueued at most (\\S+)(?: times)?",
                        (history, said) -> {
                            long taken = history.ok("dequeue").stream()
                                    .filter(each -> each.end() <= then
                                            && String.valueOf(each.answer()).equals(said.group(2)))
                                    .count();
                            long put = writers(
                                            model,
                                            history,
                                            said.group(2),
                                            each -> !each.failed() && each.begin() < then)
                                    .size();
                            return taken == times(said.group(3)) && put == times(said.group(4)) && taken > put;
                        })
                .add(
                        call
                                + "in every order of the operations up to then it finds the state (.+?)( or one of (\\d+) more)?"
                                + "(; what (?:another one|(\\d+) others) without an answer may have done does not explain it"
                                + " either)?",
                        (history, said) -> {
                            Set<String> possible = BruteForce.found(upTo, start).stream()
                                    .map(EvidenceTest::shown)
                                    .collect(Collectors.toSet());
                            Set<String> named = Set.of(said.group(2).split(" or "));
                            long more = said.group(4) == null ? 0 : Long.parseLong(said.group(4));
                            boolean vague =
                                    said.group(2).contains("a value nobody read") || model.equals("fencing-lock");
                            return vague
                                    ? named.stream()
                                            .allMatch(state -> possible.stream()
                                                    .anyMatch(each ->
                                                            each.startsWith(state.split("a value|, next|\"$")[0])))
                                    : possible.containsAll(named)
                                            && (said.group(5) != null || possible.size() == named.size() + more);
                        })
                .add(
                        call + "wherever it can take effect, it conflicts with (.+) completed in the meantime",
                        (history, said) -> {
                            Call judged = history.named(said.group(1));
                            return history.calls().stream()
                                    .anyMatch(other -> other.end() > judged.begin() && other.end() < judged.end());
                        })
                .add(call + "it fits no order of the operations up to then", (history, said) -> true);
    }

    @Test
    void namesTheRivalOfAnAcquireThatMayHaveFoundTheLockFree() {
        History history = Lines.history("""
                0 invoke acquire
                1 invoke acquire
                1 ok acquire
                0 ok acquire
                """);

        assertThat(Linearizable.builder(Models.named("mutex"))
                        .build()
                        .check(history, Budget.ofDefaults())
                        .reason())
                .isEqualTo("acquire by process 0 (operation 3) cannot be explained: wherever it can take effect, it"
                        + " conflicts with acquire by process 1 (operation 2), which completed in the meantime");
    }

    @Test
    void namesTheRivalOfACasThatMayHaveFoundItsExpectedValue() {
        History history = Lines.history("""
                0 invoke write 1
                0 ok write 1
                0 invoke cas [1,2]
                1 invoke cas [1,3]
                1 ok cas [1,3]
                0 ok cas [1,2]
                """);

        assertThat(Linearizable.builder(Models.named("cas-register"))
                        .build()
                        .check(history, Budget.ofDefaults())
                        .reason())
                .endsWith("by process 1 (operation 4), which completed in the meantime");
    }

    private static long times(String word) {
        return word.equals("once") ? 1 : word.equals("twice") ? 2 : Long.parseLong(word);
    }

    private static boolean ended(Call call, String seconds, Call judged) {
        return call.ok()
                && call.end() < judged.begin()
                && String.format(java.util.Locale.ROOT, "%.3f", call.ended().time() / 1e9)
                        .equals(seconds);
    }

    private static boolean replaced(String model, Facts history, Matcher said, long then) {
        Call judged = history.named(said.group(1));
        Call other = history.named(said.group(2));
        String value = said.group(4);
        List<Call> writers =
                writers(model, history, value, each -> !each.failed() && each.begin() < then && !each.equals(judged));
        boolean before = ended(other, said.group(3), judged) && rulesOut(model, other, value);
        if (said.group(5) == null) {
            return before && writers.stream().allMatch(each -> each.end() < other.begin());
        }
        Call shows = history.named(said.group(6));
        return before
                && writers.equals(List.of(history.named(said.group(5))))
                && sees(model, shows).contains(value)
                && shows.end() < other.begin();
    }

    /** The calls that write this, as it is named in sentences. */
    private static List<Call> writers(String model, Facts history, String value, Predicate<Call> which) {
        return history.calls().stream()
                .filter(which)
                .filter(call -> writes(model, call).contains(value))
                .toList();
    }

    private static Set<String> writes(String model, Call call) {
        Object value = call.begun().value();
        return switch (call.begun().f()) {
            case "write", "put", "cas" -> {
                Object given =
                        model.equals("versioned-register") ? ((List<?>) Objects.requireNonNull(value)).get(1) : value;
                yield Set.of(String.valueOf(call.begun().f().equals("cas") ? ((List<?>) given).get(1) : given));
            }
            case "add", "enqueue" -> Set.of(String.valueOf(value));
            case "txn" -> steps(call, "w");
            default -> Set.of();
        };
    }

    private static Set<String> sees(String model, Call call) {
        Object answer = call.answer();
        return switch (call.begun().f()) {
            case "read", "get" ->
                Set.of(String.valueOf(
                        model.equals("versioned-register")
                                ? ((List<?>) Objects.requireNonNull(answer)).get(1)
                                : answer));
            case "cas" -> {
                Object given = model.equals("versioned-register")
                        ? ((List<?>) Objects.requireNonNull(call.begun().value())).get(1)
                        : call.begun().value();
                yield Set.of(String.valueOf(((List<?>) Objects.requireNonNull(given)).get(0)));
            }
            case "txn" -> steps(call, "r");
            default -> Set.of();
        };
    }

    private static Set<String> steps(Call call, String kind) {
        Object value = call.ok() ? call.answer() : call.begun().value();
        return ((List<?>) Objects.requireNonNull(value))
                .stream()
                        .map(step -> (List<?>) step)
                        .filter(step -> kind.equals(step.get(0)))
                        .map(step -> step.get(1) + " = " + step.get(2))
                        .collect(Collectors.toSet());
    }

    /** Whether another value was there when this call had taken effect. */
    private static boolean rulesOut(String model, Call call, String value) {
        if (call.begun().f().equals("txn")) {
            String register = value.substring(0, value.indexOf(' '));
            List<String> states = ((List<?>) Objects.requireNonNull(call.answer()))
                    .stream()
                            .map(step -> (List<?>) step)
                            .filter(step -> register.equals(step.get(1)))
                            .map(step -> step.get(1) + " = " + step.get(2))
                            .toList();
            return !states.isEmpty() && !states.get(states.size() - 1).equals(value);
        }
        if (model.equals("set")) {
            return switch (call.begun().f()) {
                case "remove" -> String.valueOf(call.begun().value()).equals(value);
                case "contains" ->
                    String.valueOf(call.begun().value()).equals(value) && Boolean.FALSE.equals(call.answer());
                case "read" ->
                    ((List<?>) Objects.requireNonNull(call.answer()))
                            .stream().noneMatch(each -> String.valueOf(each).equals(value));
                default -> false;
            };
        }
        Set<String> after = Set.of("read", "get").contains(call.begun().f()) ? sees(model, call) : writes(model, call);
        return !after.contains(value);
    }

    /** The state as the sentences name it. */
    private static String shown(Toy state) {
        if (state instanceof Toy.Cell cell) {
            return cell.value() instanceof String text ? '"' + text + '"' : String.valueOf(cell.value());
        }
        if (state instanceof Toy.Versioned versioned) {
            return "[" + versioned.version() + ", " + versioned.value() + "]";
        }
        if (state instanceof Toy.Pair pair) {
            return String.valueOf(pair.values());
        }
        if (state instanceof Toy.Lock lock) {
            String owner = lock.owner() < 0 ? "free" : "held by process " + lock.owner();
            return '"' + owner + (lock.fenced() ? "" : '"');
        }
        if (state instanceof Toy.Elements set) {
            return String.valueOf(new TreeSet<>(set.held()));
        }
        if (state instanceof Toy.Line line) {
            List<Object> waiting = new ArrayList<>(line.waiting());
            if (!line.ordered()) {
                waiting.sort(java.util.Comparator.comparing(String::valueOf));
            }
            return String.valueOf(waiting);
        }
        return String.valueOf(((Toy.Total) state).total());
    }
}
