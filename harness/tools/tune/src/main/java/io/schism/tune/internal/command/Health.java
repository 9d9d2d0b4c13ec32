package io.schism.tune.internal.command;

import io.schism.api.system.timeouts.Timeouts;
import io.schism.base.spi.text.Formats;
import io.schism.results.spi.result.ScopeText;
import io.schism.tune.internal.Advisor;
import io.schism.tune.internal.StallProfile;
import io.schism.tune.internal.observation.ClusterLogs;
import io.schism.tune.internal.observation.ClusterMetrics;
import io.schism.tune.internal.observation.Histogram;
import io.schism.tune.internal.observation.LeaderlessMembers;
import io.schism.tune.internal.observation.Observations;
import io.schism.tune.internal.observation.ObservedProblem;
import io.schism.tune.internal.observation.ObservedProblem.Kind;
import io.schism.tune.internal.observation.Pauses;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import shaded.schism.com.fasterxml.jackson.annotation.JsonIgnore;

/**
 * Says whether a cluster is healthy. Unlike the advice on timeouts, this needs no simulation and no long period.
 *
 * @param status {@code healthy}, {@code unhealthy}, or {@code unknown} if the data could have missed a problem
 */
record Health(String status, String summary, List<Problem> problems) {
    /** Further quotes would not fit on one screen. The JSON has them all. */
    private static final int MAX_QUOTED = 4;

    /** A longer message is printed as a list. */
    private static final int MAX_MESSAGE_LENGTH = 180;

    private static final int MAX_SUBJECTS = 5;

    /** Fewer unexplained events, or fewer slow operations behind a p99, may be chance. */
    private static final int MIN_EVENTS = 3;

    /**
     * All findings of one kind.
     *
     * @param tolerable whether it was intended, or is brief and occurs less than once a week; slow requests, in one
     *     minute of ten
     * @param inconclusive whether it rules out a healthy cluster without proving a problem
     * @param members the members to blame, the worst first
     * @param subjects each member or message with its measurements, of which the message may omit some
     */
    record Problem(
            String id,
            @JsonIgnore String title,
            boolean tolerable,
            boolean inconclusive,
            List<String> members,
            List<String> subjects,
            String message,
            String action,
            List<String> evidence) {}

