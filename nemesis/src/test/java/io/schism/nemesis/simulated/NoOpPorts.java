package io.schism.nemesis.simulated;

import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.AdminControl;
import io.schism.nemesis.control.AdminControl.Action;
import io.schism.nemesis.control.ClockControl;
import io.schism.nemesis.control.ClockControl.Skew;
import io.schism.nemesis.control.ClusterView;
import io.schism.nemesis.control.ContainerControl;
import io.schism.nemesis.control.CpuControl;
import io.schism.nemesis.control.CpuControl.CpuLimit;
import io.schism.nemesis.control.Damage;
import io.schism.nemesis.control.DiskControl;
import io.schism.nemesis.control.DiskControl.ActiveDiskImpairment;
import io.schism.nemesis.control.DiskImpairment;
import io.schism.nemesis.control.FreezeControl;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.LinkImpairment;
import io.schism.nemesis.control.MembershipControl;
import io.schism.nemesis.control.MemoryControl;
import io.schism.nemesis.control.MemoryControl.MemoryLimit;
import io.schism.nemesis.control.MessageControl;
import io.schism.nemesis.control.NameControl;
import io.schism.nemesis.control.NetworkControl;
import io.schism.nemesis.control.NetworkControl.ActiveLinkImpairment;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl;
import io.schism.nemesis.control.ProcessControl.State;
import io.schism.nemesis.control.SettingsControl;
import io.schism.nemesis.control.SnapshotControl;
import io.schism.nemesis.control.SnapshotControl.SavedSnapshot;
import io.schism.nemesis.control.UpgradeControl;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.spi.membership.Learners;
import io.schism.nemesis.spi.membership.MemberReplacement;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** A cluster whose controls accept every call but do nothing, like firewall rules in the wrong network namespace. */
public final class NoOpPorts {
    private final SimulatedCluster cluster;

    public NoOpPorts(int size) {
        cluster = new SimulatedCluster(size);
    }

    public Controls controls() {
        return Controls.builder(cluster, new Processes(), new Network())
                .add(MessageControl.class, new SimulatedMessages())
                .add(FreezeControl.class, new Freezer())
                .add(ContainerControl.class, cluster.containers().ignoringCalls())
                .add(NameControl.class, cluster.names().ignoringCalls())
                .add(ClockControl.class, new Clocks())
                .add(CpuControl.class, new Cpu())
                .add(MemoryControl.class, new Memory())
                .add(DiskControl.class, new Disks())
                .add(MembershipControl.class, new Membership())
                .add(AdminControl.class, new Admin())
                .add(UpgradeControl.class, new SimulatedUpgrades())
                .add(SnapshotControl.class, new Snapshots())
                .add(SettingsControl.class, cluster.settings())
                .add(ClusterView.Services.class, new ClusterView.Services(List.of(SimulatedCluster.DATABASE)))
                .build();
    }

    private final class Processes implements ProcessControl {
        @Override
        public State state(Node node) {
            return cluster.processes().state(node);
        }

        @Override
        public Optional<Long> pid(Node node) {
            return cluster.processes().pid(node);
        }

        @Override
        public void kill(Node node) {}

        @Override
        public void terminate(Node node) {}

        @Override
        public void start(Node node) {}

        @Override
        public void pause(Node node) {}

        @Override
        public void resume(Node node) {}
    }

    private static final class Network implements NetworkControl {
        @Override
        public Optional<String> unsupportedReason(LinkImpairment impairment) {
            return Optional.empty();
        }

        @Override
        public ActiveLinkImpairment impair(LinkImpairment impairment, Collection<Link> links) {
            return new ActiveLinkImpairment() {
                @Override
                public long affected() {
                    return 0;
                }

                @Override
                public String unit() {
                    return "bytes";
                }

                @Override
                public void close() {}
            };
        }
    }

    private static final class Freezer implements FreezeControl {
        @Override
        public Optional<String> unsupportedReason() {
            return Optional.empty();
        }

        @Override
        public void freeze(Node node) {}

        @Override
        public void thaw(Node node) {}

        @Override
        public boolean frozen(Node node) {
            return false;
        }
    }

