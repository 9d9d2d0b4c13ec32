package io.schism.nightly.internal.assess;

import io.schism.api.spi.bugs.ReleasedPrograms;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.core.spi.verdict.Fingerprint;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.ClientHarm;
import io.schism.nightly.internal.store.Diagnoses;
import io.schism.nightly.internal.store.Explanation;
import io.schism.results.spi.comparison.ChangeReport;
import io.schism.results.spi.comparison.SideBySide;
import io.schism.results.spi.page.Page;
import io.schism.results.spi.report.CommandLine;
import io.schism.results.spi.report.SideBySideCard;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.store.RunStoreException;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the outputs of a campaign show of the findings with one id, target and status. Trials that
 * show a failure to be new do so for all environments of its build.
 *
 * @param finding that of the representative run, with a reproducer that is relative to the campaign's directory
 * @param representative the representative run: preferably one with a reproducer, whose report is about this
 *     failure, with a known cause and few faults
 * @param occurrences how often it occurred
 * @param card what every output shows of it
 * @param picture the diagram of the violation as a data URI, or empty
 * @param builds both builds in the steps of a failure in lock-step; null if they were not compared
 * @param entry the entry in the baseline; null if there is none
 * @param expired whether the entry has expired
 * @param ids its id, followed by those of the other failures that have the same {@link OwnCause}
 */
