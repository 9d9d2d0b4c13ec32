package io.schism.kraft.internal.configuration;

import io.schism.api.spi.system.ConfigurationImport.Assignment;
import io.schism.checkers.UsageException;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** What a server's properties say about its roles, its quorum and its listener, in any release. */
public record ControllerFile(List<Assignment> keys) {
    static final String ROLES = "process.roles";
    static final String VOTERS = "controller.quorum.voters";
    static final String LISTENER_NAMES = "controller.listener.names";
    static final String PROTOCOLS = "listener.security.protocol.map";

    private static final String ZOOKEEPER = "zookeeper.connect";

    public ControllerFile {
        keys = List.copyOf(keys);
    }

    /** Returns whether these are the keys of a broker or a controller. No client of Kafka has them. */
    public static boolean isOfServer(Set<String> names) {
        return names.contains(ROLES)
                || names.stream().anyMatch(name -> name.startsWith("controller.quorum."))
                || (names.contains(ZOOKEEPER)
                        && Stream.of("broker.id", "log.dirs", "listeners").anyMatch(names::contains));
    }

    /**
     * Returns the size of a static quorum. The bootstrap servers of a dynamic one may be any of its voters, or observers.
     *
     * @throws UsageException if the server is no controller; the message continues a sentence about the file
     */
    public Optional<Integer> voters() {
        requireController();
        Set<Long> ids = new HashSet<>();
        for (String voter : list(VOTERS)) {
            // A variable may stand for a host, but also for any number of voters.
            if (voter.matches("\\d{1,10}@[^@]+:[^@]+")) {
                ids.add(Long.valueOf(voter.substring(0, voter.indexOf('@'))));
            } else if (find(VOTERS).filter(Assignment::resolved).isEmpty()) {
                return Optional.empty();
            } else {
                throw new UsageException("has a malformed " + VOTERS + "; write ID@HOST:PORT, with commas between");
            }
        }
        return Optional.of(ids.size()).filter(size -> size > 0);
    }

    private void requireController() {
        List<String> roles = list(ROLES);
        if (roles.isEmpty()) {
            throw new UsageException(
                    find(ZOOKEEPER).isPresent()
                            ? "configures a broker that uses ZooKeeper, so it has no KRaft quorum; pass the properties"
                                    + " of a controller"
                            : "has no " + ROLES + "; pass all the properties with which a controller starts");
        }
        if (find(ROLES).filter(Assignment::resolved).isEmpty()) {
            throw new UsageException("leaves " + ROLES + " to a variable; pass a copy that has its value");
        }
        if (!Set.of("broker", "controller").containsAll(roles)) {
            throw new UsageException("has a " + ROLES + " with which Kafka does not start; write controller or"
                    + " broker,controller, without quotes or a comment");
        }
        if (!roles.contains("controller")) {
            throw new UsageException("configures only a broker, and Schism tests the controllers; pass the properties"
                    + " of a server with controller in " + ROLES);
        }
    }

    boolean isAlsoBroker() {
        return list(ROLES).contains("broker");
    }

    /** Returns the name of the listener on which the quorum talks, in lower case. */
    String listener() {
        return list(LISTENER_NAMES).stream().findFirst().orElse("controller").toLowerCase(Locale.ROOT);
    }

    /** Returns whether the quorum is known to talk without TLS and SASL. */
    boolean isPlaintext() {
        if (Stream.of(LISTENER_NAMES, PROTOCOLS)
                .flatMap(name -> find(name).stream())
                .anyMatch(key -> !key.resolved())) {
            return false;
        }
        return list(PROTOCOLS).stream()
                .map(entry -> entry.toLowerCase(Locale.ROOT).split("\\s*:\\s*", 2))
                .filter(parts -> parts.length == 2 && parts[0].equals(listener()))
                .map(parts -> parts[1].equals("plaintext"))
                .findFirst()
                .orElseGet(() -> !listener().matches("ssl|sasl_.*"));
    }

    Optional<Assignment> find(String name) {
        return keys.stream().filter(key -> key.name().equals(name)).reduce((_, later) -> later);
    }

    private List<String> list(String name) {
        return find(name).stream()
                .flatMap(key -> Stream.of(key.value().split(",", -1)))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .toList();
    }
}
