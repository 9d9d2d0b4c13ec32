package io.schism.distribution.bugs;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Anomaly;
import io.schism.checkers.Evidence;
import io.schism.checkers.Verdict;
import io.schism.results.RoleChange;
import io.schism.results.RoleChange.Role;
import io.schism.results.spi.run.NodeEvent;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that etcd's lease bugs are recognized by evidence at the node at fault, and that similar bugs are not. */
class LeaseRecognitionTest extends RecognitionFixture {
    @ParameterizedTest
    @CsvSource({
        "3.7.5,  pause,     10, 2, etcd-leases-after-pause",
        "3.7.5,  stutter,   10, 2, etcd-leases-after-pause",
        "3.7.5,  service,   10, 2, etcd-leases-after-stall",
        "3.7.5,  partition, 10, 2, etcd-leases-after-partition",
        "3.8.0-alpha.0, partition, 10, 2, etcd-leases-after-partition",
        "3.4.23, disk,      10, 2, etcd-renewed-leases",
        // Leases expiring while the leader is blocked on fsync was fixed in etcd 3.5.13, so this is another bug.
        "3.7.5,  disk,      10, 2, etcd-leases-after-stall",
        "3.8.0-alpha.0, disk, 10, 2, etcd-leases-after-stall",
        "3.5.13-acme.1, disk, 10, 2, etcd-leases-after-stall",
        // The lease was granted after the leader change, so the old leader cannot have revoked it.
        "3.7.5,  pause,     20, 2, none",
        "3.7.5,  partition, 20, 2, none",
        // The lease had not expired by the old leader's clock.
        "3.7.5,  pause,     10, 60, none",
        "3.4.23, disk,      10, 60, none"
    })
    void confirmsEarlyExpiryOnlyIfOldLeaderCouldHaveRevokedLease(
            String version, String fault, double grantSecond, long ttlSeconds, String expected) {
        fault(fault, fault.equals("disk") ? "slow-fsync" : "");
        expiredLease("a", grantSecond, ttlSeconds, 22.5);

        assertThat(outcome("etcd", Map.of("version", version))).isEqualTo(expected);
    }

    @Test
    void confirmsRenewalAfterRevocationOnlyWithTheFeatureGate() {
        String bug = "etcd-renewed-after-revocation";
        renewRevokedLease();

        assertThat(outcome("etcd", ETCD)).isEqualTo(bug);
        assertThat(outcome("etcd", Map.of("version", "3.6.18"))).isEqualTo("none");
        assertThat(outcome("etcd", Map.of("version", "3.7.5", "flag", "--feature-gates=FastLeaseKeepAlive=false")))
                .isEqualTo("none");
    }

    @ParameterizedTest
    @CsvSource({
        "pause,     n3, REVOCATION_FAILED,  29.1, 29.3, etcd-leases-after-pause",
        "partition, n3, REVOCATION_FAILED,  29.1, 29.3, etcd-leases-after-partition",
        "packet,    n3, REVOCATION_FAILED,  29.1, 29.3, etcd-leases-after-partition",
        "pause,     n2, REVOCATION_FAILED,  29.1, 29.3, none",
        "pause,     n3, SNAPSHOT_INSTALLED, 29.1, 29.3, none",
        // The lease ended before the revocations were sent, or outlived them.
        "pause,     n3, REVOCATION_FAILED,  29.1, 28,   none",
        "pause,     n3, REVOCATION_FAILED,  29.1, 33,   none",
        // No revocation is pending for so long.
        "pause,     n3, REVOCATION_FAILED,  50,   50.2, none"
    })
    void confirmsALateRevocationOnlyIfTheFormerLeaderLoggedItsBatch(
            String fault, String node, NodeEvent.Kind kind, double logSecond, double expirySecond, String expected) {
        fault(fault, "");
        roles.add(role("n2", expirySecond - 0.3, Role.LEADER, 4));
        logged(node, kind, logSecond);
        expiredLease("a", 10, 2, expirySecond);
        renew("a", expirySecond - 1, expirySecond - 1, 2, 0);

        assertThat(outcome("etcd", ETCD)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"disk, 22.5, etcd-leases-after-stall", "disk, 90, none", "kill, 22.5, none"})
    void aBugOfTheReleaseResemblesOnlyAFailureWithItsCause(String family, double expirySecond, String expected) {
        fault(family, "");
        expiredLease("a", 10, 2, expirySecond);

        assertThat(outcome("etcd", Map.of("version", "3.7.5", "build", "custom")))
                .isEqualTo(expected);
    }

    @Test
    void doesNotBlameALeaderThatWasRestarted() {
        fault("kill", "");
        expiredLease("a", 10, 2, 22.5);

        assertThat(outcome("etcd", ETCD)).isEqualTo("none");
    }

