package io.schism.docker.internal;

/** What the agent of a run may do on the engine's machine, from least to most. See {@code SECURITY.md}. */
enum Privileges {
    /** The agent has no capability, or the run has no agent. */
    CONFINED("helpers control only the networks and processes of the test's containers; none is root-equivalent"),
    /** It mounts disks, but holds no file operation. */
    MOUNTS("a root-equivalent agent (SYS_ADMIN, /dev/fuse, no AppArmor) observes syncs; --confine avoids it"),
    /** It also sees the processes of the engine's machine. */
    DISK_FAULTS("a root-equivalent agent (SYS_ADMIN, /dev/fuse, no AppArmor, host PIDs) serves disk faults;"
            + " --confine avoids it");

    private final String description;

    Privileges(String description) {
        this.description = description;
    }

    /** Returns the line that a run prints before it starts its agent. */
    String notice() {
        return "privileges: " + description;
    }
}
