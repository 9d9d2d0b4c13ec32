package io.schism.kraft.internal.configuration;

import static io.schism.kraft.internal.node.KnownProperties.ALLOW_EVERYONE;
import static io.schism.kraft.internal.node.KnownProperties.AUTHORIZER;
import static io.schism.kraft.internal.node.KnownProperties.OWN_LISTENER;
import static io.schism.kraft.internal.node.KnownProperties.SUPER_USERS;

import io.schism.api.spi.system.ConfigurationImport.Assignment;
import io.schism.api.spi.system.ConfigurationImport.Imported;
import io.schism.api.spi.system.ConfigurationImport.Source;
import io.schism.api.spi.system.KeyAccount;
import io.schism.api.spi.system.KeyAccount.Fate;
import io.schism.base.spi.secret.Secrets;
import io.schism.checkers.UsageException;
import io.schism.kraft.internal.node.KnownProperties;
import io.schism.kraft.internal.node.KraftSettings;
import io.schism.kraft.internal.node.QuorumTimeouts;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Decides what becomes of each property of a controller. What cannot run here is dropped together with all that depends
 * on it, so that the rest still forms a quorum. Immutable.
 */
public final class KraftImport {
    private static final String OWN_PLACES = "the run's own names, addresses and directories";
    private static final String USERS_PLACES = "names your files or hosts";
    private static final String METRICS = "the run exports no metrics";
    private static final String SECURITY = "the run has no TLS or SASL";

    /** What names a server, its listeners or its directories, beside the properties that Schism sets. */
    private static final Pattern PLACES = Pattern.compile(
            "broker\\.rack|(?:inter\\.broker|control\\.plane)\\.listener\\.name|early\\.start\\.listeners|.*\\.log\\.dirs");

    /** The properties that the run cannot have, whatever their values, and why. */
    private static final List<Map.Entry<Pattern, String>> LEFT_OUT = List.of(
            Map.entry(
                    Pattern.compile("(?:ssl|sasl|security|delegation\\.token|principal\\.builder)\\..*"
                            + "|connections\\.max\\.reauth\\.ms"),
                    SECURITY),
            Map.entry(Pattern.compile("config\\.providers(?:\\..*)?"), "Schism runs no config provider"),
            Map.entry(Pattern.compile("zookeeper\\..*"), "the run has no ZooKeeper"),
            Map.entry(Pattern.compile("controller\\.quorum\\.auto\\.join\\..*"), "the run's voters are static"),
            Map.entry(
                    Pattern.compile("inter\\.broker\\.protocol\\.version"),
                    "the run has the metadata.version of its release"),
            Map.entry(Pattern.compile("kafka\\.csv\\.metrics\\..*|kafka\\.metrics\\.reporters"), METRICS));

    /** The last word of a name, after a dot, a dash, an underscore or a change of case. */
    private static final Pattern NAMES_PLACE = Pattern.compile(".*(?:[._-]|(?<=[a-z])(?=[A-Z]))"
            + "(?i:dirs?|directory|path|file|location|urls?|uri|hosts?|hostname|address|servers?|endpoints?|port)");

    /** What is no place whatever its name, as in {@code num.recovery.threads.per.data.dir=1}, unless it is a port. */
    private static final Pattern AMOUNT = Pattern.compile("-?\\d+|(?i:true|false)");

    private static final Pattern HOLDS_HOST = Pattern.compile("\\w\\.[a-zA-Z]|\\d\\.\\d+\\.\\d+\\.\\d|::|localhost");
    private static final Pattern HOLDS_PLACE = Pattern.compile("[/\\\\]|[\\w\\]]:\\d");
    private static final String PER_ADDRESS = "max.connections.per.ip";
    private static final Set<String> OF_AUTHORIZER = Set.of(AUTHORIZER, SUPER_USERS, ALLOW_EVERYONE);

    private final ControllerFile file;
    private final KnownProperties known;
    private final Map<String, String> given;
    private final boolean pluginsRun;

