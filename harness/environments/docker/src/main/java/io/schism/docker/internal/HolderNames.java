package io.schism.docker.internal;

import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.exception.DockerException;
import io.schism.docker.internal.sidecar.Sidecar;
import io.schism.nemesis.FaultException;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The names of a holder, and the domains in which it searches for others, all in lower case.
 *
 * @param aliases the names that the engine certainly resolves, by the name of the network
 * @param all those and any that only some engines resolve, also with the name of a network appended
 */
record HolderNames(Map<String, List<String>> aliases, Set<String> all, List<String> searchDomains) {
    private static final int SHORT_ID = 12;

    /** Asks the engine and the holder. */
    static HolderNames of(Sidecar holder) {
        InspectContainerResponse container;
        try {
            container = holder.client().inspectContainerCmd(holder.sidecarId()).exec();
        } catch (DockerException e) {
            throw new FaultException("cannot read the names of " + holder.node() + ": " + e.getMessage(), e);
        }
        String shortId = container.getId().substring(0, SHORT_ID);
        String host = Objects.toString(container.getConfig().getHostName(), "");
        String domain = Objects.toString(container.getConfig().getDomainName(), "");
        Map<String, List<String>> aliases = new TreeMap<>();
        Set<String> all = new TreeSet<>();
        container.getNetworkSettings().getNetworks().forEach((network, endpoint) -> {
            List<String> own = normalize(Stream.concat(
                    Stream.ofNullable(endpoint.getAliases()).flatMap(List::stream),
                    Stream.of(container.getName().substring(1))));
            aliases.put(network, own);
            all.addAll(normalize(Stream.concat(own.stream(), Stream.of(shortId, host, host + "." + domain))
                    .flatMap(name -> Stream.of(name, name + "." + network))));
        });
        return new HolderNames(aliases, all, searchDomains(holder.shell().run("cat /etc/resolv.conf")));
    }

    /** Returns the search domains in the content of {@code resolv.conf}. */
    static List<String> searchDomains(String configuration) {
        return normalize(configuration
                .lines()
                .map(line -> List.of(line.strip().split("\\s+")))
                .filter(words -> List.of("search", "domain").contains(words.getFirst()))
                .flatMap(words -> words.stream().skip(1)));
    }

    private static List<String> normalize(Stream<String> names) {
        return names.map(name -> name.toLowerCase(Locale.ROOT).replaceFirst("\\.$", ""))
                .filter(DnsRules::isValid)
                .distinct()
                .toList();
    }

    /** Returns those of the wanted names that a peer can resolve, the shortest first. */
    List<String> visibleTo(HolderNames peer, Collection<String> wanted) {
        Set<String> visible = new LinkedHashSet<>();
        aliases.forEach((network, names) -> visible.addAll(peer.aliases.containsKey(network) ? names : List.of()));
        return visible.stream()
                .filter(wanted::contains)
                .sorted(Comparator.comparingInt(String::length))
                .toList();
    }
}
