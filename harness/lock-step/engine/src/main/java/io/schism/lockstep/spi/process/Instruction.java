package io.schism.lockstep.spi.process;

import java.util.ArrayList;
import java.util.List;

/**
 * An instruction that helps to recognize a place in a method: a call, a field access, an allocation, a string or a
 * monitor entry. Instances are equal only to themselves, because a line can repeat an instruction.
 */
final class Instruction {

    /** The internal name of its class. */
    final String className;

    final String method;

    /** The source line, or -1. */
    final int line;

    final Kind kind;

    /** What it refers to. The parts that its kind lacks are empty. */
    final Member target;

    /** The site that precedes it, if any; several if the compiler has made copies of it. */
    final List<String> sites = new ArrayList<>();

    enum Kind {
        CALL,
        /** Creates a lambda or a method reference. */
        LAMBDA,
        NEW,
        READ,
        WRITE,
        STRING,
        MONITOR
    }

    /** A method or a field of the class with an internal name. */
    record Member(String owner, String name, String descriptor) {}

    Instruction(Member within, int line, Kind kind, Member target) {
        className = within.owner();
        method = within.name();
        this.line = line;
        this.kind = kind;
        this.target = target;
    }

    /** Returns a value that is equal for the instructions of one line of one method. */
    StackTraceElement position() {
        return position(className, method, line);
    }

    /** Returns the {@link #position} of the instructions at a stack frame. */
    static StackTraceElement positionOf(StackTraceElement frame) {
        return position(frame.getClassName().replace('.', '/'), frame.getMethodName(), frame.getLineNumber());
    }

    private static StackTraceElement position(String className, String method, int line) {
        return new StackTraceElement(className, method, null, line);
    }
}
