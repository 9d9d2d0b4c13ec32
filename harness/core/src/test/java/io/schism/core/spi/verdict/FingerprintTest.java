package io.schism.core.spi.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.system.Settings;
import io.schism.checkers.Anomaly;
import io.schism.nemesis.plan.Parameter;
import io.schism.results.spi.run.Cause;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.store.VerdictFormats;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FingerprintTest {
    private static final String ETCD = "etcd 3.7.5, local";
    private static final Failure LEASE =
            new Failure("replay", Anomaly.LEASE_EXPIRED_EARLY, "lease-bug", 3, "Lease expired.");
    private static final Failure LOST = new Failure("replay", Anomaly.LOST_WRITE, "", 1, "Lost write.");

    /** Baselines hold hashes of these descriptions. */
    @ParameterizedTest
    @CsvSource({
        "watches-diverged, , replica-agreement",
        "nonlinearizable, , linearizability",
        "nonlinearizable, POWER_LOSS, linearizability (power-loss)",
        "nonlinearizable, LOCAL_READ, linearizability (stale-read)",
        "stale, , linearizability (stale-read)",
        "lost, , durability",
        "wrong-list, , responses-match-state (wrong-list)",
        "missing-event, , watch-events",
        "G1a, , isolation (G1a)",
        "G-single-item-realtime, , isolation (G-single-item-realtime)",
        "torn-write, , replay: torn-write",
        "lost/found, , replay: lost/found",
        "G7-summit, , replay: G7-summit"
    })
    void derivesTheSameIdFromAFailureAndItsStoredCopy(String anomaly, Cause.Rule cause, String expected) {
        Failure failure = new Failure(
                "replay",
                Anomaly.of(anomaly),
                cause,
                "",
                2,
                "Any text.",
                List.of("n2"),
                7L,
                false,
                new ReferenceEvidence.NoReference(),
                null);
        Failure stored = VerdictFormats.read(VerdictFormats.stored(failure));

        assertThat(stored).isEqualTo(failure);
        assertThat(Fingerprint.describe(ETCD, stored)).isEqualTo(expected + " on etcd 3.7, local");
    }

    @Test
    void keepsUnexaminedViolationsApartAfterStoringThem() {
        Failure stored = VerdictFormats.read(VerdictFormats.stored(LOST.notExamined(3)));

        assertThat(stored.unexamined()).isTrue();
        assertThat(Fingerprint.of(ETCD, stored)).isNotEqualTo(Fingerprint.of(ETCD, LOST));
    }

    @Test
    void knownBugIsItsOwnFingerprint() {
        assertThat(Fingerprint.of(ETCD, LEASE)).isEqualTo("lease-bug");
    }

    @Test
    void distinguishesGuaranteesCausesAndEnvironments() {
        assertThat(List.of(
                        Fingerprint.of(ETCD, LOST),
                        Fingerprint.of("etcd 3.7.5, docker", LOST),
                        Fingerprint.of(ETCD, failure("nonlinearizable").withCause(Cause.Rule.POWER_LOSS)),
                        Fingerprint.of(ETCD, failure("crash (a/b)")),
                        Fingerprint.of(ETCD, failure("crash (a/c)")),
                        Fingerprint.of(ETCD, new Failure("replay", Anomaly.STALE_READ, "", 1, ""))))
                .startsWith("ceeb4b8d")
                .doesNotHaveDuplicates();
    }

    @Test
    void givesTheAnomaliesOfOneGuaranteeOneId() {
        assertThat(Fingerprint.group(ETCD, List.of(failure("missed-events"), failure("missing-event"), LOST))
                        .values())
                .containsExactly(List.of(failure("missed-events"), failure("missing-event")), List.of(LOST));
        assertThat(Fingerprint.of(ETCD, failure("revision-reused"))).isEqualTo(Fingerprint.of(ETCD, LOST));
        assertThat(Fingerprint.of(ETCD + ", 5 nodes", LOST)).isEqualTo(Fingerprint.of(ETCD, LOST));
    }

    @Test
    void givesAStaleReadTheSameIdInEveryWorkload() {
        Failure stale = failure("stale-read");
        Failure served = failure("compacted-revision-served");

        assertThat(List.of(
                        new Failure("set-full", Anomaly.STALE_ELEMENT, "", 1, ""),
                        new Failure("linearizable", Anomaly.NONLINEARIZABLE, "", 1, "")
                                .withCause(Cause.Rule.STALE_LEADER)))
                .map(failure -> Fingerprint.of(ETCD, failure))
                .containsOnly(Fingerprint.of(ETCD, stale));
        assertThat(Fingerprint.group(ETCD, List.of(stale, served))).hasSize(1);
        assertThat(Fingerprint.of(ETCD, served)).isNotEqualTo(Fingerprint.of(ETCD, stale));
    }

    @Test
    void keepsDifferentWaysToViolateOneGuaranteeApart() {
        assertThat(List.of(
                        "nonlinearizable",
                        "stale-read",
                        "write-out-of-order",
                        "wrong-response",
                        "wrong-list",
                        "missed-events",
                        "events-out-of-order",
                        "wrong-event"))
                .map(anomaly -> Fingerprint.of(ETCD, failure(anomaly)))
                .doesNotHaveDuplicates();
    }

    @Test
    void countsOnlyWhatFollowsFromDivergedReplicasUnderTheirId() {
        Failure diverged = failure("watches-diverged");
        Failure expired = failure("lease-expired-early");
        Failure crash = new Failure("supervisor", Anomaly.of("crash"), "", 1, "");

        assertThat(Fingerprint.group(ETCD, List.of(LOST, expired, diverged, crash, failure("replicas-diverged")))
                        .values())
                .containsExactly(
                        List.of(diverged, LOST, failure("replicas-diverged")), List.of(expired), List.of(crash));
        assertThat(Fingerprint.group(ETCD, List.of(diverged.causedBy("known"), LOST)))
                .hasSize(2);
    }

    @Test
    void countsAWrongStateOfLeasesUnderADivergenceThatWasObservedLater() {
        Failure survived = failure("key-survived-revocation");
        Failure diverged = failure("watches-diverged");

        assertThat(Fingerprint.group(ETCD, List.of(survived, diverged)).values())
                .containsExactly(List.of(diverged, survived));
        assertThat(Fingerprint.group(ETCD, List.of(survived, LOST))).hasSize(2);
    }

    private static Failure failure(String anomaly) {
        return new Failure("replay", Anomaly.of(anomaly), "", 1, "");
    }

    @Test
    void countsAnomaliesOfLeasesUnderACauseOnlyIfItCameFirst() {
        Failure diverged = failure("watches-diverged");
        Failure expired = failure("lease-expired-early");
        Failure twice = failure("lease-granted-twice");

        assertThat(Fingerprint.group(ETCD, List.of(diverged, expired, twice))).hasSize(1);
        assertThat(Fingerprint.group(ETCD, List.of(expired, twice))).hasSize(1);
        assertThat(Fingerprint.group(ETCD, List.of(twice, expired))).hasSize(2);
        assertThat(Fingerprint.group(ETCD, List.of(LEASE, twice))).hasSize(2);
        assertThat(Fingerprint.group(ETCD, List.of(expired, LOST))).hasSize(2);
    }

    @Test
    void dropsOnlyThePatchVersionOfTheSystem() {
        assertThat(Fingerprint.describe("etcd 3.7.0-rc.1 upgrade-to=3.8.1, local", LOST))
                .isEqualTo("durability on etcd 3.7 upgrade-to=3.8.1, local");
        assertThat(Fingerprint.series("mine, local")).isEqualTo("mine, local");
    }

    @Test
    void namesABinaryOnlyIfItIsAPath() {
        assertThat(Fingerprint.target("etcd", "3.7.5", Optional.of("3.7"), Map.of(), "local"))
                .isEqualTo(ETCD);
        assertThat(Fingerprint.target("mine", "", Optional.of("bin/mine"), Map.of("b", "2", "a", "1"), "ssh"))
                .isEqualTo("mine custom a=1 b=2, ssh");
    }

    @Test
    void singleRunHasTheTargetOfTheCampaignThatItRepeats() {
        RunInfo info = new RunInfo(
                "store",
                "etcd",
                "local",
                List.of(),
                0,
                1,
                Instant.EPOCH,
                null,
                null,
                List.of(),
                Map.of(
                        "binary",
                        "bin/etcd",
                        "set",
                        Map.of("read", "serializable", "timeout", "1000ms", "verify", "on")),
                Map.of("version", "3.7.5"));

        assertThat(Fingerprint.target(info, List.of(Parameter.duration("timeout", "2s", "")), Map.of("verify", "on")))
                .isEqualTo("etcd 3.7.5 custom read=serializable timeout=1s, local");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            timeout   | 1000ms        | 1s            | true
            timeout   | 1001ms        | 1s            | false
            raft.wait | 60s           | 1m            | true
            size      | 010           | 10            | true
            share     | 0.50          | 0.5           | true
            units     | days,hours    | hours,days    | true
            version   | 3.10          | 3.1           | false
            """)
    void settingsCountByTheirValues(String name, String one, String other, boolean equal) {
        List<Parameter<?>> declared = List.of(
                Parameter.duration("timeout", "2s", ""),
                Parameter.text("raft.*", "", ""),
                Parameter.number("size", 1, 1, 99, ""),
                Parameter.number("share", "1", ""),
                Parameter.enumSet("units", TimeUnit.class, ""),
                Parameter.text("version", "", ""));

        assertThat(Settings.canonical(declared, Map.of(name, one))
                        .equals(Settings.canonical(declared, Map.of(name, other))))
                .isEqualTo(equal);
    }
}
