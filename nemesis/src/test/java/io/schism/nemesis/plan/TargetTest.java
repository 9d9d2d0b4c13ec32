package io.schism.nemesis.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.nemesis.control.Node;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TargetTest {
    @ParameterizedTest
    @CsvSource({
        "ONE, 1, 1",
        "ONE, 5, 1",
        "LEADER, 3, 1",
        "FOLLOWER, 2, 1",
        "MINORITY, 3, 1",
        "MINORITY, 4, 1",
        "MINORITY, 5, 2",
        "MINORITY, 7, 3",
        "MAJORITY, 3, 2",
        "MAJORITY, 4, 3",
        "MAJORITY, 5, 3",
        "MAJORITY, 7, 4",
        "ALL, 5, 5"
    })
    void choosesExpectedNumberOfNodes(Target target, int nodes, int expected) {
        assertThat(target.draw(nodes(nodes), () -> new Node("n1"), new Random(1)))
                .hasSize(expected)
                .isSorted()
                .doesNotHaveDuplicates();
    }

    @Test
    void leaderTargetsLeaderAndFollowerAvoidsIt() {
        for (int seed = 0; seed < 50; seed++) {
            Node leader = new Node("n3");
            assertThat(Target.LEADER.draw(nodes(5), () -> leader, new Random(seed)))
                    .containsExactly(leader);
            assertThat(Target.FOLLOWER.draw(nodes(5), () -> leader, new Random(seed)))
                    .doesNotContain(leader);
        }
    }

    @Test
    void isDeterministicForSeed() {
        assertThat(Target.RANDOM.draw(nodes(9), () -> new Node("n1"), new Random(4)))
                .isEqualTo(Target.RANDOM.draw(nodes(9), () -> new Node("n1"), new Random(4)));
    }

    @Test
    void rejectsMinorityOfTwoNodeCluster() {
        assertThatThrownBy(() -> Target.MINORITY.draw(nodes(2), () -> new Node("n1"), new Random(1)))
                .hasMessage("target (minority) needs at least 3 nodes, but the cluster has 2");
    }

    @Test
    void errorListsValidTargets() {
        assertThatThrownBy(() -> Target.parse("primary"))
                .hasMessage(
                        "target (primary) is not known; the targets are one, follower, leader, minority, random, majority, all");
    }

    private static List<Node> nodes(int count) {
        return IntStream.rangeClosed(1, count).mapToObj(i -> new Node("n" + i)).toList();
    }
}
