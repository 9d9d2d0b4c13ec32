package io.schism.sofajraft.bank;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.core.NodeImpl;
import io.schism.api.application.Application;
import io.schism.api.environment.DoctorCheck;
import io.schism.checkers.CheckResult;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.core.ClusterTest;
import io.schism.core.spi.doctor.Doctor;
import io.schism.core.spi.options.RunOptions;
import io.schism.core.spi.plugin.Plugins;
import io.schism.sofajraft.spi.JraftStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import shaded.schism.org.objectweb.asm.ClassReader;
import shaded.schism.org.objectweb.asm.ClassWriter;
import shaded.schism.org.objectweb.asm.Opcodes;
import shaded.schism.org.objectweb.asm.tree.ClassNode;
import shaded.schism.org.objectweb.asm.tree.InsnNode;
import shaded.schism.org.objectweb.asm.tree.MethodNode;

class SofaJraftIT {
    @TempDir
    Path runs;

    @Test
    void correctBankPassesInRealTime() {
        inRealTime(JraftBanks.correct())
                .faults("kill@leader")
                .faultInterval(Duration.ofSeconds(4))
                .verify();
    }

    @Test
    void detectsAConsumedBufferInRealTime() {
        assertThatThrownBy(inRealTime(JraftBanks.consuming()).faults("none").timeLimit(Duration.ofSeconds(3))::verify)
                .hasMessageContainingAll("INVALID", "getData().duplicate()");
    }

    @Test
    void namesTheSnapshotFileThatWasNotSyncedInRealTime() {
        assertThatThrownBy(
                        inRealTime(JraftBanks.unsynced()).faults("power@all").faultInterval(Duration.ofSeconds(5))
                                ::verify)
                .hasMessageContainingAll("INVALID", "A power failure on", "snapshot/snapshot_");
    }

    /** Without a partition, clients observe no stale read, so only the traffic between the nodes shows this bug. */
    @Test
    void detectsALibraryThatConfirmsNoReadIndex(@TempDir Path build) throws IOException {
        seedReadsWithoutQuorum(build);

        assertThatThrownBy(store().binary(build.toString())::verify)
                .hasMessageContainingAll("INVALID", "Raft rule read-index-confirmed broken");

        CheckResult control =
                store().verify().result().find(ProtocolReport.NAME).orElseThrow();
        assertThat(control.reason()).contains("no violation in", "syncs not seen");
        assertThat(control.details(ProtocolReport.class).orElseThrow().cases().get("read-index-confirmed"))
                .isPositive();
    }

    /** A campaign plans the faults that this check reports. */
    @Test
    void offersMessageFaultsOnceARunHasRecognizedTheLibrary() {
        JraftStore system = new JraftStore();
        Doctor doctor = new Doctor(Plugins.installed(), Optional.empty(), List.of());
        Supplier<RunOptions> run = () -> new RunOptions().system(system);
        Predicate<DoctorCheck> messageFault =
                check -> check.passed() && check.name().startsWith("message:");
        assertThat(doctor.faults(run.get(), line -> {})).noneMatch(messageFault);

        doctor.recognizeRaftLibrary(run.get(), system, line -> {});

        assertThat(doctor.faults(run.get(), line -> {})).anyMatch(messageFault);
    }

    private ClusterTest store() {
        return ClusterTest.ofProvider(new JraftStore())
                .workload("store")
                .faults("none")
                .rate(30)
                .seed(1)
                .timeLimit(Duration.ofSeconds(8))
                .runs(runs);
    }

    /** Writes a copy of the library's node whose leader needs no responses to serve a read. */
    private static void seedReadsWithoutQuorum(Path build) throws IOException {
        ClassNode node = new ClassNode();
        new ClassReader(NodeImpl.class.getName()).accept(node, ClassReader.SKIP_DEBUG);
        MethodNode quorum = node.methods.stream()
                .filter(method -> method.name.equals("getQuorum"))
                .findFirst()
                .orElseThrow();
        quorum.instructions.clear();
        quorum.instructions.add(new InsnNode(Opcodes.ICONST_0));
        quorum.instructions.add(new InsnNode(Opcodes.IRETURN));
        ClassWriter writer = new ClassWriter(0);
        node.accept(writer);
        Path file = build.resolve(node.name + ".class");
        Files.createDirectories(file.getParent());
        Files.write(file, writer.toByteArray());
    }

    private ClusterTest inRealTime(Application<?> bank) {
        return ClusterTest.of(bank).seed(1).timeLimit(Duration.ofSeconds(15)).runs(runs);
    }
}
