package io.schism.core.spi.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.TestDefaults;
import io.schism.core.spi.plugin.Plugins;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UserSettingsTest {

    @ParameterizedTest
    @ValueSource(strings = {"etcd", "kraft", "ratis"})
    void countsNoRestoredDefaultAsAnotherSetting(String name) {
        DatabaseProvider system = Plugins.installed().system(name);
        Map<String, String> restored = TestDefaults.of(system).asReleasedSettings();

        assertThat(restored).isNotEmpty();
        assertThat(new UserSettings(system, List.of(), Set.of(), false).differing(restored))
                .isEmpty();
    }
}
