package io.schism.checkers.spi.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.replica.Observation.MemberList;
import io.schism.checkers.spi.replica.Observation.Timing;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MembershipDurabilityTest {
    private static final long SECOND = 1_000_000_000L;

    private final List<Observation> observations = new ArrayList<>();
    private final List<Operation> faults = new ArrayList<>();
    private long now;

    @ParameterizedTest
    @ValueSource(strings = {"absent learner voter absent absent", "absent voter voter", "learner absent"})
    void passesAMemberWhoseStagesAreInOrder(String stages) {
        observe(stages);

        assertThat(result().verdict()).isEqualTo(Verdict.VALID);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            learner voter learner voter learner | a voter according to n2 at 4.000 s, but a learner according to n3
            absent voter absent voter           | absent according to n3 at 6.000 s, but a voter according to n1
            learner absent learner              | absent according to n2 at 4.000 s, but a learner according to n3
            """)
    void reportsAForgottenChangeOnce(String stages, String message) {
        observe(stages);

        assertThat(result().evidence())
                .extracting(found -> found.anomaly().id())
                .containsExactly("membership-reverted");
        assertThat(result().reason()).startsWith("Membership change reverted: member d4 was " + message);
    }

    @Test
    void acceptsEitherOrderOfListsThatOverlapInTime() {
        observe("learner voter");
        now -= 2 * SECOND;
        observe("learner");
        assertThat(result().verdict()).isEqualTo(Verdict.VALID);

        observe("learner");
        assertThat(result().verdict()).isEqualTo(Verdict.INVALID);
    }

    @Test
    void comparesListsOnlyOnTheSameSideOfARestore() {
        observe("voter absent");
        restore("begun");
        restore("healed");
        observe("voter");
        assertThat(result().verdict()).isEqualTo(Verdict.VALID);

        observe("learner");
        assertThat(result().verdict()).isEqualTo(Verdict.INVALID);
    }

    /** Adds one list for each stage of member d4, from the nodes in turn. */
    private void observe(String stages) {
        for (String stage : stages.split(" ", -1)) {
            observations.add(new MemberList(
                    "n" + (observations.size() % 3 + 1),
                    new Timing(now += SECOND, now += SECOND, false),
                    stage.equals("voter") ? List.of("a1", "b2", "c3", "d4") : List.of("a1", "b2", "c3"),
                    stage.equals("learner") ? List.of("d4") : List.of()));
        }
    }

    private void restore(String phase) {
        Map<String, Object> value = Map.of("id", 1L, "phase", phase, "name", "restore", "targets", List.of("n1"));
        faults.add(new Operation(
                faults.size(), now += SECOND, Operation.NEMESIS, Operation.Type.INFO, "restore", null, value, null));
    }

    private CheckResult result() {
        return new ReplicaConsistency(observations)
                .check(History.of(faults), Budget.ofDefaults()).parts().stream()
                        .filter(part -> part.checker().equals(MembershipDurability.NAME))
                        .findFirst()
                        .orElseThrow();
    }
}
