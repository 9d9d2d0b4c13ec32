package io.schism.nemesis.spi.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.nemesis.FaultException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class TimedCallTest {
    private static final Duration LONG = Duration.ofSeconds(20);

    private final CompletableFuture<String> late = new CompletableFuture<>();

    @Test
    void returnsResult() {
        assertThat(TimedCall.call("probing", LONG, () -> "yes", late::complete)).isEqualTo("yes");
        assertThat(late).isNotDone();
    }

    @Test
    void rethrowsFaultExceptionAndWrapsOthers() {
        FaultException refused = new FaultException("refused");

        assertThatThrownBy(() -> TimedCall.call(
                        "probing",
                        LONG,
                        () -> {
                            throw refused;
                        },
                        tooLate -> {}))
                .isSameAs(refused);
        assertThatThrownBy(() -> TimedCall.call(
                        "probing",
                        LONG,
                        () -> {
                            throw new StackOverflowError("deep");
                        },
                        tooLate -> {}))
                .isInstanceOf(FaultException.class)
                .hasMessage("probing failed: java.lang.StackOverflowError: deep");
    }

    @Test
    void deliversLateResultAfterTimeout() throws Exception {
        CountDownLatch release = new CountDownLatch(1);

        assertThatThrownBy(() -> TimedCall.call("probing", Duration.ofMillis(50), () -> slow(release), late::complete))
                .hasMessage("probing timed out after 50 ms");

        release.countDown();
        assertThat(late.get(20, TimeUnit.SECONDS)).isEqualTo("late");
    }

    @Test
    void deliversLateResultAfterInterrupt() throws Exception {
        CountDownLatch release = new CountDownLatch(1);
        Thread.currentThread().interrupt();

        assertThatThrownBy(() -> TimedCall.call("probing", LONG, () -> slow(release), late::complete))
                .hasMessage("probing was interrupted");

        assertThat(Thread.interrupted()).isTrue();
        release.countDown();
        assertThat(late.get(20, TimeUnit.SECONDS)).isEqualTo("late");
    }

    /** Ignores interrupts and returns only when the latch opens, like a call to the cluster that hangs. */
    private static String slow(CountDownLatch release) {
        while (true) {
            try {
                release.await();
                return "late";
            } catch (InterruptedException e) {
                Thread.onSpinWait();
            }
        }
    }
}
