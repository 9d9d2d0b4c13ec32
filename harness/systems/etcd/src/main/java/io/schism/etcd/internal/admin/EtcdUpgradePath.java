package io.schism.etcd.internal.admin;

import io.schism.api.spi.system.Settings;
import io.schism.api.spi.system.UpgradePaths.Flags;
import io.schism.api.spi.system.UpgradePaths.RejectedFlag;
import io.schism.api.system.SystemOptions;
import io.schism.etcd.internal.release.EtcdRelease;
import io.schism.etcd.internal.release.FlagProbe;
import io.schism.etcd.internal.release.SteppingStones;
import io.schism.etcd.spi.server.EtcdVersion;
import io.schism.etcd.spi.settings.EtcdArgument;
import io.schism.etcd.spi.settings.EtcdFlags;
import io.schism.etcd.spi.settings.EtcdSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/** Finds out how a cluster with the user's flags gets from one etcd release to another. Stateless. */
public final class EtcdUpgradePath {
    private EtcdUpgradePath() {}

    /** Returns why etcd's upgrade guides rule out an upgrade, with the releases to install first. */
    public static Optional<String> upgradeUnsupportedReason(EtcdVersion from, EtcdVersion to) {
        return Optional.of(SteppingStones.between(from, to))
                .filter(first -> !first.isEmpty())
                .map(first -> "etcd does not support an upgrade from " + from.text() + " to " + to.text()
                        + "; first install " + String.join(", and then ", first));
    }

    /** Returns why etcd cannot undo an upgrade. */
    public static Optional<String> rollbackUnsupportedReason(EtcdVersion from, EtcdVersion to) {
        return EtcdUpgrades.obstacle(to, from);
    }

    /** Returns why a run that keeps to a prefix cannot undo an upgrade. A patch release needs no downgrade. */
    public static Optional<String> rollbackDeniedReason(
            EtcdVersion from, EtcdVersion to, Map<String, String> settings) {
        return settings.containsKey(EtcdSettings.PREFIX.name()) && from.minor() < to.minor()
                ? Optional.of(EtcdDowngrade.NEEDS_ROOT)
                : Optional.empty();
    }

    /** Runs both releases, to ask each about the flags. */
    public static Flags flags(SystemOptions older, SystemOptions newer, List<String> deployed) {
        EtcdRelease from = EtcdRelease.of(older);
        EtcdRelease to = EtcdRelease.of(newer);
        Settings settings = EtcdSettings.of(newer.settings());
        List<EtcdArgument> written = EtcdFlags.asWritten(settings);
        // The user's members have these too. What both releases reject is not etcd's, or has a placeholder.
        List<EtcdArgument> others = EtcdArgument.parse(deployed).stream()
                .filter(flag -> written.stream().noneMatch(each -> each.name().equals(flag.name())))
                .toList();
        List<EtcdArgument> removed = new ArrayList<>(rejected(others, to));
        removed.removeAll(rejected(removed, from));

        List<RejectedFlag> rejected = new ArrayList<>();
        Set<String> omitted = new TreeSet<>();
        for (EtcdRelease release : List.of(to, from)) {
            List<EtcdArgument> passed = new ArrayList<>(passedTo(release, settings));
            List<EtcdArgument> unusable = rejected(passed, release);
            unusable.forEach(flag -> omitted.add(flag.name()));
            passed.removeAll(unusable);
            Stream.concat(rejected(written, release).stream(), release.equals(to) ? removed.stream() : Stream.empty())
                    .forEach(flag -> rejected.add(new RejectedFlag(
                            release.version().text(), flag.label(), replacement(flag, release.version(), passed))));
        }
        return new Flags(
                written.size() + others.size(),
                rejected,
                omitted.isEmpty() ? Map.of() : Map.of(EtcdSettings.OMIT_FLAGS.name(), withGiven(omitted, settings)));
    }

    /** Returns why members with these settings would not start on a release. Runs it if they have flags of their own. */
    static Optional<String> refusal(EtcdRelease release, Settings settings) {
        List<EtcdArgument> unusable =
                EtcdFlags.asWritten(settings).isEmpty() ? List.of() : rejected(passedTo(release, settings), release);
        return unusable.isEmpty()
                ? Optional.empty()
                : Optional.of("etcd " + release.version().text() + " rejects "
                        + String.join(
                                " and ",
                                unusable.stream().map(EtcdArgument::label).toList())
                        + "; to upgrade without, add --set omit-flags="
                        + withGiven(
                                new TreeSet<>(unusable.stream()
                                        .map(EtcdArgument::name)
                                        .toList()),
                                settings));
    }

    /** Returns the one of the flags that are passed to a version which stands for a rejected one; may be empty. */
    private static String replacement(EtcdArgument flag, EtcdVersion version, List<EtcdArgument> passed) {
        return EtcdFlags.respelled(version, flag)
                .filter(other -> passed.stream().anyMatch(each -> each.name().equals(other.name())))
                .map(EtcdArgument::label)
                .orElse("");
    }

    private static List<EtcdArgument> passedTo(EtcdRelease release, Settings settings) {
        return EtcdArgument.parse(EtcdFlags.ofSettings(release.version(), settings));
    }

    private static String withGiven(Set<String> omitted, Settings settings) {
        String given = settings.get(EtcdSettings.OMIT_FLAGS);
        return (given.isEmpty() ? "" : given + ",") + String.join(",", omitted);
    }

    private static List<EtcdArgument> rejected(List<EtcdArgument> flags, EtcdRelease release) {
        Function<EtcdArgument, String> word = flag -> String.join("=", flag.words());
        List<String> rejected = new FlagProbe(release, release.engine())
                .rejected(flags.stream().map(word).toList());
        return flags.stream()
                .filter(flag -> rejected.contains(word.apply(flag)))
                .toList();
    }
}
