package io.schism.nemesis.control;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;

/** Impairs traffic between nodes, and between clients and nodes. Impairments may overlap. Thread-safe. */
public interface NetworkControl {
    /** Returns why the impairment is unsupported, with a hint, or empty if it is supported. Called before the run. */
    Optional<String> unsupportedReason(LinkImpairment impairment);

    /**
     * Applies the impairment to the links until the returned handle is closed. Impairments on the same link stack.
     *
     * @throws io.schism.nemesis.FaultException on failure, in which case no link is left impaired
     */
    ActiveLinkImpairment impair(LinkImpairment impairment, Collection<Link> links);

    /**
     * Sends probes (test messages) between the nodes of these links and waits up to 500 ms for the responses. The
     * system under test never sees the probes.
     *
     * @return the results, or empty if probing is unsupported or all links are client links
     */
    default Optional<ProbeResults> probe(Collection<Link> links) {
        return Optional.empty();
    }

    /**
     * Describes the mechanism that injects packet faults and why it was chosen, for the {@code doctor} command. Empty
     * if the environment has only one mechanism.
     */
    default Optional<String> mechanism() {
        return Optional.empty();
    }

    /** Returns the bytes that have been sent on each link, delivered or not. Empty if they are not counted. */
    default Map<Link, Long> bytesSent() {
        return Map.of();
    }

    /** An active link impairment. */
    interface ActiveLinkImpairment extends AutoCloseable {
        /** Returns the amount of traffic affected so far, measured in {@link #unit()}. */
        long affected();

        /** Returns the unit of {@link #affected()}, such as {@code bytes} or {@code packets}. */
        String unit();

        /** Explains why this active impairment saw no traffic. Empty if it saw traffic, or if that is unknown. */
        default Optional<String> idleReason() {
            return Optional.empty();
        }

        /** Returns what to check if this impairment affected no traffic. Empty by default. */
        default Optional<String> noTrafficHint() {
            return Optional.empty();
        }

        /** Removes this impairment, leaving others active. Idempotent. */
        @Override
        void close();
    }
}
