package io.schism.results.spi.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Anomaly;
import io.schism.results.spi.comparison.ChangeCoverage;
import io.schism.results.spi.comparison.ChangeReport;
import io.schism.results.spi.comparison.ReferenceComparison;
import io.schism.results.spi.comparison.SideBySide;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.spec.Need;
import io.schism.results.spi.spec.Needs;
import io.schism.results.spi.verdict.Diagnosis;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.ReferenceEvidence.Sampled;
import io.schism.results.spi.verdict.Status;
import io.schism.results.spi.verdict.Trials;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** All values differ, so that a conversion fails if it swaps two components of one type. */
class ComparisonFormatsTest {
    private static final Sampled TRIALS = new Sampled(new Trials(1, 2), new Trials(3, 4), true, 5);

    private static final List<ReferenceEvidence> EVIDENCE = List.of(
            new ReferenceEvidence.NoReference(),
            new ReferenceEvidence.SameBuild(),
            new ReferenceEvidence.OfSettings(
                    ReferenceEvidence.OfSettings.Outcome.NEEDS_OWN,
                    true,
                    List.of(new ReferenceEvidence.OfSettings.Setting("SYNC=no", "store.env")),
                    "ack-synced",
                    new Trials(11, 12),
                    new Trials(0, 13)),
            new ReferenceEvidence.NotKept("/data", "it is on tmpfs", "mount a volume", "compose.yaml"),
            new ReferenceEvidence.KnownInReference(),
            new ReferenceEvidence.OfLibrary(),
            new ReferenceEvidence.Unattributed(),
            new ReferenceEvidence.Reproduced(),
            new ReferenceEvidence.Regression("a regression file"),
            new Sampled(new Trials(6, 7), new Trials(8, 9), false, 10, true, TRIALS));

    @TempDir
    Path run;

    @Test
    void readsBackFindingsWithEveryKindOfEvidence() {
        ReferenceComparison comparison = new ReferenceComparison(
                new ReferenceComparison.Build("etcd", "abc", true, "base/etcd"),
                40,
                30,
                20,
                10,
                EVIDENCE.stream().map(evidence -> finding(Status.OLD, evidence)).toList(),
                List.of(finding(Status.UNDECIDED, TRIALS)));

        RunFile.COMPARISON.write(run, comparison);

        assertThat(RunFile.COMPARISON.read(run)).contains(comparison);
        assertThat(EVIDENCE)
                .<Class<?>>map(Object::getClass)
                .containsExactlyInAnyOrder(ReferenceEvidence.class.getPermittedSubclasses());
    }

    @Test
    void readsBackEveryPartOfAChange() {
        SideBySide builds = new SideBySide(
                "3 voters",
                Map.of("read", "lease"),
                List.of("an error"),
                List.of(new SideBySide.StepRow(1, "read n1", List.of("ok"), List.of("fail"))));
        ChangeReport.Response response = new ChangeReport.Response("id", true, "request", "old", "new", "3 of 3");
        ChangeReport report = new ChangeReport(
                new ChangeCoverage(9, 8, List.of(new ChangeCoverage.SourceLines("raft.go", List.of(7))), "a note"),
                6,
                5,
                4,
                List.of(new ChangeReport.Difference("kind", 11, "difference-1.schedule", 12, 13, builds, response)),
                List.of(new ChangeReport.Fix(
                        "crash", "bug", "It crashed.", "fixed-1.schedule", new Trials(2, 3), new Trials(0, 1))),
                14,
                builds);

        RunFile.CHANGE.write(run, report);

        assertThat(RunFile.CHANGE.read(run)).contains(report);
    }

    private static Finding finding(Status status, ReferenceEvidence evidence) {
        Needs needs = new Needs(List.of(Need.POWER_FAILURE), Map.of("pre-vote", "off"), true);
        return Finding.passedOver(
                status,
                new Failure("", Anomaly.STALE_READ, "bug", 2, "It was stale.").withComparison(evidence),
                List.of(Anomaly.NONLINEARIZABLE),
                Optional.of(Path.of("old-1.schedule")),
                3,
                "known up to 3.7.5",
                new Diagnosis("cause", "title", "advice", Anomaly.LOST_WRITE, needs, true));
    }
}
