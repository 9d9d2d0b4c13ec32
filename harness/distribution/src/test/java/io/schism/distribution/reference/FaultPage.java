package io.schism.distribution.reference;

import io.schism.core.spi.plugin.Plugins;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.family.EventSource;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.plan.FaultLabel;
import io.schism.nemesis.plan.Intensity;
import io.schism.nemesis.plan.Parameter;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.plan.Target;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Generates {@code faults.md}: how faults are selected and planned, followed by a description of each fault family. */
final class FaultPage {
    /** The parameters that the introduction describes for all families. */
    private static final Set<String> COMMON =
            Set.of(PlannedFault.KEEP_QUORUM.name(), PlannedFault.TARGET, PlannedFault.NODES.name());

    /** The controls that the sections on requirements and upgrades explain, or that every environment has. */
    private static final Set<Control<?>> OF_ENVIRONMENT = Set.of(
            Control.LINKS,
            Control.PACKETS,
            Control.SINGLE_PACKETS,
            Control.FREEZER,
            Control.CPU,
            Control.MEMORY,
            Control.CLOCKS,
            Control.DISKS,
            Control.VERSIONS);

    /** The length up to which the meaning of a parameter is repeated instead of linked. */
    private static final int SHORT_MEANING = 60;

    private static final String INTRODUCTION = """
            # Faults

            [Faults and verification](../concepts/faults.md) explains how faults are scheduled, and when they count.
            `./schism doctor --all` says which work on this machine, or why not.

            ## Choosing faults

            [`--faults`](commands.md#schism-test) takes a list such as `partition,kill@leader,disk:full@follower`. Without a variant, Schism chooses among those that the intensity allows.
            Naming an unavailable variant is an error; `all` skips and reports it.

            `--intensity`, `--fault-interval`, `--targets` and `--keep-quorum` adjust a random schedule, and cannot be combined with `--plan`. With any of these options, the workload `store` does not default to [targeted faults](../concepts/faults.md#targeted-faults).
            """;

