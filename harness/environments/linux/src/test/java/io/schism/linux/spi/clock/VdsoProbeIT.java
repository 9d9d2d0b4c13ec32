package io.schism.linux.spi.clock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class VdsoProbeIT {
    @Test
    void waitsForAProcessThatHasNotFinishedExec() throws IOException {
        assumeTrue(VdsoProbe.unsupportedReason().isEmpty(), "needs a kernel that lets the vDSO be changed");
        Process child = LocalSeize.traceable(new ProcessBuilder("sh", "-c", "echo; read -r line"))
                .start();
        try {
            assertThat(child.getInputStream().read()).isEqualTo('\n');
            TargetProcess real = new LocalProcess(child.pid());
            AtomicInteger lookups = new AtomicInteger();
            TargetProcess starting = (TargetProcess) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {TargetProcess.class}, (proxy, method, arguments) -> {
                        if (method.getName().equals("vdso") && lookups.incrementAndGet() <= 2) {
                            throw new IOException("no vDSO yet");
                        }
                        return method.invoke(real, arguments);
                    });

            assertThat(VdsoProbe.unsupportedReason(starting)).isEmpty();
        } finally {
            child.destroyForcibly();
        }
    }
}
