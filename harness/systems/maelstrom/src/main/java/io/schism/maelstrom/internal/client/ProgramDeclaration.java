package io.schism.maelstrom.internal.client;

import io.schism.api.cluster.Guarantees;
import io.schism.api.environment.EnvironmentException;
import io.schism.checkers.UsageException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import shaded.schism.com.fasterxml.jackson.databind.JsonNode;

/**
 * A client program's response to {@code describe}, which is optional and needs no cluster.
 *
 * @param failure why the program gave none, as a phrase that follows "it"
 */
record ProgramDeclaration(Guarantees guarantees, Optional<String> failure) {
    /**
     * Asks a new process of the program.
     *
     * @throws UsageException if its declaration is malformed
     */
    static ProgramDeclaration of(List<String> command, Duration timeout) {
        try (ProgramProcess process = new ProgramProcess(command, line -> {})) {
            ProgramResponse response = process.exchange(ProgramRequest.optional(ProgramRequest.DESCRIBE), timeout);
            return response instanceof ProgramResponse.Completed completed
                            && completed.result() instanceof JsonNode list
                    ? new ProgramDeclaration(parse(list), Optional.empty())
                    : failed("responded to describe with " + response.reason());
        } catch (ProgramException e) {
            return failed(String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new EnvironmentException("interrupted while asking the client for its workloads", e);
        }
    }

    private static ProgramDeclaration failed(String reason) {
        return new ProgramDeclaration(Guarantees.UNDECLARED, Optional.of(reason));
    }

    private static Guarantees parse(JsonNode workloads) {
        require(workloads.isArray() || workloads.isMissingNode());
        Guarantees guarantees = Guarantees.UNDECLARED;
        for (JsonNode workload : workloads) {
            JsonNode name = workload.path("name");
            JsonNode consistency = workload.path("consistency");
            require(name.isTextual() && workload.size() == (consistency.isTextual() ? 2 : 1));
            guarantees = consistency.isTextual()
                    ? guarantees.and(name.asText(), consistency.asText())
                    : guarantees.and(name.asText());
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
