package io.schism.lockstep.spi.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class RewritingLoaderTest {
    @Test
    void enablesAssertionsOnlyInTheCodeUnderTest() throws ClassNotFoundException {
        String tested = "org.assertj.core.util.Strings";
        try (RewritingLoader loader = new RewritingLoader(getClass(), List.of(), List.of(tested))) {
            loader.clearAssertionStatus(); // Surefire enables all of them

            assertThat(loader.loadClass(tested).desiredAssertionStatus()).isTrue();
            assertThat(loader.loadClass("org.assertj.core.util.Lists").desiredAssertionStatus())
                    .isFalse();
        }
    }
}
