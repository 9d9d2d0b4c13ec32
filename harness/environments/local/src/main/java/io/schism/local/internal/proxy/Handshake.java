package io.schism.local.internal.proxy;

import io.schism.api.spi.tap.PeerKeys;
import io.schism.base.spi.thread.Deadline;
import io.schism.nemesis.control.Link;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The start of a connection between two nodes that may use TLS. Confined to the event loop.
 *
 * <p>The proxy keeps the initiator's hello, and first shakes hands with the target, as the initiator. It then answers
 * as the target, with the version and the cipher suite that the target has chosen, and asks for a certificate if the
 * target did. If the initiator has not offered that suite, the proxy dials again without it. So both handshakes succeed
 * only if the nodes would have agreed by themselves.
 *
 * <p>A failure with keys that have never worked may be the proxy's own, so the link is passed through from then on. A
 * failure with keys that have worked is the nodes' decision, as when a skewed clock makes a certificate expire.
 */
final class Handshake {
    private static final byte HANDSHAKE_RECORD = 22;
    private static final int HEADER_BYTES = 5;
    private static final Duration MAX_IDLE_TIME = Duration.ofSeconds(1);

    /** What the connection must do next. */
    enum Next {
        WAIT,
        /** Carry the bytes as they are, starting with the {@link #hello}. */
        PASS,
        /** Like {@link #PASS}, but over a new connection to the target. */
        REDIAL_AND_PASS,
        /** Continue this handshake over a new connection to the target. */
        REDIAL,
        /** Carry plain text: both sockets now encrypt. */
        OPEN,
        RESET
    }

    private final EventLoop loop;
    private final KeyRing ring;
    private final Link link;
    private final int port;
    private final ProxySocket near;
    private final Runnable wake;
    private final ByteBuffer hello = ByteBuffer.allocate(TlsLayer.BUFFER_BYTES / 2);
    private final Set<String> refusedSuites = new HashSet<>();
    private KeyRing.@Nullable Entry ofTarget;
    private KeyRing.@Nullable Entry ofInitiator;

    /** Set while keys are being loaded, during which the target may close its idle connection. */
    private @Nullable Deadline targetPatience;

    private @Nullable Side dialing;
    private @Nullable Side answering;

    private record Side(StandIn standIn, TlsLayer tls) {}

    /** Creates a handshake with a port of the link's target. It calls {@code wake} when keys have been loaded. */
    Handshake(EventLoop loop, KeyRing ring, Link link, int port, ProxySocket near, Runnable wake) {
        this.loop = loop;
        this.ring = ring;
        this.link = link;
        this.port = port;
        this.near = near;
        this.wake = wake;
    }

    /** Returns the bytes that have been read from the initiator. */
    ByteBuffer hello() {
        return hello.duplicate().flip();
    }

    /**
     * Continues as far as possible.
     *
     * @param far the socket to the target, or null while it is not connected or the links hold all bytes
     */
    Next advance(@Nullable ProxySocket far) {
        try {
            Next next = answering == null ? readHello() : Next.WAIT;
            near.awaitOnly(answering == null && hello.hasRemaining() ? SelectionKey.OP_READ : 0);
            if (next != Next.WAIT || far == null) {
                return next;
            }
            // A target that speaks before the initiator does not use TLS.
            far.awaitOnly(hello.position() == 0 ? SelectionKey.OP_READ : 0);
            return hasHello() ? withKeys(far) : Next.WAIT;
        } catch (IOException e) {
            return Next.RESET;
        }
    }

    private Next readHello() throws IOException {
        boolean ended = near.channel().read(hello) < 0;
        if (hello.position() == 0 ? ended : hello.get(0) != HANDSHAKE_RECORD || !hello.hasRemaining()) {
            return dialing == null ? Next.PASS : Next.REDIAL_AND_PASS;
        }
        return ended ? Next.RESET : Next.WAIT;
    }

    private boolean hasHello() {
        return hello.position() >= HEADER_BYTES && hello.position() >= HEADER_BYTES + hello.getChar(3);
    }

