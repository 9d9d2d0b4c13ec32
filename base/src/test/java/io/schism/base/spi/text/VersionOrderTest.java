package io.schism.base.spi.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class VersionOrderTest {
    @Test
    void ordersPreReleasesAndSnapshotsBeforeTheirRelease() {
        List<String> versions = List.of(
                "main 3.5.9 v3.5.10 3.6.0-alpha.0 3.6.0-beta 3.6.0-rc.2 3.6.0-RC10 3.6.0-SNAPSHOT 3.6.0 3.6.1-rc.0 3.10.0"
                        .split(" "));
        for (int i = 0; i < versions.size(); i++) {
            for (int j = 0; j < versions.size(); j++) {
                assertThat(Integer.signum(VersionOrder.OLDEST_FIRST.compare(versions.get(i), versions.get(j))))
                        .as("%s and %s", versions.get(i), versions.get(j))
                        .isEqualTo(Integer.compare(i, j));
            }
        }
    }

    @Test
    void countsOnlyNumbersAgainstARelease() {
        assertThat(VersionOrder.isOlder("3.7.9", "3.7.10")).isTrue();
        assertThat(VersionOrder.isOlder("3.7.9-SNAPSHOT", "3.8")).isTrue();
        assertThat(VersionOrder.isOlder("3.8.0-SNAPSHOT", "3.8.0")).isFalse();
        assertThat(VersionOrder.isOlder("3.8.0-rc.1", "3.8.0")).isFalse();
        assertThat(VersionOrder.isOlder("main", "3.8.0")).isFalse();
        assertThat(VersionOrder.compareNumbers("3.7.5", "3.7")).isZero();
    }
}
