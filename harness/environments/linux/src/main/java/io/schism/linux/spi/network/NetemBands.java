package io.schism.linux.spi.network;

import io.schism.linux.spi.network.Netem.Counters;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.NetworkControl.ActiveLinkImpairment;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToIntFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Manages the netem qdiscs that apply to all packets sent to a peer: delay, reordering, loss and rate limits.
 *
 * <p>The network device gets a root {@code prio} qdisc with one band per peer. Filters direct packets for an impaired
 * peer into its band, and all other packets stay in the first band. Each band holds a chain with one netem per
 * impairment, so that impairments combine and each has its own counters. A netem in the middle of a chain cannot be
 * deleted, so it is turned into a no-op and deleted later with its children. The {@code prio} qdisc is deleted with the
 * last netem.
 *
 * <p>Thread-safe; changes are serialized.
 */
final class NetemBands {
    /** The maximum number of peers. A {@code prio} qdisc has 16 bands, and the first carries unimpaired traffic. */
    static final int MAX_NODES = 15;

    private static final String ROOT = "5c15:";
    private static final String PRIO =
            " root handle " + ROOT + " prio bands 16 priomap 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0";
    private static final String SHOW = "tc -s qdisc show dev ";
    private static final Pattern IMPAIRED = Pattern.compile(" (delay|loss|reorder|corrupt) ");
    /** The maximum number of polls, 20 ms apart, while waiting for a netem to drain before it is deleted. */
    private static final int MAX_DRAIN_POLLS = 25;

    private final Netem.Shell shell;
    private final String device;
    private final ToIntFunction<String> bands;
    private final Map<Integer, List<Stage>> chains = new TreeMap<>();

    /**
     * Manages the bands of one network device.
     *
     * @param shell runs commands on the machine
     * @param bands maps a peer's address to its band, from 2 to 16
     */
    NetemBands(Netem.Shell shell, String device, ToIntFunction<String> bands) {
        this.device = device;
        this.shell = shell;
        this.bands = bands;
    }

    /** One netem qdisc in a band's chain. */
    private final class Stage {
        private final int band;
        private final int number;
        private final String parent;
        private boolean healed;

        Stage(int band, int number, String parent) {
            this.band = band;
            this.number = number;
            this.parent = parent;
        }

        String handle() {
            return Integer.toHexString(number);
        }

        String selector() {
            return "dev " + device + " parent " + parent + " handle " + handle() + ":";
        }
    }

    /**
     * Sends all packets for the given addresses through a netem until the returned handle is closed.
     *
     * @throws FaultException if the setup fails; any partial changes are rolled back
     */
    synchronized ActiveLinkImpairment impose(Netem netem, List<String> addresses) {
        List<String> lines = new ArrayList<>();
        List<Stage> stages = new ArrayList<>();
        if (chains.isEmpty()) {
            lines.add("qdisc add dev " + device + PRIO);
        }
        for (String address : addresses) {
            int band = bands.applyAsInt(address);
            List<Stage> chain = chains.computeIfAbsent(band, number -> new ArrayList<>());
            String parent = chain.isEmpty()
                    ? ROOT + Integer.toHexString(band)
                    : chain.getLast().handle() + ":1";
            Stage stage = new Stage(band, Netem.firstFree(this::taken), parent);
            lines.add("qdisc add " + stage.selector() + " " + netem.arguments());
            if (chain.isEmpty()) {
                lines.add("filter add dev " + device + " parent " + ROOT + " protocol ip prio " + band
                        + " u32 match ip dst " + address + "/32 flowid " + parent);
            }
            chain.add(stage);
            stages.add(stage);
        }
        try {
            shell.run(Netem.batch(lines));
        } catch (FaultException e) {
            remove(stages);
            throw e;
        }
        return new BandImpairment(netem, stages);
    }

    private boolean taken(int number) {
        return chains.values().stream().flatMap(List::stream).anyMatch(stage -> stage.number == number);
    }

