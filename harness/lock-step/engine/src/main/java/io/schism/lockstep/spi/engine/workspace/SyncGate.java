package io.schism.lockstep.spi.engine.workspace;

import io.schism.nemesis.control.DiskControl.FileListener;
import io.schism.nemesis.control.DiskControl.FileListener.Decision;
import io.schism.nemesis.control.DiskControl.FileOperation;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/**
 * Holds the log syncs of one node. Every sync is held until the node is idle, so that whatever the node sends without
 * waiting for the sync is seen to precede it. Thread-safe.
 */
public final class SyncGate implements FileListener {
    private final Pattern logFiles;
    private final Queue<CountDownLatch> held = new ConcurrentLinkedQueue<>();
    private final Queue<CountDownLatch> heldState = new ConcurrentLinkedQueue<>();
    private boolean enabled;
    private boolean holdsState;

    SyncGate(Pattern logFiles) {
        this.logFiles = logFiles;
    }

    @Override
    public Decision on(FileOperation operation) throws InterruptedException {
        CountDownLatch release = new CountDownLatch(1);
        if (logFiles.matcher(operation.path()).matches() ? hold(release) : holdState(release)) {
            release.await();
        }
        return Decision.PROCEED;
    }

    /** Holds the sync of an embedded node, whose thread must not block here. Returns when the sync may proceed. */
    public BooleanSupplier enter() {
        CountDownLatch release = new CountDownLatch(1);
        return hold(release) ? () -> release.getCount() == 0 : () -> true;
    }

    private synchronized boolean hold(CountDownLatch release) {
        return enabled && held.add(release);
    }

    private synchronized boolean holdState(CountDownLatch release) {
        return holdsState && heldState.add(release);
    }

    /** Starts or stops holding the syncs of all files but the log. They are held only on request. */
    public synchronized void holdState(boolean hold) {
        holdsState = hold;
        while (!hold && !heldState.isEmpty()) {
            heldState.remove().countDown();
        }
    }

    public synchronized boolean holdsState() {
        return holdsState;
    }

    /** Returns the number of held syncs of any file. */
    public int blocked() {
        return held.size() + heldState.size();
    }

    /** Returns the number of held log syncs. */
    public int held() {
        return held.size();
    }

    /** Lets the held syncs complete. */
    public synchronized void release() {
        while (!held.isEmpty()) {
            held.remove().countDown();
        }
    }

    /** Starts holding syncs. */
    public synchronized void enable() {
        enabled = true;
    }

    /** Releases the held syncs, and holds no further ones. */
    public synchronized void disable() {
        enabled = false;
        holdState(false);
        release();
    }
}
