package io.schism.tune.internal.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.system.timeouts.DeploymentProfile;
import io.schism.api.system.timeouts.TimeoutModel;
import io.schism.api.system.timeouts.Timeouts;
import io.schism.base.InputException;
import io.schism.core.spi.plugin.Plugins;
import io.schism.tune.internal.Conditions;
import io.schism.tune.internal.command.simulate.TimeoutArguments;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TimeoutArgumentsTest {
    private static final Map<String, TimeoutModel> SYSTEMS = Conditions.tunableSystems(Plugins.installed());

    @ParameterizedTest
    @ValueSource(strings = {"etcd", "ratis"})
    void readsBackEverySnippetThatItPrints(String name, @TempDir Path directory) throws IOException {
        TimeoutModel system = SYSTEMS.get(name);

        for (DeploymentProfile deployment : system.deployments()) {
            Timeouts timeouts = deployment.nearest(new Timeouts(Duration.ofMillis(250), Duration.ofMillis(2500)));
            String text = deployment.configuration(timeouts);
            Path file = Files.writeString(directory.resolve(deployment.id()), text);
            assertThat(TimeoutArguments.timeouts("--check", text, system))
                    .as(deployment.id())
                    .isEqualTo(timeouts);
            assertThat(TimeoutArguments.timeouts("--check", file.toString(), system))
                    .as(deployment.id())
                    .isEqualTo(timeouts);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "ratis | 5s/5200ms | min 5 s/max 5.2 s",
                "ratis | alluxio.master.embedded.journal.election.timeout.min=15sec | min 15 s/max 20 s",
                "ratis | celeborn.ha.master.ratis.raft.server.rpc.timeout.max 8s | min 3 s/max 8 s",
                "etcd | etcd-arg: election-timeout=8000 | 500 ms/8 s",
                "etcd | --election-timeout 5000 | 100 ms/5 s",
                "etcd | heartbeat-interval=200,election-timeout=2s | 200 ms/2 s",
                "etcd | heartbeat=50ms,election-timeout=500ms | 50 ms/500 ms",
                "ratis | rpc.timeout.min=5s,rpc.timeout.max=5200ms | min 5 s/max 5.2 s",
                "ratis | <name>raft.server.rpc.timeout.max</name><value>1s</value> | min 150 ms/max 1 s"
            })
    void acceptsTheSpellingsOfOperators(String name, String text, String expected) {
        TimeoutModel system = SYSTEMS.get(name);

        assertThat(system.describe(TimeoutArguments.timeouts("--check", text, system)))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "etcd | --heartbeat-intervall=200 --election-timeout=2000 | in heartbeat-intervall that tune cannot interpret",
                "etcd | --hearbeat-timeout=200 --election-timeout=2000 | must look like",
                "etcd | 100/1000 | must look like",
                "etcd | --election-timeout=soon | must be a positive number",
                "etcd | --election-timeout=2000 --pre-vote=false | disables pre-vote",
                "etcd | missing.yaml | no such file",
                "ratis | rpc.timeout.min=5s | must not exceed rpc.timeout.max (300 ms)"
            })
    void rejectsMistakes(String name, String text, String reason) {
        assertThatThrownBy(() -> TimeoutArguments.timeouts("--check", text, SYSTEMS.get(name)))
                .isInstanceOf(InputException.class)
                .hasMessageContaining(reason);
    }
}
