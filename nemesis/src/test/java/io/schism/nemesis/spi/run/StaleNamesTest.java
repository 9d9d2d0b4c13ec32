package io.schism.nemesis.spi.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.history.Effect;
import io.schism.nemesis.control.NameCache;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.simulated.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class StaleNamesTest {
    private static final NameCache JVM = new NameCache(Duration.ofSeconds(30), Duration.ofSeconds(10));

    private final SimulatedCluster cluster = new SimulatedCluster(3);
    private final Node node = cluster.node(2);
    private NameCache cache = JVM;
    private boolean undisturbed = true;

    /** Only the third node has a cache. */
    private final StaleNames names = new StaleNames(
            cluster.allControlsBuilder()
                    .add(NameCache.Source.class, each -> each.equals(cluster.node(3)) ? cache : NameCache.NONE)
                    .build(),
            Duration.ofSeconds(20));

    @Test
    void waitsUntilTheLongestCacheHasExpired() {
        cache = new NameCache(Duration.ofSeconds(30), Duration.ofMillis(20));
        long undoneAt = System.nanoTime();

        names.before(List.of(Effect.HIDES_NAMES), List.of(node)).await("dns n2", undoneAt, () -> {}, () -> true);

        assertThat(System.nanoTime() - undoneAt)
                .isGreaterThanOrEqualTo(cache.failures().toNanos());
    }

    @Test
    void allowsForFailedLookupsAndSaysWhatTheyMayHaveDelayed() {
        assertThat(allowsFor(Effect.HIDES_NAMES, () -> {})).isTrue();

        assertThat(names.notes())
                .singleElement()
                .asString()
                .contains("failed lookups for 10 s (networkaddress.cache.negative.ttl)", "recovery from \"fault\"");
    }

    @Test
    void blamesNoCacheWhileAnotherFaultIsActive() {
        undisturbed = false;

        assertThat(allowsFor(Effect.HIDES_NAMES, () -> {})).isTrue();
        assertThat(names.notes()).singleElement().asString().doesNotContain("recovery");
    }

    @Test
    void allowsForAddressesOnlyIfOneHasChanged() {
        assertThat(allowsFor(Effect.CHANGES_ADDRESS, () -> {})).isFalse();
        assertThat(names.notes()).isEmpty();

        assertThat(allowsFor(Effect.CHANGES_ADDRESS, this::replace)).isTrue();
        assertThat(names.notes()).singleElement().asString().contains("addresses for 30 s (networkaddress.cache.ttl)");
    }

    @Test
    void allowsNothingForOtherEffectsOrRuntimes() {
        assertThat(allowsFor(Effect.KILLS, this::replace)).isFalse();

        cache = NameCache.NONE;
        assertThat(allowsFor(Effect.HIDES_NAMES, () -> {})).isFalse();
        assertThat(names.notes()).isEmpty();
    }

    @Test
    void namesCacheThatNeverExpiresAndDoesNotWaitForIt() {
        cache = new NameCache(NameCache.FOREVER, JVM.failures());

        assertThat(allowsFor(Effect.CHANGES_ADDRESS, this::replace)).isFalse();
        assertThat(names.notes()).singleElement().asString().contains("addresses forever", "too long to wait for");
    }

    private void replace() {
        cluster.controls()
                .processes()
                .replaceContainer(node, cluster.containers(), Optional.empty())
                .close();
    }

    /** Plays a fault that was undone so long ago that every cache has expired. */
    private boolean allowsFor(Effect effect, Runnable fault) {
        StaleNames.Aftermath aftermath = names.before(List.of(effect), List.of(node));
        fault.run();
        AtomicBoolean allowed = new AtomicBoolean();
        long undoneAt = System.nanoTime() - JVM.addresses().toNanos();
        aftermath.await("fault", undoneAt, () -> allowed.set(true), () -> undisturbed);
        return allowed.get();
    }
}
