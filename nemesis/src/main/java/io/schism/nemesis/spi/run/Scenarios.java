package io.schism.nemesis.spi.run;

import io.schism.base.spi.text.TextFiles;
import io.schism.checkers.UsageException;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import io.schism.nemesis.spi.plan.Plan;
import io.schism.nemesis.spi.run.FaultScenario.Step;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The scenarios that a targeted run chooses from, in the order of their files. Immutable. */
public record Scenarios(List<FaultScenario> all) {
    /** The value of {@code --faults} that selects targeted faults. */
    public static final String ID = "targeted";

    public Scenarios {
        all = List.copyOf(all);
    }

    /** Returns the scenarios that test the replication protocol and the storage, including those of plug-ins. */
    public static Scenarios forCluster(FaultCatalog catalog) {
        return new Scenarios(Stream.concat(Stream.of(builtIn("cluster")), catalog.scenarios().stream())
                .flatMap(resource -> read(resource, catalog).stream())
                .toList());
    }

    /** Returns the built-in scenarios with a name: {@code cluster} or {@code pipeline}. */
    public static Scenarios named(String name, FaultCatalog catalog) {
        return name.equals("cluster") ? forCluster(catalog) : new Scenarios(read(builtIn(name), catalog));
    }

    /**
     * Returns only the scenarios with the given names.
     *
     * @throws UsageException if a name is unknown
     */
    public Scenarios only(List<String> names) {
        List<String> known = all.stream().map(FaultScenario::name).toList();
        for (String name : names) {
            if (!known.contains(name)) {
                throw new UsageException(
                        "--scenarios names no built-in scenario '" + name + "'; use " + String.join(", ", known));
            }
        }
        return new Scenarios(
                all.stream().filter(scenario -> names.contains(scenario.name())).toList());
    }

    /**
     * Reads a user's scenarios.
     *
     * @throws io.schism.base.InputException if the file is unreadable or invalid; the message names the line
     */
    public static Scenarios read(Path file, FaultCatalog catalog) {
        return new Scenarios(ScenarioParser.parse(file.toString(), TextFiles.read(file), catalog));
    }

    private static List<FaultScenario> read(URL resource, FaultCatalog catalog) {
        try (InputStream in = resource.openStream()) {
            return ScenarioParser.parse(
                    resource.getPath(), new String(in.readAllBytes(), StandardCharsets.UTF_8), catalog);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static URL builtIn(String name) {
        return Objects.requireNonNull(ScenarioParser.class.getResource(name + "-scenarios.yaml"), name);
    }

    /**
     * Returns a source of faults that runs these scenarios, chosen by the coverage that is missing.
     *
     * @param required whether the user has named the scenarios, so that each must be exercised
     */
    public FaultSource source(FaultCatalog catalog, boolean required) {
        return new ScenarioScheduler(this, catalog, required);
    }

    /** Returns the labels of the faults that any scenario uses. */
    public Set<String> faults() {
        return samples().map(PlannedFault::label).collect(Collectors.toUnmodifiableSet());
    }

    /** Returns whether these fault labels suffice for at least one scenario. */
    public boolean anyPossibleWith(List<String> labels) {
        return all.stream()
                .map(FaultScenario::samples)
                .filter(steps -> steps.stream()
                        .anyMatch(step -> labels.contains(step.fault().label())))
                .anyMatch(steps -> steps.stream()
                        .allMatch(step ->
                                step.optional() || labels.contains(step.fault().label())));
    }

    /** Returns the controls that any scenario needs. */
    public Set<Control<?>> needs(FaultCatalog catalog) {
        return samples()
                .flatMap(fault -> catalog.needs(new Plan(List.of(fault))).stream())
                .collect(Collectors.toUnmodifiableSet());
    }

    private Stream<PlannedFault> samples() {
        return all.stream().flatMap(scenario -> scenario.samples().stream()).map(Step::fault);
    }
}
