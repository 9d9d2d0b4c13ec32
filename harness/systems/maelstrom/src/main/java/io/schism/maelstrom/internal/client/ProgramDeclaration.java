package io.schism.maelstrom.internal.client;

import io.schism.api.cluster.Guarantees;
import io.schism.api.environment.EnvironmentException;
import io.schism.checkers.UsageException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import shaded.schism.tools.jackson.databind.JsonNode;

/**
 * A client program's response to {@code describe}, which is optional and needs no cluster.
 *
 * @param failure why the program gave none, as a phrase that follows "it"
 */
record ProgramDeclaration(Guarantees guarantees, Optional<String> failure) {
    /**
     * Asks a new process of the program. A program that fails is taken not to know {@code describe} only if it fails
     * likewise on a request that no program knows. Otherwise it may have meant to declare a weaker guarantee.
     *
     * @throws UsageException if its declaration is malformed, or if it knows the request but fails
     */
    static ProgramDeclaration of(List<String> command, Duration timeout) {
        Attempt describe = ask(command, ProgramRequest.DESCRIBE, timeout);
        if (describe.failure().isEmpty()) {
            return new ProgramDeclaration(parse(describe.workloads()), Optional.empty());
        }
        // The longer timeout tells a slow start from a program that ignores what it does not know.
        Attempt control = ask(command, ProgramRequest.UNKNOWN, timeout.multipliedBy(2));
        if (control.failure().isEmpty() || control.silent() != describe.silent()) {
            throw new UsageException("the client's guarantees are unknown, because it "
                    + describe.failure().get() + "; fix describe, or return error 10 to declare nothing");
        }
        return new ProgramDeclaration(Guarantees.UNDECLARED, describe.failure());
    }

    private record Attempt(JsonNode workloads, Optional<String> failure, boolean silent) {}

    private static Attempt ask(List<String> command, String type, Duration timeout) {
        JsonNode none = ProgramRequest.JSON.missingNode();
        try (ProgramProcess process = new ProgramProcess(command, line -> {})) {
            ProgramResponse response = process.exchange(ProgramRequest.optional(type), timeout);
            return response instanceof ProgramResponse.Completed completed
                    ? new Attempt(completed.result() instanceof JsonNode list ? list : none, Optional.empty(), false)
                    : new Attempt(none, Optional.of("responded to " + type + " with " + response.reason()), false);
        } catch (ProgramException e) {
            return new Attempt(
                    none, Optional.of(String.valueOf(e.getMessage())), e.getCause() instanceof TimeoutException);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new EnvironmentException("interrupted while asking the client for its workloads", e);
        }
    }

    private static Guarantees parse(JsonNode workloads) {
        require(workloads.isArray() || workloads.isMissingNode());
        Guarantees guarantees = Guarantees.UNDECLARED;
        for (JsonNode workload : workloads) {
            JsonNode name = workload.path("name");
            JsonNode consistency = workload.path("consistency");
            require(name.isString() && workload.size() == (consistency.isString() ? 2 : 1));
            guarantees = consistency.isString()
                    ? guarantees.and(name.stringValue(), consistency.stringValue())
                    : guarantees.and(name.stringValue());
        }
        return guarantees;
    }

    private static void require(boolean wellFormed) {
        if (!wellFormed) {
            throw new UsageException("the client's describe_ok is malformed; \"workloads\" must be a list such as"
                    + " [{\"name\": \"set\"}, {\"name\": \"append\", \"consistency\": \"read-committed\"}]");
        }
    }
}
