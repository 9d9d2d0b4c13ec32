package io.schism.api.spi.tap;

/**
 * A {@link io.schism.api.system.Database} that supplies the decoder of its peer traffic, because that depends on the
 * release under test. No other {@link WireProtocol} is offered its connections.
 */
public interface WireProtocolSource {
    /** Returns the protocol of this build. Must be cheap, because it is also called outside of runs. */
    WireProtocol wireProtocol();
}
