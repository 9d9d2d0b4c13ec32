package io.schism.explore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.schism.api.system.SystemOptions;
import io.schism.base.spi.json.Json;
import io.schism.cli.CommandRun;
import io.schism.cli.Main;
import io.schism.etcd.internal.EtcdProvider;
import io.schism.etcd.internal.NeedsEtcd;
import io.schism.linux.Requires;
import io.schism.lockstep.LockStep;
import io.schism.nemesis.Polling;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import shaded.schism.tools.jackson.databind.JsonNode;

/** Runs {@code explore} and {@code replay} on the etcd on the PATH. Its unsafe settings are the seeded bugs. */
@Timeout(600)
class LockStepIT {
    private static final String WRITE_AT_A_QUORUM = """
            write n1
            deliver append n1>n2
            deliver append-response n2>n1
            """;

    @TempDir
    Path directory;

    @BeforeEach
    void requireEtcd() {
        Requires.etcd();
    }

    @Test
    @Tag("smoke")
    void shrinksAFailureToAScheduleThatFailsOnlyWithTheBug() throws IOException {
        JsonNode found = run(
                1,
                "explore --system etcd --nodes 3 --seed 2 --workload append --set read=serializable --shrink-limit 20s");
        Path reproducer = Path.of(found.get("reproducer").asString());

        assertThat(found.get("confirmedReplays").asInt()).isEqualTo(3);
        assertThat(run(1, "replay " + reproducer).get("diverged").asInt()).isZero();
        CommandRun check = CommandRun.of("check", found.get("directory").asString());
        assertThat(check.exit()).isEqualTo(1);
        assertThat(check.out()).contains(" in step ");

        // Whether every later step still applies depends on how far the schedule was shrunk.
        CommandRun fixed = execute("replay " + reproducer + " --set read=linearizable");
        JsonNode replay = Json.plainMapper().readTree(fixed.out());
        boolean skippedAStep = replay.get("reason").asString().endsWith("did not apply");
        assertThat(fixed.exit()).as(fixed.out()).isEqualTo(skippedAStep ? 2 : 0);
        assertThat(replay.get("diverged").asInt()).isOne();
    }

    @Test
    @Tag("smoke")
    void findsNothingNewInARelease() throws IOException {
        NeedsEtcd.version("3.7");
        JsonNode result = run(0, "explore --system etcd --binary 3.7 --against 3.7 --seed 1 --time-limit 10");

        assertThat(result.get("steps").asInt()).isPositive();
        assertThat(result.has("reproducer")).isFalse();
        assertThat(result.at("/comparison/reference/unchanged").asBoolean()).isTrue();
    }

    @Test
    void continuesPastWhatTheBaselineAccepts() throws IOException {
        String search =
                "explore --system etcd --nodes 3 --seed 2 --workload append --set read=serializable --shrink-limit 0s";
        String id = run(1, search).get("rejected").get(0).get("id").asString();
        Path baseline =
                Files.writeString(directory.resolve("baseline.yaml"), "- id: \"" + id + "\"\n  reason: a test\n");

        JsonNode next = run(1, search + " --baseline " + baseline);

        assertThat(next.get("accepted").has(id)).isTrue();
        assertThat(next.get("rejected").findValuesAsString("id")).isNotEmpty().doesNotContain(id);
    }

    @Test
    void describesAStaleReadInSteps() throws IOException {
        Path schedule = schedule("voters=3", WRITE_AT_A_QUORUM + "read n3\nheal");

        assertThat(run(1, "replay " + schedule + " --set read=serializable")
                        .get("reason")
                        .asString())
                .isEqualTo(
                        "Stale read: n3 returned the writes [] in step 4, but n1 had acknowledged write 1 in step 3.");
        String control = run(0, "replay " + schedule).get("directory").asString();
        assertThat(CommandRun.of("check", control).exit()).isZero();
    }

    @Test
    void losesAnUnsyncedWriteInAPowerFailure() throws IOException {
        Requires.fuse();
        NeedsEtcd.version("3.7");
        Path schedule = schedule("voters=1 disks=on", "write n1\npower n1\nheal");

        run(1, "replay " + schedule + " --binary 3.7 --set unsafe-no-fsync=on");
        run(0, "replay " + schedule + " --binary 3.7");
    }

