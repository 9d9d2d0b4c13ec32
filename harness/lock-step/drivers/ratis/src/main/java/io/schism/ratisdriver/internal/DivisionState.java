package io.schism.ratisdriver.internal;

import io.schism.ratis.spi.node.RatisApi;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/** The Raft state of a server, as far as Ratis' public API returns it without taking the lock of the log. */
final class DivisionState {
    private DivisionState() {}

    /** Returns the state by name. Log indexes count from 1, as in Schism's traces. */
    static Map<String, String> of(RaftServer.Division division) {
        Map<String, String> state = new LinkedHashMap<>();
        try {
            DivisionInfo info = division.getInfo();
            state.put("role", String.valueOf(info.getCurrentRole()).toLowerCase(Locale.ROOT));
            state.put("term", Long.toString(info.getCurrentTerm()));
            state.put("leader", Objects.toString(info.getLeaderId(), "none"));
            RaftConfiguration configuration = division.getRaftConf();
            state.put("voters", names(configuration.getCurrentPeers()));
            state.put("old-voters", names(configuration.getPreviousPeers()));
            state.put("listeners", names(configuration.getCurrentPeers(RaftPeerRole.LISTENER)));
            state.put("configuration-index", indexes(configuration.getLogEntryIndex()));
            state.put("commit-index", indexes(division.getRaftLog().getLastCommittedIndex()));
            state.put("applied-index", indexes(info.getLastAppliedIndex()));
            state.put("flush-index", indexes(division.getRaftLog().getFlushIndex()));
            state.put("snapshot-index", indexes(division.getRaftLog().getSnapshotIndex()));
            state.put("next-index", indexes(info.getFollowerNextIndices()));
            if (RatisApi.SINCE_3_2) {
                state.put("match-index", indexes(info.getFollowerMatchIndices()));
            }
        } catch (RuntimeException | LinkageError e) {
            // A parked thread can leave a server half-updated, and another build may lack a method.
            state.put("unreadable", e.getClass().getSimpleName());
        }
        return state;
    }

    /** Returns whether a server is the only voter, and has yet to commit an entry as the leader of its term. */
    static boolean isUnreadySoleVoter(RaftServer.Division division) {
        RaftConfiguration configuration = division.getRaftConf();
        String self = division.getId().toString();
        return Stream.of(configuration.getCurrentPeers(), configuration.getPreviousPeers())
                        .flatMap(Collection::stream)
                        .map(peer -> peer.getId().toString())
                        .collect(Collectors.toSet())
                        .equals(Set.of(self))
                && !division.getInfo().isLeaderReady();
    }

    private static String names(Collection<RaftPeer> peers) {
        // This runs after every step, where streams take a noticeable share of a search.
        Set<String> names = new TreeSet<>();
        for (RaftPeer peer : peers) {
            names.add(peer.getId().toString());
        }
        return names.isEmpty() ? "none" : String.join(",", names);
    }

    private static String indexes(long @Nullable ... indexes) {
        StringJoiner text = new StringJoiner(",").setEmptyValue("none");
        for (int i = 0; indexes != null && i < indexes.length; i++) {
            text.add(Long.toString(indexes[i] + 1));
        }
        return text.toString();
    }
}
