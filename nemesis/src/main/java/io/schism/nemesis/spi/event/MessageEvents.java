package io.schism.nemesis.spi.event;

import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.MessageControl;
import io.schism.nemesis.control.MessageControl.Fate;
import io.schism.nemesis.control.MessageControl.Message;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.EventSource;
import io.schism.nemesis.plan.Parameter;
import io.schism.nemesis.plan.PlannedFault.Trigger;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Raft messages as triggers. A message does not reach its receiver until the fault has landed. */
public final class MessageEvents implements EventSource {
    private static final Parameter<ResponseFilter> OUTCOME =
            Parameter.choice("outcome", ResponseFilter.ANY, "whether a response accepts or rejects its request");

    private enum ResponseFilter {
        ANY,
        ACCEPTED,
        REJECTED;

        boolean matches(Message message) {
            return this == ANY || message.rejected() == (this == REJECTED);
        }
    }

    @Override
    public String name() {
        return "message";
    }

    @Override
    public String summary() {
        return "A node sends a Raft message to its peer. The message is held until the fault has landed.";
    }

    @Override
    public List<Parameter<?>> conditions() {
        return List.of(MessageTypes.TYPE, OUTCOME);
    }

    @Override
    public Optional<String> unsupportedReason(Controls controls) {
        return controls.find(Control.MESSAGES)
                .map(MessageControl::unsupportedReason)
                .orElse(Optional.of("this run cannot observe Raft messages; use the event role"));
    }

    @Override
    public Subscription subscribe(Trigger trigger, Controls controls, Listener listener) {
        List<String> types = trigger.get(MessageTypes.TYPE);
        ResponseFilter outcome = trigger.get(OUTCOME);
        return controls.get(Control.MESSAGES)
                .interceptFirst(message -> types.contains(message.type()) && outcome.matches(message)
                        ? listener.occurred(occurrence(message)).thenApply(landed -> Fate.DELIVER)
                        : CompletableFuture.completedFuture(Fate.DELIVER))::close;
    }

    private static Occurrence occurrence(Message message) {
        Node sender = message.link().from();
        Node receiver = message.link().to();
        return new Occurrence(
                sender, Optional.of(receiver), sender + " sent " + receiver + " the message " + message.description());
    }
}
