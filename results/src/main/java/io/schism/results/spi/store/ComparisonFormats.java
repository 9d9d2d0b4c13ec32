package io.schism.results.spi.store;

import static io.schism.results.spi.format.StoredFormat.map;

import io.schism.checkers.Anomaly;
import io.schism.results.spi.comparison.ChangeCoverage;
import io.schism.results.spi.comparison.ChangeReport;
import io.schism.results.spi.comparison.ReferenceComparison;
import io.schism.results.spi.comparison.SideBySide;
import io.schism.results.spi.format.StoredChange;
import io.schism.results.spi.format.StoredComparison;
import io.schism.results.spi.format.StoredFailure;
import io.schism.results.spi.format.StoredFormat;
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
import java.util.Optional;

/** Converts what is known about a reference build to its stored records, and back. */
public final class ComparisonFormats {
    /** The format of {@value ReferenceComparison#FILE}. */
    public static final StoredFormat<ReferenceComparison> COMPARISON =
            StoredComparison.FORMAT.as(ComparisonFormats::read, ComparisonFormats::stored);

    /** The format of {@value ChangeReport#FILE}. */
    public static final StoredFormat<ChangeReport> CHANGE =
            StoredChange.FORMAT.as(ComparisonFormats::read, ComparisonFormats::stored);

    private ComparisonFormats() {}

    public static StoredComparison stored(ReferenceComparison comparison) {
        ReferenceComparison.Build build = comparison.reference();
        return new StoredComparison(
                new StoredComparison.Build(build.software(), build.sha256(), build.unchanged(), build.program()),
                comparison.episodes(),
                comparison.oldEpisodes(),
                comparison.slipped(),
                comparison.undecidedEpisodes(),
                map(comparison.old(), ComparisonFormats::stored),
                map(comparison.undecided(), ComparisonFormats::stored));
    }

    public static ReferenceComparison read(StoredComparison stored) {
        StoredComparison.Build build = stored.reference();
        return new ReferenceComparison(
                new ReferenceComparison.Build(build.software(), build.sha256(), build.unchanged(), build.program()),
                stored.episodes(),
                stored.oldEpisodes(),
                stored.slipped(),
                stored.undecidedEpisodes(),
                map(stored.old(), old -> read(old, Status.OLD)),
                map(stored.undecided(), undecided -> read(undecided, Status.UNDECIDED)));
    }

    /** Returns the record of a finding that a run has {@linkplain Finding#passedOver passed over}. */
    public static StoredComparison.Finding stored(Finding finding) {
        return new StoredComparison.Finding(
                finding.anomaly().id(),
                finding.episodes(),
                finding.lead().message(),
                finding.reproducerName(),
                finding.steps(),
                finding.anomalies().stream().skip(1).map(Anomaly::id).toList(),
                finding.bug(),
                finding.caveat(),
                stored(finding.lead().comparison()),
                stored(finding.diagnosis()));
    }

    /** Returns the finding of a record, given the status that its list stands for. */
    public static Finding read(StoredComparison.Finding stored, Status status) {
        return Finding.passedOver(
                status,
                new Failure("", Anomaly.of(stored.anomaly()), stored.bug(), stored.episodes(), stored.message())
                        .withComparison(read(stored.comparison())),
                map(stored.otherAnomalies(), Anomaly::of),
                Optional.of(stored.reproducer()).filter(name -> !name.isEmpty()).map(Path::of),
                stored.steps(),
                stored.caveat(),
                read(stored.diagnosis()));
    }

    public static StoredComparison.Cause stored(Diagnosis diagnosis) {
        Needs needs = diagnosis.needs();
        return new StoredComparison.Cause(
                diagnosis.cause(),
                diagnosis.title(),
                diagnosis.advice(),
                diagnosis.leadsTo().id(),
                new StoredComparison.Needs(map(needs.faults(), Need::id), needs.settings(), needs.shrunk()),
                diagnosis.documented() ? true : null);
    }

    public static Diagnosis read(StoredComparison.Cause stored) {
        StoredComparison.Needs needs = stored.needs();
        return new Diagnosis(
                stored.cause(),
                stored.title(),
                stored.advice(),
                Anomaly.of(stored.leadsTo()),
                new Needs(
                        map(needs.faults(), id -> StoredFormat.constant(Need.class, id)),
                        needs.settings(),
                        needs.shrunk()),
                Boolean.TRUE.equals(stored.documented()));
    }

    public static StoredFailure.Basis stored(ReferenceEvidence evidence) {
        return switch (evidence) {
            case ReferenceEvidence.NoReference _ -> new StoredFailure.Plain("no-reference");
            case ReferenceEvidence.SameBuild _ -> new StoredFailure.Plain("same-build");
            case ReferenceEvidence.KnownInReference _ -> new StoredFailure.Plain("known-in-reference");
            case ReferenceEvidence.OfLibrary _ -> new StoredFailure.Plain("of-library");
            case ReferenceEvidence.Unattributed _ -> new StoredFailure.Plain("unattributed");
            case ReferenceEvidence.Reproduced _ -> new StoredFailure.Plain("reproduced");
            case ReferenceEvidence.Regression(String reason) -> new StoredFailure.Regression("regression", reason);
            case Sampled trials -> storedTrials(trials);
            case ReferenceEvidence.OfSettings trials ->
                new StoredFailure.OfSettings(
                        "settings",
                        trials.outcome().id(),
                        trials.counts(),
                        map(trials.settings(), it -> new StoredFailure.Setting(it.spelling(), it.file())),
                        trials.symptom(),
                        stored(trials.with()),
                        stored(trials.without()));
            case ReferenceEvidence.NotKept(String directory, String reason, String hint, String file) ->
                new StoredFailure.NotKept("not-kept", directory, reason, hint, file);
        };
    }

