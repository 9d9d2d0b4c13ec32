package io.schism.api.spi.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.verdict.old.Decision;
import io.schism.api.spi.verdict.old.RunVerdict;
import io.schism.api.spi.verdict.old.StorageFailure;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.results.spi.result.Attribution;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.result.MeasuredLimits;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.result.Problem;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.result.Scope;
import io.schism.results.spi.result.ScopeItem;
import io.schism.results.spi.result.ScopeText;
import io.schism.results.spi.result.TestTarget;
import io.schism.results.spi.store.CheckerList;
import io.schism.results.spi.verdict.Assessment;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.Status;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the {@link Judge} with the rule that it replaces, on generated observations. */
class OldRuleTest {
    private static final TestTarget TARGET = TestTarget.ofHistory("h");
    private static final List<ReferenceEvidence> COMPARISONS = List.of(
            new ReferenceEvidence.NoReference(), new ReferenceEvidence.OfLibrary(), ReferenceEvidence.Sampled.PENDING);

    @Test
    void agreesOnGeneratedRuns() {
        Set<String> seen = new HashSet<>();
        Random random = new Random(160);
        for (int i = 0; i < 20_000; i++) {
            Observed run = generate(random);
            List<Finding> findings = new ArrayList<>();
            List<Status> statuses =
                    random.nextBoolean() ? List.of(Status.values()) : List.of(Status.ACCEPTED, Status.OLD);
            for (Failure failure : random.nextInt(5) == 0 ? List.<Failure>of() : run.failures()) {
                Failure compared = (random.nextInt(9) == 0 ? failure.notExamined(3) : failure)
                        .withComparison(pick(random, COMPARISONS));
                findings.add(Finding.of(
                        "id" + findings.size(),
                        TARGET,
                        pick(random, statuses),
                        "why",
                        List.of(compared),
                        random.nextInt(6) == 0));
            }
            Result result = findings.isEmpty()
                    ? Judge.run(run, TARGET)
                    : Judge.run(run, Attribution.of(run.failures()), findings);
            CheckResult combined = oldResult(run);
            RunVerdict old = RunVerdict.of(
                    combined,
                    result.decided().stream()
                            .map(it -> new Decision(
                                    it.id(), it.status(), it.reason(), it.failures(), it.hasConsequences()))
                            .toList(),
                    run.failedFast());

            assertThat(List.of(
                            result.status(),
                            result.reason(),
                            result.assessment().rows().toString(),
                            run.obstacles(),
                            outline(CheckerList.combined(result))))
                    .as(() -> run + " " + findings)
                    .isEqualTo(List.of(
                            old.status(),
                            old.reason(),
                            old.assessment().rows().toString(),
                            io.schism.api.spi.verdict.old.Assessment.obstacles(combined),
                            outline(combined)));
            seen.add(result.status());
        }
        assertThat(seen).containsExactlyInAnyOrder("valid", "accepted", "unknown", "invalid");
    }

    private static List<String> outline(CheckResult result) {
        return Stream.concat(Stream.of(result), result.parts().stream())
                .map(it -> it.checker() + it.verdict() + it.reason())
                .toList();
    }

    private static CheckResult oldResult(Observed run) {
        CheckResult result = CheckResult.compose(
                "run",
                run.inOrder(it -> CheckResult.unknown(it.kind().id(), it.reason()), it -> it)
                        .toList());
        if (run.declared().isPresent()) {
            Optional<String> obstacle = run.scope().obstacle().map(ScopeText::obstacle);
            result = result.withParts(plus(
                    result,
                    obstacle.map(reason -> CheckResult.unknown("scope", reason)
                                    .withDetails(new Assessment.Obstacles(List.of("kill"))))
                            .orElse(CheckResult.valid("scope", "everything that was requested has been checked"))));
            if (obstacle.isPresent() && result.verdict() == Verdict.VALID) {
                result = result.withVerdict(Verdict.UNKNOWN, obstacle.get());
            }
        }
        if (run.limits().isPresent()) {
            MeasuredLimits measured = run.limits().get();
            Verdict verdict = measured.unmeasured()
                    ? Verdict.UNKNOWN
                    : measured.exceeded().isEmpty() ? Verdict.VALID : Verdict.INVALID;
            String reason = result.reason();
            if (verdict != Verdict.VALID && result.verdict() == Verdict.VALID) {
                reason = measured.summary();
            } else if (verdict == Verdict.INVALID && result.verdict() == Verdict.UNKNOWN) {
                reason += "; " + measured.summary();
            }
            result = CheckResult.of("run", result.verdict().and(verdict), reason, Map.of())
                    .withParts(plus(result, CheckResult.of("limits", verdict, measured.summary(), Map.of())));
        }
        return run.unwritten().isPresent()
                ? StorageFailure.addTo(result, run.unwritten().get().reason())
                : result;
    }

    private static List<CheckResult> plus(CheckResult result, CheckResult part) {
        return Stream.concat(result.parts().stream(), Stream.of(part)).toList();
    }

    private static Observed generate(Random random) {
        List<CheckResult> parts = new ArrayList<>();
        for (int i = random.nextInt(4); i >= 0; i--) {
            CheckResult violation = CheckResult.of("c" + i, Verdict.INVALID, "violation " + i, Map.of());
            parts.add(
                    switch (random.nextInt(12)) {
                        case 0 -> CheckResult.unknown("c" + i, "timeout " + i);
                        case 1 -> violation.withUnchecked(List.of("a key"));
                        case 2, 3, 4, 5 -> violation;
                        default -> CheckResult.valid("c" + i, "fine");
                    });
        }
        List<Problem> problems = new ArrayList<>();
        while (random.nextInt(7) == 0) {
            problems.add(new Problem(
                    Problem.Kind.values()[random.nextInt(Problem.Kind.STORAGE.ordinal())],
                    "problem " + problems.size(),
                    Optional.of("c" + random.nextInt(6))));
        }
        Observed run = Observed.of(CheckResult.compose("run", parts), problems, random.nextInt(8) == 0);
        if (random.nextBoolean()) {
            run = run.withScope(Scope.of(ScopeItem.checked(ScopeItem.Kind.FAULT, "kill", random.nextInt(4))
                    .requested()));
        }
        if (random.nextBoolean()) {
            run = run.withLimits(pick(
                    random,
                    List.of(
                            new MeasuredLimits("within", Map.of(), false),
                            new MeasuredLimits("unmeasured", Map.of(), true),
                            new MeasuredLimits("slow", Map.of("p99", "slow"), false),
                            new MeasuredLimits("slow; down", Map.of("p99", "slow", "outage", "down"), false))));
        }
        return random.nextInt(9) == 0 ? run.withUnwritten("disk full") : run;
    }

    private static <T> T pick(Random random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
