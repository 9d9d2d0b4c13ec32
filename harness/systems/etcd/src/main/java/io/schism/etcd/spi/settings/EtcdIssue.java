package io.schism.etcd.spi.settings;

import io.schism.checkers.Guarantee;
import io.schism.checkers.history.ExemptionRule;
import io.schism.etcd.spi.server.EtcdVersion;
import io.schism.results.spi.spec.AffectedVersions;
import io.schism.workloads.client.RevisionedStore.Feature;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Known bugs in etcd releases that the {@code store} and {@code kubernetes} workloads would hit in almost every run,
 * some even without faults. On an affected version, clients avoid triggering the bug unless the user enables it with
 * {@code --set known-bugs}.
 */
public enum EtcdIssue {
    /** A lock is granted to a client whose lease ended while it waited. */
    LOCK_WITHOUT_KEY("11456", fixedIn("3.5.0")),
    /** A progress notification can overtake events that have not been delivered yet. */
    PROGRESS("15220", fixedIn("3.4.25", "3.5.8"), Feature.PROGRESS),
    /** A leader that resumes after a pause revokes leases that were kept alive through the new leader. */
    LEASES("15247", fixedIn("3.4.31", "3.5.13")),
    /** A watch whose stream is full skips the events that are compacted meanwhile. */
    SLOW_WATCHES("17529", fixedIn("3.4.31", "3.5.13"), Feature.SLOW_WATCHES),
    /**
     * A watch that starts at the compaction revision misses a delete at that revision. The variant after a restart is
     * etcd #19179, which was fixed later.
     */
    COMPACTION("18089", fixedIn("3.4.36", "3.5.18"), Feature.COMPACTION),
    /** A transaction that reads a compacted revision fails on one member but is applied by the others. */
    OLD_READS("18667", fixedIn("3.7.0"), Feature.HISTORICAL_READS_IN_TRANSACTIONS),
    /** A watch on a future revision receives earlier events when its member catches up from a snapshot. */
    FUTURE_WATCHES("20221", fixedIn("3.4.38", "3.5.22", "3.6.2"), Feature.FUTURE_WATCHES),
    /** An update of a learner's peer URLs promotes it. */
    LEARNER_UPDATE("21736", fixedIn("3.5.31", "3.6.12")),
    /** A {@code keys_only} range omits the leases of the keys. */
    LEASES_OF_KEYS("22209", unfixedSince("3.7")),
    /** Transactions and streams mishandle a negative revision, and streams a sort target without a sort order. */
    RANGE_OPTIONS("range-options", unfixed(), Feature.BOUNDARY_READS),
    /** A transaction without steps is served from the member's local state. */
    EMPTY_TRANSACTIONS("empty-txn", unfixed(), Feature.EMPTY_TRANSACTIONS),
    /**
     * On a busy stream, a requested progress notification overtakes the confirmation and the backlog of a new watch.
     */
    EARLY_PROGRESS("early-progress", unfixed(), Feature.EARLY_PROGRESS);

    private static final ExemptionRule AVOIDED = new ExemptionRule(
            "avoided-bug", "clients avoid what triggers this known bug of etcd; see --set known-bugs");

    private final String number;

    @SuppressWarnings("ImmutableEnumChecker") // it holds immutable lists
    private final AffectedVersions versions;

    private final Optional<Feature> extra;

    EtcdIssue(String number, AffectedVersions versions) {
        this(number, versions, Optional.empty());
    }

    EtcdIssue(String number, AffectedVersions versions, Feature extra) {
        this(number, versions, Optional.of(extra));
    }

    EtcdIssue(String number, AffectedVersions versions, Optional<Feature> extra) {
        this.number = number;
        this.versions = versions;
        this.extra = extra;
    }

    private static AffectedVersions fixedIn(String... releases) {
        return new AffectedVersions(List.of(), List.of(releases));
    }

    private static AffectedVersions unfixedSince(String series) {
        return new AffectedVersions(List.of(series), List.of());
    }

    private static AffectedVersions unfixed() {
        return new AffectedVersions(List.of(), List.of());
    }

    /**
     * Returns the issues that clients may trigger in a run: those that do not affect this etcd version, plus those that
     * the user enabled.
     */
    public static Set<EtcdIssue> checkedIssues(EtcdVersion version, Set<EtcdIssue> enabledByUser) {
        Set<EtcdIssue> checkedIssues = EnumSet.noneOf(EtcdIssue.class);
        for (EtcdIssue issue : values()) {
            if (enabledByUser.contains(issue) || !issue.versions.includes(version.text())) {
                checkedIssues.add(issue);
            }
        }
        return checkedIssues;
    }

    /** Returns the issues that a workload could trigger, but avoids because they are not among the checked ones. */
    public static List<Guarantee> avoided(String workload, Set<EtcdIssue> checkedIssues) {
        Set<EtcdIssue> reachable = switch (workload) {
            case "store" -> EnumSet.allOf(EtcdIssue.class);
            case "kubernetes" -> EnumSet.of(PROGRESS, COMPACTION);
            case "watch" -> EnumSet.of(PROGRESS);
            case "lease", "service-discovery" -> EnumSet.of(PROGRESS, LEASES);
            default -> Set.of();
        };
        return reachable.stream()
                .filter(issue -> !checkedIssues.contains(issue))
                .map(issue -> Guarantee.skipped(issue.guaranteeId(), AVOIDED))
                .toList();
    }

    /** A bug that long runs provoke anyway has its id in the list of known bugs, so that a verdict can relate them. */
    private String guaranteeId() {
        return this == EMPTY_TRANSACTIONS ? "etcd-stale-empty-txn" : "etcd-" + number;
    }

    /**
     * Returns the client feature that can trigger this issue, if any. Clients use the feature only if the issue is
     * among the {@link #checkedIssues}.
     */
    public Optional<Feature> extra() {
        return extra;
    }

    /** Returns the etcd issue number, which {@code --set known-bugs} accepts. */
    @Override
    public String toString() {
        return number;
    }
}
