package io.schism.nightly.internal.assess;

import static io.schism.nightly.internal.store.SampleRuns.ETCD;
import static io.schism.nightly.internal.store.SampleRuns.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Anomaly;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.SampleRuns;
import io.schism.results.spi.result.Problem;
import io.schism.results.spi.result.Problem.Kind;
import io.schism.results.spi.verdict.Failure;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CompletenessTest {

    @Test
    void isValidWithAConclusiveRun() {
        Completeness completeness = of(0, run(1, ""));

        assertThat(completeness.problems()).isEmpty();
        assertThat(completeness.describe()).isEqualTo("0 of 1 run inconclusive (0 % tolerated)");
    }

    @Test
    void isUnknownWhenWorkIsMissing() {
        assertThat(of(100).problems()).containsExactly(new Problem(Kind.SHORTFALL, "nothing was tested"));
        assertThat(new Completeness(Path.of(""), List.of(run(1, "")), false, Optional.of("stopped"), 100).problems())
                .containsExactly(new Problem(Kind.SHORTFALL, "stopped"));
    }

    @Test
    void toleratesExactlyTheStatedShare() {
        CampaignRun[] runs = {run(1, ""), run(2, "no memory")};

        assertThat(of(50, runs).problems()).isEmpty();
        assertThat(of(49, runs).problems())
                .containsExactly(new Problem(Kind.INCONCLUSIVE_RUNS, "1 of 2 runs inconclusive (49 % tolerated)"));
    }

    @Test
    void toleratesAStallBesideOtherRunsOnlyAfterAConclusiveRetry() {
        CampaignRun stalled = run(2, "", new Failure("replay", Anomaly.of("progress-stuck"), "", 1, "Stalled."))
                .withStarved(failure -> true);

        assertThat(of(100, run(1, ""), stalled).problems())
                .extracting(Problem::kind)
                .containsExactly(Kind.STARVED);
        assertThat(of(100, run(1, ""), stalled, run(2, "")).problems()).isEmpty();
    }

    @Test
    void namesTargetsWithoutAConclusiveRun() {
        assertThat(of(100, run(1, ""), run(2, "no engine").at("docker", "")).problems())
                .containsExactly(new Problem(
                        Kind.INCONCLUSIVE_RUNS,
                        "1 of 2 runs inconclusive (100 % tolerated); no conclusive run on docker"));
    }

    @Test
    void groupsAttemptsByReasonAndCountsThoseThatARetryResolved() {
        CampaignRun first = SampleRuns.obstructed(2, "n1 is down", "recovery");
        CampaignRun retry = SampleRuns.obstructed(2, "n2 and n3 are down", "recovery");
        Completeness completeness = of(50, run(1, "no memory"), run(1, ""), first, retry);

        assertThat(completeness.unknown()).containsExactly(retry);
        assertThat(completeness.describe()).startsWith("1 of 2 runs inconclusive after 2 retries");
        assertThat(completeness.groups())
                .containsExactly(
                        new Completeness.Group("n1 is down", 2, 0, "store on " + ETCD, "runs/2/report.html"),
                        new Completeness.Group("no memory", 1, 1, "store on " + ETCD, "runs/1/report.html"));
        assertThat(completeness.groups().get(1).describe()).isEqualTo("1 attempt, 1 conclusive on retry: no memory");
    }

    private static Completeness of(double maxUnknown, CampaignRun... runs) {
        return new Completeness(Path.of(""), List.of(runs), false, Optional.empty(), maxUnknown);
    }
}
