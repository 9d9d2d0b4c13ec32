package io.schism.nightly.internal.triage;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.run.Replayer;
import io.schism.nightly.internal.process.ScriptedRuns;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(300)
@DisabledOnOs(OS.WINDOWS)
final class EntryCanariesTest {
    private static final KnownBug BUG = KnownBug.parse("""
            - id: mine
              reason: reported
              system: etcd
              match: [{anomaly: stale-read}]
              reproducer: {binary: /untrusted, time-limit: 5s}
              reproduced: 9 of 9
            """).get(0);

    @TempDir
    Path directory;

    private final List<String> progress = new ArrayList<>();

    @ParameterizedTest
    @CsvSource({
        ":, 5, true",
        "[ $call != 5 ] || anomaly=stale-read, 5, false",
        "[ $call != 2 ] || verdict=unknown, 6, true",
        "verdict=unknown, 3, false"
    })
    void lapsesOnlyAfterEnoughConclusivePasses(String behavior, int trials, boolean lapses) throws IOException {
        ScriptedRuns scripted = new ScriptedRuns(directory);
        EntryCanaries canaries = new EntryCanaries(Duration.ofHours(1), () -> true, progress::add);
        Replayer.Options options = options(scripted.schism(behavior));

        assertThat(canaries.lapse("etcd", BUG, false, options).isPresent()).isEqualTo(lapses);
        assertThat(canaries.lapse("etcd", BUG, false, options).isPresent()).isEqualTo(lapses);
        assertThat(scripted.calls()).hasSize(trials).allMatch(call -> call.contains("binary: /builds/mine"));
    }

    @Test
    void saysWhyAnEntryIsNotVerified() {
        EntryCanaries canaries = new EntryCanaries(Duration.ofMinutes(1), () -> true, progress::add);
        KnownBug hostile = BUG.with("reproducer", Map.of("set", Map.of("upgrade-to", "/bin/false")));

        assertThat(canaries.lapse("a", BUG, false, options(List.of()))).isEmpty();
        assertThat(canaries.lapse("b", hostile, false, options(List.of()))).isEmpty();
        assertThat(canaries.lapse("c", KnownBug.of("bare", "reported"), true, options(List.of())))
                .isEmpty();
        assertThat(progress.get(0)).contains("assuming that this build still has", "budget is too short");
        assertThat(progress.get(1)).contains("assuming that this build still has", "could name a program");
        assertThat(progress.get(2)).contains("assuming that this build still has", "no reproducer");
    }

    private Replayer.Options options(List<String> schism) {
        return new Replayer.Options(
                Plugins.installed(),
                schism,
                TestSpec.EMPTY.with(TestKey.BINARY, "/builds/mine"),
                directory.resolve("runs"));
    }
}
