package io.schism.nemesis.target;

/**
 * A port that faults may need and that not every environment or system provides. What takes long to set up is prepared before the run, so
 * that no fault has to wait for it.
 *
 * @param words for people: {@code "control of disks"}
 * @param port the type of the port
 */
public record Control<P>(String words, Class<P> port) {
    /** Cuts links and resets connections. */
    public static final Control<NetworkControl> LINKS = new Control<>("control of links", NetworkControl.class);

    /** Delays, loses, doubles, reorders, damages and slows down packets. */
    public static final Control<NetworkControl> PACKETS = new Control<>("control of packets", NetworkControl.class);

    /** Freezes nodes. */
    public static final Control<FreezeControl> FREEZER = new Control<>("a freezer", FreezeControl.class);

    /** Takes processor time away. */
    public static final Control<CpuControl> PROCESSOR = new Control<>("control of processor time", CpuControl.class);

    /** Takes memory away. */
    public static final Control<MemoryControl> MEMORY = new Control<>("control of memory", MemoryControl.class);

    /** Changes clocks. */
    public static final Control<ClockControl> CLOCKS = new Control<>("control of clocks", ClockControl.class);

    /** Makes disks fail. Every node then has a disk of its own, which must exist before the node does. */
    public static final Control<DiskControl> DISKS = new Control<>("control of disks", DiskControl.class);

    /** Adds and removes members. */
    public static final Control<MembershipControl> MEMBERSHIP =
            new Control<>("control of the membership", MembershipControl.class);

    /** Asks nodes what an operator may ask. */
    public static final Control<AdminControl> ADMINISTRATION =
            new Control<>("an operator's access", AdminControl.class);

    /** Changes versions. */
    public static final Control<UpgradeControl> VERSIONS =
            new Control<>("another version of the system", UpgradeControl.class);

    /** Puts nodes back to an old state. */
    public static final Control<SnapshotControl> SNAPSHOTS =
            new Control<>("a way to restore snapshots", SnapshotControl.class);

    /** Kills and pauses API servers. */
    public static final Control<ApiServerControl> API_SERVERS =
            new Control<>("a layer of API servers", ApiServerControl.class);
}
