package io.schism.checkers.internal.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Lines;
import io.schism.checkers.Verdict;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MutualExclusionTest {
    private static CheckResult check(String text) {
        return new MutualExclusion().check(Lines.history(text.replace('~', '\n')), Budget.ofDefaults());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 invoke acquire ~ 0 ok acquire ~ 0 invoke release ~ 0 ok release ~ 1 invoke acquire ~ 1 ok acquire       | VALID
            0 invoke acquire ~ 0 ok acquire ~ 1 invoke acquire ~ 1 ok acquire ~ 0 invoke release ~ 0 ok release       | INVALID
            0 invoke acquire ~ 0 ok acquire ~ 1 invoke acquire ~ 1 ok acquire ~ 0 invoke release ~ 0 info release     | INVALID
            0 invoke acquire ~ 0 ok acquire ~ 1 invoke acquire ~ 1 ok acquire ~ 0 invoke release ~ 0 fail release     | INVALID
            0 invoke acquire ~ 0 ok acquire ~ 1 invoke acquire ~ 0 invoke release ~ 1 ok acquire ~ 0 ok release       | VALID
            0 invoke acquire ~ 0 info acquire ~ 1 invoke acquire ~ 1 ok acquire                                       | VALID
            0 invoke acquire ~ 0 fail acquire ~ 1 invoke acquire ~ 1 ok acquire                                       | VALID
            0 invoke acquire ~ 0 ok acquire ~ 1 invoke acquire ~ 1 ok acquire                                         | VALID
            0 invoke acquire ~ 0 ok acquire ~ 1 invoke acquire ~ 1 ok acquire ~ 0 invoke read ~ 0 ok read             | INVALID
            0 invoke acquire ~ 0 ok acquire ~ 1 invoke acquire ~ 1 ok acquire ~ 0 invoke read ~ 0 info read           | VALID
            0 invoke acquire ~ 0 ok acquire ~ 1 invoke acquire ~ 1 info acquire ~ 0 invoke release ~ 0 ok release     | VALID
            0 invoke acquire [a] 1 ~ 0 ok acquire [a] 1 ~ 1 invoke acquire [b] 1 ~ 1 ok acquire [b] 1 ~ 0 invoke release [a] 1 | VALID
            0 invoke acquire ~ 0 info acquire                                                                         | UNKNOWN
            0 invoke acquire ~ 0 ok acquire ~ 0 invoke release ~ 0 info release ~ 0 invoke acquire ~ 0 ok acquire ~ 1 invoke acquire ~ 1 ok acquire ~ 0 invoke read ~ 0 ok read | INVALID
            0 invoke release ~ 0 info release ~ 0 invoke acquire ~ 0 ok acquire ~ 1 invoke acquire ~ 1 ok acquire ~ 0 invoke release ~ 0 fail release | VALID
            0 invoke release ~ 0 info release ~ 0 invoke acquire ~ 0 ok acquire ~ 1 invoke acquire ~ 1 ok acquire ~ 0 invoke release ~ 0 ok release | INVALID
            1 invoke release ~ 1 info release ~ 0 invoke acquire ~ 0 ok acquire ~ 1 invoke acquire ~ 1 ok acquire ~ 0 invoke release ~ 0 fail release | INVALID
            1 invoke release ~ 1 info release ~ 1 invoke acquire ~ 0 invoke acquire ~ 0 ok acquire ~ 1 ok acquire ~ 0 invoke release ~ 0 ok release | VALID
            1 invoke release ~ 1 info release ~ 1 invoke acquire ~ 0 invoke acquire ~ 0 ok acquire ~ 1 ok acquire ~ 0 invoke release ~ 0 ok release ~ 1 invoke release ~ 1 ok release | INVALID
            1 invoke release ~ 1 info release ~ 1 invoke acquire ~ 0 invoke acquire ~ 0 ok acquire ~ 1 ok acquire ~ 1 invoke release ~ 1 ok release ~ 0 invoke release ~ 0 ok release | INVALID
            1 invoke release ~ 1 info release ~ 1 invoke acquire ~ 0 invoke acquire ~ 0 ok acquire ~ 1 ok acquire ~ 1 invoke release ~ 1 ok release | VALID
            1 invoke release ~ 1 info release ~ 1 invoke acquire ~ 0 invoke acquire ~ 0 ok acquire ~ 1 ok acquire ~ 0 invoke release ~ 0 ok release ~ 1 invoke release ~ 1 fail release | VALID
            """)
    void returnsExpectedVerdict(String text, Verdict expected) {
        assertThat(check(text).verdict()).isEqualTo(expected);
    }

    @Test
    void acceptsEveryHistoryOfACorrectLockWhoseTimedOutCallsTakeEffectLate() {
        for (int seed = 0; seed < 5_000; seed++) {
            String history = correctLock(new Random(seed));

            assertThat(check(history).verdict())
                    .as("seed %d: %s", seed, history)
                    .isNotEqualTo(Verdict.INVALID);
        }
    }

    /** Simulates three processes that go on after a timeout. Each call takes effect once, at any later step. */
    private static String correctLock(Random random) {
        record Call(int id, int process, String f) {}
        List<String> lines = new ArrayList<>();
        List<Call> undelivered = new ArrayList<>();
        Map<Integer, Call> open = new HashMap<>();
        Map<Call, String> outcomes = new HashMap<>();
        int owner = -1;
        for (int step = 0; step < 80; step++) {
            int process = random.nextInt(3);
            Call call = open.get(process);
            if (!undelivered.isEmpty() && random.nextInt(3) == 0) {
                Call next = undelivered.remove(random.nextInt(undelivered.size()));
                boolean acquires = next.f().equals("acquire");
                boolean succeeds = owner == (acquires ? -1 : next.process());
                owner = !succeeds ? owner : acquires ? next.process() : -1;
                outcomes.put(next, succeeds ? "ok" : "fail");
            } else if (call == null) {
                Call next = new Call(step, process, random.nextBoolean() ? "acquire" : "release");
                open.put(process, next);
                undelivered.add(next);
                lines.add(process + " invoke " + next.f());
            } else if (outcomes.containsKey(call) || random.nextInt(3) == 0) {
                open.remove(process);
                lines.add(process + " " + outcomes.getOrDefault(call, "info") + " " + call.f());
            }
        }
        return String.join(" ~ ", lines);
    }

    @Test
    void namesBothHolders() {
        CheckResult result = check(
                "0 invoke acquire ~ 0 ok acquire ~ 1 invoke acquire ~ 1 ok acquire ~ 0 invoke release ~ 0 ok release");

        assertThat(result.reason())
                .isEqualTo("Lock held twice: process 1 acquired the lock, while process 0 still held it");
        assertThat(result.evidence().get(0).operations()).hasSize(5);
    }
}
