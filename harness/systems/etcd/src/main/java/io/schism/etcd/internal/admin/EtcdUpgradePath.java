package io.schism.etcd.internal.admin;

import io.schism.api.environment.ContainerImages;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.system.Settings;
import io.schism.api.spi.system.UpgradePaths.RejectedFlag;
import io.schism.api.spi.system.UpgradePaths.UpgradePath;
import io.schism.api.system.SystemOptions;
import io.schism.base.spi.process.Subprocess;
import io.schism.etcd.internal.release.EtcdRelease;
import io.schism.etcd.spi.settings.EtcdArgument;
import io.schism.etcd.spi.settings.EtcdFlags;
import io.schism.etcd.spi.settings.EtcdSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds out how a cluster with the user's flags gets from one etcd release to another. Stateless. */
public final class EtcdUpgradePath {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private EtcdUpgradePath() {}

    /** Runs both releases, to ask each about the flags. */
    public static UpgradePath of(SystemOptions older, SystemOptions newer) {
        EtcdRelease from = EtcdRelease.of(older);
        EtcdRelease to = EtcdRelease.of(newer);
        Settings settings = EtcdSettings.of(newer.settings());
        List<EtcdArgument> written = EtcdFlags.asWritten(settings);
        List<RejectedFlag> rejected = new ArrayList<>();
        Set<String> omitted = new TreeSet<>();
        for (EtcdRelease release : List.of(to, from)) {
            Predicate<List<String>> accepts = words -> accepts(release, words);
            List<EtcdArgument> passed = EtcdArgument.parse(EtcdFlags.ofSettings(release.version(), settings));
            Set<String> unusable =
                    rejected(passed, accepts).stream().map(EtcdArgument::name).collect(Collectors.toSet());
            omitted.addAll(unusable);
            for (EtcdArgument flag : rejected(written, accepts)) {
                String replacement = EtcdFlags.respelled(release.version(), flag)
                        .filter(other ->
                                passed.stream().anyMatch(each -> each.name().equals(other.name()))
                                        && !unusable.contains(other.name()))
                        .map(EtcdArgument::label)
                        .orElse("");
                rejected.add(new RejectedFlag(release.version().text(), flag.label(), replacement));
            }
        }
        return new UpgradePath(
                Map.of(
                        EtcdSettings.UPGRADE_TO.name(),
                        to.image().or(newer::program).orElse(to.program())),
                omitted.isEmpty() ? Map.of() : Map.of(EtcdSettings.OMIT_FLAGS.name(), withGiven(omitted, settings)),
                EtcdUpgrades.obstacle(from.version(), to.version()),
                EtcdUpgrades.obstacle(to.version(), from.version()),
                written.size(),
                rejected);
    }

    private static String withGiven(Set<String> omitted, Settings settings) {
        String given = settings.get(EtcdSettings.OMIT_FLAGS);
        return (given.isEmpty() ? "" : given + ",") + String.join(",", omitted);
    }

    /** Finds the flags that a program rejects by halving, since each question may start a container. */
    static List<EtcdArgument> rejected(List<EtcdArgument> flags, Predicate<List<String>> accepts) {
        if (flags.isEmpty()
                || accepts.test(
                        flags.stream().flatMap(flag -> flag.words().stream()).toList())) {
            return List.of();
        }
        int half = flags.size() / 2;
        return half == 0
                ? flags
                : Stream.of(flags.subList(0, half), flags.subList(half, flags.size()))
                        .flatMap(part -> rejected(part, accepts).stream())
                        .toList();
    }

    /** etcd parses all flags before it prints its version, and then exits without opening a file or a port. */
    private static boolean accepts(EtcdRelease release, List<String> flags) {
        List<String> version = List.of(release.program(), "--version");
        List<String> command = Stream.concat(version.stream(), flags.stream()).toList();
        if (release.engine().isEmpty()) {
            try {
                return Subprocess.run(TIMEOUT, command.toArray(String[]::new)).exitCode() == 0;
            } catch (IOException e) {
                throw new EnvironmentException("cannot ask " + release.program() + " about its flags", e);
            }
        }
        ContainerImages engine = release.engine().get();
        String image = release.image().orElseThrow();
        try {
            var unused = engine.run(image, command);
            return true;
        } catch (EnvironmentException e) {
            var unused = engine.run(image, version); // throws if the engine has failed, and not the flags
            return false;
        }
    }
}
