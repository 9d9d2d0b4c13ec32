package io.schism.explore.internal.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.lockstep.spi.api.ApiSchema;
import io.schism.lockstep.spi.api.ApiSchema.Field;
import io.schism.lockstep.spi.api.ApiSchema.Method;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import shaded.schism.tools.jackson.databind.node.JsonNodeFactory;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

/** Uses an API that no system has, because the rules must hold for methods that Schism has never seen. */
class SchemaRequestsTest {
    private static final Method ADD = new Method("Queues/QueueAdd", "Named", "Empty", false, false);
    private static final Method DELETE = new Method("Queues/QueueDelete", "Named", "Empty", false, false);
    private static final Method GET = new Method("Queues/QueueGet", "Named", "Empty", false, false);
    private static final Method SEND = new Method("Queues/Send", "Send", "Empty", false, false);

    private final ApiMethods methods = new ApiMethods(new ApiSchema(
            List.of(ADD, DELETE, GET, SEND),
            Map.of(
                    "Named",
                    List.of(field("name", ApiSchema.Type.TEXT)),
                    "Send",
                    List.of(
                            field("queue", ApiSchema.Type.TEXT),
                            field("urgent", ApiSchema.Type.BOOLEAN),
                            field("priority", ApiSchema.Type.NUMBER),
                            field("reply_url", ApiSchema.Type.TEXT),
                            field("relay_host", ApiSchema.Type.TEXT),
                            field("spool_file", ApiSchema.Type.TEXT),
                            new Field("nested", ApiSchema.Type.MESSAGE, true, "Send", List.of(), "")))));
    private final ApiMemory memory = new ApiMemory(methods, "admin");
    private final SchemaRequests requests = new SchemaRequests(methods, memory, new SplittableRandom(1), 3, "1.2.3");

    private static Field field(String name, ApiSchema.Type type) {
        return new Field(name, type, false, "", List.of(), "");
    }

    private static ObjectNode named(String name) {
        return JsonNodeFactory.instance.objectNode().put("name", name);
    }

    private void succeed(Method method, ObjectNode request) {
        memory.succeeded(method, request, JsonNodeFactory.instance.objectNode());
    }

    private List<ObjectNode> draws(Method method) {
        return IntStream.range(0, 200)
                .mapToObj(i -> requests.draw(method, i, false))
                .toList();
    }

    @Test
    void createsAThingBeforeUsingIt() {
        assertThat(requests.firstNeededFor(SEND)).isEqualTo(ADD);
        assertThat(requests.firstNeededFor(DELETE)).isEqualTo(ADD);

        succeed(ADD, named("q"));

        assertThat(requests.firstNeededFor(SEND)).isEqualTo(SEND);
        assertThat(draws(SEND)).map(request -> request.path("queue").asString()).containsOnly("q", "none");
        assertThat(draws(DELETE)).containsOnly(named("q"));
        assertThat(draws(ADD)).doesNotHaveDuplicates().doesNotContain(named("q"));
    }

    @Test
    void forgetsWhatWasRemovedOrIsMissingAndNeverOffersTheAdministrator() {
        List.of("admin", "removed", "expired", "kept").forEach(name -> succeed(ADD, named(name)));

        succeed(DELETE, named("removed"));
        memory.missed(GET, named("expired"));

        assertThat(requests.survey(GET)).containsExactly(named("kept"));
        assertThat(draws(DELETE)).containsOnly(named("kept"));
    }

    @Test
    void setsUnknownFieldsButNamesNoPlaceOutsideTheEpisode() {
        List<ObjectNode> drawn = draws(SEND);

        for (String field : List.of("urgent", "priority", "nested", "reply_url")) {
            assertThat(drawn).anyMatch(request -> request.has(field)).anyMatch(request -> !request.has(field));
        }
        assertThat(drawn.toString()).contains(":-1", ":" + Long.MAX_VALUE).doesNotContain("relay_host", "spool_file");
        assertThat(drawn.stream().flatMap(request -> request.findValuesAsString("reply_url").stream()))
                .allMatch(url -> url.matches("n[7-9]"));
    }
}
