package io.schism.explore;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.schism.cli.CommandRun;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InsnNode;
import org.objectweb.asm.tree.MethodNode;

/** Runs a build of Ratis in lock-step that has a seeded bug. */
@Timeout(600)
class SeededRatisIT {
    @TempDir
    Path directory;

    @Test
    void aServerThatClosesItselfIsACrashNamedAfterItsRootCause() throws IOException {
        Path build = buildThatThrowsIn("raftlog/segmented/SegmentedRaftLogWorker$FinalizeLogSegment.class", "execute");
        // A new term starts a new log segment.
        Path schedule = Files.writeString(
                directory.resolve("new-term.schedule"),
                "system ratis\ncluster voters=3\ntransfer n1 n2\ncrash n1\nheal");
        String replay = "replay " + schedule + " --json --runs " + directory.resolve("runs");

        CommandRun seeded = CommandRun.of((replay + " --binary " + build).split(" "));
        CommandRun control = CommandRun.of(replay.split(" "));

        assertThat(seeded.exit()).as(seeded.out() + seeded.err()).isEqualTo(1);
        ObjectMapper json = new ObjectMapper();
        File verdict = new File(json.readTree(seeded.out()).get("directory").asText(), "verdict.json");
        assertThat(json.readTree(verdict).at("/failures/0/anomaly").asText())
                .startsWith("crash (Terminating due to java.lang.NullPointerException")
                .endsWith("SegmentedRaftLogWorker$FinalizeLogSegment.execute)");
        assertThat(control.exit()).as(control.out() + control.err()).isZero();
    }

    /** Copies the bundled release, and makes a method of its server throw a {@code NullPointerException}. */
    private Path buildThatThrowsIn(String classFile, String methodName) throws IOException {
        Path build = Files.createDirectory(directory.resolve("build"));
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
            String name = new File(entry).getName();
            if (name.startsWith("ratis-") && !name.startsWith("ratis-thirdparty")) {
                Path copy = Files.copy(Path.of(entry), build.resolve(name));
                if (name.matches("ratis-server-\\d.*")) {
                    try (FileSystem jar = FileSystems.newFileSystem(copy)) {
                        seed(jar.getPath("org/apache/ratis/server", classFile), methodName);
                    }
                }
            }
        }
        return build;
    }

    private static void seed(Path classFile, String methodName) throws IOException {
        ClassNode type = new ClassNode();
        new ClassReader(Files.readAllBytes(classFile)).accept(type, ClassReader.SKIP_DEBUG);
        for (MethodNode method : type.methods) {
            if (method.name.equals(methodName)) {
                method.tryCatchBlocks.clear();
                method.instructions.clear();
                method.instructions.add(new InsnNode(Opcodes.ACONST_NULL));
                method.instructions.add(new InsnNode(Opcodes.ATHROW));
            }
        }
        ClassWriter writer = new ClassWriter(0);
        type.accept(writer);
        Files.write(classFile, writer.toByteArray());
    }
}
