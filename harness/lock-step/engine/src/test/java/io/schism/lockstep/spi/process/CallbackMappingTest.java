package io.schism.lockstep.spi.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.lockstep.spi.process.Preemption.Arrival;
import io.schism.lockstep.spi.process.Preemption.Stop;
import io.schism.lockstep.spi.process.Preemption.Trap;
import java.util.List;
import org.junit.jupiter.api.Test;

class CallbackMappingTest {
    private final CallbackMapping mapping = new CallbackMapping(List.of("app."));

    private final Arrival inHelper = new Arrival(
            "Bank.load:put",
            List.of(
                    frame("app.Bank", "load"),
                    frame("lib.LifeCycle", "start"),
                    frame("app.Bank", "reload"),
                    frame("lib.Updater", "run")));

    @Test
    void parksAtTheFirstSiteOfTheMethodThatTheLibraryCalled() {
        Trap trap = mapping.translate(new Stop(inHelper.site(), inHelper, true, 2, List.of()));

        assertThat(trap.sites())
                .accepts("Control.reload:synchronized", "Control.reload:get#2")
                .rejects("Control.load:put", "Control.start:reload", "Control.preload:get");
        assertThat(trap.skip()).isZero();
    }

    @Test
    void neverClaimsThatTheControlRepeatedAStop() {
        assertThat(mapping.isSamePlace(inHelper, inHelper)).isFalse();
    }

    private static StackTraceElement frame(String type, String method) {
        return new StackTraceElement(type, method, null, -1);
    }
}
