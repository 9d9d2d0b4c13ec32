package io.schism.checkers.spi.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.LaterFaults;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.replica.Observation.AppliedRevision;
import io.schism.checkers.spi.replica.Observation.NoResponse;
import io.schism.checkers.spi.replica.Observation.Query;
import io.schism.checkers.spi.replica.Observation.StateHash;
import io.schism.checkers.spi.replica.Observation.Status;
import io.schism.checkers.spi.replica.Observation.Timing;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReplicaConsistencyTest {
    private final List<Observation> observations = new ArrayList<>();
    private final List<Operation> faults = new ArrayList<>();
    private long now;

    @Test
    void passesNodesThatAgree() {
        healthy();

        CheckResult result = result();

        assertThat(result.verdict()).as(result.reason()).isEqualTo(Verdict.VALID);
        assertThat(result.parts())
                .extracting(CheckResult::checker)
                .containsExactly("terms", "leaders", "applied", "state-hashes");
        assertThat(result.reason()).contains("3 nodes with the same state hash at revision 100");
    }

    @Test
    void detectsATermThatGoesBack() {
        healthy();
        status("n2", 2, "n1");
        status("n2", 2, "n1");

        assertViolation("term-decreased", "Term decreased: n2 reported term 2, but had already reported term 3");
    }

    @Test
    void allowsLossOfTermThatMayNotBePersisted() {
        healthy();
        status("n2", 9, null);
        status("n2", 3, "n1");
        assertThat(result().verdict()).isEqualTo(Verdict.VALID);

        fault("disk", "begun", "n2");
        status("n2", 9, null);
        status("n2", 9, null);
        fault("disk", "healed", "n2");
        status("n2", 3, "n1");

        assertThat(result().verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void detectsTermLostInKill() {
        healthy();
        fault("kill", "begun", "n2");
        fault("kill", "healed", "n2");
        status("n2", 1, null);

        assertViolation("term-decreased", "Term decreased: n2 reported term 1, but had already reported term 3");
    }

    @Test
    void allowsTermLossFromStartOfWipe() {
        healthy();
        long since = now;
        status("n1", 0, null);
        status("n1", 3, null);
        Map<String, Object> value =
                Map.of("id", 1L, "phase", "begun", "name", "wipe n1", "targets", List.of("n1"), "since", since);
        faults.add(new Operation(0, ++now, Operation.NEMESIS, Operation.Type.INFO, "wipe", null, value, null));

        assertThat(result().verdict()).isEqualTo(Verdict.VALID);
    }

    @ParameterizedTest
    @ValueSource(strings = {"wipe", "membership", "corrupt-file"})
    void allowsReplacedNodeToResetItsTerm(String family) {
        healthy();
        fault(family, "begun", "n2");
        fault(family, "healed", "n2");
        status("n2", 1, null);
        status("n2", 3, "n3");

        assertThat(result().verdict()).isEqualTo(Verdict.VALID);
        assertThat(result().parts().get(0).guarantees().get(0).describe()).endsWith("1 excused by state-erased");
    }

    @Test
    void detectsAChangedVote() {
        healthy();
        status("n2", 3, "n3");

        assertViolation(
                "vote-changed", "Vote changed in term 3: n2 reported a vote for n3, but had already voted for n1");
    }

    @Test
    void detectsTwoLeadersOfOneTermHoweverFarApartTheyWereSeen() {
        healthy();
        leading("n1", 4);
        leading("n2", 4);

        assertViolation("two-leaders", "Two leaders in term 4: n1 and n2");
    }

    @Test
    void allowsLeadersOfDifferentTerms() {
        healthy();
        leading("n1", 4);
        leading("n2", 5);
        leading("n1", 4);

        assertThat(result().verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void ignoresTermAndRoleNotReadAtomically() {
        healthy();
        leading("n1", 4);
        observations.add(new Status("n2", timing(), false, true, 4, null, "n2", 100, 100));

        assertThat(result().verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void detectsEntryAppliedBeforeCommit() {
        healthy();
        indices("n3", 100, 105);
        indices("n3", 100, 105);
        indices("n3", 101, 105);

        assertViolation(
                "applied-before-committed",
                "Applied before committed: n3 reported applied index 105, but later only commit index 100");
    }

    @Test
    void allowsRaceBetweenCommitAndAppliedReads() {
        healthy();
        indices("n3", 100, 105);
        indices("n3", 107, 107);
        indices("n3", 107, 110);
        // Simulate a restart of n3, which lowers both its commit index and its applied index.
        indices("n3", 90, 90);
        indices("n3", 110, 110);

        assertThat(result().verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void detectsDifferentStateHashes() {
        healthy();
        stateHash("n1", 120, 0, 7);
        stateHash("n2", 120, 0, 8);
        stateHash("n3", 120, 0, 7);

        assertViolation(
                "replicas-diverged", "Replicas diverged at revision 120: the state hashes differ, n1, n3 vs. n2");
    }

    @Test
    void detectsStateHashThatChangesAtSameRevision() {
        observations.add(new StateHash("n2", new Timing(++now, ++now, false), 100, 0, 41));
        healthy();

        assertViolation(
                "replicas-diverged", "Replicas diverged at revision 100: the state hashes differ, n1, n2, n3 vs. n2");
    }

    @Test
    void acceptsFinalHashAtPreviouslySampledRevision() {
        observations.add(new StateHash("n2", new Timing(++now, ++now, false), 100, 0, -42));
        healthy();

        assertThat(result().verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void comparesOnlyHashesWithSameRevisionAndBase() {
        healthy();
        stateHash("n1", 120, 0, 7);
        stateHash("n2", 121, 0, 8);
        stateHash("n3", 120, 50, 9);

        assertThat(result().verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void detectsANodeThatSkippedAChange() {
        healthyButBehind("n2");
        appliedRevision("n1", 2310, 1174);
        appliedRevision("n2", 2310, 1173);
        appliedRevision("n3", 2310, 1174);

        assertViolation(
                "replicas-diverged",
                "Replicas diverged at applied index 2310: revision 1174 on n1, n3 but revision 1173 on n2");
    }

    @Test
    void reportsUnknownWhenNodeLags() {
        healthyButBehind("n2");
        appliedRevision("n1", 2310, 1174);
        appliedRevision("n2", 2309, 1173);
        appliedRevision("n3", 2310, 1174);
        appliedRevision("n2", 2310, 1174);
        appliedRevision("n3", 2311, 1175);

        CheckResult result = result();

        assertThat(result.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(result.reason()).startsWith("no state hash after the run from n2");
    }

    @Test
    void isUnknownWhenFinalHashIsMissing() {
        for (String node : List.of("n1", "n2", "n3")) {
            status(node, 3, "n1");
        }
        leading("n1", 3);
        stateHash("n1", 100, 0, 7);
        stateHash("n2", 100, 0, 7);
        observations.add(new NoResponse("n3", timing(), Query.HASH, "UNAVAILABLE: io exception"));

        CheckResult result = result();

        assertThat(result.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(result.reason()).isEqualTo("no state hash after the run from n3 (n3: UNAVAILABLE: io exception)");
    }

    @Test
    void comparesFinalHashesWithEarlierSamples() {
        for (String node : List.of("n1", "n2", "n3")) {
            observations.add(new StateHash(node, new Timing(++now, ++now, false), 100, 0, -42));
        }
        healthy();
        assertThat(result().verdict()).as(result().reason()).isEqualTo(Verdict.VALID);

        observations.add(new StateHash("n2", new Timing(++now, ++now, false), 100, 0, 7));

        assertViolation(
                "replicas-diverged", "Replicas diverged at revision 100: the state hashes differ, n1, n2, n3 vs. n2");
    }

    @Test
    void passesSingleNodeCluster() {
        leading("n1", 3);
        stateHash("n1", 100, 0, 1);

        assertThat(result().verdict()).as(result().reason()).isEqualTo(Verdict.VALID);
    }

    @Test
    void isUnknownWhenTheRunWasCutShort() {
        for (String node : List.of("n1", "n2")) {
            status(node, 3, "n1");
            observations.add(new StateHash(node, new Timing(++now, ++now, false), 50, 0, 1));
        }
        leading("n1", 3);

        assertThat(result().verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(result().reason()).isEqualTo("no state hash was collected after the run");
    }

    @Test
    void isUnknownWithoutObservations() {
        assertThat(result().verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void skipsTermsOfNodesThatDoNotReportThem() {
        healthy();
        observations.removeIf(
                each -> each instanceof Status status && status.node().equals("n2"));
        observations.add(new Status("n2", timing(), false, false, 3, null, "n1", 100, 100));

        assertThat(result().verdict()).as(result().reason()).isEqualTo(Verdict.VALID);
        assertThat(result().reason()).contains("not checked: n2 never reported term and leadership atomically");

        observations.removeIf(each -> each instanceof Status);
        for (String node : List.of("n1", "n2", "n3")) {
            observations.add(new Status(node, timing(), false, false, 3, null, "n1", 100, 100));
        }

        assertThat(result().verdict()).as(result().reason()).isEqualTo(Verdict.VALID);
        assertThat(result().reason()).contains("not checked: none of n1, n2, n3 ever reported");
    }

    @Test
    void checksOnlyHashesWhenNodesReportNothingElse() {
        healthy();
        observations.removeIf(each -> each instanceof Status);
        for (String node : List.of("n1", "n2", "n3")) {
            observations.add(new Status(node, timing(), false, false, 0, null, null, Status.NOT_REPORTED, 100));
        }

        assertThat(result().verdict()).isEqualTo(Verdict.VALID);
        assertThat(result().parts()).extracting(CheckResult::checker).containsExactly("state-hashes");

        stateHash("n2", 100, 0, 8);

        assertViolation("replicas-diverged", "Replicas diverged at revision 100");
    }

    @Test
    void comparesNothingAcrossARestoreOfTheWholeCluster() {
        healthy();
        restore();
        restoredCluster();

        CheckResult result = result();

        assertThat(result.verdict()).as(result.reason()).isEqualTo(Verdict.VALID);
        assertThat(result.parts())
                .filteredOn(part -> part.checker().equals("leaders"))
                .singleElement()
                .satisfies(leaders -> assertThat(leaders.details())
                        .containsEntry("leaders", Map.of("term 3", "n1", "term 3 after restore 1", "n2")));
    }

    @Test
    void detectsReusedTermsWithoutRestore() {
        healthy();
        restoredCluster();

        assertThat(anomalies()).contains("two-leaders", "term-decreased", "vote-changed", "replicas-diverged");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void detectsTwoLeadersOnEitherSideOfARestore(boolean before) {
        healthy();
        if (before) {
            leading("n3", 3);
        }
        restore();
        restoredCluster();
        if (!before) {
            leading("n3", 3);
        }

        assertThat(anomalies()).containsExactly("two-leaders");
    }

    @Test
    void ignoresObservationsDuringRestore() {
        healthy();
        fault("restore", "begun", "n1", "n2", "n3");
        leading("n1", 4);
        leading("n2", 4);
        stateHash("n1", 200, 0, 1);
        stateHash("n2", 200, 0, 2);
        fault("restore", "healed", "n1", "n2", "n3");
        restoredCluster();

        assertThat(result().verdict()).as(result().reason()).isEqualTo(Verdict.VALID);
    }

    private void restore() {
        fault("restore", "begun", "n1", "n2", "n3");
        fault("restore", "healed", "n1", "n2", "n3");
    }

    /** Adds observations that reuse the terms and revisions of {@link #healthy}, with a different leader and data. */
    private void restoredCluster() {
        status("n1", 1, null);
        for (int i = 0; i < 2; i++) {
            leading("n2", 3);
            status("n1", 3, "n2");
            status("n3", 3, null);
        }
        for (String node : List.of("n1", "n2", "n3")) {
            stateHash(node, 100, 0, 17);
        }
    }

    private Set<String> anomalies() {
        return result().parts().stream()
                .flatMap(part -> part.evidence().stream())
                .map(found -> found.anomaly().id())
                .collect(Collectors.toSet());
    }

    private void healthy() {
        for (int i = 0; i < 2; i++) {
            leading("n1", 3);
            status("n2", 3, "n1");
            status("n3", 3, null);
        }
        for (String node : List.of("n1", "n2", "n3")) {
            stateHash(node, 100, 0, -42);
        }
    }

    private void healthyButBehind(String behind) {
        healthy();
        observations.removeIf(
                each -> each instanceof StateHash stateHash && stateHash.node().equals(behind));
        observations.add(new NoResponse(behind, timing(), Query.HASH, "it only reached revision 1173"));
    }

    private void appliedRevision(String node, long applied, long revision) {
        observations.add(new AppliedRevision(node, timing(), applied, revision));
    }

    private void leading(String node, long term) {
        observations.add(new Status(node, timing(), true, true, term, node, node, 100, 100));
    }

    private void status(String node, long term, @Nullable String vote) {
        observations.add(new Status(node, timing(), true, false, term, vote, "n1", 100, 100));
    }

    private void indices(String node, long commit, long applied) {
        observations.add(new Status(node, timing(), true, false, 3, null, "n1", commit, applied));
    }

    private void stateHash(String node, long revision, long base, long digest) {
        observations.add(new StateHash(node, timing(), revision, base, digest));
    }

    private Timing timing() {
        return new Timing(++now, ++now, true);
    }

    private void fault(String family, String phase, String... nodes) {
        Map<String, Object> value = Map.of("id", 1L, "phase", phase, "name", family, "targets", List.of(nodes));
        faults.add(
                new Operation(faults.size(), ++now, Operation.NEMESIS, Operation.Type.INFO, family, null, value, null));
    }

    private CheckResult result() {
        return new ReplicaConsistency(observations).check(History.of(faults), Budget.ofDefaults());
    }

    private void assertViolation(String title, String message) {
        CheckResult result = result();
        assertThat(result.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(result.reason()).startsWith(message);
        long end = observations.stream()
                .mapToLong(observation -> observation.occasion().responseTime())
                .max()
                .orElseThrow();
        List<Operation> run = new ArrayList<>(faults);
        run.add(new Operation(run.size(), end, Operation.NEMESIS, Operation.Type.INFO, "end", null, null, null));
        LaterFaults.assertKeepViolations(new ReplicaConsistency(observations), History.of(run));
        assertThat(result.parts())
                .flatExtracting(CheckResult::evidence)
                .singleElement()
                .satisfies(evidence -> {
                    assertThat(evidence.anomaly().id()).isEqualTo(title);
                    assertThat(evidence.details()).isNotEmpty();
                });
    }
}
