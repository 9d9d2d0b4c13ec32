package io.schism.etcd.internal.configuration;

import io.schism.api.spi.system.ConfigurationImport.Assignment;
import io.schism.api.spi.system.ConfigurationImport.Imported;
import io.schism.api.spi.system.ConfigurationImport.Reader;
import io.schism.api.spi.system.ConfigurationImport.Server;
import io.schism.api.spi.system.ConfigurationImport.Source;
import io.schism.api.spi.system.ConfigurationImport.Syntax;
import io.schism.api.spi.system.KeyAccount;
import io.schism.api.spi.system.KeyAccount.Fate;
import io.schism.api.spi.system.StructuralSettings;
import io.schism.api.system.SystemOptions;
import io.schism.api.system.timeouts.Timeouts;
import io.schism.base.spi.secret.Secrets;
import io.schism.checkers.UsageException;
import io.schism.etcd.internal.configuration.MemberFlags.Flag;
import io.schism.etcd.internal.release.EtcdRelease;
import io.schism.etcd.internal.release.FlagProbe;
import io.schism.etcd.spi.server.EtcdVersion;
import io.schism.etcd.spi.settings.EtcdFlags;
import io.schism.etcd.spi.settings.EtcdSettings;
import io.schism.nemesis.plan.Parameter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Turns a member's configuration into settings. Every flag is passed on, unless its name or its value shows that it
 * identifies the member, leads to the user's files or hosts, or is a secret. Not thread-safe.
 */
public final class EtcdImport {

    static final String OVERRIDDEN = "--set overrides it";

    private static final Pattern IDENTITY = Pattern.compile(
            "name|(data|wal)-dir|(listen|advertise)-(client|peer|metrics).*|initial-(cluster|advertise).*");
    private static final Pattern LOGGING = Pattern.compile("(enable-)?log(ger|-.*)|debug");

    private static final Map<String, Parameter<?>> OWN_SETTINGS = Map.of(
            "heartbeat-interval", EtcdSettings.HEARTBEAT,
            "election-timeout", EtcdSettings.ELECTION_TIMEOUT,
            "snapshot-count", EtcdSettings.SNAPSHOT_THRESHOLD,
            "snapshot-catchup-entries", EtcdSettings.CATCH_UP_ENTRIES,
            "pre-vote", EtcdSettings.PRE_VOTE,
            "unsafe-no-fsync", EtcdSettings.UNSAFE_NO_FSYNC);

    private final Server server;
    private final Map<String, Flag> flags;
    private final Map<String, String> given;
    private final EtcdVersion version;
    private final boolean lockStep;

    private final Map<String, String> settings = new LinkedHashMap<>();
    private final KeyAccount account = new KeyAccount();

    /** The flags that are passed on, as the user has spelled them, with their keys. */
    private final Map<String, Assignment> passed = new LinkedHashMap<>();

    EtcdImport(
            Server server, Map<String, String> given, EtcdVersion version, Set<String> documented, boolean lockStep) {
        this.server = server;
        this.given = given;
        this.version = version;
        this.lockStep = lockStep;
        flags = FlagsInForce.of(server, version, documented, account);
    }

    /** Imports a configuration for the release that the options select. */
    public static Imported of(Server server, SystemOptions options, boolean lockStep) {
        FlagProbe probe = new FlagProbe(EtcdRelease.of(options), options.containers());
        Set<String> known = FlagsInForce.withUndocumented(probe.documented(), server, probe::rejected);
        return new EtcdImport(server, options.settings(), probe.release().version(), known, lockStep)
                .run(probe::rejected);
    }

    /** Returns whether a key may be a setting that all members share. */
    public static boolean isSetting(Assignment key) {
        return MemberFlags.flag(key, Reader.SERVER)
                .filter(flag -> flag.isMeantForEtcd()
                        && !IDENTITY.matcher(flag.name()).matches()
                        && !EtcdSettings.leadsOutside(flag.name())
                        && !StructuralSettings.namesPlace(key.value()))
                .isPresent();
    }

    /** Implements {@link io.schism.api.spi.system.ConfigurationImport#dataDirectory}. */
    public static Optional<String> dataDirectory(Server server, boolean complete) {
        Map<String, Flag> flags = MemberFlags.of(server);
        // Whatever the name, the directory lies in the working directory.
        String name = Optional.ofNullable(flags.get("name"))
                .map(flag -> flag.source().resolved() ? flag.value() : "NAME")
                .orElse("default");
        return Optional.ofNullable(flags.get("data-dir"))
                .map(Flag::value)
                .or(() -> Optional.of(name + ".etcd").filter(_ -> complete));
    }

