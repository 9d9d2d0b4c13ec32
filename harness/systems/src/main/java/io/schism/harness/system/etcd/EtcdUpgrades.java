package io.schism.harness.system.etcd;

import io.etcd.jetcd.api.StatusResponse;
import io.schism.harness.environment.EnvironmentException;
import io.schism.harness.system.OperatorClient;
import io.schism.harness.system.channel.PinnedChannel;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.target.Node;
import io.schism.nemesis.target.ProcessControl.State;
import io.schism.nemesis.target.UpgradeControl;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Restarts nodes with another release of etcd. The cluster keeps to the old minor version while one member runs it, and the others can go back. Once
 * the last one is upgraded, the way back is a downgrade, which etcd has from 3.6 on.
 */
final class EtcdUpgrades implements UpgradeControl {
    /** Lets Schism choose. */
    static final String NEWEST = "newest";

    private final OperatorClient<PinnedChannel> operator;
    private final EtcdRoster roster;
    private final EtcdDowngrade downgrade;
    private final String missing;
    private EtcdRelease old;
    private @Nullable EtcdRelease target;
    private boolean changing;
    private boolean downgrading;

    private EtcdUpgrades(
            OperatorClient<PinnedChannel> operator,
            EtcdRoster roster,
            EtcdRelease old,
            @Nullable EtcdRelease target,
            String missing) {
        this.operator = operator;
        this.roster = roster;
        this.downgrade = new EtcdDowngrade(operator);
        this.old = old;
        this.target = target;
        this.missing = missing;
    }

    /**
     * Looks for the other release.
     *
     * @param asked a version, a path, or {@link #NEWEST}
     */
    static EtcdUpgrades of(OperatorClient<PinnedChannel> operator, EtcdRoster roster, EtcdRelease old, String asked) {
        try {
            return new EtcdUpgrades(
                    operator,
                    roster,
                    old,
                    target(old, asked).orElse(null),
                    "there is no etcd that " + old.version().text() + " could be upgraded to in "
                            + EtcdReleases.ofThisMachine().folder() + "; "
                            + EtcdReleases.mend(
                                    old.version().major() + "." + (old.version().minor() + 1))
                            + ", or give --set upgrade-to=PATH");
        } catch (EnvironmentException e) {
            return new EtcdUpgrades(operator, roster, old, null, "--set upgrade-to=" + asked + ": " + e.getMessage());
        }
    }

    /**
     * The other release, or empty when there is none to choose.
     *
     * @throws EnvironmentException when the one that was asked for is missing
     */
    static Optional<EtcdRelease> target(EtcdRelease old, String asked) {
        EtcdReleases releases = EtcdReleases.ofThisMachine();
        return (asked.equals(NEWEST) ? releases.upgradeOf(old.version()) : Optional.of(releases.program(asked)))
                .map(EtcdRelease::of);
    }

    @Override
    public synchronized Optional<String> refusal() {
        if (target == null) {
            return Optional.of(missing);
        }
        return obstacle(old.version(), target.version())
                .or(
                        () -> operator.environment()
                                .provisioning()
                                .map(provisioning -> provisioning.programRefusal(target().program()))
                                .orElse(
                                        Optional.of(
                                                "this environment cannot start a node with another program; take --env local or docker")));
    }

    /** Why a cluster cannot go from one version to the other, or empty when it can. */
    static Optional<String> obstacle(EtcdVersion from, EtcdVersion to) {
        if (from.text().equals(to.text())) {
            return Optional.of("--set upgrade-to names etcd " + to.text() + ", which is tested already; name another");
        }
        if (Math.abs(to.minor() - from.minor()) > 1) {
            return Optional.of("etcd changes by one minor version at a time, and " + to.text() + " is further from "
                    + from.text() + "; begin with another --binary");
        }
        return to.minor() < from.minor() && !from.atLeast(3, 6)
                ? Optional.of("etcd " + from.text() + " cannot be turned back to " + to.text()
                        + ", which is possible from 3.6 on; swap them with --binary")
                : Optional.empty();
    }

    @Override
    public synchronized String oldVersion() {
        return old.version().text();
    }

    @Override
    public synchronized String newVersion() {
        return target().version().text();
    }

    @Override
    public synchronized boolean backwards() {
        return target().version().compareTo(old.version()) < 0;
    }

    @Override
    public Optional<String> version(Node node) {
        return operator.answer(node, EtcdMembers::status).map(StatusResponse::getVersion);
    }

    @Override
    public synchronized void begin() {
        if (changing) {
            throw new FaultException("another change of versions is under way");
        }
        // Releases of one minor version go together either way.
        downgrading = target().version().minor() < old.version().minor();
        if (downgrading) {
            downgrade.enable(target().version());
        }
        changing = true;
    }

    @Override
    public synchronized void install(Node node, String version) {
        if (operator.environment().processes().state(node) != State.DEAD) {
            throw new FaultException(node + " runs and must be dead for another version; kill it first");
        }
        roster.install(node, version.equals(newVersion()) ? target() : old);
    }

    @Override
    public synchronized void commit() {
        EtcdRelease reached = target();
        roster.standard(reached);
        target = obstacle(reached.version(), old.version()).isEmpty() ? old : reached;
        old = reached;
    }

    @Override
    public synchronized void cancel() {
        if (downgrading) {
            downgrade.cancel();
        }
    }

    /** The leader ends a downgrade by itself once all members have the version, but only then: a member of the next upgrade may come first. */
    @Override
    public synchronized void end() {
        cancel();
        changing = false;
    }

    private EtcdRelease target() {
        if (target == null) {
            throw new FaultException(missing);
        }
        return target;
    }
}
