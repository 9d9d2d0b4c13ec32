package io.schism.etcd.internal.configuration;

import io.schism.api.spi.system.ConfigurationImport.Assignment;
import io.schism.api.spi.system.ConfigurationImport.Reader;
import io.schism.api.spi.system.ConfigurationImport.Server;
import io.schism.api.spi.system.ConfigurationImport.Syntax;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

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

        /** Returns whether its spelling shows that it is meant for etcd, unlike the keys of a pod or a chart. */
        boolean isMeantForEtcd() {
            return source.syntax() != Syntax.KEY
                    || SPELLINGS.containsKey(source.name())
                    || source.name().matches("(?i:etcd_.*)|[a-z0-9]+[-][a-z0-9.-]+");
        }
    }

    /** The keys of etcd's file and of Bitnami's chart whose flag has another name. */
    private static final Map<String, String> SPELLINGS = Map.of(
            "reuse-address", "socket-reuse-address",
            "reuse-port", "socket-reuse-port",
            "auth.client.secureTransport", "cert-file",
            "auth.client.enableAuthentication", "client-cert-auth",
            "auth.peer.secureTransport", "peer-cert-file",
            "auth.rbac.create", "root-password");

    private MemberFlags() {}

    /** Returns the flags by name. A flag replaces a variable or a key, and an empty value is none. */
    static Map<String, Flag> of(Server server) {
        Map<String, Flag> flags = new LinkedHashMap<>();
        for (Syntax syntax : List.of(Syntax.KEY, Syntax.VARIABLE, Syntax.FLAG)) {
            server.keys().stream()
                    .filter(key -> key.syntax() == syntax)
                    .forEach(key -> name(key, server.reader())
                            .ifPresent(name -> flags.merge(name, flag(name, key), MemberFlags::merge)));
        }
        flags.values().removeIf(flag -> flag.value.isEmpty());
        return flags;
    }

    /** Returns the name of the flag that a key would stand for. */
    static Optional<String> name(Assignment key, Reader reader) {
        String name = key.name();
        if (name.matches("ETCD_\\w+") || (reader != Reader.SERVER && name.matches("etcd_\\w+"))) {
            return Optional.of(
                    name.substring("etcd_".length()).toLowerCase(Locale.ROOT).replace('_', '-'));
        }
        if (key.syntax() == Syntax.FLAG) {
            return Optional.of(name);
        }
        if (key.syntax() != Syntax.KEY || reader == Reader.PRODUCT) {
            return Optional.empty();
        }
        if (SPELLINGS.containsKey(name)) {
            return Optional.of(SPELLINGS.get(name));
        }
        String words = reader == Reader.INSTALLER ? name.replaceAll("([a-z])([A-Z])", "$1-$2") : name;
        return Optional.of(words.toLowerCase(Locale.ROOT)
                        .replaceFirst("^client-transport-security\\.", "")
                        .replaceFirst("^peer-transport-security\\.(?=allowed)", "peer-cert-")
                        .replaceFirst("^peer-transport-security\\.", "peer-")
                        .replaceFirst("^allowed-hostname$", "client-cert-allowed-hostname"))
                .filter(flag -> flag.matches("[a-z0-9-]+"));
    }

    /** etcd's own file has durations in nanoseconds, apart from the two that are milliseconds everywhere. */
    private static Flag flag(String name, Assignment key) {
        boolean nanos = key.syntax() == Syntax.KEY
                && key.value().matches("\\d{7,}")
                && name.matches(".*-(time|timeout|interval|duration)");
        return new Flag(name, key.value() + (nanos ? "ns" : ""), key);
    }

    /** The items of a list, and repeated feature gates, add up. */
    private static Flag merge(Flag earlier, Flag later) {
        boolean list = later.name.equals("feature-gates")
                || (later.source.syntax() == Syntax.KEY && later.name.matches("cipher-suites|.*-urls"));
        return list && earlier.source.syntax() == later.source.syntax() && !earlier.value.isEmpty()
                ? new Flag(later.name, earlier.value + "," + later.value, later.source)
                : later;
    }
}
