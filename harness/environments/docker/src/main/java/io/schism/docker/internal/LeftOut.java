package io.schism.docker.internal;

import io.schism.api.environment.EnvironmentException;
import io.schism.checkers.UsageException;
import io.schism.docker.internal.ComposeMounts.Substitute;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The services of a Compose file that a run does not start, and why. Not thread-safe. */
final class LeftOut {
    private final ComposeModel model;
    private final Map<String, String> reasons = new TreeMap<>();

    /** The services that the file itself rules out. */
    private final Set<String> refused;

    private boolean failures;

    /** Starts with the services that have {@linkplain ComposeIsolation#obstacles obstacles}. May refuse the file. */
    LeftOut(ComposeModel model) {
        this.model = model;
        new ComposeIsolation(model).requireUnderstood();
        for (String service : model.services()) {
            List<String> obstacles = new ArrayList<>(new ComposeIsolation(model).obstacles(service));
            model.missingVariableFiles(service).forEach(path -> obstacles.add("lacks its env_file " + path));
            if (!obstacles.isEmpty()) {
                reasons.put(service, String.join(" and ", obstacles));
            }
        }
        refused = Set.copyOf(reasons.keySet());
        reasons.keySet().stream().toList().forEach(this::addDependents);
    }

    /**
     * Leaves out a service and all that require it. Keeps an earlier reason.
     *
     * @param reason a predicate, such as "exits with status 1"
     * @param cause what {@link ContainerLogs} has found in its log, or an empty string
     */
    void add(String service, String reason, String cause) {
        List<String> emptied =
                cause.isEmpty() ? List.of() : new ComposeMounts(model).mounts(service, Substitute.NOT_COPIED);
        String hint = emptied.isEmpty()
                ? ""
                : " (its " + String.join(", ", emptied)
                        + " is too large to copy and therefore empty; mount it with :ro)";
        List<String> missing = cause.isEmpty() ? List.of() : new ComposeMounts(model).missingFiles(service);
        if (!missing.isEmpty()) {
            hint += " (it mounts " + String.join(", ", missing) + ", which does not exist)";
        }
        reasons.putIfAbsent(service, reason + cause + hint);
        addDependents(service);
    }

    private void addDependents(String service) {
        model.services().stream()
                .filter(other -> model.withDependencies(List.of(other)).contains(service))
                .forEach(other -> reasons.putIfAbsent(other, "depends on " + service));
    }

    /** Returns whether a service is left out because of what it did once started, which may differ the next time. */
    boolean hasFailures() {
        return failures;
    }

    /** Like {@link #add}, for a service that has failed in the trial start. */
    void addFailed(String service, String reason, String cause) {
        failures = true;
        add(service, reason, cause);
    }

    boolean contains(String service) {
        return reasons.containsKey(service);
    }

    /** Returns the file with only the other services. */
    ComposeModel rest() {
        return model.without(reasons.keySet());
    }

    List<String> notes() {
        return describe(reasons.keySet()).stream()
                .map(reason -> "left out: " + reason)
                .toList();
    }

    /** Throws one exception with everything that keeps any of the given services from starting, if anything does. */
    void requireNoneOf(Collection<String> nodes) {
        Set<String> needed = model.withDependencies(nodes);
        needed.retainAll(reasons.keySet());
        if (needed.isEmpty()) {
            return;
        }
        String message = model.file() + ": " + String.join("; ", describe(needed));
        if (needed.stream().anyMatch(refused::contains)) {
            throw new UsageException(message
                    + "; the nodes must run in isolation from this machine, so change that,"
                    + " or name other nodes with --compose-nodes");
        }
        throw new EnvironmentException(message + besides(needed));
    }

    /** Returns the end of an error message with the other services, one of which a node may need without saying so. */
    String besides(Set<String> mentioned) {
        Set<String> others = new HashSet<>(reasons.keySet());
        others.removeAll(mentioned);
        return others.isEmpty() ? "" : "; left out: " + String.join("; ", describe(others));
    }

    /** Returns one clause for each reason. */
    private List<String> describe(Set<String> services) {
        Map<String, List<String>> byReason = new LinkedHashMap<>();
        reasons.forEach((service, reason) -> {
            if (services.contains(service)) {
                byReason.computeIfAbsent(reason, any -> new ArrayList<>()).add(service);
            }
        });
        return byReason.entrySet().stream()
                .map(entry -> (entry.getValue().size() == 1 ? "service " : "each of ")
                        + String.join(", ", entry.getValue()) + " " + entry.getKey())
                .toList();
    }
}
