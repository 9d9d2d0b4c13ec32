package io.schism.checkers.store;

import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.store.Comparison.Operator;
import io.schism.checkers.store.SimulatedStore.Bug;
import io.schism.checkers.store.StoreRequest.Acquire;
import io.schism.checkers.store.StoreRequest.Changes;
import io.schism.checkers.store.StoreRequest.Compact;
import io.schism.checkers.store.StoreRequest.Delete;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Grant;
import io.schism.checkers.store.StoreRequest.Part;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Release;
import io.schism.checkers.store.StoreRequest.Revoke;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.checkers.store.StoreResponse.AcquireResponse;
import io.schism.checkers.store.StoreResponse.LeaseResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * Runs clients against a {@link SimulatedStore} in a seeded random interleaving. Requests overlap, and some time out.
 */
final class Simulation {
    private static final int CLIENTS = 6;

    private final Random random;
    private final SimulatedStore store;
    private final boolean failsWrites;
    private final boolean registers;
    private final List<Operation> history = new ArrayList<>();
    private final Client[] clients = new Client[CLIENTS];
    private int processes = CLIENTS;
    private int values;

    /** A client, which is idle, waiting for the store, or waiting for its response to arrive. */
    private static final class Client {
        int process;

        @Nullable StoreRequest request;

        @Nullable StoreResponse response;

        boolean failed;
        long next = 1;
        long lease;

        @Nullable AcquireResponse lock;

        Client(int process) {
            this.process = process;
        }
    }

    private Simulation(Bug bug, long seed, boolean registers) {
        this.registers = registers;
        this.random = new Random(seed);
        this.store = new SimulatedStore(bug, random);
        this.failsWrites = bug == Bug.APPLIES_FAILED_WRITE;
        for (int i = 0; i < CLIENTS; i++) {
            clients[i] = new Client(i);
        }
    }

    /**
     * Returns the history of a simulation of about {@code steps} steps, ending with a watch that delivers all events.
     */
    static History run(Bug bug, long seed, int steps) {
        return run(new Simulation(bug, seed, false), steps);
    }

    /** Returns a history like {@link #run} that has only puts and gets of single keys. */
    static History ofRegisters(Bug bug, long seed, int steps) {
        return run(new Simulation(bug, seed, true), steps);
    }

    private static History run(Simulation simulation, int steps) {
        for (int i = 0; i < steps; i++) {
            simulation.step(simulation.clients[simulation.random.nextInt(CLIENTS)]);
        }
        simulation.finish();
        return History.of(simulation.history);
    }

    private void step(Client client) {
        if (client.request == null) {
            client.request = client.process % CLIENTS < 2 ? changes(client) : randomRequest(client);
            record(client, Operation.Type.INVOKE, client.request.json());
            return;
        }
        if (client.response == null && !client.failed) {
            if (random.nextInt(25) == 0 && !(client.request instanceof Changes)) {
                timeOut(client);
                return;
            }
            client.response = store.response(client.request);
            client.failed = failsWrites && client.request instanceof Put && random.nextInt(10) == 0;
            return;
        }
        complete(client);
    }

    private Changes changes(Client client) {
        return random.nextInt(4) == 0 ? new Changes(store.compacted(), true) : new Changes(client.next, false);
    }

    /** Times out the client's request, which may or may not be applied. */
    private void timeOut(Client client) {
        record(client, Operation.Type.INFO, client.request.json());
        if (random.nextBoolean() && !(client.request instanceof Acquire)) {
            store.response(client.request);
        }
        clients[client.process % CLIENTS] =
                new Client(processes - processes % CLIENTS + client.process % CLIENTS + CLIENTS);
        processes += CLIENTS;
    }

    private void complete(Client client) {
        StoreRequest request = client.request;
        StoreResponse response = client.response;
        if (client.failed) {
            record(client, Operation.Type.FAIL, request.json());
        } else {
            record(client, Operation.Type.OK, response.json());
        }
        if (response instanceof LeaseResponse leased) {
            client.lease = leased.lease();
        } else if (response instanceof AcquireResponse acquired) {
            client.lock = acquired;
        } else if (request instanceof Release) {
            client.lock = null;
        } else if (request instanceof Revoke) {
            client.lease = 0;
            client.lock = null;
        } else if (request instanceof Changes) {
            client.next = Math.max(client.next, response.revision() + 1);
        }
        client.request = null;
        client.response = null;
        client.failed = false;
    }

