package io.schism.checkers.linear;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.LIST;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.Lines;
import io.schism.checkers.MessageVerifier;
import io.schism.checkers.MessageVerifier.Call;
import io.schism.checkers.MessageVerifier.CallHistory;
import io.schism.checkers.Trials;
import io.schism.checkers.Verdict;
import io.schism.checkers.catalog.Models;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.oracle.BruteForce;
import io.schism.checkers.oracle.RandomHistories;
import io.schism.checkers.oracle.ReferenceCounter;
import io.schism.checkers.oracle.ReferenceLock;
import io.schism.checkers.oracle.ReferenceModel;
import io.schism.checkers.oracle.ReferenceMultiRegister;
import io.schism.checkers.oracle.ReferenceQueue;
import io.schism.checkers.oracle.ReferenceRegister;
import io.schism.checkers.oracle.ReferenceSet;
import io.schism.checkers.oracle.ReferenceVersionedRegister;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Verifies that a counterexample is small, consists of unmodified operations of the history, and is invalid on its own,
 * and that its message is true of the whole history.
 */
@Timeout(value = 10, unit = java.util.concurrent.TimeUnit.MINUTES)
@Tag(Trials.TAG)
class EvidenceTest {
    private static final int HISTORIES = Math.max(20, Trials.of(200));
    private static final String CALL = "(\\S+(?: [^;:]*?)? by process \\d+ \\(operation \\d+\\))";
    private static final String OUTCOME = "((?:succeeded|returned .+?) at \\S+ s)";
    private static final Set<String> QUERIES = Set.of("read", "get", "dequeue");

    static List<String> models() {
        return Models.names();
    }

    @ParameterizedTest
    @MethodSource("models")
    void messageIsTrueOfWholeHistory(String name) {
        int invalid = 0;
        for (long seed = 1; seed <= HISTORIES; seed++) {
            ReferenceModel start = ReferenceModel.named(name);
            Random random = new Random(seed);
            int length = seed % 8 == 0 ? 30 : 11;
            History history = timed(RandomHistories.generate(start, random, 2 + random.nextInt(3), length));
            CheckResult result = Linearizable.of(Models.named(name))
                    .check(history, Budget.ofDefaults().withThreads(1));
            if (result.verdict() != Verdict.INVALID) {
                continue;
            }
            invalid++;
            Evidence evidence = result.evidence().get(0);
            MessageVerifier.assertRecorded(history, evidence);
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
                    .as("%s, seed %d: the prefix up to the failing operation is invalid", name, seed)
                    .isFalse();
            assertThat(BruteForce.linearizable(upTo(history, failing - 1), start))
                    .as("%s, seed %d: the prefix before the failing operation is valid", name, seed)
                    .isTrue();
            assertThat(result.firstViolationTime())
                    .hasValue(upTo.get(upTo.size() - 1).time());
            Call target = ending(new CallHistory(history), failing);
            assertThat(result.reason())
                    .contains(": " + describe(name, target) + " " + outcome(name, target) + ", but ");
            messageVerifier(name, upTo, failing, start).assertTrue(history, result.reason());
        }
        assertThat(invalid).isGreaterThan(HISTORIES / 20);
    }