    static Health of(Observations observed) {
        List<ObservedProblem> findings = new ArrayList<>();
        observed.logs().ifPresent(logs -> findings.addAll(logs.findings()));
        observed.measured().forEach(member -> findings.addAll(ofMember(member, observed)));
        observed.metrics()
                .filter(metrics -> !metrics.witness().isExcerpt())
                .ifPresent(metrics -> findings.add(leaderChanges(metrics, observed)));
        if (LeaderlessMembers.of(observed)
                .filter(members -> members.quorum() == LeaderlessMembers.QuorumState.INTACT)
                .isPresent()) {
            findings.replaceAll(finding -> finding.kind() == Kind.NO_QUORUM ? finding.as(Kind.CUT_OFF) : finding);
        }
        List<Problem> problems = Pauses.joined(findings).stream()
                .filter(finding -> finding.count() > 0)
                .sorted(Comparator.comparing(
                                (ObservedProblem finding) -> finding.longest().toSeconds())
                        .thenComparing(ObservedProblem::count)
                        .reversed())
                .collect(Collectors.groupingBy(ObservedProblem::kind, TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                // Brief pauses are common on a busy host, and seldom the cause of anything else.
                .sorted(Comparator.comparing(same -> same.get(0).kind() == Kind.PAUSES
                        && same.get(0).longest().toSeconds() == 0))
                .map(same -> problem(same.get(0).kind(), same, observed.span()))
                .sorted(Comparator.comparing(Problem::tolerable).thenComparing(Problem::inconclusive))
                .toList();
        List<Problem> serious =
                problems.stream().filter(problem -> !problem.tolerable).toList();
        String data = " in " + (observed.span().isZero() ? "the" : ClusterDiagnosis.span(observed.span()) + " of")
                + " data from "
                + Formats.count(observed.membersCovering(Duration.ZERO), "member") + "."
                + observed.logs()
                        .map(ClusterLogs::effects)
                        .filter(count -> count > 0)
                        .map(count ->
                                " Not listed: " + Formats.count(count, "warning") + " that another event explains.")
                        .orElse("")
                + ScopeText.gaps(DataScope.of(observed)).stream()
                        .map(gap -> " Not tested: " + gap + ".")
                        .collect(Collectors.joining());
        if (serious.stream().anyMatch(problem -> !problem.inconclusive)) {
            return new Health("unhealthy", Formats.count(serious.size(), "problem") + data, problems);
        }
        if (problems.stream().anyMatch(Problem::inconclusive)) {
            return new Health("unknown", "Some events are unexplained" + data, problems);
        }
        if (observed.membersWithGaps() > 0) {
            String gaps = " The logs of " + Formats.count(observed.membersWithGaps(), "member")
                    + " are missing or cover only part of that time; collect one file for each member, over a longer"
                    + " time, or state a smaller cluster with --nodes.";
            return new Health("unknown", "No cause was identified" + data + gaps, problems);
        }
        return Objection.toInput(observed).isEmpty()
                ? new Health(
                        "healthy",
                        (problems.isEmpty() ? "No problem" : "Only rare or intended events") + data,
                        problems)
                : new Health("unknown", "No cause was identified" + data + " The data may be incomplete.", problems);
    }

    private static Problem problem(Kind kind, List<ObservedProblem> findings, Duration span) {
        long count = findings.stream().mapToLong(ObservedProblem::count).sum();
        boolean fewSamples = (kind == Kind.SLOW_FSYNC || kind == Kind.SLOW_COMMIT)
                && !Advisor.isRare(count, span)
                && findings.stream()
                        .allMatch(slow ->
                                slow.count() < MIN_EVENTS && slow.longest().compareTo(ObservedProblem.OUTAGE) < 0);
        boolean inconclusive = switch (kind) {
            case UNKNOWN_WARNINGS, APPLICATION_MESSAGES, UNLOGGED_RESTART -> true;
            case UNKNOWN_ERRORS, UNEXPLAINED_ELECTIONS -> count < MIN_EVENTS || Advisor.isRare(count, span);
            default -> fewSamples;
        };
        boolean minor = switch (kind) {
            case REMOVED_LEADER, MEMBERSHIP_CHANGE, MAINTENANCE -> true;
            // These are states that last, rather than events that recur.
            case NO_QUORUM,
                    CUT_OFF,
                    NO_PRE_VOTE,
                    QUOTA,
                    DISK_ERROR,
                    CORRUPTION,
                    CERTIFICATE,
                    MISMATCH,
                    DOWN,
                    RESOURCES,
                    FATAL_ERROR -> false;
            case SLOW_REQUESTS -> findings.stream().allMatch(minutes -> 10 * minutes.count() <= span.toMinutes());
            default -> Advisor.isRare(count, span);
        };
        List<String> subjects =
                findings.stream().map(ObservedProblem::subject).distinct().toList();
        return new Problem(
                TuneJson.id(kind),
                kind.title,
                minor && !inconclusive && findings.get(0).longest().compareTo(ObservedProblem.OUTAGE) < 0,
                inconclusive,
                findings.stream()
                        .map(ObservedProblem::member)
                        .filter(name -> !name.isEmpty())
                        .distinct()
                        .toList(),
                subjects,
                kind.title + ": " + ClusterDiagnosis.abbreviated(subjects) + ".",
                fewSamples ? "That may be chance; measure for longer." : kind.action,
                findings.get(0).evidence().stream().toList());
    }

    /** Returns what the metrics of a member show. Logs of the same time describe stalls and restarts better. */
    private static List<ObservedProblem> ofMember(ClusterMetrics.Member member, Observations observed) {
        List<ObservedProblem> findings = new ArrayList<>();
        String name = member.name();
        findings.add(slowDisk(Kind.SLOW_FSYNC, name, member.logSyncs(), Duration.ofMillis(10)));
        findings.add(slowDisk(Kind.SLOW_COMMIT, name, member.commits(), Duration.ofMillis(25)));
        findings.add(counted(Kind.NO_QUORUM, name, member.leaderless() ? 1 : 0));
        if (!member.isExcerpt()
                && observed.logs()
                        .filter(logs ->
                                logs.span().toSeconds() >= 0.9 * member.span().toSeconds())
                        .isEmpty()) {
            long slow = member.logSyncs().countAbove(StallProfile.LONG);
            findings.add(new ObservedProblem(
                    Kind.SLOW_DISK,
                    name,
                    counted(Kind.SLOW_DISK, name, slow).subject(),
                    slow,
                    longest(member.logSyncs()),
                    Optional.empty()));
            findings.add(counted(
                    Kind.PAUSES, name, slow > 0 ? 0 : member.lateHeartbeats().orElse(0L)));
            findings.add(counted(Kind.UNEXPLAINED_RESTARTS, name, member.restarts() > 1 ? member.restarts() : 0));
        }
        return findings;
    }

    /** Counts the slow operations, if the p99 exceeds the limit wherever it lies in its bucket. */
    private static ObservedProblem slowDisk(Kind kind, String member, Histogram times, Duration limit) {
        Duration bound = times.lowerBound(99);
        long slow = bound.compareTo(limit) >= 0 ? times.countAbove(limit) : 0;
        String subject = member + " (above " + Timeouts.format(bound) + ", about "
                + Timeouts.format(times.percentile(99).orElse(Duration.ZERO))
                + (slow < MIN_EVENTS ? ", in " + slow + " of " + times.count() : "")
                + ")";
        return new ObservedProblem(kind, member, subject, slow, longest(times), Optional.empty());
    }

    /** Returns a time that the slowest operation is certain to have exceeded. */
    private static Duration longest(Histogram times) {
        return times.last().map(Histogram.Bucket::low).orElse(Duration.ZERO);
    }

    /** A member counts each return to its leader as a change, so one with a bad link counts more than the others. */
    private static ObservedProblem leaderChanges(ClusterMetrics metrics, Observations observed) {
        ClusterMetrics.Member witness = metrics.witness();
        long changes = witness.leaderChanges().orElse(0L);
        long others = metrics.members().stream()
                .filter(other -> !other.equals(witness))
                .filter(other ->
                        other.span().toSeconds() >= 0.9 * witness.span().toSeconds())
                .flatMap(other -> other.leaderChanges().stream())
                .max(Long::compare)
                .orElse(changes);
        if (changes > 2 * others + 2) {
            String subject = witness.name() + " (" + changes + " leader changes, against " + others + " on the others)";
            return new ObservedProblem(
                    Kind.FLAPPING_LINK, witness.name(), subject, changes - others, Duration.ZERO, Optional.empty());
        }
        long logged = observed.logs()
                .map(logs -> logs.elections().size() + logs.reconnections())
                .orElse(0L);
        long explained = Math.max(logged, metrics.total(ClusterMetrics.Member::restarts));
        long rest = changes - explained;
        return new ObservedProblem(
                Kind.LEADER_CHANGES,
                "",
                "seen by " + witness.name() + " (" + Formats.count(rest, "time") + ")",
                rest,
                Duration.ZERO,
                Optional.empty());
    }

    private static ObservedProblem counted(Kind kind, String member, long count) {
        return ObservedProblem.counted(kind, member, count, Optional.empty());
    }

    /** Returns the problems that make the cluster unhealthy, the worst first. */
    List<Problem> serious() {
        return problems.stream()
                .filter(problem -> !problem.tolerable && !problem.inconclusive)
                .toList();
    }

    /** Returns the first problem that makes the cluster unhealthy. */
    Optional<Problem> worst() {
        return serious().stream().findFirst();
    }

    /** Returns the status, and then each problem with its action and its evidence. */
    List<String> lines() {
        List<String> lines = new ArrayList<>(List.of(status.toUpperCase(Locale.ROOT) + "  " + summary));
        for (Problem problem : problems) {
            if (problem.message.length() <= MAX_MESSAGE_LENGTH || problem.subjects.size() == 1) {
                lines.add("  " + (problem.tolerable ? "(Tolerable) " : "") + problem.message + " " + problem.action);
            } else {
                lines.add("  " + (problem.tolerable ? "(Tolerable) " : "") + problem.title + ". " + problem.action);
                problem.subjects.stream().limit(MAX_SUBJECTS).forEach(subject -> lines.add("    - " + subject));
                if (problem.subjects.size() > MAX_SUBJECTS) {
                    lines.add("    - and " + (problem.subjects.size() - MAX_SUBJECTS) + " more; see --json");
                }
            }
            if (problems.indexOf(problem) < MAX_QUOTED) {
                problem.evidence.forEach(quote -> lines.add("    " + quote));
            }
        }
        return lines;
    }
}
