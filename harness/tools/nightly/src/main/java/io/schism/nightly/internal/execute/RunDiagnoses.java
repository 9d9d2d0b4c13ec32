package io.schism.nightly.internal.execute;

import io.schism.api.spi.bugs.KnownBugs;
import io.schism.api.system.DatabaseProvider;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.history.Effect;
import io.schism.checkers.spi.check.Harm;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.core.spi.verdict.UserSettings;
import io.schism.nightly.internal.store.Diagnoses;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.spec.Need;
import io.schism.results.spi.spec.Needs;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.verdict.Diagnosis;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.Status;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Says what the failures of a run were seen with, before any shrinking: the faults just before each, and the settings
 * that the campaign or the run has added to the user's. Immutable.
 */
final class RunDiagnoses {
    private final RunInfo info;
    private final List<FaultPeriod> faults;
    private final List<KnownBug> bugs;
    private final UserSettings user;

    /**
     * Prepares to diagnose a run.
     *
     * @param target the options that the user has given
     */
    RunDiagnoses(DatabaseProvider system, TestSpec target, RunInfo info, List<FaultPeriod> faults) {
        this.info = info;
        this.faults = faults.stream()
                .filter(fault -> fault.verified() && !fault.stallsHarness())
                .toList();
        bugs = KnownBugs.listedBy(system);
        user = new UserSettings(system, List.of(), target.get(TestKey.SET).keySet(), true);
    }

    /**
     * Returns the diagnoses of failures, by {@link Diagnoses#keyOf their keys}.
     *
     * @param failures with their evidence
     * @param ofSchedule what the reproducer has, if the run is a search
     */
    Map<String, Diagnosis> of(List<Failure> failures, Optional<Needs> ofSchedule) {
        return failures.stream()
                .collect(Collectors.toMap(
                        Diagnoses::keyOf,
                        failure -> diagnose(effectOf(failure), failure.bug(), failure.time(), ofSchedule),
                        (first, later) -> first));
    }

    /** A history that is not linearizable has one anomaly, and only its evidence tells what a client saw. */
    private static Anomaly effectOf(Failure failure) {
        Optional<String> label = Optional.ofNullable(failure.evidence())
                .filter(_ -> failure.anomaly().equals(Anomaly.NONLINEARIZABLE))
                .map(Evidence::label);
        return Stream.of(Anomaly.LOST_WRITE, Anomaly.STALE_READ)
                .filter(effect -> label.equals(Optional.of(effect.label())))
                .findFirst()
                .orElse(failure.anomaly());
    }

    /** Returns the broken rules of Raft that known bugs of a release explain, and that the verdict has left out. */
    List<Finding> excused(CheckResult result) {
        return result.find(ProtocolReport.NAME).stream()
                .flatMap(protocol -> protocol.details(ProtocolReport.class).stream()
                        .flatMap(report -> report.findings().stream())
                        .filter(found -> !found.fails(ProtocolReport.modeOf(protocol))))
                .flatMap(found -> found.knownBug().flatMap(this::find).filter(bug -> !bug.documented()).stream()
                        .map(bug -> excused(found, bug)))
                .toList();
    }

    private Finding excused(ProtocolReport.Finding found, KnownBug bug) {
        Anomaly rule = Anomaly.of(found.rule());
        return Finding.passedOver(
                Status.ACCEPTED,
                new Failure(
                                "",
                                rule,
                                bug.id(),
                                1,
                                found.describe(info.timeFormat()) + " The run had "
                                        + Formats.count(found.count(), "such violation") + ".")
                        .withComparison(new ReferenceEvidence.KnownInReference()),
                List.of(),
                Optional.empty(),
                0,
                bug.caveat(info.softwareVersion()).orElse(""),
                diagnose(rule, bug.id(), OptionalLong.of(found.time()), Optional.empty()));
    }

    private Optional<KnownBug> find(String id) {
        return bugs.stream().filter(bug -> bug.id().equals(id)).findFirst();
    }

    private Diagnosis diagnose(Anomaly anomaly, String bugId, OptionalLong time, Optional<Needs> ofSchedule) {
        Optional<KnownBug> bug = find(bugId);
        Map<String, String> settings = new HashMap<>(info.settings());
        // The entry of a known bug names the settings that matter.
        bug.ifPresent(known -> settings.keySet().retainAll(known.settingNames()));
        Needs needs = ofSchedule.orElseGet(() -> user.needs(
                Stream.concat(faultsBefore(time, bug).stream(), lossesBefore(anomaly, time))
                        .map(fault -> Need.of(fault.effects()))
                        .toList(),
                settings,
                info.nodes().size(),
                false));
        return Diagnosis.of(anomaly, bug, info.softwareVersion(), needs);
    }

    /** Returns the power failures before a data loss, which a read may reveal only after later faults. */
    private Stream<FaultPeriod> lossesBefore(Anomaly anomaly, OptionalLong time) {
        return faults.stream()
                .filter(fault -> Harm.of(anomaly) == Harm.DATA_LOSS
                        && fault.effects().contains(Effect.LOSES_UNSYNCED)
                        && fault.from() <= time.orElse(Long.MAX_VALUE));
    }

    /**
     * Returns the faults that were active at a violation, or else the last one before it, or all if it has no time.
     * Of a known bug, only those count that its entry names, if the run had any.
     */
    private List<FaultPeriod> faultsBefore(OptionalLong time, Optional<KnownBug> bug) {
        long at = time.orElse(Long.MAX_VALUE);
        List<FaultPeriod> earlier =
                faults.stream().filter(fault -> fault.from() <= at).toList();
        List<FaultPeriod> named = earlier.stream()
                .filter(fault -> bug.stream()
                        .flatMap(known -> known.matches().stream())
                        .flatMap(match -> match.after().stream())
                        .anyMatch(after -> after.names(fault)))
                .toList();
        List<FaultPeriod> suspects = named.isEmpty() ? earlier : named;
        if (time.isEmpty()) {
            return suspects;
        }
        List<FaultPeriod> active =
                suspects.stream().filter(fault -> fault.to() >= at).toList();
        return active.isEmpty()
                ? suspects.stream().max(Comparator.comparingLong(FaultPeriod::to)).stream()
                        .toList()
                : active;
    }
}
