package io.schism.api.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.cluster.ClusterClient;
import io.schism.api.cluster.Guarantees;
import io.schism.api.cluster.NotAppliedException;
import io.schism.api.spi.client.ClientWorkloads;
import io.schism.api.system.ClientContext;
import io.schism.base.InputException;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.OperationJson;
import io.schism.checkers.spi.history.GeneratedCall;
import io.schism.checkers.spi.history.OperationKind;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.SessionFactory;
import io.schism.workloads.generate.Context;
import io.schism.workloads.generate.Generator;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class ModelWorkloadTest {

    private static final WorkloadOptions OPTIONS = WorkloadOptions.builder()
            .nodes(1)
            .concurrency(1)
            .operationsPerKey(50)
            .build();

    enum Bug {
        NONE,
        OVERDRAWS,
        REJECTS_LAST_COIN,
        FORGETS_LATE_DEPOSITS,
        IGNORES_KEY
    }

    private record Coins(int count) {}

    private static final class Accounts {
        private final Map<String, Integer> balances = new HashMap<>();
        private final Bug bug;
        private int deposits;

        Accounts(Bug bug) {
            this.bug = bug;
        }

        int add(String key, int amount) {
            return balances.merge(bug == Bug.IGNORES_KEY ? "" : key, amount, Integer::sum);
        }

        int deposit(String key, Coins coins) {
            return add(key, ++deposits > 100 && bug == Bug.FORGETS_LATE_DEPOSITS ? 0 : coins.count());
        }

        CompletableFuture<Integer> withdraw(String key, int amount) {
            int rest = add(key, 0) - amount;
            boolean rejected = bug == Bug.REJECTS_LAST_COIN ? rest <= 0 : rest < 0 && bug != Bug.OVERDRAWS;
            return rejected
                    ? CompletableFuture.failedFuture(new ArithmeticException())
                    : CompletableFuture.completedFuture(add(key, -amount));
        }
    }

    private static int withdrawn(int balance, int amount) {
        if (amount > balance) {
            throw new ArithmeticException("overdrawn");
        }
        return balance - amount;
    }

    private static ModelWorkload<Accounts, Integer> accounts(Bug bug) {
        Accounts accounts = new Accounts(bug);
        return ModelWorkload.of("accounts", 0, node -> accounts)
                .read("peek", (client, key) -> new Coins(client.add(key, 0)), Coins::new)
                .write("deposit", any -> new Coins(any.upTo(3)), Accounts::deposit, (sum, coins) -> sum + coins.count())
                .update(
                        "withdraw",
                        any -> any.between(1, 5),
                        Accounts::withdraw,
                        ModelWorkloadTest::withdrawn,
                        ModelWorkloadTest::withdrawn)
                .expecting(ArithmeticException.class);
    }

    private static <S> ModelWorkload<String, S> constant(S state) {
        return ModelWorkload.of("constant", state, node -> "client").read("peek", (client, key) -> 0, any -> 0);
    }

    @ParameterizedTest
    @EnumSource
    void findsSeededBugsOnIndependentKeys(Bug bug) {
        assertThat(problems(accounts(bug).independentKeys()))
                .extracting(CheckResult::verdict)
                .isEqualTo(bug == Bug.NONE ? List.of() : List.of(Verdict.INVALID));
    }

    @Test
    void isOfferedAmongTheDeclaredWorkloads() {
        ModelWorkload<ClusterClient, Integer> own = ModelWorkload.of("mine", 0, ClusterClient.class)
                .read("get", (client, key) -> client.invoke("get", List.of()), state -> state);
        ClientWorkloads declared = new ClientWorkloads(
                Set.of(ClusterClient.class), Guarantees.of("bank").and(own));

        assertThat(declared.workloads()).extracting(SessionWorkload::name).containsExactly("bank", "mine");
        assertThat(declared.nightlyWorkloads())
                .extracting(SessionWorkload::name)
                .containsExactly("bank", "mine");
    }

    @Test
    void keepsOneInstanceForTheWholeRun() {
        assertThat(problems(accounts(Bug.IGNORES_KEY))).isEmpty();
        assertThat(problems(accounts(Bug.FORGETS_LATE_DEPOSITS)))
                .extracting(CheckResult::verdict)
                .containsExactly(Verdict.INVALID);
    }

    @Test
    void marksTheWritesThatTheModelGivesNoReasonToDecline() {
        var workload = constant(0)
                .write("increment", (client, key) -> null, n -> n + 1)
                .write("put", any -> any.upTo(4), (client, key, value) -> null, (n, value) -> value)
                .write("cas", any -> any.upTo(4), (client, key, from) -> null, (n, from) -> n.equals(from) ? 9 : n)
                .write("flip", any -> any.upTo(1), (client, key, from) -> null, (n, from) -> n % 2 == from ? n + 1 : n)
                .write("take", (client, key) -> null, n -> Math.max(0, n - 1));

        assertThat(run(workload, 200, Duration.ofMinutes(1)))
                .filteredOn(ModelWorkloadTest::isUnconditional)
                .extracting(Operation::f)
                .containsOnly("increment", "put");
    }

    @Test
    void marksNoWriteThatFindsTheStockSold() {
        var shop = constant(1_500).write("sell", (client, key) -> null, stock -> Math.max(0, stock - 1));

        List<Operation> sales = run(shop, 4_000, Duration.ofMinutes(1)).stream()
                .filter(call -> call.type() == Operation.Type.INVOKE && call.f().equals("sell"))
                .toList();

        assertThat(sales.subList(0, 1_500)).allMatch(ModelWorkloadTest::isUnconditional);
        assertThat(sales.subList(1_500, sales.size())).isNotEmpty().noneMatch(ModelWorkloadTest::isUnconditional);
    }

    @Test
    void marksNoClaimOfATakenName() {
        var names = constant(Set.<Integer>of())
                .write(
                        "register",
                        any -> any.upTo(2_999),
                        (client, key, name) -> null,
                        (taken, name) ->
                                Stream.concat(taken.stream(), Stream.of(name)).collect(Collectors.toSet()));

        assertThat(run(names, 1_000, Duration.ofMinutes(1)))
                .filteredOn(ModelWorkloadTest::isUnconditional)
                .extracting(call -> GeneratedCall.of(call.value()).orElseThrow().argument())
                .isNotEmpty()
                .doesNotHaveDuplicates();
    }

    private static boolean isUnconditional(Operation call) {
        return GeneratedCall.of(call.value())
                .filter(GeneratedCall::unconditional)
                .isPresent();
    }

    @ParameterizedTest
    @CsvSource({"true, Stale read", "maybe, Not linearizable"})
    void violationShowsTheExpectedResponse(String onceHeld, String label) {
        var workload = ModelWorkload.of("latch", false, node -> new AtomicBoolean())
                .read("is-free", (held, key) -> held.get() ? onceHeld : "true", held -> String.valueOf(!held))
                .write("hold", (held, key) -> held.getAndSet(true), held -> true);

        assertThat(problems(workload).stream().flatMap(CheckResult::allEvidence))
                .singleElement()
                .satisfies(found -> {
                    assertThat(found.anomaly()).isEqualTo(Anomaly.NONLINEARIZABLE);
                    assertThat(found.message())
                            .startsWith(label + ": is-free")
                            .containsPattern("the model returns .?false");
                });
    }

    @Test
    void classifiesByDeclarationInsteadOfName() {
        var workload = constant(0).write("poll", (client, key) -> null, state -> state);

        assertThat(run(workload, 20, Duration.ofMinutes(1)))
                .filteredOn(call -> call.type() == Operation.Type.INVOKE)
                .extracting(call -> call.f() + " " + OperationKind.of(call))
                .containsOnly("peek READ", "poll WRITE");
    }

    @Test
    void timeoutFailsAReadAndLeavesAWriteIndeterminate() {
        var workload = ModelWorkload.of("silent", 0, node -> new Semaphore(0))
                .read("peek", (client, key) -> client.tryAcquire(1, TimeUnit.DAYS), state -> state)
                .write("poke", (client, key) -> new CompletableFuture<>(), state -> state);

        assertThat(run(workload, 20, Duration.ofMillis(1)))
                .filteredOn(call -> call.errorKind() == ErrorKind.TIMEOUT)
                .extracting(call -> call.f() + " " + call.type())
                .containsOnly("peek FAIL", "poke INFO");
    }

    @Test
    void doesNotTakeALinkageErrorForAnExpectedResponse() {
        var workload = constant(0)
                .write(
                        "poke",
                        (client, key) -> failure(new IllegalStateException(new NoSuchFieldError())),
                        state -> state)
                .expecting(IllegalStateException.class);

        assertThat(run(workload, 20, Duration.ofMinutes(1)))
                .filteredOn(call -> call.f().equals("poke") && call.type() != Operation.Type.INVOKE)
                .extracting(Operation::errorKind)
                .containsOnly(ErrorKind.LINKAGE_ERROR);
    }

    @Test
    void closesTheClientAfterEachErrorThatIsNotARefusal() throws InterruptedException {
        Semaphore closed = new Semaphore(0);
        var workload = ModelWorkload.<AutoCloseable, Integer>of("broken", 0, node -> closed::release)
                .read("peek", (client, key) -> failure(new IOException()), state -> state)
                .write("poke", (client, key) -> failure(new IOException()), state -> state)
                .write("prod", (client, key) -> failure(new NotAppliedException("busy")), state -> state);

        List<Operation> errors = run(workload, 30, Duration.ofMinutes(1)).stream()
                .filter(call -> call.error() != null && call.errorKind() != ErrorKind.NOT_SENT)
                .toList();

        assertThat(errors)
                .extracting(call -> call.f() + " " + call.type())
                .containsOnly("peek FAIL", "poke INFO", "prod FAIL");
        assertThat(closed.tryAcquire(
                        (int) errors.stream().filter(Operation::unexpected).count(), 1, TimeUnit.MINUTES))
                .isTrue();
    }

    @Test
    void reportsAnOperationThatNeverSucceeds() {
        assertUnknown(
                constant(0).write("poke", (client, key) -> failure(new NotAppliedException("busy")), state -> state),
                "poke never succeeded (last error: not applied: busy)");
        assertUnknown(
                accounts(Bug.NONE).write("rob", any -> 1_000_000, Accounts::withdraw, ModelWorkloadTest::withdrawn),
                "rob never succeeded (last error: java.lang.ArithmeticException)");
    }

    @Test
    void neverSkipsAResponseThatItCannotRecord() {
        assertUnknown(
                constant(0)
                        .read(
                                "raw",
                                any -> any.bool(),
                                (client, key, raw) -> raw ? new Object() : 0,
                                (state, raw) -> 0),
                "the client's response to raw contains a java.lang.Object");
    }

    @Test
    void doesNotBlameTheSystemForAModelThatThrowsLate() {
        assertUnknown(
                constant(100).write("tick", (client, key) -> null, state -> withdrawn(state, 1)),
                "the model of tick threw java.lang.ArithmeticException: overdrawn");
    }

    @Test
    void rejectsFaultyGeneratorsBeforeTheRun() {
        AtomicInteger counter = new AtomicInteger();

        assertRejected(
                constant(0).write("put", any -> 1 / any.upTo(3), (client, key, n) -> n, (state, n) -> n),
                "the generator of put threw");
        assertRejected(
                constant(0).write("put", any -> any.upTo(-1), (client, key, n) -> n, (state, n) -> n),
                "the generator of put skipped");
        assertRejected(
                constant(0).write("put", any -> counter.incrementAndGet(), (client, key, n) -> n, (state, n) -> n),
                "does not repeat its argument");
    }

    @Test
    void rejectsFaultyModelsBeforeTheRun() {
        AtomicInteger counter = new AtomicInteger();

        assertRejected(constant(0).read("get", (client, key) -> 0, state -> 1 / state), "the model of get threw");
        assertRejected(
                constant(0).read("get", (client, key) -> 0, state -> counter.incrementAndGet()), "different results");
        assertRejected(
                constant(new ArrayList<Integer>()).read("get", (client, key) -> 0, state -> state.add(1)),
                "modifies its state");
        assertRejected(constant(counter), "lacks equals and hashCode");
        assertRejected(
                ModelWorkload.of("blind", 0, node -> "client").write("put", (client, key) -> 0, state -> 1),
                "checks no response");
    }

    @Test
    void warmsUpWithAReadOnly() {
        List<String> sent = new ArrayList<>();
        var workload = ModelWorkload.of("warm", 0, node -> sent)
                .write("poke", (client, key) -> client.add("poke"), state -> state)
                .read("peek", (client, key) -> client.add("peek"), state -> true);

        workload.withKeyPrefix("").warmUp(new WithoutSessions(1, Duration.ofMinutes(1)));

        assertThat(sent).containsExactly("peek");
    }

    @Test
    void lostConnectionIsNeverAnExpectedError() {
        var workload = constant(0)
                .write("lost", (client, key) -> failure(new IllegalStateException(new IOException())), state -> state)
                .write("denied", (client, key) -> failure(new IllegalStateException()), state -> state)
                .expecting(IllegalStateException.class);

        assertThat(run(workload, 30, Duration.ofMinutes(1)))
                .extracting(call -> call.f() + " " + call.type())
                .contains("lost INFO", "denied OK")
                .doesNotContain("lost OK");
    }

    @Test
    void rejectsAmbiguousNames() {
        assertThatThrownBy(() -> ModelWorkload.of("register", 0, node -> "client"))
                .hasMessageContaining("is built in");
        assertThatThrownBy(() -> constant(0).read("peek", (client, key) -> 0, state -> 0))
                .hasMessageContaining("two operations named peek");
    }

    private static Object failure(Exception error) throws Exception {
        throw error;
    }

    private static void assertRejected(ModelWorkload<?, ?> workload, String message) {
        assertThatThrownBy(() -> workload.withKeyPrefix("").generator(OPTIONS))
                .isInstanceOf(InputException.class)
                .hasMessageContaining(message);
    }

    private static void assertUnknown(ModelWorkload<?, ?> workload, String reason) {
        assertThat(problems(workload)).singleElement().satisfies(result -> {
            assertThat(result.verdict()).isEqualTo(Verdict.UNKNOWN);
            assertThat(result.reason()).contains(reason);
        });
    }

    private static List<CheckResult> problems(ModelWorkload<?, ?> workload) {
        History history = History.of(run(workload, 500, Duration.ofMinutes(1)));
        return workload.withKeyPrefix("").checkers(CheckerOptions.ofDefaults()).stream()
                .map(checker -> checker.check(history, Budget.ofDefaults()))
                .filter(result -> result.verdict() != Verdict.VALID)
                .toList();
    }

    /** Runs one process, and returns its operations as they would be read from a file. */
    private static List<Operation> run(ModelWorkload<?, ?> definition, int calls, Duration timeout) {
        SessionWorkload workload = definition.withKeyPrefix("");
        Generator generator = workload.generator(OPTIONS);
        Context context = Context.of(1, 7);
        List<Operation> history = new ArrayList<>();
        try (Client client = workload.open(new WithoutSessions(1, timeout), 0)) {
            for (int i = 0; i < calls; i++) {
                Generator.Emit emit = (Generator.Emit) generator.next(context);
                Operation call = emit.operation();
                Outcome outcome = client.invoke(call);
                history.add(call.withIndex(history.size()).withCall(call.f(), stored(call.value())));
                history.add(new Operation(
                        history.size(),
                        0,
                        0,
                        outcome.type(),
                        call.f(),
                        call.key(),
                        stored(outcome.value()),
                        outcome.error(),
                        null,
                        outcome.errorKind()));
                generator = emit.rest();
                context = context.reseeded();
            }
        }
        return history;
    }

    private static Object stored(Object value) {
        return OperationJson.readValue(OperationJson.text(value));
    }

    private record WithoutSessions(int nodes, Duration timeout) implements SessionFactory {
        @Override
        public Session open(int node) {
            throw new AssertionError("a workload with its own client needs no session");
        }

        @Override
        public <T> Optional<T> context(int node, Class<T> type) {
            return Optional.of(type.cast(new ClientContext(null, null, null, Optional.empty(), timeout)));
        }
    }
}
