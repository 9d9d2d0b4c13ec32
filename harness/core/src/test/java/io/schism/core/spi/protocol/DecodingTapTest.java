package io.schism.core.spi.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.tap.Tappable;
import io.schism.api.spi.tap.Tappable.Flow;
import io.schism.api.spi.tap.Tappable.NodeChange;
import io.schism.api.spi.tap.WireProtocol;
import io.schism.checkers.raft.Quorums;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftEvent.Bootstrapped;
import io.schism.checkers.raft.RaftEvent.Delivered;
import io.schism.checkers.raft.RaftEvent.Gap;
import io.schism.checkers.raft.RaftEvent.Sent;
import io.schism.checkers.raft.RaftEvent.Started;
import io.schism.checkers.raft.RaftEvent.Synced;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.checkers.spi.raft.RaftTraceReader;
import io.schism.nemesis.control.DiskControl.FileOperation;
import io.schism.nemesis.control.MessageControl;
import io.schism.nemesis.control.MessageControl.Fate;
import io.schism.nemesis.control.MessageControl.Interception;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DecodingTapTest {
    private static final Node A = new Node("a");
    private static final Node B = new Node("b");
    private static final int INSEPARABLE = 9;
    private static final byte[] OPENING = "bytes are terms:".getBytes(StandardCharsets.US_ASCII);

    private final List<RaftEvent> events = new ArrayList<>();
    private final List<String> handedBack = new ArrayList<>();
    private final MessageGate gate = new MessageGate(Optional.empty());
    private final DecodingTap tap = newTap(0);

    private long syncs;

    /** A journal of {@link #syncs} syncs, which has overflowed if that is negative. */
    private final class Syncs implements Tappable.Journal {
        private long read;

        @Override
        public long position() {
            return syncs;
        }

        @Override
        public double usage() {
            return syncs < 0 ? 1 : (syncs - read) / 100.0;
        }

        @Override
        public boolean readTo(long position, Handler handler) throws IOException {
            for (; read < position; read++) {
                handler.accept(
                        0,
                        new FileOperation(
                                A,
                                FileOperation.Kind.SYNC,
                                FileOperation.Phase.AFTER,
                                "log",
                                "",
                                1,
                                0,
                                ByteBuffer.allocate(0)));
            }
            return position >= 0;
        }
    }

    /** Each positive byte is a vote request of that term. It is separable unless it is {@link #INSEPARABLE}. */
    private static final class BytesAreTerms implements WireProtocol, WireProtocol.Decoder {
        @Override
        public String id() {
            return name();
        }

        @Override
        public String name() {
            return "terms";
        }

        @Override
        public boolean matches(byte[] opening) {
            return Arrays.equals(opening, OPENING);
        }

        @Override
        public Decoder decoder() {
            return this;
        }

        @Override
        public Quorums quorums() {
            return Quorums.majorities(Quorums.Changes.ON_APPEND);
        }

        @Override
        public boolean announcesVoters() {
            return false;
        }

        @Override
        public ConnectionDecoder connection(Node client, Node server, Sink sink) {
            return new WireProtocol.ConnectionDecoder() {
                private byte last;

                @Override
                public boolean lastPieceIsSeparable() {
                    return last != INSEPARABLE;
                }

                @Override
                public void fromClient(byte[] bytes) throws IOException {
                    if (matches(bytes)) {
                        return;
                    } else if (bytes[0] <= 0) {
                        throw new IOException("no term");
                    }
                    last = bytes[0];
                    sink.message("", vote(last));
                }

                @Override
                public void fromServer(byte[] bytes) {}
            };
        }

        @Override
        public Pattern files() {
            return Pattern.compile("log");
        }
    }

    private DecodingTap newTap(long time) {
        List<WireProtocol> protocols = List.of(new BytesAreTerms());
        TraceAssembler assembler = new TraceAssembler(
                protocols,
                false,
                List.of(A, B),
                group -> Optional.of(events::add),
                new PeerTraffic(protocols, new WireRoles()));
        return new DecodingTap(assembler, Tappable.Tap.NONE, new Syncs(), gate, () -> time, 2_000);
    }

    private static Flow connect(DecodingTap tap) {
        Flow flow = tap.connecting(A, B);
        flow.sent(ByteBuffer.wrap(OPENING));
        return flow;
    }

    @BeforeEach
    void recognizeTheLibrary() {
        send(connect(tap), 1);
        tap.drain();
        events.clear();
    }

    @Test
    void neitherCopiesNorInterceptsAConnectionOfAnotherProtocol() {
        Flow flow = tap.connecting(A, B);
        flow.sent(ByteBuffer.allocate(OPENING.length));
        tap.drain();
        decide(1, new CompletableFuture<>());

        flow.sent(ByteBuffer.allocate(2_000));

        assertThat(flow.intercepts()).isFalse();
        assertThat(drained()).isEmpty();
    }

    @Test
    void backdatesReportsWithoutReorderingThem() {
        long hour = Duration.ofHours(1).toNanos();
        DecodingTap late = newTap(hour);
        Flow flow = connect(late);

        late.backdate(System.nanoTime() - 2 * hour, () -> send(flow, 1));
        late.backdate(System.nanoTime() - hour / 4, () -> send(flow, 2));
        late.backdate(System.nanoTime() - hour / 2, () -> send(flow, 3));
        send(flow, 4);
        late.drain();

        assertThat(events)
                .filteredOn(RaftEvent.Sent.class::isInstance)
                .map(RaftEvent::time)
                .hasSize(4)
                .startsWith(0L)
                .endsWith(hour)
                .isSorted()
                .doesNotHaveDuplicates();
    }

    private static RaftMessage vote(long term) {
        return RaftMessage.of(MessageType.VOTE, "a", "b", term);
    }

    private static void send(Flow flow, int term) {
        flow.sent(ByteBuffer.wrap(new byte[] {(byte) term}));
    }

    private void intercept(Flow flow, int... terms) {
        for (int term : terms) {
            flow.intercepted(new Tappable.Piece() {
                @Override
                public byte[] bytes() {
                    return new byte[] {(byte) term};
                }

                @Override
                public void forward() {
                    handedBack.add("forward " + term);
                }

                @Override
                public void discard() {
                    handedBack.add("discard " + term);
                }

                @Override
                public void resetConnection() {
                    handedBack.add("reset " + term);
                }
            });
        }
        tap.drain();
    }

    /** Gives the message of one term a fate, and delivers all others. */
    private Interception decide(int term, CompletableFuture<Fate> fate) {
        return gate.intercept(message -> message.description().equals("vote: term " + term)
                ? fate
                : CompletableFuture.completedFuture(Fate.DELIVER));
    }

    private List<RaftEvent> drained() {
        events.clear();
        tap.drain();
        return events;
    }

    @Test
    void mergesSyncsWhereTheyHappenedUntilTheJournalOverflows() {
        Flow flow = connect(tap);
        send(flow, 1);
        syncs++;
        send(flow, 2);
        syncs++;
        assertThat(drained()).hasExactlyElementsOfTypes(Sent.class, Synced.class, Sent.class, Synced.class);

        syncs = -1;
        send(flow, 3);
        assertThat(drained()).hasExactlyElementsOfTypes(Gap.class);
    }

    @Test
    void letsSeparablePiecesOvertakeAHeldOneAndTracesThatOrder() {
        Flow flow = connect(tap);
        try (Interception hold = decide(1, new CompletableFuture<>())) {
            assertThat(flow.intercepts()).isTrue();
            intercept(flow, 1, 2, INSEPARABLE, 3);
            flow.delivering(OPENING.length + 1);

            assertThat(handedBack).containsExactly("forward 2");
            assertThat(drained()).containsExactly(new Delivered(0, vote(2), 0));
        }
        assertThat(handedBack).containsExactly("forward 2", "forward 1", "forward 9", "forward 3");
        assertThat(flow.intercepts()).isFalse();
        assertThat(gate.held()).isEmpty();
    }

    @Test
    void holdsAllBehindAnInseparablePieceAndResetsTheConnectionToDropIt() {
        decide(1, CompletableFuture.completedFuture(Fate.DROP));
        decide(INSEPARABLE, new CompletableFuture<>());
        intercept(connect(tap), 1, INSEPARABLE, 2);
        assertThat(handedBack).containsExactly("discard 1");
        assertThat(gate.held()).map(held -> held.sent().message()).containsExactly(vote(INSEPARABLE));

        long id = gate.held().get(0).id();
        assertThat(gate.settle(id, Fate.DROP)).isTrue();

        assertThat(handedBack).startsWith("discard 1", "reset 9");
        assertThat(gate.settle(id, Fate.DELIVER)).isFalse();
    }

    @Test
    void showsAHeldMessageToTheFaultThatItTriggered() {
        Interception trigger = decide(1, new CompletableFuture<>());
        intercept(connect(tap), 1);

        decide(1, CompletableFuture.completedFuture(Fate.DROP));
        trigger.close();

        assertThat(handedBack).containsExactly("discard 1");
    }

    @Test
    void showsATriggerTheMessagesThatAnEarlierFaultDrops() {
        decide(1, CompletableFuture.completedFuture(Fate.DROP));
        gate.interceptFirst(message -> {
            handedBack.add("saw " + message.description());
            return CompletableFuture.completedFuture(Fate.DELIVER);
        });

        intercept(connect(tap), 1);

        assertThat(handedBack).containsExactly("saw vote: term 1", "discard 1");
    }

    @Test
    void forwardsEverythingOnceDecodingHasFailed() {
        decide(2, CompletableFuture.completedFuture(Fate.DROP));
        Flow flow = connect(tap);

        intercept(flow, 1, -1, 2);
        intercept(flow, 2);

        assertThat(handedBack).containsExactly("forward 1", "forward -1", "forward 2", "forward 2");
        assertThat(flow.intercepts()).isFalse();
    }

    @Test
    void offersEveryTypeOfMessageToFaults() {
        assertThat(List.of(MessageType.values())).map(MessageType::id).containsExactlyElementsOf(MessageControl.TYPES);
    }

    @Test
    void deliversOnlyWhatTheLinkLetThrough() {
        Flow flow = connect(tap);
        send(flow, 1);
        send(flow, 2);
        flow.delivering(OPENING.length + 1);

        assertThat(drained())
                .containsExactly(new Sent(0, vote(1), 0), new Sent(0, vote(2), 0), new Delivered(0, vote(1), 0));
    }

    @Test
    void attributesLateBytesToTheProcessThatSentThem() {
        tap.changed(A, NodeChange.STARTING);
        Flow old = connect(tap);
        tap.changed(A, NodeChange.STARTING);
        send(connect(tap), 2);
        send(old, 1);

        assertThat(drained()).endsWith(new Sent(0, vote(2), 2), new Sent(0, vote(1), 1));
    }

    @Test
    void losesNothingIfTheLoadPausesWhileItIsBehind() {
        Flow flow = connect(tap);
        for (int round = 0; round < 10; round++) {
            assertThat(tap.behind()).isFalse();
            for (int i = 0; i < 1_000 && !tap.behind(); i++) {
                send(flow, 1);
            }
            assertThat(drained()).isNotEmpty().hasOnlyElementsOfType(Sent.class);
        }
    }

    @Test
    void isBehindWhileTheJournalFillsUpButNotAfterAGap() {
        syncs = 50;
        assertThat(tap.behind()).isTrue();
        tap.drain();
        assertThat(tap.behind()).isFalse();

        syncs = -1;
        tap.drain();
        assertThat(tap.behind()).isFalse();
    }

    @Test
    void overloadEndsTheTraceWithAGap() {
        Flow flow = connect(tap);
        send(flow, 1);
        flow.sent(ByteBuffer.allocate(2_000));
        assertThat(drained()).hasExactlyElementsOfTypes(Sent.class, Gap.class);

        send(flow, 2);
        assertThat(drained()).isEmpty();
    }

    @Test
    void undecodableBytesEndTheTraceWithAGap() {
        Flow flow = connect(tap);
        send(flow, 0);
        send(flow, 1);

        assertThat(drained()).containsExactly(new Gap(0, "a message or log record cannot be decoded: no term"));
    }

    @Test
    void restoreBeginsOneEpochWithoutTheOldConnections() {
        Flow old = connect(tap);
        tap.changed(A, NodeChange.RESTORED);
        tap.changed(B, NodeChange.RESTORED);
        tap.changed(B, NodeChange.STARTING);
        send(old, 9);
        send(connect(tap), 1);

        assertThat(drained()).hasExactlyElementsOfTypes(Bootstrapped.class, Started.class, Sent.class);
    }

    @Test
    void partialRestoreIsAGap() {
        tap.changed(A, NodeChange.RESTORED);
        tap.changed(B, NodeChange.STARTING);
        send(connect(tap), 1);

        assertThat(drained()).hasAtLeastOneElementOfType(Gap.class);
    }

    @Test
    void storedTraceEndsWithAGapAtItsLimit(@TempDir Path directory) {
        Path file = directory.resolve(RaftTraceReader.COMPRESSED_FILE);
        try (StoredTrace trace = new StoredTrace(file, new AtomicLong(10_000), note -> {})) {
            LongStream.range(0, 5_000).forEach(term -> trace.accept(new Sent(0, vote(term), 1)));
        }

        RaftTraceReader.read(file, events::add);

        assertThat(events).hasSizeBetween(100, 500).endsWith(new Gap(0, "the stored trace reached its size limit"));
    }
}
