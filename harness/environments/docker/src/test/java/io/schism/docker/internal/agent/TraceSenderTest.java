package io.schism.docker.internal.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.schism.api.spi.tap.Tappable;
import io.schism.api.spi.tap.Tappable.Flow;
import io.schism.api.spi.tap.Tappable.Piece;
import io.schism.nemesis.control.DiskControl.FileOperation;
import io.schism.nemesis.control.Node;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Connects a sender to a receiver, whose tap reads the journal before each message, as the decoder does. */
class TraceSenderTest {
    private static final Node ONE = new Node("n1");
    private static final int CAPACITY = 10_000;

    private final List<String> seen = new ArrayList<>();
    private final List<FileOperation> written = new ArrayList<>();
    private final List<Long> times = new ArrayList<>();
    private TraceSender sender;
    private TraceReceiver receiver;
    private Flow flow;

    @BeforeEach
    void connect() {
        sender = new TraceSender(bytes -> deliver(bytes, receiver), CAPACITY);
        receiver = new TraceReceiver(bytes -> deliver(bytes, sender), sender::flush);
        sender.merge(new Disks());
        receiver.tap(new Observer());
        flow = sender.connecting(ONE, new Node("n2"));
    }

    @Test
    void keepsOrderOfWritesAndMessagesWithinOneBatch() {
        written.add(write("before"));
        flow.sent(ByteBuffer.allocate(1));
        written.add(write("between"));
        flow.sent(ByteBuffer.allocate(2));
        written.add(write("after"));

        receiver.catchUp();
        readJournal();

        assertThat(seen).containsExactly("before", "sent 1", "between", "sent 2", "after");
    }

    @Test
    void datesObservationsByTheirAge() {
        written.add(write("an hour before the connection"));

        receiver.catchUp();

        assertThat(times).hasSize(2);
        assertThat(times.get(1) - times.get(0)).isNegative();
    }

    @Test
    void endsWithGapInsteadOfLosingMessageSilently() {
        flow.sent(ByteBuffer.allocate(1));
        flow.sent(ByteBuffer.allocate(CAPACITY));
        flow.sent(ByteBuffer.allocate(2));

        receiver.catchUp();
        readJournal();

        assertThat(seen).containsExactly("sent 1", "gap");
    }

    @Test
    void handsBackEvenThePieceThatCausesGap() {
        sender.intercept(true);
        assertThat(flow.intercepts()).isTrue();

        flow.intercepted(new RecordedPiece(new byte[CAPACITY], seen));
        receiver.catchUp();

        assertThat(seen).containsExactly("forwarded");
        assertThat(flow.intercepts()).isFalse();
    }

    static FileOperation write(String path) {
        return new FileOperation(
                ONE, FileOperation.Kind.WRITE, FileOperation.Phase.AFTER, path, "", 1, 2, ByteBuffer.allocate(3));
    }

    private void readJournal() {
        assertDoesNotThrow(() -> {
            if (!receiver.readTo(receiver.position(), (age, operation) -> seen.add(operation.path()))) {
                seen.add("gap");
            }
        });
    }

    private static void deliver(byte[] bytes, AgentChannel.Inbox inbox) {
        assertDoesNotThrow(() -> inbox.receive(new DataInputStream(new ByteArrayInputStream(bytes))));
    }

    private final class Observer implements Tappable.Tap, Flow {
        @Override
        public Flow connecting(Node client, Node server) {
            return this;
        }

        @Override
        public void backdate(long nanoTime, Runnable reports) {
            times.add(nanoTime);
            reports.run();
        }

        @Override
        public void sent(ByteBuffer bytes) {
            readJournal();
            seen.add("sent " + bytes.remaining());
        }
    }

    private final class Disks implements Tappable.Journal {
        private int read;

        @Override
        public long position() {
            return written.size();
        }

        @Override
        public boolean readTo(long position, Handler handler) throws IOException {
            while (read < position) {
                handler.accept(Duration.ofHours(1).toNanos(), written.get(read++));
            }
            return true;
        }
    }

    private record RecordedPiece(byte[] bytes, List<String> actions) implements Piece {
        @Override
        public void forward() {
            actions.add("forwarded");
        }

        @Override
        public void discard() {
            actions.add("discarded");
        }

        @Override
        public void resetConnection() {
            actions.add("reset");
        }
    }
}
