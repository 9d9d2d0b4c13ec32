package io.schism.nightly.internal.assess;

import io.schism.checkers.Anomaly;
import io.schism.checkers.spi.check.Harm;
import io.schism.core.spi.verdict.Fingerprint;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.ClientHarm;
import io.schism.nightly.internal.store.Diagnoses;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.spec.Needs;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.Status;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A {@link Finding} with the run that had it. Immutable.
 *
 * @param campaign the directory of the campaign that made the run, to which the finding's reproducer is relative
 */
public record Sighting(Path campaign, CampaignRun run, Finding finding) {
    /** Chooses the example of a cause: the worst harm to the user's own cluster, with the best evidence of its needs. */
    static final Comparator<Sighting> BEST_EXAMPLE = Comparator.comparing(Sighting::exposure)
            .thenComparing(Sighting::risk)
            .thenComparing(Sighting::harm)
            .thenComparing(sighting -> !sighting.needs().shrunk())
            .thenComparing(sighting -> !sighting.realTime())
            .thenComparing(Sighting::needs, Needs.ORDINARY_FIRST)
            .thenComparing(sighting -> sighting.run.started());

    /** Whether a failure can hurt the cluster that the user runs. */
    public enum Exposure {
        /** It can harm a client, and no other setting is known to be needed for that. */
        OWN_SETTINGS,
        OTHER_SETTINGS,
        NO_HARM
    }

    /**
     * What a finding has reported.
     *
     * @param otherSettings whether the harm needed other settings than the user's
     * @param bug empty if it is unexplained
     */
    record Precedent(String system, boolean otherSettings, String bug, List<Anomaly> anomalies) {}

    /** Completes the finding of those failures of a run that share an id with what the run has diagnosed. */
    static Sighting decided(Path campaign, CampaignRun run, Finding decision) {
        List<Failure> worstFirst = decision.failures().stream()
                .sorted(Comparator.comparing(failure -> ClientHarm.of(Diagnoses.effectOf(run, failure))))
                .toList();
        List<Anomaly> effects = worstFirst.stream()
                .map(failure -> Diagnoses.effectOf(run, failure))
                .toList();
        Harm harm = ClientHarm.rankOf(effects.get(0));
        Finding diagnosed = decision.restated(
                decision.status(), harm, decision.failures(), effects, 1, Diagnoses.of(run, worstFirst.get(0)));
        return new Sighting(
                campaign, run, diagnosed.at(decision.id(), run.tested(), RunLinks.schedule(run, decision.lead())));
    }

    /** Completes a finding that a run has {@linkplain Finding#passedOver passed over} with its id and its target. */
    static Sighting passedOver(Path campaign, CampaignRun run, Finding listed) {
        Failure lead = listed.lead();
        Failure failure = new Failure(run.workload(), lead.anomaly(), lead.bug(), lead.count(), lead.message())
                .withComparison(lead.comparison());
        Finding named =
                listed.at(Fingerprint.of(run.target(), failure), run.tested(), RunLinks.listedSchedule(run, listed));
        return new Sighting(
                campaign, run, named.restated(listed.status(), ClientHarm.rankOf(listed.anomaly()), failure));
    }

    /**
     * Returns all findings of a run: the old ones of a search, one for each decision, and then the others. A broken
     * rule of Raft that a release is excused for counts as accepted.
     */
    static Stream<Sighting> in(Path campaign, CampaignRun run, Gate gate) {
        return Stream.of(
                        run.oldFindings().stream().map(listed -> passedOver(campaign, run, listed)),
                        gate.decide(run).stream().map(decision -> decided(campaign, run, decision)),
                        run.excusedFindings().stream().map(listed -> passedOver(campaign, run, listed)),
                        run.undecidedFindings().stream().map(listed -> passedOver(campaign, run, listed)))
                .flatMap(sightings -> sightings);
    }

    /** Returns whether this is a violation that does not count against the tested build. */
    boolean passes() {
        return status().passes() && !finding.lead().exceedsLimit();
    }

    Status status() {
        return finding.status();
    }