    /** @param rejected selects the flags that the tested version rejects */
    Imported run(UnaryOperator<List<String>> rejected) {
        restoreDefaults();
        settings.putAll(SecurityImport.of(server, flags, given, lockStep, account));
        flags.values().stream()
                .filter(flag -> !account.unsettled(List.of(flag.source())).isEmpty())
                .toList()
                .forEach(this::classify);
        requireAccepted(rejected);
        settings.keySet().removeIf(name -> given.containsKey(name) && !name.equals(EtcdSettings.FLAG.name()));
        // A later flag wins.
        Optional.ofNullable(given.get(EtcdSettings.FLAG.name())).ifPresent(this::appendFlags);
        return new Imported(settings, account);
    }

    /** Undoes the defaults of Schism that are not those of the deployment. */
    private void restoreDefaults() {
        Timeouts timeouts = server.deployment().orElseThrow().defaults();
        settings.put(EtcdSettings.HEARTBEAT.name(), timeouts.heartbeat().toMillis() + "ms");
        settings.put(EtcdSettings.ELECTION_TIMEOUT.name(), timeouts.election().toMillis() + "ms");
        settings.put(EtcdSettings.SNAPSHOT_THRESHOLD.name(), "0");
        settings.put(EtcdFlags.PROGRESS_INTERVAL, EtcdSettings.AS_RELEASED);
    }

    private void classify(Flag flag) {
        String name = flag.name().replaceFirst("^experimental-", "");
        Assignment written = flag.source();
        if (name.equals("wal-dir")) {
            account.drop(written, "the run keeps the WAL in the data directory");
        } else if (name.equals("listen-client-http-urls")) {
            account.drop(written, "the run serves HTTP and gRPC on one port");
        } else if (IDENTITY.matcher(name).matches()) {
            account.replace(written, "the run's own names, addresses and directories");
        } else if (LOGGING.matcher(name).matches()) {
            account.replace(written, "a log in the run directory");
        } else if (isOfUnusedFeature(name)) {
            account.ignore(written, "its feature is off");
        } else if (lacksCompactionMode(flag)) {
            account.ignore(written, "in its file, etcd " + version.text() + " reads it only with auto-compaction-mode");
        } else if (name.equals("force-new-cluster")) {
            account.drop(written, "the cluster is new");
        } else if (EtcdSettings.leadsOutside(name)
                || StructuralSettings.namesPlace(flag.value())
                || name.matches("host-whitelist|cors")) {
            account.drop(written, "your own hosts and files");
        } else if (!Secrets.seal(name, flag.value()).equals(flag.value())) {
            account.drop(written, "a secret");
        } else if (!written.resolved()) {
            account.drop(written, "the file leaves the value to a variable; give it with --set");
        } else {
            take(name, flag);
        }
    }

    /** Before 3.6, the mode is periodic by default only on the command line. */
    private boolean lacksCompactionMode(Flag flag) {
        return flag.name().equals("auto-compaction-retention")
                && !flags.containsKey("auto-compaction-mode")
                && !version.atLeast(3, 6)
                && MemberFlags.isInOwnFile(flag.source(), server.reader())
                && flag.value().matches("\\d+");
    }

    /** Files that derive from etcd's sample spell out the options of features that they do not use. */
    private boolean isOfUnusedFeature(String name) {
        String feature = name.equals("force-new-cluster")
                ? name
                : name.matches("proxy(-.*)?") ? "proxy" : name.equals("discovery-fallback") ? "discovery" : "";
        return !feature.isEmpty()
                && Optional.ofNullable(flags.get(feature)).filter(Flag::isOn).isEmpty();
    }

    /** Returns a switch as a setting, or a value that no setting takes if etcd would reject it. */
    private static String onOff(Flag flag) {
        boolean valid = flag.value().matches("[01tTfF]|true|True|TRUE|false|False|FALSE")
                || (flag.source().syntax() == Syntax.KEY && flag.value().matches("(?i)yes|no|on|off"));
        return !valid ? "invalid" : flag.isOn() ? "on" : "off";
    }

