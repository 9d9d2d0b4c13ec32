package io.schism.kraft;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.json.Json;
import io.schism.cli.CommandRun;
import io.schism.kraft.internal.release.KafkaRelease;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import shaded.schism.org.objectweb.asm.ClassReader;
import shaded.schism.org.objectweb.asm.ClassWriter;
import shaded.schism.org.objectweb.asm.Opcodes;
import shaded.schism.org.objectweb.asm.tree.AbstractInsnNode;
import shaded.schism.org.objectweb.asm.tree.ClassNode;
import shaded.schism.org.objectweb.asm.tree.InsnList;
import shaded.schism.org.objectweb.asm.tree.InsnNode;
import shaded.schism.org.objectweb.asm.tree.MethodInsnNode;
import shaded.schism.org.objectweb.asm.tree.VarInsnNode;
import shaded.schism.tools.jackson.databind.JsonNode;
import shaded.schism.tools.jackson.databind.ObjectMapper;

/** Checks Raft's rules on builds of Kafka that have a seeded bug, and on the release. */
@Timeout(600)
class SeededKraftIT {
    /**
     * Both followers miss their leader at once, and grant each other a pre-vote if their logs are equal. Slow vote
     * requests then make both of them candidates in the next epoch.
     */
    private static final String SPLIT_VOTES = """
            plan:
            - {fault: message:delay, hold: 28s, parameters: {target: all, type: pre-vote-response, delay: 200ms}}
            - {fault: message:delay, hold: 28s, parameters: {target: all, type: vote, delay: 800ms}}
            - {at: 1s, fault: partition@leader, hold: 4s}
            - {at: 8s, fault: partition@leader, hold: 4s}
            - {at: 15s, fault: partition@leader, hold: 4s}
            - {at: 22s, fault: partition@leader, hold: 4s}
            """;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void detectsACandidateThatVotesForItsRival() throws IOException {
        Path build = buildWith("CandidateState", "canGrantVote", code -> {
            code.clear();
            code.add(new VarInsnNode(Opcodes.ILOAD, 2)); // whether the rival's log is up to date
            code.add(new InsnNode(Opcodes.IRETURN));
        });
        String options =
                "--rate 10 --time-limit 29s --plan " + Files.writeString(directory.resolve("plan.yaml"), SPLIT_VOTES);

        assertDetected("one-vote-per-term", options, build);
    }

    @Test
    void detectsAFollowerThatFetchesWithoutASync() throws IOException {
        Path build = buildWith("KafkaRaftClient", "appendAsFollower", code -> {
            for (AbstractInsnNode instruction : code.toArray()) {
                if (instruction instanceof MethodInsnNode call && call.name.equals("flush")) {
                    code.set(call, new InsnNode(Opcodes.POP2));
                }
            }
        });

        assertThat(assertDetected("ack-synced", "--time-limit 3s --faults none", build))
                .containsOnly("ack-synced");
    }

    /** Returns the rules that the build breaks. The release must break none, with cases of the given one. */
    private List<String> assertDetected(String rule, String options, Path build) throws IOException {
        List<String> broken = protocolOf(options + " --fail-fast --binary " + build, 1)
                .path("findings")
                .findValuesAsString("rule");
        assertThat(broken).contains(rule);

        JsonNode control = protocolOf(options, 0);
        assertThat(control.path("findings")).isEmpty();
        assertThat(control.path("cases").path(rule).asLong()).isPositive();
        assertThat(control.path("notApplicable")).extracting(JsonNode::asString).contains("read-index-current");
        return broken;
    }

    private JsonNode protocolOf(String options, int expectedExit) throws IOException {
        String command = "test --system kraft --protocol enforce --seed 1 --json --runs " + directory.resolve("runs");
        CommandRun run = CommandRun.of((command + " " + options).split(" "));
        assertThat(run.exit()).as(run.out() + run.err()).isEqualTo(expectedExit);
        ObjectMapper json = Json.plainMapper();
        File verdict = new File(json.readTree(run.out()).get("directory").asString(), "verdict.json");
        return json.readTree(verdict).findParent("syncsNotSeen");
    }

    /** Copies the newest release, and rewrites a method in its Raft module. */
    private Path buildWith(String className, String methodName, Consumer<InsnList> rewrite) throws IOException {
        Path build = Files.createDirectory(directory.resolve("build"));
        for (Path jar : KafkaRelease.select(Optional.empty(), line -> {}).jars()) {
            Files.copy(jar, build.resolve(jar.getFileName()));
        }
        try (FileSystem jar = FileSystems.newFileSystem(build.resolve("kafka-raft-" + KafkaRelease.NEWEST + ".jar"))) {
            Path classFile = jar.getPath("org/apache/kafka/raft", className + ".class");
            ClassNode type = new ClassNode();
            new ClassReader(Files.readAllBytes(classFile)).accept(type, ClassReader.SKIP_DEBUG);
            type.methods.stream()
                    .filter(method -> method.name.equals(methodName))
                    .forEach(method -> rewrite.accept(method.instructions));
            ClassWriter writer = new ClassWriter(0);
            type.accept(writer);
            Files.write(classFile, writer.toByteArray());
        }
        return build;
    }
}