    @Test
    void stopsANodeAtAFileOperationAndAgainDuringItsRecovery() throws IOException {
        Requires.fuse();
        NeedsEtcd.version("3.7");
        Path schedule = schedule("voters=3 disks=on", """
                crash-at n2 sync
                write n1
                deliver append n1>n2 -> stops before sync
                crash-at n2 create
                power n2 pages=1 -> stops before create
                start n2
                heal
                """);

        run(0, "replay " + schedule + " --binary 3.7");
    }

    @Test
    void repairsATornLogAndSurvivesABrokenStream() throws IOException {
        Requires.fuse();
        NeedsEtcd.version("3.7");
        Path schedule = schedule("voters=3 disks=on", """
                crash-at n2 sync file=member/wal/#.wal
                write-large n1
                deliver append n1>n2 -> stops before sync
                break append n1>n3 -> nothing
                power n2 tear=50
                heal
                """);

        Path run = Path.of(
                run(0, "replay " + schedule + " --binary 3.7").get("directory").asString());

        assertThat(run.resolve("nodes/n2"))
                .isDirectoryContaining(log -> contentOf(log.toFile()).contains("repaired"));
        assertThat(run.resolve("nodes/n3"))
                .isDirectoryContaining(log -> contentOf(log.toFile()).contains("unexpected EOF"));
    }

    @Test
    void keepsAFollowerFromAcknowledgingWhileItsSyncIsHeld() throws IOException {
        Requires.fuse();
        Path schedule = schedule("voters=3 disks=on", """
                hold-sync n2
                write n1
                deliver append n1>n2 -> nothing
                sync n2
                deliver append-response n2>n1
                hold-sync n3
                deliver append n1>n3 newer=1 -> nothing
                power n3
                heal
                """);

        run(0, "replay " + schedule);
    }

    @Test
    void changesTheMembershipAndTheLeader() throws IOException {
        NeedsEtcd.version("3.7");
        Path schedule = schedule("voters=3 learners=1", """
                set snapshot-threshold=3
                set catch-up-entries=1
                promote n1 n4
                deliver append n1>n2
                deliver append-response n2>n1
                add-voter n1 n5
                heal
                remove n1 n3
                heal
                transfer n1 n5
                deliver timeout-now n1>n5
                deliver vote n5>n2
                deliver vote n5>n4
                deliver vote-response n2>n5
                deliver vote-response n4>n5
                heal
                """);

        JsonNode result = run(0, "replay " + schedule + " --binary 3.7");

        assertThat(result.get("elections").asInt()).isEqualTo(1);
        assertThat(Path.of(result.get("directory").asString(), "nodes/n5/output.log"))
                .content(StandardCharsets.UTF_8)
                .contains("applied incoming Raft snapshot");
    }

    @Test
    void owesNoMembershipChangeWhileTheLeaderHandsOver() throws IOException {
        NeedsEtcd.version("3.7");
        Path schedule = schedule("voters=3", """
                transfer n1 n2
                administer add-voter
                """);

        assertThat(run(0, "replay " + schedule + " --binary 3.7").get("verdict").asString(""))
                .isEqualTo("valid");
    }

    @Test
    void restartsAMemberWhoseJoinWasInterruptedBeforeAnotherOne() throws IOException {
        NeedsEtcd.version("3.7");
        Path schedule = schedule("voters=3 disks=on", """
                add-learner n1 n4
                deliver append n1>n2
                deliver append-response n2>n1
                crash-at n4 mkdir file=member
                join n4
                deliver append n1>n2
                deliver append-response n2>n1
                add-voter n1 n5
                deliver append n1>n2
                deliver append-response n2>n1
                join n5
                start n4
                heal
                """);

        assertThat(run(0, "replay " + schedule + " --binary 3.7").get("verdict").asString(""))
                .isEqualTo("valid");
    }

