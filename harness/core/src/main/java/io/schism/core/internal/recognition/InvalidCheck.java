package io.schism.core.internal.recognition;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.linear.Linearizable;
import io.schism.results.spi.verdict.Failure;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One invalid check of a checker, which may combine several.
 *
 * @param checker the name of the workload's checker
 * @param index the position among the checker's {@linkplain Failure#invalidChecks invalid checks}
 */
record InvalidCheck(String checker, int index, CheckResult result) {
    static List<InvalidCheck> in(CheckResult run) {
        return Failure.invalidParts(run).stream().flatMap(InvalidCheck::of).toList();
    }

    static Stream<InvalidCheck> of(CheckResult part) {
        List<CheckResult> checks = Failure.invalidChecks(part);
        return IntStream.range(0, checks.size()).mapToObj(i -> new InvalidCheck(part.checker(), i, checks.get(i)));
    }

    /** Returns the same check in another result of the checker; empty if it is not invalid there. */
    Optional<InvalidCheck> within(CheckResult other) {
        return of(other)
                .filter(check -> check.index == index
                        && check.result.verdict() == Verdict.INVALID
                        && (check.result.equals(other) || check.result.checker().equals(result.checker())))
                .map(check -> new InvalidCheck(checker, index, check.result))
                .findFirst();
    }

    List<Failure> failures() {
        return Failure.of(checker, result);
    }

    Optional<CheckResult.Counts> counts() {
        return result.details(CheckResult.Counts.class);
    }

    Optional<Linearizable.Details> linearizability() {
        return result.details(Linearizable.Details.class);
    }

    long invalidKeyCount() {
        return linearizability().flatMap(Linearizable.Details::invalidKeyCount).orElse(1L);
    }

    boolean isLinearizability() {
        return linearizability().isPresent();
    }

    /** Returns whether the result has evidence for every violation that it counts. */
    boolean listsAllViolations() {
        return counts().filter(counts -> counts.total() == result.evidence().size())
                .isPresent();
    }

    /** Adds the keys that could not be examined as unexplained, and merges failures of the same kind. */
    List<Failure> withUnexamined(List<Failure> examined, long keys) {
        Failure unexamined = failures().get(0).withCount(keys);
        return Failure.merge(
                Stream.concat(examined.stream(), Stream.of(unexamined)).filter(failure -> failure.count() > 0));
    }
}
