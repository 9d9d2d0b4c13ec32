package io.schism.nightly.internal.triage;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.run.Replayer;
import io.schism.nightly.internal.baseline.BugCatalog;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.spec.TestSpec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
class EntrySchedulesIT {
    @Test
    void anEntryStaysWhileItsScheduleFails(@TempDir Path runs) {
        Plugins plugins = Plugins.installed();
        KnownBug bug = BugCatalog.of(plugins).find("ratis-forgotten-vote").orElseThrow();
        TestSpec target = TestSpec.parse("--env local --binary 3.3.0");
        List<String> progress = new ArrayList<>();
        EntryCanaries canaries = new EntryCanaries(Duration.ofHours(1), () -> true, progress::add);

        assertThat(canaries.lapse("ratis", bug, true, new Replayer.Options(plugins, List.of(), target, runs)))
                .isEmpty();
        assertThat(progress).last().asString().endsWith("because its reproducer still fails");
    }
}
