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

    private static final Pattern IDENTITY =
            Pattern.compile("name|(data|wal)-dir|(listen|advertise)-(client|peer).*|initial-(cluster|advertise).*");

    private static final Pattern CERTIFICATES =
            Pattern.compile(".*(cert|key|ca|crl)-file|.*client-cert-auth|.*auto-tls");

    private static final Pattern LIMITS =
            Pattern.compile("(.*\\.)?resources\\.limits\\..*|mem_limit|cpus|MemoryMax|MemoryLimit|CPUQuota");
    private static final Pattern LOGGING = Pattern.compile("(enable-)?log(ger|-.*)|debug");

    private static final Map<String, Parameter<?>> OWN_SETTINGS = Map.of(
            "heartbeat-interval", EtcdSettings.HEARTBEAT,
            "election-timeout", EtcdSettings.ELECTION_TIMEOUT,
            "snapshot-count", EtcdSettings.SNAPSHOT_THRESHOLD,
            "snapshot-catchup-entries", EtcdSettings.CATCH_UP_ENTRIES,
            "pre-vote", EtcdSettings.PRE_VOTE,
            "unsafe-no-fsync", EtcdSettings.UNSAFE_NO_FSYNC);

    private static final String OVERRIDDEN = "--set overrides it";
    private static final String PLAIN = "lock-step runs without TLS and users";
    private static final String EQUIVALENT = "equivalent certificates and keys of the run";

    private final Server server;
    private final Map<String, Flag> flags;
    private final Map<String, String> given;
    private final EtcdVersion version;
    private final Set<String> documented;
    private final boolean lockStep;

    private final Map<String, String> settings = new LinkedHashMap<>();
    private final KeyAccount account = new KeyAccount();

    /** The flags that are passed on, as the user has spelled them. */
    private final List<String> passed = new ArrayList<>();

    EtcdImport(
            Server server, Map<String, String> given, EtcdVersion version, Set<String> documented, boolean lockStep) {
        this.server = server;
        this.given = given;
        this.version = version;
        this.documented = documented;
        this.lockStep = lockStep;
        flags = MemberFlags.of(server);
    }

    /** Imports a configuration for the release that the options select. */
    public static Imported of(Server server, SystemOptions options, boolean lockStep) {
        FlagProbe probe = new FlagProbe(EtcdRelease.of(options), options.containers());
        return new EtcdImport(server, options.settings(), probe.release().version(), probe.documented(), lockStep)
                .run(probe::rejected);
    }

    /** Returns whether a key may be a setting that all members share. */
    public static boolean isSetting(Assignment key) {
        return MemberFlags.name(key, Reader.SERVER)
                .filter(name -> new Flag(name, key.value(), key).isMeantForEtcd()
                        && !IDENTITY.matcher(name).matches()
                        && !EtcdSettings.leadsOutside(name)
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
        flags.values().forEach(this::classify);
        server.keys().stream()
                .filter(key -> key.name().matches("GO(MAXPROCS|GC|MEMLIMIT|DEBUG)"))
                .forEach(key -> account.drop(key, "only etcd's own variables are passed on"));
        server.keys().stream()
                .filter(key -> LIMITS.matcher(key.name()).matches())
                .forEach(key -> account.drop(key, "the run limits no resources"));
        if (!lockStep) {
            secureConnections();
        }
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
        if (!version.atLeast(3, 6)) {
            settings.put(EtcdSettings.SNAPSHOT_THRESHOLD.name(), "100000");
        } else if (!flags.containsKey("experimental-watch-progress-notify-interval")) {
            settings.put(EtcdFlags.PROGRESS_INTERVAL, "10m");
        }
    }

    private void classify(Flag flag) {
        String name = flag.name().replaceFirst("^experimental-", "");
        Assignment written = flag.source();
        boolean secret = !Secrets.seal(name, flag.value()).equals(flag.value());
        if (enablesUsers(flag)) {
            replaceCredential(flag);
        } else if (!isKnown(flag) && (flag.source().syntax() != Syntax.FLAG || server.reader() == Reader.PRODUCT)) {
            if (flag.isMeantForEtcd()) {
                account.ignore(written, "no setting of etcd " + version.text());
            }
        } else if (IDENTITY.matcher(name).matches()) {
            if (flag.isMeantForEtcd()) {
                account.replace(written, "the run's own names, addresses and directories");
            }
        } else if (CERTIFICATES.matcher(name).matches() || name.matches(".*-allowed-(cn|hostname)")) {
            replaceCredential(flag);
        } else if (LOGGING.matcher(name).matches()) {
            account.replace(written, "a log in the run directory");
        } else if (name.equals("force-new-cluster")) {
            if (flag.isOn()) {
                account.drop(written, "the cluster is new");
            }
        } else if (EtcdSettings.leadsOutside(name)
                || StructuralSettings.namesPlace(flag.value())
                || name.matches("host-whitelist|cors")) {
            account.drop(written, "your own hosts and files");
        } else if (secret) {
            account.drop(written, "a secret");
        } else if (!flag.source().resolved()) {
            account.drop(written, "the file leaves the value to a variable; give it with --set");
        } else {
            take(name, flag);
        }
    }

    /** etcd ignores the variables and keys that it does not know, but not the flags. */
    private boolean isKnown(Flag flag) {
        String translated =
                EtcdFlags.translate(version, "--" + flag.name()).substring(2).split("=", 2)[0];
        return documented.contains(flag.name())
                || OWN_SETTINGS.containsKey(flag.name())
                || (flag.name().startsWith("experimental-") && documented.contains(translated));
    }

    /** The entry points of some images enable authentication if they get a password for root. */
    private static boolean enablesUsers(Flag flag) {
        return flag.name().equals("root-password")
                || (flag.name().equals("auth-token") && flag.value().startsWith("jwt"));
    }

    private void replaceCredential(Flag flag) {
        if (!flag.isOn()) {
            return;
        }
        String name = flag.name();
        String setting = enablesUsers(flag) ? EtcdSettings.AUTH.name() : EtcdSettings.TLS.name();
        if (lockStep || given.containsKey(setting)) {
            account.drop(flag.source(), lockStep ? PLAIN : OVERRIDDEN);
            return;
        }
        if (name.endsWith("crl-file")) {
            account.drop(flag.source(), "the run revokes no certificate");
            return;
        }
        account.replace(flag.source(), EQUIVALENT);
        if (enablesUsers(flag)) {
            settings.put(setting, "on");
            if (name.equals("auth-token")) {
                settings.put(EtcdSettings.TOKENS.name(), "jwt");
            }
        } else if (name.contains("-allowed-")) {
            settings.put("etcd." + name, name.endsWith("-cn") ? "member" : "localhost");
        }
    }

    private void take(String name, Flag flag) {
        Parameter<?> own = OWN_SETTINGS.get(name);
        if (own != null) {
            String value = switch (name) {
                case "heartbeat-interval", "election-timeout" -> flag.value() + "ms";
                case "pre-vote", "unsafe-no-fsync" -> flag.isOn() ? "on" : "off";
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
            passed.add(flag);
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

    /** The products that embed etcd all give it mutual TLS. */
    private void secureConnections() {
        if (given.containsKey(EtcdSettings.TLS.name())) {
            return;
        }
        boolean product = server.reader() == Reader.PRODUCT;
        if (product) {
            account.note(
                    Fate.REPLACED,
                    "the mutual TLS of " + server.deployment().orElseThrow().id(),
                    EQUIVALENT);
        }
        boolean clients = product || isEncrypted("listen-client-urls", "cert-file", "auto-tls");
        boolean peers = product || isEncrypted("listen-peer-urls", "peer-cert-file", "peer-auto-tls");
        // With a trusted CA, etcd demands a certificate even without client-cert-auth.
        boolean mutual = product || isOn("client-cert-auth") || isOn("trusted-ca-file");
        boolean auto = isOn("peer-auto-tls") && !isOn("peer-cert-file");
        if (clients) {
            settings.put(EtcdSettings.TLS.name(), mutual ? "mutual" : "server");
        }
        if (peers != clients || (peers && auto)) {
            settings.put(EtcdSettings.PEER_TLS.name(), !peers ? "none" : auto ? "auto" : "mutual");
        }
    }

    /** The scheme decides, as it does for etcd. Without one, the certificate does. */
    private boolean isEncrypted(String urls, String certificate, String automatic) {
        String listed = flags.containsKey(urls) ? flags.get(urls).value() : "";
        return listed.contains("https://") || (!listed.contains("http://") && (isOn(certificate) || isOn(automatic)));
    }

    private boolean isOn(String name) {
        return Optional.ofNullable(flags.get(name)).filter(Flag::isOn).isPresent();
    }

    /** A flag that has only changed its spelling is translated, and one that {@code omit-flags} names is left out. */
    private void requireAccepted(UnaryOperator<List<String>> rejected) {
        List<String> refused = rejected.apply(passed);
        Map<String, String> written = new LinkedHashMap<>();
        refused.forEach(flag -> written.put(EtcdFlags.translate(version, flag), flag));
        List<String> remaining = new ArrayList<>(written.keySet());
        remaining.retainAll(refused);
        remaining.addAll(rejected.apply(written.keySet().stream()
                .filter(flag -> !refused.contains(flag))
                .toList()));
        if (!remaining.isEmpty()) {
            throw new UsageException(
                    "has " + join(remaining.stream().map(written::get).toList()) + ", which etcd " + version.text()
                            + " rejects; correct the file, name the flags in --set omit-flags, or test another version with --binary or --image");
        }
        written.forEach((translated, flag) ->
                account.note(Fate.REPLACED, flag, "etcd " + version.text() + " rejects it, and needs " + translated));
    }

    private static String join(Collection<String> flags) {
        return String.join(" and ", flags);
    }
}
