package io.schism.nemesis.disk;

import io.schism.nemesis.DaemonThread;
import io.schism.nemesis.Fault;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.Healing;
import io.schism.nemesis.Impact;
import io.schism.nemesis.Proof;
import io.schism.nemesis.Uninterrupted;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.family.Recovery;
import io.schism.nemesis.family.SharedProcesses.Hold;
import io.schism.nemesis.schedule.Parameter;
import io.schism.nemesis.schedule.PlannedFault;
import io.schism.nemesis.schedule.Profile;
import io.schism.nemesis.schedule.Target;
import io.schism.nemesis.target.AdminControl.Action;
import io.schism.nemesis.target.Control;
import io.schism.nemesis.target.Damage;
import io.schism.nemesis.target.Damage.Done;
import io.schism.nemesis.target.Damage.Harm;
import io.schism.nemesis.target.Damage.Part;
import io.schism.nemesis.target.MembershipControl;
import io.schism.nemesis.target.Node;
import io.schism.nemesis.target.ProcessControl.State;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Flips bits in the log or the snapshot of one node while it is down, or cuts off the end, and starts the node on that.
 *
 * <h2>Phases</h2>
 * A snapshot is taken if one is to be damaged. The node is killed, damaged and started; it repairs itself, refuses to run or serves what it
 * has, and the proof says which. Then it is replaced by an empty member, the only sure way to undo the damage, and must serve again.
 *
 * <h2>Failure modes</h2>
 * Hits a minority at most, together with wiped nodes: beyond that no system promises anything. A node that has no such file yet is started
 * again and the injection fails. A system that does not check its files may rightly be convicted while the fault lasts.
 */
record DamagedFiles(Node node, Damage damage, long seed, Controls controls) implements Fault {
    /** Less than the time limit of one measurement. */
    private static final Duration STARTS_AT_ONCE = Duration.ofSeconds(3);

    private static final Parameter<Integer> BITS = Parameter.count("bits", "3", "how many bits are flipped");

    static FaultFamily family() {
        return new FaultFamily(
                "corrupt-file",
                "Stops a node, damages its files, and starts it again. Afterwards the node is replaced by an empty member.",
                List.of(
                        variant("Flips bits in the log.", Part.WAL, Harm.FLIP, BITS),
                        variant("Cuts off the end of the log.", Part.WAL, Harm.TRUNCATE),
                        variant("Flips bits in the snapshot.", Part.SNAPSHOT, Harm.FLIP, BITS),
                        variant("Cuts off the end of the snapshot.", Part.SNAPSHOT, Harm.TRUNCATE)));
    }

    private static FaultVariant variant(String summary, Part part, Harm harm, Parameter<?>... parameters) {
        Damage usual = new Damage(part, harm, PlannedFault.USUAL.get(BITS));
        return FaultVariant.of(summary)
                .provedBy(
                        "the bytes that changed, and whether the node repairs itself, refuses to start or serves what it has")
                .from(Profile.NIGHTLY)
                .fewestNodes(3)
                .needs(Control.DISKS, disks -> disks.refusal(usual))
                .needs(Control.MEMBERSHIP, MembershipControl::refusal)
                .parameters(parameters)
                .targets(Target.ONE, Target.FOLLOWER, Target.LEADER)
                .named(
                        usual.word(),
                        (planned, nodes, controls, random) -> new DamagedFiles(
                                nodes.get(0), new Damage(part, harm, planned.get(BITS)), random.nextLong(), controls));
    }

    @Override
    public String name() {
        return damage.word() + " of " + node;
    }

    @Override
    public Impact impact() {
        return Impact.doubtful(List.of(node));
    }

    @Override
    public Healing inject() {
        if (damage.part() == Part.SNAPSHOT) {
            askForASnapshot();
        }
        Hold dead = controls.processes().kill(node);
        Done done;
        try {
            done = controls.get(Control.DISKS).damage(node, damage, seed);
        } catch (FaultException e) {
            Uninterrupted.run(dead::close);
            throw e;
        }
        return new Damaged(dead, done);
    }

    /** A young cluster may not have taken a snapshot yet. */
    private void askForASnapshot() {
        try {
            controls.find(Control.ADMINISTRATION).ifPresent(admin -> admin.perform(Action.SNAPSHOT, node));
        } catch (FaultException unable) {
            return; // it may be down or cut off; then an older snapshot is damaged
        }
    }

    /** How the node copes with the damage, once its start has ended. */
    private String standing() {
        if (controls.processes().state(node) == State.DEAD) {
            return "does not run on that";
        }
        return controls.cluster().healthy(node).orElse(true) ? "serves on that" : "runs and does not serve on that";
    }

    /** The node may forget what it promised as soon as it starts, so it is started only when the fault is on record. */
    private final class Damaged implements Healing {
        private final Hold dead;
        private final Done done;
        private @Nullable FutureTask<Boolean> start;
        private boolean removed;
        private boolean readmitted;

        Damaged(Hold dead, Done done) {
            this.dead = dead;
            this.done = done;
        }

        @Override
        public synchronized Proof prove() {
            String standing = startEnded() ? standing() : "is still starting on that";
            Map<String, Object> measures = new LinkedHashMap<>();
            measures.put("node", node.name());
            measures.put("damage", done.sentence());
            measures.put("bytes", done.changed());
            measures.put("nodeStatus", standing);
            return new Proof(done.changed() > 0, done.sentence() + "; " + node + " " + standing, measures);
        }

        /** Not ended by the limit of one measurement: a node that was interrupted while it started would seem to refuse the files. */
        private boolean startEnded() {
            FutureTask<Boolean> starting = start;
            if (starting == null) {
                starting = new FutureTask<>(dead::close, true);
                start = starting;
                DaemonThread.start(Thread.currentThread().getName() + ", starting " + node, starting);
            }
            try {
                return starting.get(STARTS_AT_ONCE.toMillis(), TimeUnit.MILLISECONDS);
            } catch (ExecutionException refused) {
                return true; // not starting on damaged files is a right answer; the proof says so
            } catch (TimeoutException slow) {
                return false;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
        }

        /** When a step fails, calling it again goes on from there. */
        @Override
        public synchronized void close() {
            MembershipControl membership = controls.get(Control.MEMBERSHIP);
            controls.processes().whileDead(node, down -> {
                if (!removed) {
                    membership.remove(down);
                    removed = true;
                }
                if (!readmitted) {
                    membership.readmit(down);
                    readmitted = true;
                }
            });
            dead.close();
            Recovery.require(controls, node, "it was replaced");
        }
    }
}
