#!/usr/bin/env bash
# Ratis: truncating the log leaves discarded entries in the segment file, if earlier entries carry state machine data.
#
# Ratis 3.3.0 (or the version in $1). A log gets entries 0 to 9 in term 1, then entry 5 in term 2, and is reopened.
# The controls carry no data, or turn on raft.server.log.statemachine.data.caching.enabled. No server runs.
# Observed: the output in $expected below. With 10 bytes of data per entry, the file is cut inside an entry; with
# 1000, it is not cut at all. Reopening raises no error, restores no discarded entry, and trims the file.
# Requires JDK 17 and Maven. Takes about 15 s.
set -euo pipefail
version=${1:-3.3.0}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
{
  echo '<project><modelVersion>4.0.0</modelVersion><groupId>x</groupId><artifactId>x</artifactId><version>1</version><dependencies>'
  for module in server metrics-default; do
    echo "<dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-$module</artifactId><version>$version</version></dependency>"
  done
  echo '</dependencies></project>'
} >pom.xml
mvn -q -B org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies -DoutputDirectory=lib

cat >Finding.java <<'END'
import java.io.File;
import java.util.*;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.*;
import org.apache.ratis.protocol.*;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.SizeInBytes;

class Finding {
    static RaftLog open(File directory, StartupOption option, boolean caching) throws Exception {
        RaftStorage storage = RaftStorage.newBuilder().setDirectory(directory)
                .setOption(option).setStorageFreeSpaceMin(SizeInBytes.ONE_KB).build();
        storage.initialize();
        RaftProperties properties = new RaftProperties();
        if (caching) RaftServerConfigKeys.Log.StateMachineData.setCachingEnabled(properties, true);
        RaftLog log = SegmentedRaftLog.newBuilder()
                .setMemberId(RaftGroupMemberId.valueOf(RaftPeerId.valueOf("a"), RaftGroupId.emptyGroupId()))
                .setStateMachine(new BaseStateMachine()).setStorage(storage).setProperties(properties).build();
        log.open(RaftLog.INVALID_LOG_INDEX, entry -> {});
        return log;
    }

    static void append(RaftLog log, int term, int index, int dataBytes) {
        var body = StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFromUtf8("command"));
        if (dataBytes > 0) {
            body.getStateMachineEntryBuilder().setStateMachineData(ByteString.copyFrom(new byte[dataBytes]));
        }
        var entry = LogEntryProto.newBuilder().setTerm(term).setIndex(index).setStateMachineLogEntry(body).build();
        log.append(List.of(entry)).forEach(CompletableFuture::join);
    }

    static void truncate(String name, int dataBytes, boolean caching) throws Exception {
        File directory = new File("data-" + UUID.randomUUID());
        try (RaftLog log = open(directory, StartupOption.FORMAT, caching)) {
            for (int index = 0; index < 10; index++) append(log, 1, index, dataBytes);
            append(log, 2, 5, dataBytes);
        }
        File segment = new File(directory, "current/log_0-4");
        long truncated = segment.length();
        try (RaftLog log = open(directory, StartupOption.RECOVER, caching)) {
            List<Long> terms = new ArrayList<>();
            for (long index = 0; index < log.getNextIndex(); index++) terms.add(log.get(index).getTerm());
            System.out.printf("%s: %d bytes, reopened %d, terms %s%n", name, truncated, segment.length(), terms);
        }
    }

    public static void main(String[] args) throws Exception {
        truncate("control, no data", 0, false);
        truncate("control, data 10, caching", 10, true);
        truncate("control, data 1000, caching", 1000, true);
        truncate("data 10", 10, false);
        truncate("data 1000", 1000, false);
        Runtime.getRuntime().halt(0);
    }
}
END
expected='control, no data: 106 bytes, reopened 106, terms [1, 1, 1, 1, 1, 2]
control, data 10, caching: 126 bytes, reopened 126, terms [1, 1, 1, 1, 1, 2]
control, data 1000, caching: 131 bytes, reopened 131, terms [1, 1, 1, 1, 1, 2]
data 10: 176 bytes, reopened 126, terms [1, 1, 1, 1, 1, 2]
data 1000: 256 bytes, reopened 131, terms [1, 1, 1, 1, 1, 2]'
seen=$(timeout 120 java -XX:TieredStopAtLevel=1 -cp 'lib/*' Finding.java 2>errors) || { cat errors; exit 1; }
printf 'Ratis %s:\n%s\n' "$version" "$seen"
[ "$seen" = "$expected" ]
