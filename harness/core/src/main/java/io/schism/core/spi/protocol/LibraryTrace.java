package io.schism.core.spi.protocol;

import io.schism.api.spi.tap.WireProtocol;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftEvent.Gap;
import io.schism.checkers.raft.RaftEvent.Started;
import io.schism.nemesis.control.DiskControl.FileOperation;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What the nodes send and store in the formats of one Raft library, in one epoch, by group. The system may not use this
 * library at all: that is known only once a message has been decoded. Not thread-safe.
 */
final class LibraryTrace {
    final WireProtocol protocol;
    final WireProtocol.Decoder decoder;

    private final List<Node> nodes;
    private final long epoch;
    private final Map<Node, Long> incarnations;
    private final Function<String, Optional<Consumer<RaftEvent>>> sinks;
    private final DiskEvents disks = new DiskEvents();
    private final Map<String, GroupTrace> groups = new LinkedHashMap<>();

    /** The groups of earlier epochs. */
    private final Set<String> earlier = new LinkedHashSet<>();

    private boolean recognized;
    private @Nullable String failure;
    private @Nullable Gap gap;

    /** Decodes something. */
    interface Decoding {
        void run() throws IOException;
    }

    /**
     * Creates the trace.
     *
     * @param incarnations a live view of how often each node has been started
     * @param sinks returns the receiver of a group's events, or empty if the group is not checked
     */
    LibraryTrace(
            WireProtocol protocol,
            List<Node> nodes,
            long epoch,
            Map<Node, Long> incarnations,
            Function<String, Optional<Consumer<RaftEvent>>> sinks) {
        this.protocol = protocol;
        this.decoder = protocol.decoder();
        this.nodes = nodes;
        this.epoch = epoch;
        this.incarnations = incarnations;
        this.sinks = sinks;
    }

    /** Returns the trace of the cluster that a restore creates, which uses the same library. */
    LibraryTrace nextEpoch() {
        LibraryTrace next = new LibraryTrace(protocol, nodes, epoch + 1, incarnations, sinks);
        next.recognized = recognized;
        if (recognized) {
            next.earlier.addAll(earlier);
            next.earlier.addAll(groups.keySet());
        }
        return next;
    }

    /** Records that a message of this library was decoded. */
    void recognize() {
        recognized = true;
    }

    /** Returns why decoding was given up before the library was recognized. */
    Optional<String> failure() {
        return Optional.ofNullable(failure);
    }

    /**
     * Runs a decoder. Other protocols use the same framing, so an error before the first message only rules this
     * library out.
     *
     * @throws IOException if the bytes of a recognized library cannot be decoded
     */
    void decode(Decoding decoding) throws IOException {
        if (failure != null) {
            return;
        }
        try {
            decoding.run();
        } catch (IOException e) {
            if (recognized) {
                throw e;
            }
            failure = e.getMessage();
            groups.clear();
        }
    }

    /** Returns the trace of a group, which begins with the starts of the nodes so far. */
    Optional<GroupTrace> group(long time, String name) {
        GroupTrace known = groups.get(name);
        return known != null ? Optional.of(known) : sinks.apply(name).map(sink -> begin(time, name, sink));
    }

    private GroupTrace begin(long time, String name, Consumer<RaftEvent> sink) {
        GroupTrace group = new GroupTrace(decoder, nodes, epoch, sink);
        groups.put(name, group);
        incarnations.forEach((node, starts) -> {
            for (long start = 0; start < starts; start++) {
                group.accept(new Started(time, decoder.member(node)));
            }
        });
        if (gap != null) {
            group.accept(gap);
        }
        return group;
    }

    /** Adds an event to every group. A gap also applies to those that have not appeared in this epoch yet. */
    void broadcast(RaftEvent event) {
        if (gap == null && event instanceof Gap first) {
            gap = first;
            earlier.stream()
                    .filter(name -> !groups.containsKey(name))
                    .flatMap(name -> sinks.apply(name).stream())
                    .forEach(sink -> sink.accept(first));
        }
        groups.values().forEach(group -> group.accept(event));
    }

    void starting(long time, Node node) {
        disks.restarted(node);
        broadcast(new Started(time, decoder.member(node)));
    }

    /** Decodes a write or sync, unless the file belongs to another library. */
    void fileChanged(long time, FileOperation operation) throws IOException {
        if (decoder.files().matcher(operation.path()).matches()) {
            decode(() -> disks.decode(time, decoder, operation)
                    .ifPresent(event ->
                            group(time, decoder.group(operation.path())).ifPresent(group -> group.accept(event))));
        }
    }

    /** See {@link GroupTrace#flush}. */
    void flush() {
        if (recognized) {
            groups.values().forEach(GroupTrace::flush);
        }
    }
}
