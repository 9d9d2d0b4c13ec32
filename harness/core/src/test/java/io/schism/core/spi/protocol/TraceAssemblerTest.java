package io.schism.core.spi.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.schism.api.spi.event.RunEvent.RoleChanged;
import io.schism.api.spi.tap.FrameBuffer;
import io.schism.api.spi.tap.Tappable.NodeChange;
import io.schism.api.spi.tap.WireProtocol;
import io.schism.base.spi.text.TimeFormat;
import io.schism.checkers.raft.Quorums;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftEvent.Bootstrapped;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.Change;
import io.schism.checkers.raft.RaftMessage.LogEntry;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.checkers.spi.raft.RaftTraceReader;
import io.schism.core.internal.event.EventBus;
import io.schism.core.spi.protocol.TraceAssembler.DecodedPiece;
import io.schism.core.spi.protocol.TraceAssembler.Direction;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Recognizes a toy library, whose peer IDs are the node names in upper case. */
final class TraceAssemblerTest {
    private static final String OPENING = "a toy Raft, v1.0";
    private static final String TLS = "\u0016\u0003\u0001 and the rest of a handshake";
    private static final List<Node> NODES =
            Stream.of("a", "b", "c", "d").map(Node::new).toList();

    private final List<RaftEvent> firstGroup = new ArrayList<>();
    private final List<WireProtocol> protocols = List.of(new Toy());
    private final WireRoles roles = new WireRoles();
    private final PeerTraffic traffic = new PeerTraffic(protocols, roles);
    private final Path directory;
    private final RaftGroups groups;
    private final TraceAssembler assembler;
    private long time;

    TraceAssemblerTest(@TempDir Path directory) {
        this.directory = directory;
        groups = new RaftGroups(directory, Long.MAX_VALUE, firstGroup::add, note -> {});
        assembler = new TraceAssembler(protocols, false, NODES, groups::open, traffic);
        NODES.forEach(node -> assembler.changed(0, node, NodeChange.STARTING));
    }

    /** Each line is {@code GROUP TYPE TERM}, and in an append the voters that its entry lists, or a count of entries. */
    private static final class Toy implements WireProtocol, WireProtocol.Decoder {
        @Override
        public String id() {
            return "toy";
        }

        @Override
        public String name() {
            return "Toy";
        }

        @Override
        public boolean matches(byte[] opening) {
            return new String(opening, StandardCharsets.US_ASCII).equals(OPENING);
        }

        @Override
        public Decoder decoder() {
            return this;
        }

        @Override
        public Quorums quorums() {
            return Quorums.majorities(Quorums.Changes.JOINT);
        }

        @Override
        public ConnectionDecoder connection(Node client, Node server, Sink sink) {
            FrameBuffer lines = new FrameBuffer(bytes -> {
                String text = StandardCharsets.US_ASCII.decode(bytes).toString();
                if (text.endsWith("\n")) {
                    decode(List.of(text.substring(OPENING.length()).strip().split(" ", -1)), client, server, sink);
                }
                return text.endsWith("\n");
            });
            return new ConnectionDecoder() {
                @Override
                public void fromClient(byte[] bytes) throws IOException {
                    lines.add(ByteBuffer.wrap(bytes));
                }

                @Override
                public void fromServer(byte[] bytes) {}
            };
        }

        private static void decode(List<String> words, Node from, Node to, Sink sink) throws IOException {
            if (words.size() < 3) {
                throw new IOException("too few words");
            }
            String group = words.get(0);
            long term = Long.parseLong(words.get(2));
            List<String> rest = words.subList(3, words.size());
            List<LogEntry> entries = List.of();
            if (rest.size() == 1) {
                entries = LongStream.rangeClosed(2, Long.parseLong(rest.get(0)))
                        .mapToObj(index -> new LogEntry(term, index, 0, null))
                        .toList();
            } else if (!rest.isEmpty()) {
                entries = List.of(new LogEntry(term, 1, 0, new Change(List.of(), List.of(), rest, List.of())));
            }
            Stream.of(from, to)
                    .forEach(node -> sink.identify(group, node.name().toUpperCase(Locale.ROOT), node.name()));
            sink.message(
                    group,
                    RaftMessage.of(MessageType.valueOf(words.get(1)), from.name(), to.name(), term)
                            .withEntries(entries));
        }
    }

    /** Opens a connection, and delivers the text over it one byte at a time. */
    private void transfer(String from, String to, String text) throws IOException {
        Direction direction = new Direction(new Node(from), new Node(to));
        assembler.open(++time, direction);
        for (byte next : text.getBytes(StandardCharsets.ISO_8859_1)) {
            DecodedPiece piece = assembler.sent(time, direction, new byte[] {next});
            assembler.forwarded(direction, piece);
        }
        assembler.delivering(time, direction, text.length());
    }

