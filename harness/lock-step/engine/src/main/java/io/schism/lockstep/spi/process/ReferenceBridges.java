package io.schism.lockstep.spi.process;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import shaded.schism.org.objectweb.asm.ClassVisitor;
import shaded.schism.org.objectweb.asm.Handle;
import shaded.schism.org.objectweb.asm.MethodVisitor;
import shaded.schism.org.objectweb.asm.Opcodes;
import shaded.schism.org.objectweb.asm.Type;

/**
 * Turns method references of one class into lambdas. A reference such as {@code LocalDate::now} has no instruction that
 * the {@link CallRewriter} could rewrite, so it gets a static method that makes the call. So does a call whose
 * first argument must change, because the others cover that on the stack.
 */
final class ReferenceBridges {
    private final String className;
    private final boolean isInterface;

    /** The referenced method of each bridge. */
    private final Map<Handle, Handle> targets = new LinkedHashMap<>();

    ReferenceBridges(String className, boolean isInterface) {
        this.className = className;
        this.isInterface = isInterface;
    }

    /**
     * Returns the bridge to refer to instead of a target.
     *
     * @param method the method that contains the reference
     * @param captured the type of the receiver if the reference binds one
     */
    Handle add(String method, Handle target, Type[] captured) {
        Type owner = Type.getObjectType(target.getOwner());
        List<Type> parameters = new ArrayList<>(List.of(Type.getArgumentTypes(target.getDesc())));
        boolean creates = target.getTag() == Opcodes.H_NEWINVOKESPECIAL;
        if (!creates && target.getTag() != Opcodes.H_INVOKESTATIC) {
            parameters.addFirst(captured.length > 0 ? captured[0] : owner);
        }
        Handle bridge = new Handle(
                Opcodes.H_INVOKESTATIC,
                className,
                method.replaceAll("[<>]", "") + "$reference" + targets.size(),
                Type.getMethodDescriptor(
                        creates ? owner : Type.getReturnType(target.getDesc()), parameters.toArray(Type[]::new)),
                isInterface);
        targets.put(bridge, target);
        return bridge;
    }

    /**
     * Adds the bridges to the class.
     *
     * @param rewriter takes the name of a method and the visitor of its code
     * @param takesThreshold accepts the targets whose first argument becomes {@code Long.MAX_VALUE}
     */
    void write(
            ClassVisitor type,
            BiFunction<String, MethodVisitor, MethodVisitor> rewriter,
            Predicate<Handle> takesThreshold) {
        int access = Opcodes.ACC_PRIVATE | Opcodes.ACC_STATIC | Opcodes.ACC_SYNTHETIC;
        targets.forEach((bridge, target) -> {
            MethodVisitor code = type.visitMethod(access, bridge.getName(), bridge.getDesc(), null, null);
            code.visitCode();
            if (takesThreshold.test(target)) {
                code.visitLdcInsn(Long.MAX_VALUE);
                code.visitVarInsn(Opcodes.LSTORE, 1);
                writeCall(code, bridge.getDesc(), target);
            } else {
                writeCall(rewriter.apply(bridge.getName(), code), bridge.getDesc(), target);
            }
        });
    }

    private static void writeCall(MethodVisitor code, String descriptor, Handle target) {
        if (target.getTag() == Opcodes.H_NEWINVOKESPECIAL) {
            code.visitTypeInsn(Opcodes.NEW, target.getOwner());
            code.visitInsn(Opcodes.DUP);
        }
        int slots = 0;
        for (Type parameter : Type.getArgumentTypes(descriptor)) {
            code.visitVarInsn(parameter.getOpcode(Opcodes.ILOAD), slots);
            slots += parameter.getSize();
        }
        int opcode = switch (target.getTag()) {
            case Opcodes.H_INVOKESTATIC -> Opcodes.INVOKESTATIC;
            case Opcodes.H_INVOKEVIRTUAL -> Opcodes.INVOKEVIRTUAL;
            case Opcodes.H_INVOKEINTERFACE -> Opcodes.INVOKEINTERFACE;
            default -> Opcodes.INVOKESPECIAL;
        };
        code.visitMethodInsn(opcode, target.getOwner(), target.getName(), target.getDesc(), target.isInterface());
        code.visitInsn(Type.getReturnType(descriptor).getOpcode(Opcodes.IRETURN));
        code.visitMaxs(slots + 2, slots);
        code.visitEnd();
    }
}
