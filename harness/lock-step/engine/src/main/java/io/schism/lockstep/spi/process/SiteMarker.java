package io.schism.lockstep.spi.process;

import java.util.HashMap;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import shaded.schism.org.objectweb.asm.MethodVisitor;
import shaded.schism.org.objectweb.asm.Opcodes;
import shaded.schism.org.objectweb.asm.Type;

/**
 * Inserts the calls of {@link Preemption} into the methods of one class.
 *
 * <p>A site is named {@code Class.method:operation}, where the operation is {@code synchronized}, a volatile field or a
 * called method. Repetitions get {@code #2}, {@code #3} and so on. A name thus survives changes to other
 * methods. A {@link SiteAlignment} translates it after other changes.
 */
final class SiteMarker {
    private static final String PREEMPTION = Type.getInternalName(Preemption.class);

    /** The types that threads may share, besides those of {@link SynchronizingCalls}. */
    private static final Pattern SHARED_TYPES = Pattern.compile("java/util/\\w*(Map|Queue|Deque)|java/lang/Thread");

    private static final Pattern READS = Pattern.compile(
            "get(?!And).*|is.*|contains.*|peek.*|(first|last|floor|ceiling).*|size|values|keySet|entrySet|forEach|stream|iterator|readLock|writeLock");

    private final String simpleName;
    private final Predicate<String> preempted;
    private final BiPredicate<String, String> isVolatile;
    private final Map<String, Integer> occurrences = new HashMap<>();

    /** Creates a marker. The predicates take the internal name of a class, and the second also the name of a field. */
    SiteMarker(String className, Predicate<String> preempted, BiPredicate<String, String> isVolatile) {
        simpleName = className.substring(className.lastIndexOf('/') + 1);
        this.preempted = preempted;
        this.isVolatile = isVolatile;
    }

    /** Returns the name of a method without the number that the compiler gives a lambda. */
    static String stableName(String method) {
        return method.replaceFirst("^(lambda\\$.*)\\$\\d+$", "$1");
    }

    /** Returns a predicate for the sites in methods of this name. */
    static Predicate<String> sitesIn(String method) {
        String infix = "." + method + ":";
        return site -> site.contains(infix);
    }

    /** Leaves out the methods whose execution depends on earlier episodes, or on the log level. */
    MethodVisitor mark(String method, MethodVisitor next) {
        return method.equals("<clinit>") || method.equals("toString") ? next : new Sites(stableName(method), next);
    }

    private final class Sites extends MethodVisitor {
        private final String method;

        Sites(String method, MethodVisitor next) {
            super(Opcodes.ASM9, next);
            this.method = method;
        }

        private void site(String hook, String operation) {
            String name = simpleName + "." + method + ":" + operation;
            int ordinal = occurrences.merge(name, 1, Integer::sum);
            super.visitLdcInsn(ordinal == 1 ? name : name + "#" + ordinal);
            super.visitMethodInsn(Opcodes.INVOKESTATIC, PREEMPTION, hook, "(Ljava/lang/String;)V", false);
        }

        @Override
        public void visitInsn(int opcode) {
            if (opcode == Opcodes.MONITORENTER) {
                site("beforeWrite", "synchronized");
            }
            super.visitInsn(opcode);
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            if (!method.equals("<init>") && preempted.test(owner) && isVolatile.test(owner, name)) {
                site(opcode == Opcodes.PUTFIELD || opcode == Opcodes.PUTSTATIC ? "beforeWrite" : "beforeRead", name);
            }
            super.visitFieldInsn(opcode, owner, name, descriptor);
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            boolean hasReceiver = opcode == Opcodes.INVOKEVIRTUAL || opcode == Opcodes.INVOKEINTERFACE;
            boolean onSharedType = SHARED_TYPES.matcher(owner).matches();
            if (hasReceiver && (onSharedType || SynchronizingCalls.includes(owner, name))) {
                site(READS.matcher(name).matches() ? "beforeRead" : "beforeWrite", name);
            } else if (preempted.test(owner) && !name.equals("<init>") && !name.startsWith("access$")) {
                site("beforeCall", name);
            }
            super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
        }
    }
}
