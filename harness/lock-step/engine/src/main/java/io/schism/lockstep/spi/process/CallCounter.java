package io.schism.lockstep.spi.process;

import shaded.schism.org.objectweb.asm.MethodVisitor;
import shaded.schism.org.objectweb.asm.Opcodes;
import shaded.schism.org.objectweb.asm.Type;

/**
 * Counts each call of a method toward the detection of busy waits, in a class without the sites of a {@link
 * SiteMarker}. Loop iterations alone are a poor measure of time, because one iteration can make hundreds of calls.
 */
final class CallCounter extends MethodVisitor {
    private static final String THREAD_CALLS = Type.getInternalName(ThreadCalls.class);

    CallCounter(MethodVisitor next) {
        super(Opcodes.ASM9, next);
    }

    @Override
    public void visitCode() {
        super.visitCode();
        super.visitMethodInsn(Opcodes.INVOKESTATIC, THREAD_CALLS, "countCall", "()V", false);
    }
}
