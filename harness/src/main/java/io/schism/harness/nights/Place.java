package io.schism.harness.nights;

import io.schism.harness.environment.EnvironmentException;
import io.schism.harness.environment.Finding;
import io.schism.harness.nights.Matrix.Entry;
import io.schism.harness.run.Doctor;
import io.schism.harness.system.Settings;
import io.schism.harness.system.SystemOptions;
import io.schism.harness.system.SystemType;
import io.schism.harness.system.TestedSystem;
import io.schism.harness.system.catalog.Systems;
import io.schism.nemesis.catalog.FaultCatalog;
import io.schism.nemesis.schedule.Aliases;
import io.schism.nemesis.schedule.FaultLabel;
import io.schism.results.night.NightFolder;
import io.schism.results.store.Json;
import io.schism.results.store.JsonLines;
import io.schism.workloads.SessionWorkload;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A campaign target: one version of a system in one environment. Immutable.
 *
 * @param name the display name, such as {@code etcd 3.4.23, local}
 * @param options the command-line options that select the target
 * @param workloads the supported workloads, excluding those for lessons
 * @param faults the labels of the available fault variants
 * @param weight the target's relative share of the runs
 */
record Place(String name, List<String> options, List<String> workloads, List<String> faults, int weight) {
    /** Excluded because etcd serves corrupted data, so such runs are invalid for a known reason. */
    private static final String DAMAGE = "corrupt-file:";

    private static final String FILE = "places.jsonl";

    Place {
        name = Aliases.campaignTarget(name);
        options = Aliases.commandLine(options);
        workloads = List.copyOf(workloads);
        faults = faults.stream().map(Aliases::faults).toList();
    }

    /**
     * Returns the targets that the matrix names, or else the systems of {@code --plugin}, or else all systems on this
     * machine. A named target may not be {@linkplain #usable usable}.
     *
     * @param narrator receives what is skipped, and why
     * @throws IllegalArgumentException if a named target is invalid or unavailable; the message names the line
     */
    static List<Place> of(Matrix matrix, Consumer<String> narrator) {
        return of(matrix, true, narrator);
    }

    /**
     * Like {@link #of(Matrix, Consumer)}, but executes no program and contacts no host that the matrix names. Such
     * targets are not probed, so they may list faults that turn out to be unavailable.
     */
    static List<Place> preview(Matrix matrix, Consumer<String> narrator) {
        return of(matrix, false, narrator);
    }

    private static List<Place> of(Matrix matrix, boolean trusted, Consumer<String> narrator) {
        List<Place> places =
                matrix.places().isEmpty() ? everywhere(matrix, narrator) : named(matrix, trusted, narrator);
        places.stream()
                .filter(place -> !place.usable())
                .forEach(place -> narrator.accept("skipped " + place.name + ": none of the "
                        + (place.workloads.isEmpty() ? "workloads" : "faults") + " in the matrix is supported"));
        return places;
    }

    /** Returns the options that enable the system's self-checks; empty if the target already sets one of them. */
    List<String> selfChecks() {
        Map<String, String> settings = new TreeMap<>();
        Systems.all().stream()
                .filter(type -> Collections.indexOfSubList(options, List.of("--system", type.name())) >= 0)
                .forEach(type -> settings.putAll(type.selfChecks()));
        if (options.stream().anyMatch(option -> settings.containsKey(option.split("=", 2)[0]))) {
            return List.of();
        }
        return settings.entrySet().stream()
                .flatMap(each -> Stream.of("--set", each.getKey() + "=" + each.getValue()))
                .toList();
    }

    /** Returns whether the target has at least one workload and one fault. */
    boolean usable() {
        return !workloads.isEmpty() && !faults.isEmpty();
    }

