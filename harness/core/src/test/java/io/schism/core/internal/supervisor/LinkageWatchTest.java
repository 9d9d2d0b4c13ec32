package io.schism.core.internal.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.event.RunEvent;
import io.schism.core.internal.event.EventBus;
import io.schism.nemesis.control.Node;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LinkageWatchTest {
    private static final String OPTIONAL_FEATURE = """
            12:00:01 ERROR metrics are disabled
            java.lang.NoClassDefFoundError: lib/Metrics
            \tat app.Main.main(Main.java:2)
            12:00:02 INFO started
            """;

    private final EventBus events = new EventBus(Duration.ZERO);
    private final ScriptedCluster cluster = new ScriptedCluster();
    private final AtomicBoolean stopped = new AtomicBoolean();
    private final LinkageWatch watch = LinkageWatch.start(events, cluster, cluster, () -> stopped.set(true));

    @Test
    void notesAnErrorFromTheStartAndToleratesItAfterARestart() {
        Optional<String> note = watch.tolerateStartup(() -> log(OPTIONAL_FEATURE));
        log(OPTIONAL_FEATURE.replace("12:00", "12:05"));

        assertThat(note.orElseThrow()).contains("ignored 1 linkage error", "lib/Metrics");
        assertThat(watch.failure()).isEmpty();
        assertThat(stopped).isFalse();
    }

    @Test
    void stopsAtAnotherErrorAfterTheStart() {
        var unused = watch.tolerateStartup(() -> log(OPTIONAL_FEATURE));
        log(OPTIONAL_FEATURE.replace("Metrics", "Snapshots"));

        assertThat(watch.failure().orElseThrow().message().get()).contains("lib.Snapshots");
        assertThat(stopped).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"Exception in thread \"apply\" ", "ERROR a class cannot be linked or initialized\n"})
    void stopsAtAnUnhandledErrorFromTheStart(String prefix) {
        assertThat(watch.tolerateStartup(() -> log(prefix + "java.lang.NoClassDefFoundError: lib/Codec")))
                .isEmpty();

        assertThat(stopped).isTrue();
    }

    private void log(String text) {
        text.lines().forEach(line -> events.publish(new RunEvent.LineLogged(0, new Node("n1"), line)));
    }
}
