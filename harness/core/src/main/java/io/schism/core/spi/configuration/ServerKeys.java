package io.schism.core.spi.configuration;

import io.schism.api.spi.system.ConfigurationImport.Syntax;
import io.schism.checkers.UsageException;
import io.schism.core.spi.configuration.Section.Entry;
import io.schism.core.spi.configuration.Section.Kind;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** How a server spells its own keys, as opposed to the charts and installers that generate its configuration. */
@SuppressWarnings("ImmutableEnumChecker") // patterns are immutable
enum ServerKeys {
    ETCD(
            "ETCD_(?:NAME|DATA_DIR|(?:LISTEN|INITIAL|ADVERTISE|AUTO_COMPACTION|QUOTA)_\\w+|ELECTION_TIMEOUT|HEARTBEAT_INTERVAL)"
                    + "|(?:listen|advertise)-\\w+-urls|initial-(?:cluster|advertise).*|election-timeout|heartbeat-interval"
                    + "|snapshot-count|quota-backend-bytes|auto-compaction-\\w+",
            "data-dir|cni|disable|node-(?:name|ip|taint|label)|kube[\\w-]+-arg|(?:cluster|service)-cidr") {
        @Override
        Optional<String> correction(Entry timeout, Section member, boolean embedded) {
            String key = timeout.key();
            String lower = key.toLowerCase(Locale.ROOT);
            if (!lower.matches(".*(?:election|heartbeat).*")) {
                return Optional.empty();
            }
            String flag = lower.contains("election") ? "election-timeout" : "heartbeat-interval";
            String variable = "ETCD_" + flag.toUpperCase(Locale.ROOT).replace('-', '_');
            boolean ofInstaller = member.kind != Kind.SERVER && lower.contains("etcd");
            boolean ownFile = keys(member, Syntax.KEY)
                    .anyMatch(each -> each.contains("-")
                            && !ConfigurationParser.TIMEOUT.matcher(each).find()
                            && (identifies(each) || (!embedded && each.equals("data-dir"))));
            boolean direct = key.equals(timeout.flag() || ownFile ? flag : variable);
            if (direct && timeout.value().matches("[\\d.]+m?s")) {
                throw new UsageException("has " + timeout.value() + " for " + key
                        + ", with which etcd does not start; write a number of milliseconds without a unit");
            }
            return switch (timeout.syntax()) {
                case FLAG -> Optional.of("--" + flag).filter(any -> !key.equals(flag) && !ofInstaller);
                case UNEXPORTED -> Optional.of("export " + variable);
                case VARIABLE ->
                    Optional.of(variable)
                            .filter(any -> !key.equals(variable))
                            .filter(any -> member.kind != Kind.KEYS
                                    || key.equals(key.toUpperCase(Locale.ROOT))
                                    || keys(member, Syntax.VARIABLE).anyMatch(each -> each.startsWith("ETCD_")));
                case KEY -> {
                    if (embedded && !ownFile && !ofInstaller) {
                        yield Optional.of(flag + " among the arguments for etcd");
                    }
                    boolean topLevel = member.kind == Kind.KEYS && member.replicas == 0 && !ofInstaller;
                    // The decoder of etcd's file ignores the case of keys.
                    yield Optional.of(flag).filter(any -> (ownFile || topLevel) && !lower.equals(flag));
                }
            };
        }
    },
    RATIS("raft\\.(?:\\w+\\.)?server\\..*|rpc\\.timeout\\..*", "(?:.*_)?ozone\\.metadata\\.dirs") {
        @Override
        Optional<String> correction(Entry timeout, Section member, boolean embedded) {
            // Ozone's images take variables such as OZONE-SITE.XML_ozone.om.address.
            String key = timeout.key().replaceFirst("^[A-Z0-9.-]+\\.[A-Z]+_", "");
            Matcher own = Pattern.compile("(?i)(?!.*raft\\.server\\.).+(rpc\\.timeout\\.m..)")
                    .matcher(key);
            if (own.matches() && !embedded) {
                return Optional.of("raft.server." + own.group(1).toLowerCase(Locale.ROOT));
            }
            if (embedded && (own.matches() || key.matches("raft\\..*"))) {
                return Optional.of("the key of the product that embeds it");
            }
            String property = key.replaceFirst("(?i)^-D|.*\\.(?=raft\\.server\\.)", "");
            return Optional.of(property.toLowerCase(Locale.ROOT)).filter(lower -> !lower.equals(property));
        }
    };

    private final Pattern identifying;
    private final Pattern fitting;

    ServerKeys(String identifying, String fitting) {
        this.identifying = Pattern.compile(identifying);
        this.fitting = Pattern.compile(fitting);
    }

    /** Returns whether a key occurs in the server's own configuration, and not in that of a client or an installer. */
    boolean identifies(String key) {
        return identifying.matcher(key).matches();
    }

    /** Returns whether a chart spells one of those keys in its way, such as {@code autoCompactionMode}. */
    boolean identifiesInCamelCase(String key) {
        return key.matches("[a-z]+(?:[A-Z][a-z]+)+")
                && identifies(key.replaceAll("([A-Z])", "-$1").toLowerCase(Locale.ROOT));
    }

    /** Returns whether a key shows a server's configuration once its deployment is known. No client has it. */
    boolean fits(String key) {
        return fitting.matcher(key).matches();
    }

    /**
     * Returns what to write instead of a key for a timeout, if the server would not read that key where it stands.
     *
     * @param embedded whether the file is that of a product that starts the server
     * @throws UsageException if the server would reject the value
     */
    abstract Optional<String> correction(Entry timeout, Section member, boolean embedded);

    static Stream<String> keys(Section section, Syntax syntax) {
        return section.entries.stream()
                .filter(entry -> entry.syntax() == syntax)
                .map(Entry::key);
    }
}
