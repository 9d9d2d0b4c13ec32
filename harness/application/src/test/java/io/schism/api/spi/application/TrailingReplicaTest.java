package io.schism.api.spi.application;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.application.Application;
import io.schism.api.application.CommittedEntry;
import io.schism.api.application.Payload;
import io.schism.api.spi.application.AdderLibrary.Adder;
import io.schism.base.InputException;
import io.schism.statemachine.Route;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TrailingReplicaTest {
    private static final Application<Adder> ADDER = AdderLibrary.application(directory -> new Adder());

    private static ReplicaEvent entry(long previous, long index, String number) {
        return new ReplicaEvent.EntryDelivered(
                previous, new CommittedEntry(1, index, Optional.of(Payload.utf8(number))), Optional.empty());
    }

    @Test
    void generatesFromLongestPrefixWithoutGap() {
        try (TrailingReplica follower = new TrailingReplica(ADDER)) {
            follower.accept(entry(2, 4, "20"));
            assertThat(follower.generate(Route.WRITE, 1).orElseThrow().request().payload())
                    .hasToString("1");
            follower.accept(entry(CommittedLog.START, 2, "300"));
            follower.accept(entry(2, 4, "20"));
            assertThat(follower.generate(Route.WRITE, 1).orElseThrow().request().payload())
                    .hasToString("321");
        }
    }

    @Test
    void reportsWhyItStoppedGenerating() {
        try (TrailingReplica follower = new TrailingReplica(ADDER)) {
            assertThat(follower.generate(Route.WRITE, 1)).isPresent();
            assertThat(follower.failure()).isEmpty();

            follower.accept(entry(CommittedLog.START, 1, "one"));

            assertThat(follower.generate(Route.WRITE, 1)).isEmpty();
            assertThat(follower.failure().orElseThrow()).contains("NumberFormatException", "while applying the log");
        }
    }

    @Test
    void reportsGeneratorThatThrowsAsUsersMistake() {
        Application<Adder> broken = new Application<>(new AdderLibrary(), directory -> new Adder())
                .command("divide", (any, adder) -> "" + 1 / adder.sum);
        try (TrailingReplica follower = new TrailingReplica(broken)) {
            assertThatThrownBy(() -> follower.generate(Route.WRITE, 1))
                    .isInstanceOf(InputException.class)
                    .hasMessageContaining("the generator of divide threw");
        }
    }
}
