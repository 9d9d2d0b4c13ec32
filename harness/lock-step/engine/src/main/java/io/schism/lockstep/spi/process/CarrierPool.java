package io.schism.lockstep.spi.process;

import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;

/**
 * The idle threads of one {@link VirtualProcess}. They end with it, so no thread-local value reaches another node or
 * stays in memory. Thread-safe.
 */
final class CarrierPool {
    private final Deque<Carrier> idle = new ConcurrentLinkedDeque<>();

    /** Returns an idle thread, or starts one, which inherits the processor that the caller is pinned to. */
    Carrier take() {
        Carrier carrier = idle.pollFirst();
        if (carrier == null) {
            carrier = new Carrier(this);
            carrier.start();
        }
        return carrier;
    }

    void release(Carrier carrier) {
        idle.addFirst(carrier);
    }

    /** Ends the idle threads. */
    void clear() {
        for (Carrier carrier = idle.poll(); carrier != null; carrier = idle.poll()) {
            carrier.resume(null);
        }
    }
}
