package io.schism.results.spi.store;

import io.schism.base.spi.json.Json;
import io.schism.checkers.history.Effect;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.plan.PlannedFault.Trigger;
import io.schism.nemesis.spi.lifecycle.FaultEvent;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Aborted;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Begun;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Evidence;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Healed;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Planned;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Triggered;
import io.schism.nemesis.spi.lifecycle.NemesisProblem;
import io.schism.results.spi.format.FaultLine;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Converts the events of faults to the lines of {@code faults.jsonl}. */
public final class FaultLines {
    private FaultLines() {}

    /** Returns the line of an event. Its measurements have the types with which they are read back. */
    public static FaultLine of(FaultEvent event) {
        Optional<PlannedFault> planned = as(event, Planned.class).map(_ -> event.planned());
        Optional<Triggered> triggered = as(event, Triggered.class);
        Optional<Aborted> aborted = as(event, Aborted.class);
        Optional<Begun> begun = as(event, Begun.class);
        Optional<Evidence> evidence = as(event, Evidence.class);
        Optional<Healed> healed = as(event, Healed.class);
        Optional<NemesisProblem> problem = as(event, NemesisProblem.class);
        Optional<Duration> latency = begun.map(Begun::latency).or(() -> healed.map(Healed::latency));
        return new FaultLine(
                event.id(),
                event.event(),
                event.time(),
                event.planned().fault(),
                event.planned().variant(),
                event.effects().stream().map(Effect::id).toList(),
                event.name(),
                names(event.targets()),
                nanos(planned.map(PlannedFault::at)),
                nanos(planned.map(PlannedFault::hold)),
                planned.map(PlannedFault::seed).orElse(null),
                planned.map(PlannedFault::parameters).orElse(Map.of()),
                planned.flatMap(PlannedFault::on).map(Trigger::fields).orElse(Map.of()),
                planned.flatMap(PlannedFault::until).map(Trigger::fields).orElse(Map.of()),
                triggered.map(Triggered::fired).orElse(null),
                as(event, FaultEvent.Skipped.class)
                        .map(FaultEvent.Skipped::reason)
                        .orElse(""),
                nanos(latency.or(() -> aborted.map(Aborted::latency))),
                nanos(begun.map(Begun::late)),
                begun.map(it -> members(it.before())).orElse(null),
                begun.map(it -> names(it.down())).orElse(List.of()),
                begun.stream().flatMap(it -> it.cut().stream()).map(Link::ends).toList(),
                begun.map(it -> names(it.chosen())).orElse(List.of()),
                aborted.map(Aborted::rolledBack).orElse(null),
                healed.map(Healed::attempts).orElse(null),
                latency.map(time -> time.toNanos() / 1e6).orElse(null),
                evidence.map(Evidence::verified).orElse(null),
                evidence.map(Evidence::message)
                        .or(() -> triggered.map(Triggered::message))
                        .orElse(null),
                evidence.map(it -> Json.members(it.measurements())).orElse(null),
                problem.map(it -> it.kind().id()).orElse(""),
                problem.map(NemesisProblem::message).orElse(""));
    }

    private static <D extends FaultEvent.Details> Optional<D> as(FaultEvent event, Class<D> type) {
        return Optional.of(event.what()).filter(type::isInstance).map(type::cast);
    }

    private static @Nullable Long nanos(Optional<Duration> time) {
        return time.map(Duration::toNanos).orElse(null);
    }

    private static List<String> names(List<Node> nodes) {
        return nodes.stream().map(Node::name).toList();
    }

    private static Map<String, Object> members(FaultEvent.Before before) {
        Map<String, Object> members = new LinkedHashMap<>(before.processes());
        Optional.ofNullable(before.probes()).ifPresent(probes -> members.put("probes", probes.measurements()));
        Optional.ofNullable(before.unseen()).ifPresent(reason -> members.put("unseen", reason));
        return members;
    }
}
