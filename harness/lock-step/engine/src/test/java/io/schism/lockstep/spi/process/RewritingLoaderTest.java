package io.schism.lockstep.spi.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.InputException;
import io.schism.base.spi.linkage.Linkage;
import io.schism.base.spi.secret.Secrets;
import java.util.List;
import org.junit.jupiter.api.Test;

class RewritingLoaderTest {
    @Test
    void sharesTheExceptionsAndRegistriesOfBase() throws ClassNotFoundException {
        try (RewritingLoader loader = new RewritingLoader(getClass(), List.of(), List.of())) {
            for (Class<?> type : List.of(InputException.class, Linkage.class, Secrets.class)) {
                assertThat(loader.loadClass(type.getName())).isSameAs(type);
            }
        }
    }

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
