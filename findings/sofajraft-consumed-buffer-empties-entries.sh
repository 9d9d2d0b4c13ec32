#!/usr/bin/env bash
# SOFAJRaft: if a state machine consumes the buffer of Iterator.getData(), a lagging follower applies an empty entry.
#
# jraft-core 1.4.1 (or the version in $1). The leader replicates from the buffer that it hands to onApply. Two of three
# nodes commit "hello", and the third catches up while they are still in onApply. The control reads from a duplicate.
# Observed: "duplicate: [hello] [hello] [hello]; consumed: [hello] [hello] []".
# Requires JDK 17 and Maven.
set -euo pipefail
version=${1:-1.4.1}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
cat >pom.xml <<END
<project><modelVersion>4.0.0</modelVersion><groupId>x</groupId><artifactId>x</artifactId><version>1</version><dependencies>
<dependency><groupId>com.alipay.sofa</groupId><artifactId>jraft-core</artifactId><version>$version</version></dependency>
</dependencies></project>
END
mvn -q -B org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies -DoutputDirectory=lib

cat >Finding.java <<'END'
import static java.nio.charset.StandardCharsets.UTF_8;

import com.alipay.sofa.jraft.*;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.*;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.*;
import com.alipay.sofa.jraft.rpc.impl.BoltRpcServer;
import java.net.*;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;

class Finding {
    static class Replica extends StateMachineAdapter {
        final CompletableFuture<String> applied = new CompletableFuture<>();
        final boolean consume;
        final CompletableFuture<Void> proceed;
        final Node node;

        Replica(PeerId id, List<PeerId> all, boolean consume, CompletableFuture<Void> proceed) {
            this.consume = consume;
            this.proceed = proceed;
            NodeOptions options = new NodeOptions();
            options.setFsm(this);
            options.setElectionTimeoutMs(3000);
            options.setInitialConf(new Configuration(all));
            options.setLogUri("log-" + id.getPort());
            options.setRaftMetaUri("meta-" + id.getPort());
            RpcServer server = new BoltRpcServer(new com.alipay.remoting.rpc.RpcServer(id.getIp(), id.getPort(), true));
            RaftRpcServerFactory.addRaftRequestProcessors(server);
            node = new RaftGroupService("group-" + consume, id, options, server).start();
        }

        @Override
        public void onApply(Iterator log) {
            for (; log.hasNext(); log.next()) {
                applied.complete("[" + UTF_8.decode(consume ? log.getData() : log.getData().duplicate()) + "]");
                proceed.join(); // a slow command
            }
        }
    }

    static PeerId peer() throws Exception {
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return new PeerId("127.0.0.1", free.getLocalPort());
        }
    }

    static String replicate(boolean consume) throws Exception {
        List<PeerId> all = List.of(peer(), peer(), peer());
        CompletableFuture<Void> proceed = new CompletableFuture<>();
        Replica a = new Replica(all.get(0), all, consume, proceed), b = new Replica(all.get(1), all, consume, proceed);
        while (!a.node.isLeader() && !b.node.isLeader()) Thread.sleep(50);
        (a.node.isLeader() ? a : b).node.apply(new Task(ByteBuffer.wrap("hello".getBytes(UTF_8)), null));
        String seen = a.applied.get() + " " + b.applied.get();
        seen += " " + new Replica(all.get(2), all, consume, proceed).applied.get();
        proceed.complete(null);
        return seen;
    }

    public static void main(String[] args) throws Exception {
        System.out.println("duplicate: " + replicate(false) + "; consumed: " + replicate(true));
        Runtime.getRuntime().halt(0);
    }
}
END
seen=$(timeout 180 java -XX:TieredStopAtLevel=1 -Djava.io.tmpdir="$work" -Duser.home="$work" -cp 'lib/*' Finding.java 2>errors |
  tail -n 1) || { cat errors; exit 1; }
echo "SOFAJRaft $version: $seen"
[ "$seen" = "duplicate: [hello] [hello] [hello]; consumed: [hello] [hello] []" ]
