package io.schism.maelstromcli.internal.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import java.time.Duration;
import java.util.Random;
import java.util.function.IntBinaryOperator;
import org.junit.jupiter.api.Test;

class TimeoutSampleTest {
    private final Random random = new Random(1);

    @Test
    void passesFineAndCoarseRandomTimeouts() {
        assertThat(verdict((node, round) -> 150 + random.nextInt(150))).isEqualTo("random");
        assertThat(verdict((node, round) -> random.nextBoolean() ? 200 : 300)).isEqualTo("random");
    }

    @Test
    void failsTimeoutThatIsDrawnOnce() {
        assertThat(verdict((node, round) -> 500 + 100 * node)).startsWith("the nodes repeated");
    }

    @Test
    void failsNodesWithOneSeed() {
        int[] draws = random.ints(20, 500, 1000).toArray();

        assertThat(verdict((node, round) -> draws[round])).startsWith("the nodes drew the same sequence");
    }

    @Test
    void doesNotTakeDelaysForRandomness() {
        assertThat(verdict((node, round) -> 500 + (random.nextInt(4) == 0 ? random.nextInt(1000) : 0)))
                .isEqualTo("unknown");
    }

    /** Each campaign sends its request twice, which must not count as a timeout. */
    private static String verdict(IntBinaryOperator millis) {
        ElectionTimeouts timeouts = new ElectionTimeouts();
        for (int node = 0; node < 5; node++) {
            long time = 0;
            for (int round = 0; round < 20; round++) {
                time += Duration.ofMillis(millis.applyAsInt(node, round)).toNanos();
                RaftMessage request = RaftMessage.of(MessageType.VOTE, "n" + node, "n9", round + 1L);
                timeouts.accept(new RaftEvent.Sent(time, request, 0));
                timeouts.accept(new RaftEvent.Sent(time + 1, request, 0));
            }
        }
        TimeoutSample sample = new TimeoutSample(timeouts.since(0), 0);
        return sample.violation().map(LabViolation::sentence).orElse(sample.isRandom(0) ? "random" : "unknown");
    }
}