    private void send(String from, String to, String line) throws IOException {
        transfer(from, to, OPENING + line + "\n");
    }

    /** Elects a leader of the voters a, b and c in term 1. */
    private void elect(String group, String leader, String voter, String other) throws IOException {
        send(leader, voter, group + " VOTE 1");
        send(leader, other, group + " VOTE 1");
        send(voter, leader, group + " VOTE_RESPONSE 1");
        send(leader, voter, group + " APPEND 1 A B C");
    }

    @Test
    void learnsTheVotersAndTheirNodesFromTheMessages() throws IOException {
        send("a", "b", "g VOTE 1");
        send("b", "a", "g VOTE_RESPONSE 1");
        send("a", "b", "g APPEND 1 A B C");
        assertThat(firstGroup).as("while C is unknown").isEmpty();

        send("a", "c", "g APPEND 1 A B C");

        assertThat(traffic.library()).map(WireProtocol::name).contains("Toy");
        assertThat(((Bootstrapped) firstGroup.get(0)).voters()).containsExactly("a", "b", "c");
        assertThat(groups.report().elections()).isOne();
        assertThat(groups.report().findings()).isEmpty();
        assertThat(groups.report().notChecked()).isEmpty();
    }

    @Test
    void doesNotJudgeAGroupWithAVoterWhoseMessagesAreNotSeen() throws IOException {
        // The vote that elects a comes from X, which is not among the nodes.
        send("a", "b", "g VOTE 1");
        send("a", "b", "g APPEND 1 A B X");

        assembler.flush();

        assertThat(groups.report().findings()).isEmpty();
        assertThat(groups.report().notChecked()).singleElement().asString().contains("member X");
    }

    @Test
    void checksEachGroupByItselfAndAgainFromItsFile() throws IOException {
        elect("one", "a", "b", "c");
        elect("two", "b", "c", "a");
        assertThat(groups.report().elections()).isEqualTo(2);
        assertThat(groups.report().findings()).isEmpty();

        send("c", "a", "two VOTE_RESPONSE 1");
        groups.close(roles.followedGroup());

        assertThat(groups.report().findings()).singleElement().satisfies(finding -> {
            assertThat(finding.rule()).isEqualTo("one-vote-per-term");
            assertThat(finding.message()).startsWith("in group two, ");
        });
        assertThat(RaftTraceReader.checkRun(directory, TimeFormat.SECONDS)).contains(groups.report());
        assertThat(RaftTraceReader.check(directory.resolve(RaftTraceReader.COMPRESSED_FILE))
                        .findings())
                .hasSize(1);
    }

    @Test
    void saysThatGroupsBeyondTheLimitAreNotChecked() throws IOException {
        for (int group = 0; group <= RaftGroups.MAX_GROUPS; group++) {
            elect("g" + group, "a", "b", "c");
        }
        groups.close(Optional.empty());

        ProtocolReport report = groups.report();
        assertThat(report.elections()).isEqualTo(RaftGroups.MAX_GROUPS);
        assertThat(report.notChecked()).containsExactly("the groups after the first " + RaftGroups.MAX_GROUPS);
        assertThat(RaftTraceReader.checkRun(directory, TimeFormat.SECONDS)
                        .orElseThrow()
                        .notChecked())
                .singleElement()
                .asString()
                .endsWith(report.notChecked().get(0));
    }

