package io.schism.core.spi.verdict;

import io.schism.api.spi.verdict.Judge;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.spi.check.Harm;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.nemesis.plan.FaultLabel;
import io.schism.results.spi.format.FormerIds;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.result.TestTarget;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.Status;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The failures that do not fail a run or a campaign. Immutable.
 *
 * @param entries the accepted failures; of several entries with one id, the first counts
 */
public record Baseline(List<KnownBug> entries) {
    /** The value of {@code --baseline} that selects the known bugs of released systems. */
    public static final String KNOWN_BUGS = TestSpec.BUILTIN + "known-bugs";

    public static final Baseline EMPTY = new Baseline(List.of());

    private static final String NO_RELEASE = KNOWN_BUGS
            + " accepts this only in a release; compare the build with one in schism nightly, or list the id in your"
            + " own baseline";

    public Baseline {
        Set<String> ids = new HashSet<>();
        entries = entries.stream().filter(entry -> ids.add(entry.id())).toList();
    }

    /**
     * Returns the bound of an entry that a run is outside of, such as {@code until 2027-01-31}; empty if none.
     *
     * @param verifiedFaults the labels of the faults that took effect in the run
     * @param violations the number of the run's violations that have the entry's id
     */
    public static Optional<String> exceededBound(
            KnownBug entry, LocalDate today, List<String> verifiedFaults, long violations) {
        if (entry.expired(today)) {
            return Optional.of("until " + entry.until());
        }
        List<String> faults = entry.faults();
        if (!faults.isEmpty()
                && verifiedFaults.stream()
                        .noneMatch(fault -> faults.contains(fault)
                                || faults.contains(FaultLabel.parse(fault).fault()))) {
            return Optional.of("in runs with " + String.join(" or ", faults));
        }
        if (violations > entry.maxViolations()) {
            return Optional.of("up to " + Formats.count(entry.maxViolations(), "violation") + " per run");
        }
        return Optional.empty();
    }

    /**
     * Returns one finding for each fingerprint among the failures of a run, in order of first occurrence. The
     * anomalies that {@linkplain Fingerprint#group follow a divergence} count under its id. Accepting it leaves
     * them {@linkplain Judge#doubt unchecked}.
     *
     * <p>A shipped entry accepts only the failures of a release. Any other build can have a bug of its own with the
     * same symptoms, so each guarantee that a known bug seems to have broken there gets a finding of its own.
     *
     * @param target whose name is its {@linkplain Fingerprint#target fingerprint}
     * @param release whether the tested build is known to be an unmodified release
     * @param faults the {@linkplain #verifiedLabels labels of the verified faults}
     * @param today the day with which the expiry dates are compared
     */
    public List<Finding> decide(
            TestTarget target, boolean release, List<String> faults, List<Failure> failures, LocalDate today) {
        // An old failure must not absorb one that the reference lacks, even if it has the same id or may cause it.
        Map<Status, List<Failure>> examined = failures.stream()
                .filter(failure -> !failure.unexamined())
                .collect(Collectors.groupingBy(
                        failure -> StatusRule.of(failure.comparison()), LinkedHashMap::new, Collectors.toList()));
        List<Finding> findings = new ArrayList<>();
        for (List<Failure> alike : examined.values()) {
            Fingerprint.group(target.name(), alike).forEach((id, group) -> {
                Optional<KnownBug> entry =
                        entryFor(target.name(), id, group).filter(found -> release || !found.builtin());
                if (release || entry.isPresent() || group.get(0).bug().isEmpty()) {
                    findings.add(decision(target, id, entry, group, faults, today));
                } else {
                    findings.addAll(decideByGuarantee(target, id, group, faults, today));
                }
            });
        }
        // Nothing then shows that the others are new. The Judge makes such a run unknown.
        boolean covered = !findings.isEmpty() && findings.stream().allMatch(Finding::passes);
        for (Failure rest : failures.stream().filter(Failure::unexamined).toList()) {
            String reason = covered ? "all that were examined are accepted" : "not compared with the known bugs";
            findings.add(Finding.of(
                    Fingerprint.of(target.name(), rest),
                    target,
                    StatusRule.of(covered, rest.comparison()),
                    reason,
                    List.of(rest),
                    false));
        }
        return List.copyOf(findings);
    }

    /** Decides the symptoms of a known bug in a build that is no release. A fingerprint covers them as it does any. */
    private List<Finding> decideByGuarantee(
            TestTarget target, String bug, List<Failure> symptoms, List<String> faults, LocalDate today) {
        Map<String, List<Failure>> byGuarantee = symptoms.stream()
                .collect(Collectors.groupingBy(Fingerprint::guarantee, LinkedHashMap::new, Collectors.toList()));
        List<Finding> findings = new ArrayList<>();
        for (List<Failure> group : byGuarantee.values()) {
            Optional<KnownBug> entry =
                    find(Fingerprint.of(target.name(), group.get(0).causedBy("")));
            Finding decision = decision(target, bug, entry, group, faults, today);
            boolean uncompared = group.get(0).comparison() instanceof ReferenceEvidence.NoReference;
            findings.add(
                    entry.isEmpty() && uncompared && find(bug).isPresent()
                            ? decision.withReason(NO_RELEASE)
                            : decision);
        }
        return findings;
    }

    private Optional<KnownBug> entryFor(String target, String id, List<Failure> group) {
        return find(id).or(() -> group.stream()
                .filter(failure -> Fingerprint.of(target, failure).equals(id))
                .limit(1)
                .map(root -> FormerIds.of(target, name -> Fingerprint.of(name, root)))
                .flatMap(former -> entries.stream().filter(each -> former.contains(each.id())))
                .findFirst());
    }

    private static Finding decision(
            TestTarget target,
            String id,
            Optional<KnownBug> entry,
            List<Failure> group,
            List<String> faults,
            LocalDate today) {
        ReferenceEvidence comparison = group.get(0).comparison();
        long violations = group.stream().mapToLong(Failure::count).sum();
        Optional<String> exceeded = entry.flatMap(found -> exceededBound(found, today, faults, violations));
        Status status = StatusRule.of(entry.isPresent() && exceeded.isEmpty(), comparison);
        String reason = status == Status.ACCEPTED
                ? entry.orElseThrow().reason()
                : exceeded.filter(bound -> status != Status.OLD)
                        .map(bound -> "the baseline accepts this only " + bound)
                        .orElseGet(comparison::describe);
        boolean hasConsequences = group.stream()
                .anyMatch(failure -> !Fingerprint.of(target.name(), failure).equals(id));
        List<Failure> worstFirst = group.stream()
                .sorted(Comparator.comparing(failure -> Harm.of(failure.anomaly())))
                .toList();
        return Finding.of(id, target, status, reason, worstFirst, hasConsequences);
    }

    /** Returns the distinct labels, such as {@code kill@all}, of the faults that were verified to have taken effect. */
    public static List<String> verifiedLabels(List<FaultPeriod> faults) {
        return faults.stream()
                .filter(FaultPeriod::verified)
                .map(fault -> FaultLabel.of(fault.family(), fault.variant()))
                .distinct()
                .toList();
    }

    /** Returns a baseline with further entries, which do not override the present ones. */
    public Baseline plus(List<KnownBug> others) {
        return new Baseline(Stream.concat(entries.stream(), others.stream()).toList());
    }

    /** Returns the entry for a fingerprint. */
    public Optional<KnownBug> find(String id) {
        return entries.stream().filter(entry -> entry.id().equals(id)).findFirst();
    }
}
