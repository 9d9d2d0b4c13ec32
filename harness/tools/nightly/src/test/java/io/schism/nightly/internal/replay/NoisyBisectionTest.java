package io.schism.nightly.internal.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.schism.core.spi.run.Replayer.Finding;
import io.schism.core.spi.run.Tally;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class NoisyBisectionTest {
    @Test
    void confidenceMatchesTheClosedForm() {
        NoisyBisection search = search(2, version -> version == 1 ? Finding.FAILED : Finding.PASSED);

        // After one failure and five passes, the odds that the older version is bad are B(2, 6) / B(2, 1) = 1 / 21.
        assertThat(search.passed(0)).isEqualTo(5);
        assertThat(search.confidence()).isCloseTo(21 / 22.0, within(1e-9));
    }

    @Test
    @Tag("slow")
    void isRightAsOftenAsItClaims() {
        Random random = new Random(1);
        int answers = 0;
        int right = 0;
        for (int i = 0; i < 2_000; i++) {
            int firstBad = random.nextInt(8);
            double rate = random.nextDouble();
            NoisyBisection search = search(
                    8, version -> version >= firstBad && random.nextDouble() < rate ? Finding.FAILED : Finding.PASSED);
            answers += search.oldestBad().isPresent() ? 1 : 0;
            right += search.oldestBad().orElse(-1) == firstBad ? 1 : 0;
        }

        assertThat(answers).isGreaterThan(1_700);
        assertThat((double) right / answers).isGreaterThan(NoisyBisection.CONFIDENCE);
    }

    @Test
    void neverCountsAnInconclusiveRunAsAPass() {
        NoisyBisection search = search(
                4, version -> version == 3 ? Finding.FAILED : version == 2 ? Finding.INCONCLUSIVE : Finding.PASSED);

        assertThat(search.oldestBad()).hasValue(3);
        assertThat(search.oldestSuspect()).isEqualTo(2);
    }

    @Test
    void givesUpIfTheNewestVersionNeverFails() {
        assertThat(search(3, version -> Finding.PASSED).oldestBad()).isEmpty();
    }

    private static NoisyBisection search(int versions, IntFunction<Finding> run) {
        List<Tally> tallies = new ArrayList<>(Collections.nCopies(versions, Tally.NONE));
        NoisyBisection search = new NoisyBisection(tallies);
        while (search.next().isPresent()) {
            int version = search.next().getAsInt();
            tallies.set(version, tallies.get(version).plus(run.apply(version)));
            search = new NoisyBisection(tallies);
        }
        return search;
    }
}
