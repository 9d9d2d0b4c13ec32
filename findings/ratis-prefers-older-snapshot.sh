#!/usr/bin/env bash
# Ratis: SimpleStateMachineStorage returns an older snapshot as the latest, if only that one has an MD5 file.
#
# Digests are optional: without any, the newest snapshot is returned. But Ratis writes one for each snapshot that it
# installs, so a state machine that writes none can end up with both kinds.
# Ratis 3.3.0 (or the version in $1), with snapshots at indexes 5 and 9. No server runs.
# Observed: "no digests: 9; a digest for 5: 5; both digests: 9".
# Requires JDK 17 and Maven. Takes about 15 s.
set -euo pipefail
version=${1:-3.3.0}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
cat >pom.xml <<END
<project><modelVersion>4.0.0</modelVersion><groupId>x</groupId><artifactId>x</artifactId><version>1</version><dependencies>
<dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId><version>$version</version></dependency>
</dependencies></project>
END
mvn -q -B org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies -DoutputDirectory=lib

cat >Finding.java <<'END'
import java.io.File;
import java.nio.file.Files;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.util.*;

class Finding {
    static SimpleStateMachineStorage open(RaftStorage raft) throws Exception {
        SimpleStateMachineStorage storage = new SimpleStateMachineStorage();
        storage.init(raft);
        return storage;
    }

    public static void main(String[] args) throws Exception {
        RaftStorage raft = RaftStorage.newBuilder().setDirectory(new File("data"))
                .setOption(RaftStorage.StartupOption.FORMAT).setStorageFreeSpaceMin(SizeInBytes.ONE_KB).build();
        raft.initialize();
        File older = open(raft).getSnapshotFile(1, 5);
        File newer = open(raft).getSnapshotFile(1, 9);
        Files.writeString(older.toPath(), "older");
        Files.writeString(newer.toPath(), "newer");
        System.out.print("no digests: " + open(raft).getLatestSnapshot().getIndex());
        MD5FileUtil.computeAndSaveMd5ForFile(older);
        System.out.print("; a digest for 5: " + open(raft).getLatestSnapshot().getIndex());
        MD5FileUtil.computeAndSaveMd5ForFile(newer);
        System.out.println("; both digests: " + open(raft).getLatestSnapshot().getIndex());
    }
}
END
seen=$(timeout 120 java -XX:TieredStopAtLevel=1 -cp 'lib/*' Finding.java 2>errors) || { cat errors; exit 1; }
echo "Ratis $version: $seen"
[ "$seen" = "no digests: 9; a digest for 5: 5; both digests: 9" ]
