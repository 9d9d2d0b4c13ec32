package io.schism.distribution.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.core.spi.configuration.SettingOrigin;
import io.schism.core.spi.options.OwnSettings;
import io.schism.core.spi.options.OwnSettings.Setting;
import io.schism.core.spi.plugin.Plugins;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class OwnSettingsTest {
    private final Plugins plugins = Plugins.installed();

    @Test
    void offersNeitherDefaultsNorWhatMakesTheCluster() {
        TestSpec target = TestSpec.parse("--system etcd --set read=serializable --set tls=mutual --set auth=on"
                + " --set heartbeat=100ms --set upgrade-to=3.7 --set flag=--wal-dir=/wal --set etcd.max-wals=3");

        assertThat(OwnSettings.of(target, List.of(), plugins).all())
                .extracting(Setting::spelling)
                .containsExactly("--set read=serializable", "--set etcd.max-wals=3");
    }

    @Test
    void overridesOfAReplayRemoveARecordedSettingEvenThroughACommandLine() {
        TestSpec recorded = TestSpec.parse("--system etcd --set etcd.max-wals=3 --set tls=mutual");
        OwnSettings own = OwnSettings.of(recorded, List.of(), plugins);

        TestSpec overrides = own.without(TestSpec.EMPTY, Set.copyOf(own.all()));

        assertThat(recorded.overriddenBy(TestSpec.parse(String.join(" ", overrides.arguments())))
                        .get(TestKey.SET))
                .isEqualTo(Map.of("tls", "mutual"));
    }

    @Test
    void replayTakesNoRemovalFromARecording() {
        TestSpec recorded =
                TestSpec.parse("--system etcd --without variable:GUARD").untrusted();

        assertThat(recorded.get(TestKey.WITHOUT)).isEmpty();
        assertThat(recorded.get(TestKey.NEEDS)).containsExactly("without");
    }

    @Test
    void composeOptionTakesTheDerivedSettingsWithIt() {
        TestSpec target = TestSpec.parse("--system etcd --set election-timeout=2s --set read=serializable");
        OwnSettings own = OwnSettings.of(
                target,
                List.of(
                        new SettingOrigin("variable:A", "", "", "A=1", "a.env"),
                        SettingOrigin.derived("election-timeout")),
                plugins);

        TestSpec trial = own.without(target, Set.of(new Setting("variable:A", "A=1", "a.env")));

        assertThat(own.all()).extracting(Setting::spelling).containsExactly("A=1", "--set read=serializable");
        assertThat(trial.get(TestKey.SET)).isEqualTo(Map.of("read", "serializable"));
        assertThat(trial.get(TestKey.WITHOUT)).contains("variable:A");
    }
}
