package io.schism.api.spi.contract;

import io.schism.api.environment.Environment;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.client.AdapterException;
import io.schism.api.spi.client.UserWorkload;
import io.schism.api.system.ContractReport;
import io.schism.api.system.Database;
import io.schism.base.InputException;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Node;
import io.schism.workloads.Workload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Checks an adapter against a running cluster, one request at a time. A mistake in an adapter makes a correct system
 * look broken, or hides a real bug; these checks name the mistake instead.
 *
 * <p>The first checks inject no fault. If they pass, the remaining ones pause, kill and isolate a node in turn, and
 * leave the cluster running. Passing says nothing about consistency under concurrency; a test run checks that.
 *
 * @param environment the environment in which the database's nodes have been started
 * @param workload the workload that clients are opened for
 * @param guarantee what the system declares for that workload
 * @param callTimeout the time limit of each call
 * @param readyTimeout how long the cluster may take to become ready, and to serve a request despite retries
 * @param unreportedLeader given how long the nodes took to become ready, waits for a leader that they do not report;
 *     empty if it cannot be known
 */
public record Contract(
        Environment environment,
        Database database,
        Workload workload,
        CheckerOptions guarantee,
        Duration callTimeout,
        Duration readyTimeout,
        Function<Duration, Optional<Node>> unreportedLeader) {
    /** The workloads of a {@code ClusterClient} that support the later checks, starting with those that support most. */
    public static final List<String> WORKLOADS = List.of("register", "set", "append", "counter");

    private record Check(String id, String guarantee, Runnable body) {}

    /**
     * Runs all checks.
     *
     * @param listener receives each result as soon as it is known
     */
    public ContractReport check(Consumer<ContractReport.Result> listener) {
        Probe probe = new Probe(this);
        RequestChecks requests = new RequestChecks(probe);
        FailureChecks failures = new FailureChecks(probe);
        List<List<Check>> stages = List.of(
                List.of(new Check("register", "reads return what was written", requests::register)),
                List.of(
                        new Check("nodes", "every node serves the same data, or rejects requests", requests::nodes),
                        new Check(
                                "revisions", "responses carry versions and increasing revisions", requests::revisions),
                        new Check("transactions", "transactions are conditional and atomic", requests::transactions),
                        new Check("ranges", "a range read returns its keys in order", requests::ranges),
                        new Check("watches", "a watch delivers a write at its revision", requests::watches),
                        new Check("locks", "locks are exclusive and their tokens increase", requests::locks),
                        new Check("replicas", "replicas report the same digest", requests::replicas)),
                List.of(new Check(
                        "timeouts", "a call to a paused node times out and is not misreported", failures::timeouts)),
                List.of(new Check(
                        "reconnect", "a killed node is not ready, and its client reconnects", failures::reconnect)),
                List.of(new Check(
                        "peer-traffic", "a partition blocks the traffic between nodes", failures::peerTraffic)),
                List.of(new Check("restart", "data survives a restart of all nodes", failures::restart)));
        return run(Stream.concat(firstStages(probe).stream(), stages.stream()).toList(), probe, listener);
    }

    /** Runs only the checks up to the workload's operations. That suffices for the further workloads of an adapter. */
    public ContractReport checkOperations(Consumer<ContractReport.Result> listener) {
        Probe probe = new Probe(this);
        return run(firstStages(probe), probe, listener);
    }

    private List<List<Check>> firstStages(Probe probe) {
        RequestChecks requests = new RequestChecks(probe);
        List<List<Check>> stages = new ArrayList<>(List.of(
                List.of(new Check("start", "every node starts and becomes ready", probe::start)),
                List.of(new Check(
                        "capabilities", "sessions offer the declared capabilities", requests::capabilities))));
        if (workload instanceof UserWorkload own) {
            stages.add(List.of(new Check(
                    "operations", "each operation of " + own.name() + " is served", () -> requests.operations(own))));
        }
        return stages;
    }

    /** Runs a stage only if the earlier ones passed, because its failures would merely repeat theirs. */
    private static ContractReport run(List<List<Check>> stages, Probe probe, Consumer<ContractReport.Result> listener) {
        List<ContractReport.Result> results = new ArrayList<>();
        for (List<Check> stage : stages) {
            boolean proceed = new ContractReport(results).passed();
            for (Check check : stage) {
                ContractReport.Result result = proceed
                        ? run(check, probe)
                        : new ContractReport.Result(
                                check.id(), ContractReport.Status.SKIPPED, "an earlier check failed");
                results.add(result);
                listener.accept(result);
            }
        }
        return new ContractReport(results);
    }

    private static ContractReport.Result run(Check check, Probe probe) {
        try {
            check.body().run();
            probe.requireWorkingClient();
            return new ContractReport.Result(check.id(), ContractReport.Status.OK, check.guarantee());
        } catch (CheckEnded e) {
            return new ContractReport.Result(check.id(), e.status(), String.valueOf(e.getMessage()));
        } catch (AdapterException e) {
            String trace = e.adapterTrace().indent(2);
            return new ContractReport.Result(
                    check.id(), ContractReport.Status.FAILED, (e.getMessage() + "\n" + trace).stripTrailing());
        } catch (FaultException e) {
            return new ContractReport.Result(
                    check.id(), ContractReport.Status.SKIPPED, "the fault cannot be injected: " + e.getMessage());
        } catch (RuntimeException e) {
            if (Thread.currentThread().isInterrupted()) {
                throw new EnvironmentException("interrupted while checking the contract", e);
            }
            return new ContractReport.Result(
                    check.id(),
                    ContractReport.Status.FAILED,
                    e instanceof EnvironmentException || e instanceof InputException
                            ? String.valueOf(e.getMessage())
                            : "the adapter threw " + e + "; report a failed call as a StoreException");
        }
    }
}
