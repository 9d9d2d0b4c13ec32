package io.schism.local.internal.proxy;

import io.schism.api.spi.tap.PeerKeys;
import io.schism.api.spi.tap.Tappable;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The keys of the nodes, and the links whose TLS the proxy passes through. Keys are loaded when a handshake first needs
 * them, because only a running node shows which files it uses, and it may have generated them. Confined to the event
 * loop.
 */
final class KeyRing {
    private final EventLoop loop;
    private final PeerKeys.Source source;
    private final Map<Node, Entry> entries = new HashMap<>();
    private final Set<Link> opaque = new HashSet<>();
    private volatile @Nullable String firstReason;
    private volatile boolean anyTerminated;

    /** One attempt to load the keys of a node. Once loaded, it has keys, a problem, or neither if the node was down. */
    static final class Entry {
        private final List<Runnable> waiting = new ArrayList<>();
        boolean loaded;
        Optional<PeerKeys> keys = Optional.empty();
        Optional<String> problem = Optional.empty();

        /** Whether a handshake has succeeded with the node as the target. */
        boolean answered;

        /** Whether one has succeeded with the node as the initiator. */
        boolean dialed;
    }

    KeyRing(EventLoop loop, PeerKeys.Source source) {
        this.loop = loop;
        this.source = source;
    }

    /** Returns the entry of a node. If that is not loaded yet, {@code onLoaded} runs when it is. */
    Entry entry(Node node, Runnable onLoaded) {
        Entry entry = entries.computeIfAbsent(node, this::startLoading);
        if (!entry.loaded) {
            entry.waiting.add(onLoaded);
        }
        return entry;
    }

    private Entry startLoading(Node node) {
        Entry entry = new Entry();
        var _ = DaemonThread.start("schism-peer-keys", () -> {
            try {
                Optional<PeerKeys> keys = source.load(node);
                loop.execute(() -> finish(node, entry, keys, Optional.empty()));
            } catch (IOException | RuntimeException e) {
                String problem = "the proxy cannot read the certificates of " + node + ": " + e.getMessage();
                loop.execute(() -> finish(node, entry, Optional.empty(), Optional.of(problem)));
            }
        });
        return entry;
    }

    private void finish(Node node, Entry entry, Optional<PeerKeys> keys, Optional<String> problem) {
        entry.keys = keys;
        entry.problem = problem;
        entry.loaded = true;
        if (keys.isEmpty() && problem.isEmpty()) {
            forget(node, entry);
        }
        entry.waiting.forEach(loop::execute);
        entry.waiting.clear();
    }

    /** Makes the next handshake load the node's keys again, unless that has already happened. */
    void forget(Node node, Entry entry) {
        entries.remove(node, entry);
    }

    void terminated() {
        anyTerminated = true;
    }

    /** Passes all later connections of a link through. */
    void giveUp(Link link, String reason) {
        opaque.add(link);
        if (firstReason == null) {
            firstReason = reason;
        }
    }

    boolean isOpaque(Link link) {
        return opaque.contains(link);
    }

    /** See {@link Tappable#tlsPassedThrough}. Thread-safe. */
    Optional<Tappable.Bypass> passedThrough() {
        return Optional.ofNullable(firstReason)
                .map(reason -> new Tappable.Bypass("peer traffic is encrypted, and " + reason, anyTerminated));
    }
}
