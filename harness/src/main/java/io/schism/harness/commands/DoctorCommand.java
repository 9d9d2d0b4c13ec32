package io.schism.harness.commands;

import io.schism.harness.commands.console.Columns;
import io.schism.harness.commands.console.ExitCode;
import io.schism.harness.commands.console.Subcommand;
import io.schism.harness.commands.console.UsageException;
import io.schism.harness.environment.Finding;
import io.schism.harness.environment.ssh.SshHosts;
import io.schism.harness.run.Doctor;
import io.schism.harness.run.RunConfiguration;
import io.schism.harness.system.catalog.Systems;
import io.schism.nemesis.schedule.FaultLabel;
import io.schism.results.store.Json;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code schism doctor}: reports which features are available on this machine. */
@Command(name = "doctor", description = "Show what works on this machine, what does not, and how to fix it.")
final class DoctorCommand extends Subcommand {
    @Option(
            names = "--binary",
            paramLabel = "PATH",
            description = "etcd binary: a path, a name on the PATH, or a version such as 3.5 (default: etcd).")
    private @Nullable String program;

    @Option(
            names = "--env",
            paramLabel = "NAME",
            description = "ssh: check the machines of --hosts instead of this one; exits with 70 if one is unusable.")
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

    @Override
    public Integer call() {
        PrintWriter out = out();
        if (environment != null || !hosts.isEmpty()) {
            refuseWhatARunWouldRefuse();
        }
        Doctor doctor = new Doctor(Optional.ofNullable(program), hosts);
        List<Finding> machine = hosts.isEmpty() ? doctor.machine() : SshHosts.findings(hosts);
        if (json) {
            print(out, hosts.isEmpty() ? "this machine" : "machines", machine);
        } else {
            machine.forEach(finding -> out.print(line(finding)));
            String machines = hosts.isEmpty() ? "" : " --env ssh --hosts " + String.join(",", hosts);
            out.println(all ? "" : "\nTo check every fault: ./schism doctor" + machines + " --all");
        }
        out.flush();
        if (all) {
            Map<String, List<Finding>> faults = faults(doctor, machine);
            if (json) {
                for (Map.Entry<String, List<Finding>> place : faults.entrySet()) {
                    print(out, place.getKey(), place.getValue());
                }
            } else {
                out.print(table(faults));
            }
            out.flush();
        }
        // This machine may lack optional features; a named host is either usable or not.
        boolean usable = hosts.isEmpty() || machine.stream().allMatch(Finding::works);
        return (usable ? ExitCode.VALID : ExitCode.HARNESS).number();
    }

    private void refuseWhatARunWouldRefuse() {
        try {
            var unused = RunConfiguration.builder()
                    .environment(Objects.requireNonNullElse(environment, "ssh"))
                    .hosts(hosts)
                    .build();
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }

    /** Returns the availability of every fault, by environment and system. */
    private Map<String, List<Finding>> faults(Doctor doctor, List<Finding> machine) {
        Map<String, List<Finding>> faults = new LinkedHashMap<>();
        for (String place : hosts.isEmpty() ? List.of("local", "docker") : List.of("ssh")) {
            boolean works = hosts.isEmpty()
                    ? machine.stream().anyMatch(finding -> finding.name().equals(place) && finding.works())
                    : machine.stream().allMatch(Finding::works);
            for (String system : works ? Systems.names() : List.<String>of()) {
                faults.put(place + " " + system, doctor.faults(place, system));
            }
        }
        return faults;
    }

    private static void print(PrintWriter out, String about, List<Finding> findings) {
        for (Finding finding : findings) {
            Map<String, Object> object = new LinkedHashMap<>();
            object.put("about", about);
            object.put("name", finding.name());
            object.put("available", finding.works());
            object.put("message", finding.words());
            out.println(Json.line(object));
        }
    }

    /** Formats a finding as one line. It is never wrapped, because its hint may be a command to paste. */
    private static String line(Finding finding) {
        return String.format(
                "%3s  %-9s %s%n",
                finding.works() ? "yes" : "no",
                finding.name(),
                finding.words().lines().findFirst().orElse(""));
    }

    /**
     * Formats a table with a row per fault and a column per target. General notes and the numbered reasons for
     * unavailable faults follow it.
     */
    private static String table(Map<String, List<Finding>> places) {
        Map<String, Map<String, String>> rows = new LinkedHashMap<>();
        List<String> reasons = new ArrayList<>();
        StringBuilder below = new StringBuilder("\n");
        places.forEach((place, findings) -> findings.forEach(finding -> {
            if (FaultLabel.parse(finding.name()).variant().isEmpty()) {
                below.append(place).append(": ").append(finding.words()).append('\n');
                return;
            }
            if (!finding.works() && !reasons.contains(finding.words())) {
                reasons.add(finding.words());
            }
            String cell = finding.works() ? "yes" : "no " + (reasons.indexOf(finding.words()) + 1);
            rows.computeIfAbsent(finding.name(), name -> new HashMap<>()).put(place, cell);
        }));
        List<String> heads = new ArrayList<>(List.of("FAULT"));
        List<Function<String, String>> columns = new ArrayList<>(List.of(name -> name));
        places.keySet().forEach(place -> {
            heads.add(place);
            columns.add(name -> rows.getOrDefault(name, Map.of()).getOrDefault(place, ""));
        });
        for (int i = 0; i < reasons.size(); i++) {
            below.append("no ")
                    .append(i + 1)
                    .append(": ")
                    .append(reasons.get(i))
                    .append('\n');
        }
        return Columns.aligned(heads, List.copyOf(rows.keySet()), columns) + below;
    }
}