    /** Takes the release under test, and the values of {@code --set}. */
    public KraftImport(ControllerFile file, KnownProperties known, Map<String, String> given) {
        this.file = file;
        this.known = known;
        this.given = Map.copyOf(given);
        pluginsRun = canRunPlugins();
    }

    /** Returns whether a property is neither a name, an address or a directory, nor one that no run can have. */
    public static boolean isSetting(Assignment key) {
        return !isPlace(key.name())
                && key.name().contains(".")
                && leftOutReason(key.name()).isEmpty()
                && privateReason(key).isEmpty();
    }

    /**
     * Returns the settings, and the fate of every key.
     *
     * @throws UsageException if Kafka rejects a value, or a timeout is unknown; the message continues a sentence about
     *     the file
     */
    public Imported run() {
        KeyAccount account = new KeyAccount();
        Map<String, String> settings = new LinkedHashMap<>();
        for (Assignment key : file.keys()) {
            if (isPlace(key.name())) {
                replace(key, account);
                continue;
            }
            dropReason(key).ifPresentOrElse(reason -> account.drop(key, reason), () -> {
                String setting = settingFor(key);
                known.invalidReason(setting, key.value()).ifPresent(reason -> {
                    throw new UsageException("has a value with which Kafka " + known.version() + " does not start ("
                            + reason + "); correct it, or test another release with --binary");
                });
                settings.put(setting, key.value());
                account.take(new Source(key, setting, "", ""), key.name(), key.value());
            });
        }
        if (file.voters().isEmpty()) {
            account.note(
                    Fate.DROPPED, "the voters", "the file does not list them; --nodes sizes the run's static quorum");
        }
        return new Imported(settings, account);
    }

    private static boolean isPlace(String name) {
        return KraftSettings.isManaged(name) || PLACES.matcher(name).matches();
    }

    private void replace(Assignment key, KeyAccount account) {
        boolean choosesProtocol = key.name()
                .equals(
                        file.find(ControllerFile.PROTOCOLS).isPresent()
                                ? ControllerFile.PROTOCOLS
                                : ControllerFile.LISTENER_NAMES);
        if (choosesProtocol && !file.isPlaintext()) {
            account.drop(key, SECURITY);
        } else if (key.name().equals(ControllerFile.ROLES)) {
            account.take(key, key.name(), "controller");
            if (file.isAlsoBroker()) {
                account.note(Fate.DROPPED, "the role broker", "Schism tests only controllers");
            }
        } else {
            account.replace(key, OWN_PLACES);
        }
    }

    /** Gives a property of the quorum's listener the name that this listener has in the run. */
    private String settingFor(Assignment key) {
        String prefix = "listener.name." + file.listener() + ".";
        return key.name().startsWith(prefix) ? OWN_LISTENER + key.name().substring(prefix.length()) : key.name();
    }

    private Optional<String> dropReason(Assignment key) {
        return ownReason(key).or(() -> reasonOfGroup(key));
    }

    /** Returns why a property cannot be taken, whatever becomes of the others. */
    private Optional<String> ownReason(Assignment key) {
        String name = key.name();
        Optional<String> leftOut = leftOutReason(name);
        if (leftOut.isPresent()) {
            return leftOut;
        }
        if (name.startsWith("listener.name.") && !name.startsWith("listener.name." + file.listener() + ".")) {
            return Optional.of("the run has only the quorum's listener");
        }
        if (given.containsKey(settingFor(key))) {
            return Optional.of("--set overrides it");
        }
        if (!key.resolved() && QuorumTimeouts.NAMES.contains(name)) {
            throw new UsageException("leaves " + name + " to a variable; add --set " + name + "=MILLISECONDS");
        }
        if (!key.resolved()) {
            return Optional.of("the file leaves the value to a variable; give it with --set");
        }
        if (known.isPassword(settingFor(key))) {
            return Optional.of("a secret");
        }
        // A reporter may have a built-in address, and would publish the run's metrics as those of your cluster.
        if (name.endsWith("metric.reporters") && namesPlugin(key)) {
            return Optional.of(METRICS);
        }
        List<String> classes = KnownProperties.classesIn(name, key.value());
        if (!classes.stream().allMatch(known.hasClass())) {
            return Optional.of("Kafka " + known.version() + " lacks the class; give --binary a directory that has it");
        }
        // The name of a plug-in's property need not show that its value is a host.
        return privateReason(key)
                .or(() -> Optional.of(USERS_PLACES)
                        .filter(_ -> classes.isEmpty() && !known.reads(settingFor(key)))
                        .filter(_ -> HOLDS_HOST.matcher(key.value()).find()));
    }

