package io.schism.docker.internal;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The nftables rules with which one network namespace gets NXDOMAIN for some names, without another process:
 *
 * <ul>
 *   <li>A UDP query returns to its sender as the response, and never reaches the engine's resolver.
 *   <li>Over TCP, the resolver's response is rewritten.
 *   <li>The resolver would forward a name with a search domain, and may then not respond at all. So a TCP connection
 *       that asks for one is reset.
 * </ul>
 *
 * @param chain the name of the counter, and the start of the chains' names
 */
record DnsRules(String chain) {
    /** The engine's resolver, in each network namespace. */
    static final String RESOLVER = "127.0.0.11";

    /** The ID of Schism's own queries, which are not counted. */
    static final int PROBE_ID = 0x5c15;

    private static final String TABLE = "ip schism_dns";

    /** The flags of a response: QR, RD, RA and NXDOMAIN. */
    private static final String NXDOMAIN = "0x8183";

    private static final int UDP_HEADER = 8;
    private static final int DNS_HEADER = 12;

    /** The lengths of a TCP header in words, without and with timestamps. */
    private static final List<Integer> TCP_HEADERS = List.of(5, 8);

    /** The most that nftables compares at once, in bytes. */
    private static final int CHUNK = 16;

    /** Older kernels match only the first 256 bytes of a segment. */
    private static final int MAX_NAME = 200;

    /**
     * Returns the queries that a resolver with these search domains may send on its way to one of the names, other than
     * the names themselves.
     */
    static Set<String> searches(Set<String> names, List<String> domains) {
        Set<String> stems = new TreeSet<>(names);
        for (String name : names) {
            domains.stream()
                    .filter(domain -> name.endsWith("." + domain))
                    .forEach(domain -> stems.add(name.substring(0, name.length() - domain.length() - 1)));
        }
        Set<String> queries = new TreeSet<>(stems);
        stems.forEach(stem -> domains.forEach(domain -> queries.add(stem + "." + domain)));
        queries.removeAll(names);
        return queries;
    }

    /** Returns whether a name fits into a query, and into a rule. */
    static boolean isValid(String name) {
        return name.length() <= MAX_NAME && name.matches("[!-~&&[^.]]{1,63}(\\.[!-~&&[^.]]{1,63})*");
    }

    /** Returns a name as a query has it. */
    static byte[] encode(String name) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (String label : name.split("\\.", -1)) {
            bytes.write(label.length());
            bytes.writeBytes(label.getBytes(StandardCharsets.US_ASCII));
        }
        bytes.write(0);
        return bytes.toByteArray();
    }

    /** Returns the command that adds the rules, or replaces them. Names must be in lower case. */
    String add(Collection<String> names, Collection<String> searches) {
        List<String> rules = new ArrayList<>();
        rules.add("_reply @th,%d,16 != %d counter name %s".formatted(8 * UDP_HEADER, PROBE_ID, chain));
        rules.add(("_reply notrack @th,%d,16 set %s udp dport set udp sport udp sport set 53"
                        + " ip daddr set ip saddr ip saddr set %s udp checksum set 0 accept")
                .formatted(8 * (UDP_HEADER + 2), NXDOMAIN, RESOLVER));
        Stream.concat(names.stream(), searches.stream())
                .filter(DnsRules::isValid)
                .forEach(name -> rules.add("_out ip daddr %s udp dport 53 %s goto %s_reply"
                        .formatted(RESOLVER, question(name, UDP_HEADER), chain)));
        for (int words : TCP_HEADERS) {
            int message = 4 * words + 2; // after its length
            names.stream()
                    .filter(DnsRules::isValid)
                    .forEach(name -> rules.add(("_in ip saddr %s tcp sport 53 tcp doff %d %s counter name %s"
                                    + " @th,%d,16 set %s @th,%d,48 set 0")
                            .formatted(
                                    RESOLVER,
                                    words,
                                    question(name, message),
                                    chain,
                                    8 * (message + 2),
                                    NXDOMAIN,
                                    8 * (message + 6))));
            searches.stream()
                    .filter(DnsRules::isValid)
                    .forEach(name -> rules.add(
                            "_out ip daddr %s tcp dport 53 tcp doff %d %s counter name %s reject with tcp reset"
                                    .formatted(RESOLVER, words, question(name, message), chain)));
        }
        return script(rules.stream().map(rule -> "add rule " + TABLE + " " + chain + rule));
    }

    /** Returns the command that removes the rules, whether or not they exist. */
    String remove() {
        return script(Stream.concat(
                Stream.of("_out", "_in", "_reply").map(suffix -> "delete chain " + TABLE + " " + chain + suffix),
                Stream.of("delete counter " + TABLE + " " + chain)));
    }

    /** Returns the command that prints {@code packets N} for the lookups that have failed. */
    String count() {
        return "nft list counter " + TABLE + " " + chain;
    }

    private String script(Stream<String> statements) {
        // The priority is before connection tracking and the engine's NAT.
        String chains = """
                add table %1$s
                add counter %1$s %2$s
                add chain %1$s %2$s_out { type filter hook output priority -300; }
                add chain %1$s %2$s_in { type filter hook input priority -300; }
                add chain %1$s %2$s_reply
                flush chain %1$s %2$s_out
                flush chain %1$s %2$s_in
                flush chain %1$s %2$s_reply
                """.formatted(TABLE, chain);
        return "nft -f - <<'EOF'\n" + chains + String.join("\n", statements.toList()) + "\nEOF";
    }

    /** Matches the name, in any letter case, in a message that starts at the given byte of its segment. */
    private static String question(String name, int message) {
        byte[] value = encode(name);
        byte[] mask = new byte[value.length];
        for (int i = 0; i < value.length; i++) {
            mask[i] = (byte) (value[i] >= 'a' && value[i] <= 'z' ? 0xdf : 0xff);
            value[i] &= mask[i];
        }
        List<String> matches = new ArrayList<>();
        for (int from = 0; from < value.length; from += CHUNK) {
            int to = Math.min(value.length, from + CHUNK);
            matches.add("@th,%d,%d & 0x%s == 0x%s"
                    .formatted(
                            8 * (message + DNS_HEADER + from),
                            8 * (to - from),
                            HexFormat.of().formatHex(mask, from, to),
                            HexFormat.of().formatHex(value, from, to)));
        }
        return String.join(" ", matches);
    }
}
