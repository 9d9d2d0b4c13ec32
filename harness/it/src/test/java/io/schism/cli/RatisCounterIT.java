package io.schism.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.docker.StandInImages;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import shaded.schism.org.objectweb.asm.ClassReader;
import shaded.schism.org.objectweb.asm.ClassWriter;
import shaded.schism.org.objectweb.asm.Opcodes;
import shaded.schism.org.objectweb.asm.tree.AbstractInsnNode;
import shaded.schism.org.objectweb.asm.tree.ClassNode;
import shaded.schism.org.objectweb.asm.tree.InsnList;
import shaded.schism.org.objectweb.asm.tree.InsnNode;

/** Runs the example of docs/how-to/test-a-product.md: the unmodified counter of Ratis' examples, under Compose. */
@Timeout(400)
class RatisCounterIT {
    private static final Path EXAMPLE = Path.of("../../examples/ratis-counter");

    /** The published jar, which this module's POM copies here. */
    private static final Path PRODUCT = Path.of("target/products/ratis-examples.jar");

    @TempDir
    Path project;

    @TempDir
    Path runs;

    private Path jar;

    /** Does what {@code mvn package} does in a copy of the example, which needs no installed Schism. */
    @BeforeEach
    void build() throws IOException {
        StandInImages.requireCompose();
        Path classes = Files.createDirectories(project.resolve("target/classes"));
        jar = Files.createDirectories(project.resolve("target/dependency")).resolve(PRODUCT.getFileName());
        Files.copy(PRODUCT, jar);
        Files.copy(EXAMPLE.resolve("Dockerfile"), project.resolve("Dockerfile"));
        Files.copy(EXAMPLE.resolve("compose.yaml"), project.resolve("compose.yaml"));
        copyFiles("conf", Files.createDirectory(project.resolve("conf")));
        copyFiles("src/main/resources", classes);

        String classPath = jar + File.pathSeparator + System.getProperty("java.class.path");
        List<String> arguments = new ArrayList<>(List.of("-proc:none", "-d", classes.toString(), "-cp", classPath));
        files("src/main/java").forEach(source -> arguments.add(source.toString()));
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .isZero();
    }

    @Test
    void getsRolesRulesAndFaultsAtTheLeaderWithoutCode() throws Exception {
        ForkedJvm.Result result = test("--faults=kill@leader,message", "--time-limit=15s");

        assertThat(result.exit()).as(result.output()).isZero();
        assertThat(result.output())
                .contains("recognized Ratis", "leader is")
                .doesNotContain("not available", "not checked");
        assertThat(result.output()).containsPattern("faults +([1-9]\\d*) injected, \\1 verified");
        assertThat(runs.resolve("latest/roles.jsonl"))
                .content(StandardCharsets.UTF_8)
                .contains("leader", "follower");
    }

    @Test
    void detectsLeaderThatCommitsWithoutMajority() throws Exception {
        String[] options = {"--faults=partition@leader", "--time-limit=10s"};
        ForkedJvm.Result control = test(options);
        takeHighestIndexForMajority();
        ForkedJvm.Result seeded = test(options);

        assertThat(control.exit()).as(control.output()).isZero();
        assertThat(seeded.exit()).as(seeded.output()).isEqualTo(1);
        assertThat(runs.resolve("latest/verdict.json"))
                .content(StandardCharsets.UTF_8)
                .contains("Raft rule commit-by-quorum broken");
    }

    /** Makes the library pick element {@code (n - 1) / 1} of the sorted match indexes, instead of the median. */
    private void takeHighestIndexForMajority() throws IOException {
        try (FileSystem files = FileSystems.newFileSystem(jar)) {
            Path classFile = files.getPath("org/apache/ratis/server/impl/LeaderStateImpl$MinMajorityMax.class");
            ClassNode type = new ClassNode();
            new ClassReader(Files.readAllBytes(classFile)).accept(type, 0);
            InsnList code = type.methods.stream()
                    .filter(method -> method.name.equals("getMajority"))
                    .findFirst()
                    .orElseThrow()
                    .instructions;
            AbstractInsnNode divisor = Stream.of(code.toArray())
                    .filter(instruction -> instruction.getOpcode() == Opcodes.ICONST_2)
                    .findFirst()
                    .orElseThrow();
            code.set(divisor, new InsnNode(Opcodes.ICONST_1));
            ClassWriter writer = new ClassWriter(0);
            type.accept(writer);
            Files.write(classFile, writer.toByteArray());
        }
    }

    private ForkedJvm.Result test(String... options) throws Exception {
        ProcessBuilder schism = ForkedJvm.processBuilder(
                Map.of("JAVA_IMAGE", StandInImages.of(System.getProperty("java.home") + "/bin/java")),
                "--plugin=" + project.resolve("target"),
                "test",
                "--system=ratis-counter",
                "--compose=" + project.resolve("compose.yaml"),
                "--baseline=" + Files.writeString(project.resolve("baseline.yaml"), """
                        - {id: ratis-unsynced-term, reason: an election may expose it}
                        - {id: ratis-composed-appends, reason: an election may expose it}
                        """),
                "--rate=50",
                "--seed=1",
                "--runs=" + runs);
        schism.command().addAll(List.of(options));
        return ForkedJvm.Result.of(schism);
    }

    private static void copyFiles(String directory, Path target) throws IOException {
        for (Path file : files(directory)) {
            Files.copy(file, target.resolve(file.getFileName()));
        }
    }

    private static List<Path> files(String directory) throws IOException {
        try (Stream<Path> files = Files.list(EXAMPLE.resolve(directory))) {
            return files.toList();
        }
    }
}
