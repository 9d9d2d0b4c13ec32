package io.schism.api.spi.client;

import io.schism.checkers.Checker;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.spi.consistency.Convergence;
import io.schism.checkers.spi.consistency.Convergence.Shape;
import io.schism.checkers.spi.consistency.StrongestGuarantee;
import io.schism.checkers.txn.IsolationOptions;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.Session;
import io.schism.workloads.spi.DerivedWorkload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A built-in workload that offers a choice of guarantees, and reports the strongest one that held. */
record GuaranteedWorkload(SessionWorkload original, Shape shape) implements DerivedWorkload {
    private static final Map<String, Shape> SHAPES = Map.of(
            "register", Shape.REGISTER,
            "set", Shape.SET,
            "counter", Shape.COUNTER,
            "append", Shape.LIST_APPEND,
            "wr", Shape.RW_REGISTER);

    /** Returns the workload with a choice of guarantees, or unchanged if it has only one. */
    static SessionWorkload of(SessionWorkload workload) {
        Shape shape = SHAPES.get(workload.name());
        return shape == null ? workload : new GuaranteedWorkload(workload, shape);
    }

    @Override
    public String name() {
        return original.name();
    }

    @Override
    public List<Class<?>> requiredCapabilities() {
        return original.requiredCapabilities();
    }

    @Override
    public Client client(Session session) {
        return original.client(session);
    }

    @Override
    public Set<CheckerOptions.Name> checkerOptions() {
        Set<CheckerOptions.Name> names = EnumSet.of(CheckerOptions.Name.CONSISTENCY);
        names.addAll(original.checkerOptions());
        return names;
    }

    @Override
    public Duration settleTime(CheckerOptions options) {
        return required(options).equals(StrongestGuarantee.strongest(shape)) ? Duration.ZERO : Convergence.SETTLE_TIME;
    }

    @Override
    public List<Checker> checkers(CheckerOptions options) {
        // The further options of schism check ask for something other than one guarantee.
        if (options.consistency().size() > 1
                || !Set.of(CheckerOptions.Name.CONSISTENCY).containsAll(options.overrides())) {
            List<Checker> checkers = new ArrayList<>(original.checkers(options));
            if (needsConvergence(options)) {
                boolean dirtyReads = options.consistency().stream()
                        .noneMatch(model -> IsolationOptions.includes(model, "read-committed"));
                checkers.add(new Convergence(shape, dirtyReads));
            }
            return checkers;
        }
        List<Checker> checkers = new ArrayList<>(original.checkers(options.withConsistency(List.of())));
        checkers.set(
                0,
                StrongestGuarantee.of(
                        shape,
                        required(options),
                        guarantee -> original.checkers(options.withConsistency(List.of(guarantee)))
                                .get(0)));
        return checkers;
    }

    /** A weak isolation level alone allows a lost write. {@link Convergence} needs keys that start empty. */
    private boolean needsConvergence(CheckerOptions options) {
        List<String> models = options.consistency();
        return shape.transactional()
                && options.initial() == null
                && !models.contains(StrongestGuarantee.strongest(shape))
                && models.stream().anyMatch(model -> IsolationOptions.includes(model, "read-uncommitted"));
    }

    private String required(CheckerOptions options) {
        return options.consistency().stream().findFirst().orElse(StrongestGuarantee.strongest(shape));
    }
}
