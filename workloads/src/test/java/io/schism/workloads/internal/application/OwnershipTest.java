package io.schism.workloads.internal.application;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.history.ErrorKind;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Process N has lease N, and its key l/N is created at revision N with the value "v". */
class OwnershipTest {
    private final Script script = new Script();

    @Test
    void acceptsHoldersInTurn() {
        acquire(1, "lock");
        inspect(1, 1, 2);
        script.invoke(1, "unlock", request(1));
        acquire(2, "lock"); // before the unlock completes
        script.complete(1, "unlock", "{}");
        inspect(2, 2);
        inspect(1, 2);

        assertThat(outcome()).containsExactly("valid");
    }

    @Test
    void reportsTwoHoldersWhenBothLeasesAreAlive() {
        acquire(1, "lock");
        acquire(2, "lock");
        inspect(2, 2);
        inspect(1, 2);

        assertThat(outcome()).containsExactly("two-holders", "lost-lock");
        assertThat(script.check(new Ownership()).evidence().get(0).details()).containsEntry("keyDeleted", true);
        assertThat(script.check(new Ownership()).reason())
                .startsWith("Two holders: process 2 acquired l at 0.004 s, while process 1, which had acquired it at");
    }

    @Test
    void acceptsSecondHolderWhenTheFirstLeaseMayHaveEnded() {
        acquire(1, "lock");
        script.invoke(1, "inspect", request(1)); // may take effect before the lease ends
        acquire(2, "lock");
        inspect(2, 2);
        script.complete(1, "inspect", entries(1));
        script.fail(1, "inspect", request(1), ErrorKind.NOT_FOUND);

        assertThat(outcome()).containsExactly("valid");
    }

    @Test
    void reportsHolderThatIsNotFirst() {
        acquire(2, "lock");
        inspect(2, 1, 2);

        assertThat(outcome()).containsExactly("lost-lock");
    }

    @ParameterizedTest
    @CsvSource({
        "lock,     3100, 2, false, orphaned-lock-key",
        "campaign, 3100, 2, false, orphaned-candidate-key",
        "lock,     2900, 2, false, valid",
        "lock,     3100, 1, false, valid",
        "lock,     3100, 2, true,  valid"
    })
    void reportsKeyOfFailedCallUnlessItGoesInTimeOrTheLeaseIsGivenUp(
            String f, long millis, int key, boolean told, String expected) {
        acquire(1, "lock");
        inspect(1, 1);
        script.subscribe(2, "{'id':1,'to':'lease','lease':2,'seconds':5}");
        script.fail(2, f, request(2), ErrorKind.UNAVAILABLE);
        script.hear(2, told ? "'type':'ended'" : "'type':'error'");
        for (int i = 0; i < millis / 100; i++) {
            script.pass(98).hear(2); // 100 ms with the two events of the listen
        }
        inspect(2, key);

        assertThat(outcome()).containsExactly(expected);
    }

    @ParameterizedTest
    @CsvSource({"1, valid", "3, orphaned-lock-key"})
    void givesTheLibraryItsCleanupTimeAfterAllClientsStalled(int seconds, String expected) {
        acquire(1, "lock");
        inspect(1, 1);
        script.fail(2, "lock", request(2), ErrorKind.UNAVAILABLE).pass(60_000);
        script.silence(1, seconds); // any process shows that the clients run
        inspect(2, 2);

        assertThat(outcome()).containsExactly(expected);
    }

    @Test
    void acceptsKeyOfIndeterminateCall() {
        acquire(1, "lock");
        inspect(1, 1);
        script.info(2, "lock", request(2)).pass(5_000).ok(3, "inspect", request(2), entries(1, 2));

        assertThat(outcome()).containsExactly("valid");
    }

    @Test
    void reportsKeyAfterSuccessfulReleaseOnly() {
        acquire(1, "lock");
        script.fail(1, "unlock", request(1), ErrorKind.NOT_SENT);
        inspect(1, 1);
        assertThat(outcome()).containsExactly("valid");

        script.ok(1, "unlock", request(1), "{}");
        inspect(1, 1);
        assertThat(outcome()).containsExactly("unreleased-lock");
    }

    @ParameterizedTest
    @CsvSource({"1, valid", "2, wrong-leader"})
    void checksTheLeaderThatALeaderReads(int returned, String expected) {
        acquire(1, "campaign");
        script.ok(1, "get-leader", request(1), entries(returned));
        inspect(1, 1);

        assertThat(outcome()).containsExactly(expected);
    }

    @ParameterizedTest
    @CsvSource({"UNAVAILABLE, valid", "PRECONDITION_FAILED, wrong-leader"})
    void reportsLeaderThatMayNotProclaim(ErrorKind error, String expected) {
        acquire(1, "campaign");
        script.fail(1, "proclaim", request(1), error);
        inspect(1, 1);

        assertThat(outcome()).containsExactly(expected);
    }

    @ParameterizedTest
    @CsvSource({"v, valid", "other, wrong-leader"})
    void reportsLostProclamation(String value, String expected) {
        acquire(1, "campaign");
        script.ok(1, "proclaim", request(1).replace("'v'", "'" + value + "'"), "{}");
        inspect(1, 1);

        assertThat(outcome()).containsExactly(expected);
    }

    @ParameterizedTest
    @CsvSource({"3, valid", "1, leader-regression"})
    void checksTheOrderOfObservedLeaders(int next, String expected) {
        acquire(1, "campaign");
        inspect(1, 1);
        script.subscribe(9, "{'id':1,'to':'election','name':'l'}");
        script.hear(
                9, "'type':'leader','entries':[" + entry(2) + "]", "'type':'leader','entries':[" + entry(next) + "]");

        assertThat(outcome()).containsExactly(expected);
    }

    @Test
    void isUnknownWithoutAcquisitionsOrWithMalformedOperations() {
        assertThat(outcome()).containsExactly("unknown");

        acquire(1, "lock");
        inspect(1, 1);
        script.ok(2, "lock", "{'name':7}", "{}");
        assertThat(outcome()).containsExactly("unknown");
    }

    private List<String> outcome() {
        return script.outcome(new Ownership());
    }

    private void acquire(int process, String f) {
        script.ok(process, f, request(process), "{'key':'l/" + process + "'}");
    }

    private void inspect(int process, int... keys) {
        script.ok(process, "inspect", request(process), entries(keys));
    }

    private static String request(int lease) {
        return "{'name':'l','value':'v','lease':" + lease + "}";
    }

    private static String entries(int... keys) {
        return "{'entries':"
                + Arrays.stream(keys).mapToObj(OwnershipTest::entry).toList() + "}";
    }

    private static String entry(int key) {
        return "['l/%d',%d,'v',1,%d]".formatted(key, key, key);
    }
}
