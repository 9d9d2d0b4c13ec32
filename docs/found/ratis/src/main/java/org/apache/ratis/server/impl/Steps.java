package org.apache.ratis.server.impl;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/** Prints steps with the elapsed time in seconds. */
final class Steps {
    private final long start = System.nanoTime();

    void say(String format, Object... values) {
        System.out.printf("%7.3f  %s%n", (System.nanoTime() - start) / 1e9, String.format(format, values));
    }

    /** Waits up to one minute for a condition. */
    static void await(String what, BooleanSupplier condition) throws InterruptedException, TimeoutException {
        if (!happens(condition, 60)) {
            throw new TimeoutException("timed out after 1 min waiting for " + what);
        }
    }

    /** Returns whether the condition becomes true within the timeout. */
    static boolean happens(BooleanSupplier condition, int seconds) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > deadline) {
                return false;
            }
            Thread.sleep(5);
        }
        return true;
    }
}