    private static Evidence evidence(String model, String lines) {
        CheckResult result = Linearizable.of(Models.named(model)).check(Lines.history(lines), Budget.ofDefaults());
        assertThat(result.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(result.reason()).isEqualTo(result.evidence().get(0).message());
        return result.evidence().get(0);
    }

    private static List<String> shown(Evidence evidence) {
        return evidence.operations().stream()
                .filter(operation -> operation.type() != Operation.Type.INVOKE)
                .map(operation -> operation.type().word() + " " + operation.f() + " " + operation.value())
                .toList();
    }

    @Test
    void reportsValueThatWasNeverWritten() {
        Evidence evidence = evidence("register", """
                0 invoke write 1
                0 ok write 1
                0 invoke read
                0 ok read 7
                """);

        assertThat(evidence.message())
                .isEqualTo("Not linearizable: read by process 0 (operation 3) returned 7, but 7 was never written");
        assertThat(shown(evidence)).containsExactly("ok write 1", "ok read 7");
        assertThat(evidence.details()).containsEntry("lastState", List.of(1L));
    }

    @Test
    void reportsAbortedReadWhenWriteFailed() {
        Evidence evidence = evidence("register", """
                0 invoke write 7
                0 fail write 7
                1 invoke read
                1 ok read 7
                """);

        assertThat(evidence.message())
                .isEqualTo(
                        "Aborted read: read by process 1 (operation 3) returned 7, but 7 was never written: write 7 by process 0 (operation 1) failed");
        assertThat(shown(evidence)).containsExactly("fail write 7", "ok read 7");
    }

    @Test
    void reportsStaleReadWithOverwritingCallAndTime() {
        Evidence evidence = evidence("register", """
                0 invoke write 3 @12000
                0 ok write 3 @12100
                1 invoke read null @12200
                1 ok read null @12300
                """);

        assertThat(evidence.message())
                .isEqualTo(
                        "Stale read: read by process 1 (operation 3) returned null at 12.300 s, but write 3 by process 0"
                                + " (operation 1) had already succeeded at 12.100 s, and no operation wrote null in between");
        assertThat(evidence.details()).containsEntry("replacedBy", 0L);
    }

    @Test
    void reportsKeyNodesAndVersions() {
        List<Operation> operations = Lines.history("""
               0 invoke write [x] [null,7] @1000
               0 ok write [x] [1,7] @1100
               1 invoke read [x] null @1200
               1 ok read [x] [0,null] @1300
               """).operations().stream()
                .map(op -> new Operation(
                        op.index(),
                        op.time(),
                        op.process(),
                        op.type(),
                        op.f(),
                        op.key(),
                        op.value(),
                        null,
                        "n" + (op.process() + 1)))
                .toList();

        CheckResult result =
                Linearizable.of(Models.named("versioned-register")).check(History.of(operations), Budget.ofDefaults());

        assertThat(result.reason())
                .isEqualTo("Stale read: read on n2 (key x, operation 3) returned null (version 0) at 1.300 s, but"
                        + " write 7 on n1 (operation 1) had already returned 7 (version 1) at 1.100 s, and no"
                        + " operation wrote null in between");
    }

    /** The cas observed 7, so it was applied before the write of 1 even though it completed later. */
    @Test
    void keepsDecidingCallsAndTheirCompletions() {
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
        assertThat(evidence.message())
                .endsWith("returned 5, but in every legal order of the operations up to that point, the state is 1");
        assertThat(evidence.details().get("paths")).asInstanceOf(LIST).isNotEmpty();
    }

    @Test
    void reportsMissingElementOfLongRead() {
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

        assertThat(evidence.message())
                .isEqualTo(
                        "Missing element: read by process 1 (operation 121) returned [0, 1, 2, 3, 4, 5, …] (59 elements),"
                                + " but add 14 by process 0 (operation 29) had already succeeded, and no operation"
                                + " removed 14 in between");
        assertThat(evidence.operations()).hasSize(4);
    }

    @Test
    void countsIndeterminateDequeuesAgainstMissingElements() {
        Evidence evidence = evidence("unordered-queue", """
                0 invoke enqueue 1
                0 ok enqueue 1
                0 invoke enqueue 2
                0 ok enqueue 2
                1 invoke dequeue
                1 info dequeue
                0 invoke dequeue
                0 ok dequeue null
                """);

        assertThat(evidence.message())
                .contains("but 2 or an earlier element was in the queue")
                .endsWith(
                        "of 2 such elements that no dequeue had returned, 1 indeterminate dequeue cannot have removed all");
    }

    @Test
    void reportsEarliestViolationAcrossKeys() {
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

        assertThat(result.firstViolationTime()).hasValue(148_000_000);
        assertThat(result.details()).containsEntry("invalidKeyCount", 2L);
    }

    /** Returns the prefix up to the given index. Calls that fail, even later, have no effect and are omitted. */
    private static History upTo(History history, long last) {
        List<Operation> before = new ArrayList<>();
        for (int i = 0; i <= last; i++) {
            int pair = history.pairOf(i);
            boolean failed = pair != History.NONE && history.get(pair).type() == Operation.Type.FAIL;
            if (!failed && history.get(i).type() != Operation.Type.FAIL) {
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

    /**
     * Returns a verifier for every form of violation message. {@code upTo} is the prefix of the history that ends at
     * {@code failingIndex}.
     */
    private static MessageVerifier messageVerifier(
            String model, History upTo, long failingIndex, ReferenceModel start) {
        String call = CALL + " (?:succeeded|returned .+?) at \\S+ s, but ";
        String generic = "Not linearizable: " + call;
        boolean reads = Set.of("read", "get", "contains")
                        .contains(ending(new CallHistory(upTo), failingIndex)
                                .invocation()
                                .f())
                || (model.equals("multi-register")
                        && writes(model, ending(new CallHistory(upTo), failingIndex))
                                .isEmpty());
        return new MessageVerifier()
                .add(
                        generic + "a set cannot contain (\\S+) twice",
                        (history, match) -> ((List<?>) Objects.requireNonNull(resolve(model, history, match.group(1))
                                                .response()))
                                        .stream()
                                                .filter(each -> match.group(2).equals(String.valueOf(each)))
                                                .count()
                                > 1)
                .add(
                        generic + "(.+) was never (?:written|added|enqueued)",
                        (history, match) -> writers(model, history, match.group(2), any -> true)
                                .isEmpty())
                .add(
                        (reads ? "Aborted read: " + call : generic) + "(.+) was never (?:written|added|enqueued): "
                                + CALL + " failed(, as did every other attempt)?",
                        (history, match) -> {
                            List<Call> writers = writers(model, history, match.group(2), any -> true);
                            return writers.stream().allMatch(Call::failed)
                                    && writers.contains(resolve(model, history, match.group(3)))
                                    && (match.group(4) == null) == (writers.size() == 1);
                        })
                .add(
                        (reads ? "Future read: " + call : generic)
                                + "(.+) had not been (?:written|added|enqueued) yet; the first operation to do so, "
                                + CALL + ", was invoked later",
                        (history, match) -> {
                            List<Call> writers = writers(model, history, match.group(2), each -> !each.failed());
                            return writers.get(0).equals(resolve(model, history, match.group(3)))
                                    && writers.get(0).begin() > failingIndex;
                        })
                .add(
                        (reads ? "(?:Stale read|Lost write): " + call : "(?:Not linearizable|Lost write): " + call)
                                + CALL + " had already " + OUTCOME
                                + ", and no operation (?:wrote|added) (.+?) in between(?:; " + CALL
                                + " had been applied earlier, because " + CALL + " observed it)?"
                                + "(?:; every later read returned the old value too|; .+ then succeeded on the old value)?",
                        (history, match) -> replaced(model, history, match, failingIndex))
                .add(
                        "(?:Stale read|Not linearizable): " + call + CALL + " had already " + OUTCOME
                                + ", and (the version never decreases|each write increases the version"
                                + "|each version is written only once)",
                        (history, match) -> {
                            Call target = resolve(model, history, match.group(1));
                            Call other = resolve(model, history, match.group(2));
                            int order = Long.compare(number(other), number(target));
                            if (match.group(4).endsWith("once")) {
                                return order == 0 && other.end() < target.end();
                            }
                            return completedBefore(model, other, match.group(3), target)
                                    && order >= (target.invocation().f().equals("read") ? 1 : 0);
                        })
                .add(
                        "(?:Stale read|Not linearizable): " + call + CALL + " had already " + OUTCOME
                                + "(?:, at least (\\d+) was added in between)?, and no operation subtracts",
                        (history, match) -> {
                            Call target = resolve(model, history, match.group(1));
                            Call other = resolve(model, history, match.group(2));
                            long added = match.group(4) == null ? 0 : Long.parseLong(match.group(4));
                            return completedBefore(model, other, match.group(3), target)
                                    && number(other) + added + amount(target) > number(target)
                                    && history.calls().stream().allMatch(each -> each.failed() || amount(each) >= 0)
                                    && added
                                            <= history.calls().stream()
                                                    .filter(each -> each.ok()
                                                            && each.begin() > other.end()
                                                            && each.end() < target.begin())
                                                    .mapToLong(EvidenceTest::amount)
                                                    .sum();
                        })
                .add(
                        "Missing element: " + call + CALL + " had already " + OUTCOME
                                + ", and no operation removed (.+) in between",
                        (history, match) -> {
                            Call add = resolve(model, history, match.group(2));
                            return completedBefore(model, add, match.group(3), resolve(model, history, match.group(1)))
                                    && add.invocation().f().equals("add")
                                    && String.valueOf(add.invocation().value()).equals(match.group(4))
                                    && history.effective("remove").stream()
                                            .filter(remove -> String.valueOf(
                                                            remove.invocation().value())
                                                    .equals(match.group(4)))
                                            .noneMatch(remove ->
                                                    remove.begin() < failingIndex && remove.end() > add.begin());
                        })
                .add(
                        generic + "(\\S+)(?: or an earlier element)? was( ahead of it)? in the queue: " + CALL + " "
                                + OUTCOME + " before (?:this dequeue|any enqueue of (.+)) was invoked, and"
                                + " (?:no operation dequeued it in between(?:, because " + CALL + " did so later)?"
                                + "|of (\\d+) such elements that no dequeue had returned,"
                                + " (\\d+) indeterminate dequeues? cannot have removed all)",
                        (history, match) -> {
                            Call target = resolve(model, history, match.group(1));
                            Call put = resolve(model, history, match.group(4));
                            boolean first = match.group(3) == null
                                    ? put.end() < target.begin() && target.response() == null
                                    : String.valueOf(target.response()).equals(match.group(6))
                                            && model.equals("fifo-queue")
                                            && writers(model, history, match.group(6), each -> !each.failed()).stream()
                                                    .allMatch(each -> put.end() < each.begin());
                            List<Call> earlier = history.effective("dequeue").stream()
                                    .filter(each -> each.begin() < failingIndex)
                                    .toList();
                            long indeterminate =
                                    earlier.stream().filter(each -> !each.ok()).count();
                            boolean stayed = match.group(7) != null
                                    ? String.valueOf(resolve(model, history, match.group(7))
                                                    .response())
                                            .equals(match.group(2))
                                    : match.group(8) == null
                                            ? indeterminate == 0
                                            : indeterminate == Long.parseLong(match.group(9))
                                                    && indeterminate < Long.parseLong(match.group(8));
                            return first
                                    && stayed
                                    && completedBefore(model, put, match.group(5), target)
                                    && String.valueOf(put.invocation().value()).equals(match.group(2))
                                    && earlier.stream()
                                            .noneMatch(each -> each.ok()
                                                    && String.valueOf(each.response())
                                                            .equals(match.group(2)));
                        })
                .add(
                        "Duplicate dequeue: " + call
                                + "(.+) had by then been dequeued (\\S+)(?: times)? and enqueued at most (\\S+)(?: times)?",
                        (history, match) -> {
                            long taken = history.ok("dequeue").stream()
                                    .filter(each -> each.end() <= failingIndex
                                            && String.valueOf(each.response()).equals(match.group(2)))
                                    .count();
                            long put = writers(
                                            model,
                                            history,
                                            match.group(2),
                                            each -> !each.failed() && each.begin() < failingIndex)
                                    .size();
                            return taken == times(match.group(3)) && put == times(match.group(4)) && taken > put;
                        })
                .add(
                        generic + "in every legal order of the operations up to that point, the state is (.+?)"
                                + "( or (\\d+) other values?)?"
                                + "(; \\d+ unobserved indeterminate operations? cannot explain it either)?",
                        (history, match) -> {
                            Set<String> possible = BruteForce.observableStates(upTo, start).stream()
                                    .map(EvidenceTest::shown)
                                    .collect(Collectors.toSet());
                            Set<String> named = Set.of(match.group(2).split(" or "));
                            long more = match.group(4) == null ? 0 : Long.parseLong(match.group(4));
                            boolean approximate =
                                    match.group(2).contains("an unobserved value") || model.equals("fencing-lock");
                            return approximate
                                    ? named.stream()
                                            .allMatch(state -> possible.stream()
                                                    .anyMatch(each -> model.equals("fencing-lock")
                                                            ? each.startsWith(state.split(", next|\"$")[0])
                                                            : each.equals(state)
                                                                    || state.equals(each.replaceFirst(
                                                                            "\\S+", "an unobserved value"))))
                                    : possible.containsAll(named)
                                            && (match.group(5) != null || possible.size() == named.size() + more);
                        })
                .add(
                        generic
                                + "at every possible linearization point it conflicts with (.+) completed in the meantime",
                        (history, match) -> {
                            Call target = resolve(model, history, match.group(1));
                            return history.calls().stream()
                                    .anyMatch(other -> other.end() > target.begin() && other.end() < target.end());
                        })
                .add(generic + "no order of the operations up to that point allows this", (history, match) -> true);
    }

    /** Returns the version or the total in a response. */
    private static long number(Call call) {
        Object number = call.response() instanceof List<?> pair ? pair.get(0) : call.response();
        return number instanceof Long value ? value : 0;
    }

    private static long amount(Call call) {
        Operation request = call.invocation();
        return request.f().equals("read") ? 0 : request.value() instanceof Long amount ? amount : 1;
    }

    @Test
    void reportsConflictWhenConcurrentAcquiresBothSucceed() {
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
                .isEqualTo("Not linearizable: acquire by process 0 (operation 3) succeeded, but at every possible"
                        + " linearization point it conflicts with acquire by process 1 (operation 2), which"
                        + " completed in the meantime");
    }

    @Test
    void reportsConflictWhenConcurrentCasCallsBothSucceed() {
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

    private static boolean completedBefore(String model, Call call, String outcome, Call target) {
        return call.ok() && call.end() < target.begin() && outcome(model, call).equals(outcome);
    }

    private static Call ending(CallHistory history, long index) {
        return history.calls().stream()
                .filter(call -> call.completion().index() == index)
                .findFirst()
                .orElseThrow(() -> new AssertionError("no call ends at operation " + index));
    }

    /** Returns the call that a message refers to, and asserts that the message describes it correctly. */
    private static Call resolve(String model, CallHistory history, String text) {
        Call call = ending(history, Long.parseLong(text.substring(text.lastIndexOf(' ') + 1, text.length() - 1)));
        assertThat(text).isEqualTo(describe(model, call));
        return call;
    }

    private static String describe(String model, Call call) {
        Operation request = call.invocation();
        String argument = request.value() == null ? "" : " " + format(model, request.value());
        if (request.f().equals("cas")
                && !model.equals("versioned-register")
                && request.value() instanceof List<?> pair) {
            argument = " " + pair.get(0) + " to " + pair.get(1);
        }
        return request.f() + argument + " by process " + request.process() + " (operation "
                + call.completion().index() + ")";
    }

    private static String outcome(String model, Call call) {
        boolean echoed = call.response() == null
                || Objects.equals(call.response(), call.invocation().value());
        return (echoed && !QUERIES.contains(call.invocation().f())
                        ? "succeeded"
                        : "returned " + format(model, call.response()))
                + String.format(Locale.ROOT, " at %.3f s", call.completion().time() / 1e9);
    }

    private static String format(String model, @Nullable Object value) {
        return model.equals("versioned-register") && value instanceof List<?> pair
                ? pair.get(1) + (pair.get(0) == null ? "" : " (version " + pair.get(0) + ")")
                : String.valueOf(value);
    }

    private static boolean replaced(String model, CallHistory history, Matcher match, long failingIndex) {
        Call target = resolve(model, history, match.group(1));
        Call other = resolve(model, history, match.group(2));
        String value = match.group(4);
        List<Call> writers = writers(
                model, history, value, each -> !each.failed() && each.begin() < failingIndex && !each.equals(target));
        boolean before = completedBefore(model, other, match.group(3), target) && rulesOut(model, other, value);
        if (match.group(5) == null) {
            return before && writers.stream().allMatch(each -> each.end() < other.begin());
        }
        Call observer = resolve(model, history, match.group(6));
        return before
                && writers.equals(List.of(resolve(model, history, match.group(5))))
                && sees(model, observer).contains(value)
                && observer.end() < other.begin();
    }

    /** Returns the calls that write the given value, which is spelled as in the messages. */
    private static List<Call> writers(String model, CallHistory history, String value, Predicate<Call> filter) {
        return history.calls().stream()
                .filter(filter)
                .filter(call -> writes(model, call).contains(value))
                .toList();
    }

    private static Set<String> writes(String model, Call call) {
        Object value = call.invocation().value();
        return switch (call.invocation().f()) {
            case "write", "put", "cas" -> {
                Object payload =
                        model.equals("versioned-register") ? ((List<?>) Objects.requireNonNull(value)).get(1) : value;
                yield Set.of(
                        String.valueOf(call.invocation().f().equals("cas") ? ((List<?>) payload).get(1) : payload));
            }
            case "add", "enqueue" -> Set.of(String.valueOf(value));
            case "txn" -> steps(call, "w");
            default -> Set.of();
        };
    }

    private static Set<String> sees(String model, Call call) {
        Object response = call.response();
        return switch (call.invocation().f()) {
            case "read", "get" ->
                Set.of(String.valueOf(
                        model.equals("versioned-register")
                                ? ((List<?>) Objects.requireNonNull(response)).get(1)
                                : response));
            case "cas" -> {
                Object payload = model.equals("versioned-register")
                        ? ((List<?>) Objects.requireNonNull(call.invocation().value())).get(1)
                        : call.invocation().value();
                yield Set.of(String.valueOf(((List<?>) Objects.requireNonNull(payload)).get(0)));
            }
            case "txn" -> steps(call, "r");
            default -> Set.of();
        };
    }

    private static Set<String> steps(Call call, String kind) {
        Object value = call.ok() ? call.response() : call.invocation().value();
        return ((List<?>) Objects.requireNonNull(value))
                .stream()
                        .map(step -> (List<?>) step)
                        .filter(step -> kind.equals(step.get(0)))
                        .map(step -> step.get(1) + " = " + step.get(2))
                        .collect(Collectors.toSet());
    }

    /** Returns whether the call proves that the object did not hold {@code value} right after the call was applied. */
    private static boolean rulesOut(String model, Call call, String value) {
        if (call.invocation().f().equals("txn")) {
            String register = value.substring(0, value.indexOf(' '));
            List<String> states = ((List<?>) Objects.requireNonNull(call.response()))
                    .stream()
                            .map(step -> (List<?>) step)
                            .filter(step -> register.equals(step.get(1)))
                            .map(step -> step.get(1) + " = " + step.get(2))
                            .toList();
            return !states.isEmpty() && !states.get(states.size() - 1).equals(value);
        }
        if (model.equals("set")) {
            return switch (call.invocation().f()) {
                case "remove" -> String.valueOf(call.invocation().value()).equals(value);
                case "contains" ->
                    String.valueOf(call.invocation().value()).equals(value) && Boolean.FALSE.equals(call.response());
                case "read" ->
                    ((List<?>) Objects.requireNonNull(call.response()))
                            .stream().noneMatch(each -> String.valueOf(each).equals(value));
                default -> false;
            };
        }
        Set<String> after =
                Set.of("read", "get").contains(call.invocation().f()) ? sees(model, call) : writes(model, call);
        return !after.contains(value);
    }

    /** Formats a state as the checker's violation messages do. */
    private static String shown(ReferenceModel state) {
        if (state instanceof ReferenceRegister cell) {
            return cell.value() instanceof String text ? '"' + text + '"' : String.valueOf(cell.value());
        }
        if (state instanceof ReferenceVersionedRegister versioned) {
            return versioned.value() + " (version " + versioned.version() + ")";
        }
        if (state instanceof ReferenceMultiRegister pair) {
            return String.valueOf(pair.values());
        }
        if (state instanceof ReferenceLock lock) {
            String owner = lock.owner() < 0 ? "free" : "held by process " + lock.owner();
            return '"' + owner + (lock.fenced() ? "" : '"');
        }
        if (state instanceof ReferenceSet set) {
            return String.valueOf(new TreeSet<>(set.held()));
        }
        if (state instanceof ReferenceQueue line) {
            List<Object> waiting = new ArrayList<>(line.waiting());
            if (!line.ordered()) {
                waiting.sort(java.util.Comparator.comparing(String::valueOf));
            }
            return String.valueOf(waiting);
        }
        return String.valueOf(((ReferenceCounter) state).total());
    }
}
