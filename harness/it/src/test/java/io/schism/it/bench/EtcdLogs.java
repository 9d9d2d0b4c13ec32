package io.schism.it.bench;

import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SplittableRandom;

/** Writes a week of logs of three etcd members: mostly slow requests, some slow fsyncs, and an election a day. */
final class EtcdLogs {
    private static final List<String> IDS = List.of("a1a1a1a1a1a1a1a1", "b2b2b2b2b2b2b2b2", "c3c3c3c3c3c3c3c3");
    private static final Instant START = Instant.parse("2026-12-20T00:00:00.000001Z");
    private static final int BYTES_PER_LINE = 390;

    private final BufferedWriter out;
    private final SplittableRandom random;
    private final String id;
    private Instant time = START;

    private EtcdLogs(BufferedWriter out, SplittableRandom random, String id) {
        this.out = out;
        this.random = random;
        this.id = id;
    }

    /** Writes about this many megabytes into a new directory. */
    static void write(Path directory, int megabytes, long seed) throws IOException {
        Files.createDirectories(directory);
        SplittableRandom random = new SplittableRandom(seed);
        for (int member = 1; member <= IDS.size(); member++) {
            try (BufferedWriter out = Files.newBufferedWriter(directory.resolve("cp" + member + ".log"))) {
                new EtcdLogs(out, random, IDS.get(member - 1))
                        .week("cp" + member, megabytes * 1_000_000 / IDS.size() / BYTES_PER_LINE);
            }
        }
    }

    private void week(String name, int lines) throws IOException {
        log(
                "info",
                "embed/etcd.go:311",
                "starting an etcd server",
                ",'etcd-version':'3.6.4','name':'" + name + "','heartbeat-interval':'100ms','election-timeout':'1s',"
                        + "'pre-vote':true,'initial-cluster':'cp1=http://cp1:2380,cp2=http://cp2:2380,cp3=http://cp3:2380'");
        log(
                "info",
                "etcdserver/raft.go:495",
                "starting local member",
                ",'local-member-id':'" + id + "','cluster-id':'d4d4d4d4d4d4d4d4'");
        long microsPerLine = Duration.ofDays(7).toMillis() / lines * 1000;
        for (int line = 0; line < lines; line++) {
            time = START.plusNanos(line * microsPerLine * 1000);
            String key = "/registry/pods/default/web-" + Integer.toHexString(random.nextInt());
            if (line % (lines / 7) == 0) {
                election(2 + line / (lines / 7));
            } else if (random.nextInt(2000) == 0) {
                log(
                        "warn",
                        "wal/wal.go:805",
                        "slow fdatasync",
                        ",'took':'" + random.nextInt(1000, 2500) / 1000.0 + "s','expected-duration':'1s'");
            } else if (line % 2 == 0) {
                log(
                        "warn",
                        "txn/util.go:93",
                        "apply request took too long",
                        ",'took':'" + random.nextInt(100_000, 250_000) / 1000.0 + "ms','expected-duration':'100ms',"
                                + "'prefix':'read-only range ','request':'key:\\'" + key + "\\' limit:1 ',"
                                + "'response':'range_response_count:1 size:" + random.nextInt(9000) + "'");
            } else {
                String trace = "trace[" + random.nextInt(1 << 30) + "]";
                log(
                        "info",
                        "traceutil/trace.go:172",
                        trace + " range",
                        ",'detail':'{range_begin:" + key + "; range_end:; response_count:1; response_revision:" + line
                                + "; }','duration':'131.4ms','start':'" + time + "','end':'" + time + "','steps':['"
                                + trace + " agreement among raft nodes before linearized reading (duration: 131.2ms)'],"
                                + "'step_count':1");
            }
        }
    }

    private void election(int term) throws IOException {
        String leader = IDS.get(term % IDS.size());
        if (id.equals(leader)) {
            raft(id + " became candidate at term " + term);
        }
        raft(id + " became " + (id.equals(leader) ? "leader" : "follower") + " at term " + term);
        if (term > 2) {
            raft("raft.node: " + id + " lost leader " + IDS.get((term - 1) % IDS.size()) + " at term " + term);
        }
        raft("raft.node: " + id + " elected leader " + leader + " at term " + term);
    }

    private void raft(String message) throws IOException {
        log("info", "v3@v3.6.0/raft.go:970", message, ",'logger':'raft'");
    }

    /** The fields are JSON with single quotes in place of double ones. */
    private void log(String level, String caller, String message, String fields) throws IOException {
        out.write(("{'level':'" + level + "','ts':'" + time + "','caller':'" + caller + "','msg':'" + message + "'"
                        + fields + "}\n")
                .replace('\'', '"'));
    }
}
