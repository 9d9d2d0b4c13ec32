#!/usr/bin/env bash
# RheaKV 1.3.15.bugfix: with RocksDB, the result of compareAndPut depends on how a replica batches its log entries.
#
# The state machine passes consecutive entries of one kind to the store as a batch, and each replica forms its own.
# The RocksDB store compares them all with the value from before the batch, so both of two entries that expect the same
# value succeed. The control applies the same entries one at a time.
# Observed: "one at a time: [true, false] leaves a; as a batch: [true, true] leaves b".
# Requires JDK 17 and Maven.
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
cat >pom.xml <<'END'
<project><modelVersion>4.0.0</modelVersion><groupId>x</groupId><artifactId>x</artifactId><version>1</version><dependencies>
<dependency><groupId>com.alipay.sofa</groupId><artifactId>jraft-rheakv-core</artifactId><version>1.3.15.bugfix</version></dependency>
</dependencies></project>
END
mvn -q -B org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies -DoutputDirectory=lib

cat >Finding.java <<'END'
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.rhea.options.RocksDBOptions;
import com.alipay.sofa.jraft.rhea.storage.*;
import java.util.*;

class Finding {
    static class Result extends BaseKVStoreClosure {
        @Override
        public void run(Status status) {}
    }

    static String apply(RocksRawKVStore store, String key, List<List<String>> batches) {
        store.put(key.getBytes(), "old".getBytes(), new Result());
        List<Result> results = new ArrayList<>();
        for (List<String> values : batches) {
            KVStateOutputList batch = KVStateOutputList.newInstance();
            for (String value : values) {
                Result result = new Result();
                results.add(result);
                batch.add(KVState.of(KVOperation.createCompareAndPut(key.getBytes(), "old".getBytes(), value.getBytes()), result));
            }
            store.batchCompareAndPut(batch);
        }
        Result read = new Result();
        store.get(key.getBytes(), read);
        return results.stream().map(Result::getData).toList() + " leaves " + new String((byte[]) read.getData());
    }

    public static void main(String[] args) {
        RocksDBOptions options = new RocksDBOptions();
        options.setDbPath("db");
        RocksRawKVStore store = new RocksRawKVStore("store");
        store.init(options);
        System.out.println("one at a time: " + apply(store, "x", List.of(List.of("a"), List.of("b")))
                + "; as a batch: " + apply(store, "y", List.of(List.of("a", "b"))));
        Runtime.getRuntime().halt(0);
    }
}
END
seen=$(timeout 120 java -XX:TieredStopAtLevel=1 -Djava.io.tmpdir="$work" -Duser.home="$work" -cp 'lib/*' Finding.java 2>errors | tail -n 1) || true
echo "$seen"
[ "$seen" = "one at a time: [true, false] leaves a; as a batch: [true, true] leaves b" ] || {
  cat errors
  exit 1
}
