package io.schism.kraft.internal.node;

import io.schism.base.spi.input.Spelling;
import io.schism.checkers.UsageException;
import io.schism.kraft.internal.release.KafkaRelease;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The properties that a release of Kafka reads. It passes any other to its plug-ins, and otherwise ignores it.
 * Thread-safe.
 *
 * @param hasClass whether the release's jars have a class
 */
public record KnownProperties(String version, PropertyDefinitions defined, Predicate<String> hasClass) {
    public static final String AUTHORIZER = "authorizer.class.name";
    public static final String SUPER_USERS = "super.users";
    public static final String ALLOW_EVERYONE = "allow.everyone.if.no.acl.found";

    /** What precedes a property that applies only to the listener of Schism's controllers. */
    public static final String OWN_LISTENER = "listener.name.controller.";

    /** The principal of every connection without TLS or SASL. */
    private static final String ANONYMOUS = "User:ANONYMOUS";

    /** The properties of the plug-ins that come with Kafka, which its definitions lack. */
    private static final Set<String> OF_OWN_PLUGINS =
            Set.of(SUPER_USERS, ALLOW_EVERYONE, "metrics.jmx.include", "metrics.jmx.exclude");

    /** A listener's name, and for SASL perhaps a mechanism. */
    private static final Pattern LISTENER_PREFIX =
            Pattern.compile("^listener\\.name\\.[^.A-Z]+\\.(?:[a-z0-9-]+\\.(?=sasl\\.|connections\\.max\\.reauth))?");

    private static final Pattern NAMES_CLASSES =
            Pattern.compile(".*\\.(?:class|class\\.name|classes|reporters|assignors)|security\\.providers");

    public static KnownProperties of(KafkaRelease release) {
        return new KnownProperties(
                release.version(), release.bind(PropertyDefinitions.class, "ServerProperties"), release::hasClass);
    }

    /** Returns whether Kafka itself reads a property, for all listeners or for one. */
    public boolean reads(String name) {
        return defined.names().contains(withoutListener(name)) || OF_OWN_PLUGINS.contains(name);
    }

    public boolean isPassword(String name) {
        return defined.isPassword(withoutListener(name));
    }

    /** Returns why Kafka does not start with a value. The reason never quotes a password. */
    public Optional<String> invalidReason(String name, String value) {
        return defined.invalidReason(withoutListener(name), value);
    }

    /** Returns the classes that a property makes Kafka load. */
    public static List<String> classesIn(String name, String value) {
        return Stream.of(value.split(",", -1))
                .map(String::strip)
                .filter(item -> !item.isEmpty() && NAMES_CLASSES.matcher(name).matches())
                .filter(item -> item.contains(".") || !name.endsWith("assignors")) // these also have short names
                .toList();
    }

    /**
     * Returns whether controllers with these properties serve connections without TLS or SASL. Until an authorizer has
     * loaded its rules from the log, it serves only super users, so no rule can let the first election pass.
     */
    public static boolean admitsAnonymous(Map<String, String> properties) {
        return properties.getOrDefault(AUTHORIZER, "").isBlank()
                || Stream.of(properties.getOrDefault(SUPER_USERS, "").split(";", -1))
                        .anyMatch(user -> user.strip().equals(ANONYMOUS));
    }

    /**
     * Checks the values of {@code --set}.
     *
     * @param complete false if the controllers have further properties and classes, as those of a Compose file do
     * @param notes receives a line for each property that only a plug-in could read
     * @throws UsageException if a name is misspelled, or the controllers could not start or elect a leader
     */
    public void check(Map<String, String> settings, boolean complete, Consumer<String> notes) {
        settings.forEach((name, value) -> {
            if (!reads(name)) {
                rejectMisspelling(name);
                notes.accept("Kafka " + version + " ignores the setting " + name + ", unless a plug-in reads it");
            }
            if (!value.equals(KraftSettings.AS_RELEASED)) {
                invalidReason(name, value).ifPresent(reason -> {
                    throw new UsageException("Kafka " + version + " rejects the setting " + name + ": " + reason);
                });
            }
            if (complete && reads(name)) {
                requireEffect(name, value);
            }
        });
        if (complete && !admitsAnonymous(settings)) {
            throw new UsageException("with " + AUTHORIZER + ", the controllers would refuse each other's votes; add"
                    + " --set " + SUPER_USERS + "=" + ANONYMOUS);
        }
    }

    private void requireEffect(String name, String value) {
        if (!withoutListener(name).equals(name) && !name.startsWith(OWN_LISTENER)) {
            throw new UsageException("the setting " + name + " is for a listener that the controllers lack; write "
                    + OWN_LISTENER + withoutListener(name));
        }
        classesIn(name, value).stream().filter(hasClass.negate()).findFirst().ifPresent(missing -> {
            throw new UsageException("Kafka " + version + " lacks the class " + missing + " of the setting " + name
                    + "; give --binary a directory with its jar and Kafka's");
        });
    }

    /** The property of a plug-in has a dot, and is not within a slip of one of Kafka's. */
    private void rejectMisspelling(String name) {
        String normal = name.toLowerCase(Locale.ROOT);
        String plain = withoutListener(normal);
        String prefix = normal.substring(0, normal.length() - plain.length());
        Optional<String> intended = Spelling.intended(
                plain.replaceAll("[-_]", "."),
                Stream.concat(defined.names().stream(), OF_OWN_PLUGINS.stream()).toList());
        if (intended.isPresent() || !name.contains(".")) {
            throw new UsageException("the setting " + name + " is not a server property of Kafka " + version
                    + intended.map(right -> "; did you mean " + prefix + right + "?")
                            .orElse("; write its name as in server.properties"));
        }
    }

    /** Returns the property that one of a single listener overrides; otherwise the argument. */
    public static String withoutListener(String name) {
        return LISTENER_PREFIX.matcher(name).replaceFirst("");
    }
}
