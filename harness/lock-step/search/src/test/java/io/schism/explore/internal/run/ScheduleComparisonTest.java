package io.schism.explore.internal.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.lockstep.spi.schedule.ScheduleFile;
import io.schism.lockstep.toy.ToyStore;
import io.schism.results.spi.comparison.SideBySide;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ScheduleComparisonTest {
    @Test
    void givesTheSettingsToBothBuilds() throws IOException {
        SideBySide builds = play("tick n1\nwrite n1\nread n1");

        assertThat(builds.settings()).containsEntry("flaw", "miscount");
        assertThat(builds.rows()).hasSize(3).noneMatch(SideBySide.StepRow::differs);
    }

    @Test
    void claimsNoEqualBehaviorForStepsThatNeitherBuildTakes() {
        assertThatThrownBy(() -> play("tick n1\ndeliver vote n2>n1")).hasMessageContaining("neither build");
    }

    private static SideBySide play(String steps) throws IOException {
        ScheduleFile schedule = ScheduleFile.parse("system toy\ncluster voters=1\n" + steps);
        return new ScheduleComparison(new ToyStore(), schedule, Map.of("flaw", "miscount"))
                .play(Optional.empty(), Optional.empty());
    }
}
