#!/usr/bin/env bash
# Ratis: with raft.server.read.read-index.type=REPLIED_INDEX, a follower applies an entry that is not committed.
#
# Ratis 3.3.0 (or the version in $1). Two of three servers run, and the leader's flush is slow, so only the follower
# has stored entry 0. The control uses the default type.
# Observed: "COMMIT_INDEX: committed -1, applied -1; REPLIED_INDEX: committed -1, applied 0".
# Requires JDK 17 and Maven. Takes about 20 s.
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
import java.io.File;
import java.net.*;
import java.util.*;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.*;
import org.apache.ratis.server.*;
import org.apache.ratis.statemachine.impl.BaseStateMachine;

class Finding {
    static RaftPeer peer(String name) throws Exception {
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return RaftPeer.newBuilder().setId(name).setAddress("127.0.0.1:" + free.getLocalPort()).build();
        }
    }

    static RaftServer.Division start(RaftPeer peer, RaftGroup group, RaftProperties properties, BaseStateMachine machine)
            throws Exception {
        RaftServerConfigKeys.setStorageDir(properties, List.of(new File("data-" + UUID.randomUUID())));
        GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
        GrpcConfigKeys.Server.setPort(properties, Integer.parseInt(peer.getAddress().split(":")[1]));
        RaftServer server = RaftServer.newBuilder()
                .setServerId(peer.getId()).setGroup(group).setProperties(properties).setStateMachine(machine).build();
        server.start();
        return server.getDivision(group.getGroupId());
    }

    static RaftProperties properties(String type, String firstElection) {
        RaftProperties properties = new RaftProperties();
        properties.set("raft.server.read.read-index.type", type);
        for (String bound : List.of("min", "max")) {
            properties.set("raft.server.rpc.timeout." + bound, "5s");
            properties.set("raft.server.rpc.first-election.timeout." + bound, firstElection);
        }
        return properties;
    }

    static String observe(String type) throws Exception {
        RaftPeer a = peer("a"), b = peer("b");
        RaftGroup group = RaftGroup.valueOf(RaftGroupId.randomId(), a, b, peer("c"));
        CompletableFuture<Void> flushed = new CompletableFuture<>();
        RaftServer.Division follower = start(b, group, properties(type, "100s"), new BaseStateMachine());
        RaftServer.Division leader = start(a, group, properties(type, "1s"), new BaseStateMachine() {
            @Override
            public CompletableFuture<Void> flush(long index) {
                return flushed;
            }
        });
        while (follower.getRaftLog().getFlushIndex() < 0 || follower.getRaftLog().getNextIndex() < 1) Thread.sleep(50);
        Thread.sleep(1500);
        String seen = type + ": committed " + leader.getRaftLog().getLastCommittedIndex() + ", applied "
                + follower.getInfo().getLastAppliedIndex();
        flushed.complete(null);
        return seen;
    }

    public static void main(String[] args) throws Exception {
        System.out.println(observe("COMMIT_INDEX") + "; " + observe("REPLIED_INDEX"));
        Runtime.getRuntime().halt(0);
    }
}
END
seen=$(timeout 120 java -XX:TieredStopAtLevel=1 -cp 'lib/*' Finding.java 2>errors) || { cat errors; exit 1; }
echo "Ratis $version: $seen"
[ "$seen" = "COMMIT_INDEX: committed -1, applied -1; REPLIED_INDEX: committed -1, applied 0" ]
