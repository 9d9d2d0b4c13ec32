package io.schism.core.spi.configuration;

import io.schism.api.system.timeouts.DeploymentProfile;
import io.schism.checkers.UsageException;
import io.schism.core.spi.configuration.Section.Count;
import io.schism.core.spi.configuration.Section.Entry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Tells the clusters in a configuration apart, and counts the members of one. */
final class Clusters {
    private static final Pattern MEMBER_LIST = Pattern.compile("(?i)(?:etcd_)?initial[-_]cluster");

    /** The keys by which members find each other without a list. */
    private static final Pattern DISCOVERY = Pattern.compile("(?i)(?:etcd_)?discovery(?:[-_](?:srv|token))?");

    private static final Pattern CLUSTER_NAME =
            Pattern.compile("(?i)(?:etcd_)?initial[-_]cluster[-_]token|etcd_cluster(?:_name|_token)?");

    private static final int MAX_NAMED = 5;

    /**
     * A section, with what it says about its cluster.
     *
     * @param peers the addresses in its lists of members; empty if it has none that can be read
     */
    private record Member(Section section, Set<String> peers) {
        String owner() {
            return section.owner.name();
        }
    }

    private Clusters() {}

    /**
     * Throws if the members form several clusters. The message continues a sentence about the file.
     *
     * @param whole whether the sections have all their keys, so that a container that lists no member has no peer
     */
    static void requireOne(List<Section> sections, boolean whole) {
        List<List<Member>> clusters = group(sections, whole);
        if (clusters.size() > 1) {
            String names =
                    clusters.stream().limit(MAX_NAMED).map(Clusters::describe).collect(Collectors.joining("; "));
            throw new UsageException("has " + clusters.size() + " clusters (" + names
                    + (clusters.size() > MAX_NAMED ? "; …" : "") + "); pass a copy that has only one of them");
        }
    }

    private static List<List<Member>> group(List<Section> sections, boolean whole) {
        List<List<Member>> clusters = new ArrayList<>();
        List<Member> undecided = new ArrayList<>();
        for (Section section : sections) {
            Member member = new Member(section, peers(section));
            if (member.peers.isEmpty() && !standsAlone(section, whole)) {
                undecided.add(member);
                continue;
            }
            List<Member> merged = new ArrayList<>();
            clusters.removeIf(
                    cluster -> cluster.stream().anyMatch(other -> arePeers(member, other)) && merged.addAll(cluster));
            merged.add(member);
            clusters.add(merged);
        }
        // The others join the first cluster that nothing sets apart from them, so that they never connect two.
        for (Member member : undecided) {
            clusters.stream()
                    .filter(cluster -> cluster.stream().anyMatch(other -> isSameObject(member, other))
                            || cluster.stream().noneMatch(other -> areApart(member, other)))
                    .findFirst()
                    .ifPresentOrElse(
                            cluster -> cluster.add(member), () -> clusters.add(new ArrayList<>(List.of(member))));
        }
        return clusters;
    }

    /** Returns whether a section without a list of members is a cluster of its own. */
    private static boolean standsAlone(Section section, boolean whole) {
        return (section.owner.count() == Count.STATED && section.replicas > 1)
                || (whole && section.kind == Section.Kind.SERVER && isInContainer(section) && !mayHavePeers(section));
    }

    private static boolean isInContainer(Section section) {
        return !section.container.equals(DeployedContainer.UNKNOWN);
    }

    private static boolean mayHavePeers(Section section) {
        return !section.references.isEmpty()
                || section.entries.stream()
                        .anyMatch(entry -> !entry.value().isEmpty()
                                && (DISCOVERY.matcher(entry.key()).matches()
                                        || (MEMBER_LIST.matcher(entry.key()).matches()
                                                && names(entry).isEmpty())));
    }

    private static boolean arePeers(Member one, Member other) {
        return isSameObject(one, other)
                || (!Collections.disjoint(one.peers, other.peers) && !(isComplete(one) && isComplete(other)));
    }

    /** Two objects in different namespaces, or on different networks, can list the same addresses. */
    private static boolean isComplete(Member member) {
        return member.section.owner.count() == Count.STATED && member.section.replicas >= member.peers.size();
    }

    private static boolean isSameObject(Member one, Member other) {
        return !one.owner().isEmpty() && one.owner().equals(other.owner()) && one.section.kind != Section.Kind.HOST;
    }

