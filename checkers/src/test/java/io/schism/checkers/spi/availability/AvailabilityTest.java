package io.schism.checkers.spi.availability;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Uses two nodes, with process 0 on n1 and process 1 on n2. Times are in milliseconds. */
class AvailabilityTest {
    private static final Availability TWO_NODES = Availability.ofNodes(List.of("n1", "n2"), 2);

    private final List<Operation> operations = new ArrayList<>();

    @Test
    void downtimeSpansFromLastSuccessToNext() {
        // Given a successful read every 10 ms, except from 990 ms to 1,700 ms
        reads(0, 0, 990, 10);
        fault(1, "begun", 1_000);
        reads(0, 1_700, 3_000, 10);
        fault(1, "healed", 2_000);
        // When
        CheckResult result = check(Availability.ofCluster());
        // Then
        Map<?, ?> fault = faults(result).get(0);
        assertThat(result.verdict()).isEqualTo(Verdict.VALID);
        assertThat(fault.get("downtimeMs")).isEqualTo(710.0);
        assertThat(fault.get("recoveryMs")).isEqualTo(1.0);
        assertThat(part(part(fault, "windows"), "before").get("longestGapMs")).isEqualTo(10.0);
        assertThat(part(part(fault, "windows"), "during").get("longestGapMs")).isEqualTo(701.0);
        assertThat(part(part(fault, "windows"), "after").get("longestGapMs")).isEqualTo(10.0);
        assertThat(result.details().get("longestGapWithoutFaultMs")).isEqualTo(10.0);
        assertThat(result.reason())
                .isEqualTo("longest read unavailability: 710 ms around kill n1, 10 ms without any fault");
    }

    @Test
    void excludesTimeWithoutQuorum() {
        // Given a successful read every 10 ms, except from 990 ms to 1,700 ms, and a fault on one node until 1,500 ms,
        // in a cluster of two or of three nodes
        reads(0, 0, 990, 10);
        fault(1, "begun", 1_000);
        fault(1, "healed", 1_500);
        reads(0, 1_700, 3_000, 10);

        assertThat(check(TWO_NODES).details().get("longestGapWithMajorityMs")).isEqualTo(201.0);
        assertThat(check(Availability.ofNodes(List.of("n1", "n2", "n3"), 3))
                        .details()
                        .get("longestGapWithMajorityMs"))
                .isEqualTo(710.0);
    }

    @Test
    void quorumDependsOnDownNodesAndCutLinksNotOnTargets() {
        reads(0, 0, 990, 10);
        reads(0, 1_700, 3_000, 10);
        fault(1, "begun", 1_000); // kills n1
        fault(1, "healed", 1_500);
        Availability threeNodes = Availability.ofNodes(List.of("n1", "n2", "n3"), 3);

        partition(2, List.of("n3", "n1"));
        assertThat(check(threeNodes).details().get("longestGapWithMajorityMs")).isEqualTo(710.0);

        partition(3, List.of("n3", "n2"));
        assertThat(check(threeNodes).details().get("longestGapWithMajorityMs")).isEqualTo(201.0);
    }

    /** Cuts one link from 1,000 ms to 1,500 ms. */
    private void partition(long id, List<String> link) {
        Map<String, Object> begun =
                Map.of("id", id, "phase", "begun", "targets", link, "down", List.of(), "cut", List.of(link));
        operations.add(new Operation(0, 1_000_000_000, Operation.NEMESIS, Type.INFO, "partition", null, begun, null));
        fault(id, "healed", 1_500);
    }

    @Test
    void reportsErrorRateOutsideFaults() {
        // Given 50 calls before the fault and 50 long after it, one of which timed out, plus errors during the fault
        reads(0, 0, 490, 10);
        fault(1, "begun", 1_000);
        add(1, "read", Type.INVOKE, 1_100);
        add(1, "read", Type.INFO, 1_900);
        fault(1, "healed", 2_000);
        add(1, "read", Type.INVOKE, 3_900);
        add(1, "read", Type.INFO, 3_950);
        reads(0, 5_000, 5_480, 10);
        add(1, "read", Type.INVOKE, 6_000);
        add(1, "read", Type.INFO, 7_000);

        assertThat((Double) check(TWO_NODES).details().get("errorsWithoutFault"))
                .isEqualTo(0.01);

        // 99 calls are below the minimum sample size, so no error rate is reported
        operations.subList(0, 2).clear();
        assertThat(check(TWO_NODES).details()).containsEntry("errorsWithoutFault", null);
    }

    @Test
    void followerThatDoesNotForwardIsNoError() {
        reads(0, 0, 3_000, 10);
        for (int i = 0; i < 100; i++) {
            add(1, "write", Type.INVOKE, 3_010 + i);
            operations.add(new Operation(
                    0, (3_010L + i) * 1_000_000, 1, Type.FAIL, "write", null, null, "not-leader: ask n1"));
        }
        assertThat(check(TWO_NODES).details()).containsEntry("errorsWithoutFault", 0.0);

        operations.replaceAll(each -> each.type() != Type.FAIL
                ? each
                : new Operation(
                        0, each.time(), 1, Type.FAIL, "write", null, null, "electing", null, ErrorKind.NO_LEADER));
        assertThat((Double) check(TWO_NODES).details().get("errorsWithoutFault"))
                .isGreaterThan(0.2);
    }

