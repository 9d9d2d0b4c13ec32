package io.schism.nemesis.spi.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.nemesis.Impact;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.spi.run.ActiveFaults.Admission;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QuorumTest {
    private static final Duration END = Duration.ofSeconds(5);
    private static final List<Node> FIVE =
            IntStream.rangeClosed(1, 5).mapToObj(i -> new Node("n" + i)).toList();

    @ParameterizedTest
    @CsvSource({
        "'', '', true",
        "'1 2', '', true",
        "'1 2 3', '', false",
        "'', '1-3 1-4 1-5 2-3 2-4 2-5', true",
        "'3', '1-3 1-4 1-5 2-3 2-4 2-5', false",
        "'', '1-3 1-4 2-4 2-5 3-5', true",
        "'3', '1-3 1-4 2-4 2-5 3-5', true",
        "'', '1-2 1-3 1-4 1-5 2-3 2-4 2-5 3-4 3-5 4-5', false",
    })
    void quorumExistsWhenANodeReachesAMajority(String down, String cut, boolean expected) {
        assertThat(Quorum.exists(FIVE, nodes(down), links(cut))).isEqualTo(expected);
    }

    @Test
    void oneWayCutDisconnectsNodes() {
        List<Node> two = FIVE.subList(0, 2);

        assertThat(Quorum.exists(two, Set.of(), Set.of(new Link(two.get(0), two.get(1)))))
                .isFalse();
    }

    @Test
    void rejectsCombinedFaultsThatBreakQuorumWhenKeepQuorumIsSet() {
        ActiveFaults activeFaults = new ActiveFaults();
        assertThat(activeFaults.tryAdd(1, Impact.down(FIVE.subList(0, 2)), FIVE, true, END, false))
                .isEqualTo(Admission.ADMITTED);

        assertThat(activeFaults.tryAdd(2, Impact.down(FIVE.subList(2, 3)), FIVE, true, END, false))
                .isEqualTo(Admission.NO_QUORUM);
        assertThat(activeFaults.tryAdd(2, Impact.down(FIVE.subList(1, 2)), FIVE, true, END, false))
                .isEqualTo(Admission.MASKED);
        assertThat(activeFaults.tryAdd(2, Impact.down(FIVE.subList(2, 3)), FIVE, false, END, false))
                .isEqualTo(Admission.ADMITTED);
        activeFaults.remove(1);
        assertThat(activeFaults.tryAdd(3, Impact.down(FIVE.subList(0, 1)), FIVE, true, END, false))
                .isEqualTo(Admission.ADMITTED);
    }

    @Test
    void admitsPartitionOfPausedNodeOnlyIfItOutlastsThePause() {
        ActiveFaults activeFaults = new ActiveFaults();
        List<Node> leader = FIVE.subList(0, 1);
        Impact partition = Impact.cut(leader, Set.of(new Link(FIVE.get(0), FIVE.get(1))));
        activeFaults.tryAdd(1, Impact.down(leader), FIVE, false, END, true);

        assertThat(activeFaults.tryAdd(2, partition, FIVE, false, END, true)).isEqualTo(Admission.MASKED);
        assertThat(activeFaults.tryAdd(2, Impact.down(leader), FIVE, false, END.plusSeconds(1), true))
                .isEqualTo(Admission.MASKED);
        assertThat(activeFaults.tryAdd(2, partition, FIVE, false, END.plusSeconds(1), true))
                .isEqualTo(Admission.ADMITTED);
        assertThat(activeFaults.isMasked(2)).isTrue();
    }

    @Test
    void limitsDataAtRiskToAMinorityOfDistinctNodes() {
        ActiveFaults activeFaults = new ActiveFaults();
        assertThat(activeFaults.tryAdd(1, dataAtRisk(0), FIVE, false, END, false))
                .isEqualTo(Admission.ADMITTED);

        assertThat(activeFaults.tryAdd(2, dataAtRisk(0), FIVE, false, END, false))
                .isEqualTo(Admission.DATA_AT_RISK);
        assertThat(activeFaults.tryAdd(2, dataAtRisk(1), FIVE, false, END, false))
                .isEqualTo(Admission.ADMITTED);
        assertThat(activeFaults.tryAdd(3, dataAtRisk(2), FIVE, false, END, false))
                .isEqualTo(Admission.DATA_AT_RISK);
        activeFaults.remove(1);
        assertThat(activeFaults.tryAdd(3, dataAtRisk(2), FIVE, false, END, false))
                .isEqualTo(Admission.ADMITTED);
    }

    private static Impact dataAtRisk(int node) {
        return new Impact(FIVE.subList(node, node + 1), Set.of(), Set.of(), Set.of(FIVE.get(node)));
    }

    private static Set<Node> nodes(String numbers) {
        Set<Node> nodes = new HashSet<>();
        for (String number : numbers.isEmpty() ? new String[0] : numbers.split(" ")) {
            nodes.add(new Node("n" + number));
        }
        return nodes;
    }

    private static Set<Link> links(String pairs) {
        Set<Link> links = new HashSet<>();
        for (String pair : pairs.isEmpty() ? new String[0] : pairs.split(" ")) {
            String[] ends = pair.split("-");
            Link link = new Link(new Node("n" + ends[0]), new Node("n" + ends[1]));
            links.add(link);
            links.add(link.reversed());
        }
        return links;
    }
}
