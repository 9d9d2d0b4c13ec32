package io.schism.results.spi.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.results.SampleRuns;
import io.schism.results.spi.run.RunRecord;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FaultsAtViolationTest {
    private static final RunRecord RUN = SampleRuns.invalid(300);

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            1  ; No recorded fault was active at the violation (1.000 s), and none came before it.
            8  ; Active at the violation (8.000 s): "partition n1,n2 | n3,n4,n5", "kill n4".
            12 ; No recorded fault was active at the violation (12.000 s). The last one, "kill n4", \
            ended at 11.000 s.
            21 ; Active at the violation (21.000 s): "partition n3 | rest" (not verified).
            40 ; Active at the violation (40.000 s): "kill n1".
            """)
    void namesTheActiveFaultsOrSaysThatThereWasNone(long seconds, String sentence) {
        assertThat(FaultsAtViolation.at(RUN, List.of(), seconds * 1_000_000_000))
                .hasValue(sentence);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            write n1 -> nothing, read n2                   ; no fault was active at the violation (step 2), and none came
            stop n1    -> write 1 fails, cut n2 n3, tick n2; (step 3): "stop n1", "cut n2 n3".
            stop n1, stop n2, start n1                     ; (step 3): "stop n2".
            cut n1 n2, cut n2 n1, heal-link n2 n1          ; (step 3): "cut n1 n2".
            tick n1, crash n1                              ; (step 2): "crash n1".
            drop vote n1>n2, tick n1                       ; The last one, "drop vote n1>n2", ended in step 1.
            hold-sync n1, hold-sync n2, sync n2            ; (step 3): "hold-sync n1".
            hold-sync n1, power n1 tear=50, read n1        ; The last one, "power n1 tear=50", ended in step 2.
            park n1 A:b skip=1, park n1 C:d, unpark n1 A:b ; (step 3): "park n1 C:d".
            park n1 A:b, stop n1                           ; (step 2): "stop n1".
            crash-at n2 sync, write n2, start n2, read n2  ; The last one, "crash-at n2 sync", ended in step 3.
            stop n2, fail-at n2 read, start n2             ; (step 3): "fail-at n2 read".
            stop n2, cut n1 n3, heal                       ; The last one, "cut n1 n3", ended in step 3.
            stop n2, restore, read n2                      ; The last one, "restore", ended in step 2.
            """)
    void followsTheStepsThatBeginAndEndFaults(String schedule, String part) {
        List<String> steps = List.of(schedule.split(", "));

        assertThat(FaultsAtViolation.inStep(steps, steps.size())).contains(part);
    }
}
