#!/usr/bin/env bash
# Ratis: after a restart, the only voter of a group serves a linearizable read that misses an acknowledged write.
#
# Ratis 3.3.0 (or the version in $1), with raft.server.read.option=LINEARIZABLE. The server counts one write and
# restarts. It is read while its first flush as the new leader is in progress; the control reads after that flush.
# Metadata entries are turned off, which stands for a crash before the commit index was logged.
# Observed: "control: wrote 1, read 1; during the flush: wrote 1, read 0".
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
import java.util.concurrent.*;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.*;
import org.apache.ratis.server.*;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;

class Finding {
    /** Counts writes. Its flushes wait for {@code disk}. */
    static class Counter extends BaseStateMachine {
        final AtomicInteger count = new AtomicInteger();
        final CompletableFuture<Void> disk = new CompletableFuture<>();

        @Override
        public CompletableFuture<Void> flush(long index) {
            return disk;
        }

        @Override
        public CompletableFuture<Message> applyTransaction(TransactionContext write) {
            count.incrementAndGet();
            updateLastAppliedTermIndex(write.getLogEntry().getTerm(), write.getLogEntry().getIndex());
            return query(Message.EMPTY);
        }

        @Override
        public CompletableFuture<Message> query(Message request) {
            return CompletableFuture.completedFuture(Message.valueOf(count.toString()));
        }
    }

    static RaftServer lead(RaftGroup group, int port, Counter counter, StartupOption option) throws Exception {
        RaftProperties properties = new RaftProperties();
        properties.set("raft.server.read.option", "LINEARIZABLE");
        properties.set("raft.server.log.log-metadata.enabled", "false");
        RaftServerConfigKeys.setStorageDir(properties, List.of(new File("data-" + group.getGroupId())));
        GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
        GrpcConfigKeys.Server.setPort(properties, port);
        RaftServer server = RaftServer.newBuilder().setServerId(RaftPeerId.valueOf("a"))
                .setGroup(group).setProperties(properties).setStateMachine(counter).setOption(option).build();
        server.start();
        while (!server.getDivision(group.getGroupId()).getInfo().isLeader()) Thread.sleep(50);
        return server;
    }

    static RaftClient client(RaftGroup group) {
        return RaftClient.newBuilder().setRaftGroup(group).setProperties(new RaftProperties()).build();
    }

    static String writeRestartRead(boolean awaitFlush) throws Exception {
        int port;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        RaftGroup group = RaftGroup.valueOf(
                RaftGroupId.randomId(), RaftPeer.newBuilder().setId("a").setAddress("127.0.0.1:" + port).build());
        Counter before = new Counter();
        before.disk.complete(null);
        Message wrote;
        try (RaftServer server = lead(group, port, before, StartupOption.FORMAT); RaftClient writer = client(group)) {
            wrote = writer.io().send(Message.valueOf("increment")).getMessage();
        }

        Counter after = new Counter();
        DivisionInfo leader = lead(group, port, after, StartupOption.RECOVER).getDivision(group.getGroupId()).getInfo();
        // The flush does end, so that a server with a fix can respond.
        after.disk.completeOnTimeout(null, awaitFlush ? 0 : 8, TimeUnit.SECONDS);
        while (awaitFlush && !leader.isLeaderReady()) Thread.sleep(50);
        Message read = client(group).io().sendReadOnly(Message.valueOf("get")).getMessage();
        return "wrote " + wrote.getContent().toStringUtf8() + ", read " + read.getContent().toStringUtf8();
    }

    public static void main(String[] args) throws Exception {
        System.out.println("control: " + writeRestartRead(true) + "; during the flush: " + writeRestartRead(false));
        Runtime.getRuntime().halt(0);
    }
}
END
seen=$(timeout 120 java -XX:TieredStopAtLevel=1 -cp 'lib/*' Finding.java 2>errors) || { cat errors; exit 1; }
echo "Ratis $version: $seen"
[ "$seen" = "control: wrote 1, read 1; during the flush: wrote 1, read 0" ]