    @Test
    void discardedTracesAreNotCheckedAgain() throws IOException {
        elect("one", "a", "b", "c");
        elect("two", "b", "c", "a");

        groups.discard();

        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void publishesTheRolesOfTheGroupThatIsBusiestAtTheStart() throws IOException {
        List<String> published = new ArrayList<>();
        EventBus events = new EventBus(Duration.ofMinutes(1));
        events.subscribeDirect(
                RoleChanged.class, change -> published.add(change.node() + " " + change.role() + " " + change.term()));
        elect("idle", "a", "b", "c");
        elect("busy", "c", "b", "a");

        send("c", "a", "busy APPEND 1 5");

        roles.publishTo(events);
        assertThat(published).containsExactly("c LEADER 1", "b FOLLOWER 1");

        published.clear();
        send("a", "b", "idle APPEND 1 100");
        send("c", "b", "busy VOTE 1");
        send("c", "b", "busy PRE_VOTE 2");
        send("b", "a", "busy VOTE 2");
        send("b", "a", "busy APPEND 2");
        assertThat(published).containsExactly("c FOLLOWER 1", "b CANDIDATE 2", "b LEADER 2");
        assertThat(roles.leader()).contains(new Node("b"));

        assembler.changed(++time, new Node("b"), NodeChange.STARTING);
        assertThat(roles.leader()).isEmpty();
    }

    @Test
    void endsTheRoleOfAReplacedLeaderWithItsLastMessage() throws IOException {
        List<RoleChanged> published = new ArrayList<>();
        EventBus events = new EventBus(Duration.ofMinutes(1));
        events.subscribeDirect(RoleChanged.class, published::add);
        Node old = new Node("a");
        elect("g", "a", "b", "c");
        roles.publishTo(events);
        published.clear();

        time += Duration.ofSeconds(5).toNanos();
        send("a", "b", "g APPEND 1");
        long last = time;
        send("b", "c", "g APPEND 2");
        assertThat(published)
                .as("while it still sends appends")
                .noneMatch(change -> change.node().equals(old));

        time += Duration.ofSeconds(5).toNanos();
        send("b", "c", "g APPEND 2");
        assertThat(published).endsWith(new RoleChanged(last, old, null, 1));
    }

    @Test
    void forgetsTheLeaderWhenDecodingEnds() throws IOException {
        elect("g", "a", "b", "c");

        assembler.end(time, "overload");

        assertThat(roles.leader()).isEmpty();
        assertThat(groups.report().notChecked()).singleElement().asString().endsWith("overload");
    }

    @Test
    void saysWhyNoLibraryIsRecognized() throws IOException {
        assertThat(traffic.whyUnrecognized()).contains("no traffic");

        transfer("a", "b", "another protocol, with a long greeting");
        assertThat(traffic.isOpaque()).isTrue();
        assertThat(traffic.whyUnrecognized()).endsWith("no Raft protocol that Schism decodes (Toy)");

        transfer("a", "b", TLS);
        assertThat(traffic.whyUnrecognized()).contains("encrypted");
    }

    @Test
    void reportsAGapInsteadOfAViolationIfTlsHidesAVote() throws IOException {
        send("b", "c", "g PRE_VOTE 1");
        transfer("a", "c", TLS);
        send("a", "b", "g VOTE 1");
        send("a", "b", "g APPEND 1 A B C");

        assertThat(groups.report().findings()).isNotEmpty();
        ProtocolReport report = assembler.encrypted.filter(groups.report());
        assertThat(report.findings()).isEmpty();
        assertThat(report.notChecked()).singleElement().asString().startsWith("a connects to c with TLS");
    }

    @Test
    void reportsAGapIfTlsHidesTheLeader() throws IOException {
        transfer("b", "a", TLS);
        Direction stream = new Direction(new Node("a"), new Node("b"));

        assembler.encrypted.sent(
                stream.link(), stream.opposite().link(), RaftMessage.of(MessageType.APPEND_RESPONSE, "b", "a", 1));

        assertThat(assembler.encrypted.hidden()).contains(stream.opposite().link());
    }

    @Test
    void checksEverythingIfTlsIsOnAnotherPort() throws IOException {
        for (String link : List.of("ab", "ac", "ba", "bc", "ca", "cb")) {
            transfer(link.substring(0, 1), link.substring(1), TLS);
        }
        send("a", "b", "g VOTE 1");
        send("a", "b", "g APPEND 1 A B C");
        assertThat(assembler.encrypted.filter(groups.report()).findings()).isEmpty();

        send("a", "c", "g APPEND 1 A B C");

        ProtocolReport report = assembler.encrypted.filter(groups.report());
        assertThat(report.findings()).isNotEmpty();
        assertThat(report.notChecked()).isEmpty();

        transfer("a", "d", TLS);
        assertThat(assembler.encrypted.filter(groups.report()).findings())
                .as("found before a link was hidden")
                .isEqualTo(report.findings());
    }

    @Test
    void malformedBytesRuleOutALibraryThatIsNotRecognizedYet() throws IOException {
        send("a", "b", "garbage");
        elect("g", "a", "b", "c");

        assertThat(traffic.library()).isEmpty();
        assertThat(assembler.failure()).get().asString().contains("Toy", "too few words");
    }

    @Test
    void malformedBytesOfARecognizedLibraryAreAnError() throws IOException {
        elect("g", "a", "b", "c");
        transfer("a", "b", "another protocol, on another connection");

        assertThatIOException().isThrownBy(() -> send("a", "b", "garbage"));
    }

    @Test
    void aLibraryStaysRecognizedAfterARestore() throws IOException {
        elect("g", "a", "b", "c");
        NODES.forEach(node -> assembler.changed(++time, node, NodeChange.RESTORED));

        assertThatIOException().isThrownBy(() -> send("a", "b", "garbage"));
    }

    @Test
    void reportsThatDecodingEndedBeforeARestoredGroupSentAMessage() throws IOException {
        elect("g", "a", "b", "c");
        NODES.forEach(node -> assembler.changed(++time, node, NodeChange.RESTORED));

        assembler.end(time, "overload");

        assertThat(groups.report().notChecked()).singleElement().asString().endsWith("overload");
    }
}
