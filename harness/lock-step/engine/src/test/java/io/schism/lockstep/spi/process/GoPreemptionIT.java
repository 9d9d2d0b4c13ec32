package io.schism.lockstep.spi.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.schism.api.environment.LaunchSpec;
import io.schism.api.spi.process.Subprocess;
import io.schism.lockstep.spi.golang.GoBuilds;
import io.schism.lockstep.spi.golang.GoSites;
import io.schism.lockstep.spi.process.Preemption.Arrival;
import io.schism.lockstep.spi.process.Preemption.Chooser;
import io.schism.lockstep.spi.process.Preemption.Trap;
import io.schism.lockstep.spi.step.SteppedProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Parks the goroutines of a small Go program, which starts a withdrawal of the whole balance every second. Each test
 * has a thread of its own, because stepping restricts the thread for good.
 */
@Tag("smoke")
@Timeout(value = 300, threadMode = ThreadMode.SEPARATE_THREAD)
class GoPreemptionIT {
    private static final String MAIN = """
            package main

            import ("fmt"; "os"; "runtime"; "time"; "example.org/bank/v2/teller")

            func main() {
                account := &teller.Account{Balance: 7.5}
                for id := 1; ; id++ {
                    time.Sleep(time.Second)
                    if id == 2 && os.Args[len(os.Args)-1] == "collect" {
                        runtime.GC()
                    } else if id == 2 && os.Args[len(os.Args)-1] == "fault" {
                        teller.Count(nil)
                    }
                    go func(id int) { fmt.Println(id, teller.Serve(account)) }(id)
                }
            }
            """;

    private static final String TELLER = """
            package teller

            import ("log"; "sync"; "sync/atomic")

            var _ = log.Print

            type Account struct {
                mu      sync.Mutex
                Balance float64
            }

            //go:noinline
            func Serve(a *Account) float64 { return a.withdraw(7.5) }

            func (a *Account) withdraw(amount float64) float64 {
                a.mu.Lock()
                covered := a.Balance >= amount
                %s
                if covered {
                    a.Balance -= amount
                }
                balance := a.Balance
                a.mu.Unlock()
                return balance
            }

            //go:noinline
            func Count(total *int64) { atomic.AddInt64(total, 1) }
            """;

    /** The seeded bug releases the lock between the check and the withdrawal. */
    private static final String WINDOW = "a.mu.Unlock()\na.mu.Lock()";

    /** Where Go's linker places a program. */
    private static final long FIRST_PAGE = 0x400000;

    private static final String FIRST_LOCK = "teller.Account.withdraw:Lock";
    private static final String SECOND_LOCK = "teller.Account.withdraw:Lock#2";
    private static final String FIRST_UNLOCK = "teller.Account.withdraw:Unlock";
    private static final String RETURN = "teller.Account.withdraw:return";

    @TempDir
    static Path builds;

    @TempDir
    Path directory;

    private Path racy;
    private Path correct;
    private Path logging;

    @BeforeEach
    void build() throws IOException {
        GoBuilds.require();
        assumeTrue(System.getProperty("os.arch").equals("amd64"), "needs x86-64");
        racy = build(builds.resolve("racy"), WINDOW, "-cover=false");
        correct = build(builds.resolve("correct"), "", "-cover=false");
        logging = build(builds.resolve("logging"), "log.Print(covered)", "-cover");
    }

    @Test
    void aGoroutineThatIsParkedInAWindowLosesTheRace() throws IOException {
        assertThat(raceAt(racy, SECOND_LOCK)).containsExactly("2 0", "1 -7.5");
    }

    /** The C runtime then precedes Go's own machine code. */
    @Test
    void parksAGoroutineOfAProgramThatWasLinkedExternally() throws IOException {
        assumeTrue(
                Subprocess.run(Duration.ofMinutes(1), "sh", "-c", "command -v gcc")
                                .exitCode()
                        == 0,
                "needs gcc");
        Path external = build(builds.resolve("external"), WINDOW, GoBuilds.EXTERNAL_LINKER);

        assertThat(raceAt(external, SECOND_LOCK)).containsExactly("2 0", "1 -7.5");
    }

    @Test
    void aCorrectProgramPassesInEveryWindow() throws IOException {
        assertThat(raceAt(correct, FIRST_LOCK)).containsExactly("2 0", "1 0");
        assertThat(raceAt(correct, FIRST_UNLOCK)).containsExactly("1 0", "2 0");
    }

    /** Before a return, the result is only in a register. */
    @Test
    void aParkedGoroutineKeepsItsRegisters() throws IOException {
        try (Run run = new Run(racy)) {
            assertThat(run.arm(SECOND_LOCK, 0)).isTrue();
            run.tick();
            run.tick();
            assertThat(run.arm(RETURN, 0)).isTrue();
            run.resume(SECOND_LOCK);
            assertThat(run.goroutines.parked()).containsExactly(RETURN);
            run.resume(RETURN);

            assertThat(run.output()).containsExactly("2 0", "1 -7.5");
        }
    }

    @Test
    void skipsArrivalsAndResumesInTheOrderOfParking() throws IOException {
        try (Run run = new Run(correct)) {
            assertThat(run.arm(FIRST_LOCK, 2)).isTrue();
            run.tick();
            run.tick();
            run.tick();
            assertThat(run.arm(RETURN, 0)).isTrue();
            run.tick();
            run.tick();
            assertThat(run.goroutines.parked()).containsExactly(FIRST_LOCK, RETURN);
            run.resume("");

            assertThat(run.output()).containsExactly("1 0", "2 0", "5 0", "3 0", "4 0");
        }
    }