    /** A former leader that keeps expiring leases after it has stepped down has another bug. */
    @Test
    void tellsLeasesApartByTheKeepAlivesThatTheFormerLeaderServed() {
        fault("pause", "");
        logged("n3", NodeEvent.Kind.REVOCATION_FAILED, 23);
        expiredLease("due during the pause", 12, 6, 23.1);
        expiredLease("due afterwards", 12, 6, 23.1);
        renew("due afterwards", 16.9, 16.9, 6, 0);

        assertThat(failures("etcd", ETCD))
                .containsExactly("1 lease-expired-early etcd-leases-after-pause", "1 lease-expired-early");
        assertThat(reason("etcd", ETCD)).contains("due afterwards");
    }

    @Test
    void ignoresTheOtherLeasesOfTheStore() {
        fault("pause", "");
        expiredLease("a", 10, 2, 22.5);
        grant("other", 16, 16, 60, 0);

        assertThat(outcome("etcd", ETCD)).isEqualTo("etcd-leases-after-pause");
    }

    @ParameterizedTest
    @CsvSource({
        "n3, REVOCATION_SKIPPED, 21, true",
        "n2, REVOCATION_SKIPPED, 21, false",
        "n3, REVOCATION_SKIPPED, 60, false",
        "n3, REVOCATION_FAILED, 21, false"
    })
    void confirmsADiskStallOnlyIfThatLeaderCheckedItsLeadership(
            String node, NodeEvent.Kind kind, int second, boolean known) {
        fault("disk", "slow-fsync");
        logged(node, kind, second);
        expiredLease("a", 10, 2, 22.5);

        assertThat(outcome("etcd", ETCD)).isEqualTo(known ? "etcd-leases-after-pause" : "etcd-leases-after-stall");
    }

    @Test
    void doesNotConfirmARenewalByTheLeaderThatAppliedTheRevocation() {
        renewRevokedLease();
        roles.add(role("n2", 29, Role.LEADER, 4));
        roles.add(role("n3", 29.5, Role.FOLLOWER, 4));
        roles.add(role("n3", 40, Role.LEADER, 5));

        assertThat(outcome("etcd", ETCD)).isEqualTo("none");
    }

    /** The revocation is acknowledged at second 31, while n1 leads. */
    @ParameterizedTest
    @CsvSource({
        "32.9, n1, 0,  0,  true",
        "33.1, n1, 0,  0,  false",
        "36,   n1, 30, 35, true",
        "38,   n1, 30, 35, false",
        "36,   n2, 30, 35, false",
        "36,   n1, 34, 37, false"
    })
    void confirmsARenewalOnlyWhileTheLeaderCanBeBehind(
            double renewed, String node, double from, double to, boolean known) {
        fault("disk", "slow-db-fsync", node, from, to);
        renewRevokedLease(renewed);

        assertThat(outcome("etcd", ETCD)).isEqualTo(known ? "etcd-renewed-after-revocation" : "none");
    }

    @Test
    void doesNotConfirmARenewalAfterTheLeaderHasAppliedALaterEntry() {
        renewRevokedLease();
        grant("later", 31.5, 31.6, 9, 3);

        assertThat(outcome("etcd", ETCD)).isEqualTo("none");
    }

    @Test
    void doesNotConfirmARenewalIfNoLeaderWasRecorded() {
        renewRevokedLease();
        roles.clear();

        assertThat(outcome("etcd", ETCD)).isEqualTo("none");
    }

    /** The lease is due between seconds 39 and 39.1. */
    @ParameterizedTest
    @CsvSource({
        "disk,   n1, 35, 45,   38.5, 40, 42,   etcd-renewed-while-running-out",
        "disk,   n2, 35, 45,   38.5, 40, 42,   none",
        "packet, n1, 35, 45,   38.5, 40, 42,   none",
        "disk,   n1, 35, 38.5, 38.5, 40, 42,   none",
        "disk,   n1, 40, 45,   38.5, 40, 42,   none",
        "disk,   n1, 35, 45,   38.5, 39, 42,   none",
        "disk,   n1, 35, 45,   39.1, 40, 42,   none",
        "disk,   n1, 35, 45,   38.5, 40, 47.5, none"
    })
    void confirmsARenewalOfAnExpiringLeaseOnlyIfItWaitedForTheLeadersDisk(
            String family,
            String node,
            double from,
            double to,
            double sent,
            double renewed,
            double gone,
            String expected) {
        fault(family, "", node, from, to);
        grant("a", 30, 30.1, 9, 0);
        leasedKey("a", 30.2, gone);
        renew("a", sent, renewed, 9, 0);
        renew("a", 41, 41.1, 9, 0);

        assertThat(outcome("etcd", ETCD)).isEqualTo(expected);
    }

