package io.schism.lockstep.spi.process;

import io.schism.lockstep.spi.process.Instruction.Kind;
import io.schism.lockstep.spi.process.Instruction.Member;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import shaded.schism.org.objectweb.asm.ClassReader;
import shaded.schism.org.objectweb.asm.ClassVisitor;
import shaded.schism.org.objectweb.asm.Handle;
import shaded.schism.org.objectweb.asm.Label;
import shaded.schism.org.objectweb.asm.MethodVisitor;
import shaded.schism.org.objectweb.asm.Opcodes;
import shaded.schism.org.objectweb.asm.Type;

/** The {@linkplain Instruction instructions} of the preempted classes of one build, read on demand. Not thread-safe. */
final class BuildCode {

    private static final String PREEMPTION = Type.getInternalName(Preemption.class);

    private final RewritingLoader loader;
    private final Map<String, Map<Member, List<Instruction>>> classes = new HashMap<>();

    BuildCode(RewritingLoader loader) {
        this.loader = loader;
    }

    /**
     * Returns the class that contains an anonymous or local class, whose number is arbitrary; else the class itself.
     */
    static String namedClassOf(String className) {
        return className.replaceFirst("\\$\\d.*", "");
    }

    /** Returns the methods of a class in their order; none if the class is missing or not preempted. */
    Map<Member, List<Instruction>> methodsOf(String className) {
        return classes.computeIfAbsent(className, this::read);
    }

    /** Returns the instructions of a method; none if its class does not declare it. */
    List<Instruction> bodyOf(Member method) {
        return methodsOf(method.owner()).getOrDefault(method, List.of());
    }

    /** Returns whether the class of a method declares any method of that name. */
    boolean declaresName(Member method) {
        return methodsOf(method.owner()).keySet().stream()
                .anyMatch(declared -> declared.name().equals(method.name()));
    }

    /** Returns the instruction at a site; empty unless a node has loaded its class. */
    Optional<Instruction> instructionAt(String site) {
        return loader.loadedClasses().stream()
                .filter(name -> site.startsWith(name.substring(name.lastIndexOf('/') + 1) + "."))
                .sorted()
                .flatMap(name -> instructionAt(name, site).stream())
                .findFirst();
    }

    /** Returns the instruction at a site of a class. */
    Optional<Instruction> instructionAt(String className, String site) {
        return methodsOf(className).values().stream()
                .flatMap(List::stream)
                .filter(instruction -> instruction.sites.contains(site))
                .findFirst();
    }

    private Map<Member, List<Instruction>> read(String className) {
        SiteMarker sites = loader.rewriter().siteMarker(className);
        if (sites == null) {
            return Map.of();
        }
        Map<Member, List<Instruction>> methods = new LinkedHashMap<>();
        ClassVisitor visitor = new ClassVisitor(Opcodes.ASM9) {
            @Override
            public MethodVisitor visitMethod(
                    int access, String name, String descriptor, String signature, String[] exceptions) {
                Recorder recorder = new Recorder(new Member(className, name, descriptor));
                methods.put(recorder.method, recorder.body);
                MethodVisitor marked = sites.mark(name, recorder);
                if (CallRewriter.locks(access)) {
                    marked.visitInsn(Opcodes.MONITORENTER);
                }
                return marked;
            }
        };
        loader.classFile(className).ifPresent(bytes -> new ClassReader(bytes).accept(visitor, ClassReader.SKIP_FRAMES));
        return methods;
    }

    /** Receives a method from a {@link SiteMarker}, so that the sites have the same names as in a running node. */
    private static final class Recorder extends MethodVisitor {

        final Member method;
        final List<Instruction> body = new ArrayList<>();
        private int line = -1;
        private @Nullable String site;

        Recorder(Member method) {
            super(Opcodes.ASM9);
            this.method = method;
        }

        private void add(Kind kind, String owner, String name, String descriptor) {
            Instruction instruction = new Instruction(method, line, kind, new Member(owner, name, descriptor));
            if (site != null) {
                instruction.sites.add(site);
                site = null;
            }
            body.add(instruction);
        }

        /**
         * Merges the calls that close the resource of a try statement, because compilers differ in how many copies they
         * make. The copies are on one line, apart from that which precedes {@code addSuppressed}.
         */
        @Override
        public void visitEnd() {
            List<Instruction> merged = new ArrayList<>();
            Map<Member, Instruction> lastClose = new HashMap<>();
            for (int i = 0; i < body.size(); i++) {
                Instruction instruction = body.get(i);
                Instruction earlier = lastClose.get(instruction.target);
                if (earlier != null && (earlier.line == instruction.line || calls(i + 1, "addSuppressed"))) {
                    earlier.sites.addAll(instruction.sites);
                } else if (!calls(i, "addSuppressed")) {
                    merged.add(instruction);
                    if (calls(i, "close")) {
                        lastClose.put(instruction.target, instruction);
                    }
                }
            }
            body.clear();
            body.addAll(merged);
        }

        private boolean calls(int index, String name) {
            return index < body.size()
                    && body.get(index).kind == Kind.CALL
                    && body.get(index).target.name().equals(name);
        }

        @Override
        public void visitLineNumber(int number, Label start) {
            line = number;
        }

        @Override
        public void visitInsn(int opcode) {
            if (opcode == Opcodes.MONITORENTER) {
                add(Kind.MONITOR, "", "", "");
            }
        }

        @Override
        public void visitLdcInsn(Object value) {
            if (value instanceof String text) {
                add(Kind.STRING, "", text, "");
            }
        }

        @Override
        public void visitTypeInsn(int opcode, String type) {
            if (opcode == Opcodes.NEW) {
                add(Kind.NEW, type, namedClassOf(type), "");
            }
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            add(
                    opcode == Opcodes.PUTFIELD || opcode == Opcodes.PUTSTATIC ? Kind.WRITE : Kind.READ,
                    owner,
                    name,
                    descriptor);
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            if (owner.equals(PREEMPTION)) {
                // The marker has just loaded the name of the site.
                site = body.removeLast().target.name();
            } else {
                add(Kind.CALL, owner, name, descriptor);
            }
        }

        @Override
        public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
            if (bootstrap.getOwner().equals("java/lang/invoke/LambdaMetafactory")
                    && arguments[1] instanceof Handle target) {
                add(Kind.LAMBDA, target.getOwner(), target.getName(), target.getDesc());
            }
        }
    }
}
