package io.schism.checkers.spi.raft;

import io.schism.base.spi.text.Formats;
import io.schism.base.spi.text.TimeFormat;
import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.Verdict;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.spi.DetailMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a {@link RaftChecker} checked and found: the details of the result {@value #NAME}. Immutable.
 *
 * @param elections the number of elections that produced a leader
 * @param cases how often each rule was applied, by id; without those of joint consensus for a system that has none
 * @param excused the cases in which a member relied on an unsynced write that may have survived a power failure, or
 *     acknowledged an unsynced entry that a later leader may have overwritten
 * @param findings the broken rules, in the order of their first violations
 * @param syncsNotSeen the members whose messages needed a sync, but none of whose writes was observed
 * @param notChecked why the trace, or a part of it, was not checked
 * @param notApplicable the IDs of the rules that do not apply to the system's protocol, if it names any; they have no
 *     {@code cases}
 */
public record ProtocolReport(
        long messages,
        long syncs,
        long elections,
        long restarts,
        Map<String, Long> cases,
        long excused,
        List<Finding> findings,

        List<String> syncsNotSeen,
        List<String> notChecked,
        Optional<List<String>> notApplicable) {
    /** The name of the result. */
    public static final String NAME = "protocol";

    /** Why the rules are not checked while a cluster has one voter. */
    public static final String SINGLE_VOTER = "a single voter elects itself and commits without messages";

    private static final int MAX_OCCURRENCES = 32;

    /**
     * The violations of one rule that have the same facts.
     *
     * @param facts what else the trace shows about each of them, such as {@code powerLost}; see
     *     {@code docs/concepts/protocol.md}
     * @param knownBug the bug that {@linkplain #excusing excuses} them
     * @param message describes the first violation
     * @param steps the events that prove it; the last one completes it
     * @param occurrences the first {@value #MAX_OCCURRENCES} violations
     */
    public record Finding(
            String rule,
            String statement,
            List<String> facts,
            Optional<String> knownBug,
            long count,
            String message,
            List<SequenceDiagram.Step> steps,
            List<Occurrence> occurrences) {
        /** Returns a copy with one more violation, which this event completed. */
        Finding plus(SequenceDiagram.Step last) {
            List<Occurrence> all = count >= MAX_OCCURRENCES
                    ? occurrences
                    : Stream.concat(occurrences.stream(), Stream.of(new Occurrence(last.from(), last.time())))
                            .toList();
            return new Finding(rule, statement, facts, knownBug, count + 1, message, steps, all);
        }

        private Finding in(String group) {
            String located = "in group " + group + ", " + message;
            return new Finding(rule, statement, facts, knownBug, count, located, steps, occurrences);
        }

        private Finding excusedBy(Optional<String> bug) {
            return new Finding(rule, statement, facts, bug, count, message, steps, occurrences);
        }

        /** Returns whether a known bug excuses these violations. */
        public boolean excused() {
            return knownBug.isPresent();
        }

        /** Returns the details of the evidence: each fact as {@code true}, and the {@link Details}. */
        public DetailMap details() {
            Map<String, Boolean> shown = new LinkedHashMap<>();
            facts.forEach(fact -> shown.put(fact, true));
            return DetailMap.from(shown).with(new Details(count, occurrences));
        }

        /** Returns when the first violation was complete, in nanoseconds since the start of the run. */
        public long time() {
            return steps.getLast().time();
        }

        /** Returns the first violation as one sentence. */
        public String describe(TimeFormat times) {
            return label() + ": " + message + (time() > 0 ? ", " + times.when(time()) : "") + ".";
        }

        /** Returns whether the finding makes a run invalid. */
        public boolean fails(ProtocolMode mode) {
            return mode == ProtocolMode.STRICT || (mode != ProtocolMode.ADVISORY && !excused());
        }

        /** Returns the steps as a standalone SVG image. */
        public String svg(TimeFormat times) {
            return SequenceDiagram.svg(steps, times);
        }

        private String label() {
            return "Raft rule " + rule + " broken";
        }

        private Evidence evidence(TimeFormat times) {
            String events = steps.stream().map(step -> step.describe(times)).collect(Collectors.joining("\n"));
            List<String> members = steps.stream()
                    .sorted(Comparator.comparingLong(SequenceDiagram.Step::time).reversed())
                    .flatMap(step -> Stream.of(step.from(), step.to()))
                    .toList();
            return new Evidence(
                            Anomaly.of(rule),
                            describe(times),
                            statement + "\n" + events,
                            List.of(),
                            details().with(new Evidence.Label(label())),
                            svg(times))
                    .withNodes(members)
                    .withTime(time());
        }
    }

    /** The details of a finding's evidence, which stands for all {@code count} of its violations. */
    public record Details(long count, List<Occurrence> occurrences) {}

    /** The member that completed a violation, and when, in nanoseconds since the start of the run. */
    public record Occurrence(String member, long time) {}

    private record Setting(String mode) {}

    /** Returns the report of a run whose protocol cannot be observed. */
    public static ProtocolReport notChecked(String reason) {
        return new ProtocolReport(0, 0, 0, 0, Map.of(), 0, List.of(), List.of(), List.of(reason), Optional.empty());
    }

    /** Combines the reports of a run's Raft groups. If there are several, each finding and gap names its group. */
    public static ProtocolReport ofGroups(Map<String, ProtocolReport> groups) {
        if (groups.size() == 1) {
            return groups.values().iterator().next();
        }
        Map<String, Long> cases = new LinkedHashMap<>();
        List<Finding> findings = new ArrayList<>();
        List<String> gaps = new ArrayList<>();
        groups.forEach((group, report) -> {
            report.cases.forEach((rule, count) -> cases.merge(rule, count, Long::sum));
            report.findings.forEach(finding -> findings.add(finding.in(group)));
            report.notChecked.forEach(gap -> gaps.add("in group " + group + ", " + gap));
        });
        findings.sort(Comparator.comparingLong(Finding::time));
        Collection<ProtocolReport> all = groups.values();
        return new ProtocolReport(
                all.stream().mapToLong(ProtocolReport::messages).sum(),
                all.stream().mapToLong(ProtocolReport::syncs).sum(),
                all.stream().mapToLong(ProtocolReport::elections).sum(),
                all.stream().mapToLong(ProtocolReport::restarts).max().orElse(0),
                cases,
                all.stream().mapToLong(ProtocolReport::excused).sum(),
                findings,
                all.stream()
                        .flatMap(report -> report.syncsNotSeen.stream())
                        .distinct()
                        .sorted()
                        .toList(),
                gaps,
                all.stream().flatMap(report -> report.notApplicable.stream()).findFirst());
    }

    /** Returns a copy that names one more thing that was not checked. */
    public ProtocolReport withGap(String gap) {
        List<String> gaps = Stream.concat(notChecked.stream(), Stream.of(gap)).toList();
        return new ProtocolReport(
                messages, syncs, elections, restarts, cases, excused, findings, syncsNotSeen, gaps, notApplicable);
    }

    /** Returns a copy in which a finding fails only {@link ProtocolMode#STRICT} if the function names a bug for it. */
    public ProtocolReport excusing(Function<Finding, Optional<String>> knownBug) {
        List<Finding> named = findings.stream()
                .map(finding -> finding.excusedBy(knownBug.apply(finding)))
                .toList();
        return new ProtocolReport(
                messages, syncs, elections, restarts, cases, excused, named, syncsNotSeen, notChecked, notApplicable);
    }

    /** Returns a message as findings show it, such as {@code vote: term 5, index 90, log term 4}. */
    public static String label(RaftMessage message) {
        return SequenceDiagram.label(message);
    }

    /** Returns the mode that a {@link #result} was created with. */
    public static ProtocolMode modeOf(CheckResult result) {
        return result.details(Setting.class)
                .map(setting -> ProtocolMode.parse(setting.mode()))
                .orElse(ProtocolMode.ADVISORY);
    }

    /** Returns the {@linkplain #result(ProtocolMode, TimeFormat) result} of a run in real time. */
    public CheckResult result(ProtocolMode mode) {
        return result(mode, TimeFormat.SECONDS);
    }

    /** Returns the result, whose verdict is its effect on the run: always valid in the advisory mode. */
    public CheckResult result(ProtocolMode mode, TimeFormat times) {
        CheckResult result = CheckResult.of(NAME, Verdict.VALID, describe(mode, times), new Setting(mode.id()))
                .withDetails(this);
        List<Finding> failures =
                findings.stream().filter(finding -> finding.fails(mode)).toList();
        if (!failures.isEmpty()) {
            Map<String, Long> counts = new LinkedHashMap<>();
            failures.forEach(failure -> counts.merge(failure.rule(), failure.count(), Long::sum));
            result = result.withVerdict(Verdict.INVALID, failures.get(0).describe(times))
                    .withEvidence(failures.stream()
                            .map(failure -> failure.evidence(times))
                            .toList())
                    .withDetails(new CheckResult.Counts(counts))
                    .withDetails(new CheckResult.FirstViolation(failures.get(0).time()));
        }
        return mode.requiresCheck()
                ? result.withUnchecked(
                        gaps(mode).stream().map(gap -> "not checked: " + gap).toList())
                : result;
    }

    /** Returns what was not checked. Syncs and commits are missing only in the modes that ask for them. */
    private List<String> gaps(ProtocolMode mode) {
        List<String> gaps = new ArrayList<>(notChecked);
        if (mode.requiresCheck() && !syncsNotSeen.isEmpty()) {
            gaps.add("the syncs of " + String.join(", ", syncsNotSeen) + " were not seen");
        }
        if (mode.requiresCheck()
                && notChecked.isEmpty()
                && cases.getOrDefault(RaftRule.COMMIT_BY_QUORUM.id(), 0L) == 0) {
            gaps.add("the rules of replication, because no leader was seen to commit an entry");
        }
        return gaps;
    }

    /** Names and counts the violations that known bugs have kept out of a run's verdict; empty if there are none. */
    public static Optional<String> excusedIn(CheckResult run) {
        return run.find(NAME)
                .flatMap(result ->
                        result.details(ProtocolReport.class).flatMap(report -> report.describeExcused(modeOf(result))));
    }

    private Optional<String> describeExcused(ProtocolMode mode) {
        Map<String, Long> counts = new LinkedHashMap<>();
        findings.stream()
                .filter(finding -> !finding.fails(mode))
                .forEach(finding -> finding.knownBug()
                        .ifPresent(bug -> counts.merge(finding.rule() + " (" + bug + ")", finding.count(), Long::sum)));
        return counts.isEmpty()
                ? Optional.empty()
                : Optional.of(counts.entrySet().stream()
                        .map(each -> Formats.count(each.getValue(), "violation") + " of " + each.getKey())
                        .collect(Collectors.joining(", ", "excused as known: ", "")));
    }

    /** Describes a result that does not fail the run. */
    private String describe(ProtocolMode mode, TimeFormat times) {
        List<String> parts = new ArrayList<>();
        Optional<Finding> alarm =
                findings.stream().filter(finding -> !finding.excused()).findFirst();
        String checked = Formats.count(messages, "message") + ", " + Formats.count(elections, "election")
                + (syncs == 0 ? " (syncs not seen)" : ", " + Formats.count(syncs, "sync"))
                + (excused == 0 ? "" : ", " + Formats.count(excused, "case") + " excused");
        if (alarm.isPresent()) {
            parts.add(alarm.get().describe(times) + " With --protocol advisory, this leaves the verdict alone");
        } else if (!findings.isEmpty()) {
            parts.add("no new violation in " + checked);
        } else if (elections > 0) {
            parts.add("no violation in " + checked);
        }
        describeExcused(mode).ifPresent(parts::add);
        notApplicable.ifPresent(rules -> parts.add(Formats.count(rules.size(), "rule") + " not applicable"));
        gaps(mode).stream().findFirst().ifPresent(gap -> parts.add("not checked: " + gap));
        return String.join("; ", parts);
    }
}