    @Test
    void offersAChooserOnlyTheSitesInItsScope() throws IOException {
        List<String> offered = new ArrayList<>();
        try (Run run = new Run(racy)) {
            run.goroutines.beginStep(Chooser.within(Set.of("withdraw"), site -> !offered.add(site)));
            run.tick();
            run.tick();

            assertThat(offered).containsExactly(FIRST_LOCK, FIRST_UNLOCK, SECOND_LOCK, FIRST_UNLOCK + "#2", RETURN);
            assertThat(run.output()).containsExactly("1 0", "2 0");
        }
    }

    @Test
    void aSiteIsTheSamePlaceAfterLoggingButNotAfterAChangeOfLocks() throws IOException {
        Arrival original = arrivalAt(correct, FIRST_UNLOCK);

        assertThat(original.stack())
                .map(StackTraceElement::toString)
                .containsExactly("teller.Account.withdraw(teller.go:23)", "teller.Serve(teller.go:13)");
        assertThat(new GoSiteMapping().isSamePlace(arrivalAt(logging, FIRST_UNLOCK), original))
                .isTrue();
        assertThat(new GoSiteMapping().isSamePlace(arrivalAt(racy, FIRST_UNLOCK), original))
                .isFalse();
    }

    @Test
    void failsBeforeAGarbageCollectionMeetsAParkedGoroutine() throws IOException {
        try (Run run = new Run(correct, "collect")) {
            assertThat(run.arm(FIRST_LOCK, 0)).isTrue();
            run.tick();

            assertThatIOException().isThrownBy(run::tick).withMessageContaining("GOGC=off");
        }
    }

    @Test
    void anInstructionThatFaultsUnderABreakpointPanics() throws IOException {
        try (Run run = new Run(correct, "fault")) {
            assertThat(run.arm("teller.Count:atomic", 1)).isTrue();
            run.tick();
            run.tick();

            assertThat(run.process.exitStatus()).hasValue(2);
            assertThat(run.output()).anyMatch(line -> line.contains("nil pointer dereference"));
        }
    }

    @Test
    void resumingFailsOnceTheProcessHasBeenKilled() throws IOException {
        try (Run run = new Run(correct)) {
            assertThat(run.arm(FIRST_LOCK, 0)).isTrue();
            run.tick();
            run.process.signalKill();
            while (run.process.readMemory(FIRST_PAGE, 1).isPresent()) {
                Thread.onSpinWait();
            }

            assertThatIOException().isThrownBy(() -> run.resume(FIRST_LOCK));
        }
    }

    @Test
    void aSiteThatTheProgramLacksIsNeverReached() throws IOException {
        try (Run run = new Run(correct)) {
            assertThat(run.arm(SECOND_LOCK, 0)).isTrue();
            run.tick();

            assertThat(run.output()).containsExactly("1 0");
        }
    }

    @Test
    void anotherKindOfProgramHasNoSites() throws IOException {
        assertThat(sitesOf(Path.of("/bin/sh"))).isEmpty();
        assertThat(sitesOf(correct.resolveSibling("main.go"))).isEmpty();
    }

    private List<String> raceAt(Path program, String site) throws IOException {
        try (Run run = new Run(program)) {
            assertThat(run.arm(site, 0)).isTrue();
            run.tick();
            assertThat(run.goroutines.parked()).containsExactly(site);
            run.tick();
            run.resume(site);
            return run.output();
        }
    }

    /** Also kills the process while its goroutine is parked. */
    private Arrival arrivalAt(Path program, String site) throws IOException {
        try (Run run = new Run(program)) {
            assertThat(run.arm(site, 0)).isTrue();
            run.tick();
            return run.goroutines.takeStops().get(0).arrival();
        }
    }

    private static Optional<GoSites> sitesOf(Path program) throws IOException {
        return GoSites.read(program, List.of("example.org/bank/"));
    }

    private static Path build(Path module, String afterCheck, String flag) throws IOException {
        if (Files.exists(module.resolve("server"))) {
            return module.resolve("server");
        }
        Files.writeString(
                Files.createDirectories(module.resolve("teller")).resolve("teller.go"),
                TELLER.replace("%s", afterCheck));
        Files.writeString(module.resolve("main.go"), MAIN);
        Files.writeString(module.resolve("go.mod"), "module example.org/bank/v2\ngo 1.20\n");
        return GoBuilds.build(module, flag);
    }

    private final class Run implements AutoCloseable {
        final GoPreemption goroutines;
        private final Path log = Files.createTempFile(directory, "output", ".log");
        private final SteppedProcess process;
        private Duration time = Duration.ofDays(1);

        Run(Path program, String... arguments) throws IOException {
            List<String> command = new ArrayList<>(List.of(program.toString()));
            command.addAll(List.of(arguments));
            process = SteppedProcess.start(
                    new LaunchSpec(command, Map.of("GOMAXPROCS", "1", "GOGC", "off")), directory, log, time.toNanos());
            goroutines = new GoPreemption(process, GoPreemptionIT::sitesOf);
            process.awaitIdle(() -> 0);
        }

        boolean arm(String site, int skip) throws IOException {
            return goroutines.arm(site, new Trap(site, skip));
        }

        void tick() throws IOException {
            time = time.plusSeconds(2);
            process.advanceTo(time.toNanos());
            process.awaitIdle(() -> 0);
        }

        void resume(String site) throws IOException {
            assertThat(goroutines.resume(site)).isTrue();
            process.awaitIdle(() -> 0);
        }

        List<String> output() throws IOException {
            return Files.readAllLines(log);
        }

        @Override
        public void close() throws IOException {
            process.close();
        }
    }
}
