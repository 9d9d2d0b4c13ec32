package io.schism.docker.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StartScriptTest {
    private static final String SCRIPT = "1 0 /bin/bash /entrypoint.sh";
    private static final String TEMPORARY = SCRIPT + ",7 1 etcd";

    private long now;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "1 0 etcd --name a",
                "1 0 /sbin/docker-init -- /entrypoint.sh,7 1 /opt/bin/etcd",
                "1 0 postgres,8 1 sh -c archive,9 8 cp a b",
                "1 0 etcd,20 0 /bin/sh -c health-check,21 20 etcdctl endpoint health"
            })
    void doesNotWaitWithoutAScript(String processes) {
        assertThat(inTrial().isDone(tree(processes))).isTrue();
    }

    @Test
    void waitsUntilTheScriptHasReplacedItself() {
        StartScript script = inTrial();

        assertThat(after(0, script, TEMPORARY + ",8 1 etcdctl endpoint health")).isFalse();
        assertThat(after(20, script, TEMPORARY + ",8 1 etcdctl endpoint health"))
                .isFalse();
        assertThat(after(20, script, TEMPORARY + ",9 1 sleep 1")).isFalse();
        assertThat(after(1, script, TEMPORARY)).isFalse();
        assertThat(after(7, script, TEMPORARY)).isFalse();
        assertThat(after(1, script, SCRIPT)).isFalse();
        assertThat(after(0, script, "1 0 etcd")).isTrue();
        assertThat(script.processes()).isOne();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1 0 sh -c run,7 1 java Main                                  | 10 | 2
            1 0 tini -- run,6 1 bash run,7 6 java Main,8 7 sh -c helper  | 10 | 2
            1 0 bash run,7 1 java Main,8 1 tail -f /dev/null             | 10 | 2
            1 0 bash run,7 1 java Main,8 1 [etcd] <defunct>              | 10 | 2
            1 0 bash run,7 1 java Main,8 1 tee log                       | 30 | 3
            """)
    void takesProgramsThatStayForTheRealOnes(String processes, int seconds, int count) {
        StartScript trial = inTrial();
        assertThat(after(0, trial, processes)).isFalse();
        assertThat(after(seconds - 1, trial, processes)).isFalse();
        assertThat(after(1, trial, processes)).isTrue();
        assertThat(trial.processes()).isEqualTo(count);

        StartScript run = new StartScript(OptionalInt.of(count), () -> now);
        assertThat(after(0, run, processes)).isFalse();
        assertThat(after(2, run, processes)).isTrue();
    }

    @Test
    void runDoesNotHurryWithMoreProcessesThanInTheTrial() {
        StartScript run = new StartScript(OptionalInt.of(1), () -> now);

        assertThat(after(0, run, TEMPORARY)).isFalse();
        assertThat(after(9, run, TEMPORARY)).isFalse();
        // After a restart, a script may keep the real server as its child.
        assertThat(after(1, run, TEMPORARY)).isTrue();
    }

    @Test
    void runDoesNotHurryIfTheTemporaryServerLooksLikeTheRealOne() {
        StartScript trial = inTrial();
        assertThat(after(0, trial, TEMPORARY)).isFalse();
        assertThat(after(3, trial, SCRIPT + ",9 1 etcd")).isFalse();
        assertThat(after(10, trial, SCRIPT + ",9 1 etcd")).isTrue();

        StartScript run = new StartScript(OptionalInt.of(trial.processes()), () -> now);
        assertThat(after(0, run, TEMPORARY)).isFalse();
        assertThat(after(3, run, TEMPORARY)).isFalse();
    }

    @Test
    void isNotDoneIfTheEngineListsNoProcesses() {
        assertThat(inTrial().isDone(new ProcessTree("", List.of()))).isFalse();
    }

    @Test
    void probesThePortAgainOnceTheScriptIsDone() {
        var accepts = Stream.of(true, false, true, true).iterator();
        StartScript run = new StartScript(OptionalInt.of(1), () -> now);

        assertThat(run.serves(() -> tree("1 0 etcd"), accepts::next)).isFalse();
        assertThat(run.serves(() -> tree("1 0 etcd"), accepts::next)).isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1 0 sleep infinity                            | true
            1 0 /bin/sh /users.sh,2 1 tail -f /dev/null   | true
            1 0 /bin/sh /users.sh,2 1 sleep 120           | false
            1 0 sh -c add-users; sleep infinity           | false
            1 0 writer --forever,2 1 /bin/sleep infinity  | false
            """)
    void takesOnlyEndlessIdlingForTheEnd(String processes, boolean idles) {
        assertThat(tree(processes).idles()).isEqualTo(idles);
    }

    private StartScript inTrial() {
        return new StartScript(OptionalInt.empty(), () -> now);
    }

    private boolean after(int seconds, StartScript script, String processes) {
        now += Duration.ofSeconds(seconds).toNanos();
        return script.isDone(tree(processes));
    }

    private static ProcessTree tree(String processes) {
        return new ProcessTree(
                "1",
                Stream.of(processes.split(","))
                        .map(line -> line.split(" ", 3))
                        .map(columns -> new ProcessTree.Entry(columns[0], columns[1], columns[2]))
                        .toList());
    }
}
