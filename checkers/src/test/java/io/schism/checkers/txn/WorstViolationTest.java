package io.schism.checkers.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.Harm;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which violation the transactional checkers report first. */
class WorstViolationTest {
    /** The seeded bugs, the worst first. */
    private enum Bug {
        LOST_WRITE("lost-write"),
        DUPLICATE("duplicate-elements"),
        STALE_READ("G-single-item-realtime"),
        CYCLE("G1c");

        final String anomaly;

        Bug(String anomaly) {
            this.anomaly = anomaly;
        }
    }

    @Test
    void reportsTheWorstOfAnyMixOfSeededBugsFirst() {
        for (int seed = 0; seed < 320; seed++) {
            Set<Bug> bugs = EnumSet.noneOf(Bug.class);
            for (Bug bug : Bug.values()) {
                if (((seed >> bug.ordinal()) & 1) == 1) {
                    bugs.add(bug);
                }
            }

            CheckResult result = check("strict-serializable", generate(bugs, new Random(seed)));

            assertThat(result.verdict())
                    .as("seed %d", seed)
                    .isEqualTo(bugs.isEmpty() ? Verdict.VALID : Verdict.INVALID);
            assertThat(anomalies(result))
                    .as("seed %d", seed)
                    .containsExactlyElementsOf(
                            bugs.stream().map(bug -> bug.anomaly).toList());
            if (!bugs.isEmpty()) {
                assertThat(result.reason())
                        .as("seed %d", seed)
                        .contains(result.evidence().get(0).message());
            }
        }
    }

    /** Runs appends and reads of key x, between which each bug occurs once on a key of its own. */
    private static History generate(Set<Bug> bugs, Random random) {
        List<Bug> order = new ArrayList<>(List.of(Bug.values()));
        Collections.shuffle(order, random);
        List<String> lines = new ArrayList<>();
        List<String> list = new ArrayList<>();
        for (Bug bug : order) {
            for (int i = random.nextInt(4); i >= 0; i--) {
                list.add(String.valueOf(list.size() + 1));
                run(lines, random, "ax" + list.size());
                run(lines, random, "rx[" + String.join(",", list) + "]");
            }
            boolean seeded = bugs.contains(bug);
            switch (bug) {
                case LOST_WRITE -> run(lines, random, "al1", "al2", "al3", seeded ? "rl[1,3]" : "rl[1,2,3]");
                case DUPLICATE -> run(lines, random, "ad1", "ad2", seeded ? "rd[1,2,2]" : "rd[1,2]");
                case STALE_READ -> run(lines, random, "as1", seeded ? "rs[]" : "rs[1]", "rs[1]");
                case CYCLE ->
                    lines.addAll(List.of(
                            "0 > ay1 rz", "1 > az1 ry", seeded ? "0 + ay1 rz[1]" : "0 + ay1 rz[]", "1 + az1 ry[1]"));
            }
        }
        return TxnHistory.of(lines.toArray(String[]::new));
    }

    private static void run(List<String> lines, Random random, String... transactions) {
        for (String transaction : transactions) {
            int process = random.nextInt(3);
            lines.add(process + " > " + transaction.replaceAll("(r[a-z])\\S*", "$1"));
            lines.add(process + " + " + transaction);
        }
    }

    @Test
    void showsOnlyTheLostAppendALaterOneAndTheRead() {
        History history = TxnHistory.sequential("ax19", "ax7", "ax29", "ax58", "rx[19,29,58]");

        CheckResult result = check("strict-serializable", history);

        assertThat(result.reason())
                .startsWith("Lost write: T1's append of 7 to key x was acknowledged by process 1")
                .contains("lost: T2 read [19 29 58] by process 4");
        assertThat(result.evidence()).singleElement().satisfies(lost -> {
            assertThat(lost.anomaly()).isEqualTo(Anomaly.LOST_WRITE);
            assertThat(lost.operations()).extracting(Operation::index).containsExactly(2L, 3L, 6L, 7L, 8L, 9L);
            assertThat(lost.subject().failing()).hasValue(9L);
        });
    }

