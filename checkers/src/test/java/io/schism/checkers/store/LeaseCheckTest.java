package io.schism.checkers.store;

import static io.schism.checkers.Lines.call;
import static io.schism.checkers.Lines.fault;
import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.LaterFaults;
import io.schism.checkers.Lines;
import io.schism.checkers.Outcomes;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.History;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests each exemption of leases and locks beside the violation that it must not hide. Times are in milliseconds. */
class LeaseCheckTest {
    private static String outcome(String lines) {
        History history = Lines.onNode("n1", ErrorKind.NOT_FOUND, Lines.byTime(lines));
        StoreWindowTest.assertSameVerdict(history, lines);
        return Outcomes.of(LaterFaults.check(new StoreChecker(), history));
    }

    /** Grants lease 7 at 1 s with a TTL of 2 s, and attaches key a. */
    private static String leased(String terms) {
        return call(1_000, "grant", "{'seconds':2}", "{'at':1,'lease':7,'seconds':2" + terms + "}")
                + call(1_001, "put", "{'key':'a','value':'x','lease':7}", "{'at':2}")
                + call(1_002, "changes", "{'from':1}", "{'at':2,'changes':[['a',2,'x',1,2,7]]}");
    }

    private static String deleted(long time) {
        return call(time, "changes", "{'from':3}", "{'at':3,'changes':[['a',3]]}");
    }

    private static String renewed(long time, String terms) {
        return call(time, "renew", "{'lease':7}", "{'at':2,'lease':7,'seconds':2" + terms + "}");
    }

    private static String otherGrant(long time, long revision, long term) {
        return call(
                time,
                "grant",
                "{'seconds':2}",
                "{'at':%d,'lease':%d,'seconds':2,'leader':%d}".formatted(revision, time, term));
    }

    @ParameterizedTest
    @CsvSource({
        "clock, 100, 900, lease-expired-early",
        "clock, 100, 1100, excused by clock-skew",
        "clock, 1400, 30000, excused by clock-skew",
        "clock, 1600, 1700, lease-expired-early",
        "clock, 3600000, 3600001, lease-expired-early",
        "pause, 1100, 1400, lease-expired-early"
    })
    void clockFaultExcusesOnlyATtlThatItOverlaps(String family, long from, long to, String expected) {
        assertThat(outcome(leased("") + deleted(1_500) + otherGrant(20_000, 3, 0) + fault(family, from, to)))
                .isEqualTo(expected);
    }

    /** Returns the lines that name the leaders of the terms from 1 on. A dash is a term without a known leader. */
    private static String leaders(String nodes) {
        StringBuilder lines = new StringBuilder();
        List<String> byTerm = List.of(nodes.split(" "));
        for (int term = 1; term <= byTerm.size(); term++) {
            if (!byTerm.get(term - 1).equals("-")) {
                lines.append("""
                        nemesis info leader {"phase":"leader-observed","term":%d,"leader":"%s"} @21000
                        """.formatted(term, byTerm.get(term - 1)));
            }
        }
        return lines.toString();
    }

    @ParameterizedTest
    @CsvSource({
        "n1, 1, 1, lease-expired-early",
        "n1 n3, 1, 2, lease-expired-early",
        "n2 n1, 2, 2, lease-expired-early", // n2 was replaced before the grant
        "n1 n2, 1, 1, lease-expired-early", // n2 was elected after the expiry
        "n2, 1, 1, excused by clock-skew",
        "n2 n1, 1, 2, excused by clock-skew",
        "n1 n2, 1, 2, excused by clock-skew",
        "n1 n2 n1, 1, 3, excused by clock-skew",
        "n1 - n1, 1, 3, excused by clock-skew",
        "-, 1, 1, excused by clock-skew",
        "n1, 0, 1, excused by clock-skew", // no term is known before the grant
        "n1, 1, 0, excused by clock-skew" // nor after the expiry
    })
    void clockFaultExcusesAnEarlyExpiryOnlyOnAPossibleLeader(String nodes, long before, long after, String expected) {
        String lines = otherGrant(500, 1, before) + leased("") + deleted(1_500) + otherGrant(20_000, 3, after);

        assertThat(outcome(lines + fault("clock", 1_100, 1_400) + leaders(nodes)))
                .isEqualTo(expected);
    }

