package io.schism.lockstep.spi.change;

import io.schism.lockstep.spi.process.SynchronizingCalls;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import shaded.schism.org.objectweb.asm.Opcodes;
import shaded.schism.org.objectweb.asm.tree.AbstractInsnNode;
import shaded.schism.org.objectweb.asm.tree.ClassNode;
import shaded.schism.org.objectweb.asm.tree.FieldInsnNode;
import shaded.schism.org.objectweb.asm.tree.FieldNode;
import shaded.schism.org.objectweb.asm.tree.MethodInsnNode;
import shaded.schism.org.objectweb.asm.tree.MethodNode;

/**
 * How a top-level class and the classes in it use monitors, their volatile fields and {@code java.util.concurrent}.
 *
 * <p>These operations differ from the sites at which a thread can be parked. They include constructors and static calls
 * such as {@code supplyAsync}, but no plain maps, queues or threads, which many harmless changes use.
 *
 * @param methods the sequence of such operations in each method that has any; sorted, so that a method may be renamed
 */
record Synchronization(List<String> methods) {
    static Synchronization of(Collection<ClassNode> nest) {
        Set<String> volatiles = new HashSet<>();
        for (ClassNode type : nest) {
            for (FieldNode field : type.fields) {
                if ((field.access & Opcodes.ACC_VOLATILE) != 0) {
                    volatiles.add(type.name + "." + field.name);
                }
            }
        }
        return new Synchronization(nest.stream()
                .flatMap(type -> type.methods.stream())
                .map(method -> String.join(" ", operations(method, volatiles)))
                .filter(operations -> !operations.isEmpty())
                .sorted()
                .toList());
    }

    private static List<String> operations(MethodNode method, Set<String> volatiles) {
        List<String> operations = new ArrayList<>();
        if ((method.access & Opcodes.ACC_SYNCHRONIZED) != 0) {
            operations.add("synchronized");
        }
        for (AbstractInsnNode instruction : method.instructions) {
            if (instruction.getOpcode() == Opcodes.MONITORENTER) {
                operations.add("synchronized");
            } else if (instruction instanceof FieldInsnNode field
                    && volatiles.contains(field.owner + "." + field.name)) {
                operations.add("volatile:" + field.getOpcode());
            } else if (instruction instanceof MethodInsnNode call
                    && SynchronizingCalls.includes(call.owner, call.name)) {
                operations.add(call.name);
            }
        }
        return operations;
    }
}
