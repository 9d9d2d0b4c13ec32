package io.schism.lockstep.spi.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.lockstep.toy.Waits;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class WaitsTest {
    private final RewritingLoader loader = new RewritingLoader(Waits.class, List.of(), List.of(Waits.class.getName()));
    private Path log;
    private VirtualProcess process;

    @BeforeEach
    void createProcess(@TempDir Path directory) {
        log = directory.resolve("log");
        process = new VirtualProcess(loader, log, 0, Duration.ZERO, () -> () -> true);
    }

    @AfterEach
    void endThreads() {
        assertThat(process.dispose()).isTrue();
    }

    private void start(Class<?> type, String program) throws IOException {
        process.spawn("main", () -> {
            loader.loadClass(type.getName()).getMethod(program).invoke(null);
            process.log().print("returned");
        });
        process.awaitIdle();
    }

    private void advanceTo(Duration time) throws IOException {
        process.advanceTo(time.toNanos());
        process.awaitIdle();
    }

    static Stream<String> programs() {
        return Stream.of(Waits.class.getMethods())
                .filter(method -> method.getDeclaringClass() == Waits.class)
                .map(Method::getName)
                .sorted();
    }

    @ParameterizedTest
    @MethodSource("programs")
    void aWaitEndsByTheClockOfItsNode(String program) throws IOException {
        start(Waits.class, program);
        for (int minute = 1; minute < Waits.TIME.toMinutes(); minute++) {
            advanceTo(Duration.ofMinutes(minute));
        }
        advanceTo(Waits.TIME.minusNanos(1));
        assertThat(log).content().isEmpty();

        advanceTo(Waits.TIME);
        assertThat(log).hasContent("returned");
    }

    @ParameterizedTest
    @CsvSource({
        "barrier, CyclicBarrier.await",
        "subclassThroughReference, Phaser.awaitAdvance",
        "caught, Gatherers.mapConcurrent",
        "reflection, Thread.start on a virtual thread that reflection has created"
    })
    void aRefusalNamesTheMethodAndItsCallerInOneLine(String program, String method) {
        assertThatThrownBy(() -> start(Waits.Refused.class, program))
                .isInstanceOf(IOException.class)
                .hasMessageStartingWith(Waits.Refused.class.getName() + "." + program)
                .hasMessageEndingWith(" calls " + method + ", which lock-step does not control; test it in real time")
                .hasMessageNotContaining("\n");
    }
}
