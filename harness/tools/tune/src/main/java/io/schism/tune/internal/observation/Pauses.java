package io.schism.tune.internal.observation;

import io.schism.api.system.timeouts.Timeouts;
import io.schism.tune.internal.observation.ObservedProblem.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Joins the traces of pauses into one problem. A paused member sometimes logs its pause, and sometimes only its peers
 * notice the silence.
 */
public final class Pauses {
    private static final Set<Kind> TRACES = Set.of(Kind.PAUSES, Kind.SILENT_LEADER, Kind.UNRESPONSIVE);

    /** A silence that the peers have noticed ranks with the long pauses, although its length is unknown. */
    private static final Duration NOTICED = Duration.ofSeconds(1);

    private Pauses() {}

    /** Returns the findings with one for the pauses of each member, if they left traces of several kinds. */
    public static List<ObservedProblem> joined(List<ObservedProblem> findings) {
        List<ObservedProblem> traces = findings.stream()
                .filter(finding -> TRACES.contains(finding.kind()) && finding.count() > 0)
                .toList();
        if (traces.stream().map(ObservedProblem::kind).distinct().count() < 2) {
            return findings;
        }
        List<ObservedProblem> joined = new ArrayList<>(findings);
        joined.removeAll(traces);
        traces.stream()
                .collect(Collectors.groupingBy(ObservedProblem::member, TreeMap::new, Collectors.toList()))
                .forEach((member, own) -> joined.addAll(
                        own.stream().allMatch(trace -> trace.kind() == Kind.PAUSES)
                                ? own
                                : List.of(join(member, own))));
        return joined;
    }

    private static ObservedProblem join(String member, List<ObservedProblem> traces) {
        ObservedProblem worst = Collections.max(traces, Comparator.comparing(ObservedProblem::longest));
        long silent = count(traces, Kind.SILENT_LEADER);
        long times = count(traces, Kind.PAUSES) + silent;
        List<String> facts = new ArrayList<>();
        if (times > 1) {
            facts.add(times + " times");
        }
        if (worst.longest().compareTo(ObservedProblem.OUTAGE) >= 0) {
            facts.add("for up to " + Timeouts.format(worst.longest()));
        }
        if (silent > 0) {
            facts.add((silent == times ? "" : silent + " ") + "unlogged, perhaps isolated");
        }
        // Several warnings of the peers belong to one pause, so they are not counted as times.
        if (count(traces, Kind.UNRESPONSIVE) > 0) {
            facts.add("did not respond to its peers");
        }
        return new ObservedProblem(
                Kind.PAUSES,
                member,
                (member.isEmpty() ? "an unknown member" : member) + " (" + String.join("; ", facts) + ")",
                traces.stream().mapToLong(ObservedProblem::count).sum(),
                Collections.max(List.of(worst.longest(), NOTICED)),
                worst.evidence());
    }

    private static long count(List<ObservedProblem> traces, Kind kind) {
        return traces.stream()
                .filter(trace -> trace.kind() == kind)
                .mapToLong(ObservedProblem::count)
                .sum();
    }
}
