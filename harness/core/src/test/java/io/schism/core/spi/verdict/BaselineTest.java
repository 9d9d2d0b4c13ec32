package io.schism.core.spi.verdict;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.schism.api.spi.verdict.Judge;
import io.schism.base.spi.secret.Secrets;
import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.results.spi.result.Attribution;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.result.TestTarget;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.verdict.Failure;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BaselineTest {
    private static final LocalDate DAY = LocalDate.of(2027, 1, 31);

    @Test
    void firstEntryWithAnIdWins() {
        KnownBug first = KnownBug.of("a", "first");
        KnownBug other = KnownBug.of("b", "other");

        Baseline baseline = new Baseline(List.of(first))
                .plus(List.of(KnownBug.of("a", "later").with("builtin", true), other));

        assertThat(baseline.entries()).containsExactly(first, other);
        assertThat(baseline.find("b")).contains(other);
        assertThat(baseline.find("c")).isEmpty();
    }

    @Test
    void acceptedDivergenceKeepsOneIdAndLeavesItsConsequencesUnchecked() {
        Failure diverged = new Failure("replica-consistency", Anomaly.REPLICAS_DIVERGED, "", 1, "");
        Failure lost = new Failure("replay", Anomaly.LOST_WRITE, "", 1, "");
        String id = Fingerprint.of("etcd", diverged);
        Baseline baseline = new Baseline(List.of(KnownBug.of(id, "reported")));

        assertThat(Baseline.EMPTY.decide(TestTarget.ofHistory("etcd"), true, List.of(), List.of(lost, diverged), DAY))
                .extracting(Finding::id)
                .containsExactly(id);
        assertThat(baseline.decide(TestTarget.ofHistory("etcd"), true, List.of(), List.of(lost, diverged), DAY))
                .extracting(Finding::id, Finding::passes)
                .containsExactly(tuple(id, true));
        assertThat(verdict(baseline, diverged)).isEqualTo(Verdict.VALID);
        assertThat(verdict(baseline, diverged, lost)).isEqualTo(Verdict.UNKNOWN);
        assertThat(verdict(baseline, lost)).isEqualTo(Verdict.INVALID);
        assertThat(verdict(baseline, diverged, lost, new Failure("supervisor", Anomaly.of("crash"), "", 1, "")))
                .isEqualTo(Verdict.INVALID);
    }

    @Test
    void acceptsTheIdOfATargetThatWasNamedWithItsPassword() {
        Failure lost = new Failure("replay", Anomaly.LOST_WRITE, "", 1, "");
        Map<String, String> settings = Secrets.seal(Map.of("password", "Bq4-first", "url", "db://me:Bq4-second@host"));
        String target = Fingerprint.target("store", "1.0", Optional.empty(), settings, "local");
        String former = Fingerprint.of("store 1.0 password=Bq4-first url=db://me:Bq4-second@host, local", lost);
        Baseline baseline = new Baseline(List.of(KnownBug.of(former, "reported")));

        assertThat(baseline.decide(TestTarget.ofHistory(target), true, List.of(), List.of(lost), DAY))
                .extracting(Finding::id, Finding::passes)
                .containsExactly(
                        tuple(Fingerprint.of("store 1.0 password=*** url=db://me:***@host, local", lost), true));
        assertThat(baseline.decide(
                        TestTarget.ofHistory("store 1.0 password=***, local"), true, List.of(), List.of(lost), DAY))
                .noneMatch(Finding::passes);
    }

    private static Verdict verdict(Baseline baseline, Failure... failures) {
        return Judge.run(
                        Observed.of(CheckResult.of("replay", Verdict.INVALID, "scripted", Map.of())),
                        Attribution.of(List.of(failures)),
                        baseline.decide(TestTarget.ofHistory("etcd"), true, List.of(), List.of(failures), DAY))
                .verdict();
    }

    @Test
    void entryWithoutBoundsAlwaysApplies() {
        assertThat(Baseline.exceededBound(KnownBug.of("a", "r"), LocalDate.MAX, List.of(), Long.MAX_VALUE))
                .isEmpty();
    }

    @Test
    void entryExpiresAfterItsLastDay() {
        KnownBug entry = KnownBug.of("a", "r").with("until", "2027-01-31");

        assertThat(Baseline.exceededBound(entry, DAY, List.of(), 1)).isEmpty();
        assertThat(Baseline.exceededBound(entry, DAY.plusDays(1), List.of(), 1)).contains("until 2027-01-31");
    }

    @Test
    void entryNeedsOneOfItsFaults() {
        KnownBug entry = KnownBug.of("a", "r").with("faults", "power,kill@all");

        assertThat(Baseline.exceededBound(entry, DAY, List.of("pause@one", "power@one"), 1))
                .isEmpty();
        assertThat(Baseline.exceededBound(entry, DAY, List.of("kill@all"), 1)).isEmpty();
        assertThat(Baseline.exceededBound(entry, DAY, List.of("kill@one"), 1))
                .contains("in runs with power or kill@all");
        assertThat(Baseline.exceededBound(entry, DAY, List.of(), 1)).isPresent();
    }

    @Test
    void entryAcceptsUpToItsMaximum() {
        KnownBug entry = KnownBug.of("a", "r").with("max-violations", 3);

        assertThat(Baseline.exceededBound(entry, DAY, List.of(), 3)).isEmpty();
        assertThat(Baseline.exceededBound(entry, DAY, List.of(), 4)).contains("up to 3 violations per run");
    }
}
