package io.schism.core.spi.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.system.Database;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.SystemOptions;
import java.util.List;
import org.junit.jupiter.api.Test;

class PluginsTest {
    @Test
    void findsASystemByName() {
        Plugins plugins = with(new Named("new"), new Named("other"));

        assertThat(plugins.system("new").name()).isEqualTo("new");
        assertThat(plugins.system("other").name()).isEqualTo("other");
        assertThatThrownBy(() -> plugins.system("nwe")).hasMessageContaining("--system nwe is not known");
    }

    @Test
    void doesNotChangeOtherRegistries() {
        assertThat(with(new Named("mine")).systemNames()).containsExactly("mine");
        assertThat(Plugins.installed().systemNames())
                .as("the core depends on no system")
                .isEmpty();
    }

    @Test
    void rejectsDuplicateNames() {
        assertThatThrownBy(() -> with(new Named("twin"), new Named("twin")))
                .hasMessageStartingWith("two systems have the name twin");
    }

    @Test
    void explainsThatNoSystemIsInstalled() {
        assertThatThrownBy(() -> with().defaultSystem()).hasMessageContaining("--plugin");
    }

    private static Plugins with(DatabaseProvider... systems) {
        return Plugins.load(PluginsTest.class.getClassLoader(), List.of(systems));
    }

    private record Named(String name) implements DatabaseProvider {
        @Override
        public Database create(SystemOptions options) {
            throw new UnsupportedOperationException();
        }
    }
}
