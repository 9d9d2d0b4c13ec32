package io.schism.learn.internal.play;

import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.SystemWorkloads;
import io.schism.checkers.Checker;
import io.schism.checkers.UsageException;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.workloads.FinalPhase;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.KeyValue;
import io.schism.workloads.client.Session;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import io.schism.workloads.spi.DerivedWorkload;
import java.util.ArrayList;
import java.util.List;

/**
 * The system's {@code register} workload, with the operations that the user asks for in place of random ones. It has
 * the same name, client and checkers, so {@code check} and {@code shrink} treat the run like any other.
 */
final class PlayWorkload implements SessionWorkload {
    private static final String NAME = "register";
    static final String READ = "read";
    static final String WRITE = "write";

    /** The register that the user reads and writes. */
    static final Long USER_KEY = 0L;

    /** The key under which the workload's client stores {@link #USER_KEY}. */
    static final String USER_KEY_NAME = "r0";

    private final SessionWorkload register;
    private final Generator requests;
    private final OutsideWrites outsideWrites = new OutsideWrites();

    PlayWorkload(SessionWorkload register, Generator requests) {
        this.register = register;
        this.requests = requests;
    }

    /**
     * Returns a system's {@code register} workload, which may have another name there.
     *
     * @throws UsageException if it has none
     */
    static SessionWorkload registerOf(DatabaseProvider system) {
        List<SessionWorkload> all = SystemWorkloads.of(system).workloads();
        return all.stream()
                .filter(workload -> workload.name().equals(NAME))
                .findFirst()
                .or(() -> all.stream()
                        .filter(workload -> workload instanceof DerivedWorkload derived
                                && derived.original().name().equals(NAME))
                        .findFirst())
                .orElseGet(() -> SystemWorkloads.named(system, NAME));
    }

    /** Returns whether writes of other clients can be recognized, so that the page may invite them. */
    boolean toleratesOtherClients() {
        return requiredCapabilities().equals(List.of(KeyValue.class));
    }

    @Override
    public String name() {
        return register.name();
    }

    @Override
    public Description description() {
        return register.description();
    }

    @Override
    public List<Class<?>> requiredCapabilities() {
        return register.requiredCapabilities();
    }

    @Override
    public Client client(Session session) {
        return toleratesOtherClients() ? outsideWrites.guard(session, register::client) : register.client(session);
    }

    @Override
    public Generator generator(WorkloadOptions options) {
        return requests;
    }

    /** Ignores the rate, which applies only to a replay. */
    @Override
    public Generator pacedGenerator(WorkloadOptions options) {
        return Generators.timeLimit(options.timeLimit(), requests);
    }

    @Override
    public FinalPhase finalPhase(WorkloadOptions options) {
        return register.finalPhase(options);
    }

    @Override
    public List<Checker> checkers(CheckerOptions options) {
        List<Checker> checkers = new ArrayList<>(register.checkers(options));
        if (toleratesOtherClients()) {
            checkers.add(outsideWrites);
        }
        return checkers;
    }
}
