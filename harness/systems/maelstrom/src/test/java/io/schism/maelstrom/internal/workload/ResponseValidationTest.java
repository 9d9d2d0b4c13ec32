package io.schism.maelstrom.internal.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.system.CompositeSession;
import io.schism.base.spi.json.Json;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import io.schism.maelstrom.internal.bus.Latency;
import io.schism.maelstrom.internal.bus.MessageBus;
import io.schism.maelstrom.internal.bus.NodeClient;
import io.schism.maelstrom.internal.bus.ProtocolViolations.Severity;
import io.schism.maelstrom.internal.bus.ProtocolViolations.Violation;
import io.schism.nemesis.control.Node;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.Outcome;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import shaded.schism.tools.jackson.databind.JsonNode;
import shaded.schism.tools.jackson.databind.ObjectMapper;

/**
 * Checks the outcome, value and violation severity for each kind of response. In the JSON, a dot stands for a double
 * quote.
 */
@Timeout(60)
class ResponseValidationTest {
    private static final ObjectMapper JSON = Json.mapper();

    @ParameterizedTest(name = "{0} {1}: {3}")
    @CsvSource(
            delimiter = '|',
            value = {
                // An empty list may be null.
                "broadcast       | read     | null             | {.type.:.read_ok.,.messages.:null}            | OK  "
                        + " | []             | []",
                "g-set           | read     | null             | {.type.:.read_ok.,.value.:null}               | OK  "
                        + " | []             | []",
                "txn-list-append | txn      | [[.r.,1,null]]   | {.type.:.txn_ok.,.txn.:[[.r.,1,null]]}        | OK  "
                        + " | [[r, 1, []]]   | []",
                "txn-rw-register | txn      | [[.r.,1,null]]   | {.type.:.txn_ok.,.txn.:[[.r.,1,null]]}        | OK  "
                        + " | [[r, 1, null]] | []",
                "kafka           | poll     | null             | {.type.:.poll_ok.,.msgs.:{.1.:null}}          | OK  "
                        + " | {1=[]}         | []",
                "txn-rw-register | txn      | [[.r.,1,null]]   | {.type.:.txn_ok.,.txn.:[[.r.,1,0]]}           | OK  "
                        + " | [[r, 1, null]] | [warning]",
                // Values may be any JSON, including null.
                "unique-ids      | generate | null             | {.type.:.generate_ok.,.id.:[.n0.,[1]]}        | OK  "
                        + " | [n0, [1]]      | []",
                "lin-kv          | read     | null             | {.type.:.read_ok.,.value.:null}               | OK  "
                        + " | null           | []",
                "lin-kv          | read     | null             | {.type.:.error.,.code.:20}                    | OK  "
                        + " | null           | []",
                // A response may have its own msg_id. Unknown keys are only warnings.
                "echo            | echo     | .x.              | {.type.:.echo_ok.,.echo.:.x.,.msg_id.:7}      | OK  "
                        + " | x              | []",
                "echo            | echo     | .x.              | {.type.:.echo_ok.,.echo.:.x.,.node.:.n0.}     | OK  "
                        + " | x              | [warning]",
                // Definite errors are failures. All other codes, including unknown ones, are indeterminate.
                "broadcast       | add      | 1                | {.type.:.error.,.code.:11,.text.:.no leader.} | FAIL"
                        + " | null           | []",
                "broadcast       | add      | 1                | {.type.:.error.,.code.:0}                     | INFO"
                        + " | null           | []",
                "broadcast       | add      | 1                | {.type.:.error.,.code.:13,.text.:.KeyError.}  | INFO"
                        + " | null           | [warning]",
                "broadcast       | add      | 1                | {.type.:.error.,.code.:1234,.text.:.my own.}  | INFO"
                        + " | null           | []",
                "broadcast       | add      | 1                | {.type.:.error.,.text.:.no code.}             | INFO"
                        + " | null           | [warning]",
                "broadcast       | read     | null             | {.type.:.error.,.code.:13,.text.:.KeyError.}  | FAIL"
                        + " | null           | [warning]",
                // Malformed responses.
                "broadcast       | read     | null             | {.type.:.read_ok.}                            | INFO"
                        + " | null           | [error]",
                "g-counter       | read     | null             | {.type.:.read_ok.,.value.:.7.}                | INFO"
                        + " | null           | [error]",
                "txn-list-append | txn      | [[.r.,1,null]]   | {.type.:.txn_ok.,.txn.:[]}                    | INFO"
                        + " | null           | [error]"
            })
    void classifiesResponse(
            String workload,
            String f,
            String value,
            String response,
            Type type,
            String expectedValue,
            String expectedViolations)
            throws IOException {
        MessageBus bus = new MessageBus(
                new Latency(Duration.ZERO, Latency.Distribution.CONSTANT), line -> {}, sent -> {}, received -> {});
        bus.nodes(List.of(new Node("n0")));
        bus.register("n0", (request, due) -> bus.send("n0", request.src(), response(response, request.body())));
        NodeClient node = new NodeClient(bus, "n0", Duration.ofSeconds(30));
        Client client = MaelstromWorkloads.all().stream()
                .filter(candidate -> candidate.name().equals(workload))
                .findFirst()
                .orElseThrow()
                .client(new CompositeSession(node::close, node));
        Object argument = JSON.readValue(value.replace('.', '"'), Object.class);

        Outcome outcome = invoke(client, new Operation(0, 0, 0, Type.INVOKE, f, 1L, argument, null));

        assertThat(outcome.type()).isEqualTo(type);
        assertThat(String.valueOf(outcome.value())).isEqualTo(expectedValue);
        assertThat(bus.violations().all().stream()
                        .map(Violation::severity)
                        .map(severity -> severity == Severity.ERROR ? "error" : "warning")
                        .toList())
                .hasToString(expectedViolations);
    }

    private static Outcome invoke(Client client, Operation invocation) {
        try {
            return client.invoke(invocation);
        } catch (RuntimeException thrown) {
            return Outcome.of(thrown, false);
        }
    }

    private static String response(String template, String request) {
        JsonNode messageId = JSON.readTree(request).path("msg_id");
        return template.replace('.', '"').replaceFirst("}$", ",\"in_reply_to\":" + messageId + "}");
    }
}
