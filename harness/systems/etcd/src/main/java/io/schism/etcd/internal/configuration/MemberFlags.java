package io.schism.etcd.internal.configuration;

import io.schism.api.spi.system.ConfigurationImport.Assignment;
import io.schism.api.spi.system.ConfigurationImport.Reader;
import io.schism.api.spi.system.ConfigurationImport.Server;
import io.schism.api.spi.system.ConfigurationImport.Syntax;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Spells the flags, variables and keys of a member's configuration as flags. */
final class MemberFlags {

    /**
     * A flag.
     *
     * @param name its name without dashes
     * @param source the key that sets it
     */
    record Flag(String name, String value, Assignment source) {

        boolean isOn() {
            return !value.matches("(?i)|false|f|0|no|off");
        }

        boolean isMeantForEtcd() {
            return MemberFlags.isMeantForEtcd(source);
        }
    }

    static final String CATCH_UP = "experimental-snapshot-catchup-entries";

    /** The keys of etcd's file whose flag has another name. */
    private static final Map<String, String> SPELLINGS = Map.of(
            "reuse-address", "socket-reuse-address",
            "reuse-port", "socket-reuse-port",
            "experimental-snapshot-catch-up-entries", CATCH_UP,
            "client-transport-security.allowed-hostname", "client-cert-allowed-hostname",
            "peer-transport-security.allowed-hostname", "peer-cert-allowed-hostname",
            "peer-transport-security.allowed-cn", "peer-cert-allowed-cn");

    /** The names of flags that are no keys of etcd's file, which has them elsewhere or not at all. */
    private static final Pattern NOT_IN_FILE = Pattern.compile("(peer|client)-(?!transport-security\\.).*"
            + "|(cert|key|trusted-ca)-file|auto-tls|socket-reuse-.*|raft-(read|write)-timeout|config-file|"
            + CATCH_UP + "|.*-transport-security\\.crl-file");

    /** The flags that take a duration with a unit. */
    private static final Pattern DURATION =
            Pattern.compile("(?!heartbeat-interval|election-timeout).*-(time|timeout|interval|duration)");

    private static final Pattern NUMBER = Pattern.compile("\\d+(\\.\\d+)?([eE]\\+?\\d{1,2})?");

    private MemberFlags() {}

    /** Returns the flags by name. A flag replaces a variable or a key, and an empty value is none. */
    static Map<String, Flag> of(Server server) {
        Map<String, Flag> flags = new LinkedHashMap<>();
        for (Syntax syntax : List.of(Syntax.KEY, Syntax.VARIABLE, Syntax.FLAG)) {
            server.keys().stream()
                    .filter(key -> key.syntax() == syntax)
                    .flatMap(key -> flag(key, server.reader()).stream())
                    .forEach(flag -> flags.merge(flag.name, flag, MemberFlags::merge));
        }
        flags.values().removeIf(flag -> flag.value.isEmpty());
        return flags;
    }

    /** Returns whether a key's spelling shows that it is meant for etcd, unlike the keys of a pod or a chart. */
    static boolean isMeantForEtcd(Assignment key) {
        return key.syntax() != Syntax.KEY || key.name().matches("(?i:etcd_.*)|[a-z0-9]+[-][a-z0-9.-]+");
    }

    /** Returns the flag that a key would stand for. */
    static Optional<Flag> flag(Assignment key, Reader reader) {
        return name(key, reader).map(name -> {
            boolean nanos = isDurationInFile(name, key, reader)
                    && NUMBER.matcher(key.value()).matches();
            return new Flag(name, nanos ? new BigDecimal(key.value()).toBigInteger() + "ns" : key.value(), key);
        });
    }

    /** Returns whether etcd stops at a key of its file, because the value is no number of nanoseconds. */
    static boolean hasUnit(Flag flag, Reader reader) {
        return isDurationInFile(flag.name, flag.source, reader)
                && flag.source.value().matches("[\\d.]+[a-zµ]+.*")
                && !NUMBER.matcher(flag.source.value()).matches();
    }

    private static boolean isDurationInFile(String name, Assignment key, Reader reader) {
        return isInOwnFile(key, reader) && DURATION.matcher(name).matches();
    }

    /** Returns whether a key stands in the file that etcd reads with {@code --config-file}. */
    static boolean isInOwnFile(Assignment key, Reader reader) {
        return reader == Reader.SERVER
                && key.syntax() == Syntax.KEY
                && !key.name().startsWith("ETCD_");
    }

    private static Optional<String> name(Assignment key, Reader reader) {
        String name = key.name();
        if (name.matches(reader == Reader.SERVER ? "ETCD_[A-Z0-9_]+" : "(ETCD|etcd)_\\w+")) {
            return Optional.of(
                    name.substring("etcd_".length()).toLowerCase(Locale.ROOT).replace('_', '-'));
        }
        if (key.syntax() == Syntax.FLAG) {
            return Optional.of(name);
        }
        if (key.syntax() != Syntax.KEY || reader == Reader.PRODUCT) {
            return Optional.empty();
        }
        // The decoder of etcd's file ignores the case of keys.
        String words = (reader == Reader.INSTALLER ? name.replaceAll("([a-z])([A-Z])", "$1-$2") : name)
                .toLowerCase(Locale.ROOT)
                .replaceFirst("^socket-options\\.", "");
        if (reader == Reader.SERVER && NOT_IN_FILE.matcher(words).matches()) {
            return Optional.empty();
        }
        return Optional.of(SPELLINGS
                        .getOrDefault(words, words)
                        .replaceFirst("^client-transport-security\\.", "")
                        .replaceFirst("^peer-transport-security\\.", "peer-"))
                .filter(flag -> flag.matches("[a-z0-9-]+"));
    }

    /** The items of a list, and repeated feature gates, add up. */
    private static Flag merge(Flag earlier, Flag later) {
        boolean list = (later.source.syntax() == Syntax.FLAG && later.name.equals("feature-gates"))
                || (later.source.syntax() == Syntax.KEY && later.name.matches("cipher-suites|.*-urls"));
        return list && earlier.source.syntax() == later.source.syntax() && !earlier.value.isEmpty()
                ? new Flag(later.name, earlier.value + "," + later.value, later.source)
                : later;
    }
}
