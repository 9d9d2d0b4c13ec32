package io.schism.harness.custom;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.schism.harness.run.RunOptions;
import io.schism.harness.run.TestRun;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class IgnoredOptionsTest {
    @ParameterizedTest
    @CsvSource({
        "--env docker, would ignore --env docker",
        "'--env ssh --hosts a,b,c', would ignore --env ssh",
        "--nodes 7, always starts 3 nodes of its own and would ignore --nodes 7",
        "--keep-data, would ignore --keep-data",
        "--binary ./other, would ignore ./other"
    })
    void rejectsOptionsThatClusterWouldIgnore(String arguments, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> prepare(new FlakyNetwork(0), arguments))
                .withMessageContaining(message);
    }

    @Test
    void acceptsOptionsThatHaveAnEffectOrMatchTheCluster() {
        assertThatCode(() -> prepare(new FlakyNetwork(0), "--env local --nodes 3"))
                .doesNotThrowAnyException();
        assertThatCode(() -> prepare(new Processes(), "--nodes 7 --keep-data")).doesNotThrowAnyException();
    }

    @Test
    void rejectsFaultMethodsThatAreNeverCalled() {
        Processes overriding = new Processes() {
            @Override
            public void kill(String node) {}

            @Override
            public void cut(String from, String to) {}
        };

        assertThatIllegalArgumentException()
                .isThrownBy(() -> prepare(overriding, "--nodes 3"))
                .withMessageContaining("overrides cut, kill, but Schism injects the faults");
    }

    private static TestRun prepare(Cluster cluster, String arguments) {
        RunOptions options = CommandLine.populateCommand(new RunOptions(), arguments.split(" "));
        return new TestRun(
                options.system(CustomType.of(cluster, OwnSystems.workloads(""), false))
                        .build(),
                line -> {});
    }

    private static class Processes extends ProcessCluster {
        @Override
        protected List<String> command(ProcessNode node, List<ProcessNode> all) {
            return List.of("true");
        }

        @Override
        public ClusterClient client() {
            return (operation, arguments) -> null;
        }
    }
}
