package io.schism.local.internal;

import io.schism.api.environment.InternalFailure;
import io.schism.api.spi.tap.PeerKeys;
import io.schism.api.spi.tap.Tappable;
import io.schism.local.internal.proxy.LinkProxy;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.LinkImpairment;
import io.schism.nemesis.control.Node;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;

/** The proxy of the local environment, in front of nodes that another environment runs. Thread-safe. */
final class LentProxy implements Tappable.Relay {
    private final Ports ports = Ports.ofThisMachine();
    private final LinkProxy proxy = LinkProxy.of(List.of(), new SplittableRandom());

    @Override
    public void tap(Tappable.Tap tap) {
        proxy.tap(tap);
    }

    @Override
    public void terminateTls(PeerKeys.Source keys) {
        proxy.terminateTls(keys);
    }

    @Override
    public Optional<Tappable.Bypass> tlsPassedThrough() {
        return proxy.tlsPassedThrough();
    }

    @Override
    public synchronized InetSocketAddress openClientPort(Node node, InetSocketAddress target) {
        InetSocketAddress at = Ports.loopback(ports.next());
        proxy.addNode(node);
        proxy.openClientPort(node, at, target);
        return at;
    }

    @Override
    public void moveClientPort(Node node, InetSocketAddress target) {
        proxy.moveClientPort(node, target);
    }

    @Override
    public synchronized int openPeerPort(
            Node node,
            Function<InetAddress, InetSocketAddress> targets,
            Function<InetAddress, Optional<Sender>> senders) {
        InetSocketAddress at = new InetSocketAddress("0.0.0.0", ports.next());
        proxy.addNode(node);
        proxy.openPeerPort(node, at, targets, senders);
        return at.getPort();
    }

    @Override
    public void reachable(Node node, boolean running) {
        proxy.reachable(node, running);
    }

    @Override
    public Optional<InternalFailure> defect() {
        return proxy.defect();
    }

    @Override
    public Optional<String> unsupportedReason(LinkImpairment impairment) {
        // The proxy can lose only packets that stay on the loopback interface.
        return impairment instanceof LinkImpairment.Loss
                ? Optional.of("the proxy carries TCP streams, not packets")
                : proxy.unsupportedReason(impairment);
    }

    @Override
    public ActiveLinkImpairment impair(LinkImpairment impairment, Collection<Link> links) {
        return proxy.impair(impairment, links);
    }

    @Override
    public Map<Link, Long> bytesSent() {
        return proxy.bytesSent();
    }

    @Override
    public synchronized void close() {
        proxy.close();
        ports.close();
    }
}
