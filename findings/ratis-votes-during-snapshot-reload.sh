#!/usr/bin/env bash
# Ratis: while a follower reloads an installed snapshot, it votes for a candidate that lacks a write it acknowledged.
#
# Ratis 3.3.0 (or the version in $1). Installing a snapshot empties the log at once. Until reinitialize() has loaded
# the new snapshot, ServerState.getLastEntry() returns the end of the old one, which SimpleStateMachineStorage caches.
# In a group of five, e stops, then a, b and c commit a write. Later b falls behind and installs a's snapshot. The
# script calls b's requestVote() on behalf of e, with e's real last entry. The control asks after reinitialize();
# the workaround makes getLatestSnapshot() read the directory. This shows one wrong vote, not a lost write.
# Observed: "candidate at 1, voter acknowledged 2 and installed 42; reloading: granted at 1; workaround: refused at 42;
# control: refused at 42", where "at" gives the index of a server's last entry, as that server reports it.
# Requires JDK 17 and Maven. Takes about 30 s.
set -euo pipefail
version=${1:-3.3.0}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
{
  echo '<project><modelVersion>4.0.0</modelVersion><groupId>x</groupId><artifactId>x</artifactId><version>1</version><dependencies>'
  for module in server grpc metrics-default; do
    echo "<dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-$module</artifactId><version>$version</version></dependency>"
  done
  echo '</dependencies></project>'
} >pom.xml
mvn -q -B org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies -DoutputDirectory=lib

cat >Finding.java <<'END'
import java.io.*;
import java.net.*;
import java.nio.file.Files;
import java.util.*;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.*;
import org.apache.ratis.protocol.*;
import org.apache.ratis.server.*;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.apache.ratis.statemachine.*;
import org.apache.ratis.statemachine.impl.*;
import org.apache.ratis.util.*;

class Finding {
    /** Its only state is the last applied entry. Its reload waits for {@code disk}. */
    static class Machine extends BaseStateMachine {
        final SimpleStateMachineStorage snapshots = new SimpleStateMachineStorage();
        final CompletableFuture<Void> reloading = new CompletableFuture<>(), disk = new CompletableFuture<>();
        volatile boolean readDirectory;

        @Override
        public void initialize(RaftServer server, RaftGroupId id, RaftStorage storage) throws IOException {
            super.initialize(server, id, storage);
            snapshots.init(storage);
            load();
        }

        void load() {
            getLifeCycle().transition(LifeCycle.State.STARTING);
            SnapshotInfo latest = snapshots.loadLatestSnapshot();
            if (latest != null) setLastAppliedTermIndex(latest.getTermIndex());
            getLifeCycle().transition(LifeCycle.State.RUNNING);
        }

        @Override
        public void pause() {
            getLifeCycle().transition(LifeCycle.State.PAUSING);
            getLifeCycle().transition(LifeCycle.State.PAUSED);
        }

        @Override
        public void reinitialize() {
            reloading.complete(null);
            disk.join();
            load();
        }

        @Override
        public long takeSnapshot() throws IOException {
            TermIndex last = getLastAppliedTermIndex();
            File file = snapshots.getSnapshotFile(last.getTerm(), last.getIndex());
            Files.writeString(file.toPath(), last.toString());
            MD5FileUtil.computeAndSaveMd5ForFile(file);
            return snapshots.loadLatestSnapshot().getIndex();
        }

        @Override
        public StateMachineStorage getStateMachineStorage() {
            return snapshots;
        }

        @Override
        public SnapshotInfo getLatestSnapshot() {
            if (!readDirectory) return super.getLatestSnapshot();
            // A separate instance leaves the cache as it is, so the workaround cannot affect the control.
            SimpleStateMachineStorage uncached = new SimpleStateMachineStorage();
            try {
                uncached.init(getServer().join().getDivision(getGroupId()).getRaftStorage());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return uncached.loadLatestSnapshot();
        }
    }

    static RaftGroup group;

    static RaftPeer peer(String name) throws Exception {
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return RaftPeer.newBuilder().setId(name).setAddress("127.0.0.1:" + free.getLocalPort()).build();
        }
    }

