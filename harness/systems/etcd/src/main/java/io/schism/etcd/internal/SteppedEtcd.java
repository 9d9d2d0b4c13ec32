package io.schism.etcd.internal;

import io.schism.api.system.LockStep;
import io.schism.api.system.SettingSpace;
import io.schism.api.system.Settings;
import io.schism.api.system.SteppedStore;
import io.schism.checkers.UsageException;
import io.schism.etcd.internal.client.EtcdStore;
import io.schism.etcd.internal.raft.EtcdDriver;
import io.schism.etcd.internal.release.EtcdRelease;
import io.schism.etcd.internal.settings.EtcdFlags;
import io.schism.etcd.internal.settings.EtcdIssue;
import io.schism.etcd.internal.settings.EtcdSettings;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.plan.Parameter;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An etcd build and its settings, for lock-step. Thread-safe. */
final class SteppedEtcd implements LockStep.Servers {
    /** The settings that change only how a member runs. The others select clients, encryption or faults. */
    private static final Set<String> SUPPORTED = Stream.of(
                    EtcdSettings.READ,
                    EtcdSettings.HEARTBEAT,
                    EtcdSettings.ELECTION_TIMEOUT,
                    EtcdSettings.SNAPSHOT_THRESHOLD,
                    EtcdSettings.CATCH_UP_ENTRIES,
                    EtcdSettings.PRE_VOTE,
                    EtcdSettings.UNSAFE_NO_FSYNC,
                    EtcdSettings.KNOWN_BUGS,
                    EtcdSettings.FEATURE_GATES,
                    EtcdSettings.NATIVE,
                    EtcdSettings.FLAG)
            .map(Parameter::name)
            .collect(Collectors.toUnmodifiableSet());

    private final EtcdRelease release;
    private final Settings settings;
    private final EtcdSystem system;

    SteppedEtcd(EtcdRelease release, Map<String, String> explicit) {
        this.release = release;
        settings = EtcdSettings.of(explicit);
        for (Parameter<?> parameter : EtcdSettings.ALL) {
            if (!SUPPORTED.contains(parameter.name())
                    && !settings.text(parameter).equals(parameter.defaultValue())) {
                throw new UsageException("--set " + parameter.name() + " is not supported in lock-step, which"
                        + " needs plain connections and its own client; remove it, or use schism test");
            }
        }
        system = new EtcdSystem(release, settings, false);
    }

    /** Returns the shortest election timeout that etcd allows, with and without pre-vote and frequent snapshots. */
    static SettingSpace variants() {
        return EtcdFlags.withStorageVariants(SettingSpace.EMPTY)
                .always(EtcdSettings.ELECTION_TIMEOUT.name(), "500ms")
                .always(EtcdSettings.PRE_VOTE.name(), "on", "off")
                .always(List.of(
                        Map.of(),
                        Map.of(
                                EtcdSettings.SNAPSHOT_THRESHOLD.name(),
                                "3",
                                EtcdSettings.CATCH_UP_ENTRIES.name(),
                                "1")));
    }

    @Override
    public Map<String, String> description() {
        return system.description();
    }

    @Override
    public Duration tick() {
        return settings.get(EtcdSettings.HEARTBEAT);
    }

    @Override
    public boolean skipsMissedTicks() {
        return true;
    }

    @Override
    public Duration electionTimeout() {
        return system.electionTimeout();
    }

    @Override
    public Decoder raftDecoder() {
        return system.raftDecoder();
    }

    @Override
    public Optional<SteppedStore.Support> storeSupport() {
        return Optional.of(new SteppedStore.Support(EtcdStore.CAPABILITIES, system.storeFeatures(), Optional.empty()));
    }

    @Override
    public LockStep.Driver drive(List<Node> voters, LockStep.Host host) throws IOException {
        // The members run in another working directory.
        String program = release.program();
        List<String> command = new ArrayList<>();
        command.add(program.contains("/") ? Path.of(program).toAbsolutePath().toString() : program);
        command.addAll(EtcdFlags.ofSettings(release.version(), settings));
        boolean serializable = settings.get(EtcdSettings.READ) == EtcdSettings.Read.SERIALIZABLE;
        return new EtcdDriver(
                command,
                release.version().text(),
                serializable,
                EtcdIssue.checkedIssues(release.version(), settings.get(EtcdSettings.KNOWN_BUGS)),
                voters,
                host);
    }

    @Override
    public Set<LockStep.Guarantee> guarantees() {
        Set<LockStep.Guarantee> guarantees = EnumSet.of(
                LockStep.Guarantee.AWAITS_TRANSFERS,
                LockStep.Guarantee.COMPLETES_ADMINISTRATION,
                LockStep.Guarantee.FOLLOWERS_CAMPAIGN,
                LockStep.Guarantee.FOLLOWERS_SERVE_READS,
                LockStep.Guarantee.FOLLOWERS_SERVE_WRITES);
        // A native flag can override the setting.
        if (EtcdFlags.ofSettings(release.version(), settings).stream()
                .filter(flag -> flag.contains("-pre-vote"))
                .allMatch("--pre-vote=true"::equals)) {
            guarantees.add(LockStep.Guarantee.PRE_VOTES);
        }
        return guarantees;
    }

    @Override
    public List<String> maintenance() {
        return EtcdDriver.maintenance();
    }
}
