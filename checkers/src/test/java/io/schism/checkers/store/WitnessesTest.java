package io.schism.checkers.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.Evidence;
import io.schism.checkers.Lines;
import io.schism.checkers.history.Operation;
import io.schism.checkers.store.SimulatedStore.Bug;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that the evidence of a violation contains the operations that a person needs to verify it by hand. */
class WitnessesTest {
    private static final Pattern REVISION = Pattern.compile("revision[ =](\\d+)");

    private static Evidence evidence(String history) {
        return new StoreChecker()
                .check(Lines.history(history), Budget.ofDefaults())
                .evidence()
                .get(0);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void showsEveryRevisionThatTheMessageNames(Bug bug) {
        for (long seed = 0; seed < 10; seed++) {
            for (Evidence evidence : new StoreChecker()
                    .check(Simulation.run(bug, seed, 400), Budget.ofDefaults())
                    .evidence()) {
                String shown = evidence.operations().stream()
                        .map(operation -> String.valueOf(operation.value()))
                        .collect(Collectors.joining(" "));
                REVISION.matcher(evidence.message())
                        .results()
                        .forEach(named -> assertThat(shown)
                                .as(evidence.message())
                                .containsPattern("\\b" + named.group(1) + "\\b"));
                assertThat(evidence.operations().stream().map(Operation::type))
                        .as("every response comes with its request")
                        .filteredOn(type -> type == Operation.Type.INVOKE)
                        .hasSizeGreaterThanOrEqualTo((evidence.operations().size() + 1) / 2);
            }
        }
    }

    @Test
    void showsTheWatchEventThatMakesAReadStale() {
        Evidence evidence = evidence("""
                0 invoke put {"key":"a","value":"x"}
                0 ok put {"at":2}
                0 invoke put {"key":"b","value":"y"}
                9 invoke changes {"from":1}
                9 ok changes {"at":3,"changes":[["a",2,"x",1,2],["b",3,"y",1,3]]}
                1 invoke get {"key":"c"}
                1 ok get {"at":2,"count":0}
                """);

        assertThat(evidence.operations()).extracting(Operation::index).containsExactly(3L, 4L, 5L, 6L);
        assertThat(evidence.operations().get(1).value())
                .isEqualTo(Map.of("at", 3L, "changes", List.of(List.of("b", 3L, "y", 1L, 3L)), "omitted", 1L));
    }

    @Test
    void showsTheStateOfARangeWhoseCountIsWrong() {
        Evidence evidence = evidence("""
                0 invoke put {"key":"a","value":"x"}
                0 ok put {"at":2}
                9 invoke changes {"from":1}
                9 ok changes {"at":2,"changes":[["a",2,"x",1,2]]}
                1 invoke get {"key":"a","to":"c"}
                1 ok get {"at":2,"count":0}
                """);

        assertThat(evidence.operations()).extracting(Operation::index).containsExactly(2L, 3L, 4L, 5L);
    }

    @Test
    void showsTheRenewalOfALeaseThatEndedEarly() {
        Evidence evidence = evidence("""
                0 invoke grant {"seconds":2} @0
                0 ok grant {"at":1,"lease":7,"seconds":2} @10
                0 invoke put {"key":"a","value":"x","lease":7} @11
                0 ok put {"at":2} @12
                0 invoke renew {"lease":7} @1500
                0 ok renew {"at":2,"lease":7,"seconds":2} @1510
                9 invoke changes {"from":1} @1600
                9 ok changes {"at":3,"changes":[["a",2,"x",1,2,7],["a",3]]} @2500
                """);

        assertThat(evidence.operations()).hasSize(8);
    }
}
