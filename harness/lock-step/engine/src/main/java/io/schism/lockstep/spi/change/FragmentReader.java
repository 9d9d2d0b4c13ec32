package io.schism.lockstep.spi.change;

import io.schism.lockstep.spi.process.LineProbes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import shaded.schism.org.objectweb.asm.Handle;
import shaded.schism.org.objectweb.asm.Opcodes;
import shaded.schism.org.objectweb.asm.tree.AbstractInsnNode;
import shaded.schism.org.objectweb.asm.tree.ClassNode;
import shaded.schism.org.objectweb.asm.tree.IincInsnNode;
import shaded.schism.org.objectweb.asm.tree.InsnList;
import shaded.schism.org.objectweb.asm.tree.InvokeDynamicInsnNode;
import shaded.schism.org.objectweb.asm.tree.LabelNode;
import shaded.schism.org.objectweb.asm.tree.LineNumberNode;
import shaded.schism.org.objectweb.asm.tree.MethodNode;
import shaded.schism.org.objectweb.asm.tree.TryCatchBlockNode;
import shaded.schism.org.objectweb.asm.tree.TypeInsnNode;
import shaded.schism.org.objectweb.asm.tree.VarInsnNode;

/**
 * Divides the methods of a top-level class and the classes in it into {@link CodeFragment}s. Lambdas and anonymous
 * classes follow the line that creates them, so that their numbers do not matter. Single-use.
 */
final class FragmentReader {
    private static final String THROWABLE = "java/lang/Throwable";
    private static final Set<Integer> CLEANUP_OPCODES =
            Set.of(Opcodes.ALOAD, Opcodes.ASTORE, Opcodes.IFNULL, Opcodes.GOTO, Opcodes.ATHROW);

    private final Map<String, ClassNode> nest;
    private final boolean namesVariables;
    private final InstructionText texts;
    private final Set<MethodNode> visited = new HashSet<>();

    /** Creates a reader. {@code namesVariables} says whether both builds have the names of their local variables. */
    FragmentReader(Map<String, ClassNode> nest, boolean namesVariables) {
        this.nest = nest;
        this.namesVariables = namesVariables;
        texts = new InstructionText(nest, namesVariables);
    }

    /** Returns the methods that have code in the source, by class, name and descriptor. */
    Map<String, List<CodeFragment>> methods() {
        Map<String, List<CodeFragment>> methods = new LinkedHashMap<>();
        List<ClassNode> namedFirst = nest.values().stream()
                .sorted(Comparator.comparing(FragmentReader::isNumbered))
                .toList();
        for (ClassNode type : namedFirst) {
            for (MethodNode method : declaredIn(type)) {
                String signature = InstructionText.withoutNumbers(type.name + "." + method.name + method.desc);
                append(type, method, methods.computeIfAbsent(signature, first -> new ArrayList<>()));
            }
        }
        methods.values().removeIf(List::isEmpty);
        return methods;
    }

    private static boolean isNumbered(ClassNode type) {
        return !InstructionText.withoutNumbers(type.name).equals(type.name);
    }

    private static List<MethodNode> declaredIn(ClassNode type) {
        return type.methods.stream()
                .filter(method -> ((type.access | method.access) & Opcodes.ACC_SYNTHETIC) == 0)
                .toList();
    }

    private void append(ClassNode type, MethodNode method, List<CodeFragment> body) {
        if (visited.add(method)) {
            for (CodeFragment fragment : read(type, method)) {
                body.add(fragment);
                fragment.instructions.forEach(instruction -> appendCreatedBy(instruction, type, body));
            }
        }
    }

    private void appendCreatedBy(AbstractInsnNode instruction, ClassNode type, List<CodeFragment> body) {
        if (instruction instanceof InvokeDynamicInsnNode dynamic) {
            for (Object argument : dynamic.bsmArgs) {
                if (argument instanceof Handle target) {
                    texts.synthetic(target.getOwner(), target.getName(), target.getDesc())
                            .ifPresent(lambda -> append(type, lambda, body));
                }
            }
        } else if (instruction instanceof TypeInsnNode allocation && allocation.getOpcode() == Opcodes.NEW) {
            ClassNode created = nest.get(allocation.desc);
            if (created != null && isNumbered(created)) {
                declaredIn(created).forEach(method -> append(created, method, body));
            }
        }
    }