    private void finish() {
        for (Client client : clients) {
            if (client.request != null) {
                if (client.response == null && !client.failed) {
                    record(client, Operation.Type.INFO, client.request.json());
                } else {
                    complete(client);
                }
            }
        }
        Client last = new Client(processes + CLIENTS);
        last.request = new Changes(1, true);
        record(last, Operation.Type.INVOKE, last.request.json());
        last.response = store.response(last.request);
        complete(last);
    }

    private void record(Client client, Operation.Type type, Map<String, Object> value) {
        history.add(new Operation(
                history.size(),
                history.size() * 1_000_000L,
                client.process,
                type,
                client.request.f(),
                null,
                value,
                type == Operation.Type.OK || type == Operation.Type.INVOKE ? null : "timeout"));
    }

    private StoreRequest randomRequest(Client client) {
        if (registers) {
            return random.nextBoolean() ? new Put(key(), "v" + values++) : new Get(key());
        }
        if (client.lock != null && random.nextInt(3) == 0) {
            return new Release(false, "lock", client.lock.key(), client.lock.created(), client.lease);
        }
        if (client.lease != 0 && random.nextInt(10) == 0) {
            return new Revoke(client.lease);
        }
        int draw = random.nextInt(24);
        if (draw < 6) {
            return put(client);
        }
        if (draw < 8) {
            return new Delete(keys(), random.nextBoolean());
        }
        if (draw < 12) {
            return txn(client, 0);
        }
        if (draw < 17 && client.lease == 0) {
            return new Grant(3);
        }
        if (draw < 19 && client.lease != 0 && client.lock == null) {
            return new Acquire(false, "lock", client.lease, "");
        }
        return draw == 23 ? new Compact(1 + random.nextInt((int) store.revision())) : get();
    }

    private Put put(Client client) {
        long lease = random.nextInt(4) == 0 ? client.lease : 0;
        return new Put(key(), "v" + values++, lease, random.nextBoolean());
    }

    private Get get() {
        long at = random.nextInt(5) == 0 ? 1 + random.nextInt((int) store.revision()) : 0;
        Order order = random.nextInt(4) == 0
                ? new Order(Column.values()[random.nextInt(Column.LEASE.ordinal())], random.nextBoolean())
                : null;
        Part part = random.nextInt(6) == 0 && order == null ? Part.values()[1 + random.nextInt(2)] : Part.ENTRIES;
        return new Get(keys(), at, random.nextInt(4) == 0 ? 1 + random.nextInt(3) : 0, order, part, false);
    }

    private Txn txn(Client client, int depth) {
        List<Comparison> comparisons = new ArrayList<>();
        for (int i = random.nextInt(3); i > 0; i--) {
            comparisons.add(new Comparison(
                    key(), Column.VERSION, Operator.values()[random.nextInt(4)], (long) random.nextInt(4)));
        }
        List<String> free = new ArrayList<>(List.of("k0", "k1", "k2", "k3"));
        return new Txn(comparisons, steps(client, depth, free), random.nextBoolean() ? List.of() : List.of(get0()));
    }

    /**
     * Returns random operations for a transaction branch. They write each key at most once, because etcd rejects
     * duplicate keys in a transaction.
     */
    private List<StoreRequest> steps(Client client, int depth, List<String> free) {
        List<StoreRequest> steps = new ArrayList<>();
        for (int i = 1 + random.nextInt(3); i > 0 && !free.isEmpty(); i--) {
            String key = free.remove(random.nextInt(free.size()));
            switch (random.nextInt(5)) {
                case 0, 1 -> steps.add(new Put(key, "v" + values++, 0, random.nextBoolean()));
                case 2 -> steps.add(new Delete(KeyRange.one(key), random.nextBoolean()));
                case 3 -> {
                    if (depth < 2) {
                        steps.add(new Txn(
                                List.of(new Comparison(key(), Column.VERSION, Operator.GREATER, 1L)),
                                steps(client, depth + 1, free),
                                List.of(get0())));
                    }
                }
                default -> steps.add(get0());
            }
        }
        return steps;
    }

    private Get get0() {
        long at = random.nextInt(5) == 0 ? 1 + random.nextInt((int) store.revision()) : 0;
        return new Get(keys(), at, 0, null, Part.ENTRIES, false);
    }

    private KeyRange keys() {
        return random.nextInt(3) == 0 ? KeyRange.prefix("k") : KeyRange.one(key());
    }

    private String key() {
        return "k" + random.nextInt(4);
    }
}
