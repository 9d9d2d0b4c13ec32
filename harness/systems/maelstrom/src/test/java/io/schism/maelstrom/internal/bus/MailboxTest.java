package io.schism.maelstrom.internal.bus;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.text.InputLimit;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class MailboxTest {
    @Test
    void isFullBeyondTheLimit() {
        Envelope message = new Envelope(1, "n1", "n1", "n2", "x".repeat(InputLimit.MESSAGE_BACKLOG.value() / 64), 0);
        long later = System.nanoTime() + Duration.ofHours(1).toNanos();
        Mailbox mailbox = new Mailbox("n2", delivered -> {});
        try (mailbox) {
            for (int i = 0; i < 64; i++) {
                assertThat(mailbox.isFull()).isFalse();
                mailbox.receive(message, later);
            }
            assertThat(mailbox.isFull()).isTrue();
        }
    }
}