    private Next withKeys(ProxySocket far) throws IOException {
        if (dialing == null && ring.isOpaque(link)) {
            return Next.PASS;
        }
        if (ofTarget == null) {
            ofTarget = ring.entry(link.to(), wake);
        }
        KeyRing.Entry target = ofTarget;
        if (target.keys.isEmpty()) {
            return withoutKeys(target);
        } else if (!target.keys.get().ports().contains(port)) {
            return Next.PASS;
        }
        if (ofInitiator == null) {
            ofInitiator = ring.entry(link.from(), wake);
        }
        KeyRing.Entry initiator = ofInitiator;
        if (initiator.keys.isEmpty()) {
            return withoutKeys(initiator);
        }
        if (dialing == null && targetPatience != null && targetPatience.passed()) {
            targetPatience = null;
            return Next.REDIAL;
        }
        targetPatience = null;
        try {
            Next next = shakeHands(
                    far, initiator.keys.get().client(), target.keys.get().server());
            if (next == Next.OPEN) {
                target.answered = true;
                initiator.dialed = true;
                ring.terminated();
            }
            return next;
        } catch (SSLException e) {
            return refused(initiator, target, e);
        }
    }

    private Next withoutKeys(KeyRing.Entry entry) {
        if (!entry.loaded) {
            targetPatience = targetPatience == null ? Deadline.after(MAX_IDLE_TIME) : targetPatience;
            return Next.WAIT;
        }
        entry.problem.ifPresent(problem -> ring.giveUp(link, problem));
        return entry.problem.isPresent() ? Next.PASS : Next.RESET;
    }

    private Next shakeHands(ProxySocket far, Optional<PeerKeys.Identity> client, Optional<PeerKeys.Identity> server)
            throws IOException {
        if (dialing == null) {
            dialing = dial(far, new StandIn(client, server));
        }
        Side out = dialing;
        if (answering == null && !step(far, out.tls)) {
            return Next.WAIT;
        }
        if (answering == null) {
            answering = answer(out, new StandIn(server, client));
        }
        Side in = answering;
        if (!step(near, in.tls)) {
            return Next.WAIT;
        }
        far.secure(out.tls);
        near.secure(in.tls);
        return Next.OPEN;
    }

    private boolean step(ProxySocket socket, TlsLayer tls) throws IOException {
        boolean done = tls.handshake(loop.scratch());
        socket.awaitOnly(done ? 0 : tls.blocked() ? SelectionKey.OP_WRITE : SelectionKey.OP_READ);
        return done;
    }

    private Side dial(ProxySocket far, StandIn initiator) throws SSLException {
        SSLEngine engine = initiator.engine(true);
        engine.setEnabledCipherSuites(Stream.of(engine.getEnabledCipherSuites())
                .filter(suite -> !refusedSuites.contains(suite))
                .toArray(String[]::new));
        return new Side(initiator, new TlsLayer(far.channel(), engine, ByteBuffer.allocate(0)));
    }

    private Side answer(Side out, StandIn target) throws SSLException {
        SSLSession agreed = out.tls.engine().getSession();
        SSLEngine engine = target.engine(false);
        engine.setEnabledProtocols(new String[] {agreed.getProtocol()});
        engine.setEnabledCipherSuites(new String[] {agreed.getCipherSuite()});
        engine.setNeedClientAuth(out.standIn.asked());
        return new Side(target, new TlsLayer(near.channel(), engine, hello()));
    }

    private Next refused(KeyRing.Entry initiator, KeyRing.Entry target, SSLException cause) {
        Side out = dialing;
        Side in = answering;
        dialing = null;
        answering = null;
        boolean canRepeat = in == null || !in.tls.spoke();
        if (out != null && out.standIn.surprised() && target.answered) {
            ring.forget(link.to(), target);
            ofTarget = null;
            return Next.REDIAL;
        } else if (in != null && in.standIn.surprised() && initiator.dialed) {
            ring.forget(link.from(), initiator);
            return Next.RESET;
        } else if (out != null && in != null && canRepeat) {
            refusedSuites.add(out.tls.engine().getSession().getCipherSuite());
            return Next.REDIAL;
        } else if (target.answered && initiator.dialed) {
            return Next.RESET;
        }
        ring.giveUp(
                link,
                "the proxy's handshake from " + link.from() + " to " + link.to() + " failed: " + cause.getMessage());
        return canRepeat ? Next.REDIAL_AND_PASS : Next.RESET;
    }
}
