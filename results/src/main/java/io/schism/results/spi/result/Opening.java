package io.schism.results.spi.result;

import io.schism.checkers.Verdict;
import io.schism.checkers.spi.check.Harm;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The first facts of a {@link Result}, in the words that the console, Markdown, JUnit XML and the pages share. They are
 * plain text, which each format escapes. Immutable.
 *
 * @param title such as {@code VALID without disk faults and Raft's rules}
 * @param verdict that of the result
 * @param color the verdict whose color the title has: never valid above a finding that harms a client
 * @param finding describes the worst finding; empty if there is none
 * @param gaps what was not tested, one clause each
 */
public record Opening(
        String title, Verdict verdict, Verdict color, String reason, Optional<String> finding, List<String> gaps) {
    public Opening {
        gaps = List.copyOf(gaps);
    }

    public static Opening of(Result result) {
        return new Opening(
                (result.status().toUpperCase(Locale.ROOT) + " " + result.qualifier()).strip(),
                result.verdict(),
                color(result.verdict(), result.findings().stream().map(Finding::harm)),
                result.reason(),
                result.findings().stream().findFirst().map(found -> found.lead().message()),
                ScopeText.gaps(result.scope()));
    }

    /** Returns the verdict whose color stands above findings with these harms. */
    public static Verdict color(Verdict verdict, Stream<Harm> harms) {
        return harms.anyMatch(harm -> harm.compareTo(Harm.BROKEN_RULE) < 0) ? verdict.and(Verdict.UNKNOWN) : verdict;
    }

    /** Returns a copy whose reason, finding and gaps have passed through a function, such as one that hides paths. */
    public Opening map(UnaryOperator<String> change) {
        return new Opening(
                title,
                verdict,
                color,
                change.apply(reason),
                finding.map(change),
                gaps.stream().map(change).toList());
    }

    /** Returns a copy with a reason that says more, such as a violation with its likely remedy. */
    public Opening withReason(String other) {
        return new Opening(title, verdict, color, other, finding, gaps);
    }

    /** Returns the finding that follows the reason; empty if there is none, or the reason quotes it. */
    public Optional<String> furtherFinding() {
        return finding.filter(message -> !reason.contains(message));
    }

    /** Returns the gaps in one sentence, without a label or a period; empty if there are none. */
    public Optional<String> notTested() {
        return gaps.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", gaps));
    }
}
