#!/usr/bin/env bash
# Ratis: a write that asks for a replication level above MAJORITY is applied, but returns an error.
#
# Ratis 3.3.0 (or the version in $1), with one server. The control asks for MAJORITY.
# Observed: "ALL: NullPointerException, applied true; MAJORITY: success true, applied true".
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
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.ReplicationLevel;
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

    static String write(RaftServer.Division leader, ReplicationLevel level) throws Exception {
        long index = leader.getRaftLog().getNextIndex();
        String result = leader.getRaftServer().submitClientRequestAsync(RaftClientRequest.newBuilder()
                        .setClientId(ClientId.randomId()).setServerId(leader.getId()).setGroupId(leader.getGroup().getGroupId())
                        .setMessage(Message.valueOf("x")).setType(RaftClientRequest.writeRequestType(level)).build())
                .handle((reply, error) -> error == null ? "success " + reply.isSuccess() : error.getCause().getClass().getSimpleName())
                .get();
        return level + ": " + result + ", applied " + (leader.getInfo().getLastAppliedIndex() >= index);
    }

    public static void main(String[] args) throws Exception {
        RaftPeer a = peer("a");
        RaftProperties properties = new RaftProperties();
        properties.set("raft.server.log.log-metadata.enabled", "false"); // so that each entry is a write
        RaftServer.Division leader = start(a, RaftGroup.valueOf(RaftGroupId.randomId(), a), properties, new BaseStateMachine());
        while (!leader.getInfo().isLeaderReady()) Thread.sleep(50);
        System.out.println(write(leader, ReplicationLevel.ALL) + "; " + write(leader, ReplicationLevel.MAJORITY));
        Runtime.getRuntime().halt(0);
    }
}
END
seen=$(timeout 120 java -XX:TieredStopAtLevel=1 -cp 'lib/*' Finding.java 2>errors) || { cat errors; exit 1; }
echo "Ratis $version: $seen"
[ "$seen" = "ALL: NullPointerException, applied true; MAJORITY: success true, applied true" ]
