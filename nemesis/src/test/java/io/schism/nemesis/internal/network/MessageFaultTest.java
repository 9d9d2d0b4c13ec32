package io.schism.nemesis.internal.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.MessageControl.Fate;
import io.schism.nemesis.control.MessageControl.Message;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.EventSource.Occurrence;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.plan.PlannedFault.Trigger;
import io.schism.nemesis.simulated.SimulatedCluster;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class MessageFaultTest {
    private final SimulatedCluster cluster = new SimulatedCluster(3);

    private Fault fault(String action, Map<String, String> parameters) {
        PlannedFault planned = new PlannedFault(1, Duration.ZERO, Duration.ZERO, "message", action, 1, parameters);
        FaultVariant variant = FaultCatalog.standard().variant("message", action);
        variant.check(planned);
        return variant.create(planned, cluster.allControls(), new Random(1));
    }

    private CompletableFuture<Fate> send(String from, String to, String type, boolean rejected) {
        return cluster.messages().send(new Message(new Link(from, to), type, rejected, type + ": term 5"));
    }

    @Test
    void dropsOnlyTheChosenTypesOnTheChosenLink() {
        Fault fault = fault("drop", Map.of("type", "vote,append", "nodes", "n3,n1", "links", "one-way"));

        try (ActiveFault active = fault.inject()) {
            assertThat(send("n1", "n3", "vote", false)).isCompletedWithValue(Fate.DELIVER);
            assertThat(send("n3", "n2", "vote", false)).isCompletedWithValue(Fate.DELIVER);
            assertThat(send("n3", "n1", "heartbeat", false)).isCompletedWithValue(Fate.DELIVER);
            assertThat(active.verify().verified()).isFalse();
            assertThat(active.verify().idle()).isTrue();

            assertThat(send("n3", "n1", "vote", false)).isCompletedWithValue(Fate.DROP);
            assertThat(active.verify().verified()).isTrue();
            assertThat(active.verify().message()).isEqualTo("1 message dropped");
        }
        assertThat(fault.name()).isEqualTo("drop vote,append messages from n3 to n1");
    }

    @Test
    void holdsUntilHealedButEndsADelayByItself() {
        try (ActiveFault active = fault("hold", Map.of("target", "all")).inject()) {
            assertThat(send("n1", "n2", "vote", false)).isNotDone();
        }
        try (ActiveFault active =
                fault("delay", Map.of("target", "all", "delay", "1ms")).inject()) {
            assertThat(send("n1", "n2", "vote", false).join()).isEqualTo(Fate.DELIVER);
        }
    }

    @Test
    void rejectsUnknownTypesAndClientLinks() {
        assertThatThrownBy(() -> fault("drop", Map.of("type", "vote,proposal")))
                .hasMessageContaining("must be any, or some of pre-vote,");
        assertThatThrownBy(() -> fault("drop", Map.of("links", "clients"))).hasMessageContaining("must be one of");
    }

    @Test
    void holdsATriggeringMessageUntilTheFaultHasLanded() {
        Trigger trigger = new Trigger("message", Map.of("type", "vote-response", "outcome", "accepted"));
        List<Occurrence> seen = new ArrayList<>();
        CompletableFuture<Void> landed = new CompletableFuture<>();

        try (var subscription = FaultCatalog.standard()
                .source(trigger)
                .subscribe(trigger, cluster.allControls(), event -> {
                    seen.add(event);
                    return landed;
                })) {
            assertThat(send("n2", "n1", "vote", false)).isDone();
            assertThat(send("n2", "n1", "vote-response", true)).isDone();
            CompletableFuture<Fate> vote = send("n2", "n1", "vote-response", false);
            assertThat(vote).isNotDone();
            landed.complete(null);
            assertThat(vote).isCompletedWithValue(Fate.DELIVER);
        }

        assertThat(seen)
                .containsExactly(new Occurrence(
                        new Node("n2"), Optional.of(new Node("n1")), "n2 sent n1 the message vote-response: term 5"));
    }
}
