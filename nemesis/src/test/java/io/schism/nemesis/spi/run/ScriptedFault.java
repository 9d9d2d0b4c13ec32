package io.schism.nemesis.spi.run;

import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.Impact;
import io.schism.nemesis.Verification;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.family.FaultVariant;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** A fault whose steps are scripted by the test. Counts its active injections and healing attempts. */
final class ScriptedFault implements Fault {
    final AtomicInteger activeCount = new AtomicInteger();
    final AtomicInteger healAttempts = new AtomicInteger();
    Runnable onCreate = () -> {};
    Runnable onInject = () -> {};
    Supplier<Verification> onVerify = () -> new Verification(true, "seen", Map.of());
    Runnable onClose = () -> {};
    Duration waits = Duration.ZERO;
    private final String family;
    private final Impact impact;

    ScriptedFault(String family, Node node) {
        this(family, Impact.on(List.of(node)));
    }

    ScriptedFault(String family, Impact impact) {
        this.family = family;
        this.impact = impact;
    }

    FaultFamily family() {
        return new FaultFamily(
                family,
                "Runs the test's script.",
                List.of(FaultVariant.of("Runs the test's script.").named("any", (planned, nodes, controls, random) -> {
                    onCreate.run();
                    return this;
                })));
    }

    @Override
    public String name() {
        return family + " " + impact.targets().get(0);
    }

    @Override
    public Impact impact() {
        return impact;
    }

    @Override
    public Duration extraTimeout() {
        return waits;
    }

    @Override
    public ActiveFault inject() {
        onInject.run();
        activeCount.incrementAndGet();
        return new ActiveFault() {
            @Override
            public Verification verify() {
                return onVerify.get();
            }

            @Override
            public void close() {
                healAttempts.incrementAndGet();
                onClose.run();
                activeCount.decrementAndGet();
            }
        };
    }
}
