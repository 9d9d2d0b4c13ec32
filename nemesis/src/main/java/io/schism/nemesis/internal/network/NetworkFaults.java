package io.schism.nemesis.internal.network;

import io.schism.nemesis.family.FaultFamily;
import java.util.List;

/** The families of network faults. */
public final class NetworkFaults {
    private NetworkFaults() {}

    /** Returns the network fault families in display order. */
    public static List<FaultFamily> families() {
        return List.of(
                Partition.family(),
                FlappingLinks.family(),
                PacketFault.family(),
                Lag.family(),
                MessageFault.family(),
                ResetConnections.family(),
                NameOutage.family(),
                ServiceFault.family());
    }
}
