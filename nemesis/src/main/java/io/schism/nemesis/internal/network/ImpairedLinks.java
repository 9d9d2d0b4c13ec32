package io.schism.nemesis.internal.network;

import io.schism.base.spi.text.Formats;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Verification;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.NetworkControl;
import io.schism.nemesis.control.NetworkControl.ActiveLinkImpairment;
import io.schism.nemesis.control.ProbeResults;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The handle of an injected link impairment, shared by partitions, packet faults and resets. Verifies the fault by the
 * amount of affected traffic and, if supported, by sending probes. A partition is verified only if no probe succeeds.
 */
record ImpairedLinks(
        ActiveLinkImpairment impairment, String verb, Collection<Link> links, NetworkControl network, Probing probing)
        implements ActiveFault {
    /** How probes (test messages sent between the nodes) are used to verify the fault. */
    enum Probing {
        /** Sends no probes, because a fault that affected only the probes would wrongly count as verified. */
        NONE,
        /** Sends probes and reports how many succeeded. */
        INFORMATIONAL,
        /** Sends probes, and fails the verification if any succeeds. */
        MUST_FAIL
    }

    @Override
    public Verification verify() {
        // Probe first, so that the probes count as affected traffic and verify a cut on an otherwise idle link.
        Optional<ProbeResults> probe = probing == Probing.NONE ? Optional.empty() : network.probe(links);
        long affected = impairment.affected();
        Map<String, Object> measurements = new LinkedHashMap<>();
        measurements.put("affected", affected);
        measurements.put("unit", impairment.unit());
        measurements.put("links", links.stream().sorted().map(Link::toString).toList());
        probe.ifPresent(results -> measurements.put("probes", results.measurements()));
        Optional<String> idle = impairment.idleReason();
        if (idle.isPresent()) {
            return new Verification(false, true, idle.get(), measurements);
        }
        boolean refuted = probing == Probing.MUST_FAIL
                && probe.map(ProbeResults::succeeded).orElse(0L) > 0;
        return new Verification(
                affected > 0 && !refuted,
                Formats.countOf(affected, impairment.unit()) + " " + verb + " on " + Formats.count(links.size(), "link")
                        + probe.map(results -> "; " + results.describe()).orElse("")
                        + impairment
                                .noTrafficHint()
                                .filter(hint -> affected == 0)
                                .map(hint -> "; " + hint)
                                .orElse(""),
                measurements);
    }

    @Override
    public void close() {
        impairment.close();
    }
}