    private void take(String name, Flag flag) {
        Parameter<?> own = OWN_SETTINGS.get(name);
        if (own != null) {
            String value = switch (name) {
                case "heartbeat-interval", "election-timeout" -> flag.value() + "ms";
                case "pre-vote", "unsafe-no-fsync" -> onOff(flag);
                default -> flag.value();
            };
            if (own.accepts(value)) {
                set(own.name(), value, flag.name(), flag.value(), flag.source());
                return;
            }
        }
        if (name.equals("feature-gates")) {
            for (String gate : flag.value().split("\\s*,\\s*", -1)) {
                String[] sides = gate.split("=", 2);
                Assignment source =
                        new Assignment(flag.source().name(), gate, flag.source().syntax(), true);
                pass(sides[0], sides.length == 2 ? sides[1] : "true", "--feature-gates=" + gate, source);
            }
            return;
        }
        String value = flag.value();
        if (name.equals("cipher-suites") && value.contains("_ECDHE_RSA_")) {
            value = Stream.of(value.replace("_ECDHE_RSA_", "_ECDHE_ECDSA_").split("\\s*,\\s*", -1))
                    .distinct()
                    .collect(Collectors.joining(","));
            account.note(Fate.REPLACED, "RSA cipher suites", "the same suites for the run's ECDSA keys");
        }
        if (value.matches("(?s).*\\s.*")) {
            account.drop(flag.source(), "the value has spaces");
        } else if (given.containsKey(EtcdSettings.CORRUPT_CHECK.name()) && name.endsWith("-check-time")) {
            account.drop(flag.source(), OVERRIDDEN);
        } else {
            pass(flag.name(), value, "--" + flag.name() + "=" + value, flag.source());
        }
    }

    /** Prefers a native setting, which a replay takes from the stored test without asking. */
    private void pass(String name, String value, String flag, Assignment source) {
        // An omitted flag stays among the settings, since a campaign asks other versions about it.
        boolean omitted = omitted().contains(name);
        boolean plain = EtcdSettings.NATIVE.accepts(value);
        if (omitted) {
            account.drop(source, "--set omit-flags names it");
        }
        if (!plain) {
            appendFlags(flag);
            if (!omitted) {
                account.take(new Source(source, EtcdSettings.FLAG.name(), flag, ""), name, value);
            }
        } else if (omitted) {
            settings.put("etcd." + name, value);
        } else if (!set("etcd." + name, value, name, value, source)) {
            return;
        }
        if (!omitted) {
            passed.put(flag, source);
        }
    }

    private List<String> omitted() {
        return List.of(given.getOrDefault(EtcdSettings.OMIT_FLAGS.name(), "").split(",", -1));
    }

    /** Returns false if the user's own setting applies instead. */
    private boolean set(String setting, String value, String name, String shown, Assignment source) {
        if (given.containsKey(setting)) {
            account.drop(source, OVERRIDDEN);
            return false;
        }
        account.take(new Source(source, setting, "", settings.getOrDefault(setting, "")), name, shown);
        settings.put(setting, value);
        return true;
    }

    private void appendFlags(String more) {
        settings.merge(EtcdSettings.FLAG.name(), more, (earlier, later) -> earlier + " " + later);
    }

    /** A flag that has only changed its spelling is translated, and one that {@code omit-flags} names is left out. */
    private void requireAccepted(UnaryOperator<List<String>> rejected) {
        List<String> refused = rejected.apply(List.copyOf(passed.keySet()));
        Map<String, String> written = new LinkedHashMap<>();
        refused.forEach(flag -> written.put(EtcdFlags.translate(version, flag), flag));
        List<String> remaining = new ArrayList<>(written.keySet());
        remaining.retainAll(refused);
        remaining.addAll(rejected.apply(written.keySet().stream()
                .filter(flag -> !refused.contains(flag))
                .toList()));
        passed.forEach((flag, key) -> {
            if (remaining.stream().map(written::get).anyMatch(flag::equals)) {
                refuseKeyOfInstaller(key);
            }
        });
        if (!remaining.isEmpty()) {
            throw new UsageException(
                    "has " + join(remaining.stream().map(written::get).toList()) + ", which etcd " + version.text()
                            + " rejects; correct the file, name the flags in --set omit-flags, or test another version with --binary or --image");
        }
        written.forEach((translated, flag) ->
                account.note(Fate.REPLACED, flag, "etcd " + version.text() + " rejects it, and needs " + translated));
    }

    /** An installer may translate the values of its keys, so a flag that etcd rejects shows no mistake in its file. */
    private void refuseKeyOfInstaller(Assignment key) {
        if (server.reader() != Reader.SERVER && key.syntax() == Syntax.KEY) {
            throw new UsageException("has " + key.name() + ": " + key.value() + ", which etcd " + version.text()
                    + " does not take in this form, and Schism cannot tell what the installer makes of it;"
                    + " pass the rendered pod or unit, or the running server's command line");
        }
    }

    private static String join(Collection<String> flags) {
        return String.join(" and ", flags);
    }
}
