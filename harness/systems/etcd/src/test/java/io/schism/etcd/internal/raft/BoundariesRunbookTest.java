package io.schism.etcd.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.system.LockStep.Request;
import io.schism.api.system.LockStep.Task;
import io.schism.etcd.internal.release.EtcdVersion;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Gives the tasks of the runbook {@code boundaries} a correct response, and that of a server with a bug. */
class BoundariesRunbookTest {
    private static final EtcdRunbooks RUNBOOKS = new EtcdRunbooks(new EtcdVersion(3, 7, "3.7.5"), List.of(), true);

    private static final String MIN = "'" + Long.MIN_VALUE + "'";
    private static final String MAX = "'" + Long.MAX_VALUE + "'";
    private static final String ONE = "{'value':'" + GatewayCall.base64("one") + "'}";
    private static final String TWO = "{'value':'" + GatewayCall.base64("two") + "'}";

    private static final String EMPTY = "{'header':{'revision':'3'}}";
    private static final String FIRST_KEY = success("'kvs':[" + ONE + "],'count':'1'");
    private static final String BOTH_KEYS = success("'kvs':[" + ONE + "," + TWO + "],'count':'2'");
    private static final String INVALID = error(3, "invalid argument");
    private static final String INTERNAL = error(13, "index out of range");
    private static final String FUTURE = error(11, "required revision is a future revision");
    private static final String NO_LEASE = error(5, "requested lease not found");
    private static final String LEASE = success("'TTL':'9999'");

    private final RunbookClient client = new RunbookClient(Path.of("scratch"));

    /** The responses to a task, with single quotes in place of double ones. */
    record Case(String task, String correct, String wrong) {}

    static Stream<Case> cases() {
        return Stream.of(
                new Case("range-without-effective-bound", BOTH_KEYS, FIRST_KEY),
                new Case("range-without-effective-bound", BOTH_KEYS, BOTH_KEYS.replace("'count", "'more':true,'count")),
                new Case("range-of-nothing", EMPTY, FIRST_KEY),
                new Case("range-of-nothing", EMPTY, success("'more':true")),
                new Case("range-with-negative-limit", INVALID, INTERNAL),
                new Case("range-stream-without-effective-bound", "b1 b2 more=false count=2 .", "more=true count=2 ."),
                new Case("range-stream-of-inverted-range", "more=false count=0 .", "b2 more=false count=1 ."),
                new Case("delete-empty-range", EMPTY, success("'deleted':'1'")),
                new Case("delete-empty-range", EMPTY, EMPTY.replace('3', '4')),
                new Case("compare-with-extreme-operand", success("'succeeded':true"), EMPTY),
                new Case("apply-range-with-negative-bound", FIRST_KEY, EMPTY),
                new Case("check-invalid-txn", INVALID, EMPTY),
                new Case("apply-range-of-last-revision", FUTURE, FIRST_KEY),
                new Case("compact-last-revision", FUTURE, EMPTY),
                new Case("compact-negative-revision", EMPTY, INTERNAL),
                new Case("hash-extreme-revision", FUTURE, INTERNAL),
                new Case("sync-watchers-beside-extreme-revisions", events(ONE + "," + TWO), events(TWO)),
                new Case("watch-all-keys", events(ONE + "," + TWO), events(ONE)),
                new Case("grant-extreme-id", LEASE, INVALID),
                new Case("grant-negative-ttl", success("'TTL':'2'"), success("'TTL':'-1'")),
                new Case("grant-overflowing-ttl", error(11, "too large lease TTL"), success("'TTL':" + MAX)),
                new Case("attach-to-extreme-id", EMPTY, NO_LEASE),
                new Case("revoke-missing-id", NO_LEASE, EMPTY),
                new Case("renew-extreme-id", LEASE, EMPTY),
                new Case("recover-extreme-ids", leases(MIN, "'-1'", MAX), leases(MAX)),
                new Case("revoke-extreme-id", EMPTY, INVALID),
                new Case("keep-data-within-boundaries", BOTH_KEYS, BOTH_KEYS.replace("'2'", "'3'")),
                new Case("keep-history-within-boundaries", FIRST_KEY, error(11, "revision has been compacted")));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void rejectsAWrongResponse(Case responses) {
        assertThat(errorOf(checksOf("put-upper-bound").get(0), EMPTY)).isEmpty();

        assertThat(checksOf(responses.task())).isNotEmpty().allSatisfy(check -> {
            assertThat(errorOf(check, responses.correct())).isEmpty();
            assertThat(errorOf(check, responses.wrong())).isPresent();
        });
    }

    private Optional<String> errorOf(EtcdRunbooks.Check check, String response) {
        return client.verify(check, response.replace('\'', '"')).error();
    }

    /** Returns a check for each body of a task. */
    private static List<EtcdRunbooks.Check> checksOf(String task) {
        return RUNBOOKS.tasks().get("boundaries").stream()
                .map(Task::request)
                .filter(request -> request instanceof Request.Maintain named
                        && named.operation().matches(task + "(-\\d+)?"))
                .flatMap(request -> RUNBOOKS.checkOf(request).stream())
                .toList();
    }

    private static String success(String fields) {
        return "{'header':{'revision':'3'}," + fields + "}";
    }

    private static String error(int code, String message) {
        return "{'code':" + code + ",'message':'" + message + "'}";
    }

    private static String events(String values) {
        return success("'watch_id':" + MAX + ",'events':[" + values + "]");
    }

    private static String leases(String... ids) {
        return success("'leases':[{'ID':" + String.join("},{'ID':", ids) + "}]");
    }
}
