package io.schism.checkers.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Trials;
import io.schism.checkers.Verdict;
import io.schism.checkers.catalog.Models;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.linear.Linearizable;
import io.schism.checkers.store.SimulatedStore.Bug;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks the same small histories with {@link StoreChecker} and, without revisions, with the linearizability search.
 * The replay has more information, so it must detect every violation that the search detects.
 */
@Tag(Trials.TAG)
class StoreDifferentialTest {
    @ParameterizedTest
    @EnumSource(names = {"NONE", "STALE_READ", "STALE_READ_OF_NEW_POSITION", "FORGETS_ACKNOWLEDGED_WRITE"})
    void detectsEveryViolationThatTheSearchDetects(Bug bug) {
        int detected = 0;
        for (long seed = 0; seed < Trials.of(500); seed++) {
            History history = Simulation.ofRegisters(bug, seed, 150);
            CheckResult search = Linearizable.builder(Models.named("register"))
                    .build()
                    .check(registers(history), Budget.ofDefaults());
            CheckResult replay = new StoreChecker().check(history, Budget.ofDefaults());
            if (search.verdict() == Verdict.INVALID) {
                detected++;
                assertThat(replay.verdict())
                        .as("%s, seed %d: %s", bug, seed, search.reason())
                        .isEqualTo(Verdict.INVALID);
            }
        }
        if (bug == Bug.NONE) {
            assertThat(detected).isZero();
        } else {
            assertThat(detected).isPositive();
        }
    }

    private static History registers(History history) {
        return History.of(history.operations().stream()
                .filter(operation ->
                        operation.f().equals("put") || operation.f().equals("get"))
                .map(operation -> register(history, operation))
                .toList());
    }

    private static Operation register(History history, Operation operation) {
        Object invoked = operation.type() == Operation.Type.INVOKE
                ? operation.value()
                : history.get(history.pairOf((int) operation.index())).value();
        Map<?, ?> request = (Map<?, ?>) invoked;
        boolean put = operation.f().equals("put");
        Object value =
                put ? request.get("value") : operation.type() == Operation.Type.OK ? read(operation.value()) : null;
        return new Operation(
                operation.index(),
                operation.time(),
                operation.process(),
                operation.type(),
                put ? "write" : "read",
                request.get("key"),
                value,
                operation.error());
    }

    private static @Nullable Object read(@Nullable Object response) {
        Object entries = ((Map<?, ?>) response).get("entries");
        return entries == null ? null : ((List<?>) ((List<?>) entries).get(0)).get(2);
    }
}
