package io.schism.checkers.spi.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Evidence;
import io.schism.checkers.catalog.Models;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import io.schism.checkers.internal.counter.CounterBounds;
import io.schism.checkers.linear.Linearizable;
import io.schism.checkers.txn.ListAppend;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that the checkers agree on what is a lost write. Process {@code p} runs on node {@code p mod 3}. */
class LossWitnessesTest {
    private static final Checker REGISTER = Linearizable.of(Models.named("cas-register"));

    private final List<Operation> operations = new ArrayList<>();
    private boolean named = true;

    /** Each node has acknowledged one write. A read is a process and the number of writes that it reflects. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0:2 1:2 2:2         | true  | true
            0:3 1:3 0:2 1:2 2:2 | true  | true
            0:2                 | true  | false
            0:2 1:2             | true  | false
            0:2 3:2 1:2         | true  | false
            2:3 0:2 1:2         | true  | false
            0:2 1:2 2:2 0:3     | true  | false
            0:2 1:2             | false | true
            0:2 0:2             | false | false
            """)
    void writeIsLostOnlyIfEveryNodeEndsWithoutIt(String reads, boolean hasNodes, boolean lost) {
        named = hasNodes;
        for (String model : List.of("cas-register", "versioned-register", "counter", "list-append")) {
            operations.clear();
            for (long count = 1; count <= 3; count++) {
                write(model, (int) count - 1, count);
            }
            for (String read : reads.split(" ", -1)) {
                read(model, read.charAt(0) - '0', read.charAt(2) - '0');
            }

            CheckResult result = check(
                    switch (model) {
                        case "counter" -> new CounterBounds(0);
                        case "list-append" -> ListAppend.ofDefaults();
                        default -> Linearizable.of(Models.named(model));
                    });

            Evidence first = result.evidence().get(0);
            assertThat(Harm.of(first)).as(result.reason()).isEqualTo(lost ? Harm.DATA_LOSS : Harm.WRONG_RESULT);
            assertThat(result.reason().startsWith("Lost write: "))
                    .as(result.reason())
                    .isEqualTo(lost);
            if (lost) {
                assertThat(first.operations())
                        .filteredOn(operation -> operation.index() >= operations.size() - 4)
                        .as("the last reads in %s", model)
                        .hasSize(4);
            }
        }
    }

    private void write(String model, int process, long count) {
        switch (model) {
            case "counter" -> call(process, "add", "x", 1L, 1L);
            case "list-append" -> {
                Object append = List.of(List.of("append", "x", count));
                call(process, "txn", null, append, append);
            }
            case "versioned-register" -> call(process, "write", "x", Arrays.asList(null, count), List.of(count, count));
            default -> call(process, "write", "x", count, count);
        }
    }

    private void read(String model, int process, long count) {
        switch (model) {
            case "list-append" ->
                call(
                        process,
                        "txn",
                        null,
                        List.of(Arrays.asList("r", "x", null)),
                        List.of(List.of(
                                "r",
                                "x",
                                LongStream.rangeClosed(1, count).boxed().toList())));
            case "versioned-register" -> call(process, "read", "x", null, List.of(count, count));
            default -> call(process, "read", "x", null, count);
        }
    }

    /** The calls follow writes of 1 and 2. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            cas 1 3                          | Lost write: cas 1 to 3 on n1
            read 1; cas 1 3; write 4; read 4 | Lost write: read on n1
            cas 1 3; read 2                  | Not linearizable
            read 1; cas 1 3; read 2          | Stale read
            read 1; write 1; cas 1 3         | Stale read
            read 1; read 1; read 1; write 3  | Stale read
            """)
    void writeIsLostIfACompareAndSetSucceedsWithoutIt(String calls, String start) {
        register("x", "write 1; write 2; " + calls);

        assertThat(check(REGISTER).reason()).startsWith(start);
    }

    @Test
    void showsTheWorstKeyAlthoughAnotherHasAShorterCounterexample() {
        register("stale", "write 1; write 2; read 1; read 2");
        register("lost", "write 1; write 2; write 1; write 2; write 3; write 4; read 3; read 3; read 3");
        register("garbage", "read 9");

        assertThat(check(REGISTER).reason())
                .startsWith("Lost write: read on n2 (key lost, operation 21) returned 3")
                .endsWith("no operation wrote 3 in between; every later read returned the old value too");
    }

    @Test
    void lowCounterIsNoLostWriteIfADecrementMayHaveBeenAppliedTwice() {
        call(0, "add", "x", 5L, 5L);
        call(0, "add", "x", -1L, -1L);
        for (int process = 0; process < 3; process++) {
            call(process, "read", "x", null, 3L);
        }

        assertThat(check(new CounterBounds(0)).reason()).startsWith("Counter out of bounds");
    }

    /** Runs the calls in turn on all nodes. The third is on n1. */
    private void register(String key, String calls) {
        int process = 1;
        for (String call : calls.split("; ", -1)) {
            List<String> words = List.of(call.split(" ", -1));
            List<Long> values = words.stream().skip(1).map(Long::valueOf).toList();
            Object value = values.size() == 1 ? values.get(0) : values;
            call(process++ % 3, words.get(0), key, words.get(0).equals("read") ? null : value, value);
        }
    }

    private void call(int process, String f, @Nullable String key, @Nullable Object sent, Object returned) {
        String node = named ? "n" + (process % 3 + 1) : null;
        operations.add(new Operation(operations.size(), 0, process, Type.INVOKE, f, key, sent, null, node));
        operations.add(new Operation(operations.size(), 0, process, Type.OK, f, key, returned, null, node));
    }

    private CheckResult check(Checker checker) {
        return checker.check(History.of(operations), Budget.ofDefaults());
    }
}