    private static final String PLANS = """

            ## Plans

            `--plan` injects the faults of a plan: the `faults.jsonl` of an earlier run, `builtin:NAME` for the plan of a [known bug](bugs.md),
            or a test file, which lists them under `plan`. The run is *unknown* if one is skipped, as a pause of a killed node would be, or has no effect:

            ```yaml
            plan:
              - {at: 4s, fault: packet:delay, hold: 6s, parameters: {target: leader, delay: 800ms, links: peers-in}}
            ```

            - `fault` and `hold`, which is how long it lasts, are required. Write `500ms`, `4s` or `5m`, and `0s` for an instantaneous fault.
            - `at` is the time since the start of the run, by default `0s`.
            - `optional: true` lets another fault of the same family stand in for this one. In a `faults.jsonl`, the lines that a run has recorded are all optional, unlike a line without `time` that you add.
            - `on` and `until` are optional [triggers](#triggers).
            - `id` is its unique number in reports, by default its position. `seed` determines random choices, such as the affected node, and defaults to the id.
            - `parameters` are optional. Each family below lists its own. Every fault also takes KEEP_QUORUM.
            - A fault that takes `nodes` also takes `leader`, the node that led when `nodes` were chosen. If another node leads when the fault is injected,
              the two swap names for the rest of the plan. [`play`](../how-to/play.md) writes such plans.

            A run's `faults.jsonl` draws most targets again; [`schism replay`](../how-to/test-your-build.md#replay-the-failure) keeps the Raft roles and settings.

            ## Triggers

            A fault with `on` waits for an event, from the time `at` on. A fault with `until` ends on an event, or else after `hold`.
            In its parameter `nodes`, `event` stands for the node of the `on` event, and `peer` for the other node if that event has one.
            [Write a scenario](../how-to/write-a-scenario.md) has examples.

            EVENTS
            ## Upgrades

            `--set upgrade-to` names an image with `--compose` or `--image`, otherwise an etcd or Kafka `--binary`. This plan upgrades and rolls back:

            ```yaml
            plan:
              - {fault: upgrade:rolling, hold: 0s}
              - {fault: upgrade:rolling, hold: 2s, on: {event: upgrade}, parameters: {endsRun: true}}
            ```

            Each node is replaced, or restarted after SIGTERM, once all serve and have a leader. `hold` starts after the last, even past `--time-limit`. A node fails the run if it exits, or does not serve without other faults for `--ready-timeout` (at least 30 s and ten election timeouts), plus the time that peers cache addresses. `upgrade:mix` changes back without waiting. `faults.jsonl` records downtimes.

            etcd's downgrade needs the root role. Kafka keeps its `metadata.version`.

            ## Requirements

            - `packet:duplicate`, `reorder` and `corrupt` need `--env docker`, and a kernel with netem or a packet queue.
            - `packet:loss` with `--env local` needs Linux 5.12 or later, root and `nft` (`apt-get install nftables`).
            - `freeze` and `memory` need `--env docker`, and `clock` needs Linux.
            - `cpu-throttle` sets a CPU quota in containers and on SSH hosts. With `--env local` it stops and resumes the process many times a second.
            - `disk`, `corrupt-file` and `power` need FUSE: `/dev/fuse`, and root or `fusermount3` (`apt-get install fuse3`). Each node then gets its own file system, which is mounted in the temporary directory, where Ubuntu's AppArmor profile of `fusermount3` allows it. Containers need `/dev/fuse` only on the engine's machine.
              See [what a power failure loses](../how-to/sweep-crash-points.md#power-failures). With `disk:full`, every write fails, even to preallocated space.
            - `maintenance:compact` and `:defragment` exist for etcd only.

            Administrative operations (`membership`, `wipe`, `leadership`, `maintenance`, `restart:rolling`, `upgrade`, `restore`) run while clients and
            other faults are active. A change that the cluster rejects because too few members are reachable is skipped and reported.
            A run ends with its original members.

            ## Families

            Many variants take the parameters `target`, which is one of the [targets](#targets) (default: `one`), and `nodes`, which names the nodes instead, as in `n2,n3`.
            The variant `@TARGET` stands for any target, and has that target's minimum intensity. Other variants show theirs in parentheses, or run only if you name them. A family without a list has only `@TARGET`.
            """;

    private FaultPage() {}

    static String text() {
        StringBuilder page = new StringBuilder(INTRODUCTION);
        appendIntensities(page);
        targets(page);
        Parameter<Boolean> keepQuorum = PlannedFault.KEEP_QUORUM;
        page.append(PLANS.replace("EVENTS", events())
                .replace("KEEP_QUORUM", code(keepQuorum.name()) + ": `true` to " + keepQuorum.description()));
        Map<List<String>, String> described = new HashMap<>();
        Plugins.installed().faults().families().forEach(family -> family(page, family, described));
        return page.toString().replace("\n\n\n", "\n\n");
    }

    private static String events() {
        StringBuilder text = new StringBuilder();
        List<EventSource> sources = FaultCatalog.standard().eventSources();
        conditions(text, "Every event takes these conditions:", PlannedFault.Trigger.COMMON);
        sources.forEach(source ->
                conditions(text, "**" + code(source.name()) + "**: " + source.summary(), source.conditions()));
        return text.toString().stripTrailing() + "\n";
    }

    private static void conditions(StringBuilder text, String introduction, List<Parameter<?>> conditions) {
        text.append(introduction).append("\n\n");
        conditions.forEach(each -> text.append("- " + code(each.name()) + ": " + meaning(each) + "\n"));
        text.append(conditions.isEmpty() ? "" : "\n");
    }

