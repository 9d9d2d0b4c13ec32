package io.schism.etcd.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.system.LockStep.Request;
import io.schism.etcd.internal.release.EtcdVersion;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EtcdRunbooksTest {
    private static final EtcdVersion LATEST = new EtcdVersion(3, 7, "3.7.5");
    private static final Node N2 = new Node("n2");

    private final EtcdRunbooks runbooks = new EtcdRunbooks(LATEST, List.of(), true);
    private final RunbookClient client = new RunbookClient(Path.of("scratch"));

    @Test
    void noTaskWithAQuorumAcceptsATimeoutOrALostConnection() {
        List<Request> withoutQuorum = Stream.of(
                        "put-uncommitted-entry",
                        "add-member-without-strict-reconfig-check",
                        "remove-member-without-strict-reconfig-check",
                        "renew-expired-lease-until-demoted",
                        "propose-to-remove-unstarted-voting-member",
                        "renew-cancelled-while-forwarded",
                        "time-to-live-cancelled-while-forwarded",
                        "promote-member-cancelled-while-forwarded",
                        "time-to-live-without-response-of-leader",
                        "renew-without-response-of-leader",
                        "promote-member-without-response-of-leader",
                        "renew-of-unapplied-lease",
                        "time-to-live-of-unapplied-lease",
                        "promote-bystander-behind-backlog",
                        "renew-behind-unapplied-revocation",
                        "enable-downgrade-without-commit",
                        "renew-without-ensured-leadership",
                        "renew-at-stale-leader",
                        "serve-no-client-before-ready",
                        "serve-no-state-before-replay",
                        "time-out-linearizable-read-behind-backlog",
                        "fail-cancelled-conf-change",
                        "fail-read-of-stopping-server",
                        "fail-put-of-stopping-server",
                        "fail-renewal-of-stopping-server",
                        "fail-conf-change-of-stopping-server",
                        "time-out-uncommitted-proposal",
                        "withhold-expiry-of-previous-term",
                        "withhold-renewal-of-demoted-lease",
                        "withhold-time-to-live-of-demoted-lease")
                .<Request>map(Request.Maintain::new)
                .toList();

        assertThat(runbooks.tasks().values().stream()
                        .flatMap(List::stream)
                        .filter(task -> !withoutQuorum.contains(task.request()))
                        .flatMap(task -> runbooks.checkOf(task.request()).stream()))
                .isNotEmpty()
                .allSatisfy(check -> {
                    assertThat(client.verify(check, "{\"code\":14, \"message\":\"etcdserver: request timed out\"}")
                                    .error())
                            .isPresent();
                    assertThat(client.verify(check, "connection closed").error())
                            .isPresent();
                });
    }

    @Test
    void repeatsATaskForEachOfItsRequests() {
        assertThat(List.of(task("put-without-space"), task("grant-without-space")))
                .allMatch(check -> check.expected().equals("space exceeded"))
                .extracting(EtcdRunbooks.Check::path)
                .containsExactly("kv/put", "lease/grant");
    }

    @Test
    void aStaleLeaderMayNeitherRenewNorDenyALease() {
        EtcdRunbooks.Check check = task("renew-at-stale-leader");

        assertThat(List.of("{\"ID\":\"11\",\"TTL\":\"9999\"}", "{\"ID\":\"11\"}"))
                .allMatch(response -> client.verify(check, response).error().isPresent());
        assertThat(client.verify(check, "{\"error\":{\"code\":2}}").error()).isEmpty();
    }

    @Test
    void aNewLeaderMayNotReportTheExpiryOfItsPreviousTerm() {
        EtcdRunbooks.Check check = task("withhold-expiry-of-previous-term");

        assertThat(client.verify(check, "{\"TTL\":\"-15\"}").error()).isPresent();
        assertThat(client.verify(check, "{\"TTL\":\"100\"}").error()).isEmpty();
    }

    @Test
    void aCancelledWatcherMayNotRemainSlow() {
        EtcdRunbooks.Check check = task("release-blocked-watcher");
        String leaked = "#\netcd_debugging_mvcc_slow_watcher_total 1\netcd_server_has_leader 1";
        String released = leaked.replace("total 1", "total 0");

        assertThat(client.verify(check, leaked).error()).isPresent();
        assertThat(client.verify(check, released).error()).isEmpty();
    }

    @Test
    void aRestartedMemberMayNotServeAnEarlierState() {
        EtcdRunbooks.Check check = task("serve-no-state-before-replay");

        assertThat(client.verify(check, "{\"header\":{}}").error()).isPresent();
        assertThat(client.verify(check, "{\"header\":{},\"kvs\":[{}]}").error()).isEmpty();
        assertThat(client.verify(check, "nothing yet").error()).isEmpty();
    }

    @Test
    void repeatsATaskForEachOfItsBodies() {
        assertThat(List.of(task("hash-extreme-revision-1"), task("hash-extreme-revision-2")))
                .allMatch(check -> check.path().equals("maintenance/hashkv"))
                .extracting(EtcdRunbooks.Check::body)
                .containsExactly("{\"revision\":\"-9223372036854775808\"}", "{\"revision\":\"-1\"}");
    }

    @Test
    void anInvalidRequestMustBeRejected() {
        EtcdRunbooks.Check check =
                runbooks.checkOf(new Request.Maintain("remove-stranger")).orElseThrow();

        assertThat(client.verify(check, "{\"message\":\"etcdserver: member not found\"}")
                        .error())
                .isEmpty();
        assertThat(client.verify(check, "{\"header\": {}}").error())
                .contains("expected member not found, but cluster/member/remove returned {\"header\":{}}");
        assertThat(client.verify(check, "{\"message\":\"etcdserver: member not found\"}")
                        .error())
                .as("a rejection after it has been accepted")
                .isPresent();
    }

    @Test
    void detectsThePartialHashOfAResumedCompaction() {
        String hash = "{\"hash\":%d,\"compact_revision\":\"%d\"}";
        client.verify(task("hash-before-interrupted-compaction"), hash.formatted(41, 2));
        EtcdRunbooks.Check resumed = task("check-prev-compaction-completed-before-storing-hash");

        assertThat(client.verify(resumed, hash.formatted(41, 2)).error()).isEmpty();
        assertThat(client.verify(resumed, hash.formatted(42, 7)).error()).isEmpty();
        assertThat(client.verify(resumed, hash.formatted(42, 2)).error()).isPresent();
    }

    @Test
    void detectsOneLeaseOfAPileThatExpiresEarlyOrLate() {
        EtcdRunbooks.Check before = task("expire-no-spread-lease-early");
        EtcdRunbooks.Check after = task("expire-spread-leases");

        assertThat(client.verify(before, leaseList(1_010)).error()).isEmpty();
        assertThat(client.verify(before, leaseList(1_009)).error()).isPresent();
        assertThat(client.verify(after, leaseList(0)).error()).isEmpty();
        assertThat(client.verify(after, leaseList(1)).error()).isPresent();
    }

    /** Returns a response that lists some leases of the pile, and the three that outlive it. */
    private static String leaseList(int piled) {
        return IntStream.concat(IntStream.rangeClosed(1, piled), IntStream.of(99_991, 99_992, 99_993))
                .mapToObj(id -> "{\"ID\":\"" + id + "\"}")
                .collect(Collectors.joining(",", "{\"leases\":[", "]}"));
    }

    @Test
    void noTaskReplacesAnOperationOfMaintain() {
        assertThat(EtcdDriver.maintenance())
                .allMatch(name -> runbooks.checkOf(new Request.Maintain(name)).isEmpty());
    }

    @Test
    void leavesOutWhatAVersionLacks() {
        assertThat(runbooks.tasks()).containsKey("downgrade");
        assertThat(new EtcdRunbooks(new EtcdVersion(3, 5, "3.5.37"), List.of(), true).tasks())
                .doesNotContainKey("downgrade");
    }

    @Test
    void leavesOutWhatALaterVersionMayDrop() {
        Request task = new Request.Maintain("save-members-to-v2-store");

        assertThat(runbooks.checkOf(task)).isPresent();
        assertThat(new EtcdRunbooks(new EtcdVersion(3, 8, "3.8.0"), List.of(), true).checkOf(task))
                .isEmpty();
    }

    @Test
    void leavesOutWhatTheSettingsRuleOut() {
        assertThat(runbooks.tasks()).containsKeys("bulk", "corruption");
        assertThat(new EtcdRunbooks(LATEST, List.of("--max-txn-ops=64"), false).tasks())
                .containsKey("keys")
                .doesNotContainKeys("bulk", "corruption");
    }

    @Test
    void removesAMemberOfABareQuorumOnlyIfEtcdMustRejectThat() {
        assertThat(runbooks.tasks()).doesNotContainKey("outage");
        assertThat(new EtcdRunbooks(LATEST, List.of("--strict-reconfig-check=true"), true).tasks())
                .containsKey("outage");
    }

    @Test
    void altersTheHashesOfAllPeersDuringOneStart() {
        Node starting = new Node("n1");
        client.alterNextStart(runbooks.startAfter(new Request.Maintain("fail-initial-corruption-check"))
                .orElseThrow());

        assertThat(client.takeStart(starting).flags()).isNotEmpty();
        assertThat(altersHash(N2, 12)).isTrue();
        assertThat(client.takeStart(starting)).isEqualTo(AlteredStart.NONE);
        assertThat(altersHash(N2, 12)).isFalse();
    }

    @Test
    void corruptsOnlyTheCopyOfAWal(@TempDir Path directory) throws IOException {
        Path own = directory.resolve("own");
        Path scratch = directory.resolve("scratch");
        Path segment = Files.writeString(
                Files.createDirectories(own.resolve("member/wal")).resolve("0.wal"), "a marker");
        AlteredStart start = new AlteredStart(
                AlteredStart.Data.COPY,
                List.of(),
                Map.of(),
                "marker",
                WalTail.INTACT,
                List.of(),
                List.of(),
                "",
                AlteredStart.Peers.HEALTHY);

        assertThat(start.prepare(own, scratch)).containsExactly("--data-dir=" + scratch);
        assertThat(scratch.resolve("member/wal/0.wal")).hasContent("a larker");
        assertThat(segment).hasContent("a marker");
    }

    @Test
    void changesTheStorageVersionInEveryPageThatHasIt(@TempDir Path scratch) throws IOException {
        Path database = Files.writeString(
                Files.createDirectories(scratch.resolve("member/snap")).resolve("db"),
                "storageVersion3.7.0 3.7 storageVersion storageVersion3.6.0");
        AlteredStart start = new AlteredStart(
                AlteredStart.Data.SCRATCH,
                List.of(),
                Map.of(),
                "",
                WalTail.INTACT,
                List.of(),
                List.of(),
                "4.1",
                AlteredStart.Peers.HEALTHY);

        var unused = start.prepare(scratch, scratch);

        assertThat(database).hasContent("storageVersion4.1.0 3.7 storageVersion storageVersion4.1.0");
    }

    @Test
    void removesOnlyTheWalSegmentsThatAGlobMatches(@TempDir Path scratch) throws IOException {
        Path wal = Files.createDirectories(scratch.resolve("member/wal"));
        Path first = Files.createFile(wal.resolve("00-00.wal"));
        Path second = Files.createFile(wal.resolve("01-10.wal"));
        assertThat(runbooks.tasks()).doesNotContainKey("damage");

        new EtcdRunbooks(LATEST, List.of("wal-segment-bytes=2048"), true)
                .startAfter(new Request.Maintain("search-index-without-first-wal-segment"))
                .orElseThrow()
                .prepare(Path.of("own"), scratch);

        assertThat(first).doesNotExist();
        assertThat(second).exists();
    }

    @Test
    void usesWhatAnEarlierTaskHasSaved() {
        client.verify(task("authenticate-root"), "{\"token\":\"abc.12\"}");
        client.verify(task("hash-backend"), "{\"hash\":41}");

        assertThat(client.request(task("disable-auth"), N2, 2, "c1"))
                .asString(StandardCharsets.UTF_8)
                .contains("Authorization: abc.12");
        assertThat(client.verify(task("hash-changed-backend"), "{\"hash\":41}").error())
                .isPresent();
        assertThat(client.verify(task("hash-changed-backend"), "{\"hash\":411}").error())
                .isEmpty();
    }

    @Test
    void altersTheHashOfOneMemberDuringOneTask() {
        client.request(task("await-corruption-alarm"), N2, 2, "c1");
        assertThat(altersHash(N2, 12)).isTrue();
        assertThat(altersHash(N2, 1)).isFalse();
        assertThat(altersHash(new Node("n3"), 12)).isFalse();

        client.request(task("disarm-corruption-alarm"), N2, 2, "c1");
        assertThat(altersHash(N2, 12)).isFalse();
    }

    @Test
    void thePeriodicHashCheckCannotStandInForThatOfCompactions() {
        client.request(task("await-compaction-alarm"), N2, 2, "c1");

        assertThat(altersHash(N2, 1)).isTrue();
        assertThat(altersHash(N2, 12)).isFalse();
    }

    @Test
    void namesMembersToAPeerPortInHexadecimal() {
        client.verify(task("list-absent-learner"), "{\"ID\":\"18446744073709551615\",\"isLearner\":true}");

        assertThat(client.request(task("stream-as-removed-member"), N2, 2, "c1"))
                .asString(StandardCharsets.UTF_8)
                .startsWith("GET /raft/stream/message/ffffffffffffffff ")
                .contains("X-Etcd-Cluster-ID: c1", "X-Server-Version: 3.7.0");
    }

    /** The latest revision is 12. */
    private boolean altersHash(Node sender, int revision) {
        String response = "{\"header\":{\"revision\":12},\"hash\":41,\"hash_revision\":" + revision + "}";
        return StandardCharsets.UTF_8
                .decode(client.relayed(sender, new Node("n1"), StandardCharsets.UTF_8.encode(response)))
                .toString()
                .contains("\"hash\":40");
    }

    private EtcdRunbooks.Check task(String name) {
        return runbooks.checkOf(new Request.Maintain(name)).orElseThrow();
    }
}
