package io.schism.nightly.internal.assess;

import io.schism.api.spi.verdict.Judge;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.Verdict;
import io.schism.nemesis.spi.run.Rehearsal;
import io.schism.nightly.internal.store.ClientHarm;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.result.Omission.Cause;
import io.schism.results.spi.result.ScopeItem;
import io.schism.results.spi.spec.KnownBug;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Go or no-go for the upgrade of one target, with the evidence. Every output renders this record. Immutable.
 *
 * @param obstacles what rules the upgrade out before any run, each with its remedy
 * @param quiet the rehearsals without faults
 * @param faulty the rehearsals under faults
 * @param regressions the failures of other runs that only the newer build has
 * @param unrehearsed what no rehearsal of this system can show
 * @param bugs the bugs of the catalog that some version has with the target's settings
 */
public record UpgradeAnswer(
        String target,
        Upgrade upgrade,
        List<String> obstacles,
        RehearsalTally quiet,
        RehearsalTally faulty,
        List<Finding> regressions,
        List<String> unrehearsed,
        List<KnownBug> bugs) {
    private static final int EXPLAINED_BUGS = 2;

    /** Whether the changes in one direction held. */
    public enum Outcome {
        HELD,
        FAILED,
        UNKNOWN,
        UNSUPPORTED
    }

    /** Returns the word for a verdict on an upgrade. */
    public static String word(Verdict verdict) {
        return switch (verdict) {
            case VALID -> "go";
            case INVALID -> "no-go";
            case UNKNOWN -> "unknown";
        };
    }

    /**
     * Returns valid for go, and invalid for no-go.
     *
     * @param complete whether the campaign as a whole is complete, without which no pass counts
     */
    public Verdict verdict(boolean complete) {
        return Judge.verdict(refusal().isPresent(), !complete || !scope().isEmpty());
    }

    /** Returns why the answer is no-go; empty if it is not. A failure is a plainer fact than a rule, and comes first. */
    public Optional<String> refusal() {
        String failed = "the upgrade " + upgrade.describe() + " failed ";
        return Stream.of(
                        quiet.failures().stream().map(found -> failed + "without faults: " + message(found)),
                        faulty.failures().stream().map(found -> failed + "under faults: " + message(found)),
                        obstacles.stream(),
                        regressions.stream()
                                .map(found -> upgrade.to() + " has a failure that " + upgrade.from() + " lacks: "
                                        + message(found)))
                .flatMap(reasons -> reasons)
                .findFirst();
    }

    private static String message(Finding finding) {
        return finding.lead().message();
    }

    /** Returns the rehearsals that go still needs. No-go needs none. */
    public List<ScopeItem> scope() {
        return refusal().isPresent()
                ? List.of()
                : stages().filter(stage -> !held(stage))
                        .map(stage -> ScopeItem.leftOut(
                                        ScopeItem.Kind.WORK,
                                        "rehearsals " + stage.condition(),
                                        Cause.NOT_REACHED,
                                        stage.need())
                                .requested()
                                .on(target))
                        .toList();
    }

    private Stream<RehearsalTally> stages() {
        return Stream.of(quiet, faulty);
    }

    private boolean held(RehearsalTally stage) {
        return stage.upgrades() > 0
                && (stage.rollbacks() > 0 || !hasRollback() || stage.kind() == Rehearsal.UNDER_FAULTS);
    }

    private boolean hasRollback() {
        return upgrade.noUpgrade().isEmpty() && upgrade.noRollback().isEmpty();
    }

    public long upgrades() {
        return quiet.upgrades() + faulty.upgrades();
    }

    public long rollbacks() {
        return quiet.rollbacks() + faulty.rollbacks();
    }

    /** Returns the ids of the new failures of all rehearsals. */
    public List<String> failures() {
        return stages().flatMap(stage -> stage.failures().stream())
                .map(Finding::id)
                .distinct()
                .toList();
    }

    public Optional<Double> longestOutageMs() {
        return stages().flatMap(stage -> stage.outageMs().stream()).max(Comparator.naturalOrder());
    }

    public Outcome upgradeOutcome() {
        return outcome(upgrade.noUpgrade().isEmpty(), upgrades());
    }

    public Outcome rollbackOutcome() {
        return outcome(hasRollback(), rollbacks());
    }

    /** A run has both directions, and a failure can show long after its cause, so it counts against both. */
    private Outcome outcome(boolean supported, long count) {
        if (!supported) {
            return Outcome.UNSUPPORTED;
        }
        if (!failures().isEmpty()) {
            return Outcome.FAILED;
        }
        return count > 0 ? Outcome.HELD : Outcome.UNKNOWN;
    }

    /** Returns the bugs of the catalog that only the older version has. */
    public List<KnownBug> gone() {
        return only(upgrade.from(), upgrade.to());
    }

    /** Returns the bugs of the catalog that only the newer version has. */
    public List<KnownBug> come() {
        return only(upgrade.to(), upgrade.from());
    }

    private List<KnownBug> only(String version, String other) {
        return bugs.stream()
                .filter(bug -> bug.affects(version) && !bug.affects(other))
                .sorted(Comparator.comparing(
                        bug -> new ListedBug(bug, version).harm().orElse(ClientHarm.NONE)))
                .toList();
    }

    public String heading() {
        return "Can you upgrade " + upgrade.describe() + "?";
    }

    /** Says in one line what has passed. Call this only if the rehearsals lack nothing. */
    public String describePass() {
        String rollback = !hasRollback()
                ? "; it has no rollback"
                : faulty.rollbacks() > 0 ? ", and so did its rollback" : ", and its rollback without";
        return "the upgrade " + upgrade.describe() + " held with and without faults" + rollback
                + quiet.outageMs()
                        .map(millis -> " (longest outage without faults: " + Formats.millis(millis) + ")")
                        .orElse("");
    }

    /** Returns the answer, followed by its evidence and its limits, one clause for each line. */
    public List<String> clauses(boolean complete) {
        List<String> clauses = new ArrayList<>();
        clauses.add(
                switch (verdict(complete)) {
                    case VALID -> "GO";
                    case INVALID -> "NO-GO: " + refusal().orElseThrow();
                    case UNKNOWN ->
                        scope().isEmpty()
                                ? "UNKNOWN: the rehearsals held, but the campaign is incomplete"
                                : "UNKNOWN: go needs a conclusive rehearsal "
                                        + stages().filter(stage -> !held(stage))
                                                .map(RehearsalTally::condition)
                                                .collect(Collectors.joining(" and one "));
                });
        obstacles.stream()
                .filter(obstacle -> !refusal().equals(Optional.of(obstacle)))
                .forEach(obstacle -> clauses.add("also, " + obstacle));
        if (upgrade.noUpgrade().isEmpty()) {
            stages().forEach(stage -> clauses.add(stage.condition() + ": " + describe(stage)));
        }
        upgrade.describeFlags().forEach(clause -> clauses.add("flags: " + clause));
        clauses.add("not rehearsed: " + String.join("; ", notRehearsed()));
        if (!bugs.isEmpty()) {
            clauses.add("known bugs that go: " + describe(gone()));
            clauses.add("known bugs that come, or were not seen in " + upgrade.from() + ": " + describe(come()));
        }
        return clauses;
    }

    /** Returns what the answer does not cover. */
    public List<String> notRehearsed() {
        if (!upgrade.noUpgrade().isEmpty()) {
            return List.of("any of it, because this pair is ruled out");
        }
        List<String> parts = new ArrayList<>();
        if (!hasRollback()) {
            parts.add("the rollback (" + upgrade.noRollback() + ")");
        } else if (faulty.upgrades() > 0 && faulty.rollbacks() == 0) {
            parts.add("the rollback under faults (increase --budget)");
        }
        parts.addAll(upgrade.unchecked());
        parts.addAll(unrehearsed);
        return parts;
    }

    private String describe(RehearsalTally stage) {
        String counts = Formats.count(stage.upgrades(), "rolling upgrade")
                + (stage.rollbacks() > 0 ? " and " + Formats.count(stage.rollbacks(), "rollback") : "");
        String outage = stage.outageMs()
                .map(millis -> "; the longest outage was " + Formats.millis(millis))
                .orElse("");
        if (!stage.failures().isEmpty()) {
            return "failed with "
                    + stage.failures().stream().map(Finding::id).distinct().collect(Collectors.joining(", "))
                    + (stage.upgrades() == 0 ? "" : "; other runs passed " + counts) + outage
                    + (stage.kind() == Rehearsal.UNDER_FAULTS
                            ? "; " + upgrade.from() + " alone was not tried under these faults"
                            : "");
        }
        if (stage.upgrades() > 0) {
            return counts + " held" + outage;
        }
        return refusal().isPresent() && stage.doubt().isEmpty() ? "not run" : stage.need();
    }

    private static String describe(List<KnownBug> bugs) {
        if (bugs.isEmpty()) {
            return "none";
        }
        // The worst are explained, and the others only named.
        return IntStream.range(0, bugs.size())
                .mapToObj(i -> bugs.get(i).id()
                        + (i < EXPLAINED_BUGS ? " (" + bugs.get(i).reason() + ")" : ""))
                .collect(Collectors.joining(", "));
    }
}
