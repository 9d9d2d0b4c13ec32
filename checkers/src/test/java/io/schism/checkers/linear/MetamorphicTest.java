package io.schism.checkers.linear;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.Verdict;
import io.schism.checkers.catalog.Models;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.oracle.RandomHistories;
import io.schism.checkers.oracle.ReferenceModel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Verifies that renaming processes, keys and values preserves the verdict, and that removing constraints never makes a
 * valid history invalid.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("slow")
class MetamorphicTest {
    private static final int HISTORIES = 150;

    static List<String> models() {
        return Models.names();
    }

    private static Verdict verdict(String model, List<Operation> lines) {
        return Linearizable.of(Models.named(model))
                .check(History.of(lines), Budget.ofDefaults())
                .verdict();
    }

    @ParameterizedTest
    @MethodSource("models")
    void renamingPreservesVerdict(String model) {
        for (long seed = 1; seed <= HISTORIES; seed++) {
            List<Operation> lines = lines(model, seed);
            Map<Integer, Integer> processes = new HashMap<>();
            List<Operation> renamed = new ArrayList<>();
            for (Operation operation : lines) {
                int process = processes.computeIfAbsent(operation.process(), any -> 1000 - 7 * processes.size());
                renamed.add(new Operation(
                        operation.index() * 3,
                        5,
                        process,
                        operation.type(),
                        operation.f(),
                        "another key",
                        renamed(model, operation.value()),
                        null));
            }

            assertThat(verdict(model, renamed)).as("%s, seed %d", model, seed).isEqualTo(verdict(model, lines));
        }
    }

    /** Maps each value to a different one, for models that only compare values for equality. */
    private static @Nullable Object renamed(String model, @Nullable Object value) {
        boolean opaque = switch (model) {
            case "register", "cas-register", "set", "fifo-queue", "unordered-queue" -> true;
            default -> false;
        };
        if (opaque && value instanceof Long number) {
            return "v" + (number * 31 + 5);
        }
        if (opaque && value instanceof List<?> list) {
            return list.stream().map(each -> renamed(model, each)).toList();
        }
        return value;
    }

    @ParameterizedTest
    @MethodSource("models")
    void staysValidWhenIntervalsWidenOrResponsesAreLost(String model) {
        int valid = 0;
        for (long seed = 1; seed <= HISTORIES; seed++) {
            List<Operation> lines = lines(model, seed);
            if (verdict(model, lines) != Verdict.VALID) {
                continue;
            }
            valid++;
            Random random = new Random(seed);
            List<Operation> wider = new ArrayList<>(lines);
            for (int i = 0; i < 5; i++) {
                wider = random.nextBoolean() ? widened(wider, random) : withLostResponse(wider, random);
            }

            boolean succeeded = wider.stream().anyMatch(operation -> operation.type() == Operation.Type.OK);
            assertThat(verdict(model, wider))
                    .as("%s, seed %d", model, seed)
                    .isEqualTo(succeeded ? Verdict.VALID : Verdict.UNKNOWN);
        }
        assertThat(valid).isPositive();
    }

    /**
     * Picks two adjacent operations at random. If they are a completion and another process's invocation, swaps them so
     * that the two calls become concurrent.
     */
    private static List<Operation> widened(List<Operation> lines, Random random) {
        List<Operation> wider = new ArrayList<>(lines);
        int index = random.nextInt(wider.size() - 1);
        Operation first = wider.get(index);
        Operation second = wider.get(index + 1);
        boolean overlaps = first.type() != Operation.Type.INVOKE
                && second.type() == Operation.Type.INVOKE
                && first.process() != second.process();
        if (overlaps) {
            wider.set(index, second);
            wider.set(index + 1, first);
        }
        return wider;
    }

    /** Makes a random call indeterminate, provided that it is the last call of its process. */
    private static List<Operation> withLostResponse(List<Operation> lines, Random random) {
        List<Operation> result = new ArrayList<>(lines);
        int index = random.nextInt(result.size());
        Operation operation = result.get(index);
        boolean last = result.subList(index + 1, result.size()).stream()
                .noneMatch(later -> later.process() == operation.process());
        if (last && operation.type() == Operation.Type.OK) {
            result.set(
                    index,
                    new Operation(
                            operation.index(),
                            operation.time(),
                            operation.process(),
                            Operation.Type.INFO,
                            operation.f(),
                            operation.key(),
                            null,
                            null));
        }
        return result;
    }

    private static List<Operation> lines(String model, long seed) {
        Random random = new Random(seed);
        List<Operation> lines = List.of();
        while (lines.size() < 4) {
            lines = RandomHistories.generate(ReferenceModel.named(model), random, 4, 20)
                    .operations();
        }
        return lines;
    }
}
