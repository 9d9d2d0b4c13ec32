package io.schism.ratis.internal.node;

import static io.schism.ratis.internal.node.Expectations.require;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.function.CheckedRunnable;

/**
 * What must hold for an idle member of a settled cluster, as far as Ratis' public API and its files show it. Messages
 * have Ratis' own log indexes, which count from 0. Single-use.
 */
final class ServerInvariants {
    /** The length of the header of a log segment. */
    static final int HEADER_BYTES = "RaftLog1".length();

    private static final Pattern SEGMENT = Pattern.compile("log_(?:inprogress_)?(\\d+)(?:-(\\d+))?");

    private final RaftServer.Division division;
    private final DivisionInfo info;
    private final RaftLog log;
    private final Path directory;
    private final Map<String, String> broken = new HashMap<>();

    ServerInvariants(RaftServer.Division division) {
        this.division = division;
        info = division.getInfo();
        log = division.getRaftLog();
        directory = division.getRaftStorage().getStorageDir().getCurrentDir().toPath();
    }

    /** Returns a clause for each broken invariant, by its name. */
    Map<String, String> check() {
        check("indexes", this::checkIndexes);
        check("role", this::checkRole);
        check("followers", this::checkFollowers);
        if (!RaftServerConfigKeys.Log.useMemory(division.getRaftServer().getProperties())) {
            check("stored-log", this::checkStoredLog);
            check("stored-term", this::checkStoredTerm);
        }
        check("stored-configuration", this::checkStoredConfiguration);
        return broken;
    }

    private void check(String name, CheckedRunnable<IOException> invariant) {
        try {
            invariant.run();
        } catch (Expectations.Violation e) {
            broken.put(name, String.valueOf(e.getMessage()));
        } catch (IOException | RuntimeException e) {
            broken.put(name, "the check of " + name + " failed with " + e);
        }
    }

    private long lastIndex() {
        return log.getNextIndex() - 1;
    }

    private long snapshotIndex() {
        return SnapshotRules.latestIndex(division.getStateMachine());
    }

    private void checkIndexes() throws IOException {
        requireCaughtUp("flush index", Math.max(log.getFlushIndex(), snapshotIndex()));
        requireCaughtUp("commit index", log.getLastCommittedIndex());
        requireCaughtUp("applied index", info.getLastAppliedIndex());
    }

    /** With {@code REPLIED_INDEX}, a leader announces the commit of its own entries only with the next command. */
    static boolean announcesCommitsLate(RaftServer.Division division) {
        // Older releases lack the constant for this key.
        return "REPLIED_INDEX".equals(division.getRaftServer().getProperties().get("raft.server.read.read-index.type"));
    }

    private void requireCaughtUp(String name, long reached) throws IOException {
        String clause = "the " + name + " is " + reached + ", but the log ends at index " + lastIndex();
        require(reached == lastIndex() || (reached < lastIndex() && announcesCommitsLate(division)), clause);
        for (long index = reached + 1; index <= lastIndex(); index++) {
            LogEntryProto entry = log.get(index);
            require(entry != null && !entry.hasStateMachineLogEntry(), clause);
        }
    }

    private void checkRole() throws IOException {
        boolean listed = division.getRaftConf().getPeer(division.getId(), RaftPeerRole.LISTENER) != null;
        require(
                listed || !info.isListener(),
                "the role is LISTENER, but the configuration is " + division.getRaftConf());
        RaftPeer configured =
                division.getRaftConf().getPeer(division.getId(), RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER);
        require(
                configured == null
                        || configured
                                .getRaftPeerProto()
                                .equals(division.getPeer().getRaftPeerProto()),
                "its own address or priority differs from that in its configuration");
        require(info.getLeaderId() != null, "no leader is known");
        require(division.getRaftConf().getPreviousPeers().isEmpty(), "the configuration is still joint");
    }

