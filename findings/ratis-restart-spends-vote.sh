#!/usr/bin/env bash
# Ratis: a server that has not voted in its term refuses to do so after a restart.
#
# Ratis 3.3.0 (or the version in $1). It stores "no vote" as an empty name, and reads that back as a vote for a peer of
# that name. This is safe, but can cost an election. The control does not restart.
# Observed: "granted after a restart: false; granted without: true".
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
import java.util.*;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.*;
import org.apache.ratis.protocol.*;
import org.apache.ratis.server.*;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.impl.BaseStateMachine;

class Finding {
    static RaftPeer peer(String name, int priority) {
        return RaftPeer.newBuilder().setId(name).setAddress("127.0.0.1:0").setPriority(priority).build();
    }

    static RaftServer start(RaftGroup group) throws Exception {
        RaftProperties properties = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(properties, List.of(new File("data-" + group.getGroupId())));
        GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
        properties.set("raft.server.rpc.timeout.min", "10min"); // so that it never campaigns
        properties.set("raft.server.rpc.timeout.max", "20min");
        RaftServer server = RaftServer.newBuilder().setServerId(RaftPeerId.valueOf("voter")).setGroup(group)
                .setOption(RaftStorage.StartupOption.RECOVER).setProperties(properties).setStateMachine(new BaseStateMachine()).build();
        server.start();
        return server;
    }

    static boolean grants(RaftServer voter, RaftGroup group, String candidate) throws Exception {
        var header = RaftRpcRequestProto.newBuilder()
                .setRequestorId(RaftPeerId.valueOf(candidate).toByteString()).setReplyId(voter.getId().toByteString())
                .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(group.getGroupId().toByteString()));
        return voter.requestVote(RequestVoteRequestProto.newBuilder().setServerRequest(header).setCandidateTerm(1).build())
                .getServerReply().getSuccess();
    }

    /** The voter learns of term 1 from a candidate that it rejects, and is then asked by a better one. */
    static boolean grantsSecondCandidate(boolean restarts) throws Exception {
        RaftGroup group = RaftGroup.valueOf(RaftGroupId.randomId(), peer("worse", 0), peer("voter", 1), peer("better", 2));
        RaftServer voter = start(group);
        if (grants(voter, group, "worse")) throw new AssertionError("it has voted");
        if (restarts) {
            voter.close();
            voter = start(group);
        }
        return grants(voter, group, "better");
    }

    public static void main(String[] args) throws Exception {
        System.out.println("granted after a restart: " + grantsSecondCandidate(true) + "; granted without: " + grantsSecondCandidate(false));
        Runtime.getRuntime().halt(0);
    }
}
END
seen=$(timeout 120 java -XX:TieredStopAtLevel=1 -cp 'lib/*' Finding.java 2>errors) || { cat errors; exit 1; }
echo "Ratis $version: $seen"
[ "$seen" = "granted after a restart: false; granted without: true" ]
