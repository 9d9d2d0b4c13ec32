package io.schism.explore;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.schism.cli.CommandRun;
import io.schism.explore.internal.schedule.ClusterShape;
import io.schism.explore.internal.search.EpisodePool;
import io.schism.explore.internal.search.SearchGuide.Proposal;
import io.schism.explore.internal.search.TourGuide;
import io.schism.ratis.internal.RatisProvider;
import io.schism.ratis.internal.node.StandaloneChecks;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InsnNode;
import org.objectweb.asm.tree.MethodNode;

/** Runs a build of Ratis in lock-step that has a seeded bug. */
@Timeout(600)
class SeededRatisIT {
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
        ObjectMapper json = new ObjectMapper();
        File verdict = new File(json.readTree(seeded.out()).get("directory").asText(), "verdict.json");
        assertThat(json.readTree(verdict).at("/failures/0/anomaly").asText())
                .startsWith("crash (Terminating due to java.lang.NullPointerException")
                .endsWith("SegmentedRaftLogWorker$FinalizeLogSegment.execute)");
        assertThat(control.exit()).as(control.out() + control.err()).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "LeaderStateImpl, checkLeadership, true, check-failover, isolated leader",
        "VoteContext, checkLeader, true, check-stability, unstable leader",
        "PeerConfiguration, majorityRejectVotes, true, check-election, ignored majority",
        "RaftServerImpl, shouldSendShutdown, false, runbook outage, runbook",
        "StateMachineUpdater, shouldTakeSnapshot, false, runbook snapshots, runbook"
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
        "impl/LeaderElection, nonEmptyLog, true, election, count-vote-results",
        "impl/LeaderLease, isValid, true, appender, extend-lease",
        "impl/VoteContext, decideVote, true, protocol, decide-votes",
        "impl/VoteContext, checkLeader, true, division, recognize-candidate",
        "impl/ServerState, recognizeLeader, true, ballots, recognize-leaders-and-candidates",
        "impl/RaftServerImpl, cancelTransaction, , admission, append-or-cancel-transaction",
        "impl/ServerImplUtils, assertEntries, , admission, assert-entries",
        "impl/WatchRequests, failWatches, , failures, fail-pending-requests-at-close",
        "impl/RaftConfigurationImpl, isSingleMode, false, election-timer, pass-in-single-mode",
        "impl/ReadRequests, fail, , follower-reads, fail-reads-during-installation",
        "impl/ReadIndexHeartbeats$HeartbeatAck, isValid, true, leader-state, receive-stale-heartbeat-ack",
        "impl/ReadIndexHeartbeats$HeartbeatAck, isValid, true, read-index, receive-invalid-heartbeat-acks",
        "impl/ReadIndexHeartbeats, failListeners, , paused-requests, race-to-get-read-index",
        "impl/LeaderStateImpl$StateUpdateEvent, equals, true, leader-events, submit-step-down-behind-events",
        "impl/LeaderStateImpl, onFollowerCommitIndex, , quorum, update-watch-indexes",
        "impl/PendingRequests$RequestLimits, releaseExtraMb, , state-machine, round-up-pending-bytes",
        "impl/StateMachineUpdater, shouldTakeSnapshotAtStop, false, storage, snapshot-at-stop",
        "impl/StateMachineUpdater, shouldTakeSnapshot, false, state-machine, trigger-and-retain-snapshots",
        "impl/FollowerInfoImpl, setSnapshotIndex, , catch-up, catch-up-with-chunks",
        "impl/FollowerInfoImpl, setSnapshotIndex, , blocking, catch-up-with-blocking-appender",
        "impl/RaftConfigurationImpl, containsInOldConf, false, quorum, count-old-and-new-majority",
        "impl/RetryCacheImpl$CacheEntry, isFailed, true, requests, retry-under-successive-leaders",
        "impl/ServerState, reloadStateMachine, , restore, append-after-installed-chunks",
        "impl/VoteContext, decideVote, true, restore, append-after-notified-snapshots",
        "impl/RaftConfigurationImpl, containsInOldConf, false, election, start-in-both-confs",
        "impl/PendingStepDown$PendingRequest, timeout, , administration, expire-pending-requests",
        "../grpc/server/GrpcLogAppender$StreamObservers, stop, , appender, stall-until-stream-is-ready",
        "../grpc/server/GrpcServerProtocolService$1, replyInOrder, true, peer-service, reply-in-order",
        "../grpc/server/GrpcLogAppender, timeoutAppendRequest, , senders, time-out-append-request",
        "leader/LogAppenderDefault, handleException, , blocking, catch-up-with-blocking-appender",
        "impl/ServerProtoUtils, isSuccess, true, peer-service, handle-error-of-each-call",
        "storage/RaftStorageImpl, unlockOnFailure, , storage, skip-unusable-volumes",
        "../grpc/server/GrpcLogAppender$Event, isError, false, catch-up, catch-up-with-chunks",
        "impl/LeaderStateImpl, isRunning, true, failures, shut-down-threads",
        "raftlog/segmented/SegmentedRaftLogWorker, unsafeFlushOutStream, , log, queue-tasks-in-each-flush-mode",
        "raftlog/segmented/SegmentedRaftLogWorker$WriteLogTasks, offer, false, log-worker, complete-write-after-flush",
        "../statemachine/impl/SimpleStateMachineStorage, cleanupOldSnapshots, , files, find-and-clean-up-snapshots",
        "impl/RaftServerProxy, initGroupDir, , groups, add-remove-and-recover-groups",
        "raftlog/segmented/SegmentedRaftLogWorker$WriteLog, getSerializedSize, false, log-worker, limit-queued-bytes",
        "raftlog/segmented/SegmentedRaftLogInputStream, close, , storage, format-and-lock",
        "raftlog/segmented/SegmentedRaftLogReader, verifyTerminator, , segments, verify-header-and-terminator",
        "raftlog/segmented/SegmentedRaftLogWorker$StateMachineDataPolicy, getFromFuture, , state-machine, await-data-write-and-flush"
    })
    void aStandaloneRunbookDetectsAMethodThatDoesNothing(
            String type, String method, Boolean result, String runbook, String operation) throws IOException {
        Path build = result == null
                ? buildWith(type + ".class", method, Opcodes.RETURN)
                : buildWith(type + ".class", method, result ? Opcodes.ICONST_1 : Opcodes.ICONST_0, Opcodes.IRETURN);
        String steps = "runbook " + runbook + "\ncheck-logs";

        assertThat(stallsIn(steps, " --binary " + build)).contains("impossible-response (" + operation + ")");
        assertThat(stallsIn(steps, "")).isEmpty();
    }

    @Tag("smoke")
    @Test
    void detectsACacheThatIsNeverEvicted() throws IOException {
        aStandaloneRunbookDetectsAMethodThatDoesNothing(
                "raftlog/segmented/SegmentedRaftLogCache", "shouldEvict", false, "cache", "evict-beside-followers");
    }

    @ParameterizedTest
    @CsvSource({
        "raftlog/segmented/SegmentedRaftLogWorker$TruncateLog, execute, runbook protocol",
        "impl/LeaderStateImpl, checkHealth, set raft.server.rpc.slowness.timeout=1s; runbook outage"
    })
    void aRunbookStallsAfterAnOmission(String type, String method, String schedule) throws IOException {
        Path build = buildWith(type + ".class", method, Opcodes.RETURN);
        String steps = schedule.replace("; ", "\n") + "\ncheck-logs";

        assertThat(stallsIn(steps, " --binary " + build)).containsExactly("no-progress (runbook)");
        assertThat(stallsIn(steps, "")).isEmpty();
    }

    /** Each runbook starts at another offset from a tick, and with the threads that its predecessors have left. */
    @Test
    void theReleaseCompletesItsStandaloneRunbooksInARow() throws IOException {
        assertThat(stallsIn("runbook storage\nrunbook protocol\nrunbook failures\nrunbook leader-state", ""))
                .isEmpty();
    }

    /** The member's syncs are held until it is idle, which must not delay those of its standalone server. */
    @ParameterizedTest
    @MethodSource("standaloneRunbooks")
    void theReleaseCompletesAStandaloneRunbookOnDisks(String runbook) throws IOException {
        assertThat(stallsIn("voters=3 disks=on", "runbook " + runbook + "\ncheck-logs\nheal", ""))
                .isEmpty();
    }

    static List<String> standaloneRunbooks() {
        return StandaloneChecks.operations().keySet().stream().sorted().toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"clients", "leadership", "members", "replication"})
    void theReleaseCompletesItsOtherRunbooks(String runbook) throws IOException {
        assertThat(stallsIn("runbook " + runbook, "")).isEmpty();
    }

    @Test
    void theReleaseOutlastsAnOutageWithItsBlockingAppender() throws IOException {
        assertThat(stallsIn("set appender=blocking\nset raft.server.rpc.slowness.timeout=1s\nrunbook outage", ""))
                .isEmpty();
    }

    @Test
    void theReleaseCompletesItsRunbooksIfItAnnouncesCommitsLate() throws IOException {
        assertThat(stallsIn(
                        "set raft.server.read.read-index.type=REPLIED_INDEX\nrunbook replication\ncheck-invariants",
                        ""))
                .noneMatch(anomaly -> anomaly.startsWith("no-progress") || anomaly.startsWith("broken-invariant"));
    }

    @Tag("smoke")
    @Test
    void detectsAConfigurationThatIsNeverStored() throws IOException {
        detectsAnOmissionThatNoClientSees(
                "impl/ServerState", "writeRaftConfiguration", "settle", "stored-configuration");
    }

    @ParameterizedTest
    @CsvSource({
        "impl/ServerState, persistMetadata, settle, stored-term",
        "impl/LeaderStateImpl, updateSenders, administer add-voter, followers",
        "raftlog/segmented/BufferedWriteChannel, flush, write n1, stored-log",
        "impl/RaftServerImpl, cancelTransaction, set raft.server.write.element-limit=1; write n1; write n1, transactions-ended"
    })
    void detectsAnOmissionThatNoClientSees(String type, String method, String steps, String invariant)
            throws IOException {
        Path build = buildWith(type + ".class", method, Opcodes.RETURN);
        String schedule = steps.replace("; ", "\n") + "\ncheck-invariants";

        assertThat(stallsIn(schedule, " --binary " + build)).containsExactly("broken-invariant (" + invariant + ")");
        assertThat(stallsIn(schedule, "")).isEmpty();
    }

    @Test
    void detectsAnAppliedIndexThatLags() throws IOException {
        Path build =
                buildWith("impl/RaftServerImpl$Info.class", "getLastAppliedIndex", Opcodes.LCONST_0, Opcodes.LRETURN);

        assertThat(stallsIn("write n1\ncheck-invariants", " --binary " + build)).contains("broken-invariant (indexes)");
    }

    @Test
    void detectsAMemberThatKnowsNoLeader() throws IOException {
        Path build = buildWith("impl/RaftServerImpl$Info.class", "getLeaderId", Opcodes.ACONST_NULL, Opcodes.ARETURN);

        assertThat(stallsIn("check-invariants", " --binary " + build)).contains("broken-invariant (role)");
    }

    @ParameterizedTest
    @CsvSource({
        "isTransitional, false, joint-consensus, commit-by-quorum",
        "isSingleMode, true, change-leaders, elected-by-quorum"
    })
    void aTourDetectsAWrongQuorum(String method, boolean result, String tour, String rule) throws IOException {
        Path build = buildWith(
                "impl/RaftConfigurationImpl.class",
                method,
                result ? Opcodes.ICONST_1 : Opcodes.ICONST_0,
                Opcodes.IRETURN);

        assertThat(anomaliesOfTour(tour, Optional.of(build.toString()))).contains(rule);
        assertThat(anomaliesOfTour(tour, Optional.empty())).doesNotContain(rule);
    }

    @ParameterizedTest
    @ValueSource(strings = {"crash-truncate", "slow-disk", "backpressure"})
    void aTourDetectsASegmentThatIsNeverTruncated(String tour) throws IOException {
        Path build = buildWith("raftlog/segmented/SegmentedRaftLogWorker$TruncateLog.class", "execute", Opcodes.RETURN);

        assertThat(anomaliesOfTour(tour, Optional.of(build.toString()))).isNotEmpty();
        assertThat(anomaliesOfTour(tour, Optional.empty())).isEmpty();
    }

    @Test
    void aTourDetectsAnAsynchronousFlushWithoutASync() throws IOException {
        Path build = buildWith(
                "raftlog/segmented/BufferedWriteChannel.class",
                "fileChannelForce",
                Opcodes.ACONST_NULL,
                Opcodes.ARETURN);
        String tour = "background-sync";

        assertThat(anomaliesOfTour(tour, Optional.of(build.toString()))).contains("ack-synced");
        assertThat(anomaliesOfTour(tour, Optional.empty())).doesNotContain("ack-synced");
    }

    @Test
    void aTourDetectsALogThatIgnoresAnInstalledSnapshot() throws IOException {
        Path build = buildWith("raftlog/segmented/SegmentedRaftLogWorker.class", "syncWithSnapshot", Opcodes.RETURN);

        assertThat(anomaliesOfTour("diverge", Optional.of(build.toString()))).isNotEmpty();
        assertThat(anomaliesOfTour("diverge", Optional.empty())).isEmpty();
    }

    @Test
    void aTourCrashesBetweenTheRemovalsOfTwoSegments() throws IOException {
        try (EpisodePool pool = new EpisodePool(new RatisProvider(), Optional.empty(), 1)) {
            assertThat(OpeningTour.play(pool, "crash-purge").steps())
                    .anyMatch(step -> step.toString().matches("crash-at n. unlink file=.*/log_# skip=1"));
        }
    }

    @Test
    void aRelevantTourIsPlayedWithAndWithoutItsOverrides() throws IOException {
        try (EpisodePool pool = new EpisodePool(new RatisProvider(), Optional.empty(), 1)) {
            ClusterShape usual =
                    new ClusterShape(3, 0, false, pool.settingSpace().usual());
            TourGuide guide = OpeningTour.guideTo(pool, "replicate");
            Proposal first =
                    guide.propose(usual, () -> usual, new SplittableRandom(1)).orElseThrow();
            Proposal second =
                    guide.propose(usual, () -> usual, new SplittableRandom(1)).orElseThrow();

            assertThat(second.tour()).isEqualTo(first.tour());
            assertThat(second.shape()).isEqualTo(usual).isNotEqualTo(first.shape());
        }
    }

    private static List<String> anomaliesOfTour(String tour, Optional<String> build) throws IOException {
        try (EpisodePool pool = new EpisodePool(new RatisProvider(), build, 1)) {
            return OpeningTour.play(pool, tour).failures().stream()
                    .map(failure -> failure.anomaly().toString())
                    .filter(anomaly -> !anomaly.equals("read-index-confirmed"))
                    .toList();
        }
    }

    private List<String> stallsIn(String step, String options) throws IOException {
        return stallsIn("voters=3", step, options);
    }

    /** Leaves out one rule, because the reads of the release have a known bug. */
    private List<String> stallsIn(String cluster, String step, String options) throws IOException {
        Path schedule = Files.writeString(directory.resolve("step.schedule"), """
                system ratis
                cluster %s
                set election-timeout=300ms
                set step-down-wait=0s
                set snapshot-threshold=10
                """.formatted(cluster) + step);
        CommandRun run = CommandRun.of(
                ("replay " + schedule + options + " --json --runs " + directory.resolve("runs")).split(" "));
        assertThat(run.exit()).as(run.out() + run.err()).isIn(0, 1);
        ObjectMapper json = new ObjectMapper();
        File verdict = new File(json.readTree(run.out()).get("directory").asText(), "verdict.json");
        return json.readTree(verdict).path("failures").findValuesAsText("anomaly").stream()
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
                if (name.matches("ratis-(server|grpc)-\\d.*")) {
                    try (FileSystem jar = FileSystems.newFileSystem(copy)) {
                        Path file = jar.getPath("org/apache/ratis/server", classFile)
                                .normalize();
                        if (Files.exists(file)) {
                            seed(file, methodName, opcodes);
                        }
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