    /** The lease is due between seconds 39 and 39.1. The other grant goes through n1. */
    @ParameterizedTest
    @CsvSource({
        "n1, 38.7, 39.2,  38.5,  etcd-renewed-while-running-out",
        "n2, 38.7, 39.2,  38.5,  none",
        "n1, 39,   39.05, 38.5,  none",
        "n1, 37,   38.5,  38.5,  none",
        "n1, 38.7, 39.2,  39.05, none"
    })
    void confirmsARenewalOfAnExpiringLeaseWithoutAFaultOnlyIfTheLeaderWasSlow(
            String leader, double from, double to, double sent, String expected) {
        roles.clear();
        roles.add(role(leader, 0, RoleChange.Role.LEADER, 1));
        grant("a", 30, 30.1, 9, 0);
        leasedKey("a", 30.2, 42);
        renew("a", sent, 40, 9, 0);
        grant("other", from, to, 9, 0);

        assertThat(outcome("etcd", ETCD)).isEqualTo(expected);
    }

    /**
     * The last keep-alive is at second 15, and the TTL is 12 s. n1 is elected at second 19 and has applied a write by
     * 19.3, so with an election timeout of 1 s the lease is due between seconds 32 and 32.3.
     */
    @ParameterizedTest
    @CsvSource({
        "31.9, 32.6, true,  1s, etcd-renewed-while-running-out",
        "32.2, 32.9, true,  1s, etcd-renewed-while-running-out",
        "31.9, 32.6, false, 1s, none",
        "31.1, 31.8, true,  1s, none",
        "32.4, 33.1, true,  1s, none",
        "31.9, 32.6, true,  3s, none",
        // The election has replaced the time at which the lease was due before.
        "26.9, 27.6, true,  1s, none"
    })
    void confirmsARenewalOfALeaseThatWasDueByTheClockOfANewLeader(
            double sent, double renewed, boolean slow, String electionTimeout, String expected) {
        roles.add(role("n3", 18, Role.FOLLOWER, 3));
        grant("a", 15, 15.1, 12, 0);
        leasedKey("a", 15.2, 34);
        grant("first of the term", 19.1, 19.3, 60, 0);
        renew("a", sent, renewed, 12, 0);
        grant("other", sent + 0.1, sent + (slow ? 0.5 : 0.11), 60, 0);

        assertThat(outcome("etcd", Map.of("version", "3.7.5", "election-timeout", electionTimeout)))
                .isEqualTo(expected);
    }

    /** A keep-alive that times out at second 35.1 may have made a lease due at second 44.1. */
    @ParameterizedTest
    @CsvSource({"a, etcd-renewed-while-running-out", "other, none"})
    void confirmsARenewalOfALeaseThatWasDueAfterAnIndeterminateKeepAlive(String renewed, String expected) {
        grant("a", 30, 30.1, 9, 0);
        leasedKey("a", 30.2, 46);
        timeOut(35, 35.1, "renew", Map.of("lease", leaseId(renewed)));
        renew("a", 43.9, 44.6, 9, 0);
        grant("other", 44, 44.5, 9, 0);

        assertThat(outcome("etcd", ETCD)).isEqualTo(expected);
    }

    /** A build that forgets the delete, or loses it, leaves the same key at second 40 of n1, but refuses nothing. */
    @ParameterizedTest
    @CsvSource({
        "n1, DELETE_REFUSED, 40.1, true",
        "n2, DELETE_REFUSED, 40.1, false",
        "n1, DELETE_REFUSED, 30, false",
        "n1, REVOCATION_FAILED, 40.1, false"
    })
    void confirmsAKeyOfATimedOutLockOnlyIfItsMemberRefusedTheDelete(
            String node, NodeEvent.Kind kind, double second, boolean known) {
        Evidence left = new Evidence(Anomaly.of("lock-key-left-behind"), "", "", List.of(), Map.of(), null)
                .withNodes(List.of("n1"))
                .withTime(nanos(40));
        renewRevokedLease();
        logged(node, kind, second);

        assertThat(bugOf(
                        record("etcd", Map.of("version", "3.7.5", "auth", "on")).withEvents(events), left))
                .isEqualTo(known ? "etcd-timed-out-lock" : "");
    }

    /** Without its leadership check, a build revokes leases after any stall, such as one that overlaps a partition. */
    @ParameterizedTest
    @CsvSource({"disk, partition", "disk, pause", "clock, clock"})
    void anotherFaultDoesNotDisguiseAMissingLeadershipCheck(String first, String second) {
        fault(first, "");
        fault(second, "");
        expiredLease("a", 10, 2, 22.5);

        assertThat(verdict("etcd", Map.of("version", "3.7.5", "build", "custom"), shippedBaseline())
                        .verdict())
                .isEqualTo(Verdict.INVALID);
        assertThat(outcome("etcd", Map.of("version", "3.7.5", "build", "release")))
                .isEqualTo("etcd-leases-after-stall");
    }

    @ParameterizedTest
    @CsvSource({"43, etcd-leases-after-stall", "55, none"})
    void aReleaseIsExcusedOnlySoonAfterTheStall(int second, String expected) {
        fault("disk", "slow-fsync");
        List.of(31, 43, 55).forEach(failed -> logged("n3", NodeEvent.Kind.REVOCATION_FAILED, failed));
        expiredLease("a", 10, 2, second + 0.2);
        assertThat(outcome("etcd", Map.of("version", "3.7.5", "build", "release")))
                .isEqualTo(expected);
    }
}
