package io.schism.local.internal.proxy;

import io.schism.api.spi.tap.Tappable;
import io.schism.nemesis.control.Link;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A proxied TCP connection: a socket to the initiator ({@code near}), a socket to the target ({@code far}), and one
 * {@link Pipe} per direction. The proxy connects to the target only when the links in both directions would let a
 * handshake through. Until then the initiator gets no response, as if its SYN were lost, although the kernel has
 * accepted the connection. If the target refuses, the initiator is reset and none of its bytes have been forwarded.
 * Between nodes that may use TLS, a {@link Handshake} comes before the pipes. Confined to the event loop.
 */
final class Connection {
    private final EventLoop loop;
    private final Route route;
    private final ProxySocket near;
    private final int typeOfService;
    private final Pipe outbound;
    private final Tappable.Flow observer;
    private @Nullable ProxySocket far;
    private @Nullable Pipe inbound;
    private @Nullable Long dialAt;
    private @Nullable Handshake handshake;
    private boolean connected;
    private boolean greeted;
    private boolean closed;

    Connection(EventLoop loop, ProxySocket near, Route route) {
        this(loop, near, route, 0);
    }

    /** Creates a connection whose packets to the target have the given DSCP value. */
    Connection(EventLoop loop, ProxySocket near, Route route, int dscp) {
        this.typeOfService = dscp << 2;
        this.loop = loop;
        this.route = route;
        this.near = near;
        this.outbound = new Pipe(this, loop, route.forward(), near);
        this.observer = route.observer().get();
        outbound.observe(observer);
    }

    /** Starts connecting to the target. */
    void start() {
        near.handler(this::nearReady);
        route.forward().join(this);
        route.backward().join(this);
        mark();
        route.forward().arrived(LinkState.SYN_BYTES);
        if (!route.forward().dropped()) {
            route.backward().arrived(LinkState.SYN_BYTES);
        }
        if (!route.preamble().isEmpty()) {
            outbound.prepend(bytes(route.preamble()));
        }
        if (route.preamble().isEmpty()) {
            handshake = route.tls()
                    .get()
                    .map(tls -> new Handshake(
                            loop, tls.keys(), tls.link(), route.target().getPort(), near, this::shakeHands))
                    .orElse(null);
        }
        outbound.flush();
        dial();
    }

    /**
     * Returns how many bytes this connection has queued on the link. A pending connection attempt adds the size of a
     * SYN.
     */
    long pendingOn(LinkState link) {
        if (inbound == null) {
            return LinkState.SYN_BYTES + (link == route.forward() ? outbound.queuedBytes() : 0);
        }
        return link == route.forward() ? outbound.queuedBytes() : inbound.queuedBytes();
    }

    /** Marks the packets that each socket sends, data and acknowledgements alike, with the losses of their link. */
    void mark() {
        near.mark(route.backward().marks());
        if (far != null) {
            far.mark(route.forward().marks() | typeOfService);
        }
    }

    /** Resumes connecting or delivery after an impairment on either link has been healed. */
    void resume() {
        if (inbound == null) {
            dial();
            shakeHands();
            return;
        }
        outbound.flush();
        if (!closed) {
            inbound.flush();
        }
    }

    /** Reschedules the connection attempt and the queued data after a delay impairment on the link has been healed. */
    void reschedule(LinkState link) {
        dialAt = null;
        if (link == route.forward()) {
            outbound.reschedule();
        }
        if (link == route.backward() && inbound != null) {
            inbound.reschedule();
        }
    }

    private void dial() {
        if (closed
                || far != null
                || route.forward().dropped()
                || route.backward().dropped()) {
            return;
        }
        if (route.forward().refusing() || route.backward().refusing()) {
            reset();
            return;
        }
        long now = System.nanoTime();
        if (dialAt == null) {
            dialAt = now + route.forward().lagNanos() + route.backward().lagNanos();
        }
        if (dialAt - now > 0) {
            loop.at(dialAt, this::dial);
            return;
        }
        try {
            SocketChannel channel = SocketChannel.open(StandardProtocolFamily.INET);
            far = new ProxySocket(channel, loop, this::farReady);
            mark();
            if (channel.connect(route.target())) {
                onConnected(far);
                return;
            }
            far.setInterest(SelectionKey.OP_CONNECT, true);
        } catch (IOException e) {
            reset();
        }
    }

    private void onConnected(ProxySocket target) {
        target.setInterest(SelectionKey.OP_CONNECT, false);
        connected = true;
        if (handshake == null) {
            open(target);
        } else {
            shakeHands();
        }
    }

