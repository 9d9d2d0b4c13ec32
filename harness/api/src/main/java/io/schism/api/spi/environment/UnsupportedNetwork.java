package io.schism.api.spi.environment;

import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.LinkImpairment;
import io.schism.nemesis.control.NetworkControl;
import java.util.Collection;
import java.util.Optional;

/**
 * The network control of an environment that supports no network faults. Immutable.
 *
 * @param reason why every impairment is unsupported, with a hint
 */
public record UnsupportedNetwork(String reason) implements NetworkControl {
    @Override
    public Optional<String> unsupportedReason(LinkImpairment impairment) {
        return Optional.of(reason);
    }

    @Override
    public ActiveLinkImpairment impair(LinkImpairment impairment, Collection<Link> links) {
        throw new FaultException(reason);
    }
}
