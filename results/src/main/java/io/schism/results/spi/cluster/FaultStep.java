package io.schism.results.spi.cluster;

import io.schism.checkers.history.Effect;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.nemesis.control.Link;
import io.schism.results.RoleChange;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes an injected fault as a step that a person can repeat, such as {@code isolate follower n2}. */
public final class FaultStep {

    private final FaultPeriod fault;
    private final List<String> nodes;
    private final List<RoleChange> roles;

    private FaultStep(FaultPeriod fault, List<String> nodes, List<RoleChange> roles) {
        this.fault = fault;
        this.nodes = nodes;
        this.roles = roles;
    }

    /**
     * Returns a clause that names the action, the nodes that it hit, and their roles just before, as far as they are
     * known.
     *
     * @param nodes the nodes of the cluster
     * @param roles the role changes of the run in chronological order
     */
    public static String describe(FaultPeriod fault, List<String> nodes, List<RoleChange> roles) {
        return new FaultStep(fault, nodes, roles).describe();
    }

    private String describe() {
        List<String> targets = fault.targets();
        // These need no parameter to be repeated, if their name only lists their targets.
        if (fault.has(Effect.KILLS, Effect.RESTARTS, Effect.SUSPENDS, Effect.WIPES)
                && fault.name().equals(fault.family() + " " + String.join(",", targets))) {
            return fault.family() + " " + withRoles(targets);
        }
        if (fault.has(Effect.CUTS_LINKS) && !targets.isEmpty() && !fault.cut().isEmpty()) {
            return partition();
        }
        boolean rolesKnown = targets.stream().anyMatch(node -> !role(node).isEmpty());
        // The names of the other faults lack their strength, such as the length of a delay.
        return fault.name()
                + (rolesKnown ? " (" + withRoles(targets) + ")" : "")
                + (fault.verified() && !fault.effect().evidence().isEmpty()
                        ? "; measured: " + fault.effect().evidence()
                        : "");
    }

    private String partition() {
        Set<Link> cut = fault.cut().stream()
                .map(ends -> new Link(ends.get(0), ends.get(1)))
                .collect(Collectors.toSet());
        List<String> targets = fault.targets();
        List<String> others =
                nodes.stream().filter(node -> !targets.contains(node)).toList();
        if (cut.equals(bothWays(links(targets, others)))) {
            return targets.size() == 1
                    ? "isolate " + withRoles(targets)
                    : "partition " + withRoles(targets) + " from " + withRoles(others);
        }
        List<String> senders = List.copyOf(
                cut.stream().map(link -> link.from().name()).collect(Collectors.toCollection(TreeSet::new)));
        List<String> receivers =
                List.copyOf(cut.stream().map(link -> link.to().name()).collect(Collectors.toCollection(TreeSet::new)));
        if (Collections.disjoint(senders, receivers) && cut.equals(links(senders, receivers))) {
            return "drop the traffic from " + withRoles(senders) + " to " + withRoles(receivers);
        }
        if (!cut.equals(bothWays(cut))) {
            return fault.name();
        }
        return (cut.size() == 2 ? "cut the link " : "cut the links ")
                + cut.stream()
                        .map(Link::ends)
                        .filter(ends -> ends.get(0).compareTo(ends.get(1)) < 0)
                        .map(ends -> "between " + withRoles(ends))
                        .sorted()
                        .collect(Collectors.joining(", "));
    }

    private static Set<Link> links(List<String> senders, List<String> receivers) {
        return senders.stream()
                .flatMap(from -> receivers.stream().map(to -> new Link(from, to)))
                .collect(Collectors.toSet());
    }

    private static Set<Link> bothWays(Set<Link> links) {
        return links.stream().flatMap(link -> Stream.of(link, link.reversed())).collect(Collectors.toSet());
    }

    private String withRoles(List<String> names) {
        List<String> named =
                names.stream().map(node -> (role(node) + " " + node).strip()).toList();
        int last = named.size() - 1;
        return last == 0 ? named.get(0) : String.join(", ", named.subList(0, last)) + " and " + named.get(last);
    }

    /** Returns the node's role when the injection began, or an empty string if it is unknown. */
    private String role(String node) {
        long start = fault.begun() == null ? -1 : fault.from();
        return roles.stream()
                .filter(change -> change.node().equals(node) && change.time() <= start)
                .reduce((earlier, later) -> later)
                .map(RoleChange::role)
                .map(role -> role.name().toLowerCase(Locale.ROOT))
                .orElse("");
    }
}
