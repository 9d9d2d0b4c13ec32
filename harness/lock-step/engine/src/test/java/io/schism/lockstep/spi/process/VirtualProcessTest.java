package io.schism.lockstep.spi.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.linux.spi.disk.InProcessDisk;
import io.schism.lockstep.toy.Programs;
import io.schism.nemesis.control.DiskControl.FileListener.Decision;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class VirtualProcessTest {
    private final List<VirtualProcess> processes = new ArrayList<>();
    private long clock;
    private boolean syncsProceed = true;
    private Optional<InProcessDisk> disk = Optional.empty();

    @TempDir
    Path data;

    @AfterEach
    void endThreads() throws IOException {
        for (VirtualProcess process : processes) {
            process.dispose();
        }
    }

    private VirtualProcess start(String program) throws IOException {
        return start(program, new InstrumentedClasses(List.of(Programs.class.getName())));
    }

    private VirtualProcess start(String program, InstrumentedClasses instrumented) throws IOException {
        RewritingLoader loader =
                new RewritingLoader(Programs.class, Programs.class.getClassLoader(), List.of(), instrumented);
        VirtualProcess process =
                new VirtualProcess(loader, data.resolve("log"), clock, Duration.ZERO, () -> () -> syncsProceed);
        processes.add(process);
        disk.ifPresent(process::mount);
        process.spawn(
                "main",
                () -> loader.loadClass(Programs.class.getName())
                        .getMethod(program, Path.class)
                        .invoke(null, data));
        process.awaitIdle();
        return process;
    }

    /** Returns what the processes have printed since the last call. */
    private String output() throws IOException {
        String output = Files.readString(data.resolve("log")).strip();
        Files.writeString(data.resolve("log"), "");
        return output;
    }

    private String afterOneSecond(VirtualProcess process) throws IOException {
        clock += Duration.ofSeconds(1).toNanos();
        process.advanceTo(clock);
        process.awaitIdle();
        return output();
    }

    @Test
    void timersFireOnlyWhenTheClockIsAdvanced() throws IOException {
        VirtualProcess process = start("timers");

        assertThat(output()).isEmpty();
        assertThat(afterOneSecond(process)).isEqualTo("1");
        assertThat(afterOneSecond(process)).isEqualTo("timer 2");
        assertThat(afterOneSecond(process).split(" ")).containsExactlyInAnyOrder("timeout", "3");
    }

    @Test
    void aMonitorExcludesOthersUntilItsHolderThrows() throws IOException {
        VirtualProcess process = start("monitors");

        assertThat(output()).isEqualTo("a-in");
        assertThat(afterOneSecond(process)).isEqualTo("a-out notified b-in");
        assertThat(afterOneSecond(process)).isEqualTo("b-out");
    }

    @Test
    void aLoopThatKeepsThrowingGetsFewAttemptsInEachStep() throws IOException {
        VirtualProcess process = start("retriesForever");

        assertThat(output().length()).isBetween(5_000, 10_000);
        assertThat(afterOneSecond(process).length()).isBetween(1, 20);
    }

    @Test
    void aProcessListsOnlyItsOwnThreads() throws IOException {
        start("listsThreads");
        start("listsThreads");

        assertThat(output()).isEqualTo("[main, parked][main, parked]");
    }

    @Test
    void aThreadSeesItsOwnStack() throws IOException {
        start("inspectsStack");

        assertThat(output()).isEqualTo("inspectsStack");
    }

    @Test
    void locksConditionsAndInterruptsNeedNoTime() throws IOException {
        start("conditions");

        assertThat(output()).isEqualTo("signaled woke interrupted done");
    }

    @Test
    void onlyThreadSleepNoticesAnInterruptWhenTheTimeIsZero() throws IOException {
        start("sleepsForZero");

        assertThat(output()).isEqualTo("returned interrupted");
    }

    @Test
    void parallelStreamsAndForkJoinPoolsRunInTheProcess() throws IOException {
        VirtualProcess process = start("forks");

        assertThat(output()).isEqualTo("1 2 3 4 5 6 common forked all");
        assertThat(afterOneSecond(process)).isEqualTo("delayed");
    }

    @Test
    void anExitAfterCodeRanOnAForeignThreadIsNoCrash() {
        assertThatThrownBy(() -> start("escapes"))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("Programs.sleep runs on foreign, which lock-step does not control");
    }

    @Test
    void aThreadThatSpinsOnTheClockIsIdle() throws IOException {
        VirtualProcess process = start("spins");

        assertThat(output()).isEmpty();
        assertThat(afterOneSecond(process)).isEqualTo("done");
    }

    @Test
    void aBusyWaitLetsTheOtherThreadsRun() throws IOException {
        VirtualProcess process = start("polls");

        assertThat(afterOneSecond(process)).isEqualTo("done");
    }

    @Test
    void aBusyWaitEndsAboutAsSoonInCountedClassesAsInPreemptedOnes() throws IOException {
        InstrumentedClasses counted = new InstrumentedClasses(List.of(), List.of(Programs.class.getName()));

        int ifPreempted = Integer.parseInt(afterOneSecond(start("pollsThroughCalls")));
        int ifCounted = Integer.parseInt(afterOneSecond(start("pollsThroughCalls", counted)));

        assertThat(ifCounted).isBetween(ifPreempted, 2 * ifPreempted);
    }

    @Test
    void aLongStaticInitializerIsNoBusyWait() throws IOException {
        start("initializesSlowly");

        assertThat(output()).isEqualTo("first 12000000 second 12000000");
    }

    @Test
    void randomNumbersDependOnlyOnTheClock() throws IOException {
        start("random");
        String first = output();
        start("random");
        assertThat(output()).isEqualTo(first);

        clock++;
        start("random");
        assertThat(output().split(" ")).doesNotContain(first.split(" "));
    }

    @Test
    void aKillLosesBuffersRunsNoCleanupAndReleasesFileLocks() throws IOException {
        VirtualProcess killed = start("writes");
        killed.kill();
        assertThat(afterOneSecond(killed)).isEqualTo("syncing synced");
        assertThat(data.resolve("file")).hasContent("w");

        VirtualProcess control = start("writes");
        assertThat(afterOneSecond(control)).isEqualTo("syncing synced");
        assertThat(data.resolve("file")).hasContent("wwb");
    }

    @Test
    void aSyncWaitsForItsGate() throws IOException {
        syncsProceed = false;
        VirtualProcess process = start("writes");
        assertThat(output()).isEqualTo("syncing");

        syncsProceed = true;
        process.awaitIdle();
        assertThat(output()).isEqualTo("synced");
    }

    @Test
    void aSyncOutsideTheDiskBypassesTheGate() throws IOException {
        Path root = Files.createDirectory(data.resolve("disk"));
        try (InProcessDisk mounted = new InProcessDisk(new Node("n1"), root, operation -> Decision.PROCEED)) {
            disk = Optional.of(mounted);
            syncsProceed = false;
            VirtualProcess process = start("syncsOutsideAndOnDisk");
            assertThat(output()).isEqualTo("outside");

            syncsProceed = true;
            process.awaitIdle();
            assertThat(output()).isEqualTo("file");
        }
    }

    @Test
    void threadsThatRetryBehindAHeldSyncOrAParkedThreadAreIdle() throws IOException {
        syncsProceed = false;
        VirtualProcess process = start("retries");
        assertThat(afterOneSecond(process)).isEmpty();

        process.preemption().arm("set", new Preemption.Trap("Programs.retries:set", 0));
        syncsProceed = true;
        assertThat(afterOneSecond(process)).isEmpty();

        process.preemption().resume("");
        assertThat(afterOneSecond(process)).isEqualTo("done");
    }

    @Test
    void anExitEndsOnlyTheProcess() throws IOException {
        assertThat(start("exits").exitStatus()).hasValue(74);
        assertThat(output()).isEmpty();
    }

    @Test
    void anInterceptorReplacesTheCallsOfOtherClasses() throws IOException {
        start("intercepted");

        assertThat(output()).isEqualTo("1");
    }

    @Test
    @Timeout(60)
    void disposingEndsAThreadThatCatchesEverything() throws Exception {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        VirtualProcess process = start("catchesEverything");
        List<Thread> carriers = Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread instanceof Carrier && !before.contains(thread))
                .toList();
        assertThat(carriers).isNotEmpty();

        process.dispose();

        for (Thread carrier : carriers) {
            carrier.join();
        }
    }

    @Test
    @Timeout(60)
    void aDisposedProcessDoesNotRetainItsClassLoader() throws IOException {
        WeakReference<ClassLoader> loader = new WeakReference<>(start("timers").loader);

        processes.remove(0).dispose();

        while (!loader.refersTo(null) && !Thread.currentThread().isInterrupted()) {
            System.gc();
        }
        assertThat(loader.get()).isNull();
    }
}
