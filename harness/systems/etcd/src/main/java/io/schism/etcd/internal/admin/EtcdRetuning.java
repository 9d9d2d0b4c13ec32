package io.schism.etcd.internal.admin;

import io.schism.api.spi.system.Settings;
import io.schism.base.InputException;
import io.schism.base.spi.input.Durations;
import io.schism.etcd.spi.server.EtcdVersion;
import io.schism.etcd.spi.settings.EtcdFeature;
import io.schism.etcd.spi.settings.EtcdSettings;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.SettingsControl;
import io.schism.nemesis.plan.Parameter;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Gives single members other settings. Varies what a member reads as it applies an entry, where members can reach
 * different results from the same log, and its check for corruption at startup.
 *
 * <p>A name is that of a {@code --set} setting, a feature gate or a flag. Thread-safe; a caller that holds the
 * {@linkplain EtcdRoster#settingsLock lock} keeps the settings as they are.
 */
public final class EtcdRetuning implements SettingsControl {
    /** The {@code --set} settings that only affect a member's own flags. */
    private static final List<String> TIMING = Stream.of(
                    EtcdSettings.HEARTBEAT, EtcdSettings.ELECTION_TIMEOUT, EtcdSettings.PRE_VOTE)
            .<String>map(Parameter::name)
            .toList();

    /** An election timeout that raises the minimum TTL of a lease well above the 2 s of the default. */
    private static final Duration LONG_TIMEOUT = Duration.ofSeconds(3);

    private final EtcdRoster roster;
    private final Settings settings;
    private final Map<String, List<String>> variable = new TreeMap<>();

    /** Creates the control for a run in which no member is older than {@code oldest}. */
    public EtcdRetuning(EtcdRoster roster, Settings settings, EtcdVersion oldest) {
        this.roster = roster;
        this.settings = settings;
        // The lessor raises each TTL to 1.5 election timeouts.
        Duration timeout = settings.get(EtcdSettings.ELECTION_TIMEOUT);
        Duration other = timeout.compareTo(LONG_TIMEOUT) < 0 ? LONG_TIMEOUT : timeout.plusSeconds(2);
        variable.put(EtcdSettings.ELECTION_TIMEOUT.name(), List.of(Durations.format(timeout), Durations.format(other)));
        vary("quota-backend-bytes", "0", "4294967296");
        vary("compaction-batch-limit", "1000", "100");
        vary(EtcdFeature.LEASE_CHECKPOINT.toString(), "false", "true");
        vary(EtcdFeature.INITIAL_CORRUPT_CHECK.toString(), "false", "true");
        if (oldest.atLeast(3, 5)) {
            vary(EtcdFeature.TRANSACTIONS_SHARE_BUFFER.toString(), "true", "false");
        }
        if (oldest.atLeast(3, 6)) {
            vary("max-learners", "1", "2");
        }
    }

    /** Declares a flag or a gate with etcd's default and another value, unless the run has set it. */
    private void vary(String name, String... values) {
        if (!(settings.get(EtcdSettings.FLAG)
                        + settings.get(EtcdSettings.FEATURE_GATES)
                        + settings.matching(EtcdSettings.NATIVE).keySet())
                .contains(name)) {
            variable.put(name, List.of(values));
        }
    }

    @Override
    public Map<String, List<String>> variable() {
        return Collections.unmodifiableMap(variable);
    }

    @Override
    public void install(Node node, Map<String, String> changes) {
        changes.forEach((name, value) -> {
            if (!TIMING.contains(name)
                    && !variable.getOrDefault(name, List.of()).contains(value)) {
                throw new FaultException(name + "=" + value + " cannot be rolled out; use " + String.join(", ", TIMING)
                        + ", or a value of " + variable);
            }
        });
        try {
            var _ = apply(settings, changes);
        } catch (InputException e) {
            throw new FaultException(String.valueOf(e.getMessage()), e);
        }
        synchronized (roster.settingsLock) {
            roster.retune(node, changes);
        }
    }

    @Override
    public Map<String, String> installed(Node node) {
        return roster.changes(node);
    }

    /** Returns the settings of a member. Its gates and flags follow the user's, and so replace them. */
    public static Settings apply(Settings settings, Map<String, String> changes) {
        Map<String, String> all = new HashMap<>(settings.all());
        changes.forEach((name, value) -> {
            if (TIMING.contains(name)) {
                all.put(name, value);
            } else if (Character.isUpperCase(name.charAt(0))) {
                all.merge(
                        EtcdSettings.FEATURE_GATES.name(),
                        name + "=" + value,
                        (old, gate) -> old.isBlank() ? gate : old + "," + gate);
            } else {
                all.merge(
                        EtcdSettings.FLAG.name(), "--" + name + "=" + value, (old, flag) -> (old + " " + flag).strip());
            }
        });
        return changes.isEmpty() ? settings : EtcdSettings.of(all);
    }
}