    @Test
    void reportsNoLossOfAnIndeterminateOrConcurrentAppend() {
        History history = TxnHistory.of(
                "0 > ax1",
                "0 ? ax1",
                "1 > ax2",
                "2 > rx",
                "1 + ax2",
                "2 + rx[]",
                "3 > ay1",
                "3 + ay1",
                "3 > ry",
                "3 + ry[1,1]");

        assertThat(anomalies(check("strict-serializable", history))).containsExactly("duplicate-elements");
    }

    @Test
    void reportsALossUnderAWeakerModelOnlyIfItViolatesThatModel() {
        assertThat(check("serializable", TxnHistory.sequential("ax1", "ax2", "rx[2]"))
                        .verdict())
                .isEqualTo(Verdict.VALID);
        assertThat(anomalies(check("serializable", TxnHistory.sequential("ax1", "ax2", "rx[2]", "ay1", "ry[1,1]"))))
                .containsExactly("duplicate-elements");
        assertThat(anomalies(check("serializable", TxnHistory.sequential("ax1 ay1", "rx[] ry[1]"))))
                .containsExactly("G-single-item");
        assertThat(anomalies(check("serializable", TxnHistory.sequential("ax1 ay1", "ax2", "rx[2] ry[1]"))))
                .startsWith("lost-write");
        assertThat(anomalies(check("read-committed", TxnHistory.sequential("ax1", "rx[1]", "ax2", "rx[2]"))))
                .containsExactly("lost-write", "incompatible-order");
    }

    @Test
    void ranksAStaleReadAboveOtherCycles() {
        CheckResult result = check("strict-serializable", TxnHistory.sequential("ax1", "rx[]", "rx[1]"));

        assertThat(Harm.of(result.evidence().get(0))).isEqualTo(Harm.WRONG_RESULT);
        assertThat(Harm.of(Anomaly.of("G1c"))).isEqualTo(Harm.CYCLE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"read-uncommitted", "serializable"})
    void reportsInterleavedWritesOfOneRegisterAsG0(String model) {
        RwRegister checker = new RwRegister(IsolationOptions.builder()
                .consistencyModels(model)
                .wfrKeys(true)
                .build());

        for (History history : List.of(
                TxnHistory.concurrent("wx1 rx10 wx2", "rx1 wx10 rx2 wx11"),
                TxnHistory.concurrent("wx1 rx20 wx2", "rx1 wx10", "rx10 wx20"))) {
            assertThat(anomalies(checker.check(history, Budget.ofDefaults()))).contains("G0");
        }
        assertThat(checker.check(TxnHistory.concurrent("wx1 rx1 wx2", "rx2 wx10 rx10 wx11"), Budget.ofDefaults())
                        .verdict())
                .isEqualTo(Verdict.VALID);
    }

    @Test
    void reportsWritesThatInterleaveInRealTimeAsG0() {
        RwRegister checker = new RwRegister(IsolationOptions.builder()
                .consistencyModels("read-uncommitted")
                .linearizableKeys(true)
                .build());
        String common = "0 > wx1 wx2;1 > rx;1 + rx1;1 > wx10;1 + wx10;1 > rx;1 + rx%d;0 + wx1 wx2";

        assertThat(anomalies(checker.check(TxnHistory.of(common.formatted(2).split(";", -1)), Budget.ofDefaults())))
                .containsExactly("G0");
        assertThat(checker.check(TxnHistory.of(common.formatted(10).split(";", -1)), Budget.ofDefaults())
                        .verdict())
                .isEqualTo(Verdict.VALID);
    }

    private static CheckResult check(String model, History history) {
        return new ListAppend(
                        IsolationOptions.builder().consistencyModels(model).build())
                .check(history, Budget.ofDefaults());
    }

    private static List<String> anomalies(CheckResult result) {
        return result.evidence().stream()
                .map(Evidence::anomaly)
                .map(Anomaly::id)
                .distinct()
                .toList();
    }
}
