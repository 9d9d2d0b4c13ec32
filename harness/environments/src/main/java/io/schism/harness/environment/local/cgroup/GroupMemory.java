package io.schism.harness.environment.local.cgroup;

import io.schism.harness.environment.MemorySqueeze;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.target.MemoryControl;
import io.schism.nemesis.target.Node;
import java.io.IOException;
import java.util.Optional;

/**
 * Triggers OOM kills by lowering the memory limit of a node's cgroup. Cgroup v2 kills as soon as the limit falls below
 * current use. Cgroup v1 rejects such a limit, so the limit is lowered to the smallest accepted value and the node's
 * next page allocation kills it. The kernel counts these kills.
 */
final class GroupMemory implements MemoryControl {
    private static final long LEAST = 1L << 20;

    private final ControlGroups groups;

    GroupMemory(ControlGroups groups) {
        this.groups = groups;
    }

    @Override
    public Optional<String> refusal() {
        return groups.refusal(Controller.MEMORY);
    }

    @Override
    public Squeezed squeeze(Node node) {
        ControlGroup group = groups.of(node, Controller.MEMORY);
        try {
            long before = group.kills();
            group.freeMemory(); // fails on missing permissions, which limited() would hide
            return MemorySqueeze.begin(node, new Limits(node, group, before));
        } catch (IOException e) {
            throw new FaultException("could not limit the memory of " + node + ": " + e.getMessage(), e);
        }
    }

    /** Lowers the limit as far as the kernel currently allows. */
    private static void tighten(ControlGroup group) throws IOException {
        if (limited(group, LEAST)) {
            return;
        }
        long used = Math.max(LEAST, group.memory());
        if (limited(group, used)) { // otherwise memory use has grown; the next round retries
            MemorySqueeze.lower(LEAST, used, bytes -> limited(group, bytes));
        }
    }

    private static boolean limited(ControlGroup group, long bytes) {
        try {
            group.limitMemory(bytes);
            return true;
        } catch (IOException refused) {
            return false; // the kernel could not reclaim enough memory
        }
    }

    /** The limits of one group. {@code before} is its OOM kill count when the fault started. */
    private record Limits(Node node, ControlGroup group, long before) implements MemorySqueeze.Limits {
        @Override
        public void tighten() {
            try {
                GroupMemory.tighten(group);
            } catch (IOException e) {
                throw new FaultException("could not limit the memory of " + node + ": " + e.getMessage(), e);
            }
        }

        @Override
        public boolean alive() {
            try {
                return !group.members().isEmpty();
            } catch (IOException e) {
                throw new FaultException("could not limit the memory of " + node + ": " + e.getMessage(), e);
            }
        }

        @Override
        public long kills() {
            try {
                return group.kills() - before;
            } catch (IOException e) {
                throw new FaultException("cannot read the OOM kill count of " + node + ": " + e.getMessage(), e);
            }
        }

        @Override
        public void free() {
            try {
                group.freeMemory();
            } catch (IOException e) {
                throw new FaultException("could not remove the memory limit of " + node + ": " + e.getMessage(), e);
            }
        }
    }
}