    static RaftServer.Division start(String name) throws Exception {
        RaftPeer peer = group.getPeer(RaftPeerId.valueOf(name));
        RaftProperties properties = new RaftProperties();
        for (String bound : List.of("min", "max")) {
            properties.set("raft.server.rpc.timeout." + bound, "5s");
            properties.set("raft.server.rpc.first-election.timeout." + bound, name.equals("a") ? "1s" : "100s");
        }
        properties.set("raft.server.log.log-metadata.enabled", "false");
        properties.set("raft.server.log.segment.size.max", "1KB");
        properties.set("raft.server.log.purge.gap", "1");
        properties.set("raft.server.log.purge.upto.snapshot.index", "true");
        properties.set("raft.server.snapshot.creation.gap", "1");
        properties.set("raft.server.snapshot.trigger-when-stop.enabled", "false");
        File data = new File("data-" + name);
        RaftServerConfigKeys.setStorageDir(properties, List.of(data));
        GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
        GrpcConfigKeys.Server.setPort(properties, Integer.parseInt(peer.getAddress().split(":")[1]));
        RaftServer server = RaftServer.newBuilder()
                .setServerId(peer.getId()).setGroup(group).setProperties(properties).setStateMachine(new Machine())
                .setOption(data.exists() ? StartupOption.RECOVER : StartupOption.FORMAT).build();
        server.start();
        return server.getDivision(group.getGroupId());
    }

    static long write(RaftClient client) throws Exception {
        RaftClientReply reply = client.io().send(Message.valueOf("x".repeat(50)));
        if (!reply.isSuccess()) throw reply.getException();
        return reply.getLogIndex();
    }

    static void awaitApplied(RaftServer.Division server, long index) throws Exception {
        while (server.getInfo().getLastAppliedIndex() < index) Thread.sleep(50);
    }

    /** Asks for a binding vote for e in a new term. */
    static String vote(RaftServer.Division voter, TermIndex last) throws Exception {
        RequestVoteReplyProto reply = voter.getRaftServer().requestVote(RequestVoteRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(RaftPeerId.valueOf("e").toByteString()).setReplyId(voter.getId().toByteString())
                        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(group.getGroupId())))
                .setCandidateTerm(voter.getInfo().getCurrentTerm() + 1).setCandidateLastEntry(last.toProto()).build());
        return (reply.getServerReply().getSuccess() ? "granted" : "refused") + " at " + reply.getLastEntry().getIndex();
    }

    public static void main(String[] args) throws Exception {
        group = RaftGroup.valueOf(RaftGroupId.randomId(), peer("a"), peer("b"), peer("c"), peer("d"), peer("e"));
        RaftServer.Division b = start("b"), c = start("c"), e = start("e"), a = start("a");
        while (!a.getInfo().isLeaderReady()) Thread.sleep(50);
        RaftClient client = RaftClient.newBuilder()
                .setRaftGroup(group).setLeaderId(a.getId()).setProperties(new RaftProperties()).build();
        long first = write(client);
        awaitApplied(b, first);
        awaitApplied(e, first);
        client.getSnapshotManagementApi(b.getId()).create(10_000);
        TermIndex outdated = e.getRaftLog().getLastEntryTermIndex();
        e.getRaftServer().close();

        long acknowledged = write(client); // Only a, b and c run, so the quorum includes b.
        RaftServer.Division d = start("d");
        awaitApplied(d, acknowledged);
        b.getRaftServer().close();
        for (int i = 0; i < 40; i++) write(client);
        long installed = client.getSnapshotManagementApi(a.getId()).create(10_000).getLogIndex();
        while (a.getRaftLog().getStartIndex() == 0) Thread.sleep(50);

        b = start("b");
        Machine machine = (Machine) b.getStateMachine();
        machine.reloading.join();
        for (RaftServer.Division other : List.of(c, d, a)) other.getRaftServer().close();
        Thread.sleep(5500); // A follower refuses all candidates until its leader times out.

        String seen = "candidate at " + outdated.getIndex() + ", voter acknowledged " + acknowledged
                + " and installed " + installed + "; reloading: " + vote(b, outdated);
        machine.readDirectory = true;
        seen += "; workaround: " + vote(b, outdated);
        machine.readDirectory = false;
        machine.disk.complete(null);
        awaitApplied(b, installed);
        System.out.println(seen + "; control: " + vote(b, outdated));
        Runtime.getRuntime().halt(0);
    }
}
END
seen=$(timeout 120 java -XX:TieredStopAtLevel=1 -cp 'lib/*' Finding.java 2>errors) || { cat errors; exit 1; }
echo "Ratis $version: $seen"
votes="reloading: granted at 1; workaround: refused at 42; control: refused at 42"
[ "$seen" = "candidate at 1, voter acknowledged 2 and installed 42; $votes" ]