public record FindingCard(
        Finding finding,
        CampaignRun representative,
        Occurrences occurrences,
        Failure.Card card,
        String picture,
        @Nullable SideBySide builds,
        @Nullable KnownBug entry,
        boolean expired,
        List<String> ids) {

    private static final String PICTURE = "picture.svg";

    /** What the user can fix comes first. Among findings of equal rank: by their label, new before ongoing, earlier in a run before later, frequent first. */
    private static final Comparator<FindingCard> CARD_ORDER = Comparator.comparing(
                    (FindingCard kind) -> kind.accepted() || kind.ownCause().isEmpty())
            .thenComparing(FindingCard::finding, Finding.WORST_FIRST)
            .thenComparing(FindingCard::harm)
            .thenComparing(kind -> !kind.isNew())
            .thenComparing(FindingCard::precedingFailures)
            .thenComparing(Comparator.comparingLong((FindingCard kind) -> kind.occurrences.times())
                    .reversed());

    /**
     * How often a kind of failure occurred on its target.
     *
     * @param workloads the workloads of the failing runs
     * @param times the number of failing runs
     * @param violations the number of violations in these runs
     * @param totalRuns the number of all runs of these workloads
     * @param before the first campaign that found this failure, or empty if it is new in this campaign
     * @param elsewhere the other targets that had it, each with its id there
     */
    public record Occurrences(
            List<String> workloads,
            long times,
            long violations,
            long totalRuns,
            String before,
            List<String> elsewhere) {
        String describe() {
            return Formats.count(violations, "violation") + " in " + times + " of " + Formats.count(totalRuns, "run")
                    + " with " + String.join(" or ", workloads) + " on this target"
                    + (elsewhere.isEmpty() ? "" : ", and on " + String.join(" and on ", elsewhere)) + "; first seen in "
                    + (before.isEmpty() ? "this campaign" : "campaign " + before);
        }
    }

    private record Occurrence(CampaignRun run, Finding decision) {
        Stream<Anomaly> effects() {
            return decision.failures().stream().map(failure -> Diagnoses.effectOf(run, failure));
        }

        ClientHarm harm() {
            return effects().map(ClientHarm::of).min(Comparator.naturalOrder()).orElseThrow();
        }
    }

    /** Groups the failures of the runs, most urgent first. */
    static List<FindingCard> of(
            Path directory, List<CampaignRun> runs, List<IndexedRun> indexed, EarlierCampaigns earlier, Gate gate) {
        Map<List<Object>, List<Occurrence>> groups = new LinkedHashMap<>();
        for (CampaignRun run : runs) {
            for (Finding decision : gate.decide(run)) {
                groups.computeIfAbsent(keyOf(run, decision), key -> new ArrayList<>())
                        .add(new Occurrence(run, decision));
            }
        }
        List<FindingCard> kinds = new ArrayList<>();
        for (List<Occurrence> all : groups.values()) {
            Optional<OwnCause> cause = OwnCause.of(all.getFirst().decision.lead());
            Occurrence best = Collections.min(
                    all,
                    Comparator.comparing((Occurrence each) -> cause.isPresent() ? each.harm() : ClientHarm.NONE)
                            .thenComparing(each -> cause.isPresent() && each.run.inLockStep())
                            .thenComparing(each -> reproducer(directory, each.run, each.decision)
                                    .isEmpty())
                            .thenComparing(each -> !RunLinks.hasAllFiles(directory, each.run))
                            .thenComparing(each -> !leads(each.run, each.decision.id()))
                            .thenComparing(each -> !Files.isDirectory(
                                    directory.resolve(each.run.directory()).resolve(RunLinks.DATA)))
                            .thenComparing(each ->
                                    each.run.explanation().cause().description().isEmpty())
                            .thenComparing(each -> each.run.request().faults().size())
                            .thenComparing(each -> each.run.duration()));
            CampaignRun representative = best.run;
            Finding decision = best.decision;
            String id = decision.id();
            List<Occurrence> group = all.stream()
                    .filter(each -> each.run.target().equals(representative.target()))
                    .toList();
            List<String> elsewhere = all.stream()
                    .filter(each -> !each.run.target().equals(representative.target()))
                    .map(each -> each.run.target() + " as " + each.decision.id())
                    .distinct()
                    .toList();
            List<String> workloads = group.stream()
                    .map(each -> each.run.workload())
                    .distinct()
                    .sorted()
                    .toList();
            long totalRuns = runs.stream()
                    .filter(run -> run.target().equals(representative.target()) && workloads.contains(run.workload()))
                    .count();
            KnownBug entry = gate.baseline().find(id).orElse(null);
            Optional<Path> reproducer = reproducer(directory, representative, decision);
            Sighting sighting = Sighting.decided(directory, representative, decision);
            Finding finding = sighting.finding().withReproducer(reproducer);
            Failure.Card card = card(
                    directory,
                    representative,
                    decision,
                    earlier.describeBuilds(id, indexed, representative.build()),
                    RunLinks.command(directory, representative, reproducer));
            if (cause.isPresent()) {
                List<Anomaly> symptoms =
                        all.stream().flatMap(Occurrence::effects).distinct().toList();
                finding = cause.get().diagnose(sighting, symptoms).withReproducer(reproducer);
                card = cause.get().lead(card, finding);
            }
            kinds.add(new FindingCard(
                    finding,
                    representative,
                    new Occurrences(
                            workloads,
                            group.stream()
                                    .map(each -> List.of(each.run.purpose(), each.run.started(), each.run.directory()))
                                    .distinct()
                                    .count(),
                            group.stream()
                                    .mapToLong(each -> each.decision.failure().count())
                                    .sum(),
                            totalRuns,
                            earlier.campaignsWith(id).stream().findFirst().orElse(""),
                            elsewhere),
                    card,
                    leads(representative, id) ? picture(directory, representative) : "",
                    TargetChange.storedBy(representative, directory)
                            .map(ChangeReport::failure)
                            .orElse(null),
                    entry,
                    entry != null && entry.expired(gate.today()),
                    Stream.concat(Stream.of(best), cause.isPresent() ? all.stream() : Stream.empty())
                            .map(each -> each.decision.id())
                            .distinct()
                            .toList()));
        }
        kinds.sort(CARD_ORDER);
        return kinds;
    }

    /** A new violation has one card for all environments of its build, including lock-step, and so has each cause in the user's files. */
    private static List<Object> keyOf(CampaignRun run, Finding decision) {
        Optional<OwnCause> cause = OwnCause.of(decision.lead());
        if (cause.isPresent()) {
            return List.of(cause.get().keyIn(run), decision.status());
        }
        boolean proven =
                decision.status() == Status.NEW && decision.failure().comparison() instanceof ReferenceEvidence.Sampled;
        return proven ? List.of(run.bugOf(decision)) : List.of(decision.id(), run.target(), decision.status());
    }

    /** Returns the card that the run has stored, with what only the campaign knows. */
    private static Failure.Card card(Path directory, CampaignRun run, Finding decision, String builds, String command) {
        Optional<Failure.Card> stored = run.explanation().cards().stream()
                .filter(card -> card.id().equals(decision.id()))
                .findFirst();
        List<String> events = new ArrayList<>(stored.map(Failure.Card::events).orElse(List.of()));
        Path data = directory.resolve(run.directory()).resolve(RunLinks.DATA);
        if (Files.isDirectory(data)) {
            events.add("The nodes' data is in " + RunLinks.fromWorkingDirectory(data) + ".");
        }
        return new Failure.Card(
                decision.id(),
                stored.map(Failure.Card::violation).orElse(decision.failure().message()),
                events,
                stored.map(Failure.Card::consequences).orElse(""),
                // Only a new failure has a first bad build, unless the user's files cause it.
                // A rehearsal only starts on its build, which is therefore not to blame.
                (builds.isEmpty()
                                        || run.rehearsal()
                                        || decision.status() != Status.NEW
                                        || OwnCause.of(decision.lead()).isPresent()
                                ? run.build()
                                : run.build() + "; " + builds)
                        + whyNotExcused(directory, run, decision),
                RunLinks.report(directory, run),
                command);
    }

    /** Says why a known bug counts in an image, if that was not found to contain a release; otherwise empty. */
    private static String whyNotExcused(Path directory, CampaignRun run, Finding decision) {
        if (decision.passes()
                || decision.failure().bug().isEmpty()
                || decision.failure().comparison() instanceof ReferenceEvidence.Sampled
                || OwnCause.of(decision.lead()).isPresent()) {
            return "";
        }
        try {
            return run.trustedDirectory()
                    .map(directory::resolve)
                    .filter(stored -> Files.exists(stored.resolve("run.json")))
                    .flatMap(stored -> RunStore.open(stored).readInfo())
                    .map(info -> info.versions().get(ReleasedPrograms.WHY_CUSTOM))
                    .map(why -> "; this known bug is excused only in a release, but " + why
                            + "; to keep this build as it is, use the accept command")
                    .orElse("");
        } catch (RunStoreException damaged) {
            return "";
        }
    }

    /** Returns the reproducer of a failure in a run, relative to the campaign's directory. */
    private static Optional<Path> reproducer(Path directory, CampaignRun run, Finding decision) {
        return RunLinks.schedule(run, decision.lead())
                .or(() -> Optional.of(Path.of(run.directory(), RunLinks.shrunkFile(decision.id())))
                        .filter(file -> !run.directory().isEmpty() && Files.isRegularFile(directory.resolve(file))));
    }

    /** Returns how many other failures of the representative run came first. This one may follow from them. */
    private long precedingFailures() {
        return representative.explanation().cards().stream()
                .takeWhile(other -> !other.id().equals(id()))
                .count();
    }

    /** Returns the {@link Fingerprint}. */
    public String id() {
        return finding.id();
    }

    /** Returns the id of its card on the page. */
    public String anchor() {
        return "failure-" + (id() + "-" + status() + "-" + representative.target()).replaceAll("\\W+", "-");
    }

    /** Returns the worst harm that was seen. */
    public ClientHarm harm() {
        return ClientHarm.of(finding.anomaly());
    }

    /** Returns the label of its {@link #harm}, or {@code Data at risk} if it has only broken rules about durability. */
    public String harmLabel() {
        return OwnCause.harmLabel(finding);
    }

    /** Returns the setting or the storage that causes it; empty if none is known to. */
    public Optional<OwnCause> ownCause() {
        return OwnCause.of(failure());
    }

    /** Returns the link to its schedule or its shrunk run, or empty. */
    String reproducer() {
        return finding.reproducerName();
    }

    /** Returns the failure in the representative run. */
    public Failure failure() {
        return finding.failure();
    }

    /** Returns whether the reference build has it too. */
    boolean old() {
        return finding.status() == Status.OLD;
    }

    /** Returns whether it may be either old or new, so that it makes the campaign unknown. */
    public boolean undecided() {
        return finding.status() == Status.UNDECIDED;
    }

    /** Describes the comparison with the reference build, or with fewer settings; empty if there was none. */
    public String comparison() {
        return failure().comparison() instanceof ReferenceEvidence.NoReference
                        || failure().comparison() instanceof ReferenceEvidence.NotKept
                ? ""
                : failure().comparison().describe();
    }

    public Optional<SideBySideCard> sideBySide() {
        return Optional.ofNullable(builds).map(SideBySideCard::of);
    }

    /** Returns {@link #sideBySide} for the template of the page. */
    List<SideBySideCard> sideBySideSection() {
        return sideBySide().stream().toList();
    }

    boolean accepted() {
        return finding.passes();
    }

    /** Returns whether this is the run's first failure, which its diagram and cause are about. */
    private static boolean leads(CampaignRun run, String id) {
        return Fingerprint.group(run.target(), run.failures())
                .getOrDefault(id, List.of())
                .contains(run.failures().get(0));
    }

    boolean isNew() {
        return occurrences.before().isEmpty();
    }

    /** Returns the id of the matching known bug, or an empty string. What the user's setting causes is none. */
    public String bug() {
        return ownCause().isPresent() ? "" : failure().bug();
    }

    /** Returns the cause, unless the card has it. */
    String cause() {
        String cause = representative.explanation().cause().description();
        return !card.events().contains(cause)
                        && leads(representative, id())
                        && !failure().exceedsLimit()
                ? cause
                : "";
    }

    /** Describes the known bug and its workaround. */
    String knownBugNote() {
        boolean definedByUser =
                entry != null && !entry.builtin() && !entry.matches().isEmpty();
        Explanation.Cause known = representative.explanation().cause();
        return "Recognized as " + bug()
                + (known.bug().equals(bug())
                        ? ": " + known.reason()
                                + (known.workaround().isEmpty() ? "" : ". To avoid it, " + known.workaround())
                        : "")
                + (definedByUser ? "." : ". For details, run " + RunLinks.detailsCommand(bug()) + ".");
    }

    /** Returns {@code old}, {@code undecided}, {@code accepted}, {@code expired}, {@code new} or {@code ongoing}. */
    public String status() {
        if (old() || undecided()) {
            return old() ? "old" : "undecided";
        }
        if (accepted() || expired) {
            return accepted() ? "accepted" : "expired";
        }
        return isNew() ? "new" : "ongoing";
    }

    /** Returns the text, followed by the {@linkplain KnownBug#caveat caveat} of the entry in the baseline, if any. */
    public String withCaveat(String text) {
        return entry == null
                ? text
                : entry.withCaveat(text, representative.explanation().build().version());
    }

    /** Describes the entry in the baseline; empty if there is none. */
    String baselineNote() {
        if (entry == null) {
            return "";
        }
        String until = entry.until().isEmpty() ? "" : " until " + entry.until();
        return accepted()
                ? "Accepted" + until + ": " + withCaveat(entry.reason())
                : "Not accepted: " + finding.reason() + " (" + entry.reason() + ")";
    }

    String issue() {
        return entry == null ? "" : entry.issue();
    }

    public String heading() {
        String anomaly =
                failure().kind().isEmpty() ? failure().checker() : failure().kind();
        return String.join(", ", occurrences.workloads()) + " on " + representative.target() + ": " + anomaly
                + (failure().exceedsLimit() ? " limit" : "");
    }

    /** Returns the line above the card. */
    public String title() {
        return status().toUpperCase(Locale.ROOT) + "  " + id() + "  " + heading();
    }

    public String frequency() {
        return occurrences.describe();
    }

    /** Returns its first violation or, if it has an {@link #ownCause}, the harm and that cause. */
    public String reason() {
        return card.violation();
    }

    public String acceptCommand() {
        return CommandLine.schism(Stream.of(List.of("nightly", "accept"), ids, List.of("--reason", "TEXT"))
                .flatMap(List::stream)
                .toList());
    }

    public String report() {
        return card.report();
    }

    /** Returns the diagram of the violation as a data URI; empty if there is none. */
    private static String picture(Path directory, CampaignRun run) {
        Path picture = directory.resolve(run.directory()).resolve(PICTURE);
        try {
            return run.directory().isEmpty() || !Files.isRegularFile(picture)
                    ? ""
                    : Page.image(Files.readString(picture)).orElse("");
        } catch (IOException e) {
            return ""; // the diagram is optional here, because the run's report also shows it
        }
    }
}
