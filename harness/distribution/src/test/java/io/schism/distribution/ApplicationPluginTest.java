package io.schism.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.application.Application;
import io.schism.api.application.StandaloneReplica;
import io.schism.api.spi.application.ApplicationProvider;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.plugin.Plugins;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ApplicationPluginTest {
    @Test
    void runsApplicationOnRatisThatItsPluginBundles(@TempDir Path plugin, @TempDir Path data) throws Exception {
        Path source = Files.writeString(plugin.resolve("EchoTest.java"), """
                class EchoTest {
                    final io.schism.api.application.Application<?> echo = io.schism.ratis.Ratis
                            .application(directory -> new org.apache.ratis.statemachine.impl.BaseStateMachine())
                            .command("echo", (any, state) -> any.name());
                }
                """);
        String classPath = System.getProperty("java.class.path");
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, "-cp", classPath, source.toString()))
                .isZero();
        for (Path jar : Stream.of(classPath.split(File.pathSeparator))
                .map(Path::of)
                .distinct()
                .toList()) {
            if (jar.getFileName().toString().startsWith("ratis-")) {
                Files.copy(jar, plugin.resolve(jar.getFileName()), StandardCopyOption.REPLACE_EXISTING);
            }
        }

        Plugins plugins = Plugins.withUsers(plugin.toString());

        assertThat(plugins.userSystems()).containsExactly(plugins.defaultSystem());
        assertThat(loaderOf(((ApplicationProvider) plugins.defaultSystem()).application(), data))
                .isSameAs(plugins.classLoader());
        assertThat(RunConfiguration.builder().plugins(plugins).build().system()).isSameAs(plugins.defaultSystem());
        assertThat(plugins.system("ratis")).hasSameClassAs(Plugins.installed().system("ratis"));
    }

    private static <S> ClassLoader loaderOf(Application<S> application, Path data) throws Exception {
        StandaloneReplica<S> replica = application.library().open(application, 1, data);
        replica.close();
        return replica.stateMachine().getClass().getClassLoader();
    }
}
