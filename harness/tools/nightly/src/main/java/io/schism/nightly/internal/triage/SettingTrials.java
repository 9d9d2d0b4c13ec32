package io.schism.nightly.internal.triage;

import io.schism.base.InputException;
import io.schism.core.spi.options.OwnSettings.Setting;
import io.schism.core.spi.run.Replayer;
import io.schism.core.spi.verdict.Fingerprint;
import io.schism.core.spi.verdict.StatusRule;
import io.schism.nightly.internal.replay.RecordedIncident;
import io.schism.nightly.internal.replay.RecordedIncident.Selection;
import io.schism.nightly.internal.replay.RunReplay;
import io.schism.nightly.internal.replay.RunReproducer;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.ClientHarm;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.spec.FaultPlan;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence.OfSettings;
import io.schism.results.spi.verdict.ReferenceEvidence.OfSettings.Outcome;
import io.schism.results.spi.verdict.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Replays a run up to one of its failures, to learn which settings that failure needs: first those that only Schism
 * has added, and then the user's. Not thread-safe.
 */
final class SettingTrials {
    /** A failure that precedes the load, as in the first election, still needs a run that can be checked. */
    private static final Duration MIN_TIME_LIMIT = Duration.ofSeconds(3);

    private final FailingRun subject;
    private final Failure symptom;
    private final OwnCluster cluster;
    private final ReferenceTrials.Context context;
    private final TestSpec test;

    /** The settings that only Schism has given to the run. */
    private final Map<String, String> varied;

    private final List<Failure> furtherHarm = new ArrayList<>();

    /**
     * Prepares the trials.
     *
     * @param options those of a replay of the run
     * @throws UsageException if the recording is damaged or could name a program
     */
    SettingTrials(
            FailingRun subject,
            Failure symptom,
            OwnCluster cluster,
            Replayer.Options options,
            ReferenceTrials.Context context) {
        this.subject = subject;
        this.symptom = symptom;
        this.cluster = cluster;
        this.context = context;
        this.varied = cluster.varied(subject.run(), symptom);
        RecordedIncident incident = subject.incident();
        RunReproducer part = incident.part(Selection.of(incident.faultsBeforeViolation()));
        part.validate(options);
        TestSpec replay = new RunReplay(part, options)
                .test(subject.target().options().find(TestKey.BINARY))
                .with(TestKey.TIME_LIMIT, Collections.max(List.of(MIN_TIME_LIMIT, part.timeLimit())));
        // A trial that misses one of the last faults must be inconclusive, or it would clear the settings that it
        // lacks.
        this.test = part.faults().isEmpty()
                ? replay
                : replay.withPlan(new FaultPlan.Inline(part.faults().stream()
                        .map(step -> new FaultPlan.Step(step.fault(), "", step.optional()))
                        .toList()));
    }

    /**
     * Plays the trials, and returns the evidence.
     *
     * @param counts whether the failure counts unless trials excuse it
     * @param suspects the entries of the catalog whose settings are tried first
     */
    OfSettings run(boolean counts, List<KnownBug> suspects, BooleanSupplier hasTime) {
        List<Setting> own = cluster.settings().all();
        if (counts && !varied.isEmpty()) {
            Setting added = new Setting(
                    "", varied.entrySet().stream().map(String::valueOf).collect(Collectors.joining(", ")), "");
            SettingSearch.Answer<Setting> answer = new SettingSearch<>(
                            List.of(added),
                            kept -> playVaried(added, !kept.isEmpty()),
                            hasTime,
                            SettingSearch.TO_DECIDE)
                    .run(List.of());
            if (answer.outcome() == Outcome.NEEDS_OWN) {
                return evidence(Outcome.NEEDS_VARIED, true, answer);
            } else if (own.isEmpty() || answer.outcome() != Outcome.NEEDS_NONE) {
                return evidence(answer.outcome(), true, answer);
            }
        }
        boolean failedAnyway = subject.run().failures().stream()
                .anyMatch(failure -> StatusRule.of(failure.comparison()) == Status.NEW);
        double significance = failedAnyway ? SettingSearch.TO_NAME : SettingSearch.TO_DECIDE;
        SettingSearch.Answer<Setting> answer = new SettingSearch<>(own, this::playOwn, hasTime, significance)
                .run(own.stream()
                        .filter(setting -> suspects.stream()
                                .flatMap(bug -> bug.settingNames().stream())
                                .anyMatch(name -> letters(setting.spelling()).contains(letters(name))))
                        .toList());
        return evidence(answer.outcome(), counts, answer);
    }