    private void checkFollowers() throws IOException {
        if (!info.isLeader()) {
            return;
        }
        RaftConfiguration members = division.getRaftConf();
        List<String> expected = Stream.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)
                .flatMap(role -> members.getAllPeers(role).stream())
                .filter(peer -> !peer.getId().equals(division.getId()))
                .map(peer -> peer.getId().toString())
                .sorted()
                .toList();
        List<String> actual = info.getRoleInfoProto().getLeaderInfo().getFollowerInfoList().stream()
                .map(follower -> follower.getId().getId().toStringUtf8())
                .sorted()
                .toList();
        require(actual.equals(expected), "the leader replicates to " + actual + ", but its peers are " + expected);
        for (long next : info.getFollowerNextIndices()) {
            require(
                    next <= lastIndex() + 1,
                    "the next index of a follower is " + next + ", but the log ends at index " + lastIndex());
        }
    }

    /** Requires a restart to find the same entries after the latest snapshot as the running server has. */
    void checkStoredLog() throws IOException {
        NavigableMap<Long, LogEntryProto> stored = readSegments();
        require(
                stored.higherKey(lastIndex()) == null,
                "a segment has index " + stored.higherKey(lastIndex()) + ", but the log ends at index " + lastIndex());
        for (long index = snapshotIndex() + 1; index <= lastIndex(); index++) {
            LogEntryProto entry = log.get(index);
            require(entry != null, "neither the log nor the snapshot has index " + index);
            require(
                    LogProtoUtils.removeStateMachineData(entry).equals(stored.get(index))
                            && TermIndex.valueOf(entry).equals(log.getTermIndex(index)),
                    "the log and its segments differ at index " + index);
        }
    }

    private NavigableMap<Long, LogEntryProto> readSegments() throws IOException {
        NavigableMap<Long, LogEntryProto> stored = new TreeMap<>();
        for (String file : Stream.of(Objects.requireNonNull(directory.toFile().list()))
                .sorted()
                .toList()) {
            Matcher name = SEGMENT.matcher(file);
            if (!name.matches()) {
                continue;
            }
            long next = Long.parseLong(name.group(1));
            // Ratis reads no further than the name says, and can leave truncated entries behind that point.
            long limit = name.group(2) == null ? Long.MAX_VALUE : Long.parseLong(name.group(2)) - next + 1;
            for (LogEntryProto entry : entriesIn(directory.resolve(file), limit)) {
                require(entry.getIndex() == next, file + " has index " + entry.getIndex() + " instead of " + next);
                require(stored.put(next++, entry) == null, "two segments have index " + entry.getIndex());
            }
        }
        return stored;
    }

    /** Each entry has its length before it, and a checksum after it. Preallocated space reads as a length of 0. */
    private static List<LogEntryProto> entriesIn(Path segment, long limit) throws IOException {
        InputStream in = new ByteArrayInputStream(Files.readAllBytes(segment));
        in.readNBytes(HEADER_BYTES);
        List<LogEntryProto> entries = new ArrayList<>();
        while (entries.size() < limit) {
            LogEntryProto entry = LogEntryProto.parseDelimitedFrom(in);
            if (entry == null || entry.getSerializedSize() == 0) {
                break;
            }
            entries.add(entry);
            in.skipNBytes(Integer.BYTES);
        }
        return entries;
    }

    private void checkStoredTerm() throws IOException {
        Properties metadata = new Properties();
        metadata.load(new ByteArrayInputStream(Files.readAllBytes(directory.resolve("raft-meta"))));
        String term = metadata.getProperty("term");
        require(
                Long.toString(info.getCurrentTerm()).equals(term),
                "raft-meta has term " + term + ", but the current term is " + info.getCurrentTerm());
    }

    /** Once a snapshot covers the entry of a configuration, only this file has it. */
    private void checkStoredConfiguration() throws IOException {
        Path file = directory.resolve("raft-meta.conf");
        RaftConfiguration current = division.getRaftConf();
        if (current.getLogEntryIndex() > info.getLastAppliedIndex() || current.getLogEntryIndex() < 0) {
            return;
        }
        require(Files.exists(file), "raft-meta.conf is missing");
        RaftConfiguration stored = LogProtoUtils.toRaftConfiguration(LogEntryProto.parseFrom(Files.readAllBytes(file)));
        require(
                membersOf(stored).equals(membersOf(current)),
                "raft-meta.conf has " + membersOf(stored) + ", but " + membersOf(current) + " is in use");
    }

    private static List<String> membersOf(RaftConfiguration configuration) {
        return Stream.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)
                .flatMap(role -> configuration.getAllPeers(role).stream()
                        .map(peer -> peer.getId() + " (" + role + ", priority " + peer.getPriority() + ")"))
                .sorted()
                .toList();
    }
}