    @Test
    void keepAliveOfAStaleLeaderDoesNotRuleOutASkewedSuccessor() {
        String lines = otherGrant(500, 1, 1) + leased(",'leader':1") + deleted(1_500) + renewed(1_600, ",'leader':1");

        assertThat(outcome(lines + fault("clock", 1_100, 1_400) + leaders("n1")))
                .isEqualTo("excused by clock-skew");
    }

    @Test
    void leadersAreUnknownAfterARestore() {
        String lines = otherGrant(500, 1, 1) + leased("") + deleted(1_500) + otherGrant(20_000, 3, 1);

        assertThat(outcome(lines + fault("restore", 600, 700) + fault("clock", 1_100, 1_400) + leaders("n1")))
                .isEqualTo("excused by clock-skew");
    }

    @ParameterizedTest
    @CsvSource({
        "n1, 1500, lease-never-expired",
        "n1, 40000, lease-never-expired",
        "n2, 1500, excused by clock-skew",
        "-, 1500, excused by clock-skew"
    })
    void clockFaultExcusesALateExpiryOnlyOnAPossibleLeader(String leader, long healed, String expected) {
        StringBuilder lines = new StringBuilder(otherGrant(500, 1, 1) + fault("clock", 600, healed) + leaders(leader));
        for (long time = 2_000; time < 30_000; time += 1_000) {
            lines.append(otherGrant(time, 2, 1));
        }

        assertThat(outcome(leased(",'leader':1") + lines)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"1, key-survived-revocation", "2, key-survived-revocation", "3, valid"})
    void revocationMustDeleteTheKeysThatExistedWhenItWasSent(long revision, String expected) {
        String revoke = call(1_100, "revoke", "{'lease':7}", "{'at':" + revision + "}");

        assertThat(outcome(leased("") + revoke + deleted(1_500))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "info, 1200, 0, valid",
        "fail, 1200, 0, lease-expired-early",
        "fail, 5000, 0, lease-expired-early",
        "fail, 1200, 1150, excused by retried-revoke"
    })
    void failedRevokeExplainsNoDeletion(String type, long completed, long reset, String expected) {
        String revoke = "1 invoke revoke {\"lease\":7} @1100\n1 " + type + " revoke null @" + completed + "\n";

        assertThat(outcome(leased("") + revoke + deleted(1_500) + fault("reset", reset, reset)))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"true, lease-expired-early", "false, excused by retried-revoke"})
    void revokeThatWentStraightToAMemberWasNotRepeated(boolean direct, String expected) {
        String revoke = """
                1 invoke revoke {"lease":7} @1100
                1 fail revoke {"lease":7,"direct":%b} @1200
                """.formatted(direct);

        assertThat(outcome(leased("") + revoke + deleted(1_500) + fault("kill", 1_050, 1_150)))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"10000, excused by former-leader-revokes", "40000, lease-expired-early"})
    void formerLeaderExcusesAnExpiryOnlySoonAfterTheElection(long time, String expected) {
        String keepAlives = renewed(2_000, ",'term':2") + renewed(time - 100, ",'term':2");

        assertThat(outcome(leased(",'term':1") + keepAlives + deleted(time))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "1500, 40000, excused by former-leader-revokes",
        "20000, 21000, excused by former-leader-revokes",
        "1500, 3000, lease-expired-early",
        "35000, 40000, lease-expired-early"
    })
    void faultHoldsUpAFormerLeaderOnlyWhileItsRevocationsMayBePending(long from, long to, String expected) {
        String keepAlives = renewed(2_000, ",'term':2") + renewed(59_900, ",'term':2");
        String faults = fault("pause", from, to) + fault("pause", 50_000, 51_000);

        assertThat(outcome(leased(",'term':1") + keepAlives + faults + deleted(60_000)))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "500, 1, 3000, 1, lease-expired-early",
        "1500, 1, 3000, 1, excused by former-leader-revokes", // an earlier leader may have granted the lease
        "500, 1, 2800, 1, excused by former-leader-revokes", // the keep-alive is not confirmed
        "500, 2, 3000, 2, excused by former-leader-revokes" // the leader of the grant missed the keep-alive
    })
    void formerLeaderExcusesNoKeepAliveThatTheLeaderOfTheGrantServed(
            long termObserved, long keepAliveTerm, long confirmed, long confirmedTerm, String expected) {
        String lines = grantInTerm(termObserved, termObserved < 1_000 ? 1 : 2, 1)
                + leased(terms(1))
                + renewed(2_900, terms(keepAliveTerm))
                + grantInTerm(confirmed, 2, confirmedTerm)
                + grantInTerm(3_400, 2, 2);

        assertThat(outcome(lines + deleted(3_500))).isEqualTo(expected);
    }

    private static String terms(long term) {
        return ",'term':" + term + ",'leader':" + term;
    }

    private static String grantInTerm(long time, long revision, long term) {
        String response = "{'at':%d,'lease':%d,'seconds':2%s}".formatted(revision, time, terms(term));
        return call(time, "grant", "{'seconds':2}", response);
    }

    @ParameterizedTest
    @CsvSource({"1, lease-expired-early", "2, excused by unconfirmed-keep-alive"})
    void keepAliveCountsOnceItsLeaderIsConfirmed(long term, String expected) {
        assertThat(outcome(leased(",'leader':1")
                        + renewed(2_900, ",'leader':1")
                        + deleted(3_500)
                        + otherGrant(4_000, 3, term)))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "1, 21000, lease-never-expired",
        "1, 14000, excused by expiry-delayed",
        "2, 21000, excused by ttl-restarted",
        "0, 21000, excused by unknown-term"
    })
    void reportsAnOverdueLeaseThatIsRenewedAndEndsLater(long term, long killed, String expected) {
        String later = renewed(20_500, "") + fault("kill", killed, 22_000) + deleted(25_000) + otherGrant(26_000, 3, 3);

        assertThat(outcome(leased(",'leader':1") + otherGrant(20_000, 2, term) + later))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "1200, 1, 1300, 1, renewed-after-revocation",
        "1200, 1, 1150, 1, renewed-after-revocation",
        "1200, 1, 1050, 1, excused by unconfirmed-keep-alive",
        "1200, 1, 1300, 2, excused by unconfirmed-keep-alive",
        "1200, 0, 1300, 0, excused by unconfirmed-keep-alive",
        "1050, 1, 1300, 1, valid"
    })
    void revokedLeaseMayBeRenewedOnlyByAStaleLeader(
            long renewed, long leader, long granted, long grantLeader, String expected) {
        String revoke = call(1_100, "revoke", "{'lease':7}", "{'at':3}") + deleted(1_101);

        assertThat(outcome(leased(",'leader':" + leader)
                        + revoke
                        + renewed(renewed, ",'leader':" + leader)
                        + otherGrant(granted, granted < 1_100 ? 2 : 3, grantLeader)))
                .isEqualTo(expected);
    }

    @Test
    void keepAliveMaySucceedWhileTheRevokeIsInFlight() {
        String revoke = "1 invoke revoke {\"lease\":7} @1100\n1 ok revoke {\"at\":3} @1250\n";
        String later = renewed(1_200, ",'leader':1") + deleted(1_300) + otherGrant(1_400, 3, 1);

        assertThat(outcome(leased(",'leader':1") + revoke + later)).isEqualTo("valid");
    }

    /** With this slack, the lease is overdue at 9 s. */
    private static String outcomeWithShortSlack(String lines) {
        History history = Lines.history(Lines.byTime(leased(",'leader':1") + lines));
        return Outcomes.of(LaterFaults.check(new StoreChecker(Duration.ofSeconds(4)), history));
    }

    @ParameterizedTest
    @CsvSource({"8900, valid", "9100, lease-never-expired"})
    void slackBoundsALateExpiry(long time, String expected) {
        assertThat(outcomeWithShortSlack(otherGrant(time, 2, 1))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "kill, 8000, 25000, excused by expiry-delayed",
        "kill, 8000, 19000, lease-never-expired",
        "kill, 10000, 25000, lease-never-expired",
        "clock, 500, 1500, excused by clock-skew",
        "clock, 4000, 5000, lease-never-expired"
    })
    void faultPostponesOnlyADeadlineThatHasNotPassed(String family, long from, long to, String expected) {
        assertThat(outcomeWithShortSlack(fault(family, from, to) + otherGrant(30_000, 2, 1)))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "10, 60000, lease-never-expired",
        "500, 60000, excused by expiry-delayed",
        "10, 5000, excused by expiry-delayed"
    })
    void frequentFaultsExcuseNothingWhileOneLeaderCommitsPromptly(long latency, long termLength, String expected) {
        StringBuilder lines = new StringBuilder();
        for (long time = 2_000; time < 30_000; time += 1_000) {
            lines.append(fault("partition", time, time + 900))
                    .append("""
                    1 invoke grant {"seconds":2} @%d
                    1 ok grant {"at":2,"lease":%d,"seconds":2,"leader":%d} @%d
                    """.formatted(time, time, 1 + time / termLength, time + latency));
        }

        assertThat(outcomeWithShortSlack(lines.toString())).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"1, 12000, lease-never-expired", "2, 12000, excused by ttl-restarted", "2, 17000, lease-never-expired"})
    void electionRestartsTheTtlOnce(long term, long time, String expected) {
        assertThat(outcomeWithShortSlack(otherGrant(8_000, 2, term) + otherGrant(time, 2, term)))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "8000, 9500, 14000, excused by slow-commits",
        "8000, 8900, 14000, lease-never-expired",
        "8000, 9500, 30000, lease-never-expired",
        "11000, 12500, 14000, lease-never-expired"
    })
    void backlogPostponesOnlyADeadlineThatHasNotPassed(long sent, long received, long observed, String expected) {
        String slow = """
                1 invoke grant {"seconds":2} @%d
                1 ok grant {"at":2,"lease":8,"seconds":2,"leader":1} @%d
                """.formatted(sent, received);

        assertThat(outcomeWithShortSlack(slow + otherGrant(observed, 2, 1))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"10, lease-never-expired", "500, excused by slow-commits"})
    void oneSlowMemberExcusesNothingWhileAnotherCommitsPromptly(long latency, String expected) {
        String grant = """
                %1$d invoke grant {"seconds":2} @%2$d
                %1$d ok grant {"at":2,"lease":%2$d,"seconds":2,"leader":1} @%3$d
                """;
        StringBuilder lines = new StringBuilder();
        for (long time = 2_000; time < 30_000; time += 1_000) {
            lines.append(grant.formatted(1, time, time + latency));
        }
        for (long time = 2_001; time < 30_000; time += 2_000) {
            lines.append(grant.formatted(2, time, time + 1_500));
        }

        assertThat(outcomeWithShortSlack(lines.toString())).isEqualTo(expected);
    }

    @Test
    void expiredKeyMustNotReturn() {
        String read = call(3_300, "get", "{'key':'a'}", "{'at':3,'count':1,'entries':[['a',2,'x',1,2,7]]}");

        assertThat(outcome(leased("") + deleted(3_100) + read)).isEqualTo("wrong-response");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ok unlock {"at":5} | valid
            info unlock null   | excused by unfinished-lock-request
            fail unlock null   | lease-expired-early
            ok unlock {"at":3} | lock-not-released
            """)
    void releaseExplainsOnlyItsOwnDeletion(String completion, String expected) {
        String lock = "{'name':'l','lease':7}";
        String unlock = "{\"name\":\"l\",\"key\":\"l/7\",\"lease\":7}";
        String lines = call(1, "grant", "{'seconds':60}", "{'at':1,'lease':7,'seconds':60}")
                + call(2, "lock", lock, "{'at':2,'key':'l/7'}")
                + call(3, "unlock", unlock, "{'at':3}")
                + call(4, "lock", lock, "{'at':4,'key':'l/7'}")
                + "1 invoke unlock " + unlock + " @5\n1 " + completion + " @6\n"
                + call(
                        7,
                        "changes",
                        "{'from':1}",
                        "{'at':5,'changes':[['l/7',2,'',1,2,7],['l/7',3],['l/7',4,'',1,4,7],['l/7',5]]}");

        assertThat(outcome(lines)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"1, ok, INVALID", "2, ok, VALID", "1, fail, VALID"})
    void leaderMustFindTheLeaseThatItHasGranted(long laterTerm, String laterKeepAlive, Verdict expected) {
        String lines = """
        0 invoke grant {"seconds":60} @1
        0 ok grant {"at":1,"lease":7,"seconds":60,"leader":1} @2
        0 invoke renew {"lease":7} @3
        0 fail renew {"lease":7} @4
        0 invoke grant {"seconds":60} @5
        0 ok grant {"at":1,"lease":8,"seconds":60,"leader":%d} @6
        0 invoke renew {"lease":7} @7
        0 %s renew {"at":1,"lease":7,"seconds":60} @8
        """.formatted(laterTerm, laterKeepAlive);

        CheckResult result = new StoreChecker()
                .check(
                        Lines.onNode("n1", ErrorKind.NOT_FOUND, lines + call(9, "changes", "{'from':1}", "{'at':1}")),
                        Budget.ofDefaults());

        assertThat(result.verdict()).as(result.reason()).isEqualTo(expected);
    }
}
