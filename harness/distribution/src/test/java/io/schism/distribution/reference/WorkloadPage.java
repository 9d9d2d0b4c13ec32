package io.schism.distribution.reference;

import io.schism.api.spi.system.Documented;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.SystemWorkloads;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.SessionWorkload.Description;
import io.schism.workloads.spi.FinalReads;
import io.schism.workloads.spi.catalog.Workloads;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Generates {@code workloads.md} from the {@link Workloads}. */
final class WorkloadPage {
    /** What a workload never sends if its description lists all of its requests. */
    private static final String IMPLIED = "any other request";

    private WorkloadPage() {}

    static String text() {
        StringBuilder page = new StringBuilder("""
            # Workloads

            `./schism test --workload NAME` chooses what clients do and which checkers are used. `./schism check FILE --workload NAME`
            checks a recorded history in the same way.

            """);
        builtIn(false).stream()
                .collect(Collectors.groupingBy(
                        WorkloadPage::systems,
                        LinkedHashMap::new,
                        Collectors.mapping(workload -> link(workload.name()), Collectors.joining(", "))))
                .forEach((systems, links) -> page.append("- **%s**: %s\n".formatted(systems, links)));
        page.append("""

            Your own system can also have [`fencing`](../how-to/test-your-own-system.md#write-the-client), which checks a lock's tokens.

            At the end of a run, all faults are healed, and *final reads* detect writes that were lost late or on keys that are no longer used. They take at most 30 seconds.
            `register`, `versioned-register`, `append` and `wr` read every key from every node that has clients, or from fewer nodes if that would take more than %s operations.
            `final-reads` in the verdict counts the reads and names the keys that were not read.
            """.formatted(String.format(Locale.ROOT, "%,d", FinalReads.MAX_READS)));
        Map<Description, String> headings = new HashMap<>();
        builtIn(false).forEach(workload -> page.append(section(workload.name(), workload, headings)));
        page.append("""

            # Workloads of the lessons

            The clients of these workloads have a deliberate bug, so an *invalid* run says nothing about the system. The [lessons](../learn/README.md) explain them.

            """);
        builtIn(true)
                .forEach(workload -> page.append("- `%s`: Clients %s.\n"
                        .formatted(workload.name(), workload.description().clients())));
        SystemPage.documented().stream()
                .filter(system -> !SystemWorkloads.of(system).workloads().equals(Workloads.all()))
                .forEach(system -> page.append(systemSpecificWorkloads(system, headings)));
        return page.toString();
    }

    private static List<SessionWorkload> builtIn(boolean lessons) {
        return Workloads.all().stream()
                .filter(workload -> workload.description().lesson() == lessons)
                .toList();
    }

    /** Describes the workloads specific to one system. Headings include the system, because names may collide. */
    private static String systemSpecificWorkloads(DatabaseProvider system, Map<Description, String> headings) {
        StringBuilder text = new StringBuilder("\n# Workloads of " + system.name() + "\n");
        SystemWorkloads.of(system)
                .workloads()
                .forEach(workload -> text.append(section(system.name() + " " + workload.name(), workload, headings)));
        return text.toString();
    }

    /** Names the systems whose default client supports a workload. The other workloads need a client library. */
    private static String systems(SessionWorkload workload) {
        String systems = SystemPage.documented().stream()
                .filter(system ->
                        ((Documented) system).defaultCapabilities().containsAll(workload.requiredCapabilities()))
                .map(DatabaseProvider::name)
                .collect(Collectors.joining(", "));
        return systems.isEmpty() ? "With a [client library](systems.md) (`--set client`)" : "On " + systems;
    }

    private static String link(String heading) {
        return "[%s](#%s)".formatted(heading, heading.replace(' ', '-'));
    }

    /** Describes a workload, or links to the earlier heading that has the same description. */
    private static String section(String heading, SessionWorkload workload, Map<Description, String> headings) {
        String earlier = headings.putIfAbsent(workload.description(), heading);
        if (earlier != null) {
            return "\n## %s\n\nThe same as %s.\n".formatted(heading, link(earlier));
        }
        Description description = workload.description();
        return """

            ## %s

            Clients %s. Guarantee: **%s**. %s.

            - Detects: %s.%s%s
            """.formatted(
                        heading,
                        description.clients(),
                        description.guarantee(),
                        description.details(),
                        description.finds(),
                        line("Cannot detect", description.misses()),
                        line("Never sends", description.unsent()));
    }

    private static String line(String name, String text) {
        return text.isEmpty() || text.equals(IMPLIED) ? "" : "\n- " + name + ": " + text + ".";
    }
}
