package io.schism.nightly.internal.store;

import io.schism.checkers.spi.availability.AvailabilityMetrics;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.nemesis.spi.run.OrdinaryIncident;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Extracts and reads the {@linkplain RunExecution#metrics metrics} of a run about its {@link OrdinaryIncident}s. */
public final class IncidentOutages {
    /** The prefix of an incident's longest unavailability in milliseconds. The incident's id follows it. */
    private static final String OUTAGE = "incidentOutageMs.";

    private IncidentOutages() {}

    /**
     * Returns a metric for each incident whose faults were verified and healed, and after which clients were served.
     *
     * @param members the names of the nodes
     */
    public static Map<String, Double> metrics(
            List<String> members, List<FaultPeriod> faults, AvailabilityMetrics availability) {
        Map<String, Double> metrics = new HashMap<>();
        for (OrdinaryIncident incident : OrdinaryIncident.values()) {
            List<FaultPeriod> own = faults.stream()
                    .filter(fault -> OrdinaryIncident.of(fault).equals(Optional.of(incident)))
                    .filter(fault -> fault.verified()
                            && fault.healed() != null
                            && fault.problem().isEmpty())
                    .toList();
            List<Double> outages = own.stream()
                    .flatMap(fault -> availability.faults().stream()
                            .filter(each -> each.fault().id() == fault.id() && each.recoveryMs() != null))
                    .flatMap(each -> Stream.ofNullable(each.downtimeMs()))
                    .toList();
            List<String> hit =
                    own.stream().flatMap(fault -> fault.targets().stream()).toList();
            if (outages.size() == own.size() && (!incident.hitsEveryMember() || hit.containsAll(members))) {
                outages.forEach(millis -> metrics.merge(OUTAGE + incident.id(), millis, Math::max));
            }
        }
        return metrics;
    }

    /** Returns the outage that an incident has caused; empty unless a conclusive or failing run has checked it. */
    public static Optional<Duration> of(OrdinaryIncident incident, CampaignRun run) {
        return Optional.ofNullable(run.execution().metrics().get(OUTAGE + incident.id()))
                .filter(_ -> !run.inconclusive() || run.hasFailure())
                .map(millis -> Duration.ofMillis(Math.round(millis)));
    }
}
