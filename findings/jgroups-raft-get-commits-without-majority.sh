#!/usr/bin/env bash
# jgroups-raft: a get() makes an isolated leader acknowledge a write that no other member has. The write is then lost.
#
# jgroups-raft 1.1.4.Final (or the version in $1), three members in one JVM. The leader's messages are discarded, and it
# receives a set(). In the control, nothing else happens; otherwise a get() follows. The other two then elect a leader.
# Observed: "control: not acknowledged; with get(): acknowledged, and the next leader has [before]".
# Requires JDK 17 and Maven. Takes about 30 s.
set -euo pipefail
version=${1:-1.1.4.Final}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
cat >pom.xml <<END
<project><modelVersion>4.0.0</modelVersion><groupId>x</groupId><artifactId>x</artifactId><version>1</version>
<dependencies><dependency>
<groupId>org.jgroups</groupId><artifactId>jgroups-raft</artifactId><version>$version</version>
</dependency></dependencies></project>
END
mvn -q -B org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies -DoutputDirectory=lib

cat >LostWrite.java <<'END'
import java.io.*;
import java.net.InetAddress;
import java.util.*;
import java.util.concurrent.*;
import org.jgroups.*;
import org.jgroups.protocols.*;
import org.jgroups.protocols.pbcast.*;
import org.jgroups.protocols.raft.*;
import org.jgroups.raft.*;

class LostWrite {
    /** A list of strings. An empty request reads it, and any other is appended. */
    record Strings(List<String> values) implements StateMachine {
        public byte[] apply(byte[] data, int offset, int length, boolean respond) {
            if (length > 0) values.add(new String(data, offset, length));
            return values.toString().getBytes();
        }

        public void readContentFrom(DataInput in) {}

        public void writeContentTo(DataOutput out) {}
    }

    static RaftHandle start(String id) throws Exception {
        JChannel channel = new JChannel(
                new SHARED_LOOPBACK().setBindAddress(InetAddress.getLoopbackAddress()), new DISCARD(),
                new SHARED_LOOPBACK_PING(), new NAKACK2(), new UNICAST3(), new STABLE(),
                new GMS().printLocalAddress(false), new ELECTION(),
                new RAFT().members(List.of("A", "B", "C")).raftId(id).logDir("."), new REDIRECT()).name(id);
        RaftHandle member = new RaftHandle(channel, new Strings(new ArrayList<>()));
        channel.connect("cluster");
        return member;
    }

    static RaftHandle awaitLeader(List<RaftHandle> members) throws Exception {
        for (int i = 0; i < 600; i++, Thread.sleep(100)) {
            for (RaftHandle member : members) {
                if (member.isLeader() && members.stream().allMatch(any -> member.leader().equals(any.leader()))) {
                    return member;
                }
            }
        }
        throw new TimeoutException("no leader was elected");
    }

    static CompletableFuture<byte[]> set(RaftHandle member, String value) throws Exception {
        return member.setAsync(value.getBytes(), 0, value.length());
    }

    static String outcome(CompletableFuture<byte[]> write) throws Exception {
        try {
            write.get(5, TimeUnit.SECONDS);
            return "acknowledged";
        } catch (TimeoutException e) {
            return "not acknowledged";
        }
    }

    public static void main(String[] args) {
        try {
            List<RaftHandle> members = new ArrayList<>(List.of(start("A"), start("B"), start("C")));
            RaftHandle old = awaitLeader(members);
            set(old, "before").get(30, TimeUnit.SECONDS);

            old.channel().getProtocolStack().<DISCARD>findProtocol(DISCARD.class).discardAll(true);
            CompletableFuture<byte[]> write = set(old, "lost");
            System.out.print("control: " + outcome(write));
            old.getAsync(new byte[0], 0, 0);
            System.out.print("; with get(): " + outcome(write));

            // This stack has no failure detector, so install the view that one would produce.
            members.remove(old);
            List<Address> rest = members.stream().map(member -> member.channel().address()).toList();
            View view = new View(rest.get(0), old.channel().view().getViewId().getId() + 1, rest);
            members.forEach(member -> member.channel().getProtocolStack().<GMS>findProtocol(GMS.class).installView(view));
            byte[] values = set(awaitLeader(members), "").get(30, TimeUnit.SECONDS);
            System.out.println(", and the next leader has " + new String(values));
            System.exit(0);
        } catch (Exception e) {
            e.printStackTrace();
            System.exit(1);
        }
    }
}
END
seen=$(java -Djava.net.preferIPv4Stack=true -cp 'lib/*' LostWrite.java 2>errors) || { cat errors; exit 1; }
echo "jgroups-raft $version: $seen"
[ "$seen" = "control: not acknowledged; with get(): acknowledged, and the next leader has [before]" ]