    /** Continues the handshake, of which nothing passes while either link is dropped. */
    private void shakeHands() {
        Handshake current = handshake;
        if (closed || current == null) {
            return;
        }
        ProxySocket target = connected ? far : null;
        if (target != null && (route.forward().dropped() || route.backward().dropped())) {
            target.awaitOnly(0);
            target = null;
        }
        if (target != null && !greeted) {
            greeted = true;
            try {
                near.write(bytes(route.greeting())); // an unused socket has room for it
            } catch (IOException e) {
                reset();
                return;
            }
        }
        switch (current.advance(target)) {
            case WAIT -> {}
            case RESET -> reset();
            case REDIAL -> redial();
            case REDIAL_AND_PASS -> {
                connected = false;
                pass(current);
                redial();
            }
            case PASS -> pass(current);
            case OPEN -> {
                handshake = null;
                // Data may have arrived together with the end of a handshake.
                open(Objects.requireNonNull(target)).readable();
                if (!closed) {
                    outbound.readable();
                }
            }
        }
    }

    /** Ends the handshake, and carries the connection's bytes as they are. */
    private void pass(Handshake abandoned) {
        handshake = null;
        if (abandoned.hello().hasRemaining()) {
            outbound.prepend(abandoned.hello());
        }
        outbound.flush();
        if (connected) {
            open(Objects.requireNonNull(far));
        }
    }

    private void redial() {
        Objects.requireNonNull(far).close();
        far = null;
        connected = false;
        dial();
    }

    /** Starts both pipes, and returns the one from the target. */
    private Pipe open(ProxySocket target) {
        inbound = new Pipe(this, loop, route.backward(), target);
        if (!greeted && !route.greeting().isEmpty()) {
            inbound.prepend(bytes(route.greeting()));
        }
        inbound.observe(observer.accepted());
        inbound.open(near);
        outbound.open(target);
        return inbound;
    }

    private void nearReady(SelectionKey key) {
        if (handshake != null) {
            shakeHands();
            return;
        }
        if (key.isReadable()) {
            outbound.readable();
            if (inbound == null && outbound.ended()) {
                // The initiator has given up. Connecting later would deliver a stale request.
                close();
            }
        }
        if (!closed && key.isValid() && key.isWritable() && inbound != null) {
            inbound.flush();
        }
    }

    private void farReady(SelectionKey key) {
        ProxySocket target = far;
        if (target == null) {
            return;
        }
        if (key.isConnectable()) {
            try {
                if (target.channel().finishConnect()) {
                    onConnected(target);
                }
            } catch (IOException e) {
                reset();
            }
            return;
        }
        if (handshake != null) {
            if (handshake.hello().hasRemaining()) {
                shakeHands();
            } else {
                pass(handshake); // the target has spoken first, or closed
            }
            return;
        }
        if (key.isReadable() && inbound != null) {
            inbound.readable();
        }
        if (!closed && key.isValid() && key.isWritable()) {
            outbound.flush();
        }
    }

    /** Handles the failure of a pipe's destination by sending its source a reset over the opposite pipe. */
    void onPipeBroken(Pipe pipe) {
        if (closed || inbound == null) {
            return;
        }
        Pipe other = pipe == outbound ? inbound : outbound;
        other.fail();
        pipeFinished();
    }

    void pipeFinished() {
        if (!closed && inbound != null && outbound.finished() && inbound.finished()) {
            close();
        }
    }

    boolean closed() {
        return closed;
    }

    /** Resets both ends. */
    void reset() {
        if (closed) {
            return;
        }
        unregister();
        if (inbound == null) {
            // On a real network, the initiator would repeat its SYN if the refusal were lost. Here its handshake has
            // succeeded, so it could wait forever for the target's greeting.
            near.mark(0);
        }
        near.reset();
        if (far != null) {
            far.reset();
        }
    }

    private void close() {
        unregister();
        near.close();
        if (far != null) {
            far.close();
        }
    }

    private void unregister() {
        closed = true;
        route.forward().leave(this);
        route.backward().leave(this);
    }

    /**
     * The target of a connection and the links that it crosses.
     *
     * @param forward the link from the initiator to the target
     * @param backward the link from the target to the initiator
     * @param target the real address of the target
     * @param observer creates the observer of each connection
     * @param preamble sent to the target before any other data, as ISO-8859-1
     * @param greeting sent to the initiator once the target has accepted, as ISO-8859-1
     * @param tls supplies a value if the proxy terminates TLS on this route
     */
    record Route(
            LinkState forward,
            LinkState backward,
            InetSocketAddress target,
            Supplier<Tappable.Flow> observer,
            String preamble,
            String greeting,
            Supplier<Optional<Termination>> tls) {}

    /** The nodes at the ends of a route, and their keys. */
    record Termination(Link link, KeyRing keys) {}

    static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.ISO_8859_1));
    }
}
