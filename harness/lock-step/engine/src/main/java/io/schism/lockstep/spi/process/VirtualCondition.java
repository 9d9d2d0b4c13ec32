package io.schism.lockstep.spi.process;

import java.util.ArrayDeque;
import java.util.Date;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock.WriteLock;

/** A condition on which {@link Strand}s wait. */
final class VirtualCondition implements Condition {
    private final Lock lock;
    private final Queue<Strand> waiters = new ArrayDeque<>();

    VirtualCondition(Lock lock) {
        this.lock = lock;
    }

    @Override
    public boolean await(long time, TimeUnit unit) throws InterruptedException {
        Strand strand = Strand.require();
        int holds = holdCount();
        waiters.add(strand);
        for (int i = 0; i < holds; i++) {
            LockCalls.unlock(lock);
        }
        try {
            return strand.await(() -> !waiters.contains(strand), unit.toNanos(time));
        } finally {
            waiters.remove(strand);
            for (int i = 0; i < holds; i++) {
                LockCalls.lock(lock);
            }
        }
    }

    private int holdCount() {
        if (lock instanceof ReentrantLock reentrant) {
            return reentrant.getHoldCount();
        }
        return lock instanceof WriteLock write ? write.getHoldCount() : 1;
    }

    @Override
    @SuppressWarnings("WaitNotInLoop") // the caller has the loop
    public void await() throws InterruptedException {
        var _ = await(VirtualProcess.NEVER, TimeUnit.NANOSECONDS);
    }

    /** An interrupt ends the wait, which the contract allows as a spurious wakeup. */
    @Override
    @SuppressWarnings("WaitNotInLoop") // the caller has the loop
    public void awaitUninterruptibly() {
        boolean interrupted = ThreadCalls.interrupted();
        try {
            await();
        } catch (InterruptedException e) {
            interrupted = true;
        }
        Strand.require().interrupted = interrupted;
    }

    @Override
    @SuppressWarnings("WaitNotInLoop") // the caller has the loop
    public long awaitNanos(long nanos) throws InterruptedException {
        long start = ClockCalls.nanoTime();
        var _ = await(nanos, TimeUnit.NANOSECONDS);
        return nanos - (ClockCalls.nanoTime() - start);
    }

    @Override
    @SuppressWarnings("WaitNotInLoop") // the caller has the loop
    public boolean awaitUntil(Date deadline) throws InterruptedException {
        return await(deadline.toInstant().toEpochMilli() - ClockCalls.currentTimeMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public void signal() {
        waiters.poll();
    }

    @Override
    public void signalAll() {
        waiters.clear();
    }
}