    private static List<Place> named(Matrix matrix, boolean trusted, Consumer<String> narrator) {
        List<Place> places = new ArrayList<>();
        for (int i = 0; i < matrix.places().size(); i++) {
            Entry entry = matrix.places().get(i);
            String part = "/targets/" + i;
            boolean probe = trusted || !entry.mayNameExecutables();
            check(entry, part, matrix.file(), probe);
            Place place;
            try {
                place = probe ? probed(entry, matrix, narrator) : unprobed(entry, matrix, narrator);
            } catch (EnvironmentException e) {
                throw matrix.file().wrong(part + "/environment", String.valueOf(e.getMessage()));
            }
            if (places.stream().anyMatch(other -> other.name.equals(place.name))) {
                throw matrix.file()
                        .wrong(part, "duplicate target " + place.name + "; to run a target more often, set weight: 2");
            }
            places.add(place);
        }
        return places;
    }

    /** Validates each field separately, so that an error names the right line. */
    private static void check(Entry entry, String part, MatrixFile file, boolean probe) {
        SystemType type = Systems.named(entry.system());
        new TreeMap<>(entry.set()).forEach((name, value) -> {
            try {
                var unused = Settings.of(type.settings(), Map.of(name, value));
            } catch (IllegalArgumentException e) {
                throw file.wrong(part + "/set/" + name, String.valueOf(e.getMessage()));
            }
        });
        entry.version().flatMap(type::refusal).ifPresent(why -> {
            throw file.wrong(part + "/version", why);
        });
        if (!probe) {
            return;
        }
        try {
            var unused = type.create(SystemOptions.local(entry.set(), entry.version()));
        } catch (IllegalArgumentException | EnvironmentException e) {
            throw file.wrong(part + "/version", String.valueOf(e.getMessage()));
        }
    }

    private static List<Place> everywhere(Matrix matrix, Consumer<String> narrator) {
        List<Place> places = new ArrayList<>();
        for (Finding finding : new Doctor(Optional.empty()).machine()) {
            if (List.of("local", "docker").contains(finding.name())) {
                if (finding.works()) {
                    places.addAll(in(finding.name(), matrix, narrator));
                } else {
                    narrator.accept("skipped " + finding.name() + ": " + finding.words());
                }
            }
        }
        return places;
    }

    private static List<Place> in(String environment, Matrix matrix, Consumer<String> narrator) {
        List<Place> places = new ArrayList<>();
        for (SystemType system : Systems.added().isEmpty() ? Systems.all() : Systems.added()) {
            if (system.needsProgram()) {
                continue;
            }
            if (system.programs().isEmpty()) {
                narrator.accept("skipped " + system.name() + ": not installed; see ./schism doctor");
            }
            for (Optional<String> program : system.programs()) {
                try {
                    places.add(probed(
                            new Entry(system.name(), environment, List.of(), program, Map.of(), 1), matrix, narrator));
                } catch (EnvironmentException missing) {
                    narrator.accept("skipped " + system.name()
                            + program.map(" "::concat).orElse("") + ": " + missing.getMessage());
                }
            }
        }
        return places;
    }

    /** Asks the system for its version and the environment for its faults, which runs the entry's programs. */
    private static Place probed(Entry entry, Matrix matrix, Consumer<String> narrator) {
        TestedSystem system = Systems.named(entry.system()).create(SystemOptions.local(entry.set(), entry.version()));
        List<Finding> faults = new Doctor(entry.version(), entry.hosts()).faults(entry.environment(), entry.system());
        String version = system.description().getOrDefault("version", "");
        return of(entry, matrix, version, system.abilities()::containsAll, faults, narrator);
    }

    /** Takes the entry as it is written, and assumes that every workload and fault is available. */
    private static Place unprobed(Entry entry, Matrix matrix, Consumer<String> narrator) {
        List<Finding> faults = FaultCatalog.standard().families().stream()
                .flatMap(family -> family.variants().stream()
                        .map(variant -> new Finding(FaultLabel.of(family.name(), variant.name()), true, "")))
                .toList();
        String version = entry.version().filter(name -> !name.contains("/")).orElse("");
        Place place = of(entry, matrix, version, needs -> true, faults, narrator);
        narrator.accept(place.name + " was not probed, because --list runs no program named in the matrix;"
                + " it may have fewer workloads and faults than listed");
        return place;
    }

