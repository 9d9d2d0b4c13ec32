package io.schism.lockstep.spi.change;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import shaded.schism.org.objectweb.asm.Handle;
import shaded.schism.org.objectweb.asm.Opcodes;
import shaded.schism.org.objectweb.asm.Type;
import shaded.schism.org.objectweb.asm.tree.AbstractInsnNode;
import shaded.schism.org.objectweb.asm.tree.ClassNode;
import shaded.schism.org.objectweb.asm.tree.FieldInsnNode;
import shaded.schism.org.objectweb.asm.tree.IincInsnNode;
import shaded.schism.org.objectweb.asm.tree.InsnList;
import shaded.schism.org.objectweb.asm.tree.IntInsnNode;
import shaded.schism.org.objectweb.asm.tree.InvokeDynamicInsnNode;
import shaded.schism.org.objectweb.asm.tree.JumpInsnNode;
import shaded.schism.org.objectweb.asm.tree.LabelNode;
import shaded.schism.org.objectweb.asm.tree.LdcInsnNode;
import shaded.schism.org.objectweb.asm.tree.LookupSwitchInsnNode;
import shaded.schism.org.objectweb.asm.tree.MethodInsnNode;
import shaded.schism.org.objectweb.asm.tree.MethodNode;
import shaded.schism.org.objectweb.asm.tree.MultiANewArrayInsnNode;
import shaded.schism.org.objectweb.asm.tree.TableSwitchInsnNode;
import shaded.schism.org.objectweb.asm.tree.TypeInsnNode;
import shaded.schism.org.objectweb.asm.tree.VarInsnNode;

/**
 * Describes the instructions of a top-level class and the classes in it, without what the compiler chooses: the numbers
 * of variables, lambdas, accessors, anonymous classes and enum cases, and the idioms that differ between versions of
 * javac. Immutable.
 */
final class InstructionText {
    private static final Pattern NUMBER = Pattern.compile("\\$\\d+");
    private static final Set<String> OBJECT_METHODS = Set.of("toString", "hashCode", "equals", "getClass");

    private final Map<String, ClassNode> nest;
    private final boolean namesVariables;
    private final Set<String> volatileFields = new HashSet<>();

    /** The constants of each table with which javac switches on an enum. They are numbered from 1. */
    private final Map<String, List<String>> switchMaps = new HashMap<>();

    InstructionText(Map<String, ClassNode> nest, boolean namesVariables) {
        this.nest = nest;
        this.namesVariables = namesVariables;
        for (ClassNode type : nest.values()) {
            type.fields.stream()
                    .filter(field -> (field.access & Opcodes.ACC_VOLATILE) != 0)
                    .forEach(field -> volatileFields.add(type.name + "." + field.name));
            if ((type.access & Opcodes.ACC_SYNTHETIC) != 0) {
                type.methods.forEach(this::readSwitchMaps);
            }
        }
    }

    private void readSwitchMaps(MethodNode initializer) {
        for (AbstractInsnNode instruction : initializer.instructions) {
            if (instruction instanceof FieldInsnNode table && table.getNext() instanceof FieldInsnNode constant) {
                switchMaps
                        .computeIfAbsent(table.name, first -> new ArrayList<>())
                        .add(constant.name);
            }
        }
    }

    static String withoutNumbers(String name) {
        return NUMBER.matcher(name).replaceAll("\\$");
    }

    /** Returns the next instruction that is no label or line number, or the given one if it is the last. */
    static AbstractInsnNode next(AbstractInsnNode instruction) {
        AbstractInsnNode next = instruction.getNext();
        while (next != null && next.getOpcode() < 0) {
            next = next.getNext();
        }
        return next == null ? instruction : next;
    }

    static boolean calls(AbstractInsnNode instruction, String name) {
        return instruction instanceof MethodInsnNode call && call.name.equals(name);
    }

    /** Returns a method of these classes if the compiler has generated it. */
    Optional<MethodNode> synthetic(String owner, String name, String descriptor) {
        return Stream.ofNullable(nest.get(owner))
                .flatMap(type -> type.methods.stream())
                .filter(method ->
                        (method.access & (Opcodes.ACC_SYNTHETIC | Opcodes.ACC_BRIDGE)) == Opcodes.ACC_SYNTHETIC)
                .filter(method -> method.name.equals(name) && method.desc.equals(descriptor))
                .findFirst();
    }

    /** Returns the operations of an instruction. For the call of an accessor, they are those of its body. */
    List<String> of(AbstractInsnNode instruction, MethodNode method) {
        if (isIncidental(instruction, method)) {
            return List.of();
        }
        Optional<MethodNode> accessor = accessorCalledBy(instruction);
        if (accessor.isEmpty()) {
            return List.of(describe(instruction, method));
        }
        return Stream.of(accessor.get().instructions.toArray())
                .filter(inner -> !(inner instanceof VarInsnNode) && !isIncidental(inner, accessor.get()))
                .filter(inner -> inner.getOpcode() < Opcodes.IRETURN || inner.getOpcode() > Opcodes.RETURN)
                .map(inner -> describe(inner, accessor.get()))
                .toList();
    }

    private Optional<MethodNode> accessorCalledBy(AbstractInsnNode instruction) {
        return instruction instanceof MethodInsnNode call
                ? synthetic(call.owner, call.name, call.desc)
                : Optional.empty();
    }

