package io.schism.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.base.InputException;
import io.schism.core.ClusterTest;
import org.junit.jupiter.api.Test;

class BuiltInSystemTest {
    @Test
    void findsASystemOnTheClassPathAndNamesTheModuleOfAMissingOne() {
        assertThat(ClusterTest.builtIn("etcd").name()).isEqualTo("etcd");
        assertThatThrownBy(() -> ClusterTest.builtIn("sofajraft"))
                .isInstanceOf(InputException.class)
                .hasMessageContaining("io.schism:schism-sofajraft");
    }
}
