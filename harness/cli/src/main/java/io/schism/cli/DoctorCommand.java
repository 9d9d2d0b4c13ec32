package io.schism.cli;

import io.schism.api.environment.DoctorCheck;
import io.schism.api.spi.environment.EnvironmentProvider;
import io.schism.api.spi.image.ImageStore;
import io.schism.api.system.Binaries;
import io.schism.api.system.DatabaseProvider;
import io.schism.base.spi.json.Json;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.UsageException;
import io.schism.cli.spi.console.ExitCode;
import io.schism.cli.spi.console.HelpPosition;
import io.schism.cli.spi.console.SafeWriter;
import io.schism.cli.spi.console.Subcommand;
import io.schism.core.spi.doctor.Doctor;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.nemesis.plan.FaultLabel;
import io.schism.results.spi.report.CommandLine;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code schism doctor}: reports which features are available on this machine, or checks the adapter of a system. */
@Command(
        name = "doctor",
        abbreviateSynopsis = true,
        description = {
            "Show what works on this machine or in your system's adapter, and how to fix what does not.",
            "With --system or --client, starts a cluster and sends one request at a time. If that works, pauses, kills "
                    + "and isolates nodes."
        },
        footer = {"", "Exit codes: 0 done, 1 a check of the adapter failed, 64 usage error, 70 harness error."})
@HelpPosition(group = HelpPosition.Group.SET_UP, value = 140)
final class DoctorCommand extends Subcommand {
    @Option(
            names = "--binary",
            paramLabel = "PATH",
            description = "Binary of the system: a path, a name on the PATH, or a version such as 3.5.")
    private @Nullable String program;

    @Option(
            names = "--env",
            paramLabel = "NAME",
            description = "ssh: check the machines of --hosts instead of this one; exits with 70 if one is unusable. "
                    + "With --system or --client: where the nodes run (default: local).")
    private @Nullable String environment;

    @Option(
            names = "--hosts",
            split = ",",
            paramLabel = "LIST",
            description = "SSH hosts for --env ssh. See docs/how-to/use-containers-and-ssh.md.")
    private List<String> hosts = List.of();

    @Option(names = "--all", description = "Also show which faults work here, for each system and environment.")
    private boolean all;

    @Option(names = "--json", description = "Print one JSON object per line.")
    private boolean json;

    @Option(
            names = "--images",
            paramLabel = "ACTION",
            description = "Manage Schism's container images instead: list, remove, build (the nodes' images, from the "
                    + "programs on this machine) or harness (build Schism's own image, for nightly --on kubernetes).")
    private @Nullable ImageAction imageAction;

    @ArgGroup(exclusive = false, heading = "%nCheck the adapter of your own system:%n")
    private @Nullable AdapterCheck adapter;

    private enum ImageAction {
        LIST,
        REMOVE,
        BUILD,
        HARNESS
    }

    @Override
    public Integer call() {
        if (adapter != null) {
            return checkAdapter(adapter).number();
        }
        if (imageAction != null) {
            manageImages(imageAction);
            return ExitCode.VALID.number();
        }
        PrintWriter out = out();
        List<EnvironmentProvider> selected = selectedEnvironments();
        Doctor doctor = new Doctor(plugins(), Optional.ofNullable(program), hosts);
        List<DoctorCheck> machine =
                hosts.isEmpty() ? doctor.machine() : selected.get(0).check(hosts);
        if (json) {
            print(out, hosts.isEmpty() ? "this machine" : "machines", machine);
        } else {
            machine.forEach(finding -> out.print(line(finding)));
            String machines =
                    hosts.isEmpty() ? "" : " --env " + selected.get(0).name() + " --hosts " + String.join(",", hosts);
            out.println();
            if (!all) {
                out.println("To check every fault: " + CommandLine.schism(List.of("doctor")) + machines + " --all");
            }
        }
        out.flush();
        if (all) {
            Map<String, List<DoctorCheck>> faults = faults(doctor, selected, machine);
            if (json) {
                for (Map.Entry<String, List<DoctorCheck>> target : faults.entrySet()) {
                    print(out, target.getKey(), target.getValue());
                }
            } else {
                out.print(table(faults));
            }
            out.flush();
        }
        // A failed check of a named host is an error. A failed check of this machine is not, because it may concern
        // an optional feature.
        boolean usable = hosts.isEmpty() || machine.stream().allMatch(DoctorCheck::passed);
        return (usable ? ExitCode.VALID : ExitCode.HARNESS).number();
    }

    private ExitCode checkAdapter(AdapterCheck check) {
        for (String option : List.of("--hosts", "--all", "--json", "--images")) {
            if (spec.commandLine().getParseResult().hasMatchedOption(option)) {
                throw new UsageException(option + " does not apply to the check of an adapter; remove it");
            }
        }
        return check.run(plugins(), environment, program, out(), err());
    }

