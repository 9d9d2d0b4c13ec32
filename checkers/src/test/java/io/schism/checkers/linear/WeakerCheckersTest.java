package io.schism.checkers.linear;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Trials;
import io.schism.checkers.Verdict;
import io.schism.checkers.catalog.CheckerCatalog;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.catalog.Models;
import io.schism.checkers.history.History;
import io.schism.checkers.oracle.RandomHistories;
import io.schism.checkers.oracle.ReferenceModel;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A linearizable history satisfies every weaker guarantee, so no weaker checker may report it as invalid. */
@Tag(Trials.TAG)
@Tag("slow")
class WeakerCheckersTest {
    private static final int HISTORIES = Trials.of(4_000);

    @ParameterizedTest
    @CsvSource({
        "growing set, set, set-full",
        "growing set, set, final-set",
        "set, set, set-full",
        "set, set, final-set",
        "counter, counter, counter-bounds",
        "fifo-queue, fifo-queue, total-queue",
        "unordered-queue, unordered-queue, total-queue",
        "mutex, mutex, lock",
        "fencing-lock, fencing-lock, lock",
        "fencing-lock, fencing-lock, fencing",
    })
    void neverReportInvalidWhenHistoryIsLinearizable(String kind, String model, String checker) {
        CheckerOptions strict = CheckerOptions.ofDefaults().withConsistency(List.of("linearizable"));
        int valid = 0;
        int invalid = 0;
        for (long seed = 0; seed < HISTORIES; seed++) {
            Random random = new Random(seed);
            History history = RandomHistories.generate(ReferenceModel.named(kind), random, 3, 3 + random.nextInt(8));
            Verdict linearizable = Linearizable.of(Models.named(model))
                    .check(history, Budget.ofDefaults())
                    .verdict();

            CheckResult result = CheckerCatalog.named(checker, strict).check(history, Budget.ofDefaults());

            invalid += result.verdict() == Verdict.INVALID ? 1 : 0;
            if (linearizable == Verdict.VALID) {
                valid++;
                assertThat(result.verdict())
                        .as("seed %d: %s %s", seed, result.reason(), history.operations())
                        .isNotEqualTo(Verdict.INVALID);
            }
        }
        assertThat(valid).isPositive();
        assertThat(invalid).isPositive();
    }
}
