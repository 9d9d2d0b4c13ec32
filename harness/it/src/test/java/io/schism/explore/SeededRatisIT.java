package io.schism.explore;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.bugs.KnownBugs;
import io.schism.base.spi.json.Json;
import io.schism.cli.CommandRun;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.ratis.internal.RatisProvider;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import shaded.schism.org.objectweb.asm.ClassReader;
import shaded.schism.org.objectweb.asm.ClassWriter;
import shaded.schism.org.objectweb.asm.Opcodes;
import shaded.schism.org.objectweb.asm.tree.ClassNode;
import shaded.schism.org.objectweb.asm.tree.InsnNode;
import shaded.schism.org.objectweb.asm.tree.MethodNode;
import shaded.schism.tools.jackson.databind.ObjectMapper;

/** Runs a build of Ratis in lock-step that has a seeded bug. */
@Timeout(600)
class SeededRatisIT {
    private static final LockStep RATIS = LockStep.require(new RatisProvider());

    @TempDir
    Path directory;

    @Test
    void aServerThatClosesItselfIsACrashNamedAfterItsRootCause() throws IOException {
        Path build = buildWith(
                "raftlog/segmented/SegmentedRaftLogWorker$FinalizeLogSegment.class",
                "execute",
                Opcodes.ACONST_NULL,
                Opcodes.ATHROW);
        // A new term starts a new log segment.
        Path schedule = Files.writeString(
                directory.resolve("new-term.schedule"),
                "system ratis\ncluster voters=3\ntransfer n1 n2\ncrash n1\nheal");
        String replay = "replay " + schedule + " --json --runs " + directory.resolve("runs");

        CommandRun seeded = CommandRun.of((replay + " --binary " + build).split(" "));
        CommandRun control = CommandRun.of(replay.split(" "));

        assertThat(seeded.exit()).as(seeded.out() + seeded.err()).isEqualTo(1);
        ObjectMapper json = Json.plainMapper();
        File verdict = new File(json.readTree(seeded.out()).get("directory").asString(), "verdict.json");
        assertThat(json.readTree(verdict).at("/failures/0/anomaly").asString())
                .startsWith("crash (Terminating due to java.lang.NullPointerException")
                .endsWith("SegmentedRaftLogWorker$FinalizeLogSegment.execute)");
        assertThat(control.exit()).as(control.out() + control.err()).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "LeaderStateImpl, checkLeadership, true, check-failover, isolated leader",
        "VoteContext, checkLeader, true, check-stability, unstable leader",
        "PeerConfiguration, majorityRejectVotes, true, check-election, ignored majority"
    })
    void detectsACheckThatAlwaysHasTheSameResult(String type, String method, boolean result, String step, String stall)
            throws IOException {
        Path build = buildWith(
                "impl/" + type + ".class", method, result ? Opcodes.ICONST_1 : Opcodes.ICONST_0, Opcodes.IRETURN);

        assertThat(stallsIn(step, " --binary " + build)).containsExactly("no-progress (" + stall + ")");
        assertThat(stallsIn(step, "")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "isTransitional, false, joint-consensus, commit-by-quorum",
        "isSingleMode, true, change-leaders, elected-by-quorum"
    })
    void aScenarioDetectsAWrongQuorum(String method, boolean result, String scenario, String rule) throws IOException {
        Path build = buildWith(
                "impl/RaftConfigurationImpl.class",
                method,
                result ? Opcodes.ICONST_1 : Opcodes.ICONST_0,
                Opcodes.IRETURN);

        assertThat(anomaliesOfScenario(scenario, Optional.of(build.toString()))).contains(rule);
        assertThat(anomaliesOfScenario(scenario, Optional.empty())).doesNotContain(rule);
    }

    @ParameterizedTest
    @ValueSource(strings = {"crash-truncate", "slow-disk", "backpressure"})
    void aScenarioDetectsASegmentThatIsNeverTruncated(String scenario) throws IOException {
        Path build = buildWith("raftlog/segmented/SegmentedRaftLogWorker$TruncateLog.class", "execute", Opcodes.RETURN);

        assertThat(anomaliesOfScenario(scenario, Optional.of(build.toString()))).isNotEmpty();
        assertThat(anomaliesOfScenario(scenario, Optional.empty())).isEmpty();
    }

    @Test
    void aScenarioDetectsAnAsynchronousFlushWithoutASync() throws IOException {
        Path build = buildWith(
                "raftlog/segmented/BufferedWriteChannel.class",
                "fileChannelForce",
                Opcodes.ACONST_NULL,
                Opcodes.ARETURN);
        String scenario = "background-sync";

        assertThat(anomaliesOfScenario(scenario, Optional.of(build.toString()))).contains("ack-synced");
        assertThat(anomaliesOfScenario(scenario, Optional.empty())).doesNotContain("ack-synced");
    }

    @Test
    void aScenarioDetectsALogThatIgnoresAnInstalledSnapshot() throws IOException {
        Path build = buildWith("raftlog/segmented/SegmentedRaftLogWorker.class", "syncWithSnapshot", Opcodes.RETURN);

        assertThat(anomaliesOfScenario("diverge", Optional.of(build.toString())))
                .isNotEmpty();
        assertThat(anomaliesOfScenario("diverge", Optional.empty())).isEmpty();
    }

    @Test
    void aScenarioCrashesBetweenTheRemovalsOfTwoSegments() throws IOException {
        try (EpisodePool pool = new EpisodePool(RATIS, Optional.empty(), 1)) {
            assertThat(SingleScenario.play(pool, "crash-purge").steps())
                    .anyMatch(step -> step.toString().matches("crash-at n. unlink file=.*/log_# skip=1"));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            workload=store  | request n1 put {"key":"k","value":"v"} | retry n1 put {"key":"k","value":"v"}
            workload=append | write n1 call=1                        | write n1 call=1
            """)
    void aSnapshotExplainsOnlyTheRetryOfAWriteThatItContains(String workload, String write, String retry)
            throws IOException {
        Path forgetful =
                buildWith("impl/RetryCacheImpl$CacheEntry.class", "isFailed", Opcodes.ICONST_1, Opcodes.IRETURN);
        String restart = "compact n1\ncrash n1\ntimeout n1";
        String cluster = "system ratis\ncluster voters=1 " + workload + "\nset election-timeout=300ms";

        assertThat(bugsBehind(Optional.empty(), cluster, write, restart, retry, "read n1"))
                .containsOnly("ratis-retry-applied-twice");
        assertThat(bugsBehind(Optional.of(forgetful), cluster, restart, write, retry, "read n1"))
                .containsOnly("");
        assertThat(bugsBehind(Optional.of(forgetful), cluster, write, restart, retry, retry, "read n1"))
                .containsOnly("");
    }

    @ParameterizedTest
    @ValueSource(strings = {"store", "append"})
    void theKnownStaleReadOfASingleVoterHidesNoOther(String workload) throws IOException {
        Path hasty = buildWith("impl/LeaderStateImpl.class", "isReady", Opcodes.ICONST_1, Opcodes.IRETURN);
        String schedule = KnownBugs.resource(new RatisProvider(), "ratis-single-voter-stale-read.schedule")
                .orElseThrow()
                .replace("disks=on", "workload=" + workload);

        assertThat(bugsBehind(Optional.empty(), schedule)).containsOnly("ratis-single-voter-stale-read");
        assertThat(bugsBehind(Optional.of(hasty), schedule)).containsOnly("");
    }

    @ParameterizedTest
    @ValueSource(strings = {"store", "append"})
    void aStaleLeaderIsKnownLongAfterTheElection(String workload) throws IOException {
        assertThat(bugsBehind(
                        Optional.empty(),
                        "system ratis\ncluster voters=3 workload=" + workload,
                        "set election-timeout=300ms\nset pre-vote=off",
                        "write n1\nsettle\nread n1\nsettle",
                        "cut n1 n2\ncut n1 n3\ncut n2 n1\ncut n3 n1",
                        "wait n3\ntimeout n2\nquiesce\nwrite n2\nquiesce",
                        "read-local n3\n".repeat(25) + "read n1"))
                .containsOnly("ratis-linearizable-reads");
    }

    private static List<String> bugsBehind(Optional<Path> build, String... lines) throws IOException {
        try (EpisodePool pool = new EpisodePool(RATIS, build.map(Path::toString), 1)) {
            return HarmAttribution.of(new RatisProvider(), pool, String.join("\n", lines));
        }
    }

    private static List<String> anomaliesOfScenario(String scenario, Optional<String> build) throws IOException {
        try (EpisodePool pool = new EpisodePool(RATIS, build, 1)) {
            return SingleScenario.play(pool, scenario).failures().stream()
                    .map(failure -> failure.anomaly().toString())
                    .filter(anomaly -> !anomaly.equals("read-index-confirmed"))
                    .toList();
        }
    }

    /** Leaves out one rule, because the reads of the release have a known bug. */
    private List<String> stallsIn(String step, String options) throws IOException {
        Path schedule = Files.writeString(directory.resolve("step.schedule"), """
                system ratis
                cluster voters=3
                set election-timeout=300ms
                set step-down-wait=0s
                set snapshot-threshold=10
                """ + step);
        CommandRun run = CommandRun.of(
                ("replay " + schedule + options + " --json --runs " + directory.resolve("runs")).split(" "));
        assertThat(run.exit()).as(run.out() + run.err()).isIn(0, 1);
        ObjectMapper json = Json.plainMapper();
        File verdict = new File(json.readTree(run.out()).get("directory").asString(), "verdict.json");
        return json.readTree(verdict).path("failures").findValuesAsString("anomaly").stream()
                .filter(anomaly -> !anomaly.equals("read-index-confirmed"))
                .toList();
    }

    /** Copies the bundled release, and replaces the instructions of a method of its server. */
    private Path buildWith(String classFile, String methodName, int... opcodes) throws IOException {
        Path build = Files.createDirectory(directory.resolve("build"));
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
            String name = new File(entry).getName();
            if (name.startsWith("ratis-") && !name.startsWith("ratis-thirdparty")) {
                Path copy = Files.copy(Path.of(entry), build.resolve(name));
                if (name.matches("ratis-server-\\d.*")) {
                    try (FileSystem jar = FileSystems.newFileSystem(copy)) {
                        seed(jar.getPath("org/apache/ratis/server", classFile), methodName, opcodes);
                    }
                }
            }
        }
        return build;
    }

    private static void seed(Path classFile, String methodName, int... opcodes) throws IOException {
        ClassNode type = new ClassNode();
        new ClassReader(Files.readAllBytes(classFile)).accept(type, ClassReader.SKIP_DEBUG);
        for (MethodNode method : type.methods) {
            if (method.name.equals(methodName)) {
                method.tryCatchBlocks.clear();
                method.instructions.clear();
                for (int opcode : opcodes) {
                    method.instructions.add(new InsnNode(opcode));
                }
            }
        }
        ClassWriter writer = new ClassWriter(0);
        type.accept(writer);
        Files.write(classFile, writer.toByteArray());
    }
}
