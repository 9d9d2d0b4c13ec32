package io.schism.etcd.internal.admin;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.Provisioning;
import io.schism.api.spi.admin.OperatorClient;
import io.schism.etcd.internal.release.EtcdRelease;
import io.schism.etcd.internal.release.EtcdReleases;
import io.schism.etcd.spi.client.EtcdMembers;
import io.schism.etcd.spi.server.EtcdVersion;
import io.schism.etcd.spi.settings.EtcdSettings;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl.State;
import io.schism.nemesis.control.UpgradeControl;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import shaded.schism.io.etcd.jetcd.api.StatusResponse;

/**
 * Restarts nodes with another etcd release. While any member runs the old minor version, the cluster version stays
 * unchanged and upgraded members can be rolled back. After the last member is upgraded, going back requires a
 * downgrade, which etcd supports since 3.6.
 */
public final class EtcdUpgrades implements UpgradeControl {
    private final OperatorClient<PinnedChannel> operator;
    private final EtcdRoster roster;
    private final EtcdDowngrade downgrade;
    private final String missingTargetMessage;
    private EtcdRelease old;
    private @Nullable EtcdRelease target;
    private boolean changing;
    private boolean downgrading;

    private EtcdUpgrades(
            OperatorClient<PinnedChannel> operator,
            EtcdRoster roster,
            EtcdDowngrade downgrade,
            EtcdRelease old,
            @Nullable EtcdRelease target,
            String missingTargetMessage) {
        this.operator = operator;
        this.roster = roster;
        this.downgrade = downgrade;
        this.old = old;
        this.target = target;
        this.missingTargetMessage = missingTargetMessage;
    }

    /**
     * Creates the upgrade control and resolves the release to upgrade to.
     *
     * @param selector a version, a path, an image if the old release is in one, or {@link EtcdSettings#NEWEST}
     * @param cancellations receives each acknowledged cancellation of a downgrade
     */
    public static EtcdUpgrades of(
            OperatorClient<PinnedChannel> operator,
            EtcdRoster roster,
            EtcdRelease old,
            String selector,
            Consumer<CancelAcknowledgement> cancellations) {
        EtcdDowngrade downgrade = new EtcdDowngrade(operator, cancellations);
        try {
            return new EtcdUpgrades(
                    operator,
                    roster,
                    downgrade,
                    old,
                    target(old, selector).orElse(null),
                    "there is no release to upgrade etcd " + old.version().text() + " to in "
                            + EtcdReleases.ofThisMachine().directory() + "; "
                            + EtcdReleases.installHint(
                                    old.version().major() + "." + (old.version().minor() + 1))
                            + ", or give --set upgrade-to=PATH");
        } catch (EnvironmentException e) {
            return new EtcdUpgrades(
                    operator, roster, downgrade, old, null, "--set upgrade-to=" + selector + ": " + e.getMessage());
        }
    }

    /**
     * Returns the target release, or empty if {@link EtcdSettings#NEWEST} finds none.
     *
     * @throws EnvironmentException if an explicitly requested release is missing
     */
    public static Optional<EtcdRelease> target(EtcdRelease old, String selector) {
        if (old.engine().isPresent() && !selector.equals(EtcdSettings.NEWEST)) {
            return Optional.of(EtcdRelease.ofImage(old.engine().get(), selector));
        }
        EtcdReleases releases = EtcdReleases.ofThisMachine();
        return (selector.equals(EtcdSettings.NEWEST)
                        ? releases.upgradeTarget(old.version())
                        : Optional.of(releases.program(selector)))
                .map(EtcdRelease::of);
    }

    @Override
    public synchronized Optional<String> unsupportedReason() {
        if (target == null) {
            return Optional.of(missingTargetMessage);
        }
        return incompatibility(old.version(), target.version())
                .or(() -> operator.environment()
                        .provisioning()
                        .map(provisioning -> target().image().isPresent()
                                ? Optional.<String>empty()
                                : provisioning.binaryUnsupportedReason(target().program()))
                        .orElse(Optional.of(Provisioning.UNSUPPORTED_REASON)));
    }

    /** Returns the reason why a cluster cannot change between these versions, or empty if it can. */
    static Optional<String> incompatibility(EtcdVersion from, EtcdVersion to) {
        if (from.text().equals(to.text())) {
            return Optional.of("--set upgrade-to names etcd " + to.text()
                    + ", which is already under test; choose another version");
        }
        String hint = Math.abs(to.minor() - from.minor()) > 1
                ? "start from another --binary"
                : "swap --binary and --set upgrade-to";
        return obstacle(from, to).map(reason -> reason + "; " + hint);
    }

    /** Returns why etcd does not support a change between two different versions, or empty if it does. */
    static Optional<String> obstacle(EtcdVersion from, EtcdVersion to) {
        if (Math.abs(to.minor() - from.minor()) > 1) {
            return Optional.of("cannot change etcd from " + from.text() + " to " + to.text()
                    + ": it changes by one minor version at a time");
        }
        return to.minor() < from.minor() && !from.atLeast(3, 6)
                ? Optional.of("etcd " + from.text() + " cannot be downgraded to " + to.text()
                        + ": downgrades need 3.6 or later")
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
    public synchronized boolean isDowngrade() {
        return target().version().compareTo(old.version()) < 0;
    }

    @Override
    public Optional<String> version(Node node) {
        return operator.query(node, EtcdMembers::status).map(StatusResponse::getVersion);
    }

    @Override
    public synchronized void begin() {
        if (changing) {
            throw new FaultException("another upgrade or downgrade is in progress");
        }
        // Patch releases of one minor version are compatible in both directions.
        downgrading = target().version().minor() < old.version().minor();
        if (downgrading) {
            downgrade.enable(target().version());
        }
        changing = true;
    }

    @Override
    public synchronized void install(Node node, String version) {
        if (operator.environment().processes().state(node) != State.DEAD) {
            throw new FaultException(node + " is still running; kill it before changing its version");
        }
        roster.install(node, version.equals(newVersion()) ? target() : old);
    }

    @Override
    public synchronized void commit() {
        EtcdRelease installed = target();
        roster.defaultRelease(installed);
        target = incompatibility(installed.version(), old.version()).isEmpty() ? old : installed;
        old = installed;
    }

    @Override
    public synchronized void cancel() {
        if (downgrading) {
            downgrade.cancel();
        }
    }

    /**
     * Ends the version change and cancels any downgrade. The leader would end the downgrade itself only after seeing
     * all members on the target version, and the next upgrade may start before that.
     */
    @Override
    public synchronized void end() {
        cancel();
        changing = false;
    }

    private EtcdRelease target() {
        if (target == null) {
            throw new FaultException(missingTargetMessage);
        }
        return target;
    }
}