    /** Returns the failure that has its {@link #anomaly}. */
    public Failure worst() {
        return finding.failures().stream()
                .filter(failure -> Diagnoses.effectOf(run, failure).equals(anomaly()))
                .findFirst()
                .orElse(finding.lead());
    }

    /** Returns this sighting, and one for each of its other anomalies, of which it has no schedule. */
    Stream<Sighting> perAnomaly() {
        List<Failure> cause = List.of(worst().withMessage("It came with this failure: " + worst().message()));
        Stream<Sighting> others = finding.anomalies().stream()
                .skip(1)
                .map(other -> finding.restated(
                        status(), ClientHarm.rankOf(other), cause, List.of(other), 1, finding.diagnosis()))
                .map(other -> new Sighting(campaign, run, other.withReproducer(Optional.empty())));
        return Stream.concat(Stream.of(this), others);
    }

    /** Returns what it has in common with the sightings that would tell the user nothing more. */
    List<Object> gist() {
        return List.of(
                run.target(),
                finding.diagnosis().cause(),
                finding.anomalies(),
                needs().shrunk() ? needs() : needs().settings().keySet());
    }

    /**
     * Returns whether later campaigns on its build show it. An unshrunk failure that nothing explains would linger
     * after one of them has found its cause.
     */
    boolean lasts() {
        return explained() || needs().shrunk() || realTime();
    }

    /** Returns the command that replays it. */
    public String command() {
        return RunLinks.command(campaign, run, finding.reproducer());
    }

    Precedent precedent() {
        return new Precedent(system(), exposure() == Exposure.OTHER_SETTINGS, finding.bug(), finding.anomalies());
    }

    public Anomaly anomaly() {
        return finding.anomaly();
    }

    public ClientHarm harm() {
        return ClientHarm.of(anomaly());
    }

    /** Returns its harm, or that which its known bug has done elsewhere if that is worse. */
    public ClientHarm risk() {
        return Collections.min(List.of(harm(), ClientHarm.of(finding.diagnosis().leadsTo())));
    }

    public Needs needs() {
        return finding.diagnosis().needs();
    }

    boolean explained() {
        return finding.explained();
    }

    public boolean realTime() {
        return !finding.target().inLockStep();
    }

    Exposure exposure() {
        if (risk() == ClientHarm.NONE) {
            return Exposure.NO_HARM;
        }
        return needsVariedSetting(finding.lead()) || (needs().shrunk() && !needs().ownSettings())
                ? Exposure.OTHER_SETTINGS
                : Exposure.OWN_SETTINGS;
    }

    /** Returns whether trials have shown that a failure needs a setting which only Schism has added. */
    static boolean needsVariedSetting(Failure failure) {
        return failure.comparison() instanceof ReferenceEvidence.OfSettings trials
                && trials.outcome() == ReferenceEvidence.OfSettings.Outcome.NEEDS_VARIED;
    }

    /** Returns whether the same software has had the cause of both. */
    boolean sharesCauseWith(Sighting other) {
        return software().equals(other.software())
                && Finding.group(List.of(this, other), Sighting::finding).size() == 1;
    }

    /** Returns whether this was not shrunk, and has the harm and the settings of another that was. */
    boolean addsNothingTo(Sighting other) {
        return !needs().shrunk()
                && other.needs().shrunk()
                && harm() == other.harm()
                && needs().settings()
                        .entrySet()
                        .containsAll(other.needs().settings().entrySet());
    }

    String system() {
        return finding.target().system();
    }

    String software() {
        return finding.target().software();
    }

    /**
     * Returns whether an earlier sighting has told the user of this harm. An earlier known bug never covers an
     * unexplained failure, which may be another bug with the same anomaly. Nor does harm that needed other settings
     * cover harm with the user's own.
     */
    boolean repeats(Precedent earlier) {
        if (!system().equals(earlier.system) || (needs().ownSettings() && earlier.otherSettings)) {
            return false;
        }
        return earlier.bug.isEmpty()
                ? earlier.anomalies.contains(anomaly())
                : finding.bug().equals(earlier.bug)
                        && earlier.anomalies.stream().anyMatch(other -> ClientHarm.of(other) == harm());
    }
}
