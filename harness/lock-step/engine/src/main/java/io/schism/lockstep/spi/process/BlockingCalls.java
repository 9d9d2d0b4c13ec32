package io.schism.lockstep.spi.process;

import static io.schism.lockstep.spi.process.VirtualProcess.NEVER;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.util.Objects;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionService;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The blocking methods of {@code java.util.concurrent} for a {@link VirtualProcess}. Each passes the turn until the
 * real method would not block. Public only because rewritten classes call it.
 */
public final class BlockingCalls {
    private BlockingCalls() {}

    @Replaces
    public static <T> T get(Future<T> future) throws InterruptedException, ExecutionException {
        if (!future.isDone()) {
            Strand.require().await(future::isDone, NEVER);
        }
        return future.get();
    }

    @Replaces
    public static <T> T get(Future<T> future, long time, TimeUnit unit)
            throws InterruptedException, ExecutionException, TimeoutException {
        if (!future.isDone() && !Strand.require().await(future::isDone, unit.toNanos(time))) {
            throw new TimeoutException();
        }
        return future.get();
    }

    @Replaces
    public static <T> T join(CompletableFuture<T> future) {
        Strand.require().awaitUninterruptibly(future::isDone);
        return future.join();
    }

    @Replaces
    public static <T> CompletableFuture<T> orTimeout(CompletableFuture<T> future, long time, TimeUnit unit) {
        VirtualExecutor.later(unit.toNanos(time), () -> future.completeExceptionally(new TimeoutException()));
        return future;
    }

    @Replaces
    public static <T> CompletableFuture<T> completeOnTimeout(
            CompletableFuture<T> future, T value, long time, TimeUnit unit) {
        VirtualExecutor.later(unit.toNanos(time), () -> future.complete(value));
        return future;
    }

    @Replaces
    public static <T> Future<T> take(CompletionService<T> service) throws InterruptedException {
        return Objects.requireNonNull(poll(service, NEVER, NANOSECONDS));
    }

    /** The service cannot be inspected, so the condition itself takes the result. */
    @Replaces
    public static <T> @Nullable Future<T> poll(CompletionService<T> service, long time, TimeUnit unit)
            throws InterruptedException {
        AtomicReference<@Nullable Future<T>> taken = new AtomicReference<>();
        Strand.require()
                .await(
                        () -> taken.updateAndGet(done -> done == null ? service.poll() : done) != null,
                        unit.toNanos(time));
        return taken.get();
    }

    @Replaces
    public static <T> T take(BlockingQueue<T> queue) throws InterruptedException {
        T element = poll(queue, NEVER, NANOSECONDS);
        if (element == null) {
            throw UncontrolledCalls.reject("waits for a " + queue.getClass().getSimpleName());
        }
        return element;
    }

    @Replaces
    public static <T> @Nullable T poll(BlockingQueue<T> queue, long time, TimeUnit unit) throws InterruptedException {
        if (queue instanceof SynchronousQueue) {
            throw UncontrolledCalls.reject("waits for a SynchronousQueue");
        }
        awaitElement(queue, time, unit);
        return queue.poll();
    }

    @Replaces
    public static <T> void put(BlockingQueue<T> queue, T element) throws InterruptedException {
        var _ = offer(queue, element, NEVER, NANOSECONDS);
    }

    @Replaces
    public static <T> boolean offer(BlockingQueue<T> queue, T element, long time, TimeUnit unit)
            throws InterruptedException {
        return awaitSpace(queue, time, unit) && queue.offer(element);
    }

    @Replaces
    public static <T> T takeFirst(BlockingDeque<T> deque) throws InterruptedException {
        return Objects.requireNonNull(pollFirst(deque, NEVER, NANOSECONDS));
    }

    @Replaces
    public static <T> @Nullable T pollFirst(BlockingDeque<T> deque, long time, TimeUnit unit)
            throws InterruptedException {
        return awaitElement(deque, time, unit) ? deque.pollFirst() : null;
    }

    @Replaces
    public static <T> void putFirst(BlockingDeque<T> deque, T element) throws InterruptedException {
        var _ = offerFirst(deque, element, NEVER, NANOSECONDS);
    }

    @Replaces
    public static <T> boolean offerFirst(BlockingDeque<T> deque, T element, long time, TimeUnit unit)
            throws InterruptedException {
        return awaitSpace(deque, time, unit) && deque.offerFirst(element);
    }

    @Replaces
    public static <T> T takeLast(BlockingDeque<T> deque) throws InterruptedException {
        return Objects.requireNonNull(pollLast(deque, NEVER, NANOSECONDS));
    }

    @Replaces
    public static <T> @Nullable T pollLast(BlockingDeque<T> deque, long time, TimeUnit unit)
            throws InterruptedException {
        return awaitElement(deque, time, unit) ? deque.pollLast() : null;
    }

    @Replaces
    public static <T> void putLast(BlockingDeque<T> deque, T element) throws InterruptedException {
        var _ = offerLast(deque, element, NEVER, NANOSECONDS);
    }

    @Replaces
    public static <T> boolean offerLast(BlockingDeque<T> deque, T element, long time, TimeUnit unit)
            throws InterruptedException {
        return awaitSpace(deque, time, unit) && deque.offerLast(element);
    }

    private static boolean awaitElement(BlockingQueue<?> queue, long time, TimeUnit unit) throws InterruptedException {
        return Strand.require().await(() -> !queue.isEmpty(), unit.toNanos(time));
    }

    private static boolean awaitSpace(BlockingQueue<?> queue, long time, TimeUnit unit) throws InterruptedException {
        return Strand.require().await(() -> queue.remainingCapacity() > 0, unit.toNanos(time));
    }

    @Replaces
    public static void await(CountDownLatch latch) throws InterruptedException {
        var _ = await(latch, NEVER, NANOSECONDS);
    }

    @Replaces
    public static boolean await(CountDownLatch latch, long time, TimeUnit unit) throws InterruptedException {
        return Strand.require().await(() -> latch.getCount() == 0, unit.toNanos(time));
    }

    @Replaces
    public static void acquire(Semaphore semaphore) throws InterruptedException {
        acquire(semaphore, 1);
    }

    @Replaces
    public static void acquire(Semaphore semaphore, int permits) throws InterruptedException {
        var _ = tryAcquire(semaphore, permits, NEVER, NANOSECONDS);
    }

    @Replaces
    public static void acquireUninterruptibly(Semaphore semaphore) {
        acquireUninterruptibly(semaphore, 1);
    }

    @Replaces
    public static void acquireUninterruptibly(Semaphore semaphore, int permits) {
        while (!semaphore.tryAcquire(permits)) {
            Strand.require().awaitUninterruptibly(() -> semaphore.availablePermits() >= permits);
        }
    }

    @Replaces
    public static boolean tryAcquire(Semaphore semaphore, long time, TimeUnit unit) throws InterruptedException {
        return tryAcquire(semaphore, 1, time, unit);
    }

    @Replaces
    public static boolean tryAcquire(Semaphore semaphore, int permits, long time, TimeUnit unit)
            throws InterruptedException {
        return Strand.require().await(() -> semaphore.availablePermits() >= permits, unit.toNanos(time))
                && semaphore.tryAcquire(permits);
    }
}
