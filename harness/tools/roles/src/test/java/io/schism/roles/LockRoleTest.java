package io.schism.roles;

import static io.schism.roles.RoleHistory.Kind.ACQUIRED;
import static io.schism.roles.RoleHistory.Kind.ENDED;
import static io.schism.roles.RoleHistory.Kind.LOST;
import static io.schism.roles.RoleHistory.Kind.RELEASING;
import static io.schism.roles.Script.NEVER;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LockRoleTest {
    private static final Role SILENT = new LockRole<>(self -> "", lock -> {}, lock -> {}, null);
    private static final Role NOTIFYING = new LockRole<>(self -> "", lock -> {}, lock -> {}, (lock, lost) -> {});

    /** The key of a ends at 10 s, and b acquires the lock. */
    private static Script handover(boolean leaseEnded) {
        return new Script()
                .key("a", 1, 10, leaseEnded)
                .report(1, "a", ACQUIRED)
                .key("b", 2, NEVER)
                .report(10.1, "b", ACQUIRED);
    }

    @Test
    void acceptsAReleaseAndAKill() {
        assertThat(handover(false).report(9.9, "a", RELEASING).anomaly(NOTIFYING))
                .isEqualTo("none");
        assertThat(handover(true).report(7, "a", ENDED).anomaly(NOTIFYING)).isEqualTo("none");
    }

    @Test
    void reportsTwoHoldersWithLiveKeysEvenDuringAFault() {
        Script both = new Script()
                .key("a", 1, NEVER)
                .report(1, "a", ACQUIRED)
                .key("b", 5, NEVER)
                .report(5, "b", ACQUIRED)
                .pause("a", 4, 9);
        assertThat(both.check(SILENT).first().orElseThrow().message())
                .isEqualTo("Two lock holders: b acquired the lock at 5.000 s. a had held it since 1.000 s,"
                        + " and had lost no key in etcd");
    }

    @Test
    void reportsTwoHoldersIfAKeyIsDeletedUnderALiveLease() {
        assertThat(handover(false).fault("a", 8, 12).anomaly(SILENT)).isEqualTo("two-holders");
    }

    @Test
    void callsAnExpiryALimitOnlyNearAFaultOnItsHolder() {
        Role.Findings partitioned = handover(true).fault("a", 7, 14).check(SILENT);
        assertThat(partitioned.first()).isEmpty();
        assertThat(partitioned.limits()).singleElement().asString().contains("no loss notification");

        assertThat(handover(true).fault("b", 7, 14).anomaly(SILENT)).isEqualTo("two-holders");
        assertThat(handover(true).fault("a", 1, 2).anomaly(SILENT)).isEqualTo("two-holders");
    }

    @Test
    void requiresANotificationWithinTheGracePeriod() {
        assertThat(handover(true).fault("a", 7, 14).report(11.9, "a", LOST).anomaly(NOTIFYING))
                .isEqualTo("none");
        assertThat(handover(true).fault("a", 7, 14).report(12.1, "a", LOST).anomaly(NOTIFYING))
                .isEqualTo("holder-not-notified");
    }

    @Test
    void extendsTheGracePeriodOnlyByThePauseOfItsHolder() {
        Role.Findings paused =
                handover(true).pause("a", 7, 15).report(16, "a", LOST).check(NOTIFYING);
        assertThat(paused.first()).isEmpty();
        assertThat(paused.limits()).singleElement().asString().contains("it was paused");

        assertThat(handover(true).pause("a", 7, 15).report(17.5, "a", LOST).anomaly(NOTIFYING))
                .isEqualTo("holder-not-notified");
        assertThat(handover(true).pause("c", 7, 15).report(16, "a", LOST).anomaly(NOTIFYING))
                .isEqualTo("holder-not-notified");
    }

    @Test
    void doesNotTakeATemporaryKeyOrAnEarlierOneForTheLock() {
        Script holds = new Script()
                .key("a", 1, 2.1)
                .report(1, "a", ACQUIRED)
                .report(2, "a", RELEASING)
                .key("a", 4.8, 20)
                .key("a", 4.9, 5.01, false)
                .report(5, "a", ACQUIRED);
        assertThat(NOTIFYING.check(holds.until(19), Script.GRACE).first()).isEmpty();
        assertThat(holds.check(NOTIFYING).first().orElseThrow().message()).contains("ended at 20.000 s");
    }

    @Test
    void doesNotBlameABriefStallForAnExpiry() {
        assertThat(handover(true).stall("a", 8, 8.6).anomaly(SILENT)).isEqualTo("two-holders");
        assertThat(handover(true).stall("a", 7, 9.5).anomaly(SILENT)).isEqualTo("none");
    }

    @Test
    void concludesNothingBeyondTheCompleteHistory() {
        assertThat(NOTIFYING
                        .check(handover(true).fault("a", 7, NEVER).until(11), Script.GRACE)
                        .first())
                .isEmpty();
    }
}
