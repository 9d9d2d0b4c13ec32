package io.schism.checkers.simulated;

import io.schism.checkers.Checker;
import java.util.List;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * A seeded-bug test case: a checker, a simulated store with a bug, and the requests that clients send to the store.
 *
 * @param checker the checker under test
 * @param store creates an empty store whose bug triggers with the given probability at each opportunity
 * @param generator generates requests
 * @param finalRequests the requests to send after all others have completed
 */
public record Scenario(
        Checker checker,
        StoreFactory store,
        Function<RandomGenerator, Clients.Request> generator,
        List<Clients.Request> finalRequests) {
    @Override
    public String toString() {
        return checker.name();
    }

    /** Creates an empty store. */
    @FunctionalInterface
    public interface StoreFactory {
        Store create(RandomGenerator random, double bugProbability);
    }
}