    /**
     * Only n1 can win, and needs the vote of n2. The removed n3 would take that vote in every term of a strict
     * rotation.
     */
    @Test
    void healsAlthoughARemovedMemberKeepsCampaigning() throws IOException {
        NeedsEtcd.version("3.7");
        Path schedule = schedule("voters=4", """
                set pre-vote=off
                remove n1 n3
                deliver append n1>n2
                deliver append n1>n3
                deliver append n1>n4
                deliver append-response n2>n1
                deliver append-response n4>n1
                remove n1 n4
                deliver append n1>n4
                deliver append n1>n4
                deliver append-response n4>n1
                deliver append-response n4>n1
                timeout n1
                timeout n1
                timeout n1
                wait n2
                timeout n3
                timeout n3
                timeout n3
                timeout n3
                deliver vote n3>n2
                heal
                """);

        run(0, "replay " + schedule + " --binary 3.7");
    }

    @Test
    void findsResurrectedEntriesOnlyAfterASnapshot() throws IOException {
        NeedsEtcd.version("3.7");
        String replay = "replay ../../docs/found/etcd-resurrected-entries.schedule --binary 3.7";

        run(1, replay);
        run(0, replay + " --set snapshot-threshold=100");
    }

    @ParameterizedTest
    @ValueSource(strings = {"etcd-negative-revision-in-txn", "etcd-removed-leader-stale-read", "etcd-stale-empty-txn"})
    void theScheduleOfAKnownBugFailsOnTheRelease(String bug) throws IOException {
        NeedsEtcd.version("3.7");

        run(1, "replay builtin:" + bug + " --binary 3.7");
    }

    @Test
    void keepsItsDataThroughMaintenance() throws IOException {
        NeedsEtcd.version("3.7");
        String requests = LockStep.require(new EtcdProvider())
                .lockStep(SystemOptions.local(Map.of(), Optional.of("3.7")))
                .maintenance()
                .stream()
                .map("maintain n1 %1$s -> the request %1$s succeeds\n"::formatted)
                .collect(Collectors.joining());

        run(0, "replay " + schedule("voters=1", "write n1\n" + requests + "heal") + " --binary 3.7");
    }

    @ParameterizedTest
    @ValueSource(strings = {"etcd", "3.7"})
    void failsOver(String binary) throws IOException {
        NeedsEtcd.version("3.7");
        Path schedule = schedule("voters=3", """
                crash n3
                check-failover
                check-stability
                check-election
                """);

        run(0, "replay " + schedule + " --binary " + binary);
    }

    @ParameterizedTest
    @CsvSource({"512, true", "64000000, false"})
    void rotatesItsLogAtTheChosenSizeAndRestartsGracefully(int bytes, boolean rotates) throws IOException {
        Path schedule = schedule("voters=1", "write n1\n".repeat(10) + "restart n1\nheal");

        JsonNode result = run(0, "replay " + schedule + " --set wal-segment-bytes=" + bytes);

        String log = Files.readString(Path.of(result.get("directory").asString(), "nodes/n1/output.log"));
        assertThat(log).contains("closed etcd server");
        assertThat(log.contains("created a new WAL segment")).isEqualTo(rotates);
    }

    @Test
    void reportsAShutdownThatDoesNotEnd() throws IOException {
        Path wrapper = Files.writeString(directory.resolve("etcd"), """
                #!/bin/sh
                case "$*" in *--name=n2*)
                    if [ -d n2/member ]; then trap '' TERM; exec sleep 600; fi
                esac
                exec etcd "$@"
                """);
        assertThat(wrapper.toFile().setExecutable(true)).isTrue();

        JsonNode result = run(1, "replay " + schedule("voters=3", "crash n2\nrestart n2") + " --binary " + wrapper);

        assertThat(result.get("reason").asString()).contains("n2 did not finish its shutdown");
        run(0, "replay " + schedule("voters=3", "crash n3\nrestart n3\nheal") + " --binary " + wrapper);
    }

    @Test
    void startsWithALearner() throws IOException {
        run(0, "replay " + schedule("voters=3 learners=1", "read-local n4\nheal"));
    }

    @Test
    void isUnknownIfAStepDoesNotApply() throws IOException {
        JsonNode result = run(2, "replay " + schedule("voters=3", "write n1\ndeliver vote n1>n2"));

        assertThat(result.get("divergedAt").asInt()).isEqualTo(2);
        assertThat(CommandRun.of("check", result.get("directory").asString()).exit())
                .isEqualTo(2);
    }

