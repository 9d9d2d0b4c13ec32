package io.schism.explore;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.system.SettingSpace;
import io.schism.api.system.SystemOptions;
import io.schism.checkers.UsageException;
import io.schism.lockstep.toy.ToyStore;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExplorerTest {
    @Test
    void isUnknownIfTheSystemRejectsADrawnSetting(@TempDir Path runs) {
        assertThatThrownBy(Explorer.of(new Picky()).nodes(1).seed(1).runs(runs)::explore)
                .hasMessageStartingWith("UNKNOWN")
                .hasMessageContaining("no such flaw");
    }

    /** Accepts only the first combination of settings, which is the usual one. */
    private static final class Picky extends ToyStore {
        private final AtomicBoolean selected = new AtomicBoolean();

        @Override
        public SettingSpace lockStepSettings(Map<String, String> fixed) {
            return SettingSpace.EMPTY.always("flaw", "none", "first", "second", "third");
        }

        @Override
        public Servers lockStep(SystemOptions options) {
            if (selected.getAndSet(true)) {
                throw new UsageException("no such flaw");
            }
            return super.lockStep(options);
        }
    }
}
