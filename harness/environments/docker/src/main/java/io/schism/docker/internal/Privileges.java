package io.schism.docker.internal;

/** What the helpers of a run may do on the engine's machine, from least to most. See {@code SECURITY.md}. */
enum Privileges {
    /** The agent has no capability, or the run has no agent. */
    CONFINED("helpers control only the networks and processes of the test's containers; none is root-equivalent"),
    /** The mounter runs, and the agent holds no file operation. */
    MOUNTS("to observe syncs, a root-equivalent helper (SYS_ADMIN, /dev/fuse, no AppArmor) mounts the disks and exits;"
            + " --confine avoids it"),
    /** The kill watcher runs too. It and the mounter see the processes of the engine's machine. */
    DISK_FAULTS("for disk faults, a root-equivalent helper (SYS_ADMIN, /dev/fuse, no AppArmor, host PIDs) mounts the"
            + " disks and exits, and an unprivileged one keeps seeing host PIDs; --confine avoids both");

    private final String description;

    Privileges(String description) {
        this.description = description;
    }

    /** Returns the line that a run prints before it starts its agent. */
    String notice() {
        return "privileges: " + description;
    }
}