    private static final class Clocks implements ClockControl {
        @Override
        public Optional<String> unsupportedReason() {
            return Optional.empty();
        }

        @Override
        public Optional<String> monotonicUnsupportedReason() {
            return Optional.empty();
        }

        @Override
        public void skew(Node node, Skew wall, Skew monotonic) {}

        @Override
        public void reset(Node node) {}

        @Override
        public Duration offset(Node node) {
            return Duration.ZERO;
        }

        @Override
        public Duration monotonicOffset(Node node) {
            return Duration.ZERO;
        }
    }

    private static final class Cpu implements CpuControl {
        @Override
        public Optional<String> unsupportedReason() {
            return Optional.empty();
        }

        @Override
        public CpuLimit limit(Node node, double cores) {
            return new CpuLimit() {
                @Override
                public long throttled() {
                    return 0;
                }

                @Override
                public void close() {}
            };
        }
    }

    private static final class Memory implements MemoryControl {
        @Override
        public Optional<String> unsupportedReason() {
            return Optional.empty();
        }

        @Override
        public MemoryLimit limitBelowUsage(Node node) {
            return new MemoryLimit() {
                @Override
                public long kills() {
                    return 0;
                }

                @Override
                public void close() {}
            };
        }
    }

    private static final class Disks implements DiskControl {
        @Override
        public Optional<String> unsupportedReason(DiskImpairment impairment) {
            return Optional.empty();
        }

        @Override
        public Optional<String> unsupportedReason(Damage damage) {
            return Optional.empty();
        }

        @Override
        public Optional<String> lossUnsupportedReason() {
            return Optional.empty();
        }

        @Override
        public ActiveDiskImpairment impair(Node node, DiskImpairment impairment) {
            return new ActiveDiskImpairment() {
                @Override
                public long affected() {
                    return 0;
                }

                @Override
                public void close() {}
            };
        }

        @Override
        public Damage.Result damage(Node node, Damage damage, long seed) {
            throw new FaultException("no file was changed");
        }

        @Override
        public Subscription listen(Node node, Interest interest, FileListener listener) {
            return () -> {};
        }

        @Override
        public Loss loseUnsynced(Node node, double undoneShare) {
            throw new FaultException("nothing was dropped");
        }
    }

    private final class Membership implements MemberReplacement, Learners {
        @Override
        public Optional<String> unsupportedReason() {
            return Optional.empty();
        }

        @Override
        public List<Node> members() {
            return cluster.nodes();
        }

        @Override
        public Map<Node, List<Node>> views() {
            return Map.of();
        }

        @Override
        public void remove(Node node) {}

        @Override
        public long discard(Node node) {
            return 0;
        }

        @Override
        public long readmit(Node node) {
            return 0;
        }

        @Override
        public Node grow() {
            return new Node("n9");
        }

        @Override
        public void removeAdded(Node grown) {}

        @Override
        public Node replace(Node member) {
            return grow();
        }

        @Override
        public Node addLearner() {
            return grow();
        }

        @Override
        public void promote(Node learner) {}
    }

    private static final class Admin implements AdminControl {
        @Override
        public Optional<String> unsupportedReason(Action action) {
            return Optional.empty();
        }

        @Override
        public String perform(Action action, Node node) {
            throw new FaultException("no response");
        }

        @Override
        public void transferLeadership(Node to) {}
    }

    private static final class Snapshots implements SnapshotControl {
        private final AtomicLong writes = new AtomicLong();

        @Override
        public Optional<String> unsupportedReason() {
            return Optional.empty();
        }

        @Override
        public long revision() {
            return writes.incrementAndGet();
        }

        @Override
        public SavedSnapshot save() {
            long position = revision();
            return new SavedSnapshot() {
                @Override
                public long revision() {
                    return position;
                }

                @Override
                public void close() {}
            };
        }

        @Override
        public Optional<String> bumpUnsupportedReason() {
            return Optional.empty();
        }

        @Override
        public void stage(SavedSnapshot saved, Node node, long ahead) {}

        @Override
        public void restoreFrom(SavedSnapshot saved, Node dead, long ahead) {}
    }
}