    /**
     * Stops impairing new packets, drains the qdiscs, and then deletes them. Deleting a qdisc drops its queued packets.
     */
    private void remove(List<Stage> stages) {
        stages.forEach(stage -> stage.healed = true);
        List<String> lines = new ArrayList<>();
        List<Stage> toDisable = new ArrayList<>();
        List<Stage> subtreeRoots = new ArrayList<>();
        List<Stage> toDelete = new ArrayList<>();
        for (int band : stages.stream().map(stage -> stage.band).collect(Collectors.toCollection(TreeSet::new))) {
            List<Stage> chain = chains.getOrDefault(band, List.of());
            int kept = chain.size();
            while (kept > 0 && chain.get(kept - 1).healed) {
                kept--;
            }
            if (kept == 0) {
                lines.add("filter del dev " + device + " parent " + ROOT + " protocol ip prio " + band);
            } else {
                stages.stream().filter(stage -> stage.band == band).forEach(toDisable::add);
            }
            if (kept < chain.size()) {
                subtreeRoots.add(chain.get(kept));
                toDelete.addAll(chain.subList(kept, chain.size()));
            }
        }
        toDisable.forEach(stage -> lines.add("qdisc change " + stage.selector() + " " + Netem.NO_OP));
        shell.run(Netem.forcedBatch(lines));
        awaitDrained(toDelete);
        boolean deleteRoot = chains.values().stream().allMatch(toDelete::containsAll);
        if (!toDelete.isEmpty()) {
            shell.run(Netem.forcedBatch(
                    deleteRoot
                            ? List.of("qdisc del dev " + device + " root handle " + ROOT)
                            : subtreeRoots.stream()
                                    .map(stage -> "qdisc del " + stage.selector())
                                    .toList()));
        }
        verifyRemoved(toDisable, toDelete, deleteRoot);
        chains.values().forEach(chain -> chain.removeAll(toDelete));
        chains.values().removeIf(List::isEmpty);
    }

    /** Waits up to 500 ms for the qdiscs to drain. Packets still queued on a rate-limited link after that are lost. */
    private void awaitDrained(Collection<Stage> toDelete) {
        String command = SHOW + device;
        for (int i = 0; i < MAX_DRAIN_POLLS && !toDelete.isEmpty(); i++) {
            Map<String, Counters> counters = Counters.parse(shell.run(command));
            if (toDelete.stream()
                    .allMatch(stage -> Counters.of(stage.handle(), counters).backlog() == 0)) {
                return;
            }
            command = "sleep 0.02; " + SHOW + device;
        }
    }

    private void verifyRemoved(List<Stage> toDisable, List<Stage> toDelete, boolean deleteRoot) {
        for (String line : shell.run("tc qdisc show dev " + device).split("\n")) {
            boolean remains = matchesAny(toDelete, line)
                    || (deleteRoot && line.contains(" " + ROOT + " "))
                    || (IMPAIRED.matcher(line).find() && matchesAny(toDisable, line));
            if (remains) {
                throw new FaultException("could not remove netem impairment: " + line);
            }
        }
    }

    private static boolean matchesAny(List<Stage> stages, String line) {
        return stages.stream().anyMatch(stage -> line.startsWith("qdisc netem " + stage.handle() + ":"));
    }

    private final class BandImpairment implements ActiveLinkImpairment {
        private final Netem netem;
        private final List<Stage> stages;
        private boolean closed;

        BandImpairment(Netem netem, List<Stage> stages) {
            this.netem = netem;
            this.stages = stages;
        }

        @Override
        public long affected() {
            synchronized (NetemBands.this) {
                if (closed) {
                    return 0;
                }
                Map<String, Counters> counters = Counters.parse(shell.run(SHOW + device));
                return stages.stream()
                        .map(stage -> Counters.of(stage.handle(), counters))
                        .mapToLong(netem.affectedPackets())
                        .sum();
            }
        }

        @Override
        public String unit() {
            return "packets";
        }

        /** Heals the impairment. Throws {@link FaultException} if part of it remains; the call can then be retried. */
        @Override
        public void close() {
            synchronized (NetemBands.this) {
                if (!closed) {
                    remove(stages);
                    closed = true;
                }
            }
        }
    }
}
