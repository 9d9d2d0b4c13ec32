package io.schism.sofajraftdriver.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.lockstep.spi.process.RewritingLoader;
import java.util.List;
import org.junit.jupiter.api.Test;

class NativeLibraryTest {
    @Test
    void nodesShareTheBindingOfRocksDbButNotSofajraft() throws ClassNotFoundException {
        try (RewritingLoader first = loader();
                RewritingLoader second = loader()) {
            String binding = "org.rocksdb.RocksDB";
            String library = "com.alipay.sofa.jraft.Status";

            assertThat(first.loadClass(binding)).isSameAs(second.loadClass(binding));
            assertThat(first.loadClass(library)).isNotSameAs(second.loadClass(library));
        }
    }

    private static RewritingLoader loader() {
        return new RewritingLoader(EmbeddedJraft.class, List.of(), List.of());
    }
}
