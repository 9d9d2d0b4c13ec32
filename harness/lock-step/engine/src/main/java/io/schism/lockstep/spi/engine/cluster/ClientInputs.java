package io.schism.lockstep.spi.engine.cluster;

import io.schism.lockstep.LockStep;
import io.schism.lockstep.LockStep.Request;
import io.schism.lockstep.spi.api.ApiSchema;
import io.schism.lockstep.spi.api.ApiServers;
import io.schism.lockstep.spi.api.SteppedApi;
import io.schism.lockstep.spi.engine.cluster.SteppedClients.Invocation;
import io.schism.lockstep.spi.engine.embedded.EmbeddedDriver;
import io.schism.lockstep.spi.schedule.ApiCall;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** The requests that clients send to the nodes of a {@link SteppedCluster}, apart from {@link StoreInputs}. */
public final class ClientInputs {
    private final NodeProcesses processes;
    private final ClusterState state;
    private final LockStep.Driver driver;

    ClientInputs(NodeProcesses processes) {
        this.processes = processes;
        state = processes.state();
        driver = processes.driver();
    }

    public boolean supports(Request request) {
        return request instanceof Request.Maintain maintain
                ? state.servers().maintenance().contains(maintain.operation())
                : driver.supports(request);
    }

    /** Adds a generated request to a step of an application that needs one. */
    public ScheduleStep spellOut(ScheduleStep step) {
        return state.application().map(all -> all.spellOut(step)).orElse(step);
    }

    /** Sends the request of a step. */
    public Invocation invoke(SteppedNode node, ScheduleStep step) throws IOException {
        return send(
                node,
                state.clients().invoke(node.name(), state.clients().request(step), ApplicationClients.callOf(step)));
    }

    public Invocation invoke(SteppedNode node, Request request) throws IOException {
        return send(node, state.clients().invoke(node.name(), request, Optional.empty()));
    }

    /** Sends the attempt of a step with a call ID, and returns false if it would be an invalid retry. */
    public boolean attempt(SteppedNode node, ScheduleStep step) throws IOException {
        Optional<Invocation> attempt = state.retries().attempt(node, step);
        if (attempt.isPresent()) {
            var _ = send(node, attempt.get());
        }
        return attempt.isPresent();
    }

    private Invocation send(SteppedNode node, Invocation call) throws IOException {
        Request request = call.request();
        Consumer<LockStep.Response> client = state.clients().sending(call, node);
        if (state.store().isEmpty() && request instanceof Request.Read) {
            state.membership().noteRead(node);
        }
        processes.prompt(node, () -> {
            if (call.applicationCall().isPresent()) {
                state.application().orElseThrow().send((EmbeddedDriver) driver, call, client);
            } else if (state.store().isPresent()
                    && (request instanceof Request.Append || request instanceof Request.Read)) {
                state.store().get().sendToList(node.name(), request, client);
            } else if (call.callId() > 0) {
                ((EmbeddedDriver) driver).invoke(node.name(), request, call.callId(), client);
            } else {
                driver.invoke(node.name(), request, client);
            }
        });
        return call;
    }

    /** Calls a method of the server's own API. */
    public void call(SteppedNode node, ApiCall call) throws IOException {
        ApiSchema.Method method =
                ((ApiServers) state.servers()).api().method(call.method()).orElseThrow();
        processes.prompt(node, () -> state.calls().send((SteppedApi) driver, node.name(), method, call));
    }

    /** Cancels the open calls of a method, and returns whether there were any. */
    public boolean hangUp(SteppedNode node, String method) throws IOException {
        boolean cancelled = state.calls().hangUp(node.name(), method);
        if (cancelled) {
            processes.settle(node);
        }
        return cancelled;
    }

    /** See {@link LockStep.Driver#prepare}. */
    public boolean prepare(SteppedNode node) throws IOException {
        boolean begun = driver.prepare(node.name());
        if (begun) {
            processes.settle(node);
        }
        return begun;
    }

    /** Asks a running node for its members. */
    public Set<Node> members(SteppedNode node) throws IOException {
        return driver.members(node.name());
    }

    /** Asks a running node for its configuration, and adds that to the trace. */
    public void recordConfiguration(Node node) throws IOException {
        driver.configuration(node, state.log().now()).ifPresent(state.log()::traced);
    }
}
