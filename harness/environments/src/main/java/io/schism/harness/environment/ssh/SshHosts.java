package io.schism.harness.environment.ssh;

import io.schism.harness.environment.Finding;
import io.schism.nemesis.FaultException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** What can be found out and done about the user's machines when no run uses them. Stateless. */
public final class SshHosts {
    private SshHosts() {}

    /**
     * Checks whether each host can run a node, without changing it. Returns one finding per usable host and one per
     * problem, so that a command in a hint is the end of its text. Ports are probed between otherwise usable hosts.
     */
    public static List<Finding> findings(List<String> hosts) {
        return findings(SshProgram.ofThisMachine(), hosts);
    }

    static List<Finding> findings(SshProgram ssh, List<String> hosts) {
        try (SshMachines machines = new SshMachines(ssh, hosts, host -> {})) {
            List<SshMachine> candidates = machines.all().stream()
                    .filter(machine -> machines.refusals(machine.host()).isEmpty())
                    .toList();
            Map<String, List<String>> blocked = PortCheck.problems(machines, candidates);
            List<Finding> findings = new ArrayList<>();
            for (String host : hosts) {
                List<String> problems = blocked.getOrDefault(host, machines.refusals(host));
                problems.forEach(problem -> findings.add(new Finding(host, false, problem)));
                if (problems.isEmpty()) {
                    findings.add(
                            new Finding(host, true, machines.of(host).facts().description()));
                }
            }
            return findings;
        }
    }

    /**
     * Removes from these machines what dead runs have left there.
     *
     * @return what was done, a line each
     */
    public static List<String> clean(List<String> hosts) {
        return hosts.isEmpty() ? List.of() : clean(SshProgram.ofThisMachine(), hosts);
    }

    static List<String> clean(SshProgram ssh, List<String> hosts) {
        try (SshMachines machines = new SshMachines(ssh, hosts, host -> {})) {
            return hosts.stream()
                    .map(host -> host + ": "
                            + (machines.reached(host)
                                    ? clean(machines.of(host))
                                    : machines.refusals(host).get(0)))
                    .toList();
        }
    }

    private static String clean(SshMachine machine) {
        MachineFacts facts = machine.facts();
        if (facts.user().isPresent()) {
            return "left alone, because run " + facts.user().get() + " still uses it";
        }
        if (facts.leftovers().isEmpty()) {
            return "nothing to clean up";
        }
        try {
            machine.run("undo");
            return "removed what run " + facts.leftovers().get(0) + " had left";
        } catch (FaultException e) {
            return "not cleaned up: " + e.getMessage();
        }
    }
}