    private List<CodeFragment> read(ClassNode type, MethodNode method) {
        List<CodeFragment> fragments = split(type, method);
        Map<AbstractInsnNode, CodeFragment> owners = new HashMap<>();
        fragments.forEach(fragment -> fragment.instructions.forEach(instruction -> owners.put(instruction, fragment)));
        Function<LabelNode, CodeFragment> at = label -> Objects.requireNonNull(owners.get(InstructionText.next(label)));
        if ((method.access & Opcodes.ACC_SYNCHRONIZED) != 0 && !fragments.isEmpty()) {
            fragments.get(0).operations.add("synchronized");
        }
        for (TryCatchBlockNode block : method.tryCatchBlocks) {
            List<String> handler = at.apply(block.handler).operations;
            if (!handler.contains("catch " + block.type)) {
                handler.add("catch " + block.type);
            }
        }
        removeResourceCleanup(fragments);
        for (CodeFragment fragment : fragments) {
            for (AbstractInsnNode instruction : fragment.instructions) {
                fragment.operations.addAll(texts.of(instruction, method));
                texts.branches(instruction).values().stream().map(at).forEach(fragment.targets::add);
            }
            fragment.targets.forEach(target -> target.isTarget |= !target.equals(fragment));
            addContext(fragment, method);
        }
        return fragments;
    }

    /** The jump that ends a branch is a fragment of its own, because it moves to whichever line is last. */
    private static List<CodeFragment> split(ClassNode type, MethodNode method) {
        List<CodeFragment> fragments = new ArrayList<>();
        int line = 0;
        boolean ended = true;
        for (AbstractInsnNode instruction : method.instructions) {
            if (instruction instanceof LineNumberNode number) {
                ended |= number.line != line;
                line = number.line;
            } else if (instruction.getOpcode() >= 0) {
                boolean jumps = instruction.getOpcode() == Opcodes.GOTO;
                if (ended || jumps) {
                    fragments.add(
                            new CodeFragment(new LineProbes.Position(type.name, method.name + method.desc, line)));
                }
                fragments.getLast().instructions.add(instruction);
                ended = jumps;
            }
        }
        return fragments;
    }

    private void addContext(CodeFragment fragment, MethodNode method) {
        InsnList code = method.instructions;
        int start = code.indexOf(fragment.instructions.get(0));
        for (TryCatchBlockNode block : method.tryCatchBlocks) {
            // Compilers differ in the handlers that they generate, which catch everything.
            if (block.type != null
                    && !block.type.equals(THROWABLE)
                    && code.indexOf(block.start) < start
                    && start < code.indexOf(block.end)) {
                fragment.context.add(block.type);
            }
        }
        for (AbstractInsnNode instruction : fragment.instructions) {
            if (!namesVariables && instruction instanceof VarInsnNode variable) {
                fragment.context.add("slot " + variable.var);
            } else if (!namesVariables && instruction instanceof IincInsnNode increment) {
                fragment.context.add("slot " + increment.var);
            }
        }
    }

    /** Removes the code that closes the resources of try statements, which differs between versions of javac. */
    private static void removeResourceCleanup(List<CodeFragment> fragments) {
        Set<LineProbes.Position> closing = linesCalling("close", fragments);
        if (Collections.disjoint(closing, linesCalling("addSuppressed", fragments))) {
            return;
        }
        Set<LineProbes.Position> generated = new HashSet<>();
        for (CodeFragment fragment : fragments) {
            boolean checksForNull =
                    fragment.instructions.stream().anyMatch(instruction -> instruction.getOpcode() == Opcodes.IFNULL);
            boolean leavesBlock = checksForNull || fragment.instructions.get(0).getOpcode() == Opcodes.GOTO;
            if (fragment.operations.contains("catch " + THROWABLE)
                    || (leavesBlock && closing.contains(fragment.position))) {
                generated.add(fragment.position);
            }
        }
        fragments.removeIf(fragment -> generated.contains(fragment.position)
                && fragment.instructions.stream().allMatch(FragmentReader::isCleanup));
    }

    private static Set<LineProbes.Position> linesCalling(String name, List<CodeFragment> fragments) {
        return fragments.stream()
                .filter(fragment -> fragment.instructions.stream()
                        .anyMatch(instruction -> InstructionText.calls(instruction, name)))
                .map(fragment -> fragment.position)
                .collect(Collectors.toSet());
    }

    private static boolean isCleanup(AbstractInsnNode instruction) {
        return CLEANUP_OPCODES.contains(instruction.getOpcode())
                || InstructionText.calls(instruction, "close")
                || InstructionText.calls(instruction, "addSuppressed");
    }
}
