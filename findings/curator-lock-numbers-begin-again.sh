#!/usr/bin/env bash
# Curator: the sequence number of a lock znode restarts at 0 after the lock has been idle, so it is not a fencing token.
#
# Curator 5.9.0, ZooKeeper 3.9.6, default settings. The parent of the lock znodes is a container node. The server
# deletes empty containers every minute, which resets the counter. The czxid of the lock znode does increase.
# Observed: "numbers 0 1 2, then 0; the zxid grew: true".
# Requires JDK 17 and Maven. Takes just over a minute.
set -euo pipefail
work=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null || true; wait; rm -rf "$work"' EXIT
cd "$work"
{
  echo '<project><modelVersion>4.0.0</modelVersion><groupId>x</groupId><artifactId>x</artifactId><version>1</version><dependencies>'
  printf '<dependency><groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version></dependency>' \
    org.apache.zookeeper zookeeper 3.9.6 org.apache.curator curator-recipes 5.9.0 \
    io.dropwizard.metrics metrics-core 4.1.12.1 org.xerial.snappy snappy-java 1.1.10.5
  echo '</dependencies></project>'
} >pom.xml
mvn -q -B org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies -DoutputDirectory=lib

port=$((20000 + RANDOM % 10000))
printf '%s\n' "dataDir=$work/data" clientPortAddress=127.0.0.1 "clientPort=$port" admin.enableServer=false >zoo.cfg
java -cp 'lib/*' org.apache.zookeeper.server.ZooKeeperServerMain zoo.cfg >log 2>&1 &

cat >Numbers.java <<'END'
import org.apache.curator.framework.*;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryOneTime;

class Numbers {
    static long zxid;

    static long take(CuratorFramework client) throws Exception {
        InterProcessMutex lock = new InterProcessMutex(client, "/lock");
        lock.acquire();
        String znode = lock.getParticipantNodes().iterator().next();
        zxid = client.checkExists().forPath(znode).getCzxid();
        lock.release();
        return Long.parseLong(znode.substring(znode.lastIndexOf('-') + 1));
    }

    public static void main(String[] address) throws Exception {
        try (CuratorFramework client = CuratorFrameworkFactory.newClient(address[0], new RetryOneTime(1000))) {
            client.start();
            System.out.print("numbers " + take(client) + " " + take(client) + " " + take(client));
            long before = zxid;
            Thread.sleep(65_000);
            System.out.println(", then " + take(client) + "; the zxid grew: " + (zxid > before));
        }
    }
}
END
seen=$(java -cp 'lib/*' Numbers.java "127.0.0.1:$port" 2>errors) || { cat errors log; exit 1; }
echo "Curator 5.9.0, ZooKeeper 3.9.6: $seen"
[ "$seen" = "numbers 0 1 2, then 0; the zxid grew: true" ]