    public static ReferenceEvidence read(StoredFailure.Basis stored) {
        return switch (stored) {
            case StoredFailure.Plain(String basis) ->
                switch (basis) {
                    case "no-reference" -> new ReferenceEvidence.NoReference();
                    case "same-build" -> new ReferenceEvidence.SameBuild();
                    case "known-in-reference" -> new ReferenceEvidence.KnownInReference();
                    case "of-library" -> new ReferenceEvidence.OfLibrary();
                    case "unattributed" -> new ReferenceEvidence.Unattributed();
                    case "reproduced" -> new ReferenceEvidence.Reproduced();
                    default -> throw new IllegalArgumentException("no basis is called " + basis);
                };
            case StoredFailure.Regression regression -> new ReferenceEvidence.Regression(regression.reason());
            case StoredFailure.Sampled trials -> readTrials(trials);
            case StoredFailure.OfSettings trials ->
                new ReferenceEvidence.OfSettings(
                        StoredFormat.constant(ReferenceEvidence.OfSettings.Outcome.class, trials.outcome()),
                        trials.counts(),
                        map(
                                trials.settings(),
                                it -> new ReferenceEvidence.OfSettings.Setting(it.spelling(), it.file())),
                        trials.symptom(),
                        read(trials.with()),
                        read(trials.without()));
            case StoredFailure.NotKept it ->
                new ReferenceEvidence.NotKept(it.directory(), it.reason(), it.hint(), it.file());
        };
    }

    public static StoredFailure.Sampled storedTrials(Sampled trials) {
        return new StoredFailure.Sampled(
                "sampled",
                stored(trials.build()),
                stored(trials.reference()),
                trials.seenOnReference(),
                trials.ordinal(),
                trials.parksDiffered() ? true : null,
                trials.decidedBy() == null ? null : storedTrials(trials.decidedBy()));
    }

    public static Sampled readTrials(StoredFailure.Sampled stored) {
        return new Sampled(
                read(stored.build()),
                read(stored.reference()),
                stored.seenOnReference(),
                stored.ordinal(),
                Boolean.TRUE.equals(stored.parksDiffered()),
                stored.decidedBy() == null ? null : readTrials(stored.decidedBy()));
    }

    public static StoredFailure.Rate stored(Trials trials) {
        return new StoredFailure.Rate(trials.failed(), trials.played());
    }

    public static Trials read(StoredFailure.Rate stored) {
        return new Trials(stored.failed(), stored.played());
    }

    public static StoredChange stored(ChangeReport report) {
        ChangeCoverage coverage = report.change();
        return new StoredChange(
                new StoredChange.Coverage(
                        coverage.lines(),
                        coverage.reached(),
                        map(coverage.missed(), missed -> new StoredChange.Missed(missed.file(), missed.lines())),
                        coverage.note()),
                report.comparedEpisodes(),
                report.cutShort(),
                report.unconfirmedDifferences(),
                map(report.differences(), ComparisonFormats::stored),
                map(
                        report.fixed(),
                        fix -> new StoredChange.Fix(
                                fix.anomaly(),
                                fix.bug(),
                                fix.message(),
                                fix.reproducer(),
                                stored(fix.reference()),
                                stored(fix.build()))),
                report.unplayedSchedules(),
                report.failure() == null ? null : stored(report.failure()));
    }

    private static ChangeReport read(StoredChange stored) {
        StoredChange.Coverage coverage = stored.change();
        return new ChangeReport(
                new ChangeCoverage(
                        coverage.lines(),
                        coverage.reached(),
                        map(coverage.missed(), missed -> new ChangeCoverage.SourceLines(missed.file(), missed.lines())),
                        coverage.note()),
                stored.comparedEpisodes(),
                stored.cutShort(),
                stored.unconfirmedDifferences(),
                map(stored.differences(), ComparisonFormats::read),
                map(
                        stored.fixed(),
                        fix -> new ChangeReport.Fix(
                                fix.anomaly(),
                                fix.bug(),
                                fix.message(),
                                fix.reproducer(),
                                read(fix.reference()),
                                read(fix.build()))),
                stored.unplayedSchedules(),
                stored.failure() == null ? null : read(stored.failure()));
    }

    private static StoredChange.Difference stored(ChangeReport.Difference difference) {
        ChangeReport.Response of = difference.response();
        return new StoredChange.Difference(
                difference.kind(),
                difference.episodes(),
                difference.reproducer(),
                difference.steps(),
                difference.continuations(),
                stored(difference.builds()),
                of == null
                        ? null
                        : new StoredChange.Response(
                                of.id(), of.accepted(), of.request(), of.reference(), of.build(), of.trials()));
    }

    private static ChangeReport.Difference read(StoredChange.Difference stored) {
        StoredChange.Response of = stored.response();
        return new ChangeReport.Difference(
                stored.kind(),
                stored.episodes(),
                stored.reproducer(),
                stored.steps(),
                stored.continuations(),
                read(stored.builds()),
                of == null
                        ? null
                        : new ChangeReport.Response(
                                of.id(), of.accepted(), of.request(), of.reference(), of.build(), of.trials()));
    }

    public static StoredChange.Reactions stored(SideBySide builds) {
        return new StoredChange.Reactions(
                builds.cluster(),
                builds.settings(),
                builds.injected(),
                map(
                        builds.rows(),
                        row -> new StoredChange.Row(row.number(), row.step(), row.build(), row.reference())));
    }

    private static SideBySide read(StoredChange.Reactions stored) {
        return new SideBySide(
                stored.cluster(),
                stored.settings(),
                stored.injected(),
                map(
                        stored.rows(),
                        row -> new SideBySide.StepRow(row.number(), row.step(), row.build(), row.reference())));
    }
}