    @Test
    void measuresAWriteThatNeverSucceededWithoutChangingTheVerdict() {
        reads(0, 0, 3_000, 10);
        add(1, "write", Type.INVOKE, 3_010);
        add(1, "write", Type.INFO, 4_010);

        assertThat(check(TWO_NODES).verdict()).isEqualTo(Verdict.VALID);
        assertThat(part(check(TWO_NODES).details(), "write").get("longestGapMs"))
                .isEqualTo(1_000.0);
    }

    @Test
    void recoveryIsTheTimeFromHealingToSuccess() {
        // Given
        reads(0, 0, 1_000, 10);
        fault(1, "begun", 1_005);
        add(1, "read", Type.INVOKE, 1_002);
        fault(1, "healed", 2_000);
        add(1, "read", Type.INFO, 2_290);
        reads(0, 2_300, 3_000, 10);
        // When
        Map<?, ?> fault = faults(check(TWO_NODES)).get(0);
        // Then
        assertThat(fault.get("recoveryMs")).isEqualTo(301.0);
        assertThat(fault.get("downtimeMs")).isEqualTo(1_300.0);
    }

    @Test
    void measuresEachNodeSeparately() {
        // Given n1 down for 500 ms while n2 serves
        reads(0, 0, 1_000, 10);
        reads(0, 1_500, 2_000, 10);
        reads(1, 2, 2_000, 10);
        fault(1, "begun", 1_005);
        fault(1, "healed", 1_400);
        // When
        Map<?, ?> fault = faults(check(TWO_NODES)).get(0);
        // Then
        assertThat(fault.get("downtimeMs")).isEqualTo(10.0);
        assertThat(part(part(fault, "byNode"), "n1").get("downtimeMs")).isEqualTo(500.0);
        assertThat(part(part(fault, "byNode"), "n1").get("recoveryMs")).isEqualTo(101.0);
        assertThat(part(part(fault, "byNode"), "n2").get("downtimeMs")).isEqualTo(10.0);
    }

    @Test
    void measuresReadsAndWritesSeparately() {
        // Given reads that succeed while writes fail
        reads(0, 0, 3_000, 10);
        calls(1, "write", Type.OK, 5, 1_000, 10);
        calls(1, "write", Type.FAIL, 1_005, 2_000, 10);
        calls(1, "write", Type.OK, 2_005, 3_000, 10);
        fault(1, "begun", 1_000);
        fault(1, "healed", 2_000);
        // When
        Map<?, ?> byF = part(faults(check(TWO_NODES)).get(0), "byF");
        // Then
        assertThat(part(byF, "write").get("downtimeMs")).isEqualTo(1_010.0);
        assertThat(part(byF, "read").get("downtimeMs")).isEqualTo(10.0);
    }

    @Test
    void neitherReadsNorWatchPollsHideAWriteOutage() {
        reads(0, 0, 5_000, 10);
        calls(2, "changes", Type.OK, 0, 5_000, 10);
        calls(1, "write", Type.OK, 5, 1_000, 10);
        calls(1, "write", Type.INFO, 1_005, 3_250, 10);
        calls(1, "write", Type.OK, 3_255, 5_000, 10);
        fault(1, "begun", 1_000);
        fault(1, "healed", 2_000);

        CheckResult result = check(Availability.ofNodes(List.of("n1", "n2", "n3"), 3));

        assertThat(part(result.details(), "read").get("longestGapMs")).isEqualTo(10.0);
        assertThat(part(result.details(), "write").get("longestGapMs")).isEqualTo(2_260.0);
        assertThat(result.details()).containsEntry("longestGapWithMajorityMs", 2_260.0);
        assertThat(faults(result).get(0).get("writeDowntimeMs")).isEqualTo(2_260.0);
        assertThat(faults(result).get(0).get("recoveryMs")).isEqualTo(1_256.0);
    }

    @Test
    void serializableReadsDoNotHideAReadOutage() {
        reads(0, 0, 1_000, 10);
        calls(0, "read", Type.FAIL, 1_010, 2_990, 10);
        reads(0, 3_000, 3_100, 10);
        calls(1, "read", Type.OK, 0, 3_100, 10);
        operations.replaceAll(
                event -> event.process() == 1 ? event.withKeyAndValue(null, Map.of("serializable", true)) : event);

        assertThat(part(check(TWO_NODES).details(), "read").get("longestGapMs")).isEqualTo(2_000.0);
    }