    private void manageImages(ImageAction action) {
        if (all
                || json
                || environment != null
                || !hosts.isEmpty()
                || (program != null && action != ImageAction.BUILD)) {
            throw new UsageException("--images takes no other option, except --binary with --images build");
        }
        PrintWriter out = out();
        Consumer<String> print = line -> {
            out.println(line);
            out.flush();
        };
        ImageStore images = plugins().environments().stream()
                .filter(ImageStore.Provider.class::isInstance)
                .map(ImageStore.Provider.class::cast)
                .findFirst()
                .orElseThrow(() -> new UsageException("no installed environment builds images; add schism-docker"))
                .images(print);
        switch (action) {
            case LIST -> images.list().forEach(image -> print.accept("have " + describe(image)));
            case REMOVE -> images.removeAll().forEach(image -> print.accept("removed " + describe(image)));
            case BUILD -> {
                print.accept(images.sidecar());
                for (DatabaseProvider system : plugins().systems()) {
                    Binaries.of(system)
                            .packagings(program == null ? List.of() : List.of(program.split(",")), print)
                            .forEach(packaging -> print.accept(images.node(system.name(), packaging)));
                }
            }
            case HARNESS -> {
                Map<String, Path> binaries = new TreeMap<>();
                Map<String, String> variables = new TreeMap<>();
                for (DatabaseProvider system : plugins().systems()) {
                    binaries.putAll(Binaries.of(system).harnessImageBinaries());
                    variables.putAll(Binaries.of(system).harnessImageVariables());
                }
                print.accept(images.harness(Main.class, binaries, variables));
            }
        }
    }

    private static String describe(ImageStore.ImageInfo image) {
        return "%s  %.1f MB".formatted(image.reference(), image.bytes() / 1e6);
    }

    /** Returns the environment of {@code --hosts}, or else all that run nodes on this machine. */
    private List<EnvironmentProvider> selectedEnvironments() {
        if (environment != null || !hosts.isEmpty()) {
            EnvironmentProvider named = environment == null
                    ? plugins().environmentForHosts()
                    : plugins().environment(environment);
            RunConfiguration.checkHosts(plugins(), named, hosts, hosts.size());
            if (!hosts.isEmpty()) {
                return List.of(named);
            }
        }
        return plugins().environments().stream()
                .filter(provider -> provider.placement().onThisMachine())
                .toList();
    }

    /** Returns the availability of every fault, by environment and system. */
    private Map<String, List<DoctorCheck>> faults(
            Doctor doctor, List<EnvironmentProvider> environments, List<DoctorCheck> machine) {
        Map<String, List<DoctorCheck>> faults = new LinkedHashMap<>();
        for (EnvironmentProvider provider : environments) {
            String target = provider.name();
            boolean available = hosts.isEmpty()
                    ? machine.stream().anyMatch(finding -> finding.name().equals(target) && finding.passed())
                    : machine.stream().allMatch(DoctorCheck::passed);
            for (String system : available ? plugins().systemNames() : List.<String>of()) {
                faults.put(target + " " + system, doctor.faults(target, system));
            }
        }
        return faults;
    }

    private static void print(PrintWriter out, String about, List<DoctorCheck> findings) {
        for (DoctorCheck finding : findings) {
            record Line(String about, String name, boolean available, String message) {}
            out.print(Json.line(new Line(about, finding.name(), finding.passed(), finding.message())) + "\n");
        }
    }

    /** Formats a check's result as one line. The line is never wrapped, because it may contain a command to paste. */
    private static String line(DoctorCheck finding) {
        return String.format(
                "%3s  %-9s %s%n",
                finding.passed() ? "yes" : "no",
                finding.name(),
                SafeWriter.line(finding.message().lines().findFirst().orElse("")));
    }

    /**
     * Formats a table with a row per fault and a column per environment and system. General notes and the numbered
     * reasons for unavailable faults follow the table.
     */
    private static String table(Map<String, List<DoctorCheck>> targets) {
        Map<String, Map<String, String>> rows = new LinkedHashMap<>();
        List<String> reasons = new ArrayList<>();
        StringBuilder footnotes = new StringBuilder("\n");
        targets.forEach((target, findings) -> findings.forEach(finding -> {
            if (FaultLabel.parse(finding.name()).variant().isEmpty()) {
                footnotes.append(target).append(": ").append(finding.message()).append('\n');
                return;
            }
            if (!finding.passed() && !reasons.contains(finding.message())) {
                reasons.add(finding.message());
            }
            String cell = finding.passed() ? "yes" : "no " + (reasons.indexOf(finding.message()) + 1);
            rows.computeIfAbsent(finding.name(), name -> new HashMap<>()).put(target, cell);
        }));
        List<String> headers = new ArrayList<>(List.of("FAULT"));
        List<Function<String, String>> columns = new ArrayList<>(List.of(name -> name));
        targets.keySet().stream()
                .filter(target -> rows.values().stream().anyMatch(row -> row.containsKey(target)))
                .forEach(target -> {
                    headers.add(target);
                    columns.add(name -> rows.getOrDefault(name, Map.of()).getOrDefault(target, ""));
                });
        for (int i = 0; i < reasons.size(); i++) {
            footnotes
                    .append("no ")
                    .append(i + 1)
                    .append(": ")
                    .append(reasons.get(i))
                    .append('\n');
        }
        return Formats.table(headers, List.copyOf(rows.keySet()), columns) + footnotes;
    }
}
