package io.schism.docker.internal;

import com.github.dockerjava.api.DockerClient;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import shaded.schism.tools.jackson.databind.JsonNode;
import shaded.schism.tools.jackson.databind.node.ArrayNode;
import shaded.schism.tools.jackson.databind.node.ObjectNode;
import shaded.schism.tools.jackson.databind.node.StringNode;

/**
 * Gives the copies of external networks the subnets that static addresses need. The real network usually has that
 * subnet already. The copy then gets another, and the addresses in the file move with it.
 *
 * @param notes one line for each network that has moved
 */
record ComposeNetworks(ComposeModel model, List<String> notes) {
    private static final Pattern ADDRESS = Pattern.compile("(?<![\\d.])\\d{1,3}(\\.\\d{1,3}){3}(?!\\d)");

    /** Reserved for benchmarks (RFC 2544), so neither the engine nor a real network uses it. */
    private static final Subnet SPARE = new Subnet(number("198.18.0.0"), 15);

    /** The size of the range for containers without a static address, such as Schism's own. */
    private static final int DYNAMIC_BITS = 27;

    /**
     * Completes a file.
     *
     * @param inUse returns the subnets of the engine and of this machine
     */
    static ComposeNetworks of(ComposeModel written, Supplier<List<String>> inUse) {
        ObjectNode root = written.root().deepCopy();
        List<String> notes = new ArrayList<>();
        for (var network : root.path("networks").properties()) {
            String name = network.getKey();
            List<Long> addresses = root.path("services")
                    .valueStream()
                    .map(service -> service.path("networks")
                            .path(name)
                            .path("ipv4_address")
                            .asString(""))
                    .filter(ADDRESS.asMatchPredicate())
                    .map(ComposeNetworks::number)
                    .toList();
            if (addresses.isEmpty() || network.getValue().findValue("subnet") != null) {
                continue;
            }
            List<Subnet> taken = Stream.concat(
                            inUse.get().stream(), ComposeModel.textsBelow(root.path("networks"), "subnet").stream())
                    .flatMap(text -> Subnet.parse(text).stream())
                    .toList();
            Subnet wanted = Subnet.around(addresses);
            Optional<Subnet> dynamic = wanted.parts(DYNAMIC_BITS)
                    .filter(part -> addresses.stream().noneMatch(part::contains))
                    .reduce((lower, higher) -> higher);
            Optional<Subnet> free = Stream.concat(Stream.of(wanted), SPARE.parts(wanted.bits))
                    .filter(subnet -> taken.stream().noneMatch(subnet::overlaps))
                    .findFirst();
            written.refuseIf(
                    free.isEmpty() || dynamic.isEmpty(),
                    "cannot choose a subnet for the static addresses in network " + name + "; give it one with ipam");
            long shift = free.orElseThrow().first - wanted.first;
            if (shift != 0) {
                var _ = move(root.path("services"), wanted, shift);
                notes.add("the addresses in network " + name + " move from " + wanted + ", which is in use, to "
                        + free.orElseThrow() + "; mounted files and certificates keep the old ones");
            }
            Subnet range = new Subnet(dynamic.orElseThrow().first + shift, DYNAMIC_BITS);
            root.withObjectProperty("networks")
                    .withObjectProperty(name)
                    .putObject("ipam")
                    .putArray("config")
                    .addObject()
                    .put("subnet", free.orElseThrow().toString())
                    .put("ip_range", range.toString())
                    .put("gateway", text(range.first + 1));
        }
        return new ComposeNetworks(new ComposeModel(written.file(), root), List.copyOf(notes));
    }

    /** Returns the subnets that a file assigns to its networks. */
    static List<String> subnets(ComposeModel model) {
        return ComposeModel.textsBelow(model.root().path("networks"), "subnet");
    }

    /** Returns the subnets of the engine's networks and of this machine's interfaces. */
    static List<String> inUse(DockerClient client) {
        List<String> subnets = new ArrayList<>();
        client.listNetworksCmd().exec().stream()
                .flatMap(network -> Stream.ofNullable(network.getIpam()))
                .flatMap(ipam -> Stream.ofNullable(ipam.getConfig()).flatMap(List::stream))
                .forEach(config -> subnets.add(Objects.toString(config.getSubnet())));
        try {
            NetworkInterface.networkInterfaces()
                    .flatMap(device -> device.getInterfaceAddresses().stream())
                    .forEach(it -> subnets.add(it.getAddress().getHostAddress() + "/" + it.getNetworkPrefixLength()));
        } catch (SocketException noInterfaces) {
            return subnets;
        }
        return subnets;
    }

    /** Shifts every address of a subnet in the texts of a tree. Changes containers in place, and returns the result. */
    private static JsonNode move(JsonNode node, Subnet from, long shift) {
        if (node instanceof ObjectNode object) {
            object.properties().forEach(entry -> entry.setValue(move(entry.getValue(), from, shift)));
        } else if (node instanceof ArrayNode array) {
            for (int i = 0; i < array.size(); i++) {
                array.set(i, move(array.get(i), from, shift));
            }
        } else if (node.isString()) {
            return StringNode.valueOf(ADDRESS.matcher(node.stringValue())
                    .replaceAll(
                            it -> from.contains(number(it.group())) ? text(number(it.group()) + shift) : it.group()));
        }
        return node;
    }

    private static long number(String address) {
        return Arrays.stream(address.split("\\.")).mapToLong(Long::parseLong).reduce(0, (high, low) -> high << 8 | low);
    }

    private static String text(long address) {
        return (address >> 24) + "." + (address >> 16 & 255) + "." + (address >> 8 & 255) + "." + (address & 255);
    }

    /** An IPv4 subnet. {@code bits} is the length of its prefix. */
    private record Subnet(long first, int bits) {
        Subnet {
            first &= -1L << (32 - bits);
        }

        static Optional<Subnet> parse(String text) {
            String[] parts = text.split("/", 2);
            return parts.length == 2 && ADDRESS.matcher(parts[0]).matches() && parts[1].matches("[12]?\\d|3[0-2]")
                    ? Optional.of(new Subnet(number(parts[0]), Integer.parseInt(parts[1])))
                    : Optional.empty();
        }

        /** Returns the smallest subnet of at least 256 addresses that has the given ones. */
        static Subnet around(List<Long> addresses) {
            return Stream.iterate(new Subnet(addresses.get(0), 24), it -> new Subnet(it.first, it.bits - 1))
                    .filter(it -> addresses.stream().allMatch(it::contains))
                    .findFirst()
                    .orElseThrow();
        }

        boolean contains(long address) {
            return new Subnet(address, bits).equals(this);
        }

        boolean overlaps(Subnet other) {
            return contains(other.first) || other.contains(first);
        }

        Stream<Subnet> parts(int partBits) {
            return LongStream.range(0, partBits < bits ? 0 : 1L << (partBits - bits))
                    .mapToObj(i -> new Subnet(first + (i << (32 - partBits)), partBits));
        }

        @Override
        public String toString() {
            return text(first) + "/" + bits;
        }
    }
}
