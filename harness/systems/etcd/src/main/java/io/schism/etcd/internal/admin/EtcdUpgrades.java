package io.schism.etcd.internal.admin;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.Provisioning;
import io.schism.api.spi.admin.OperatorClient;
import io.schism.api.spi.system.Settings;
import io.schism.etcd.internal.release.EtcdRelease;
import io.schism.etcd.internal.release.EtcdReleases;
import io.schism.etcd.spi.client.EtcdMembers;
import io.schism.etcd.spi.server.EtcdVersion;
import io.schism.etcd.spi.settings.EtcdSettings;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.UpgradeControl;
import io.schism.nemesis.control.UpgradeControl.Build;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import shaded.schism.io.etcd.jetcd.api.StatusResponse;

/**
 * What etcd adds to an upgrade. While any member runs the old minor version, the cluster version stays unchanged and
 * upgraded members can be rolled back. After the last member is upgraded, going back requires a downgrade, which etcd
 * supports since 3.6.
 */
public final class EtcdUpgrades implements UpgradeControl.Steps {
    private final OperatorClient<PinnedChannel> operator;
    private final EtcdRoster roster;
    private final EtcdDowngrade downgrade;
    private final EtcdRelease initial;
    private final Settings settings;
    private @Nullable Target target;
    private volatile boolean downgrading;

    /** The release to which the current change raises the storage version, which etcd has since 3.6. */
    private volatile Optional<EtcdRelease> migrating = Optional.empty();

    /** The release to change to, or else why there is none. */
    private record Target(Optional<EtcdRelease> release, String missing) {}

    /** Creates the steps without looking for the target. */
    public EtcdUpgrades(
            OperatorClient<PinnedChannel> operator,
            EtcdRoster roster,
            EtcdDowngrade downgrade,
            EtcdRelease initial,
            Settings settings) {
        this.operator = operator;
        this.roster = roster;
        this.downgrade = downgrade;
        this.initial = initial;
        this.settings = settings;
    }

    /**
     * Returns the target release, or empty if {@link EtcdSettings#NEWEST} finds none.
     *
     * @param selector a version, a path, an image if the initial release is in one, or {@link EtcdSettings#NEWEST}
     * @throws EnvironmentException if an explicitly requested release is missing
     */
    public static Optional<EtcdRelease> target(EtcdRelease old, String selector) {
        boolean newest = selector.equals(EtcdSettings.NEWEST);
        if (old.engine().isPresent()) {
            return old.engine().filter(any -> !newest).map(engine -> EtcdRelease.ofImage(engine, selector));
        }
        EtcdReleases releases = EtcdReleases.ofThisMachine();
        return (newest ? releases.upgradeTarget(old.version()) : Optional.of(releases.program(selector)))
                .map(EtcdRelease::of);
    }

    private synchronized Target target() {
        if (target == null) {
            String selector = settings.get(EtcdSettings.UPGRADE_TO);
            try {
                Optional<EtcdRelease> found = target(initial, selector);
                Optional<String> refusal = found.flatMap(release -> EtcdUpgradePath.refusal(release, settings));
                target = refusal.isPresent()
                        ? new Target(Optional.empty(), refusal.get())
                        : new Target(
                                found,
                                "there is no release to upgrade etcd "
                                        + initial.version().text() + " to in "
                                        + EtcdReleases.ofThisMachine().directory() + "; "
                                        + EtcdReleases.installHint(
                                                initial.version().major() + "."
                                                        + (initial.version().minor() + 1))
                                        + ", or give --set upgrade-to=PATH");
            } catch (EnvironmentException e) {
                target = new Target(Optional.empty(), "--set upgrade-to=" + selector + ": " + e.getMessage());
            }
        }
        return target;
    }

    private EtcdRelease release(Build build) {
        return build == Build.INITIAL
                ? initial
                : target().release().orElseThrow(() -> new FaultException(target().missing()));
    }

    @Override
    public Optional<String> unsupportedReason() {
        if (target().release().isEmpty()) {
            return Optional.of(target().missing());
        }
        EtcdRelease other = release(Build.TARGET);
        if (other.image().isPresent()) {
            // Another image of the same version is another build.
            return other.version().text().equals(initial.version().text())
                    ? Optional.empty()
                    : incompatibility(initial.version(), other.version());
        }
        return incompatibility(initial.version(), other.version())
                .or(() -> operator.environment()
                        .provisioning()
                        .map(provisioning -> provisioning.binaryUnsupportedReason(other.program()))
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
    public Optional<String> obstacle(Build build) {
        return obstacle(release(build.other()).version(), release(build).version())
                .or(() -> isDowngrade(build) ? downgrade.unsupportedReason() : Optional.empty());
    }

    /** Patch releases of one minor version are compatible in both directions. */
    private boolean isDowngrade(Build build) {
        return release(build).version().minor()
                < release(build.other()).version().minor();
    }

    @Override
    public Optional<String> version(Build build) {
        return (build == Build.INITIAL ? Optional.of(initial) : target().release())
                .map(release -> release.version().text());
    }

    @Override
    public Optional<String> reportedVersion(Node node) {
        return operator.query(node, EtcdMembers::status).map(StatusResponse::getVersion);
    }

    @Override
    public void prepare(Build build) {
        migrating = Optional.of(release(build))
                .filter(next -> isDowngrade(build.other()) && next.version().atLeast(3, 6));
        if (isDowngrade(build)) {
            downgrading = true;
            downgrade.enable(release(build).version());
        }
    }

    @Override
    public void install(Node node, Build build) {
        roster.install(node, release(build));
    }

    @Override
    public void installOnAddedNodes(Build build) {
        operator.environment().nodes().forEach(node -> roster.install(node, roster.release(node)));
        roster.defaultRelease(release(build));
    }

    /**
     * Cancels any downgrade. The leader would end it itself only after seeing all members on the target version, and
     * the next upgrade may start before that. After an upgrade of all members, waits for their migration.
     */
    @Override
    public void conclude() {
        if (downgrading) {
            downgrade.cancel();
            downgrading = false;
        }
        migrating
                .filter(next -> operator.environment().nodes().stream()
                        .map(roster::release)
                        .allMatch(next::equals))
                .ifPresent(next -> downgrade.awaitUpgrade(next.version()));
        migrating = Optional.empty();
    }
}