    @Test
    void timeBeforeFirstReadIsNotReadUnavailability() {
        calls(1, "add", Type.OK, 0, 5_000, 10);
        reads(0, 5_010, 5_100, 10);

        assertThat(part(check(TWO_NODES).details(), "read").get("longestGapMs")).isEqualTo(10.0);
    }

    @Test
    void heldLockIsNoOutage() {
        calls(1, "acquire", Type.OK, 0, 0, 10);
        for (long time = 10; time < 4_000; time += 10) {
            add(1, "acquire", Type.INVOKE, time);
            operations.add(new Operation(0, (time + 1) * 1_000_000, 1, Type.FAIL, "acquire", null, null, "held"));
        }

        assertThat(part(check(TWO_NODES).details(), "write").get("longestGapMs"))
                .isEqualTo(10.0);
    }

    @Test
    void excludesIdleTime() {
        // Given a pause of five seconds before the final reads
        reads(0, 0, 1_000, 10);
        reads(0, 6_000, 6_100, 10);
        // When
        CheckResult result = check(TWO_NODES);
        // Then
        assertThat(result.details().get("longestGapMs")).isEqualTo(10.0);
    }

    @Test
    void countsFastFailuresAsDowntime() {
        reads(0, 0, 1_000, 10);
        calls(0, "read", Type.FAIL, 1_010, 4_000, 100);
        reads(0, 4_010, 4_100, 10);
        fault(1, "begun", 1_005);
        fault(1, "healed", 3_000);
        assertThat((Double) faults(check(TWO_NODES)).get(0).get("downtimeMs")).isBetween(3_000.0, 3_030.0);
    }

    @Test
    void overlappingFaultsShareFaultFreeIntervals() {
        // Given
        reads(0, 0, 5_000, 10);
        fault(1, "begun", 1_000);
        fault(2, "begun", 1_500);
        fault(1, "healed", 2_000);
        fault(2, "healed", 3_000);
        // When
        List<Map<?, ?>> faults = faults(check(TWO_NODES));
        // Then
        assertThat(part(part(faults.get(0), "windows"), "after").get("lengthMs"))
                .isEqualTo(2_000.0 + 1);
        assertThat(part(part(faults.get(1), "windows"), "before").get("lengthMs"))
                .isEqualTo(1_000.0);
    }

    @Test
    void faultThatWasNeverHealedLastsToTheEndAndNeverRecovers() {
        // Given
        reads(0, 0, 1_000, 10);
        fault(1, "begun", 500);
        // When
        Map<?, ?> fault = faults(check(TWO_NODES)).get(0);
        // Then
        assertThat(part(fault, "fault").get("healed")).isEqualTo(false);
        assertThat(fault.get("recoveryMs")).isNull();
        assertThat(part(fault, "fault").get("endMs")).isEqualTo(1_001.0);
    }

    @Test
    void reportsUnknownWhenNothingEverSucceeded() {
        calls(0, "read", Type.FAIL, 0, 100, 10);
        assertThat(check(TWO_NODES).verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void reportsUnknownWhenTimesAreMissing() {
        operations.add(new Operation(0, -1, 0, Type.INVOKE, "read", null, null, null));
        operations.add(new Operation(1, -1, 0, Type.OK, "read", null, null, null));
        assertThat(TWO_NODES.check(History.of(operations), Budget.ofDefaults()).verdict())
                .isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void ignoresNemesisOperationsOfOtherTools() {
        reads(0, 0, 1_000, 10);
        operations.add(new Operation(0, 0, Operation.NEMESIS, Type.INFO, "start", null, "majority", null));
        assertThat(faults(check(TWO_NODES))).isEmpty();
    }

    private CheckResult check(Availability availability) {
        operations.sort(Comparator.comparingLong(Operation::time));
        return availability.check(History.of(operations), Budget.ofDefaults());
    }

    @SuppressWarnings("unchecked")
    private static List<Map<?, ?>> faults(CheckResult result) {
        return (List<Map<?, ?>>) result.details().get("faults");
    }

    private static Map<?, ?> part(Map<?, ?> map, String name) {
        return (Map<?, ?>) map.get(name);
    }

    private void reads(int process, long from, long to, long every) {
        calls(process, "read", Type.OK, from, to, every);
    }

    /** Adds calls of 1 ms each, starting at {@code from}, {@code from + every}, … up to {@code to}. */
    private void calls(int process, String f, Type type, long from, long to, long every) {
        for (long time = from; time <= to; time += every) {
            add(process, f, Type.INVOKE, time);
            add(process, f, type, time + 1);
        }
    }

    private void fault(long id, String phase, long time) {
        add(Operation.NEMESIS, "kill", Type.INFO, time);
        Operation last = operations.remove(operations.size() - 1);
        operations.add(last.withKeyAndValue(
                null, Map.of("id", id, "phase", phase, "name", "kill n1", "targets", List.of("n1"))));
    }

    private void add(int process, String f, Type type, long millis) {
        operations.add(new Operation(0, millis * 1_000_000, process, type, f, null, null, null));
    }
}
