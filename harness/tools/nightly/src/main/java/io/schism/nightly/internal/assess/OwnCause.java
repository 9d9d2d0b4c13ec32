package io.schism.nightly.internal.assess;

import io.schism.checkers.Anomaly;
import io.schism.core.spi.verdict.Fingerprint;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.ClientHarm;
import io.schism.nightly.internal.store.Diagnoses;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.verdict.Diagnosis;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence.NotKept;
import io.schism.results.spi.verdict.ReferenceEvidence.OfSettings;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the user's own files or options do to cause a failure, in their words. Failures with equal causes share a card.
 *
 * @param clause such as {@code needs ETCD_UNSAFE_NO_FSYNC=true (etcd.env)}
 * @param advice how to remove it, in the imperative; may be empty
 */
public record OwnCause(String clause, String advice) {
    /** Returns the cause that the evidence on a failure names; empty if it names none. */
    public static Optional<OwnCause> of(Failure failure) {
        if (failure.comparison() instanceof NotKept directory) {
            return Optional.of(new OwnCause(directory.describe(), directory.hint()));
        }
        return failure.comparison() instanceof OfSettings trials && trials.outcome() == OfSettings.Outcome.NEEDS_OWN
                ? Optional.of(new OwnCause(
                        "needs " + trials.describeSettings(),
                        "remove or change " + (trials.settings().size() == 1 ? "" : "one of ")
                                + trials.describeSettings()))
                : Optional.empty();
    }

    /** Returns the ids of all failures that have the cause of one with an id, on the same software. */
    public static List<String> idsBeside(String id, List<CampaignRun> runs) {
        Map<List<Object>, Set<String>> byCause = new LinkedHashMap<>();
        for (CampaignRun run : runs) {
            Fingerprint.group(run.target(), Failure.chronological(run.failures()))
                    .forEach((each, failures) -> of(failures.getFirst())
                            .ifPresent(cause -> byCause.computeIfAbsent(cause.keyIn(run), _ -> new LinkedHashSet<>())
                                    .add(each)));
        }
        return byCause.values().stream()
                .filter(ids -> ids.contains(id))
                .flatMap(Set::stream)
                .distinct()
                .toList();
    }

    /** Returns what the failures on one card have in common. */
    List<Object> keyIn(CampaignRun run) {
        return List.of(this, run.software());
    }

    /**
     * Returns the finding of the worst sighting with this cause, with its harm as the title and this cause's advice.
     *
     * @param symptoms the anomalies of all failures with this cause
     */
    Finding diagnose(Sighting worst, List<Anomaly> symptoms) {
        Finding found = worst.finding();
        String harm = describeHarm(
                worst.anomaly(),
                symptoms,
                symptoms.stream().anyMatch(ClientHarm::isMissingSync)
                        && Diagnoses.followsPowerFailure(worst.run(), worst.worst()));
        return found.restated(
                found.status(),
                found.harm(),
                found.failures(),
                Stream.concat(Stream.of(worst.anomaly()), symptoms.stream())
                        .distinct()
                        .toList(),
                found.episodes(),
                new Diagnosis(clause, capitalized(harm) + ". " + sentence(), advice, worst.anomaly(), worst.needs()));
    }

    /** Returns the label of the worst harm of a {@linkplain #diagnose diagnosed} finding, or of what it puts at risk. */
    static String harmLabel(Finding finding) {
        ClientHarm harm = ClientHarm.of(finding.anomaly());
        return harm == ClientHarm.NONE && finding.anomalies().stream().anyMatch(ClientHarm::endangersData)
                ? "Data at risk"
                : harm.label();
    }

    /** Returns a card that starts with the title of a {@linkplain #diagnose diagnosed} finding, and lists its other symptoms. */
    Failure.Card lead(Failure.Card card, Finding finding) {
        String label = harmLabel(finding);
        String title = finding.diagnosis().title();
        List<String> events = new ArrayList<>(List.of(card.violation()));
        events.addAll(card.events());
        if (ClientHarm.of(finding.anomaly()) == ClientHarm.NONE) {
            events.add("No client saw harm in these runs.");
        }
        return new Failure.Card(
                card.id(),
                title.startsWith(label) ? title : label + ": " + uncapitalized(title),
                events,
                finding.anomalies().stream().skip(1).map(Anomaly::id).collect(Collectors.joining(", ")),
                card.build(),
                card.report(),
                card.command());
    }

    /** Names the harm, and claims no loss that was not seen. */
    private static String describeHarm(Anomaly worst, List<Anomaly> all, boolean afterPowerFailure) {
        ClientHarm harm = ClientHarm.of(worst);
        if (harm == ClientHarm.NONE) {
            if (all.stream().anyMatch(ClientHarm::isMissingSync)) {
                return "members acknowledge what they have not synced, which a power failure can lose";
            }
            return all.stream().anyMatch(ClientHarm::endangersData)
                    ? "a member restarted without what it had acknowledged"
                    : Diagnosis.title(worst);
        }
        return harm == ClientHarm.DATA_LOSS && !worst.isDivergence()
                ? "acknowledged writes are lost" + (afterPowerFailure ? " in a power failure" : "")
                : Diagnosis.title(worst) + (afterPowerFailure ? " after a power failure" : "");
    }

    /** Returns the cause as a sentence without a period. */
    public String sentence() {
        return capitalized(clause);
    }

    private static String capitalized(String text) {
        return text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1);
    }

    /** Leaves names such as {@code Raft} and {@code G1c} alone. */
    private static String uncapitalized(String text) {
        return text.matches("(?s)(?!Raft)[A-Z][a-z ].*")
                ? text.substring(0, 1).toLowerCase(Locale.ROOT) + text.substring(1)
                : text;
    }
}
