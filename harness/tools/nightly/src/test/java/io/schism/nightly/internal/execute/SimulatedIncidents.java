package io.schism.nightly.internal.execute;

import io.schism.base.spi.json.Json;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.Effect;
import io.schism.checkers.spi.availability.AvailabilityMetrics;
import io.schism.nemesis.plan.FaultLabel;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import io.schism.nemesis.spi.run.OrdinaryIncident;
import io.schism.results.spi.spec.FaultPlan;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.RunStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Stores what a run of incidents would, for a {@link SimulatedCampaign}. The outage of the n-th fault is n seconds. */
final class SimulatedIncidents {
    static final List<String> MEMBERS = List.of("n1", "n2", "n3");

    /** The number of faults after which a run gives up. */
    int maxFaults = Integer.MAX_VALUE;

    Set<OrdinaryIncident> unverified = Set.of();

    /** The incidents after which no client is served. */
    Set<OrdinaryIncident> unserved = Set.of();

    private record Fault(OrdinaryIncident incident, List<String> targets) {}

    /** Returns the incidents of a test; none if it has another plan. */
    static List<OrdinaryIncident> of(TestSpec test) {
        return test.find(TestKey.PLAN).orElse(null) instanceof FaultPlan.Reference(String name)
                        && name.startsWith(TestSpec.BUILTIN + OrdinaryIncident.ID)
                ? Stream.of(name.split("-"))
                        .flatMap(id -> OrdinaryIncident.withId(id).stream())
                        .toList()
                : List.of();
    }

    /** Writes the fault log of a run, and returns the result of its availability checker. */
    CheckResult store(Path run, TestSpec test) throws IOException {
        List<String> lines = new ArrayList<>();
        CheckResult availability = play(of(test), lines);
        Files.write(RunStore.open(run).faultsFile(), lines);
        return availability;
    }

    /**
     * Returns shell commands for a stand-in of Schism. In a run of incidents, they write the log of all incidents, and
     * set {@code $checkers} to the entry of the availability checker.
     */
    String script() {
        List<String> lines = new ArrayList<>();
        CheckResult result = play(List.of(OrdinaryIncident.values()), lines);
        return """
                if grep -q builtin:incidents "$last/../last-test.yaml"; then
                  echo '%s' > "$run/faults.jsonl"
                  checkers='{"checker": "availability", "verdict": "valid", "reason": "", "details": %s, "evidence": [], "parts": []}'
                fi
                """.formatted(String.join("\n", lines), Json.line(result.details()));
    }

    private CheckResult play(List<OrdinaryIncident> incidents, List<String> lines) {
        List<AvailabilityMetrics.Downtime> downtimes = new ArrayList<>();
        for (Fault fault : incidents.stream()
                .flatMap(SimulatedIncidents::faultsOf)
                .limit(maxFaults)
                .toList()) {
            int id = downtimes.size() + 1;
            lines.addAll(lines(id, fault));
            downtimes.add(new AvailabilityMetrics.Downtime(
                    new AvailabilityMetrics.Injection(id, "", "", fault.targets, 0.0, 0.0, true),
                    1000.0 * id,
                    unserved.contains(fault.incident) ? null : Double.valueOf(0),
                    Optional.empty(),
                    Optional.empty(),
                    new AvailabilityMetrics.Windows(null, null, null),
                    Map.of(),
                    Optional.empty()));
        }
        return CheckResult.of(
                "availability",
                Verdict.VALID,
                "simulated",
                new AvailabilityMetrics(
                        null, null, null, Optional.empty(), Optional.empty(), null, 0, Map.of(), downtimes));
    }

    private static Stream<Fault> faultsOf(OrdinaryIncident incident) {
        return incident == OrdinaryIncident.ROLLING_RESTART
                ? MEMBERS.stream().map(member -> new Fault(incident, List.of(member)))
                : Stream.of(new Fault(incident, incident.hitsEveryMember() ? MEMBERS : List.of("n1")));
    }

    private List<String> lines(int id, Fault fault) {
        FaultLabel label = FaultLabel.parse(fault.incident.fault());
        long start = Duration.ofSeconds(5L * id).toNanos();
        long hold = Duration.ofSeconds(1).toNanos();
        Map<String, Object> common = Map.of(
                "id", id,
                "fault", label.fault(),
                "variant", label.variant(),
                "name", fault.incident.fault(),
                "targets", fault.targets,
                "effects",
                        FaultCatalog.standard().effects(label.fault(), label.variant()).stream()
                                .map(Effect::id)
                                .toList());
        return Stream.<Map<String, Object>>of(
                        Map.of("event", "planned", "time", 0, "at", start, "hold", hold, "seed", id),
                        Map.of("event", "begun", "time", start),
                        Map.of("event", "evidence", "time", start, "verified", !unverified.contains(fault.incident)),
                        Map.of("event", "healed", "time", start + hold))
                .map(event -> {
                    Map<String, Object> line = new HashMap<>(common);
                    line.putAll(event);
                    return Json.line(line);
                })
                .toList();
    }
}
