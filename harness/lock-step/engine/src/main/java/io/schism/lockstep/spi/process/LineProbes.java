package io.schism.lockstep.spi.process;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import shaded.schism.org.jacoco.core.instr.Instrumenter;
import shaded.schism.org.objectweb.asm.ClassReader;
import shaded.schism.org.objectweb.asm.ClassWriter;
import shaded.schism.org.objectweb.asm.MethodVisitor;
import shaded.schism.org.objectweb.asm.Opcodes;
import shaded.schism.org.objectweb.asm.Type;
import shaded.schism.org.objectweb.asm.tree.AbstractInsnNode;
import shaded.schism.org.objectweb.asm.tree.ClassNode;
import shaded.schism.org.objectweb.asm.tree.InsnList;
import shaded.schism.org.objectweb.asm.tree.InsnNode;
import shaded.schism.org.objectweb.asm.tree.LabelNode;
import shaded.schism.org.objectweb.asm.tree.LineNumberNode;
import shaded.schism.org.objectweb.asm.tree.MethodNode;

/**
 * Instruments the classes that contain some source lines with JaCoCo. It runs after the {@link CallRewriter}, so it
 * changes no park site. Thread-safe.
 */
public final class LineProbes {
    private final Map<String, Map<Position, Integer>> byClass = new HashMap<>();

    /** Empty for a class that JaCoCo has rejected. */
    private final Map<String, Optional<ProbedClass>> instrumented = new ConcurrentHashMap<>();

    /**
     * The code of one method on one line.
     *
     * @param className an internal name
     * @param method the name, followed by the descriptor
     * @param line 0 if the method has no line numbers
     */
    public record Position(String className, String method, int line) {}

    private static final class ProbedClass {
        final byte[] classFile;
        final Map<Integer, BitSet> linesByProbe;

        ProbedClass(byte[] classFile, Map<Integer, BitSet> linesByProbe) {
            this.classFile = classFile;
            this.linesByProbe = linesByProbe;
        }
    }

    /** Creates the probes of one build, given the id of each line. */
    public LineProbes(Map<Position, Integer> ids) {
        ids.forEach((position, id) -> byClass.computeIfAbsent(position.className(), _ -> new HashMap<>())
                .put(position, id));
    }

    /** Returns the ids of the lines in the classes that any node has loaded. */
    public Set<Integer> loaded() {
        return byClass.entrySet().stream()
                .filter(probes -> instrumented.containsKey(probes.getKey()))
                .flatMap(probes -> probes.getValue().values().stream())
                .collect(Collectors.toSet());
    }

    /** Returns the internal name of a class that runs without probes, as one does that already has JaCoCo's. */
    public Optional<String> rejectedClass() {
        return instrumented.entrySet().stream()
                .filter(entry -> entry.getValue().isEmpty())
                .map(Map.Entry::getKey)
                .min(String::compareTo);
    }

    /** Returns the lines that each probe of an instrumented class shows to have run. */
    Map<Integer, BitSet> linesByProbe(String className) {
        return Objects.requireNonNull(instrumented.get(className)).orElseThrow().linesByProbe;
    }

    byte[] instrument(String className, byte[] classFile) {
        Map<Position, Integer> ids = byClass.get(className);
        if (ids == null) {
            return classFile;
        }
        return instrumented
                .computeIfAbsent(className, _ -> addProbes(classFile, ids))
                .map(probed -> probed.classFile)
                .orElse(classFile);
    }

    private static Optional<ProbedClass> addProbes(byte[] classFile, Map<Position, Integer> ids) {
        ClassNode type = new ClassNode();
        new ClassReader(classFile).accept(type, 0);
        type.methods.forEach(method -> splitLines(type.name, method, ids.keySet()));
        ClassWriter writer = new ClassWriter(0);
        type.accept(writer);
        try {
            byte[] split = writer.toByteArray();
            byte[] probed = new Instrumenter(LineProbes::generateAccessor).instrument(split, type.name);
            return Optional.of(new ProbedClass(probed, ProbeMapping.of(split, ids)));
        } catch (IOException | IndexOutOfBoundsException rejected) {
            return Optional.empty();
        }
    }

    /**
     * JaCoCo counts code once a later probe runs, and puts a probe before each line with a call. Starting a line twice
     * thus makes it count even if its call throws or never returns.
     */
    private static void splitLines(String className, MethodNode method, Set<Position> lines) {
        InsnList pending = new InsnList();
        for (AbstractInsnNode instruction : method.instructions.toArray()) {
            if (instruction instanceof LineNumberNode number
                    && lines.contains(new Position(className, method.name + method.desc, number.line))) {
                LabelNode rest = new LabelNode();
                pending.add(new InsnNode(Opcodes.NOP));
                pending.add(rest);
                pending.add(new LineNumberNode(number.line, rest));
            } else if (instruction.getOpcode() == Opcodes.NEW) {
                // Stack map frames refer to this instruction by the label before it.
                method.instructions.insert(instruction, pending);
            } else if (instruction.getOpcode() >= 0) {
                method.instructions.insertBefore(instruction, pending);
            }
        }
    }

    /** Generates a call of {@link ProbeRuntime#probesOf}, and returns the size of its stack. */
    private static int generateAccessor(long unusedClassId, String className, int probeCount, MethodVisitor code) {
        String lookup = Type.getDescriptor(MethodHandles.Lookup.class);
        code.visitMethodInsn(
                Opcodes.INVOKESTATIC, Type.getInternalName(MethodHandles.class), "lookup", "()" + lookup, false);
        code.visitLdcInsn(className);
        code.visitLdcInsn(probeCount);
        code.visitMethodInsn(
                Opcodes.INVOKESTATIC,
                Type.getInternalName(ProbeRuntime.class),
                "probesOf",
                "(" + lookup + "Ljava/lang/String;I)[Z",
                false);
        return 3;
    }
}
