package io.schism.ratis.spi.node;

import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;

/**
 * The startup options of a node, passed on its command line as {@code name=value} arguments.
 *
 * @param name the node's name
 * @param addresses where the node and its peers listen
 * @param data the directory for the Raft log and snapshots
 * @param election how a leader is elected and kept
 * @param writes when entries and snapshots are written
 * @param read the read mode
 * @param joining whether an empty node waits to be added to an existing cluster instead of bootstrapping a new one
 * @param commonBootstrap whether all empty nodes start from the same first entry; see {@link InitialEntry}
 * @param clients how writes reach the leader
 * @param log how the log is stored, sent and purged
 * @param properties the properties of Ratis that override all others
 * @param application the encoded application of a user, or empty for the key-value store
 */
public record NodeOptions(
        String name,
        Addresses addresses,
        Path data,
        ElectionOptions election,
        WriteOptions writes,
        ReadMode read,
        boolean joining,
        boolean commonBootstrap,
        Clients clients,
        LogOptions log,
        Map<String, String> properties,
        Optional<String> application) {
    /**
     * Name of the backup file in the data directory from which an empty node restores its state, if it exists. The
     * format is that of {@code KeyValueStore.save}.
     */
    public static final String RESTORE_FILE = "restored.db";

    /** Starts an argument that names a file with further arguments, one per line. */
    public static final String INCLUDE = "include=";

    public NodeOptions {
        properties = Map.copyOf(properties);
    }

    /** Returns the options of a node on the loopback interface, outside a run. */
    public static NodeOptions of(
            String name, int peerPort, int clientPort, Map<String, String> peers, Path data, Duration electionTimeout) {
        return new NodeOptions(
                name,
                new Addresses("127.0.0.1", peerPort, clientPort, peers, OptionalInt.empty()),
                data,
                new ElectionOptions(
                        /* heartbeat= */ electionTimeout.dividedBy(10),
                        electionTimeout,
                        /* preVote= */ true,
                        /* stepDownWait= */ electionTimeout),
                new WriteOptions(
                        /* snapshotThreshold= */ 10_000, /* unsafeFlush= */ false, /* composedAppend= */ false),
                ReadMode.LINEARIZABLE,
                /* joining= */ false,
                /* commonBootstrap= */ true,
                Clients.IDEMPOTENT,
                new LogOptions(1 << 16, SnapshotFiles.SINGLE, true),
                Map.of(),
                Optional.empty());
    }

    /**
     * Where the node and its peers listen.
     *
     * @param listenHost the bind address for both ports
     * @param peerPort the port for peer traffic
     * @param clientPort the port for client traffic
     * @param peers the advertised {@code host:port} of every node, including this one, by name
     * @param proxyPort the loopback port of the HTTP proxy for peer connections, or empty to connect directly
     */
    public record Addresses(
            String listenHost, int peerPort, int clientPort, Map<String, String> peers, OptionalInt proxyPort) {
        public Addresses {
            peers = Map.copyOf(peers);
        }
    }

    /**
     * How a leader is elected and kept.
     *
     * @param heartbeat the heartbeat interval of an idle leader
     * @param electionTimeout the maximum time a follower waits for the leader before it starts an election
     * @param preVote whether a candidate runs a pre-vote before it increments its term
     * @param stepDownWait how long a leader that lost its quorum waits before it becomes a candidate again
     */
    public record ElectionOptions(
            Duration heartbeat, Duration electionTimeout, boolean preVote, Duration stepDownWait) {}

    /**
     * When entries and snapshots are written.
     *
     * @param snapshotThreshold the number of entries applied between snapshots
     * @param unsafeFlush whether entries are acknowledged before they are synced to disk
     * @param composedAppend whether a follower chains its appends, the Ratis default; see {@link RatisConfiguration}
     */
    public record WriteOptions(long snapshotThreshold, boolean unsafeFlush, boolean composedAppend) {}

    /**
     * How the log is stored, sent and purged.
     *
     * @param guardedInstall whether the {@link SnapshotGuard} is used
     */
    public record LogOptions(long segmentBytes, SnapshotFiles snapshotFiles, boolean guardedInstall) {}

    /** The values of {@code --set snapshot-files}. */
    public enum SnapshotFiles {
        SINGLE,
        NO_DIGEST,
        SEVERAL,
        /** Has a further file of about 5 KB. */
        LARGE
    }

    /** How writes reach the leader. */
    public enum Clients {
        /** A node forwards each write, and it is submitted once. */
        PLAIN,
        /** A node forwards each write under one call ID until it has a result, and relies on the retry cache. */
        IDEMPOTENT,
        /** The client port also serves Ratis' {@code RaftClient}. */
        RATIS
    }

    /** Read modes. */
    public enum ReadMode {
        /**
         * ReadIndex: any node serves the read after the leader confirms its leadership and returns its commit index.
         */
        LINEARIZABLE,
        /** Like {@link #LINEARIZABLE}, but the leader relies on its lease instead of contacting a quorum. */
        LEASE,
        /** The leader reads its local state without confirming its leadership. This is the Ratis default. */
        DEFAULT,
        /** The leader commits a no-op entry before each read. */
        LOGGED,
        /** Any node reads its local state, which may be arbitrarily stale. Ratis calls this a stale read. */
        STALE
    }

    /** Formats these options as arguments for {@link RatisNode#main}. */
    public List<String> arguments() {
        List<String> arguments = new ArrayList<>();
        arguments.add("name=" + name);
        arguments.add("listen=" + addresses.listenHost());
        arguments.add("peer-port=" + addresses.peerPort());
        arguments.add("client-port=" + addresses.clientPort());
        addresses.peers().entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .forEach(peer -> arguments.add("peer." + peer.getKey() + "=" + peer.getValue()));
        arguments.add("data=" + data);
        addresses.proxyPort().ifPresent(port -> arguments.add("proxy-port=" + port));
        arguments.add("heartbeat-ms=" + election.heartbeat().toMillis());
        arguments.add("election-timeout-ms=" + election.electionTimeout().toMillis());
        arguments.add("snapshot-threshold=" + writes.snapshotThreshold());
        arguments.add("read=" + read);
        arguments.add("pre-vote=" + election.preVote());
        arguments.add("step-down-wait-ms=" + election.stepDownWait().toMillis());
        arguments.add("unsafe-flush=" + writes.unsafeFlush());
        arguments.add("joining=" + joining);
        arguments.add("common-beginning=" + commonBootstrap);
        arguments.add("composed-append=" + writes.composedAppend());
        arguments.add("clients=" + clients);
        arguments.add("segment-bytes=" + log.segmentBytes());
        arguments.add("snapshot-files=" + log.snapshotFiles());
        arguments.add("guarded-install=" + log.guardedInstall());
        new TreeMap<>(properties)
                .forEach((key, value) ->
                        arguments.add("property." + key + "=" + URLEncoder.encode(value, StandardCharsets.UTF_8)));
        application.ifPresent(encoded -> arguments.add("application=" + encoded));
        return arguments;
    }

    /** Like {@link #parse}, for arguments that may {@linkplain #INCLUDE include} files. */
    static NodeOptions read(List<String> arguments) throws IOException {
        List<String> all = new ArrayList<>();
        for (String argument : arguments) {
            all.addAll(
                    argument.startsWith(INCLUDE)
                            ? Files.readAllLines(Path.of(argument.substring(INCLUDE.length())))
                            : List.of(argument));
        }
        return parse(all);
    }

    /** Parses the output of {@link #arguments()}. */
    public static NodeOptions parse(List<String> arguments) {
        Map<String, String> values = new LinkedHashMap<>();
        Map<String, String> peers = new LinkedHashMap<>();
        Map<String, String> properties = new LinkedHashMap<>();
        for (String argument : arguments) {
            int equals = argument.indexOf('=');
            if (equals < 0) {
                throw new IllegalArgumentException("\"" + argument + "\" is not in the form name=value");
            }
            String name = argument.substring(0, equals);
            String value = argument.substring(equals + 1);
            if (name.startsWith("peer.")) {
                peers.put(name.substring("peer.".length()), value);
            } else if (name.startsWith("property.")) {
                properties.put(name.substring("property.".length()), URLDecoder.decode(value, StandardCharsets.UTF_8));
            } else {
                values.put(name, value);
            }
        }
        String proxy = values.get("proxy-port");
        return new NodeOptions(
                required(values, "name"),
                new Addresses(
                        required(values, "listen"),
                        Integer.parseInt(required(values, "peer-port")),
                        Integer.parseInt(required(values, "client-port")),
                        peers,
                        proxy == null ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(proxy))),
                Path.of(required(values, "data")),
                new ElectionOptions(
                        Duration.ofMillis(Long.parseLong(required(values, "heartbeat-ms"))),
                        Duration.ofMillis(Long.parseLong(required(values, "election-timeout-ms"))),
                        Boolean.parseBoolean(required(values, "pre-vote")),
                        Duration.ofMillis(Long.parseLong(required(values, "step-down-wait-ms")))),
                new WriteOptions(
                        Long.parseLong(required(values, "snapshot-threshold")),
                        Boolean.parseBoolean(required(values, "unsafe-flush")),
                        Boolean.parseBoolean(required(values, "composed-append"))),
                ReadMode.valueOf(required(values, "read")),
                Boolean.parseBoolean(required(values, "joining")),
                Boolean.parseBoolean(required(values, "common-beginning")),
                Clients.valueOf(required(values, "clients")),
                new LogOptions(
                        Long.parseLong(required(values, "segment-bytes")),
                        SnapshotFiles.valueOf(required(values, "snapshot-files")),
                        Boolean.parseBoolean(required(values, "guarded-install"))),
                properties,
                Optional.ofNullable(values.get("application")));
    }

    private static String required(Map<String, String> values, String name) {
        return Objects.requireNonNull(values.get(name), () -> "argument " + name + "= is missing");
    }
}
