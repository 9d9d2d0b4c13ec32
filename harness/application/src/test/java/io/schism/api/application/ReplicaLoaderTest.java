package io.schism.api.application;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.InputException;
import io.schism.checkers.UsageException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ReplicaLoaderTest {
    @Test
    void letsAnApplicationCatchAUsageExceptionAsAnInputException() throws ClassNotFoundException {
        ClassLoader loader = new ReplicaLoader(getClass().getClassLoader(), Duration.ZERO);

        assertThat(loader.loadClass(InputException.class.getName()))
                .isAssignableFrom(loader.loadClass(UsageException.class.getName()));
    }
}
