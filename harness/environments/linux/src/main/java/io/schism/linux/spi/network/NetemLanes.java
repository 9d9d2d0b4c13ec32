package io.schism.linux.spi.network;

import static io.schism.linux.spi.network.Netem.DEVICE;

import io.schism.linux.spi.network.Netem.Counters;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.NetworkControl.ActiveLinkImpairment;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Manages the netem qdiscs that apply to a fraction of the packets: duplication and corruption.
 *
 * <p>netem counts neither duplicated nor corrupted packets, and newer kernels reject a duplicating netem next to
 * another netem on the same device. Each impairment therefore gets a <em>lane</em>: a dedicated ifb device whose netem
 * duplicates or corrupts every packet. Filters redirect a random fraction of the packets to the lane, after which they
 * continue through the {@link NetemBands}.
 *
 * <p>A packet passes through at most one lane, because the kernel does not reclassify it when it returns from the ifb
 * device. A second lane thus sees only what the first one skips: with 20% duplication, 5% corruption affects 4% of the
 * packets. If the first lane takes every packet, the second fault cannot be verified and the verdict is unknown.
 *
 * <p>Thread-safe; changes are serialized.
 */
final class NetemLanes {
    private final Netem.Shell shell;
    private final Set<Integer> lanes = new TreeSet<>();

    /**
     * Manages the lanes of one sidecar.
     *
     * @param shell runs commands in the sidecar
     */
    NetemLanes(Netem.Shell shell) {
        this.shell = shell;
    }

    /**
     * Sends a fraction of the packets for the given addresses through a netem until the returned handle is closed.
     *
     * @throws FaultException if the setup fails; any partial changes are rolled back
     */
    synchronized ActiveLinkImpairment impose(Netem netem, List<String> addresses) {
        int lane = Netem.firstFree(lanes::contains);
        List<String> lines = new ArrayList<>();
        lines.add("qdisc add dev " + device(lane) + " root handle 1: " + netem.arguments());
        if (lanes.isEmpty()) {
            lines.add("qdisc add dev " + DEVICE + " clsact");
        }
        lanes.add(lane);
        double fraction = netem.fraction().orElse(1);
        for (String address : addresses) {
            lines.add("filter add dev " + DEVICE + " egress protocol ip prio " + lane + " bpf bytecode '"
                    + Netem.bytecode(address, fraction) + "' action mirred egress redirect dev " + device(lane));
        }
        try {
            // Disable IPv6 address generation, so that the kernel sends no packets of its own through the device.
            shell.run("ip link add " + device(lane) + " type ifb && ip link set " + device(lane)
                    + " addrgenmode none && ip link set " + device(lane) + " up && " + Netem.batch(lines));
        } catch (FaultException e) {
            remove(lane);
            throw e;
        }
        return new LaneImpairment(lane, netem);
    }

    private static String device(int lane) {
        return "schism" + lane;
    }

    /** Deletes the filters before the device, because packets redirected to a missing device are lost. */
    private void remove(int lane) {
        List<String> lines = new ArrayList<>();
        lines.add("filter del dev " + DEVICE + " egress protocol ip prio " + lane);
        if (lanes.equals(Set.of(lane))) {
            lines.add("qdisc del dev " + DEVICE + " clsact");
        }
        shell.run(Netem.forcedBatch(lines));
        shell.run("ip link del " + device(lane) + " || true");
        String listing = shell.run("ip -o link show; tc filter show dev " + DEVICE + " egress 2>/dev/null || true");
        if (Pattern.compile("\\b" + device(lane) + "\\b").matcher(listing).find()) {
            throw new FaultException(
                    "could not remove netem impairment: " + device(lane) + " is still listed in " + listing);
        }
        lanes.remove(lane);
    }

    private final class LaneImpairment implements ActiveLinkImpairment {
        private final int lane;
        private final Netem netem;
        private boolean closed;

        LaneImpairment(int lane, Netem netem) {
            this.lane = lane;
            this.netem = netem;
        }

        @Override
        public long affected() {
            synchronized (NetemLanes.this) {
                return closed
                        ? 0
                        : netem.affectedPackets()
                                .applyAsLong(Counters.of(
                                        "1", Counters.parse(shell.run("tc -s qdisc show dev " + device(lane)))));
            }
        }

        @Override
        public String unit() {
            return "packets";
        }

        /** Heals the impairment. Throws {@link FaultException} if part of it remains; the call can then be retried. */
        @Override
        public void close() {
            synchronized (NetemLanes.this) {
                if (!closed) {
                    remove(lane);
                    closed = true;
                }
            }
        }
    }
}
