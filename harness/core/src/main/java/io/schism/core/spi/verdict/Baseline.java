package io.schism.core.spi.verdict;

import io.schism.checkers.history.FaultPeriod;
import io.schism.checkers.spi.Formats;
import io.schism.nemesis.plan.FaultLabel;
import io.schism.results.Failure;
import io.schism.results.ReferenceComparison;
import io.schism.results.spec.KnownBug;
import io.schism.results.spec.TestSpec;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashSet;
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
    static Optional<String> exceededBound(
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
     * Whether the baseline accepts the violations of one run that have the same fingerprint.
     *
     * @param id the {@link Fingerprint}
     * @param failure the first of these failures, with the number of violations in all of them
     * @param reason the reason of the entry that accepts them, or else why none does
     */
    public record Decision(String id, Failure failure, boolean accepted, String reason) {
        /** Returns the decision as one line of a summary. */
        public String describe() {
            return (accepted ? "accepted  " : "NEW  ") + id + "  " + failure.name() + ", "
                    + Formats.count(failure.count(), "violation") + " (" + reason + ")";
        }
    }

    /**
     * Returns one decision for each fingerprint among the failures of a run, in order of first occurrence. The
     * anomalies that {@linkplain Fingerprint#group follow a divergence} count under its id. Accepting it leaves
     * them {@linkplain RunVerdict#doubt unchecked}.
     *
     * @param target the {@linkplain Fingerprint#target name of the target}
     * @param faults the {@linkplain #verifiedLabels labels of the verified faults}
     * @param today the day with which the expiry dates are compared
     */
    public List<Decision> decide(String target, List<String> faults, List<Failure> failures, LocalDate today) {
        Map<Boolean, List<Failure>> byExamined =
                failures.stream().collect(Collectors.partitioningBy(failure -> !failure.unexamined()));
        List<Decision> decisions = new ArrayList<>();
        Fingerprint.group(target, byExamined.getOrDefault(true, List.of())).forEach((id, group) -> {
            Failure all = group.stream().reduce(Failure::plus).orElseThrow();
            decisions.add(decision(id, all, faults, today));
        });
        // Nothing then shows that the others are new. RunVerdict makes such a run unknown.
        boolean accepted = !decisions.isEmpty() && decisions.stream().allMatch(Decision::accepted);
        for (Failure rest : byExamined.getOrDefault(false, List.of())) {
            String reason = accepted ? "all that were examined are accepted" : "not compared with the known bugs";
            decisions.add(new Decision(Fingerprint.of(target, rest), rest, accepted, reason));
        }
        return List.copyOf(decisions);
    }

    private Decision decision(String id, Failure failure, List<String> faults, LocalDate today) {
        if (id.equals(ReferenceComparison.OLD)) {
            return new Decision(id, failure, true, "the reference build has it too");
        }
        Optional<KnownBug> entry = find(id);
        if (entry.isEmpty()) {
            return new Decision(id, failure, false, "not in the baseline");
        }
        return exceededBound(entry.get(), today, faults, failure.count())
                .map(bound -> new Decision(id, failure, false, "the baseline accepts this only " + bound))
                .orElseGet(() -> new Decision(id, failure, true, entry.get().reason()));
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
