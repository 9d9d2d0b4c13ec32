package io.schism.nemesis.internal.disk;

import io.schism.base.spi.thread.DaemonThread;
import io.schism.checkers.history.Effect;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.FaultSkippedException;
import io.schism.nemesis.Hazard;
import io.schism.nemesis.Impact;
import io.schism.nemesis.Verification;
import io.schism.nemesis.control.AdminControl.Action;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.Damage;
import io.schism.nemesis.control.Damage.Kind;
import io.schism.nemesis.control.Damage.Part;
import io.schism.nemesis.control.Damage.Result;
import io.schism.nemesis.control.MembershipControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl.State;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.family.SharedProcesses.Hold;
import io.schism.nemesis.plan.Intensity;
import io.schism.nemesis.plan.Parameter;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.plan.Target;
import io.schism.nemesis.spi.PartialInjectionException;
import io.schism.nemesis.spi.family.Recovery;
import io.schism.nemesis.spi.thread.Uninterrupted;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Stops a node, flips bits in or truncates its write-ahead log or snapshot, and starts it on the corrupted files.
 *
 * <h2>Phases</h2>
 * If the snapshot is the target, one is taken first. The node is killed, corrupted and started. The verification
 * reports whether it recovers, refuses to run or serves the data it has. Healing replaces it with an empty member, the
 * only reliable way to undo the corruption, and waits until it is healthy.
 *
 * <h2>Failure modes</h2>
 * At most a minority is corrupted or wiped at a time, because no system has to survive more than that. If the file
 * does not exist yet, the node is restarted and the fault is skipped. Any other error may have left the file
 * corrupted, and is a partial injection. A system that does not checksum its files may
 * legitimately fail the checks while this fault is active.
 */
record CorruptFiles(Node node, Damage damage, long seed, Controls controls) implements Fault {
    /** Maximum time to wait for the node to start. Shorter than the nemesis's timeout for one verification. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(3);

    private static final Parameter<Integer> BITS = Parameter.count("bits", "3", "the number of bits to flip");

    static FaultFamily family() {
        return new FaultFamily(
                "corrupt-file",
                "Stops a node, corrupts its files and restarts it. Healing replaces the node with an empty member.",
                List.of(
                        variant("Flips bits in the write-ahead log.", Part.WAL, Kind.FLIP, BITS),
                        variant("Truncates the write-ahead log.", Part.WAL, Kind.TRUNCATE),
                        variant("Flips bits in the snapshot.", Part.SNAPSHOT, Kind.FLIP, BITS),
                        variant("Truncates the snapshot.", Part.SNAPSHOT, Kind.TRUNCATE)));
    }

    private static FaultVariant variant(String summary, Part part, Kind kind, Parameter<?>... parameters) {
        Damage defaults = new Damage(part, kind, PlannedFault.DEFAULTS.get(BITS));
        return FaultVariant.of(summary)
                .causes(Effect.CORRUPTS_FILES, Effect.KILLS)
                .verifiedBy(
                        "the number of bytes changed, and whether the node recovers, refuses to start or serves the data it has")
                .minIntensity(Intensity.MEDIUM)
                .minNodes(3)
                .needs(Control.DISKS, disks -> disks.unsupportedReason(defaults))
                .needs(Control.MEMBERSHIP, MembershipControl::unsupportedReason)
                .parameters(parameters)
                .targets(Target.ONE, Target.FOLLOWER, Target.LEADER)
                .named(
                        defaults.id(),
                        (planned, nodes, controls, random) -> new CorruptFiles(
                                nodes.get(0), new Damage(part, kind, planned.get(BITS)), random.nextLong(), controls));
    }

    @Override
    public String name() {
        return damage.id() + " of " + node;
    }

    @Override
    public Impact impact() {
        return Impact.dataAtRisk(List.of(node));
    }

    @Override
    public Optional<Hazard> hazard() {
        return Optional.of(Hazard.CORRUPTION);
    }

    @Override
    public Duration extraTimeout() {
        return MembershipControl.EXTRA_TIMEOUT;
    }

    @Override
    public ActiveFault inject() {
        if (damage.part() == Part.SNAPSHOT) {
            requestSnapshot();
        }
        Hold killHold = controls.processes().kill(node);
        Result result;
        try {
            result = controls.get(Control.DISKS).damage(node, damage, seed);
        } catch (FaultException e) {
            FaultException.rollBack(e, () -> Uninterrupted.run(killHold::close));
            throw e instanceof FaultSkippedException ? e : new PartialInjectionException(e);
        }
        return new ActiveCorruption(killHold, result);
    }

    /** Requests a snapshot, because a new cluster may not have one yet. */
    private void requestSnapshot() {
        try {
            controls.find(Control.ADMINISTRATION).ifPresent(admin -> admin.perform(Action.SNAPSHOT, node));
        } catch (FaultException ignored) {
            return; // the node may be down or partitioned, so corrupt an older snapshot instead
        }
    }

    /** Describes the node's state after it was started on the corrupted files. */
    private String nodeStatus() {
        if (controls.processes().state(node) == State.DEAD) {
            return "is down after the corruption";
        }
        return controls.cluster().healthy(node).orElse(true)
                ? "is healthy after the corruption"
                : "is running but unhealthy after the corruption";
    }

    /**
     * The handle of an injected corruption. The node is started by the first {@code verify()} call, once the fault is
     * recorded in the history, because the node may lose acknowledged writes as soon as it starts.
     */
    private final class ActiveCorruption implements ActiveFault {
        private final Hold killHold;
        private final Result result;
        private @Nullable FutureTask<Boolean> start;
        private boolean removed;
        private boolean readmitted;

        ActiveCorruption(Hold killHold, Result result) {
            this.killHold = killHold;
            this.result = result;
        }

        @Override
        public synchronized Verification verify() {
            String nodeStatus = startEnded() ? nodeStatus() : "is still starting after the corruption";
            Map<String, Object> measurements = new LinkedHashMap<>();
            measurements.put("node", node.name());
            measurements.put("damage", result.message());
            measurements.put("bytes", result.changedBytes());
            measurements.put("nodeStatus", nodeStatus);
            return new Verification(
                    result.changedBytes() > 0, result.message() + "; " + node + " " + nodeStatus, measurements);
        }

        /**
         * Starts the node on the first call, and returns whether that start has finished. The start runs on a separate
         * thread, because a start interrupted by the verification timeout would look as if the node had rejected the
         * corrupted files.
         */
        private boolean startEnded() {
            FutureTask<Boolean> starting = start;
            if (starting == null) {
                starting = new FutureTask<>(killHold::close, true);
                start = starting;
                DaemonThread.start(Thread.currentThread().getName() + ", starting " + node, starting);
            }
            try {
                return starting.get(START_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            } catch (ExecutionException refused) {
                return true; // refusing to start on corrupted files is correct; the verification reports it
            } catch (TimeoutException slow) {
                return false;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
        }

        /** Replaces the node with an empty member. After a failure, the next call resumes at the failed step. */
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
            killHold.close();
            Recovery.require(controls, node, "it was replaced");
        }
    }
}
