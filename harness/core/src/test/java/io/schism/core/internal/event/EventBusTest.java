package io.schism.core.internal.event;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.event.EventChecker;
import io.schism.api.spi.event.RunEvent;
import io.schism.api.spi.event.RunEvent.Noted;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class EventBusTest {
    private final EventBus events = new EventBus(Duration.ofHours(1));
    private final List<RunEvent> seen = new ArrayList<>();

    private record Tick(long time) implements RunEvent {}

    @BeforeEach
    void start() {
        events.start();
    }

    @Test
    void directSubscriberDoesNotWaitForQueuedOnes() {
        Semaphore permits = new Semaphore(0);
        events.subscribe(Tick.class, tick -> permits.acquireUninterruptibly());
        try (var subscription = events.subscribeDirect(Tick.class, seen::add)) {
            events.publish(new Tick(1));
            events.publish(new Tick(2));
        }
        events.publish(new Tick(3));

        assertThat(seen).containsExactly(new Tick(1), new Tick(2));
        permits.release(3);
        events.close();
    }

    @Test
    void deliversCauseBeforeEffect() {
        events.subscribe(RunEvent.class, seen::add);
        events.subscribeDirect(Tick.class, tick -> events.note("effect"));
        events.publish(new Tick(1));
        events.close();

        assertThat(seen).containsExactly(new Tick(1), new Noted(0, "effect"));
    }

    @Test
    void failureOfRequiredSubscriberIsReportedAndSparesTheOthers() {
        events.subscribeRequired(Tick.class, tick -> {
            throw new NoClassDefFoundError("Missing");
        });
        events.subscribe(Tick.class, seen::add);
        events.publish(new Tick(1));
        events.close();

        assertThat(events.failure()).get().asString().contains("Missing");
        assertThat(seen).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"1, 2, 3, VALID", "2, 1, 3, INVALID", "1, 2, -1, UNKNOWN", "2, 1, -1, INVALID"})
    void checkerThatThrowsIsUnknownUnlessItHasFoundAViolation(long first, long second, long third, Verdict expected) {
        events.addChecker(Tick.class, new Ascending());
        List.of(first, second, third).forEach(time -> events.publish(new Tick(time)));
        events.close();

        assertThat(events.results()).extracting(CheckResult::verdict).containsExactly(expected);
    }

    /** Requires times to ascend, and throws at a negative one. */
    private static final class Ascending implements EventChecker<Tick> {
        private long last;
        private Optional<CheckResult> violation = Optional.empty();

        @Override
        public String name() {
            return "ascending";
        }

        @Override
        public void accept(Tick tick) {
            if (tick.time() < 0) {
                throw new IllegalStateException("negative");
            }
            if (tick.time() < last) {
                violation = Optional.of(CheckResult.of(name(), Verdict.INVALID, "time went back", Map.of()));
            }
            last = tick.time();
        }

        @Override
        public Optional<CheckResult> violation() {
            return violation;
        }

        @Override
        public CheckResult finish() {
            return violation.orElse(CheckResult.valid(name(), "times ascend"));
        }
    }
}
