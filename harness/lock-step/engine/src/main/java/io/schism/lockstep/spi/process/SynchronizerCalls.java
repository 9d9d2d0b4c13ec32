package io.schism.lockstep.spi.process;

import static io.schism.lockstep.spi.process.VirtualProcess.NEVER;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.AbstractQueuedSynchronizer;
import java.util.concurrent.locks.StampedLock;

/**
 * The stamped locks and queued synchronizers of a {@link VirtualProcess}. Unlike the locks of {@link LockCalls}, they
 * have no known holder. Public only because rewritten classes call it.
 */
public final class SynchronizerCalls {
    private SynchronizerCalls() {}

    /** Acquires a synchronizer if that needs no wait. */
    private interface Attempt {
        boolean succeeds() throws InterruptedException;
    }

    @Replaces
    public static long readLock(StampedLock lock) {
        long stamp = lock.tryReadLock();
        if (stamp == 0) {
            Strand.require().awaitUninterruptibly(() -> isReadable(lock));
            return readLock(lock);
        }
        return stamp;
    }

    @Replaces
    public static long readLockInterruptibly(StampedLock lock) throws InterruptedException {
        return tryReadLock(lock, NEVER, NANOSECONDS);
    }

    @Replaces
    public static long tryReadLock(StampedLock lock, long time, TimeUnit unit) throws InterruptedException {
        return Strand.require().await(() -> isReadable(lock), unit.toNanos(time)) ? lock.tryReadLock() : 0;
    }

    @Replaces
    public static long writeLock(StampedLock lock) {
        long stamp = lock.tryWriteLock();
        if (stamp == 0) {
            Strand.require().awaitUninterruptibly(() -> isWritable(lock));
            return writeLock(lock);
        }
        return stamp;
    }

    @Replaces
    public static long writeLockInterruptibly(StampedLock lock) throws InterruptedException {
        return tryWriteLock(lock, NEVER, NANOSECONDS);
    }

    @Replaces
    public static long tryWriteLock(StampedLock lock, long time, TimeUnit unit) throws InterruptedException {
        return Strand.require().await(() -> isWritable(lock), unit.toNanos(time)) ? lock.tryWriteLock() : 0;
    }

    private static boolean isReadable(StampedLock lock) {
        return !lock.isWriteLocked();
    }

    private static boolean isWritable(StampedLock lock) {
        return !lock.isWriteLocked() && !lock.isReadLocked();
    }

    @Replaces
    public static void acquire(AbstractQueuedSynchronizer sync, int amount) {
        Strand.uninterruptibly(() -> acquireInterruptibly(sync, amount));
    }

    @Replaces
    public static void acquireInterruptibly(AbstractQueuedSynchronizer sync, int amount) throws InterruptedException {
        var _ = tryAcquireNanos(sync, amount, NEVER);
    }

    @Replaces
    public static boolean tryAcquireNanos(AbstractQueuedSynchronizer sync, int amount, long nanos)
            throws InterruptedException {
        return retry(() -> sync.tryAcquireNanos(amount, 0), nanos);
    }

    @Replaces
    public static boolean release(AbstractQueuedSynchronizer sync, int amount) {
        return count(sync.release(amount));
    }

    @Replaces
    public static void acquireShared(AbstractQueuedSynchronizer sync, int amount) {
        Strand.uninterruptibly(() -> acquireSharedInterruptibly(sync, amount));
    }

    @Replaces
    public static void acquireSharedInterruptibly(AbstractQueuedSynchronizer sync, int amount)
            throws InterruptedException {
        var _ = tryAcquireSharedNanos(sync, amount, NEVER);
    }

    @Replaces
    public static boolean tryAcquireSharedNanos(AbstractQueuedSynchronizer sync, int amount, long nanos)
            throws InterruptedException {
        return retry(() -> sync.tryAcquireSharedNanos(amount, 0), nanos);
    }

    @Replaces
    public static boolean releaseShared(AbstractQueuedSynchronizer sync, int amount) {
        return count(sync.releaseShared(amount));
    }

    /** Tries again after each release, because only an attempt shows whether a synchronizer is free. */
    private static boolean retry(Attempt attempt, long timeoutNanos) throws InterruptedException {
        if (attempt.succeeds()) {
            return true;
        }
        Strand strand = Strand.require();
        VirtualProcess process = strand.process;
        long deadline = process.after(timeoutNanos);
        do {
            long seen = process.releases;
            if (!strand.await(() -> process.releases != seen, deadline - process.now)) {
                return false;
            }
        } while (!attempt.succeeds());
        return true;
    }

    private static boolean count(boolean released) {
        Strand strand = Strand.current();
        if (released && strand != null) {
            strand.process.releases++;
        }
        return released;
    }
}
