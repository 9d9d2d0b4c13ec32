package io.schism.harness.environment.ssh;

import io.schism.harness.environment.Finding;
import io.schism.nemesis.FaultException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Checks and cleans up SSH hosts outside of a run. */
public final class SshHosts {
    private SshHosts() {}

    /**
     * Checks whether each host can run a node, without changing it. Returns one result per usable host and one per
     * problem, so that a suggested command always ends its message. Ports are probed only between otherwise usable
     * hosts.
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
            List<Finding> checks = new ArrayList<>();
            for (String host : hosts) {
                List<String> problems = blocked.getOrDefault(host, machines.refusals(host));
                problems.forEach(problem -> checks.add(new Finding(host, false, problem)));
                if (problems.isEmpty()) {
                    checks.add(new Finding(host, true, machines.of(host).facts().description()));
                }
            }
            return checks;
        }
    }

    /**
     * Removes the resources that dead runs left on the hosts.
     *
     * @return one status line per host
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
            return "skipped, in use by run " + facts.user().get();
        }
        if (facts.leftovers().isEmpty()) {
            return "nothing to clean up";
        }
        try {
            machine.run("clean_up");
            return "removed the leftovers of run " + facts.leftovers().get(0);
        } catch (FaultException e) {
            return "cleanup failed: " + e.getMessage();
        }
    }
}
