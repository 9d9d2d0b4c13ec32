package io.schism.core.spi.configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.checkers.UsageException;
import io.schism.core.spi.plugin.Plugins;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads Kafka's properties as far as that needs no Kafka. */
class PropertiesFileTest {
    private static final String CONTROLLER = """
            process.roles=controller
            controller.quorum.voters=1@etcd-a:9093,2@b:9093,3@c:9093,4@d:9093,5@e:9093
            controller.quorum.election.timeout.ms=1500
            """;

    private final List<String> printed = new ArrayList<>();

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "controller.quorum.fetch.timeout.ms=3000",
                "  controller.quorum.fetch.timeout.ms : 3000  \r\n",
                "controller.quorum.fetch.timeout.ms\t3000\r",
                "controller.quorum.fetch.timeout.ms=1\ncontroller.quorum.fetch.timeout.ms=3000",
                "controller.quorum.fetch.timeout.ms=30\\\r\n    00",
                "# no continuation \\\ncontroller.quorum.fetch.timeout.ms=3000\n! controller.quorum.fetch.timeout.ms=1",
                "log.dirs=C:\\\\data\\\\\ncontroller.quorum.fetch.timeout.ms=\\u0033000"
            })
    void readsAPropertyAsJavaDoes(String text) throws IOException {
        TestSpec test = from(CONTROLLER + text);

        assertThat(FromFile.peek(test, Plugins.installed()).settings())
                .containsExactly(
                        "controller.quorum.election.timeout.ms=1500", "controller.quorum.fetch.timeout.ms=3000");
    }

    @Test
    void takesTheSystemAndTheSizeFromTheFile() throws IOException {
        TestSpec test = FromFile.preview(from(CONTROLLER), Plugins.installed(), printed::add);

        assertThat(test.get(TestKey.SYSTEM)).isEqualTo("kraft");
        assertThat(test.get(TestKey.NODES)).isEqualTo(5);
        assertThat(test.get(TestKey.KEEP_SETTINGS)).isTrue();
    }

    @Test
    void showsNoPartOfASecret() throws IOException {
        var _ = FromFile.preview(from(CONTROLLER + """
                listener.name.controller.plain.sasl.jaas.config=Module required \\
                  username="ann"
                  user_ann="Zq71";
                ssl.keystore.key=first line
                MIIZq72+x/y.z
                """), Plugins.installed(), printed::add);

        assertThat(printed).isNotEmpty().noneMatch(line -> line.contains("Zq7"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "kind: ConfigMap\ndata:\n  a.properties: |\n    process.roles=controller\n",
                "controller:\n  process.roles: controller\n",
                "cat > a.properties <<EOF\nprocess.roles=controller\nEOF\n",
                "bootstrap.servers=a:9092\n"
            })
    void refusesWhatOnlyHoldsOrResemblesTheProperties(String text) throws IOException {
        TestSpec test = from(text);

        for (TestSpec each : List.of(test, test.with(TestKey.SYSTEM, "kraft"))) {
            assertThatThrownBy(() -> FromFile.peek(each, Plugins.installed()))
                    .isInstanceOf(UsageException.class)
                    .hasMessageContainingAll("controller.properties", "by itself");
        }
    }

    @Test
    void refusesATemplateWithConditions() throws IOException {
        TestSpec test = from(CONTROLLER + "{% if slow %}\ncontroller.quorum.fetch.timeout.ms=9000\n{% endif %}\n");

        assertThatThrownBy(() -> FromFile.peek(test, Plugins.installed())).hasMessageContaining("is a template");
    }

    @Test
    void refusesAByteOrderMarkOnlyIfItHidesAProperty() throws IOException {
        TestSpec hiding = from("\uFEFFcontroller.quorum.fetch.timeout.ms=9000\n" + CONTROLLER);
        assertThatThrownBy(() -> FromFile.peek(hiding, Plugins.installed())).hasMessageContaining("byte order mark");

        TestSpec harmless = from("\uFEFF# a comment\n" + CONTROLLER);
        assertThat(FromFile.peek(harmless, Plugins.installed()).system()).isEqualTo("kraft");
    }

    @Test
    void namesTheSystemThatTheFileConfigures() throws IOException {
        TestSpec test = from(CONTROLLER).with(TestKey.SYSTEM, "ratis");

        assertThatThrownBy(() -> FromFile.peek(test, Plugins.installed())).hasMessageContaining("pass --system kraft");
    }

    private TestSpec from(String text) throws IOException {
        return TestSpec.EMPTY.with(
                TestKey.FROM, Files.writeString(directory.resolve("node"), text).toString());
    }
}
