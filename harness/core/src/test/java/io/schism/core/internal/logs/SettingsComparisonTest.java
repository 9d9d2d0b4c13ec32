package io.schism.core.internal.logs;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.system.LoggedSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SettingsComparisonTest {
    private static final Map<String, String> INTENDED = Map.of("sync", "on", "cache", "5");
    private static final List<String> NODES = List.of("n1", "n2", "n3");

    @TempDir
    Path run;

    /** A server that logs a line {@code NAME=VALUE} for each setting. */
    private record Server(Map<String, String> intendedSettings) implements LoggedSettings {
        @Override
        public Map<String, String> loggedSettings(List<String> log) {
            return log.stream()
                    .map(line -> line.split("=", 2))
                    .filter(sides -> sides.length == 2)
                    .collect(Collectors.toMap(sides -> sides[0], sides -> sides[1]));
        }

        @Override
        public boolean isSameValue(String intended, String logged) {
            return intended.equalsIgnoreCase(logged);
        }
    }

    @Test
    void namesTheNodesThatLogAnotherValue() throws IOException {
        SettingsComparison comparison = compare("sync=off", "sync=on", "sync=off");

        assertThat(comparison.problem().orElseThrow()).contains("n1, n3 ran with sync=off instead of on");
    }

    @Test
    void claimsOnlyTheSettingsThatWereLogged() throws IOException {
        SettingsComparison comparison = compare("sync=ON\nother=1");

        assertThat(comparison.problem()).isEmpty();
        assertThat(comparison.scope().checked()).isEqualTo(1);
        assertThat(comparison.describe()).isEqualTo("1 setting compared with the servers' logs; not logged: cache");
    }

    @Test
    void leavesOutANodeThatJoinedLater() throws IOException {
        assertThat(compare("sync=on", "sync=on", "sync=on", "sync=off").problem())
                .isEmpty();
    }

    @Test
    void leavesAGapIfNoNodeLogsItsSettings() throws IOException {
        assertThat(compare("started").scope().isGap()).isTrue();
    }

    @Test
    void comparesNothingIfTheTestConfiguresNoNode() {
        assertThat(SettingsComparison.of(new Server(Map.of()), run, NODES)).isEmpty();
    }

    private SettingsComparison compare(String... logs) throws IOException {
        for (int i = 0; i < logs.length; i++) {
            Path node = Files.createDirectories(run.resolve("nodes/n" + (i + 1)));
            Files.writeString(node.resolve("server.log"), logs[i] + "\n");
        }
        return SettingsComparison.of(new Server(INTENDED), run, NODES).orElseThrow();
    }
}