    private static Place of(
            Entry entry,
            Matrix matrix,
            String release,
            Predicate<List<Class<?>>> supports,
            List<Finding> faults,
            Consumer<String> narrator) {
        SystemType type = Systems.named(entry.system());
        StringBuilder name = new StringBuilder((type.name() + " " + release).strip());
        List<String> options = new ArrayList<>(List.of("--system", type.name(), "--env", entry.environment()));
        if (!entry.hosts().isEmpty()) {
            options.addAll(List.of("--hosts", String.join(",", entry.hosts())));
        }
        entry.version().ifPresent(version -> {
            options.addAll(List.of("--binary", version));
            if (version.contains("/")) {
                name.append(' ').append(version); // two builds may have the same version
            }
        });
        new TreeMap<>(entry.set()).forEach((key, value) -> {
            options.addAll(List.of("--set", key + "=" + value));
            name.append(' ').append(key).append('=').append(value);
        });
        List<SessionWorkload> asked = matrix.workloads().isEmpty()
                ? type.nightlyWorkloads()
                : type.workloads().stream()
                        .filter(workload -> matrix.workloads().contains(workload.name()))
                        .toList();
        name.append(", ").append(entry.environment());
        List<String> available = available(faults);
        for (String fault : matrix.faults()) {
            if (!Matrix.selectsAny(fault, available)) {
                narrator.accept("skipped " + fault + " on " + name + ": " + whyUnavailable(fault, faults));
            }
        }
        return new Place(
                name.toString(),
                options,
                asked.stream()
                        .filter(workload -> supports.test(workload.needs()))
                        .map(SessionWorkload::name)
                        .toList(),
                available.stream().filter(matrix::allows).toList(),
                entry.weight());
    }

    /** Stores the targets in the campaign's directory, so that another machine can compute the coverage. */
    static void write(List<Place> places, NightFolder night) {
        StringBuilder lines = new StringBuilder();
        places.forEach(place -> lines.append(Json.line(place)).append('\n'));
        night.write(FILE, lines.toString());
    }

    /** Reads the targets that {@link #write} stored; empty if the file is missing. */
    static List<Place> read(Path night) {
        return JsonLines.read(night.resolve(FILE), Place.class);
    }

    /**
     * Returns the {@code family:variant} names of the faults that a campaign can use.
     *
     * @throws EnvironmentException if the findings say that no node can be started
     */
    private static List<String> available(List<Finding> findings) {
        List<String> faults = new ArrayList<>();
        for (Finding finding : findings) {
            if (FaultLabel.parse(finding.name()).variant().isEmpty()) {
                if (!finding.works()) {
                    throw new EnvironmentException(finding.words());
                }
            } else if (unavailable(finding).isEmpty()) {
                faults.add(finding.name());
            }
        }
        return faults;
    }

    private static String whyUnavailable(String fault, List<Finding> findings) {
        return findings.stream()
                .filter(finding -> Matrix.selectsAny(fault, List.of(finding.name())))
                .flatMap(finding -> unavailable(finding).stream())
                .findFirst()
                .orElseThrow();
    }

    /** Returns why a campaign cannot use the fault of this finding, or empty if it can. */
    private static Optional<String> unavailable(Finding fault) {
        if (!fault.works()) {
            return Optional.of(fault.words());
        }
        FaultLabel label = FaultLabel.parse(fault.name());
        Optional<String> excluded = fault.name().startsWith(DAMAGE)
                ? Optional.of("systems are not expected to survive it")
                : FaultCatalog.standard()
                        .variant(label.fault(), label.variant())
                        .onlyOnDemand();
        return excluded.map(why -> "only ./schism test injects it (" + why + ")");
    }
}