    @Test
    void isUnknownIfTheServersDoNotStart() throws IOException {
        JsonNode result = run(2, "explore --system etcd --set flag=--no-such-flag");

        assertThat(result.get("reason").asString()).startsWith("the cluster did not start: n1 exited");
    }

    @Test
    void namesAFailedRestartAfterItsPanicEvenIfTheProcessHangs() throws IOException {
        Path wrapper = Files.writeString(directory.resolve("etcd"), """
                #!/bin/sh
                case "$*" in *--name=n2*)
                    if [ -d n2/member ]; then echo 'panic: entry 7 is missing'; exec sleep 600; fi
                esac
                exec etcd "$@"
                """);
        assertThat(wrapper.toFile().setExecutable(true)).isTrue();

        JsonNode result = run(1, "replay " + schedule("voters=3", "crash n2\nheal") + " --binary " + wrapper);

        assertThat(Files.readString(Path.of(result.get("directory").asString(), "verdict.json")))
                .contains("failed-restart (panic: entry _ is missing)");
        run(0, "replay " + schedule("voters=3", "crash n3\nheal") + " --binary " + wrapper);
    }

    @Test
    void rejectsWhatItCannotHonor() throws IOException {
        assertUsageError("explore --system etcd --set tls=mutual", "the setting tls is not supported in lock-step");
        assertUsageError("explore --system etcd --set-both colour=red", "colour is not a setting");
        assertUsageError("explore --system etcd --against ./missing", "the reference ./missing cannot be used");
        assertUsageError("explore --system etcd --workload bank", "use store or append");
        assertUsageError("explore --system etcd --extra-steps preemption", "etcd does not support preemption");
        assertUsageError("explore --system etcd --extra-steps threads", "must be none, or some of");
        assertUsageError("explore --system etcd --nodes 6", "must be from 1 to 5");
        assertUsageError("replay " + schedule("voters=3", "explode n1"), "line 4: unknown step");
        assertUsageError("replay " + schedule("voters=3", "set flag=--name=x\nheal"), "repeat it with --set flag");
        assertUsageError("test --system etcd --set wal-segment-bytes=512", "needs lock-step");
        assertThat(directory.resolve("runs")).doesNotExist();
    }

    @Test
    void leavesNoFrozenProcessWhenItIsKilled() throws Exception {
        Process schism = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        Main.class.getName(),
                        "explore",
                        "--system=etcd",
                        "--time-limit=5m",
                        "--runs=" + directory)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        List<ProcessHandle> started = new ArrayList<>();
        try {
            long servers = Polling.until(
                    count -> count >= 2,
                    () -> {
                        schism.descendants().forEach(started::add);
                        return started.stream()
                                .filter(LockStepIT::isEtcd)
                                .distinct()
                                .count();
                    },
                    Duration.ofMillis(10),
                    Duration.ofMinutes(2));
            assertThat(servers).isGreaterThanOrEqualTo(2);
        } finally {
            schism.destroyForcibly().waitFor();
        }

        // A zombie has no command.
        List<ProcessHandle> left = Polling.until(
                List::isEmpty,
                () -> started.stream()
                        .filter(process ->
                                process.isAlive() && process.info().command().isPresent())
                        .toList(),
                Duration.ofMillis(10),
                Duration.ofMinutes(1));
        assertThat(left).isEmpty();
    }

    private static boolean isEtcd(ProcessHandle process) {
        return process.info().commandLine().orElse("").matches("\\S*etcd .*--name=.*");
    }

    private Path schedule(String cluster, String steps) throws IOException {
        return Files.writeString(
                directory.resolve("test.schedule"),
                "system etcd\ncluster " + cluster + "\nset election-timeout=500ms\n" + steps);
    }

    private CommandRun execute(String command) {
        return CommandRun.of((command + " --json --runs " + directory.resolve("runs")).split(" "));
    }

    private JsonNode run(int exit, String command) throws IOException {
        CommandRun run = execute(command);
        assertThat(run.exit()).as(run.out() + run.err()).isEqualTo(exit);
        return Json.plainMapper().readTree(run.out());
    }

    private void assertUsageError(String command, String message) {
        CommandRun run = execute(command);
        assertThat(run.exit()).as(run.err()).isEqualTo(64);
        assertThat(run.err()).contains(message).hasLineCount(1);
    }
}