    /** Returns the harm that trials with all of the user's settings have shown, and that the run itself lacks. */
    List<Failure> furtherHarm() {
        return List.copyOf(furtherHarm);
    }

    /** A flag, a variable and a key of a file spell the same name differently. */
    private static String letters(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "");
    }

    private OfSettings evidence(Outcome outcome, boolean counts, SettingSearch.Answer<Setting> answer) {
        return new OfSettings(
                outcome,
                counts,
                answer.needed().stream()
                        .map(setting -> new OfSettings.Setting(setting.spelling(), setting.file()))
                        .toList(),
                symptom.anomaly().id(),
                answer.with(),
                answer.without());
    }

    private Replayer.Finding playVaried(Setting added, boolean kept) {
        return play((kept ? "with " : "without ") + added.spelling(), kept ? test : usersTest(), !kept);
    }

    private Replayer.Finding playOwn(Set<Setting> kept) {
        List<Setting> all = cluster.settings().all();
        Set<Setting> removed = all.stream().filter(each -> !kept.contains(each)).collect(Collectors.toSet());
        String label = removed.isEmpty()
                ? "with your settings"
                : kept.isEmpty()
                        ? "without your settings"
                        : all.stream()
                                .filter(kept::contains)
                                .map(Setting::spelling)
                                .collect(Collectors.joining(", ", "with only ", ""));
        return play(
                label,
                removed.isEmpty() ? usersTest() : cluster.settings().without(usersTest(), removed),
                removed.isEmpty());
    }

    /** A setting of the user is not to blame for what it does only beside one that Schism has added. */
    private TestSpec usersTest() {
        return ReferenceBuild.without(varied.keySet(), test);
    }

    /** Plays a trial. If it has exactly the user's settings, any harm in it counts. */
    private Replayer.Finding play(String label, TestSpec trial, boolean usersCluster) {
        ReplayedRun replay;
        try {
            replay = context.play(trial, subject.target().builds().tested());
        } catch (InputException e) {
            // A setting may depend on one that this trial lacks.
            context.progress(label + ": inconclusive (" + e.getMessage() + ")");
            return Replayer.Finding.INCONCLUSIVE;
        }
        if (usersCluster) {
            context.uncovered(replay).forEach(further -> addIfHarmful(further, replay));
        }
        // The entry that names a symptom applies only with its setting, so the name is no part of the comparison.
        if (replay.failures().stream()
                .anyMatch(found -> Fingerprint.guarantee(found).equals(Fingerprint.guarantee(symptom))
                        && (found.bug().isEmpty() || found.bug().equals(symptom.bug())))) {
            context.progress(label + ": failed with " + symptom.anomaly());
            return Replayer.Finding.FAILED;
        }
        boolean checked = replay.hasChecked(symptom, trial.inlinePlan().isPresent());
        context.progress(label + ": "
                + (checked
                        ? "not repeated"
                        : "inconclusive (" + replay.incomplete().orElse(symptom.anomaly() + " was not checked") + ")"));
        return checked ? Replayer.Finding.PASSED : Replayer.Finding.INCONCLUSIVE;
    }

    private void addIfHarmful(Finding further, ReplayedRun replay) {
        CampaignRun run = subject.run();
        if (ClientHarm.of(further.anomaly()) != ClientHarm.NONE
                && !run.fingerprints().contains(further.id())
                && furtherHarm.stream()
                        .noneMatch(known -> Fingerprint.of(run.target(), known).equals(further.id()))) {
            String place = " (in the replay " + replay.directory().orElseThrow().getFileName() + ")";
            further.failures().forEach(failure -> furtherHarm.add(failure.withMessage(failure.message() + place)));
        }
    }
}
