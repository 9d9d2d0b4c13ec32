package io.schism.grpc.spi;

import java.net.InetSocketAddress;
import java.time.Duration;

/** A system that opens gRPC channels to its nodes, with the certificates and the user that they require. */
@FunctionalInterface
public interface ChannelSource {
    /** Opens a channel whose calls have a timeout. The caller closes it. */
    PinnedChannel channel(InetSocketAddress address, Duration timeout);
}