    private static void appendIntensities(StringBuilder page) {
        page.append("\n## Intensities\n\n");
        row(page, "`--intensity`", "mean interval", "fault duration", "faults overlap", "keeps a quorum");
        row(page, "---", "---", "---", "---", "---");
        for (Intensity profile : Intensity.values()) {
            row(
                    page,
                    code(profile.id()) + (profile == Intensity.MEDIUM ? " (default)" : ""),
                    profile.interval().toSeconds() + " s",
                    profile.shortestHold().toSeconds() + " to "
                            + profile.longestHold().toSeconds() + " s",
                    profile.overlaps() ? "yes" : "no",
                    profile.keepsQuorum() ? "yes" : "no");
        }
        page.append("\nEach intensity includes the faults of the lower ones. A short run reduces the interval until")
                .append(" every named fault fits.\n");
    }

    private static void targets(StringBuilder page) {
        page.append("\n## Targets\n\n");
        row(page, "target", "affected nodes", "minimum intensity");
        row(page, "---", "---", "---");
        for (Target target : Target.values()) {
            row(
                    page,
                    code(target.id()),
                    target.description(),
                    code(target.intensity().id()));
        }
    }

    private static void family(StringBuilder page, FaultFamily family, Map<List<String>, String> described) {
        page.append("\n### ")
                .append(family.name())
                .append("\n\n")
                .append(family.summary())
                .append("\n\n");
        List<FaultVariant> byTarget = byTarget(family);
        boolean onlyByTarget = byTarget.size() == Target.values().length && byTarget.equals(family.variants());
        if (!onlyByTarget && !byTarget.isEmpty()) {
            FaultVariant any = byTarget.get(0);
            boolean sameIntensity =
                    byTarget.stream().map(FaultVariant::intensity).distinct().count() == 1;
            page.append("- %s%s: %s\n"
                    .formatted(
                            names(family, byTarget),
                            sameIntensity ? " (" + any.intensity().id() + ")" : "",
                            any.summary().replace(any.target().orElseThrow().description(), "the target")));
        }
        for (FaultVariant variant : family.variants()) {
            if (variant.target().isEmpty()) {
                page.append(
                        "- %s%s: %s\n".formatted(code(suffix(variant)), minimumIntensity(variant), variant.summary()));
            }
        }
        String effects = family.variants().stream()
                .flatMap(variant -> variant.effects().stream())
                .distinct()
                .map(effect -> code(effect.id()))
                .collect(Collectors.joining(", "));
        evidence(page, family);
        if (!effects.isEmpty()) {
            page.insert(page.length() - 1, " Effects: " + effects + ".");
        }
        parameters(page, family, described);
        String needs = family.variants().stream()
                .flatMap(variant -> variant.needs().stream())
                .filter(control -> !OF_ENVIRONMENT.contains(control))
                .map(Control::description)
                .distinct()
                .collect(Collectors.joining(", "));
        if (!needs.isEmpty()) {
            page.append("\nRequires ").append(needs).append(".\n");
        }
        exclusions(page, family);
    }

    /** Says why variants run only if they are named, and names them unless that holds for the whole family. */
    private static void exclusions(StringBuilder page, FaultFamily family) {
        Map<String, List<FaultVariant>> byReason = new LinkedHashMap<>();
        for (FaultVariant variant : family.variants()) {
            variant.onlyOnDemand()
                    .ifPresent(reason -> byReason.computeIfAbsent(reason, all -> new ArrayList<>())
                            .add(variant));
        }
        byReason.forEach((reason, variants) -> page.append("\nExcluded from `all`%s: %s.\n"
                .formatted(variants.equals(family.variants()) ? "" : " (" + names(family, variants) + ")", reason)));
    }

    private static List<FaultVariant> byTarget(FaultFamily family) {
        return family.variants().stream()
                .filter(variant -> variant.target().isPresent())
                .toList();
    }