    private static boolean areApart(Member one, Member other) {
        boolean named =
                Stream.of(one, other).allMatch(member -> !member.owner().isEmpty() && member.section.owner.isCluster());
        return (named && !one.owner().equals(other.owner()))
                || Stream.of(CLUSTER_NAME, DISCOVERY).anyMatch(key -> {
                    Set<String> own = values(one.section, key);
                    Set<String> others = values(other.section, key);
                    return !own.isEmpty() && !others.isEmpty() && Collections.disjoint(own, others);
                });
    }

    private static Set<String> values(Section section, Pattern key) {
        return section.entries.stream()
                .filter(entry -> key.matcher(entry.key()).matches()
                        && entry.isResolved()
                        && !entry.value().isEmpty())
                .map(Entry::value)
                .collect(Collectors.toSet());
    }

    private static Set<String> peers(Section section) {
        return section.entries.stream()
                .filter(entry -> MEMBER_LIST.matcher(entry.key()).matches()
                        && !names(entry).isEmpty())
                .flatMap(entry -> Stream.of(entry.value().split(",", -1)))
                .map(item -> item.replaceFirst("(?s)^[^=]*=(?:\\w+://)?", "").strip())
                .filter(address -> !address.isEmpty())
                .map(address -> address.toLowerCase(Locale.ROOT))
                // Each container has a loopback address of its own, unless it lists several there.
                .collect(Collectors.collectingAndThen(
                        Collectors.toSet(),
                        all -> all.size() == 1 && all.iterator().next().matches("(?:localhost|127\\.|0\\.0\\.0\\.0).*")
                                ? Set.of(section.owner.name() + " " + all)
                                : all));
    }

    private static String describe(List<Member> cluster) {
        Map<String, Boolean> names = new LinkedHashMap<>();
        cluster.forEach(member -> names.put(
                member.owner().isEmpty() || member.section.kind == Section.Kind.HOST
                        ? member.section.name
                        : member.owner(),
                true));
        return names.keySet().stream().limit(MAX_NAMED).collect(Collectors.joining(", "))
                + (names.size() > MAX_NAMED ? ", …" : "");
    }

    /** Returns the length of the longest list of members, or else the number of servers, if that is more than one. */
    static Optional<Integer> size(List<Section> members, DeploymentProfile deployment) {
        // A StatefulSet can have grown since its first members were listed.
        int stated = members.stream()
                .filter(member -> member.owner.count() == Count.STATED)
                .mapToInt(member -> member.replicas)
                .max()
                .orElse(0);
        return members.stream()
                .flatMap(member -> member.entries.stream())
                .filter(entry -> listsMembers(entry, deployment))
                .map(entry -> names(entry).size())
                .filter(listed -> listed > 0)
                .max(Integer::compare)
                .map(listed -> Math.max(listed, stated))
                .or(() -> Optional.of(servers(members)).filter(servers -> servers > 1));
    }

    /**
     * Like {@link #size}, but one only if the file shows that there is no other member. The first member of a cluster
     * that has grown lists only itself, too.
     */
    static Optional<Integer> deployedSize(List<Section> members, DeploymentProfile deployment) {
        boolean single = servers(members) == 1
                && members.stream()
                        .filter(member -> member.replicas == 1)
                        .allMatch(member -> switch (member.owner.count()) {
                            case STATED -> true;
                            case LISTED -> !mayHavePeers(member);
                            case UNKNOWN -> false;
                        });
        return size(members, deployment)
                .filter(size -> size > 1)
                .or(() -> Optional.of(1).filter(_ -> single));
    }

    static boolean listsMembers(Entry entry, DeploymentProfile deployment) {
        return MEMBER_LIST.matcher(entry.key()).matches()
                || entry.key().matches("(?i).*\\.journal\\.addresses")
                || entry.key().contains(deployment.id().replace('-', '.') + ".nodes.");
    }

    private static int servers(List<Section> members) {
        return members.stream().mapToInt(member -> member.replicas).sum();
    }

    /** Returns the names in a list of members; none if a variable can stand for any number of them. */
    private static List<String> names(Entry list) {
        List<String> items = List.of(list.value().split(",", -1));
        List<String> names = items.stream()
                .map(member -> member.replaceFirst("(?s)=.*", "").strip())
                .filter(name -> !name.isEmpty())
                .distinct()
                .toList();
        boolean readable = items.stream()
                        .allMatch(item -> item.contains("=")
                                || !Section.PLACEHOLDER.matcher(item).find())
                && names.stream().allMatch(name -> name.matches("(?:[\\w.:-]++|\\$\\{\\w+})++"));
        return readable ? names : List.of();
    }
}
