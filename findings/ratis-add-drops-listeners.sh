#!/usr/bin/env bash
# Ratis: setConfiguration in ADD mode removes the existing listeners, and reports success.
#
# Ratis 3.3.0 (or the version in $1). A group has the voter a and the listener l, and gets the voter b. The control
# names the listener in the request too.
# Observed: "control: success true, listeners 1 -> 1; add: success true, listeners 1 -> 0".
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
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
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

    static String add(boolean nameListener) throws Exception {
        RaftPeer a = peer("a"), b = peer("b");
        RaftPeer l = RaftPeer.newBuilder(peer("l")).setStartupRole(RaftPeerRole.LISTENER).build();
        RaftGroup group = RaftGroup.valueOf(RaftGroupId.randomId(), a, l);
        start(b, RaftGroup.valueOf(group.getGroupId()), new RaftProperties(), new BaseStateMachine());
        start(l, group, new RaftProperties(), new BaseStateMachine());
        RaftServer.Division leader = start(a, group, new RaftProperties(), new BaseStateMachine());
        while (!leader.getInfo().isLeaderReady()) Thread.sleep(50);
        int before = leader.getRaftConf().getCurrentPeers(RaftPeerRole.LISTENER).size();
        RaftClient client = RaftClient.newBuilder().setRaftGroup(group).setProperties(new RaftProperties()).build();
        RaftClientReply reply = client.admin().setConfiguration(SetConfigurationRequest.Arguments.newBuilder()
                .setMode(SetConfigurationRequest.Mode.ADD)
                .setServersInNewConf(List.of(b))
                .setListenersInNewConf(nameListener ? List.of(l) : List.of())
                .build());
        return "success " + reply.isSuccess() + ", listeners " + before + " -> "
                + leader.getRaftConf().getCurrentPeers(RaftPeerRole.LISTENER).size();
    }

    public static void main(String[] args) throws Exception {
        System.out.println("control: " + add(true) + "; add: " + add(false));
        Runtime.getRuntime().halt(0);
    }
}
END
seen=$(timeout 120 java -XX:TieredStopAtLevel=1 -cp 'lib/*' Finding.java 2>errors) || { cat errors; exit 1; }
echo "Ratis $version: $seen"
[ "$seen" = "control: success true, listeners 1 -> 1; add: success true, listeners 1 -> 0" ]