    private static String names(FaultFamily family, List<FaultVariant> variants) {
        return variants.size() == Target.values().length && variants.equals(byTarget(family))
                ? code("@TARGET")
                : variants.stream().map(variant -> code(suffix(variant))).collect(Collectors.joining(" "));
    }

    private static void evidence(StringBuilder page, FaultFamily family) {
        Map<String, List<String>> groupedVariants = new LinkedHashMap<>();
        family.variants()
                .forEach(variant -> groupedVariants
                        .computeIfAbsent(variant.evidence(), all -> new ArrayList<>())
                        .add(code(suffix(variant))));
        String descriptions = groupedVariants.entrySet().stream()
                .map(entry -> groupedVariants.size() == 1
                        ? entry.getKey()
                        : entry.getKey() + " (" + String.join(" ", entry.getValue()) + ")")
                .collect(Collectors.joining("; "));
        page.append("\nVerification: ").append(descriptions).append(".\n");
    }

    /** Returns what follows the name of the family in {@code --faults}: {@code @leader} or {@code :bump}. */
    private static String suffix(FaultVariant variant) {
        return FaultLabel.of("", variant.name());
    }

    private static String minimumIntensity(FaultVariant variant) {
        return variant.onlyOnDemand().isPresent()
                ? ""
                : " (" + variant.intensity().id() + ")";
    }

    /** Lists the parameters. Variants with an identical parameter share an item, and a later family refers to it. */
    private static void parameters(StringBuilder page, FaultFamily family, Map<List<String>, String> described) {
        Map<List<String>, List<FaultVariant>> groupedVariants = new LinkedHashMap<>();
        Set<String> common = new TreeSet<>();
        for (FaultVariant variant : family.variants()) {
            for (Parameter<?> parameter : variant.parameters()) {
                boolean fewerTargets = parameter.name().equals(PlannedFault.TARGET)
                        && parameter.choices().size() < Target.values().length;
                if (fewerTargets || !COMMON.contains(parameter.name())) {
                    groupedVariants
                            .computeIfAbsent(
                                    List.of(code(parameter.name()), meaning(parameter)), all -> new ArrayList<>())
                            .add(variant);
                } else if (!parameter.name().equals(PlannedFault.KEEP_QUORUM.name())) {
                    common.add(code(parameter.name()));
                }
            }
        }
        if (common.isEmpty() && groupedVariants.isEmpty()) {
            return;
        }
        String shared = String.join(", ", common);
        page.append(
                groupedVariants.isEmpty()
                        ? "\nParameters: " + shared + ".\n"
                        : "\nParameters" + (common.isEmpty() ? "" : ", besides " + shared) + ":\n\n");
        groupedVariants.forEach((item, variants) -> page.append("- %s%s: %s\n"
                .formatted(
                        item.get(0),
                        variants.size() == family.variants().size() ? "" : " of " + names(family, variants),
                        described.getOrDefault(item, item.get(1)))));
        groupedVariants.keySet().stream()
                .filter(item -> item.get(1).length() > SHORT_MEANING)
                .forEach(item -> described.putIfAbsent(item, "as for [%1$s](#%1$s)".formatted(family.name())));
    }

    /** Describes a parameter with its values and default, and leaves out what the default already shows. */
    private static String meaning(Parameter<?> parameter) {
        String values =
                parameter.range().replaceFirst("^((any text|a duration such as 500ms|a number)(, |$)|one of )", "");
        String defaultValue = parameter.defaultValue().isEmpty()
                ? ""
                : "default: " + parameter.defaultValue().replace("*", "`*`");
        String details =
                Stream.of(values, defaultValue).filter(part -> !part.isEmpty()).collect(Collectors.joining("; "));
        return parameter.description() + (details.isEmpty() ? "" : " (" + details + ")");
    }

    private static void row(StringBuilder page, String... cells) {
        page.append("| ").append(String.join(" | ", cells)).append(" |\n");
    }

    private static String code(String text) {
        return "`" + text + "`";
    }
}
