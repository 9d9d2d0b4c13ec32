package io.schism.nightly.internal.triage;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Anomaly;
import io.schism.core.spi.plugin.Plugins;
import io.schism.nightly.internal.baseline.BugCatalog;
import io.schism.nightly.internal.plan.CampaignTarget;
import io.schism.nightly.internal.plan.PinnedBuilds;
import io.schism.nightly.internal.plan.Plans;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.SampleRuns;
import io.schism.results.spi.comparison.ReferenceComparison;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.Status;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReferenceBuildTest {
    private static final String LOCK_STEP = "ratis, lock-step";

    @ParameterizedTest
    @CsvSource({
        "--compose c.yaml, true",
        "--image etcd, true",
        "--image etcd --against none, false",
        "--binary a, false"
    })
    void knownBugsOfItsVersionAreOldInAnImageUnlessEveryFailureCounts(String options, boolean old) {
        PinnedBuilds.Build none = new PinnedBuilds.Build("", "", "");
        PinnedBuilds builds =
                new PinnedBuilds(new PinnedBuilds.Build("etcd 3.7.5", "3.7.5", ""), none, "", false, false, "");
        CampaignTarget target = new CampaignTarget(
                "etcd",
                TestSpec.parse("--system etcd " + options),
                List.of(),
                List.of(),
                1,
                Map.of(),
                "",
                builds,
                "",
                Map.of(),
                Map.of(),
                List.of(),
                List.of());

        List<KnownBug> bugs = new ReferenceBuild(target, BugCatalog.of(Plugins.installed()))
                .knownBugs()
                .entries();

        assertThat(bugs.isEmpty()).isNotEqualTo(old);
        assertThat(bugs)
                .allMatch(bug -> bug.affects("3.7.5"))
                .noneMatch(bug -> bug.id().equals("etcd-serializable-reads"));
    }

    @ParameterizedTest
    @CsvSource({
        "ack-synced, ack-synced,  '',                         true",
        "ack-synced, ack-synced,  ratis-unsynced-first-entry, false",
        "ack-synced, term-synced, '',                         false",
        "lost-write, lost-write,  '',                         false"
    })
    void searchVouchesOnlyForTheSameUnexplainedRule(String inRealTime, String inLockStep, String bug, boolean known) {
        CampaignTarget target =
                Plans.target("ratis, local", TestSpec.EMPTY, List.of(), List.of(), 1, Map.of(), LOCK_STEP);
        Failure failure = new Failure("any", Anomaly.of(inRealTime), "", 1, "");
        Finding old = Finding.passedOver(
                Status.OLD,
                new Failure("", Anomaly.of(inLockStep), bug, 1, "").withComparison(new ReferenceEvidence.Reproduced()),
                List.of(),
                Optional.empty(),
                1,
                "",
                SampleRuns.DIAGNOSIS);
        CampaignRun search = SampleRuns.run(1, "")
                .at(LOCK_STEP, "")
                .withSearch(new ReferenceComparison(
                        new ReferenceComparison.Build("ratis", "", false, ""), 1, 1, 0, 0, List.of(old), List.of()));

        assertThat(new ReferenceBuild(target, BugCatalog.of(Plugins.installed()))
                        .isKnownToHave(new ReferenceBuild.Sought("id", failure), List.of(search)))
                .isEqualTo(known);
    }
}
