package io.schism.harness.system.maelstrom.workload;

import io.schism.workloads.SessionWorkload;
import java.util.List;

/** The catalog of Maelstrom workloads, under their Maelstrom names. */
public final class ProtocolWorkloads {
    /** Name of the only workload whose handshake includes a {@code topology} message. */
    public static final String BROADCAST = "broadcast";

    /** Name of the only workload with a shorter default request timeout. */
    public static final String LIN_KV = "lin-kv";

    private static final List<SessionWorkload> ALL = List.of(
            new EchoWorkload(),
            new IdentifierWorkload(),
            GrowingSetWorkload.broadcast(),
            GrowingSetWorkload.set(),
            CounterOfNodesWorkload.growing(),
            CounterOfNodesWorkload.both(),
            new StoreOfNodesWorkload(),
            TransactionOfNodesWorkload.append(),
            TransactionOfNodesWorkload.wr(),
            new LogWorkload(),
            new MutexWorkload());

    private ProtocolWorkloads() {}

    /** Returns all workloads, in the order in which learners usually work through them. */
    public static List<SessionWorkload> all() {
        return ALL;
    }
}
