package io.schism.lockstep.spi.process;

import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import shaded.schism.org.jacoco.core.internal.flow.ClassProbesAdapter;
import shaded.schism.org.jacoco.core.internal.flow.ClassProbesVisitor;
import shaded.schism.org.jacoco.core.internal.flow.IFrame;
import shaded.schism.org.jacoco.core.internal.flow.LabelInfo;
import shaded.schism.org.jacoco.core.internal.flow.MethodProbesVisitor;
import shaded.schism.org.objectweb.asm.ClassReader;
import shaded.schism.org.objectweb.asm.Label;
import shaded.schism.org.objectweb.asm.Opcodes;

/**
 * Finds the lines that lead to each of JaCoCo's probes. Its public {@code Analyzer} parses a class again for each set
 * of executed probes, which is too slow between the steps of an episode. Single-use.
 */
final class ProbeMapping extends ClassProbesVisitor {
    private final String className;
    private final Map<LineProbes.Position, Integer> ids;
    private final Map<Integer, BitSet> linesByProbe = new HashMap<>();

    private ProbeMapping(String className, Map<LineProbes.Position, Integer> ids) {
        this.className = className;
        this.ids = ids;
    }

    /** Returns the ids of lines by the index of a probe, for a class file as JaCoCo receives it. */
    static Map<Integer, BitSet> of(byte[] classFile, Map<LineProbes.Position, Integer> ids) {
        ClassReader reader = new ClassReader(classFile);
        ProbeMapping mapping = new ProbeMapping(reader.getClassName(), ids);
        reader.accept(new ClassProbesAdapter(mapping, false), 0);
        return mapping.linesByProbe;
    }

    @Override
    public MethodProbesVisitor visitMethod(
            int access, String name, String descriptor, String signature, String[] exceptions) {
        return new MethodPaths(name + descriptor);
    }

    @Override
    public void visitTotalProbeCount(int count) {}

    /** JaCoCo puts probes wherever paths join, so only one path leads from a probe back to the previous one. */
    private final class MethodPaths extends MethodProbesVisitor {
        private final String method;
        private final Map<Label, BitSet> atTargets = new HashMap<>();
        private BitSet sinceProbe = new BitSet();

        MethodPaths(String method) {
            this.method = method;
        }

        @Override
        public void visitLabel(Label label) {
            if (!LabelInfo.isSuccessor(label)) {
                sinceProbe = atTargets.getOrDefault(label, new BitSet());
            }
        }

        @Override
        public void visitLineNumber(int line, Label start) {
            Integer id = ids.get(new LineProbes.Position(className, method, line));
            if (id != null) {
                sinceProbe.set(id);
            }
        }

        @Override
        public void visitProbe(int probe) {
            leadTo(probe);
            sinceProbe = new BitSet();
        }

        @Override
        public void visitInsnWithProbe(int opcode, int probe) {
            // An initializer reports its end before its last probe, with a call that has a probe before it.
            if (opcode != Opcodes.RETURN || !method.startsWith("<clinit>")) {
                leadTo(probe);
            }
        }

        @Override
        public void visitJumpInsn(int opcode, Label target) {
            jumpTo(target);
        }

        @Override
        public void visitJumpInsnWithProbe(int opcode, Label target, int probe, IFrame frame) {
            leadTo(probe);
        }

        @Override
        public void visitTableSwitchInsn(int min, int max, Label otherwise, Label... cases) {
            switchTo(otherwise, cases);
        }

        @Override
        public void visitTableSwitchInsnWithProbes(int min, int max, Label otherwise, Label[] cases, IFrame frame) {
            switchTo(otherwise, cases);
        }

        @Override
        public void visitLookupSwitchInsn(Label otherwise, int[] keys, Label[] cases) {
            switchTo(otherwise, cases);
        }

        @Override
        public void visitLookupSwitchInsnWithProbes(Label otherwise, int[] keys, Label[] cases, IFrame frame) {
            switchTo(otherwise, cases);
        }

        private void switchTo(Label otherwise, Label[] cases) {
            for (Label target :
                    Stream.concat(Stream.of(otherwise), Stream.of(cases)).toList()) {
                if (LabelInfo.isMultiTarget(target)) {
                    leadTo(LabelInfo.getProbeId(target));
                } else {
                    jumpTo(target);
                }
            }
        }

        private void jumpTo(Label target) {
            atTargets.put(target, (BitSet) sinceProbe.clone());
        }

        private void leadTo(int probe) {
            if (!sinceProbe.isEmpty()) {
                linesByProbe.put(probe, (BitSet) sinceProbe.clone());
            }
        }
    }
}
