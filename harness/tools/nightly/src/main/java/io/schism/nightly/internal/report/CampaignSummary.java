package io.schism.nightly.internal.report;

import static io.schism.results.spi.format.StoredFormat.map;

import io.schism.base.spi.json.Json;
import io.schism.checkers.Anomaly;
import io.schism.nightly.internal.assess.CampaignAssessment;
import io.schism.nightly.internal.assess.CampaignScope;
import io.schism.nightly.internal.assess.CauseView;
import io.schism.nightly.internal.assess.FindingCard;
import io.schism.nightly.internal.assess.Sighting;
import io.schism.nightly.internal.assess.UpgradeAnswer;
import io.schism.nightly.internal.format.SummaryFile;
import io.schism.nightly.internal.format.TargetLine;
import io.schism.nightly.internal.store.CampaignMetrics;
import io.schism.nightly.internal.store.ClientHarm;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.result.Omission;
import io.schism.results.spi.result.ScopeItem;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.store.ComparisonFormats;
import io.schism.results.spi.store.VerdictFormats;
import java.util.Locale;

/** Exports a campaign as {@code summary.json}. Stateless. */
final class CampaignSummary {
    private CampaignSummary() {}

    static String of(CampaignReport campaign) {
        CampaignAssessment assessed = campaign.assessed();
        CampaignScope scope = assessed.scope();
        SummaryFile summary = new SummaryFile(
                campaign.status(),
                scope.names().shorten(campaign.reason()),
                assessed.name(),
                VerdictFormats.stored(assessed.result().assessment()),
                scope.references(),
                CampaignMetrics.episodes(assessed.runs()),
                assessed.survey().firstOn(),
                map(
                        assessed.changes(),
                        it -> new SummaryFile.Change(
                                it.target(),
                                it.episodes(),
                                it.newFailures(),
                                it.conclusive(),
                                ComparisonFormats.stored(it.report()))),
                map(assessed.kinds(), CampaignSummary::stored),
                map(assessed.survey().causes(), CampaignSummary::stored),
                map(assessed.unclassified(), CampaignSummary::stored),
                map(assessed.fixed(), it -> new SummaryFile.Fixed(it.id(), it.failure(), it.lastBad(), it.firstGood())),
                map(
                        assessed.staleEntries(),
                        it -> new SummaryFile.StaleEntry(it.id(), it.status(), it.note(), it.reason())),
                map(
                        assessed.completeness().groups(),
                        it -> new SummaryFile.Inconclusive(
                                it.reason(), it.count(), it.resolved(), it.target(), it.report())),
                scope.omitted(),
                map(scope.leftOut(), it -> new SummaryFile.LeftOut(it.target(), it.faults(), it.reason())),
                scope.lostNodes(),
                map(scope.tested().items(), CampaignSummary::stored),
                map(scope.upgrades(), answer -> stored(answer, assessed.isComplete())),
                map(
                        assessed.knownBugs(),
                        it -> new SummaryFile.Listed(
                                it.id(), it.harm().map(ClientHarm::id).orElse(""))));
        return Json.indented(SummaryFile.FORMAT.write(summary)) + "\n";
    }

    private static SummaryFile.Failure stored(FindingCard kind) {
        return new SummaryFile.Failure(
                kind.id(),
                kind.status(),
                kind.representative().target(),
                kind.failure().checker(),
                kind.failure().kind(),
                kind.bug(),
                kind.occurrences().times(),
                kind.occurrences().violations(),
                kind.reason(),
                kind.report(),
                kind.card().command(),
                kind.comparison(),
                VerdictFormats.stored(kind.card()),
                kind.builds() == null ? null : ComparisonFormats.stored(kind.builds()));
    }

    private static SummaryFile.Cause stored(CauseView cause) {
        Finding finding = cause.finding();
        return new SummaryFile.Cause(
                cause.id(),
                finding.diagnosis().title(),
                finding.explained() ? "docs/reference/bugs.md#" + finding.bug() : "",
                cause.software(),
                finding.diagnosis().advice(),
                cause.harm().id(),
                cause.newHarm(),
                cause.accepted(),
                cause.exposure().name().toLowerCase(Locale.ROOT),
                map(cause.symptoms(), CampaignSummary::stored));
    }

    private static SummaryFile.Symptom stored(CauseView.Symptom symptom) {
        Sighting example = symptom.example();
        return new SummaryFile.Symptom(
                example.anomaly().id(),
                map(symptom.also(), Anomaly::id),
                example.harm().id(),
                ComparisonFormats.stored(example.finding().diagnosis()).needs(),
                symptom.realTime(),
                symptom.rate(),
                example.worst().message(),
                example.worst().comparison().describe(),
                symptom.link(),
                example.command());
    }

    private static SummaryFile.Upgrade stored(UpgradeAnswer answer, boolean complete) {
        return new SummaryFile.Upgrade(
                answer.target(),
                answer.upgrade().from(),
                answer.upgrade().to(),
                answer.upgradeOutcome().name().toLowerCase(Locale.ROOT),
                answer.rollbackOutcome().name().toLowerCase(Locale.ROOT),
                answer.upgrades(),
                answer.rollbacks(),
                answer.longestOutageMs().orElse(null),
                answer.failures(),
                answer.upgrade().rejected().stream()
                        .map(flag -> new TargetLine.RejectedFlag(flag.version(), flag.flag(), flag.replacement()))
                        .toList(),
                answer.gone().stream().map(KnownBug::id).toList(),
                answer.come().stream().map(KnownBug::id).toList(),
                UpgradeAnswer.word(answer.verdict(complete)),
                answer.refusal().orElse(""),
                answer.quiet().outageMs().orElse(null),
                answer.notRehearsed());
    }

    private static SummaryFile.Item stored(ScopeItem item) {
        return new SummaryFile.Item(
                item.kind().id(),
                item.id(),
                item.target(),
                item.needed(),
                item.checked(),
                item.excused(),
                item.isGap() ? item.cause().id() : "",
                item.omission()
                        .filter(why -> item.isGap())
                        .map(Omission::detail)
                        .orElse(""));
    }
}
