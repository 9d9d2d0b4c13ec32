package io.schism.explore.internal.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.core.spi.verdict.Fingerprint;
import io.schism.explore.internal.compare.ResponseFindings.Finding;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.results.spi.verdict.ReferenceEvidence.Sampled;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResponseFindingsTest {
    private static final String REJECTED_READ = "read returns an error instead of OK";

    private static ResponseFindings findingsOf(ToyBuilds builds) {
        return new ResponseFindings(builds.tested, builds.reference, new AtomicInteger()::incrementAndGet);
    }

    private static List<Finding> add(ResponseFindings findings, ToyBuilds builds, String steps) throws IOException {
        Episode episode = builds.play(steps);
        return findings.add(episode, EpisodeComparison.of(episode, builds.reference), () -> true);
    }

    private static List<Finding> confirmed(String flaw, String referenceFlaw, String steps) throws IOException {
        try (ToyBuilds builds = new ToyBuilds("toy-store", flaw, referenceFlaw)) {
            ResponseFindings findings = findingsOf(builds);
            for (Finding finding : add(findings, builds, steps)) {
                findings.decide(finding, () -> true, () -> true);
            }
            assertThat(findings.findings(Finding::undecided)).isEmpty();
            return findings.findings(Finding::confirmed);
        }
    }

    @Test
    void shrinksAndConfirmsAResponseThatTheControlLacks() throws IOException {
        String steps = "tick write tick crash write tick read write";
        assertThat(confirmed("picky", "picky", steps)).isEmpty();

        Finding finding = confirmed("picky", "none", steps).get(0);

        assertThat(finding.example().episode().steps())
                .map(String::valueOf)
                .containsExactly("write n1", "write n1", "read n1");
        assertThat(finding.failure().message())
                .contains(
                        REJECTED_READ, "the reference returned OK {\"list\":[1, 2]}, but this build returned an error");
        assertThat(Fingerprint.of("toy 1.0, lock-step", finding.failure()))
                .isEqualTo(Fingerprint.of("toy 2.0 custom, lock-step", finding.failure()))
                .isEqualTo("626db54b");
    }

    @Test
    void goesOnPastAHarmlessDifference() throws IOException {
        assertThat(confirmed("miscount_rigid", "none", "write write tick read-local"))
                .map(Finding::kind)
                .containsExactly("local read returns an error instead of OK");
    }

    @ParameterizedTest
    @CsvSource({
        "miscount, none",
        "assert_log, none",
        "sluggish, none",
        "sluggish_verbose, sluggish",
        "hesitant, none",
        "none, stale"
    })
    void ignoresTimingStateInjectedErrorsAndFixes(String flaw, String referenceFlaw) throws IOException {
        assertThat(confirmed(flaw, referenceFlaw, "write write tick write read settle"))
                .isEmpty();
    }

    @Test
    void oneOutcomeHidesNoLaterOne() throws IOException {
        assertThat(confirmed("picky_rigid", "none", "write write read read-local"))
                .map(Finding::kind)
                .containsExactly(REJECTED_READ, "local read returns an error instead of OK");
    }

    @Test
    void anEvenRaceIsNeverConfirmed() throws IOException {
        try (ToyBuilds builds = new ToyBuilds("toy-store", "racy_one", "racy_other")) {
            ResponseFindings findings = findingsOf(builds);
            int decided = 0;
            for (int i = 0; i < 200 && decided < 2; i++) {
                for (Finding finding : add(findings, builds, "write write read")) {
                    findings.decide(finding, () -> false, () -> true);
                    decided++;
                }
            }

            assertThat(decided).isEqualTo(2);
            assertThat(findings.findings(found -> found.confirmed() || found.undecided()))
                    .isEmpty();
        }
    }

    @Test
    void aKindThatRecursAfterARaceStartsWithoutThatEvidence() throws IOException {
        try (ToyBuilds builds = new ToyBuilds("toy-store", "racy_three", "racy_four")) {
            ResponseFindings findings = findingsOf(builds);
            Set<String> dismissed = new HashSet<>();
            Finding again = null;
            for (int i = 0; i < 400 && again == null; i++) {
                for (Finding finding : add(findings, builds, "write write read")) {
                    if (dismissed.add(finding.kind())) {
                        findings.decide(finding, () -> false, () -> true);
                    } else {
                        again = finding;
                    }
                }
            }

            assertThat(again)
                    .extracting(finding -> finding.failure().comparison())
                    .isEqualTo(Sampled.PENDING);
        }
    }

    @Test
    void aShorterScheduleReplacesAConfirmedOneOnlyAfterItsOwnTrials() throws IOException {
        try (ToyBuilds builds = new ToyBuilds("toy-store", "picky", "none")) {
            ResponseFindings findings = findingsOf(builds);
            Finding finding =
                    add(findings, builds, "tick write tick write read").get(0);
            findings.decide(finding, () -> false, () -> true);

            findings.shorten(finding, () -> true, () -> false);
            assertThat(finding.confirmed()).isTrue();
            assertThat(finding.example().episode().steps()).hasSize(5);

            findings.shorten(finding, () -> true, () -> true);
            assertThat(finding.confirmed()).isTrue();
            assertThat(finding.example().episode().steps()).hasSize(3);
        }
    }

    @Test
    void staysUndecidedWithoutTimeForTrials() throws IOException {
        try (ToyBuilds builds = new ToyBuilds("toy-store", "picky", "none")) {
            ResponseFindings findings = findingsOf(builds);
            Finding finding = add(findings, builds, "write write read").get(0);

            findings.decide(finding, () -> false, () -> false);

            assertThat(finding.undecided()).isTrue();
        }
    }
}
