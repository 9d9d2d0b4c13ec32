package io.schism.lockstep.spi.engine.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.lockstep.LockStep.Message;
import io.schism.lockstep.spi.engine.cluster.HeldMessages.Held;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class HeldMessagesTest {
    private final HeldMessages messages = new HeldMessages();

    @Test
    void countsOnlyNewerMessagesOfTheSameKindAndLink() {
        send("append", 2);
        send("heartbeat", 2);
        send("append", 3);
        send("append", 2);
        Held oldest = messages.all().get(0);

        assertThat(messages.stepFor(oldest)).hasToString("deliver append n1>n2 newer=1");
        assertThat(messages.take(messages.stepFor(oldest))).containsSame(oldest);
    }

    @Test
    void deliversAMessageOnce() {
        send("append", 2);
        ScheduleStep step = ScheduleStep.parse("deliver append n1>n2");

        assertThat(messages.take(step)).isPresent();
        assertThat(messages.take(step)).isEmpty();
    }

    @Test
    void countsADiscardedMessageAsAReplayWould() {
        send("append", 2);
        send("append", 2);
        Held oldest = messages.all().get(0);

        assertThat(messages.discard(ScheduleStep.parse("deliver append n1>n2"))).isPresent();

        assertThat(messages.all()).containsExactly(oldest);
        assertThat(messages.stepFor(oldest)).hasToString("deliver append n1>n2 newer=1");
    }

    private void send(String kind, int to) {
        messages.add(new Message(kind, ClusterShape.node(1), ClusterShape.node(to), Optional.empty(), new byte[0]), 0);
    }
}
