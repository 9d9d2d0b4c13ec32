package io.schism.sofajraft.spi;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.ref.WeakReference;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class CallbacksTest {
    @Test
    void givesUpOnAnUnreachableCallback() throws InterruptedException {
        assertThat(Callbacks.await(new CompletableFuture<>(), new WeakReference<>(new Object())))
                .isEmpty();
    }

    @Test
    void waitsForAReachableCallbackBeyondACollection() throws InterruptedException {
        CompletableFuture<String> late =
                new CompletableFuture<String>().completeOnTimeout("late", 400, TimeUnit.MILLISECONDS);

        assertThat(Callbacks.await(late, new WeakReference<>(late))).contains("late");
    }
}
