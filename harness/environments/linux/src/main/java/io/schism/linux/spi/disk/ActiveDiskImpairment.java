package io.schism.linux.spi.disk;

import io.schism.linux.spi.disk.Volume.RefusedException;
import io.schism.linux.spi.disk.Volume.RefusedException.Reason;
import io.schism.nemesis.control.DiskImpairment;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** A disk fault in effect on one disk. It fails or delays some operations and counts the affected ones. Thread-safe. */
abstract class ActiveDiskImpairment {
    /**
     * The interval at which a delayed operation checks whether its caller was killed. The caller cannot exit until the
     * operation returns.
     */
    private static final long KILL_POLL_MILLIS = 20;

    private final AtomicLong affected = new AtomicLong();
    private final CountDownLatch healed = new CountDownLatch(1);

    static ActiveDiskImpairment of(DiskImpairment impairment) {
        return switch (impairment) {
            case DiskImpairment.Full _ -> new Failing(Reason.NO_SPACE);
            case DiskImpairment.ReadOnly _ -> new Failing(Reason.READ_ONLY);
            case DiskImpairment.SlowSync slow -> new SlowSync(slow.delay().toNanos(), true, !slow.logOnly());
            case DiskImpairment.SlowDbSync slow -> new SlowSync(slow.delay().toNanos(), false, true);
            case DiskImpairment.Throttled throttled -> new Throttled(throttled.writesPerSecond());
            case DiskImpairment.Hung _ -> new Hung();
        };
    }

    /** The kinds of operation that impairments distinguish. */
    enum Operation {
        READ,
        OPEN_TO_WRITE,
        WRITE,
        SYNC,
        /** An fsync of a file other than a write-ahead log. */
        SYNC_STATE,
        /** A removal, a rename, or a change to a file's length or attributes. */
        CHANGE,
        /** Creates a file or directory, or preallocates space. */
        CREATE;

        boolean changes() {
            return this != READ && this != SYNC && this != SYNC_STATE;
        }

        boolean takesSpace() {
            return this == WRITE || this == CREATE;
        }
    }

    /** Blocks until the operation may proceed, or throws to reject it. */
    abstract void admit(Operation operation, Caller caller) throws RefusedException;

    /** Returns whether the simulated background write-back of dirty data continues under this impairment. */
    boolean writesBack() {
        return true;
    }

    /** Returns whether the disk is full. */
    boolean full() {
        return false;
    }

    long affected() {
        return affected.get();
    }

    void end() {
        healed.countDown();
    }

    final void countAffected() {
        affected.incrementAndGet();
    }

    /** Blocks for the given time, or until the impairment is healed. */
    final void delay(long nanos, Caller caller) throws RefusedException {
        long begin = System.nanoTime();
        try {
            while (System.nanoTime() - begin < nanos) {
                long remaining = nanos - (System.nanoTime() - begin);
                if (healed.await(
                        Math.min(remaining, TimeUnit.MILLISECONDS.toNanos(KILL_POLL_MILLIS)), TimeUnit.NANOSECONDS)) {
                    return;
                }
                if (caller.killed()) {
                    throw new RefusedException(Reason.INTERRUPTED);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RefusedException(Reason.INTERRUPTED);
        }
    }

    private static final class Failing extends ActiveDiskImpairment {
        private final Reason reason;

        Failing(Reason reason) {
            this.reason = reason;
        }

        @Override
        void admit(Operation operation, Caller caller) throws RefusedException {
            if (reason == Reason.READ_ONLY ? operation.changes() : operation.takesSpace()) {
                countAffected();
                throw new RefusedException(reason);
            }
        }

        @Override
        boolean full() {
            return reason == Reason.NO_SPACE;
        }
    }

    private static final class SlowSync extends ActiveDiskImpairment {
        private final long nanos;
        private final boolean log;
        private final boolean state;

        SlowSync(long nanos, boolean log, boolean state) {
            this.nanos = nanos;
            this.log = log;
            this.state = state;
        }

        @Override
        void admit(Operation operation, Caller caller) throws RefusedException {
            if ((operation == Operation.SYNC_STATE && state) || (operation == Operation.SYNC && log)) {
                countAffected();
                delay(nanos, caller);
            }
        }

        /** Suspends write-back while fsync is stalled. Otherwise a power failure would have no data to lose. */
        @Override
        boolean writesBack() {
            return !log || nanos < TimeUnit.SECONDS.toNanos(DiskServer.WRITE_BACK_SECONDS);
        }
    }

    /** Limits the write rate by assigning each write a time slot. Unused slots do not accumulate. */
    private static final class Throttled extends ActiveDiskImpairment {
        private final long slot;
        private final AtomicLong nextFreeSlot = new AtomicLong(System.nanoTime());

        Throttled(int writesPerSecond) {
            slot = TimeUnit.SECONDS.toNanos(1) / writesPerSecond;
        }

        @Override
        void admit(Operation operation, Caller caller) throws RefusedException {
            if (operation != Operation.WRITE) {
                return;
            }
            long now = System.nanoTime();
            long slotStart = nextFreeSlot.updateAndGet(next -> (next - now > 0 ? next : now) + slot) - slot;
            if (slotStart - now > 0) {
                countAffected();
                delay(slotStart - now, caller);
            }
        }
    }

    private static final class Hung extends ActiveDiskImpairment {
        @Override
        void admit(Operation operation, Caller caller) throws RefusedException {
            countAffected();
            delay(Long.MAX_VALUE, caller);
        }

        @Override
        boolean writesBack() {
            return false;
        }
    }
}
