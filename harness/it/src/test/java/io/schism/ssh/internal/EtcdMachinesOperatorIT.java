package io.schism.ssh.internal;

import io.schism.api.environment.Environment;
import io.schism.api.system.Database;
import io.schism.etcd.internal.EtcdProvider;
import io.schism.linux.Requires;
import io.schism.linux.spi.image.ImageSpec;
import io.schism.local.OperatorContract;
import io.schism.nemesis.control.AdminControl.Action;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** Runs etcd over SSH on three machines, with a fourth as a spare. */
final class EtcdMachinesOperatorIT extends OperatorContract {
    @TempDir
    static Path tempDir;

    private static TestMachines machines;

    @BeforeAll
    static void createMachines() throws IOException {
        Requires.etcd();
        machines = new TestMachines(tempDir, 4);
    }

    @AfterAll
    static void removeMachines() throws IOException {
        if (machines != null) {
            machines.close();
        }
    }

    @Override
    protected Database system() {
        return new EtcdProvider().create();
    }

    @Override
    protected Environment environment(Path directory) {
        return SshEnvironment.create(
                new SshClient(machines.ssh()),
                new SshOptions(
                        "members",
                        List.of("m1", "m2", "m3", "m4"),
                        3,
                        directory,
                        program -> ImageSpec.of(system(), Optional.of(program)),
                        Optional.empty(),
                        line -> {}));
    }

    @Override
    protected String expectedResultPattern(Action action) {
        return ".+";
    }
}
