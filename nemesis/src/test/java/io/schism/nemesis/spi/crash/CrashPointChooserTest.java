package io.schism.nemesis.spi.crash;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.nemesis.control.DiskControl.FileOperation;
import io.schism.nemesis.control.DiskControl.FileOperation.Kind;
import io.schism.nemesis.control.DiskControl.FileOperation.Phase;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.spi.crash.CrashPoint.Situation;
import io.schism.nemesis.spi.crash.CrashPoint.Step;
import io.schism.nemesis.spi.crash.CrashPointChooser.Crash;
import io.schism.nemesis.spi.crash.CrashPointEntry.Attempt;
import io.schism.nemesis.spi.crash.CrashPointEntry.CrashOutcome;
import io.schism.nemesis.spi.event.PathPattern;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CrashPointChooserTest {
    private static final Step APPEND = new Step(Kind.WRITE, "log");
    private static final Step PURGE = new Step(Kind.UNLINK, "log");

    @ParameterizedTest
    @CsvSource({
        "log/00000000000000af-0000000000000c1e.seg, log/#.seg",
        "0c415300-aaaa-4000-8000-00000000000b/image.3_70.md5, #/image.#.md5",
        "data/tmp4711, data/tmp#",
        "a[b]c, a*b*c"
    })
    void masksWhatVariesInPaths(String path, String pattern) {
        FileOperation operation =
                new FileOperation(new Node("n1"), Kind.SYNC, Phase.BEFORE, path, "", 1, 0, ByteBuffer.allocate(0));

        assertThat(Step.of(operation).pattern()).isEqualTo(pattern);
        assertThat(PathPattern.matcher(pattern)).accepts(path).rejects(path + ".tmp");
    }

    @Test
    void identifiesLogLinesByTheirFirstPhrase() {
        assertThat(Step.ofLogLine("{\"level\":\"info\",\"msg\":\"7f3a saved image at 17\"}"))
                .contains(new Step(null, "saved image at"));
        assertThat(Step.ofLogLine("12:00:01 INFO 17")).isEmpty();
    }

    @Test
    void repeatsNothingAcrossRunsWhileSomethingIsUntried() {
        List<Crash> tried = new ArrayList<>();
        for (int run = 0; run < 10; run++) {
            CrashPointChooser chooser = new CrashPointChooser(new Random(1));
            tried.forEach(crash -> chooser.count(
                    new CrashPointEntry(crash.point(), new Attempt(crash.mode(), "n1", 1, CrashOutcome.RECOVERED))));
            chooser.passed(Situation.LOAD, APPEND);
            chooser.passed(Situation.SNAPSHOT, PURGE);
            tried.add(chooser.next().orElseThrow());
        }

        assertThat(tried).doesNotHaveDuplicates();
        assertThat(tried.get(0).point()).isNotEqualTo(tried.get(1).point());
    }

    @Test
    void hitsEveryStepOnceAndCheaplyBeforeRepeatingOne() {
        CrashPointChooser chooser = new CrashPointChooser(new Random(1));
        Step replace = new Step(Kind.RENAME, "state");
        chooser.passed(Situation.CATCH_UP, replace);
        chooser.passed(Situation.SNAPSHOT, replace);
        chooser.passed(Situation.LOG_ROLL, PURGE);

        Crash first = chooser.next().orElseThrow();
        chooser.count(new CrashPointEntry(first.point(), new Attempt(first.mode(), "n1", 1, CrashOutcome.RECOVERED)));

        assertThat(first.point()).isEqualTo(new CrashPoint(Situation.SNAPSHOT, replace));
        assertThat(chooser.next().orElseThrow().point().step()).isEqualTo(PURGE);
    }

    @Test
    void continuesARecoveryOnlyWithStepsThatWereNeverHit() {
        CrashPointChooser chooser = new CrashPointChooser(new Random(1));
        chooser.passed(Situation.LOAD, APPEND);
        Crash first = chooser.next().orElseThrow();
        chooser.passedAfter(first, PURGE);

        Crash second = chooser.nextAfter(first, PURGE, List.of()).orElseThrow();

        assertThat(second.point()).isEqualTo(new CrashPoint(Situation.RECOVERY, PURGE));
        assertThat(chooser.nextAfter(second, PURGE, List.of(second))).isEmpty();
        chooser.count(new CrashPointEntry(second.point(), new Attempt(second.mode(), "n1", 1, CrashOutcome.RECOVERED)));
        assertThat(chooser.nextAfter(first, PURGE, List.of())).isEmpty();
    }

    @Test
    void leavesAStepToTheLoadUntilItIsMissedThere() {
        CrashPointChooser chooser = new CrashPointChooser(new Random(1));
        chooser.passed(Situation.LOAD, APPEND);
        chooser.passed(Situation.SNAPSHOT, APPEND);
        Crash first = chooser.next().orElseThrow();

        assertThat(chooser.points()).containsExactly(first.point());
        assertThat(chooser.nextAfter(first, APPEND, List.of())).isEmpty();
        chooser.count(new CrashPointEntry(first.point(), new Attempt(first.mode(), "n1", 1, CrashOutcome.MISSED)));
        assertThat(chooser.next().orElseThrow().point().situation()).isEqualTo(Situation.SNAPSHOT);
        assertThat(chooser.nextAfter(first, APPEND, List.of())).isPresent();
    }

    @Test
    void attributesEachStepToWhatProvokesIt() {
        CrashPointChooser chooser = new CrashPointChooser(new Random(1));
        Crash crash = new Crash(new CrashPoint(Situation.LOAD, APPEND), CrashMode.KILL_AFTER);
        chooser.passed(Situation.SNAPSHOT, APPEND);
        chooser.passed(Situation.LOAD, APPEND);
        chooser.passedAfter(crash, APPEND);
        chooser.passedAfter(crash, PURGE);

        CrashPoint repair = new CrashPoint(Situation.RECOVERY, PURGE);
        assertThat(chooser.points()).containsExactly(crash.point(), repair);
        assertThat(chooser.precursor(repair)).isEqualTo(crash);
    }
}
