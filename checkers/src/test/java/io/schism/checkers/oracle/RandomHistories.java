package io.schism.checkers.oracle;

import io.schism.checkers.history.ErrorKind;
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
public final class RandomHistories {
    /** A pending call. */
    private static final class PendingCall {
        final @Nullable Object key;
        final String f;
        final @Nullable Object argument;
        boolean tookEffect;
        boolean rejected;

        @Nullable Object result;

        PendingCall(@Nullable Object key, String f, @Nullable Object argument) {
            this.key = key;
            this.f = f;
            this.argument = argument;
        }
    }

    /** Chooses the function and the argument of a call. */
    public interface Requests {
        Map.Entry<String, List<@Nullable Object>> next(ReferenceModel state, Random random, int process);
    }

    /**
     * What goes wrong, as probabilities.
     *
     * @param corruption of a random response
     * @param info of a timeout
     * @param late that a call which timed out before it took effect does so later
     */
    public record Faults(double corruption, double info, double late) {}

    /**
     * How clients and the object differ from the plainest ones. All but the first two are probabilities.
     *
     * @param keys the number of independent objects
     * @param lateness the mean number of steps until the next late call takes effect; a call takes about three
     * @param failure that a call fails without an effect
     * @param precondition that a rejected compare-and-set declares its failed precondition
     * @param silence that a timeout is not recorded, so that the call never completes
     * @param reuse that a process goes on after a timeout
     * @param retry that a client repeats the request that timed out
     * @param twice that a call takes effect twice, which is a bug
     */
    record Habits(
            int keys,
            int lateness,
            double failure,
            double precondition,
            double silence,
            double reuse,
            double retry,
            double twice) {
        static final Habits PLAIN = new Habits(1, 6, 0, 0, 0, 0, 0, 0);
    }

    private final Requests requests;
    private final Random random;
    private final int threads;
    private final int calls;
    private final Faults faults;
    private final List<Operation> operations = new ArrayList<>();
    private final Map<Integer, PendingCall> pending = new HashMap<>();
    private final Map<PendingCall, Integer> late = new LinkedHashMap<>();
    private final Map<Integer, PendingCall> retries = new HashMap<>();
    private final Map<@Nullable Object, ReferenceModel> states = new HashMap<>();
    private final ReferenceModel start;
    private final Habits habits;

    private RandomHistories(
            ReferenceModel start,
            Requests requests,
            Faults faults,
            Habits habits,
            Random random,
            int threads,
            int calls) {
        this.start = start;
        this.habits = habits;
        this.requests = requests;
        this.faults = faults;
        this.random = random;
        this.threads = threads;
        this.calls = calls;
    }

    /** Generates a history with at most the given number of calls. */
    public static History generate(ReferenceModel start, Random random, int threads, int calls) {
        double corruption = random.nextInt(3) == 0 ? 0 : 0.15;
        double info = random.nextInt(3) == 0 ? 0 : random.nextInt(3) == 0 ? 0.4 : 0.12;
        return generate(start, ReferenceModel::call, new Faults(corruption, info, 0.5), random, threads, calls);
    }

    /** Generates a history of the given requests and faults. */
    public static History generate(
            ReferenceModel start, Requests requests, Faults faults, Random random, int threads, int calls) {
        return generate(start, requests, faults, Habits.PLAIN, random, threads, calls);
    }

    static History generate(
            ReferenceModel start,
            Requests requests,
            Faults faults,
            Habits habits,
            Random random,
            int threads,
            int calls) {
        return new RandomHistories(start, requests, faults, habits, random, threads, calls).run();
    }

    /** Draws no number for an impossible event, so that a new habit changes no history of the recorded verdicts. */
    private boolean chance(double probability) {
        return probability > 0 && random.nextDouble() < probability;
    }

    private ReferenceModel state(@Nullable Object key) {
        return states.getOrDefault(key, start);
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
            if (!call.tookEffect && chance(habits.failure)) {
                pending.remove(process[thread]);
                add(process[thread], Operation.Type.FAIL, call, call.argument, null);
                continue;
            }
            if (!call.tookEffect && random.nextInt(3) > 0) {
                effect(process[thread], call);
                continue;
            }
            if (complete(process[thread], call) == Operation.Type.INFO) {
                process[thread] = timeOut(process[thread], call);
            }
        }
        return History.of(operations);
    }

    private void invoke(int process) {
        PendingCall call = retries.remove(process);
        if (call == null) {
            Object key = habits.keys == 1 ? null : (Object) random.nextLong(habits.keys);
            Map.Entry<String, List<@Nullable Object>> request = requests.next(state(key), random, process);
            call = new PendingCall(key, request.getKey(), request.getValue().get(0));
        }
        pending.put(process, call);
        add(process, Operation.Type.INVOKE, call, call.argument, null);
    }

    private void effect(int process, PendingCall call) {
        ReferenceModel.Transition transition = state(call.key).execute(call.f, process, call.argument);
        call.tookEffect = true;
        if (transition == null) {
            call.rejected = true;
            return;
        }
        call.result = transition.result();
        states.put(call.key, transition.next());
        if (chance(habits.twice)) {
            effect(process, call);
        }
    }

    private void lateEffect() {
        if (!late.isEmpty() && random.nextInt(habits.lateness) == 0) {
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
            return Operation.Type.INFO;
        }
        boolean corrupt = random.nextDouble() < faults.corruption;
        if (!call.tookEffect) {
            effect(process, call);
        }
        if (call.rejected) {
            boolean reportSuccess = corrupt && random.nextBoolean();
            Object response =
                    reportSuccess ? state(call.key).randomResponse(random, call.f, call.argument) : call.argument;
            Operation.Type type = reportSuccess ? Operation.Type.OK : Operation.Type.FAIL;
            boolean declared = !reportSuccess && call.f.equals("cas") && chance(habits.precondition);
            add(process, type, call, response, declared ? ErrorKind.PRECONDITION_FAILED : null);
            return type;
        }
        add(
                process,
                Operation.Type.OK,
                call,
                corrupt ? state(call.key).randomResponse(random, call.f, call.argument) : call.result,
                null);
        return Operation.Type.OK;
    }

    /** Records a timeout, and returns the process as which its client goes on. */
    private int timeOut(int process, PendingCall call) {
        boolean silent = chance(habits.silence);
        if (!silent) {
            add(process, Operation.Type.INFO, call, call.argument, null);
        }
        int next = !silent && chance(habits.reuse) ? process : process + threads;
        if (chance(habits.retry)) {
            retries.put(next, new PendingCall(call.key, call.f, call.argument));
        }
        return next;
    }

    private void add(
            int process, Operation.Type type, PendingCall call, @Nullable Object value, @Nullable ErrorKind kind) {
        String error = kind == null ? null : "mismatch";
        operations.add(new Operation(operations.size(), -1, process, type, call.f, call.key, value, error, null, kind));
    }
}
