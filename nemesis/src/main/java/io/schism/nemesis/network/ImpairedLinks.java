package io.schism.nemesis.network;

import io.schism.nemesis.Healing;
import io.schism.nemesis.Plurals;
import io.schism.nemesis.Proof;
import io.schism.nemesis.target.Link;
import io.schism.nemesis.target.NetworkControl;
import io.schism.nemesis.target.NetworkControl.Imposed;
import io.schism.nemesis.target.ProbeAnswers;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The active fault for all link impairments. Verifies the fault by the amount of affected traffic and, if supported, by
 * probes. A partition is verified only if no probe succeeds.
 */
record ImpairedLinks(Imposed imposed, String verb, Collection<Link> links, NetworkControl network, Probing probing)
        implements Healing {
    /** The role of probes in the verification. */
    enum Probing {
        /** Sends no probes, because they might be the only affected traffic. */
        NONE,
        /** Sends probes and reports how many succeeded. */
        ANSWERED_OR_NOT,
        /** Sends probes, and fails the verification if any succeeds. */
        SILENCE
    }

    @Override
    public Proof prove() {
        // Probe first, so that the probes count as affected traffic and verify a cut on an otherwise idle link.
        Optional<ProbeAnswers> probe = probing == Probing.NONE ? Optional.empty() : network.probe(links);
        long affected = imposed.affected();
        Map<String, Object> measures = new LinkedHashMap<>();
        measures.put("affected", affected);
        measures.put("unit", imposed.unit());
        measures.put("links", links.stream().sorted().map(Link::toString).toList());
        probe.ifPresent(reach -> measures.put("probes", reach.measures()));
        Optional<String> idle = imposed.idle();
        if (idle.isPresent()) {
            return new Proof(false, true, idle.get(), measures);
        }
        boolean refuted =
                probing == Probing.SILENCE && probe.map(ProbeAnswers::answered).orElse(0L) > 0;
        return new Proof(
                affected > 0 && !refuted,
                Plurals.countOf(affected, imposed.unit()) + " " + verb + " on " + Plurals.count(links.size(), "link")
                        + probe.map(reach -> "; " + reach.sentence()).orElse(""),
                measures);
    }

    /** Probes the links before the fault is injected, as a baseline. */
    static Map<String, Object> before(NetworkControl network, Collection<Link> links) {
        return network.probe(links)
                .<Map<String, Object>>map(reach -> Map.of("probes", reach.measures()))
                .orElse(Map.of());
    }

    @Override
    public void close() {
        imposed.close();
    }
}
