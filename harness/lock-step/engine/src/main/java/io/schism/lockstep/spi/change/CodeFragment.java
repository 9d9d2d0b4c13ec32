package io.schism.lockstep.spi.change;

import io.schism.lockstep.spi.process.LineProbes;
import java.util.ArrayList;
import java.util.List;
import shaded.schism.org.objectweb.asm.tree.AbstractInsnNode;

/**
 * Consecutive instructions of one source line, in a form that can be compared between builds. Equal only to itself. Not
 * thread-safe.
 */
final class CodeFragment {
    final LineProbes.Position position;
    final List<AbstractInsnNode> instructions = new ArrayList<>();

    /** What the instructions do, without anything that a change elsewhere in the method affects. */
    final List<String> operations = new ArrayList<>();

    /** The slots of unnamed variables and the exceptions that are caught here, which such a change does affect. */
    final List<String> context = new ArrayList<>();

    /** Where its jumps lead. */
    final List<CodeFragment> targets = new ArrayList<>();

    /** Whether another fragment jumps to this one. */
    boolean isTarget;

    CodeFragment(LineProbes.Position position) {
        this.position = position;
    }

    String text() {
        return String.join("\n", operations);
    }
}
