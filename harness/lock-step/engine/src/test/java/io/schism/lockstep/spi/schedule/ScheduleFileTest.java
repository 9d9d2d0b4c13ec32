package io.schism.lockstep.spi.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.schism.base.InputException;
import io.schism.lockstep.spi.schedule.ScheduleFile.Line;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScheduleFileTest {
    private static final String HEADER = "system etcd\ncluster voters=3\n";

    @Test
    void readsEveryKindOfStepThatItWrites() {
        List<Line> lines = new ArrayList<>();
        for (StepKind kind : StepKind.values()) {
            boolean delivers = kind.namesMessage();
            ScheduleStep step = new ScheduleStep(
                    kind, ClusterShape.nodes(kind.nodes()), delivers ? "pre-vote" : kind.example(), delivers ? 2 : 0);
            lines.add(new Line(step, Optional.of("vote to n2 (term=3); write 1 succeeds")));
            lines.add(new Line(step, Optional.empty()));
        }
        ScheduleFile written = new ScheduleFile("etcd", new ClusterShape(4, 1, true, Map.of("pre-vote", "off")), lines);

        assertThat(ScheduleFile.parse(written.format(List.of("A comment\nheal"))))
                .isEqualTo(written);
    }

    @Test
    void refusesADamagedScheduleOrReadsOneThatItCanWriteAgain() {
        long seed = 1;
        Random random = new Random(seed);
        List<Line> steps = Stream.of(StepKind.values())
                .map(kind -> new ScheduleStep(
                        kind,
                        ClusterShape.nodes(kind.nodes()),
                        kind.namesMessage() ? "vote" : kind.example(),
                        kind.namesMessage() ? 2 : 0))
                .map(step -> new Line(step, Optional.of("nothing")))
                .toList();
        List<String> pieces =
                List.of("", " ", "\n", "\t", "->", ">", "#", "=", "-1", "0", "99999999999999999999", "n9", "é", "\0");
        int accepted = 0;
        for (int trial = 0; trial < 2_000; trial++) {
            StringBuilder text = new StringBuilder(HEADER + "set a=b\n" + steps.get(random.nextInt(steps.size())));
            int start = random.nextInt(text.length());
            text.replace(start, start + random.nextInt(3), pieces.get(random.nextInt(pieces.size())));
            ScheduleFile schedule;
            try {
                schedule = ScheduleFile.parse(text.toString());
            } catch (InputException refused) {
                assertThat(refused).as("seed %d: %s", seed, text).hasMessageNotContaining("\n");
                continue;
            }
            accepted++;
            assertThat(ScheduleFile.parse(schedule.format(List.of())))
                    .as("seed %d: %s", seed, text)
                    .isEqualTo(schedule);
        }
        assertThat(accepted).isPositive();
    }

    @Test
    void needsNeitherLearnersNorDisksNorRecordings() {
        ScheduleFile schedule = ScheduleFile.parse(HEADER + "  timeout   n2\n\n# a comment\ndeliver vote n2>n1\n");

        assertThat(schedule.shape()).isEqualTo(new ClusterShape(3, 0, false, Map.of()));
        assertThat(schedule.lines())
                .map(line -> line.step().toString())
                .containsExactly("timeout n2", "deliver vote n2>n1");
    }

    @ParameterizedTest
    @CsvSource({
        "timout n1, line 3: unknown step",
        "timeout, line 3: timeout takes one node",
        "settle n1, line 3: settle takes no node",
        "crash ../n1, line 3: nodes are named n1 to n9",
        "deliver vote n1 n2, line 3: deliver has the form",
        "deliver vote n1>n2 newer=-1, line 3: deliver has the form",
        "crash-at n1 fsync, line 3: crash-at has the form crash-at n1 sync skip=1",
        "power n1 undo=101, line 3: power has the form",
        "park n1, line 3: park has the form",
        "cluster voters=5, line 3: expected",
        "set election-timeout, line 3: expected",
        "'', at least one step"
    })
    void namesTheMalformedLine(String line, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ScheduleFile.parse(HEADER + line))
                .withMessageContaining(message);
    }

    @Test
    void rejectsAClusterThatIsTooLarge() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ScheduleFile.parse("system etcd\ncluster voters=6\nheal"))
                .withMessageContaining("line 2: a cluster has 1 to 5 voters");
    }
}