    private static Optional<String> leftOutReason(String name) {
        return LEFT_OUT.stream()
                .filter(rule -> rule.getKey()
                        .matcher(KnownProperties.withoutListener(name))
                        .matches())
                .map(Map.Entry::getValue)
                .findFirst();
    }

    private static Optional<String> privateReason(Assignment key) {
        if (key.name().contains("jaas")
                || !Secrets.seal(key.name(), key.value()).equals(key.value())) {
            return Optional.of("a secret");
        }
        return Optional.of(USERS_PLACES)
                .filter(_ -> !key.name().equals(SUPER_USERS) && !key.value().isEmpty())
                .filter(_ ->
                        !AMOUNT.matcher(key.value()).matches() || key.name().matches(".*[pP]ort"))
                .filter(_ -> NAMES_PLACE.matcher(key.name()).matches()
                        || key.name().equals(PER_ADDRESS + ".overrides")
                        || HOLDS_PLACE.matcher(key.value()).find());
    }

    /** Returns why a property cannot be taken without others. */
    private Optional<String> reasonOfGroup(Assignment key) {
        if (key.name().equals(PER_ADDRESS)
                && file.find(PER_ADDRESS + ".overrides")
                        .flatMap(this::ownReason)
                        .isPresent()) {
            return Optional.of("its overrides name your hosts");
        }
        if (OF_AUTHORIZER.contains(key.name()) && !given.containsKey(AUTHORIZER)) {
            Optional<String> reason = authorizerReason();
            if (reason.isPresent()) {
                return reason;
            }
        }
        if (namesPlugin(key) && !pluginsRun) {
            return Optional.of("a plug-in may need the dropped properties");
        }
        return Optional.of("no property of Kafka " + known.version())
                .filter(_ -> !known.reads(settingFor(key)) && !(key.name().contains(".") && pluginsRun));
    }

    private Optional<String> authorizerReason() {
        Optional<Assignment> authorizer = file.find(AUTHORIZER);
        if (authorizer
                .filter(key -> ownReason(key).isPresent() || (namesPlugin(key) && !pluginsRun))
                .isPresent()) {
            return Optional.of("part of the authorizer, which the run lacks");
        }
        Map<String, String> properties = new HashMap<>(given);
        OF_AUTHORIZER.stream()
                .flatMap(name -> file.find(name).stream())
                .filter(key -> ownReason(key).isEmpty())
                .forEach(key -> properties.put(key.name(), key.value()));
        return Optional.of("the authorizer would refuse the run's connections, which are anonymous")
                .filter(_ -> !KnownProperties.admitsAnonymous(properties));
    }

    /** Nothing tells whose a property is that Kafka does not read, so the plug-ins run with all of those, or not at all. */
    private boolean canRunPlugins() {
        return file.keys().stream()
                        .anyMatch(key -> namesPlugin(key) && ownReason(key).isEmpty())
                && file.keys().stream()
                        .filter(key -> !isPlace(key.name()) && !known.reads(settingFor(key)))
                        .filter(key -> leftOutReason(key.name()).isEmpty() && !given.containsKey(key.name()))
                        .allMatch(key -> ownReason(key).isEmpty());
    }

    private static boolean namesPlugin(Assignment key) {
        return KnownProperties.classesIn(key.name(), key.value()).stream()
                .anyMatch(name -> !name.startsWith("org.apache.kafka."));
    }
}
