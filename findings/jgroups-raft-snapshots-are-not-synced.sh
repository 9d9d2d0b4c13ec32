#!/usr/bin/env bash
# jgroups-raft: FileBasedLog never syncs a snapshot, even with log_use_fsync=true, although the log is then truncated.
#
# jgroups-raft 1.1.4.Final (or the version in $1). Java Flight Recorder lists the files that are written and synced. In
# the control, an entry is appended; then a snapshot is stored.
# Observed: "append: written true, synced true; snapshot: written true, synced false".
# Requires JDK 17 and Maven. Takes about 15 s.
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

cat >Syncs.java <<'END'
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.*;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.jgroups.protocols.raft.*;

class Syncs {
    static String observe(Runnable work) throws Exception {
        Path file = Path.of("events.jfr");
        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileWrite").withoutThreshold();
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            work.run();
            recording.stop();
            recording.dump(file);
        }
        List<String> events = RecordingFile.readAllEvents(file).stream()
                .filter(event -> String.valueOf(event.getString("path")).contains("raft-data"))
                .map(event -> event.getEventType().getName())
                .toList();
        return "written " + events.contains("jdk.FileWrite") + ", synced " + events.contains("jdk.FileForce");
    }

    public static void main(String[] args) throws Exception {
        FileBasedLog log = new FileBasedLog();
        log.init("raft-data", Map.of());
        log.useFsync(true);
        System.out.print("append: " + observe(() -> log.append(1, new LogEntries().add(new LogEntry(1, new byte[8])))));
        System.out.println("; snapshot: " + observe(() -> log.setSnapshot(ByteBuffer.allocate(8))));
    }
}
END
seen=$(java -cp 'lib/*' Syncs.java 2>errors) || { cat errors; exit 1; }
echo "jgroups-raft $version: $seen"
[ "$seen" = "append: written true, synced true; snapshot: written true, synced false" ]
