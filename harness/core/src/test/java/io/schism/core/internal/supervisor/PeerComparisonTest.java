package io.schism.core.internal.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.spi.replica.Observation;
import io.schism.nemesis.control.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PeerComparisonTest {
    private static final Duration STALL = Duration.ofSeconds(30);
    private static final List<Node> NODES = List.of(new Node("n1"), new Node("n2"), new Node("n3"));

    private final List<Observation> polls = new ArrayList<>();

    private enum Behavior {
        STILL,
        ADVANCING,
        SILENT,
        INTERMITTENT,
        ELECTING
    }

    @ParameterizedTest
    @CsvSource({
        "STILL, false, ADVANCING, false",
        "STILL, false, STILL, false",
        "STILL, true, ADVANCING, false",
        "SILENT, false, ADVANCING, false",
        "SILENT, true, ADVANCING, true",
        "ADVANCING, false, ADVANCING, true",
        "STILL, false, INTERMITTENT, true",
        "STILL, false, ELECTING, true"
    })
    void loadExplainsOnlyASlowNodeOrStrugglingPeers(
            Behavior stalled, boolean restarted, Behavior peer, boolean explained) {
        poll("n1", Behavior.ADVANCING);
        poll("n2", peer);
        poll("n3", stalled);

        PeerComparison comparison = new PeerComparison(NODES, polls, STALL, STALL.toNanos());

        assertThat(comparison.loadExplains(List.of(NODES.get(2)), Set.copyOf(NODES), node -> restarted))
                .isEqualTo(explained);
    }

    private void poll(String node, Behavior behavior) {
        int interval = behavior == Behavior.INTERMITTENT ? 10 : 1;
        for (int second = 0; behavior != Behavior.SILENT && second <= STALL.toSeconds(); second += interval) {
            long time = Duration.ofSeconds(second).toNanos();
            long term = behavior == Behavior.ELECTING ? second : 1;
            long index = behavior == Behavior.ADVANCING ? second : 1;
            polls.add(new Observation.Status(
                    node, new Observation.Timing(time, time, false), true, false, term, null, null, index, index));
        }
    }
}
