#!/usr/bin/env bash
# SOFAJRaft: a node of 1.4.0 does not start on JDK 17 without --add-opens, although 1.3.15 and 1.4.1 do.
#
# The static initializer of SegmentList makes ArrayList.elementData accessible. The control opens java.util.
# Observed: "1.3.15: started; 1.4.0: InaccessibleObjectException; 1.4.0 opened: started; 1.4.1: started".
# Requires JDK 17 and Maven.
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
cat >pom.xml <<'END'
<project><modelVersion>4.0.0</modelVersion><groupId>x</groupId><artifactId>x</artifactId><version>1</version><dependencies>
<dependency><groupId>com.alipay.sofa</groupId><artifactId>jraft-core</artifactId><version>${jraft}</version></dependency>
</dependencies></project>
END
for version in 1.3.15 1.4.0 1.4.1; do
  mvn -q -B org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies "-Djraft=$version" "-DoutputDirectory=$version"
done

cat >Finding.java <<'END'
import com.alipay.sofa.jraft.*;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.NodeOptions;
import java.nio.file.*;

class Finding {
    public static void main(String[] args) throws Exception {
        Path data = Files.createTempDirectory("node");
        NodeOptions options = new NodeOptions();
        options.setFsm(new StateMachineAdapter() {
            @Override
            public void onApply(Iterator log) {}
        });
        options.setLogUri(data + "/log");
        options.setRaftMetaUri(data + "/meta");
        PeerId id = new PeerId("127.0.0.1", 1); // no server listens
        NodeManager.getInstance().addAddress(id.getEndpoint());
        try {
            RaftServiceFactory.createAndInitRaftNode("group", id, options);
            System.out.println("started");
        } catch (ExceptionInInitializerError e) {
            System.out.println(e.getCause().getCause().getClass().getSimpleName());
        }
        Runtime.getRuntime().halt(0);
    }
}
END
start() {
  timeout 120 java -XX:TieredStopAtLevel=1 -Djava.io.tmpdir="$work" -Duser.home="$work" "${@:2}" -cp "$1/*" Finding.java 2>>errors |
    tail -n 1
}
seen="1.3.15: $(start 1.3.15); 1.4.0: $(start 1.4.0)"
seen+="; 1.4.0 opened: $(start 1.4.0 --add-opens=java.base/java.util=ALL-UNNAMED); 1.4.1: $(start 1.4.1)"
echo "$seen"
[ "$seen" = "1.3.15: started; 1.4.0: InaccessibleObjectException; 1.4.0 opened: started; 1.4.1: started" ] || {
  cat errors
  exit 1
}
