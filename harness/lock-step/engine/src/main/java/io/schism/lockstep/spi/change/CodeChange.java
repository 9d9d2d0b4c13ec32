package io.schism.lockstep.spi.change;

import io.schism.lockstep.EmbeddedServers;
import io.schism.lockstep.LockStep;
import io.schism.results.spi.comparison.ChangeCoverage;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The executable lines that the tested build adds or modifies. Each has an id, counted from 0. Thread-safe. */
public sealed interface CodeChange permits JavaChange, GoChange, CodeChange.Unmeasured {
    /** Returns the change of a build that is not compared with another. */
    static CodeChange none() {
        return new Unmeasured("there is no other build; pass one to --against");
    }

    /**
     * Finds the changed lines. If the builds do not allow that, the {@link #coverage} says why.
     *
     * @param diff the change of the sources, which only Go programs need
     */
    static CodeChange between(LockStep.Servers reference, LockStep.Servers tested, Optional<UnifiedDiff> diff) {
        try {
            if (reference instanceof EmbeddedServers before && tested instanceof EmbeddedServers after) {
                return JavaChange.between(
                        before.classPath(), after.classPath(), after.nodeClass().getClassLoader());
            }
            return GoChange.of(Path.of(tested.description().getOrDefault("binary", "")), diff);
        } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException | BufferUnderflowException e) {
            // ASM and ByteBuffer reject an unknown format with unchecked exceptions. The search is of use regardless.
            return new Unmeasured("the code of a build cannot be read (" + e + ")");
        }
    }

    /** Returns the number of lines; 0 if they are not known. */
    int size();

    /** Returns the method of each line, indexed by its id. Empty unless the builds are Java code. */
    default List<SourceFunction> functions() {
        return List.of();
    }

    /** Returns whether it adds, removes or reorders uses of locks, or of volatile or atomic variables, in Java code. */
    default boolean altersSynchronization() {
        return false;
    }

    /** Returns the result of a search, given the ids of the lines that ran in it. */
    ChangeCoverage coverage(Set<Integer> reached);

    /** A change whose lines are not known. The reason is one line, with a hint. */
    record Unmeasured(String reason) implements CodeChange {
        @Override
        public int size() {
            return 0;
        }

        @Override
        public ChangeCoverage coverage(Set<Integer> reached) {
            return ChangeCoverage.notMeasured(reason);
        }
    }
}