    private boolean isIncidental(AbstractInsnNode instruction, MethodNode method) {
        int opcode = instruction.getOpcode();
        AbstractInsnNode next = next(instruction);
        if (opcode == Opcodes.ACONST_NULL) {
            // The accessor of a private constructor takes a dummy argument.
            return storesTemporary(next, method)
                    || (calls(next, "<init>") && accessorCalledBy(next).isPresent());
        }
        return opcode < 0
                || opcode == Opcodes.CHECKCAST
                || (opcode >= Opcodes.POP && opcode <= Opcodes.SWAP)
                || storesTemporary(instruction, method);
    }

    private boolean storesTemporary(AbstractInsnNode instruction, MethodNode method) {
        return namesVariables
                && instruction instanceof VarInsnNode store
                && store.getOpcode() == Opcodes.ASTORE
                && variable(store.var, store, method).isEmpty();
    }

    private String describe(AbstractInsnNode instruction, MethodNode method) {
        if (instruction instanceof MethodInsnNode call) {
            boolean checksNull = (calls(call, "getClass") || calls(call, "requireNonNull"))
                    && next(call).getOpcode() == Opcodes.POP;
            boolean isVirtual =
                    call.getOpcode() == Opcodes.INVOKEVIRTUAL || call.getOpcode() == Opcodes.INVOKEINTERFACE;
            String owner = isVirtual && OBJECT_METHODS.contains(call.name) ? "" : call.owner;
            return checksNull ? "null check" : withoutNumbers(owner + "." + call.name + call.desc);
        } else if (instruction instanceof TableSwitchInsnNode || instruction instanceof LookupSwitchInsnNode) {
            return "switch " + branches(instruction).keySet();
        }
        return instruction.getOpcode() + " " + operand(instruction, method);
    }

    private String operand(AbstractInsnNode instruction, MethodNode method) {
        return switch (instruction) {
            case FieldInsnNode field -> {
                String name = field.owner + "." + field.name;
                yield withoutNumbers(name + " " + field.desc) + (volatileFields.contains(name) ? " volatile" : "");
            }
            case VarInsnNode access -> variable(access.var, access, method);
            case IincInsnNode increment -> variable(increment.var, increment, method) + " " + increment.incr;
            case IntInsnNode number -> Integer.toString(number.operand);
            case LdcInsnNode load -> constant(load.cst);
            case TypeInsnNode type -> withoutNumbers(type.desc);
            case MultiANewArrayInsnNode array -> withoutNumbers(array.desc);
            case InvokeDynamicInsnNode dynamic ->
                dynamic.name + Stream.of(dynamic.bsmArgs).map(this::constant).toList();
            default -> "";
        };
    }

    private String constant(Object value) {
        if (value instanceof Handle target) {
            return synthetic(target.getOwner(), target.getName(), target.getDesc())
                            .isPresent()
                    ? "lambda"
                    : withoutNumbers(target.getOwner() + "." + target.getName() + target.getDesc());
        } else if (value instanceof Type type) {
            return type.getSort() == Type.METHOD ? "" : withoutNumbers(type.getDescriptor());
        }
        return value.getClass().getSimpleName() + " " + value;
    }

    /** Returns the name of a local variable, or an empty string. Its scope starts just after the first store. */
    private String variable(int slot, AbstractInsnNode access, MethodNode method) {
        if (!namesVariables || method.localVariables == null) {
            return "";
        }
        InsnList code = method.instructions;
        int index = code.indexOf(access);
        boolean stores = access.getOpcode() >= Opcodes.ISTORE && access.getOpcode() <= Opcodes.ASTORE;
        return method.localVariables.stream()
                .filter(local -> local.index == slot && !local.name.contains("$"))
                .filter(local ->
                        code.indexOf(local.start) <= index + (stores ? 1 : 0) && index < code.indexOf(local.end))
                .map(local -> local.name)
                .findFirst()
                .orElse("");
    }

    /** Returns where an instruction can jump, sorted by case. */
    Map<String, LabelNode> branches(AbstractInsnNode instruction) {
        return switch (instruction) {
            case JumpInsnNode jump -> Map.of("", jump.label);
            case TableSwitchInsnNode table ->
                cases(table, IntStream.rangeClosed(table.min, table.max).boxed().toList(), table.labels, table.dflt);
            case LookupSwitchInsnNode lookup -> cases(lookup, lookup.keys, lookup.labels, lookup.dflt);
            default -> Map.of();
        };
    }

    private Map<String, LabelNode> cases(
            AbstractInsnNode selection, List<Integer> keys, List<LabelNode> labels, LabelNode otherwise) {
        List<String> constants = enumConstantsOf(selection);
        Map<String, LabelNode> cases = new TreeMap<>(Map.of("default", otherwise));
        for (int i = 0; i < keys.size(); i++) {
            int key = keys.get(i);
            if (!labels.get(i).equals(otherwise)) {
                cases.put(
                        key >= 1 && key <= constants.size() ? constants.get(key - 1) : Integer.toString(key),
                        labels.get(i));
            }
        }
        return cases;
    }

    private List<String> enumConstantsOf(AbstractInsnNode selection) {
        if (selection.getPrevious().getOpcode() == Opcodes.IALOAD
                && selection.getPrevious().getPrevious() instanceof MethodInsnNode ordinal) {
            return switchMaps.getOrDefault("$SwitchMap$" + ordinal.owner.replace('/', '$'), List.of());
        }
        return List.of();
    }
}
