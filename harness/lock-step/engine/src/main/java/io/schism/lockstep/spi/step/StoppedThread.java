package io.schism.lockstep.spi.step;

import java.io.IOException;

/** A thread at a breakpoint of a {@link Debugger}. Changes of its registers take effect when it resumes. Single-use. */
public final class StoppedThread {
    // The indexes in struct user_regs_struct of x86-64.
    private static final int R14 = 1;
    private static final int INSTRUCTION_POINTER = 16;
    private static final int STACK_POINTER = 19;

    /** The registers from this one on are segments, which belong to the thread rather than to the code that it runs. */
    private static final int STACK_SEGMENT = 20;

    private final Debugger debugger;
    private final int id;
    private final long[] registers;

    /** The general-purpose and SSE registers of a thread. Immutable. */
    public static final class Context {
        private final long[] registers;
        private final long[] vectors;

        private Context(long[] registers, long[] vectors) {
            this.registers = registers;
            this.vectors = vectors;
        }
    }

    StoppedThread(Debugger debugger, int id) throws IOException {
        this.debugger = debugger;
        this.id = id;
        registers = Tracer.registers(id);
    }

    /** Returns the address of the instruction that it executes next. */
    public long instructionPointer() {
        return registers[INSTRUCTION_POINTER];
    }

    /** Returns the address of the top of its stack. */
    public long stackPointer() {
        return registers[STACK_POINTER];
    }

    /** Returns the register R14, in which Go keeps the current goroutine. */
    public long r14() {
        return registers[R14];
    }

    /** Makes it continue at another instruction. */
    public void jump(long address) {
        registers[INSTRUCTION_POINTER] = address;
    }

    /** Pushes a word onto its stack, which must have room for it. */
    public void push(long value) throws IOException {
        registers[STACK_POINTER] -= Long.BYTES;
        debugger.writeWord(stackPointer(), value);
    }

    /** Returns a copy of its registers. */
    public Context save() throws IOException {
        return new Context(registers.clone(), Tracer.vectorRegisters(id));
    }

    /** Replaces its registers with those that were saved, possibly from another thread. */
    public void restore(Context saved) throws IOException {
        System.arraycopy(saved.registers, 0, registers, 0, STACK_SEGMENT);
        Tracer.setVectorRegisters(id, saved.vectors);
    }

    /** Lets it continue. If its next instruction has a breakpoint, it passes that once. */
    public void resume() throws IOException {
        Tracer.setRegisters(id, registers);
        debugger.release(id, instructionPointer());
    }
}
