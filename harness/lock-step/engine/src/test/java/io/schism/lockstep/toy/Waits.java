package io.schism.lockstep.toy;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Calendar;
import java.util.Date;
import java.util.GregorianCalendar;
import java.util.List;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.Phaser;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.AbstractQueuedSynchronizer;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.StampedLock;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/** Programs that each return after exactly {@link #TIME} on their node's clock. */
@SuppressWarnings("all")
public final class Waits {
    public static final Duration TIME = Duration.ofMinutes(90);

    private static final long MILLIS = TIME.toMillis();
    private static final ScopedValue<String> SCOPED = ScopedValue.newInstance();

    private Waits() {}

    private static void work() {
        try {
            Thread.sleep(TIME);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void afterWork(Runnable action) {
        Thread.startVirtualThread(() -> {
            work();
            action.run();
        });
    }

    private static String answer() {
        work();
        return "answer";
    }

    private static String never() throws InterruptedException {
        new CountDownLatch(1).await();
        return "never";
    }

    private static String fail() {
        throw new IllegalStateException();
    }

    private static void check(boolean condition) {
        if (!condition) {
            throw new AssertionError();
        }
    }

    public static void sleep() throws Exception {
        Thread.sleep(TIME.negated());
        work();
    }

    public static void join() throws Exception {
        Thread thread = Thread.ofPlatform().daemon().start(Waits::work);
        check(!thread.join(Duration.ZERO) && !thread.join(TIME.dividedBy(3)));
        thread.join(1, 1);
        MILLISECONDS.timedJoin(thread, 1);
        check(thread.isAlive() && thread.join(Duration.ofSeconds(Long.MAX_VALUE)));
    }

    public static void virtualThread() throws Exception {
        AtomicBoolean seen = new AtomicBoolean();
        Thread.ofVirtual()
                .name("worker-", 7)
                .start(() -> ScopedValue.where(SCOPED, "bound").run(() -> {
                    work();
                    Thread self = Thread.currentThread();
                    seen.set(self.isVirtual() && self.getName().equals("worker-7") && SCOPED.isBound());
                }))
                .join();
        check(seen.get());
    }

    public static void threadsThroughReferences() throws Exception {
        ThreadFactory factory = Thread.ofVirtual().factory();
        List<Function<Runnable, Thread>> creators = List.of(
                Thread.ofVirtual()::unstarted,
                Thread.ofPlatform()::unstarted,
                Thread.ofPlatform().factory()::newThread,
                factory::newThread);
        List<Function<Runnable, Thread>> starters =
                List.of(Thread::startVirtualThread, Thread.ofVirtual()::start, Thread.ofPlatform()::start);
        CountDownLatch done = new CountDownLatch(creators.size() + starters.size());
        Runnable task = () -> {
            work();
            done.countDown();
        };
        creators.stream().map(creator -> creator.apply(task)).forEach(Thread::start);
        starters.forEach(starter -> starter.apply(task));
        done.await();
    }

    public static void factoryThatWrapsItsTask() throws Exception {
        ThreadFactory inner = Thread.ofVirtual().factory();
        try (var pool = Executors.newFixedThreadPool(
                1,
                task -> inner.newThread(() -> {
                    work();
                    task.run();
                }))) {
            pool.execute(() -> {});
        }
    }

    /** The compiler adds a method that calls this one. */
    private static final class CovariantFactory implements ThreadFactory {
        static final class Worker extends Thread {
            Worker(Runnable task) {
                super(task);
            }
        }

        @Override
        public Worker newThread(Runnable task) {
            return new Worker(task);
        }
    }

    public static void covariantFactory() throws Exception {
        try (var pool = Executors.newThreadPerTaskExecutor(new CovariantFactory())) {
            pool.execute(Waits::work);
        }
    }

    public static void threadPerTask() throws Exception {
        Supplier<ExecutorService> executors = Executors::newVirtualThreadPerTaskExecutor;
        try (var pool = executors.get()) {
            Callable<Thread> self = Thread::currentThread;
            Thread first = pool.submit(self).get();
            check(first.isVirtual() && first != pool.submit(self).get());
            pool.execute(Waits::work);
            pool.execute(Waits::work);
        }
    }

    public static void closeForkJoinPool() throws Exception {
        ForkJoinPool pool = new ForkJoinPool(2);
        try (AutoCloseable closing = pool::close) {
            pool.lazySubmit(ForkJoinTask.adapt(Waits::work));
        }
    }

    public static void closeAwaitsDelayedTasks() {
        Future<String> delayed;
        try (var pool = Executors.newScheduledThreadPool(1)) {
            delayed = pool.schedule(() -> "ran", MILLIS, MILLISECONDS);
            pool.schedule(() -> {}, 2 * MILLIS, MILLISECONDS).cancel(false);
            pool.scheduleAtFixedRate(() -> {}, 1, 1, MILLISECONDS);
        }
        check(delayed.resultNow().equals("ran"));
    }

    public static void closeIsInterrupted() {
        afterWork(Thread.currentThread()::interrupt);
        try (var pool = Executors.newVirtualThreadPerTaskExecutor()) {
            pool.submit(Waits::never);
        }
        check(Thread.interrupted());
    }

    public static void closeOfAWrapperIsInterrupted() {
        afterWork(Thread.currentThread()::interrupt);
        try (var pool = Executors.unconfigurableExecutorService(Executors.newSingleThreadExecutor())) {
            pool.submit(Waits::never);
        }
        check(Thread.interrupted());
    }

    public static void cancelingInterruptsAnyTask() {
        try (var pool = Executors.newVirtualThreadPerTaskExecutor()) {
            var own = new FutureTask<>(Waits::never);
            pool.execute(own);
            Future<String> completing = new ExecutorCompletionService<String>(pool).submit(Waits::never);
            work();
            check(own.cancel(true) && completing.cancel(true));
        }
    }

    public static void virtualThreadsHaveTheirOwnThreadLocals() throws Exception {
        ThreadLocal<String> own = new ThreadLocal<>();
        ThreadLocal<String> inherited = new InheritableThreadLocal<>();
        inherited.set("parent");
        Runnable task = () -> {
            check(own.get() == null && "parent".equals(inherited.get()));
            own.set("child");
            inherited.set("child");
        };
        try (var pool = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < 2; i++) {
                Thread.startVirtualThread(task).join();
                pool.submit(task).get();
            }
        }
        work();
    }

    public static void bulkOperationsOfAMap() {
        var map = new ConcurrentHashMap<Integer, Integer>();
        for (int i = 0; i < 100; i++) {
            map.put(i, 1);
        }
        Thread caller = Thread.currentThread();
        BiConsumer<Long, Consumer<Integer>> forEachKey = map::forEachKey;
        forEachKey.accept(1L, _ -> check(Thread.currentThread() == caller));
        check(map.reduceValuesToLong(1, value -> Thread.currentThread() == caller ? value : 0, 0, Long::sum) == 100);
        work();
    }

    public static void invokeAny() throws Exception {
        try (var pool = Executors.newFixedThreadPool(3)) {
            check(pool.invokeAny(List.<Callable<String>>of(Waits::fail, Waits::never, Waits::answer))
                    .equals("answer"));
            try {
                pool.invokeAny(List.<Callable<String>>of(Waits::fail));
                check(false);
            } catch (ExecutionException e) {
                check(e.getCause() instanceof IllegalStateException);
            }
        }
    }

    public static void invokeAllWithTimeout() throws Exception {
        try (var pool = Executors.newVirtualThreadPerTaskExecutor()) {
            var results = pool.invokeAll(List.<Callable<String>>of(() -> "quick", Waits::never), MILLIS, MILLISECONDS);
            check(results.getFirst().resultNow().equals("quick")
                    && results.getLast().isCancelled());
        }
    }

    public static void scheduleOnCommonPool() throws Exception {
        ForkJoinPool.commonPool().schedule(() -> {}, MILLIS, MILLISECONDS).get();
    }

    /** An interface can hold a method reference too. */
    private interface Stages {
        static Function<Runnable, CompletableFuture<Void>> async() {
            return CompletableFuture::runAsync;
        }
    }

    public static void stagesThroughReferences() {
        Function<Runnable, CompletableFuture<Void>> next = Stages.async().apply(() -> {})::thenRunAsync;
        next.apply(Waits::work).join();
    }

    public static void stampedLock() {
        StampedLock lock = new StampedLock();
        long stamp = lock.readLock();
        afterWork(() -> lock.unlockRead(stamp));
        check(lock.writeLock() != 0);
    }

    private static final class Gate extends AbstractQueuedSynchronizer {
        @Override
        protected int tryAcquireShared(int ignored) {
            return getState() == 2 ? 1 : -1;
        }

        @Override
        protected boolean tryReleaseShared(int state) {
            setState(state);
            return true;
        }
    }

    public static void queuedSynchronizer() {
        Gate gate = new Gate();
        Thread.startVirtualThread(() -> gate.releaseShared(1));
        afterWork(() -> gate.releaseShared(2));
        Thread.currentThread().interrupt();
        gate.acquireShared(1);
        check(Thread.interrupted());
    }

    public static void semaphore() {
        Semaphore semaphore = new Semaphore(0);
        afterWork(semaphore::release);
        semaphore.acquireUninterruptibly();
    }

    public static void deque() throws Exception {
        var deque = new LinkedBlockingDeque<String>();
        afterWork(() -> deque.addAll(List.of("first", "last")));
        check(deque.takeLast().equals("last"));
    }

    public static void parkUntil() {
        LockSupport.parkUntil(System.currentTimeMillis() + MILLIS);
    }

    public static void timerWithDate() throws Exception {
        CountDownLatch done = new CountDownLatch(1);
        Supplier<Timer> timers = Timer::new;
        timers.get()
                .schedule(
                        new TimerTask() {
                            @Override
                            public void run() {
                                done.countDown();
                            }
                        },
                        new Date(new Date().getTime() + MILLIS));
        done.await();
    }

    public static void clocks() {
        work();
        Supplier<Date> date = Date::new;
        Function<ZoneId, ZonedDateTime> zoned = ZonedDateTime::now;
        Stream.of(
                        Instant.now(),
                        InstantSource.system().instant(),
                        Clock.tickMinutes(ZoneOffset.UTC).instant(),
                        LocalDateTime.now().toInstant(ZoneOffset.UTC),
                        zoned.apply(ZoneId.of("Asia/Tokyo")).toInstant(),
                        date.get().toInstant(),
                        Calendar.getInstance().toInstant(),
                        new GregorianCalendar().toInstant())
                .forEach(time -> check(time.equals(Instant.EPOCH.plus(TIME))));
        check(new GregorianCalendar(2001, 1, 1).get(Calendar.YEAR) == 2001);
    }

    /** Programs that lock-step refuses. */
    public static final class Refused {
        public static void barrier() throws Exception {
            new CyclicBarrier(2).await();
        }

        public static void subclassThroughReference() {
            Stream.of(0).forEach(new Phaser(1) {}::awaitAdvance);
        }

        public static void caught() {
            try {
                Gatherers.mapConcurrent(2, Function.identity());
            } catch (RuntimeException e) {
                // The refusal must stand.
            }
        }

        public static void reflection() throws Exception {
            var unstarted = Thread.Builder.class.getMethod("unstarted", Runnable.class);
            ((Thread) unstarted.invoke(Thread.ofVirtual(), (Runnable) Waits::work)).start();
        }
    }
}
