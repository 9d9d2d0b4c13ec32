package io.schism.checkers.linear;

import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * Generates small histories of a correct object, and corrupts some of them by occasionally replacing a response. About
 * a tenth of the calls complete with {@code info}; those may take effect on time, much later, or never. Deterministic
 * for a given seed.
 */
final class RandomHistories {
    /** A pending call. */
    private static final class PendingCall {
        final String f;
        final @Nullable Object argument;
        boolean tookEffect;
        boolean rejected;

        @Nullable Object result;

        PendingCall(String f, @Nullable Object argument) {
            this.f = f;
            this.argument = argument;
        }
    }

    /** Chooses the function and the argument of a call. */
    interface Requests {
        Map.Entry<String, List<@Nullable Object>> next(ReferenceModel state, Random random, int process);
    }

    /**
     * What goes wrong, as probabilities.
     *
     * @param corruption of a random response
     * @param info of a timeout
     * @param late that a call which timed out before it took effect does so later
     */
    record Faults(double corruption, double info, double late) {}

    private final Requests requests;
    private final Random random;
    private final int threads;
    private final int calls;
    private final Faults faults;
    private final List<Operation> operations = new ArrayList<>();
    private final Map<Integer, PendingCall> pending = new HashMap<>();
    private final Map<PendingCall, Integer> late = new LinkedHashMap<>();
    private ReferenceModel state;

    private RandomHistories(
            ReferenceModel start, Requests requests, Faults faults, Random random, int threads, int calls) {
        this.state = start;
        this.requests = requests;
        this.faults = faults;
        this.random = random;
        this.threads = threads;
        this.calls = calls;
    }

    /** Generates a history with at most the given number of calls. */
    static History generate(ReferenceModel start, Random random, int threads, int calls) {
        double corruption = random.nextInt(3) == 0 ? 0 : 0.15;
        double info = random.nextInt(3) == 0 ? 0 : random.nextInt(3) == 0 ? 0.4 : 0.12;
        return generate(start, ReferenceModel::call, new Faults(corruption, info, 0.5), random, threads, calls);
    }

    /** Generates a history of the given requests and faults. */
    static History generate(
            ReferenceModel start, Requests requests, Faults faults, Random random, int threads, int calls) {
        return new RandomHistories(start, requests, faults, random, threads, calls).run();
    }

    private History run() {
        int[] process = new int[threads];
        for (int thread = 0; thread < threads; thread++) {
            process[thread] = thread;
        }
        int left = calls;
        for (int step = 0; step < calls * 6; step++) {
            lateEffect();
            int thread = random.nextInt(threads);
            PendingCall call = pending.get(process[thread]);
            if (call == null) {
                if (left-- > 0) {
                    invoke(process[thread]);
                }
                continue;
            }
            if (!call.tookEffect && random.nextInt(3) > 0) {
                effect(process[thread], call);
                continue;
            }
            if (complete(process[thread], call) == Operation.Type.INFO) {
                process[thread] += threads;
            }
        }
        return History.of(operations);
    }

    private void invoke(int process) {
        Map.Entry<String, List<@Nullable Object>> request = requests.next(state, random, process);
        PendingCall call = new PendingCall(request.getKey(), request.getValue().get(0));
        pending.put(process, call);
        add(process, Operation.Type.INVOKE, call.f, call.argument);
    }

    private void effect(int process, PendingCall call) {
        ReferenceModel.Transition transition = state.execute(call.f, process, call.argument);
        call.tookEffect = true;
        if (transition == null) {
            call.rejected = true;
            return;
        }
        call.result = transition.result();
        state = transition.next();
    }

    private void lateEffect() {
        if (!late.isEmpty() && random.nextInt(6) == 0) {
            Map.Entry<PendingCall, Integer> one = late.entrySet().iterator().next();
            effect(one.getValue(), one.getKey());
            late.remove(one.getKey());
        }
    }

    private Operation.Type complete(int process, PendingCall call) {
        pending.remove(process);
        if (random.nextDouble() < faults.info) {
            if (!call.tookEffect && random.nextFloat() >= 1 - faults.late) {
                late.put(call, process);
            }
            add(process, Operation.Type.INFO, call.f, call.argument);
            return Operation.Type.INFO;
        }
        boolean corrupt = random.nextDouble() < faults.corruption;
        if (!call.tookEffect) {
            effect(process, call);
        }
        if (call.rejected) {
            boolean reportSuccess = corrupt && random.nextBoolean();
            Object response = reportSuccess ? state.randomResponse(random, call.f, call.argument) : call.argument;
            Operation.Type type = reportSuccess ? Operation.Type.OK : Operation.Type.FAIL;
            add(process, type, call.f, response);
            return type;
        }
        add(
                process,
                Operation.Type.OK,
                call.f,
                corrupt ? state.randomResponse(random, call.f, call.argument) : call.result);
        return Operation.Type.OK;
    }

    private void add(int process, Operation.Type type, String f, @Nullable Object value) {
        operations.add(new Operation(operations.size(), -1, process, type, f, null, value, null));
    }
}
