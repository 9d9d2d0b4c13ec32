package io.schism.nightly.internal.report;

import io.schism.checkers.Anomaly;
import io.schism.results.spi.comparison.ReferenceComparison.Finding;
import io.schism.results.spi.spec.Needs;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.verdict.Decision;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.Status;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One cause in one run: a failure in real time, or some episodes of a search. Immutable.
 *
 * @param campaign the directory of the campaign that made the run
 * @param status {@link Status#ACCEPTED} also stands for a broken rule of Raft that a release is excused for
 */
record Sighting(Path campaign, CampaignRun run, Finding finding, Status status) {
    /** Harm to the user's own cluster comes first, then the worst harm, then the best evidence of what it needs. */
    static final Comparator<Sighting> URGENCY = Comparator.comparing(Sighting::exposure)
            .thenComparing(Sighting::risk)
            .thenComparing(Sighting::harm)
            .thenComparing(sighting -> !sighting.needs().shrunk())
            .thenComparing(sighting -> !sighting.realTime())
            .thenComparing(Sighting::needs, Needs.ORDINARY_FIRST)
            .thenComparing(sighting -> sighting.run.started());

    /** Whether a failure can hurt the cluster that the user runs. */
    enum Exposure {
        /** It can harm a client, and no other setting is known to be needed for that. */
        OWN_SETTINGS,
        OTHER_SETTINGS,
        NO_HARM
    }

    /** Returns the failures of a run that do not count against the tested build. */
    static Stream<Sighting> passingIn(Path campaign, CampaignRun run, Gate gate) {
        return Stream.of(
                        run.oldFindings().stream().map(found -> new Sighting(campaign, run, found, Status.OLD)),
                        gate.decide(run).stream()
                                .filter(decision ->
                                        decision.passes() && !decision.failure().exceedsLimit())
                                .map(decision -> of(campaign, run, decision)),
                        run.excusedFindings().stream()
                                .map(found -> new Sighting(campaign, run, found, Status.ACCEPTED)))
                .flatMap(sightings -> sightings);
    }

    /** Returns the failures with one id in a run, led by the most harmful. */
    static Sighting of(Path campaign, CampaignRun run, Decision decision) {
        List<Failure> worstFirst = decision.failures().stream()
                .sorted(Comparator.comparing(failure -> ClientHarm.of(run.effectOf(failure))))
                .toList();
        Failure worst = worstFirst.get(0);
        Finding finding = new Finding(
                run.effectOf(worst),
                1,
                worst.message(),
                "",
                0,
                worstFirst.stream().skip(1).map(run::effectOf).toList(),
                worst.bug(),
                "",
                worst.comparison(),
                run.diagnosisOf(worst));
        return new Sighting(campaign, run, finding, decision.status());
    }

    /** Returns this sighting, and one for each of its other anomalies, of which it has no schedule. */
    Stream<Sighting> perAnomaly() {
        Stream<Sighting> others = finding.otherAnomalies().stream()
                .map(other -> new Finding(
                        other,
                        1,
                        "It came with this failure: " + finding.message(),
                        "",
                        0,
                        List.of(),
                        finding.bug(),
                        finding.caveat(),
                        finding.comparison(),
                        finding.diagnosis()))
                .map(other -> new Sighting(campaign, run, other, status));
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

    Anomaly anomaly() {
        return finding.anomaly();
    }

    ClientHarm harm() {
        return ClientHarm.of(anomaly());
    }

    /** Returns its harm, or that which its known bug has done elsewhere if that is worse. */
    ClientHarm risk() {
        return Collections.min(List.of(harm(), ClientHarm.of(finding.diagnosis().leadsTo())));
    }

    Needs needs() {
        return finding.diagnosis().needs();
    }

    boolean explained() {
        return !finding.bug().isEmpty();
    }

    boolean realTime() {
        return !run.inLockStep();
    }

    Exposure exposure() {
        if (risk() == ClientHarm.NONE) {
            return Exposure.NO_HARM;
        }
        return needs().shrunk() && !needs().ownSettings() ? Exposure.OTHER_SETTINGS : Exposure.OWN_SETTINGS;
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
        return systemOf(run);
    }

    static String systemOf(CampaignRun run) {
        return run.request().test().find(TestKey.SYSTEM).orElse(run.target().split("[ ,]", 2)[0]);
    }

    String software() {
        return run.canary() ? system() : run.software();
    }

    /** Returns its schedule, relative to its campaign's directory. */
    Optional<Path> schedule() {
        return Optional.of(finding.reproducer())
                .filter(name -> name.matches("\\w[\\w./-]*"))
                .map(name -> Path.of(run.directory(), name));
    }

    /**
     * Returns whether an earlier sighting has told the user of this harm. An earlier known bug never covers an
     * unexplained failure, which may be another bug with the same anomaly. Nor does harm that needed other settings
     * cover harm with the user's own.
     */
    boolean repeats(Sighting earlier) {
        if (!system().equals(earlier.system())
                || (needs().ownSettings() && earlier.exposure() == Exposure.OTHER_SETTINGS)) {
            return false;
        }
        List<Anomaly> had = earlier.finding.anomalies();
        return earlier.explained()
                ? finding.bug().equals(earlier.finding.bug())
                        && had.stream().anyMatch(other -> ClientHarm.of(other) == harm())
                : had.contains(anomaly());
    }
}
