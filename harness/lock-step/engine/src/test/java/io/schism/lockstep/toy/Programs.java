package io.schism.lockstep.toy;

import io.schism.lockstep.EmbeddedNode;
import java.io.BufferedOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Ordinary Java code that tests run in a virtual process. It is outside the packages that the loader shares. */
@SuppressWarnings("all")
public final class Programs {
    private static final Object MONITOR = new Object();

    private Programs() {}

    private static void say(Object text) {
        System.out.print(text + " ");
    }

    private static void sleep(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            say("interrupted");
        }
    }

    public static void timers(Path data) {
        long start = System.nanoTime();
        Executors.newScheduledThreadPool(1)
                .scheduleAtFixedRate(
                        () -> say(TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start)), 1, 1, TimeUnit.SECONDS);
        new Timer(true)
                .schedule(
                        new TimerTask() {
                            @Override
                            public void run() {
                                say("timer");
                            }
                        },
                        1_500);
        new CompletableFuture<String>()
                .orTimeout(2_500, TimeUnit.MILLISECONDS)
                .whenCompleteAsync((value, failure) -> say("timeout"));
    }

    private static synchronized void exclusive(String name) {
        say(name + "-in");
        sleep(1_000);
        say(name + "-out");
        throw new IllegalStateException();
    }

    public static void monitors(Path data) {
        Stream.of("a", "b")
                .map(name -> new Thread(() -> {
                    try {
                        exclusive(name);
                    } catch (IllegalStateException expected) {
                        synchronized (MONITOR) {
                            MONITOR.notifyAll();
                        }
                    }
                }))
                .forEach(Thread::start);
        synchronized (MONITOR) {
            try {
                MONITOR.wait();
                say("notified");
            } catch (InterruptedException e) {
                say("interrupted");
            }
        }
    }

    public static void conditions(Path data) throws InterruptedException {
        Lock lock = new ReentrantLock();
        Condition condition = lock.newCondition();
        CountDownLatch done = new CountDownLatch(1);
        var pool = new ThreadPoolExecutor(1, 1, 1, TimeUnit.DAYS, new LinkedBlockingQueue<>());
        lock.lock();
        pool.execute(() -> {
            lock.lock();
            condition.signal();
            say("signaled");
            lock.unlock();
            sleep(60_000);
            done.countDown();
        });
        condition.await();
        say("woke");
        lock.unlock();
        pool.shutdownNow();
        done.await();
        say("done");
    }

    public static void sleepsForZero(Path data) throws InterruptedException {
        Thread.currentThread().interrupt();
        TimeUnit.SECONDS.sleep(0);
        say("returned");
        sleep(0);
    }

    public static void forks(Path data) throws Exception {
        Stream.of(1, 2, 3).toList().parallelStream().forEach(Programs::say);
        IntStream.range(4, 7).parallel().forEach(Programs::say);
        CompletableFuture.runAsync(() -> say("common"), ForkJoinPool.commonPool())
                .join();
        new ForkJoinPool(2)
                .submit(() -> ForkJoinTask.adapt(() -> say("forked")).fork().join())
                .get();
        Executors.newWorkStealingPool().invokeAll(List.of(Executors.callable(() -> say("all"))));
        CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS).execute(() -> say("delayed"));
    }

    public static void escapes(Path data) throws Exception {
        // Reflection bypasses the rewritten calls.
        Thread foreign = new Thread(new FutureTask<>(() -> sleep(1), true), "foreign");
        Thread.class.getMethod("start").invoke(foreign);
        Thread.class.getMethod("join").invoke(foreign);
        System.exit(1);
    }

    public static void spins(Path data) {
        long end = System.currentTimeMillis() + 1_000;
        while (System.currentTimeMillis() < end) {
            // Only a step moves the clock.
        }
        say("done");
    }

    public static void retries(Path data) throws IOException {
        AtomicBoolean synced = new AtomicBoolean();
        retryOnNewThread(synced);
        try (FileChannel file =
                FileChannel.open(data.resolve("file"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            file.force(true);
        }
        synced.set(true);
    }

    private static void retryOnNewThread(AtomicBoolean synced) {
        if (synced.get()) {
            System.out.print("done");
        } else {
            new Thread(() -> retryOnNewThread(synced)).start();
        }
    }

    public static void initializesSlowly(Path data) {
        new Thread(() -> say("second " + LargeTable.size())).start();
        say("first " + LargeTable.size());
    }

    private static final class LargeTable {
        private static final byte[] VALUES = new byte[12_000_000];

        static {
            for (int i = 0; i < VALUES.length; i++) {
                VALUES[i] = (byte) i;
            }
        }

        static int size() {
            return VALUES.length;
        }
    }

    /** Prints how often a busy wait iterated before another thread could run. */
    public static void pollsThroughCalls(Path data) {
        AtomicBoolean ready = new AtomicBoolean();
        new Thread(() -> ready.set(true)).start();
        int iterations = 0;
        while (!readAtDepth(ready, 4)) {
            iterations++;
        }
        say(Integer.toString(iterations));
    }

    private static boolean readAtDepth(AtomicBoolean flag, int depth) {
        return depth == 0 ? flag.get() : readAtDepth(flag, depth - 1);
    }

    public static void polls(Path data) {
        AtomicBoolean ready = new AtomicBoolean();
        new Thread(() -> ready.set(true)).start();
        while (!ready.get()) {
            // Nothing here blocks.
        }
        say("done");
    }

    public static void random(Path data) {
        say(new Random().nextLong() + " " + ThreadLocalRandom.current().nextInt() + " " + Math.random());
    }

    public static void writes(Path data) throws Exception {
        FileChannel.open(data.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)
                .lock();
        FileOutputStream file = new FileOutputStream(data.resolve("file").toFile(), true);
        try (OutputStream buffered = new BufferedOutputStream(file)) {
            file.write('w');
            buffered.write('b');
            say("syncing");
            file.getFD().sync();
            say("synced");
            sleep(1_000);
        }
    }

    public static void syncsOutsideAndOnDisk(Path data) throws Exception {
        for (Path file : List.of(data.resolve("outside"), data.resolve("disk/file"))) {
            try (FileOutputStream stream = new FileOutputStream(file.toFile());
                    FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                stream.getFD().sync();
                stream.getChannel().force(true);
                channel.force(true);
            }
            say(String.valueOf(file.getFileName()));
        }
    }

    public static void catchesEverything(Path data) {
        while (true) {
            try {
                Thread.sleep(1_000);
            } catch (Throwable e) {
                say("caught");
            }
        }
    }

    public static void exits(Path data) {
        try {
            Runtime.getRuntime().halt(74);
        } finally {
            say("finally");
        }
    }

    public static void intercepted(Path data) {
        say(Caller.call());
    }

    /** Replaces a call in any other class. */
    @EmbeddedNode.Intercepts
    public static long toDays(Duration duration, Programs node) {
        return duration.toDays() + 1;
    }

    private static final class Caller {
        static long call() {
            return Duration.ZERO.toDays();
        }
    }

    public static void retriesForever(Path data) {
        while (true) {
            try {
                System.out.print(Integer.parseInt(data.toString()));
            } catch (NumberFormatException e) {
                System.out.print("x");
            }
        }
    }

    public static void listsThreads(Path data) {
        new Thread(LockSupport::park, "parked").start();
        System.out.print(Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .toList());
    }

    public static void inspectsStack(Path data) {
        System.out.print(Thread.currentThread().getStackTrace()[1].getMethodName());
    }
}
