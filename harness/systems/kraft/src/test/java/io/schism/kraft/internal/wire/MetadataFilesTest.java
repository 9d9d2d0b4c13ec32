package io.schism.kraft.internal.wire;

import static io.schism.kraft.internal.wire.Frames.batch;
import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.system.RaftDecoder;
import io.schism.checkers.raft.RaftEvent.HardState;
import io.schism.checkers.raft.RaftMessage.LogEntry;
import io.schism.kraft.internal.binding.KafkaQuorumCodec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class MetadataFilesTest {
    private static final String DIRECTORY = "log/__cluster_metadata-0/";

    private final List<LogEntry> entries = new ArrayList<>();
    private final List<HardState> states = new ArrayList<>();
    private final List<Long> snapshots = new ArrayList<>();

    private RaftDecoder.FileDecoder open(String name) {
        assertThat(DIRECTORY + name).matches(MetadataFiles.PATHS);
        return MetadataFiles.decoder(new KafkaQuorumCodec(), DIRECTORY + name, new RaftDecoder.FileContent() {
            @Override
            public void entry(LogEntry entry) {
                entries.add(entry);
            }

            @Override
            public void state(HardState state) {
                states.add(state);
            }

            @Override
            public void snapshot(long index) {
                snapshots.add(index);
            }
        });
    }

    private static void writeBytewise(RaftDecoder.FileDecoder file, byte[] bytes) throws IOException {
        for (int i = 0; i < bytes.length; i++) {
            file.write(i, new byte[] {bytes[i]});
        }
    }

    @Test
    void decodesBatchesThatSpanWrites() throws IOException {
        writeBytewise(
                open("00000000000000000000.log"),
                Frames.join(
                        Frames.leaderChange(1, 0, 1, 2, 3),
                        batch(1, 1, "x", "y"),
                        batch(2, 3, "x", "y"),
                        batch(2, 5, "z")));

        assertThat(entries)
                .extracting(entry -> entry.term() + "/" + entry.index())
                .containsExactly("1/1", "1/2", "1/3", "2/4", "2/5", "2/6");
        assertThat(entries.get(1).digest())
                .isEqualTo(entries.get(3).digest())
                .isNotEqualTo(entries.get(5).digest());
    }

    @Test
    void forgetsIncompleteBatchThatIsOverwritten() throws IOException {
        RaftDecoder.FileDecoder segment = open("00000000000000000000.log");

        segment.write(500, Arrays.copyOf(batch(1, 9, "x"), 30));
        segment.write(400, batch(2, 7, "y"));

        assertThat(entries).extracting(LogEntry::index).containsExactly(8L);
    }

    @Test
    void takesTheKnownLeaderForTheVoteIfThereIsNone() throws IOException {
        for (String state : List.of(
                "{\"leaderId\":-1,\"leaderEpoch\":4,\"votedId\":-1,\"currentVoters\":[{\"voterId\":1}]}",
                "{\"leaderId\":-1,\"leaderEpoch\":4,\"votedId\":0}",
                "{\"leaderId\":2,\"leaderEpoch\":4,\"votedId\":0}",
                "{\"leaderId\":2,\"leaderEpoch\":4,\"votedId\":-1}")) {
            writeBytewise(open("quorum-state.tmp"), state.getBytes(StandardCharsets.UTF_8));
        }

        assertThat(states)
                .containsExactly(
                        new HardState(4, "", 0),
                        new HardState(4, "0", 0),
                        new HardState(4, "0", 0),
                        new HardState(4, "2", 0));
    }

    @Test
    void takesTheEndOfASnapshotFromItsName() throws IOException {
        open("00000000000000000050-0000000002-18446744073709551615.checkpoint.part")
                .write(0, new byte[8]);

        assertThat(snapshots).containsExactly(50L);
    }

    @Test
    void leavesIndexesAndOtherTopicsAlone() {
        assertThat(List.of(
                        DIRECTORY + "00000000000000000000.index",
                        DIRECTORY + "leader-epoch-checkpoint.tmp",
                        "log/orders-0/00000000000000000000.log"))
                .noneMatch(MetadataFiles.PATHS.asMatchPredicate());
    }
}
