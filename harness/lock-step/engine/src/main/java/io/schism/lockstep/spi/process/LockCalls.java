package io.schism.lockstep.spi.process;

import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock.ReadLock;
import java.util.concurrent.locks.ReentrantReadWriteLock.WriteLock;

/**
 * The locks of a {@link VirtualProcess}. They are real locks, but a strand yields to the scheduler instead of blocking,
 * and records the locks that it holds. Public only because rewritten classes call it.
 */
public final class LockCalls {
    private LockCalls() {}

    @Replaces
    public static void lock(Lock lock) {
        while (!tryLock(lock)) {
            Strand strand = Strand.require();
            strand.blockedBy = other -> excludes(other, lock);
            strand.block(() -> seemsFree(lock), VirtualProcess.NEVER);
            strand.blockedBy = null;
        }
    }

    @Replaces
    public static void lockInterruptibly(Lock lock) throws InterruptedException {
        var _ = tryLock(lock, VirtualProcess.NEVER, TimeUnit.NANOSECONDS);
    }

    @Replaces
    public static boolean tryLock(Lock lock) {
        boolean locked = lock.tryLock();
        Strand strand = Strand.current();
        // Any thread may release a lock of another type.
        if (locked
                && strand != null
                && (lock instanceof ReentrantLock || lock instanceof ReadLock || lock instanceof WriteLock)) {
            strand.locks.add(lock);
            strand.process.preemption.acquired(strand, lock);
        }
        return locked;
    }

    @Replaces
    public static boolean tryLock(Lock lock, long time, TimeUnit unit) throws InterruptedException {
        Strand strand = Strand.require();
        long deadline = strand.process.after(unit.toNanos(time));
        while (!tryLock(lock)) {
            if (strand.process.now >= deadline) {
                return false;
            }
            strand.await(() -> seemsFree(lock), deadline - strand.process.now);
        }
        return true;
    }

    @Replaces
    public static void unlock(Lock lock) {
        lock.unlock();
        Strand strand = Strand.current();
        if (strand != null) {
            strand.locks.remove(lock);
            strand.lastAccess = Preemption.WRITE;
        }
    }

    /** Notes which two locks belong together, because neither reveals the other. */
    @Replaces
    public static Lock writeLock(ReadWriteLock pair) {
        Strand strand = Strand.current();
        if (strand != null && pair instanceof ReentrantReadWriteLock) {
            strand.process.readLocks.put(pair.writeLock(), pair.readLock());
        }
        return pair.writeLock();
    }

    @Replaces
    public static Condition newCondition(Lock lock) {
        return new VirtualCondition(lock);
    }

    /** Returns whether a strand keeps others from acquiring a lock. */
    private static boolean excludes(Strand holder, Lock wanted) {
        Map<Lock, Lock> readLocks = holder.process.readLocks;
        return holder.locks.stream()
                .anyMatch(held -> wanted instanceof ReadLock
                        ? wanted.equals(readLocks.get(held))
                        : held.equals(wanted) || held.equals(readLocks.get(wanted)));
    }

    /** Any strand evaluates this, even one that holds the lock and could acquire it again. */
    private static boolean seemsFree(Lock lock) {
        Strand evaluator = Strand.current();
        boolean free = (evaluator == null || !excludes(evaluator, lock)) && lock.tryLock();
        if (free) {
            lock.unlock();
        }
        return free;
    }
}
