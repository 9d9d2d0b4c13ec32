package io.schism.lockstep.spi.process;

import java.lang.invoke.MethodHandles;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import shaded.schism.org.objectweb.asm.MethodVisitor;
import shaded.schism.org.objectweb.asm.Opcodes;
import shaded.schism.org.objectweb.asm.Type;

/**
 * Holds the {@link LineProbes} of one {@link RewritingLoader}, and so of one episode at a time. What runs within static
 * initializers is kept apart, because it depends on the earlier episodes of the loader. Thread-safe.
 */
public final class ProbeRuntime {
    private final Map<String, boolean[]> arrays = new HashMap<>();
    private final List<WatchedProbe> watched = new ArrayList<>();
    private final BitSet ordinary = new BitSet();
    private final BitSet inInitializers = new BitSet();
    private volatile LineProbes probes = new LineProbes(Map.of());
    private int initializers;

    private static final class WatchedProbe {
        final boolean[] array;
        final int index;
        final int[] lines;

        WatchedProbe(boolean[] array, int index, BitSet lines) {
            this.array = array;
            this.index = index;
            this.lines = lines.stream().toArray();
        }
    }

    ProbeRuntime() {}

    /** Adds probes to the classes that are loaded from now on. */
    public void instrumentWith(LineProbes newProbes) {
        probes = newProbes;
    }

    byte[] instrument(String className, byte[] classFile) {
        return probes.instrument(className, classFile);
    }

    /** Adds the ids of the lines that have run since the last call to two sets. Call this while the nodes are idle. */
    public synchronized void drainTo(BitSet lines, BitSet linesOfInitializers) {
        collect();
        lines.or(ordinary);
        linesOfInitializers.or(inInitializers);
        ordinary.clear();
        inInitializers.clear();
        // An initializer that throws does not report its end.
        initializers = 0;
    }

    /** Returns the array in which an instrumented class sets its probes. */
    public static boolean[] probesOf(MethodHandles.Lookup caller, String className, int count) {
        return ((RewritingLoader) caller.lookupClass().getClassLoader())
                .coverage()
                .register(className, count);
    }

    private synchronized boolean[] register(String className, int count) {
        return arrays.computeIfAbsent(className, _ -> {
            boolean[] array = new boolean[count];
            probes.linesByProbe(className)
                    .forEach((index, lines) -> watched.add(new WatchedProbe(array, index, lines)));
            return array;
        });
    }

    /** Begins a static initializer with 1, and ends it with -1. */
    public static void initialize(int change) {
        Strand strand = Strand.current();
        if (strand != null) {
            strand.process.loader.coverage().nest(change);
            strand.madeProgress();
        }
    }

    private synchronized void nest(int change) {
        if (initializers == 0 || initializers + change == 0) {
            collect();
        }
        initializers = Math.max(0, initializers + change);
    }

    private void collect() {
        BitSet reached = initializers > 0 ? inInitializers : ordinary;
        for (WatchedProbe probe : watched) {
            if (probe.array[probe.index]) {
                probe.array[probe.index] = false;
                for (int line : probe.lines) {
                    reached.set(line);
                }
            }
        }
    }

    /** Makes a static initializer call {@link ProbeRuntime#initialize}. */
    static final class InitializerBounds extends MethodVisitor {
        InitializerBounds(MethodVisitor next) {
            super(Opcodes.ASM9, next);
        }

        @Override
        public void visitCode() {
            super.visitCode();
            report(Opcodes.ICONST_1);
        }

        @Override
        public void visitInsn(int opcode) {
            if (opcode == Opcodes.RETURN) {
                report(Opcodes.ICONST_M1);
            }
            super.visitInsn(opcode);
        }

        private void report(int constant) {
            super.visitInsn(constant);
            super.visitMethodInsn(
                    Opcodes.INVOKESTATIC, Type.getInternalName(ProbeRuntime.class), "initialize", "(I)V", false);
        }
    }
}
