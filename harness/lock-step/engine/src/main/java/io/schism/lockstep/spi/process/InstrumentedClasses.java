package io.schism.lockstep.spi.process;

import java.util.List;

/**
 * Selects classes by the prefixes of their binary names, such as {@code org.example.raft.}. Immutable.
 *
 * @param preempted the classes in which threads can be {@linkplain Preemption parked}
 * @param counted further classes whose calls count toward the detection of busy waits
 */
public record InstrumentedClasses(List<String> preempted, List<String> counted) {
    public InstrumentedClasses {
        preempted = List.copyOf(preempted);
        counted = List.copyOf(counted);
    }

    /** Creates a selection in which only the preempted classes count. */
    public InstrumentedClasses(List<String> preempted) {
        this(preempted, List.of());
    }

    boolean isPreempted(String internalName) {
        return matches(preempted, internalName);
    }

    boolean isCounted(String internalName) {
        return matches(counted, internalName);
    }

    private static boolean matches(List<String> prefixes, String internalName) {
        return prefixes.stream().anyMatch(internalName.replace('/', '.')::startsWith);
    }
}
