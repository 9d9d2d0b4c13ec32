package io.schism.harness.environment.network;

import io.schism.harness.environment.network.Netem.Counters;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.target.NetworkControl.Imposed;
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
 * The netems that all packets to a node go through: delay, reordering, loss, rate. The pod's network device gets a {@code prio} with one band for
 * each other node. Filters send packets to an impaired node into its band; all others stay in the first. A band holds one netem for each
 * impairment, one behind the other, so that all are in force and each has its own counters. A netem in the middle of the chain cannot be
 * removed: it is set to do nothing and removed together with those behind it. The {@code prio} goes with the last netem. Safe for several
 * threads, one change at a time.
 */
final class NetemBands {
    /** How many nodes can have a band: a {@code prio} has 16, and the first is for all other packets. */
    static final int MOST = 15;

    private static final String ROOT = "5c15:";
    private static final String PRIO =
            " root handle " + ROOT + " prio bands 16 priomap 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0";
    private static final String SHOW = "tc -s qdisc show dev ";
    private static final Pattern IMPAIRED = Pattern.compile(" (delay|loss|reorder|corrupt) ");
    /** How often, every 20 ms, we look whether a netem that is to be removed is empty. */
    private static final int LOOKS = 25;

    private final Netem.Shell shell;
    private final String device;
    private final ToIntFunction<String> bands;
    private final Map<Integer, List<Stage>> chains = new TreeMap<>();

    /**
     * The bands of one pod.
     *
     * @param shell runs commands in the pod
     * @param bands the band of a node, by its address; from 2 to 16
     */
    NetemBands(Netem.Shell shell, String device, ToIntFunction<String> bands) {
        this.device = device;
        this.shell = shell;
        this.bands = bands;
    }

    /** One netem in a band. */
    private final class Stage {
        private final int band;
        private final int number;
        private final String parent;
        private boolean ended;

        Stage(int band, int number, String parent) {
            this.band = band;
            this.number = number;
            this.parent = parent;
        }

        String handle() {
            return Integer.toHexString(number);
        }

        String place() {
            return "dev " + device + " parent " + parent + " handle " + handle() + ":";
        }
    }

    /**
     * Sends all packets to these addresses through a netem until the answer is closed.
     *
     * @throws FaultException when it could not be done; nothing is impaired then
     */
    synchronized Imposed impose(Netem netem, List<String> addresses) {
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
                    : chain.get(chain.size() - 1).handle() + ":1";
            Stage stage = new Stage(band, Netem.free(this::taken), parent);
            lines.add("qdisc add " + stage.place() + " " + netem.arguments());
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
        return new OnBands(netem, stages);
    }

    private boolean taken(int number) {
        return chains.values().stream().flatMap(List::stream).anyMatch(stage -> stage.number == number);
    }

    /** First lets new packets pass unimpaired, then waits for those that are still in the netems: removing a netem drops its packets. */
    private void remove(List<Stage> stages) {
        stages.forEach(stage -> stage.ended = true);
        List<String> lines = new ArrayList<>();
        List<Stage> quiet = new ArrayList<>();
        List<Stage> first = new ArrayList<>();
        List<Stage> doomed = new ArrayList<>();
        for (int band : stages.stream().map(stage -> stage.band).collect(Collectors.toCollection(TreeSet::new))) {
            List<Stage> chain = chains.getOrDefault(band, List.of());
            int kept = chain.size();
            while (kept > 0 && chain.get(kept - 1).ended) {
                kept--;
            }
            if (kept == 0) {
                lines.add("filter del dev " + device + " parent " + ROOT + " protocol ip prio " + band);
            } else {
                stages.stream().filter(stage -> stage.band == band).forEach(quiet::add);
            }
            if (kept < chain.size()) {
                first.add(chain.get(kept));
                doomed.addAll(chain.subList(kept, chain.size()));
            }
        }
        quiet.forEach(stage -> lines.add("qdisc change " + stage.place() + " " + Netem.NOTHING));
        shell.run(Netem.removal(lines));
        awaitEmpty(doomed);
        boolean all = chains.values().stream().allMatch(doomed::containsAll);
        if (!doomed.isEmpty()) {
            shell.run(Netem.removal(
                    all
                            ? List.of("qdisc del dev " + device + " root handle " + ROOT)
                            : first.stream()
                                    .map(stage -> "qdisc del " + stage.place())
                                    .toList()));
        }
        requireGone(quiet, doomed, all);
        chains.values().forEach(chain -> chain.removeAll(doomed));
        chains.values().removeIf(List::isEmpty);
    }

    /** Waits half a second at most; packets still queued for a slow line are lost then. */
    private void awaitEmpty(Collection<Stage> doomed) {
        String look = SHOW + device;
        for (int i = 0; i < LOOKS && !doomed.isEmpty(); i++) {
            Map<String, Counters> counters = Counters.parse(shell.run(look));
            if (doomed.stream()
                    .allMatch(stage -> Counters.of(stage.handle(), counters).waiting() == 0)) {
                return;
            }
            look = "sleep 0.02; " + SHOW + device;
        }
    }

    private void requireGone(List<Stage> quiet, List<Stage> doomed, boolean all) {
        for (String line : shell.run("tc qdisc show dev " + device).split("\n")) {
            boolean left = ofAny(doomed, line)
                    || (all && line.contains(" " + ROOT + " "))
                    || (IMPAIRED.matcher(line).find() && ofAny(quiet, line));
            if (left) {
                throw new FaultException("could not be taken away: " + line);
            }
        }
    }

    private static boolean ofAny(List<Stage> stages, String line) {
        return stages.stream().anyMatch(stage -> line.startsWith("qdisc netem " + stage.handle() + ":"));
    }

    private final class OnBands implements Imposed {
        private final Netem netem;
        private final List<Stage> stages;
        private boolean closed;

        OnBands(Netem netem, List<Stage> stages) {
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
                        .mapToLong(netem.hits())
                        .sum();
            }
        }

        @Override
        public String unit() {
            return "packets";
        }

        /** Throws {@link FaultException} when some of it is still there; may be called again then. */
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
