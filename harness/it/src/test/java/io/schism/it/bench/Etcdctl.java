package io.schism.it.bench;

import io.schism.base.spi.process.Subprocess;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Runs {@code etcdctl check perf}, which puts 1,024-byte values under 256-byte keys for a minute from 50 to 1,000
 * clients. etcd's {@code benchmark} tool measures more, but Debian does not package it.
 */
public final class Etcdctl {
    private static final Pattern THROUGHPUT = Pattern.compile("Throughput (?:is|too low:) (\\d+) writes/s");
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private Etcdctl() {}

    /** Returns the number of clients that {@code etcdctl check perf} starts for this value of {@code --load}. */
    public static int clients(String load) {
        return switch (load) {
            case "s" -> 50;
            case "m" -> 200;
            case "l" -> 500;
            default -> 1_000;
        };
    }

    /**
     * Runs the check, which takes a minute.
     *
     * @param load {@code s}, {@code m}, {@code l} or {@code xl}
     * @param output the file for etcdctl's output
     * @return puts per second; empty if etcdctl is missing or reports no throughput
     */
    public static OptionalLong putsPerSecond(List<InetSocketAddress> nodes, String load, Path output)
            throws IOException {
        String endpoints = nodes.stream()
                .map(node -> node.getHostString() + ":" + node.getPort())
                .collect(Collectors.joining(","));
        ProcessBuilder builder =
                new ProcessBuilder("etcdctl", "--endpoints=" + endpoints, "check", "perf", "--load=" + load);
        builder.environment().put("ETCDCTL_API", "3");
        try {
            var unused =
                    Subprocess.run(TIMEOUT, builder.redirectErrorStream(true).redirectOutput(output.toFile()));
        } catch (IOException missingOrTimedOut) {
            return OptionalLong.empty();
        }
        Matcher throughput = THROUGHPUT.matcher(Files.readString(output, StandardCharsets.UTF_8));
        return throughput.find() ? OptionalLong.of(Long.parseLong(throughput.group(1))) : OptionalLong.empty();
    }
}
