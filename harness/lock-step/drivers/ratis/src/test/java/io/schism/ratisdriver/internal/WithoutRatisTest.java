package io.schism.ratisdriver.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.spi.bugs.KnownBugs;
import io.schism.api.spi.system.Documented;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.SystemOptions;
import io.schism.api.system.SystemWorkloads;
import io.schism.base.InputException;
import io.schism.lockstep.LockStep;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Ratis is the user's dependency, so a project that tests another system may have these modules without it. */
final class WithoutRatisTest {
    @Test
    void servicesLoadAndNameWhatToAdd() throws Exception {
        List<URL> classPath = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (!String.valueOf(Path.of(entry).getFileName()).startsWith("ratis-")) {
                classPath.add(Path.of(entry).toUri().toURL());
            }
        }
        try (URLClassLoader loader =
                new URLClassLoader(classPath.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            ((Runnable) loader.loadClass(Checks.class.getName())
                            .getConstructor()
                            .newInstance())
                    .run();
        }
    }

    /** Runs in the class loader without Ratis. */
    public static final class Checks implements Runnable {
        @Override
        public void run() {
            DatabaseProvider ratis = ServiceLoader.load(
                            DatabaseProvider.class, getClass().getClassLoader())
                    .stream()
                    .map(ServiceLoader.Provider::get)
                    .filter(system -> system.name().equals("ratis"))
                    .findFirst()
                    .orElseThrow();
            SystemOptions options = SystemOptions.local(Map.of(), Optional.empty());
            LockStep lockStep = LockStep.require(ratis);

            assertThat(SystemWorkloads.of(ratis).workloads()).isNotEmpty();
            assertThat(ratis.parameters()).isNotEmpty();
            assertThat(KnownBugs.listedBy(ratis)).isNotEmpty();
            assertThat(((Documented) ratis).defaultCapabilities()).isNotEmpty();
            assertThat(lockStep.lockStepParameters()).isNotEmpty();
            requireAdvice(() -> ratis.create(options));
            requireAdvice(() -> lockStep.lockStep(options));
        }

        private static void requireAdvice(ThrowingCallable call) {
            assertThatThrownBy(call)
                    .isInstanceOf(InputException.class)
                    .hasMessage(
                            "the class path lacks modules that a Ratis cluster needs; add org.apache.ratis:ratis-grpc,"
                                    + " org.apache.ratis:ratis-server, org.apache.ratis:ratis-metrics-default in one version, 3.0 or newer");
        }
    }
}
