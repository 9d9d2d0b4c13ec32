package io.schism.nemesis.control;

/**
 * An optional capability that faults may need from the environment or the system. Controls with a slow setup are
 * prepared before the run, so that faults do not wait for them.
 *
 * @param description a description for messages, such as {@code "disk control"}
 * @param port the interface that provides the capability
 */
public record Control<P>(String description, Class<P> port) {
    /** Cuts links and resets connections. */
    public static final Control<NetworkControl> LINKS = new Control<>("link control", NetworkControl.class);

    /** Delays, drops, duplicates, reorders, corrupts and rate-limits packets. */
    public static final Control<NetworkControl> PACKETS = new Control<>("packet control", NetworkControl.class);

    /** Acts on single packets, which a TCP proxy between the nodes would hide. */
    public static final Control<NetworkControl> SINGLE_PACKETS =
            new Control<>("control of single packets", NetworkControl.class);

    /** Makes names fail to resolve. */
    public static final Control<NameControl> NAMES =
            new Control<>("containers that find each other by name, as with --compose", NameControl.class);

    /** Reports how long nodes cache the results of lookups. */
    public static final Control<NameCache.Source> NAME_CACHES =
            new Control<>("nodes that cache names", NameCache.Source.class);

    /** Holds and drops Raft messages. */
    public static final Control<MessageControl> MESSAGES = new Control<>("decoded Raft messages", MessageControl.class);

    /** Freezes nodes. */
    public static final Control<FreezeControl> FREEZER =
            new Control<>("the cgroup freezer of a container", FreezeControl.class);

    /** Replaces containers. */
    public static final Control<ContainerControl> CONTAINERS =
            new Control<>("nodes in containers", ContainerControl.class);

    /** Limits CPU time. */
    public static final Control<CpuControl> CPU = new Control<>("CPU limits", CpuControl.class);

    /** Limits memory. */
    public static final Control<MemoryControl> MEMORY =
            new Control<>("the memory limit of a container", MemoryControl.class);

    /** Skews clocks. */
    public static final Control<ClockControl> CLOCKS = new Control<>("clock control", ClockControl.class);

    /** Injects disk faults. Requires a separate disk per node, created before the node starts. */
    public static final Control<DiskControl> DISKS = new Control<>("disk control", DiskControl.class);

    /** Adds and removes members. */
    public static final Control<MembershipControl> MEMBERSHIP =
            new Control<>("membership changes", MembershipControl.class);

    /** Runs administrative operations. */
    public static final Control<AdminControl> ADMINISTRATION = new Control<>("an admin API", AdminControl.class);

    /** Upgrades and downgrades nodes. */
    public static final Control<UpgradeControl> VERSIONS = new Control<>("another build", UpgradeControl.class);

    /** Changes the settings of single nodes. */
    public static final Control<SettingsControl> SETTINGS =
            new Control<>("settings that may differ between nodes", SettingsControl.class);

    /** Restores nodes from a snapshot. */
    public static final Control<SnapshotControl> SNAPSHOTS = new Control<>("snapshot restore", SnapshotControl.class);

    /** Names the services beside the nodes. */
    public static final Control<ClusterView.Services> SERVICES =
            new Control<>("other services", ClusterView.Services.class);
}
