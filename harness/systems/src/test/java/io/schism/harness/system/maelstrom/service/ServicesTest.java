package io.schism.harness.system.maelstrom.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.HashSet;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class ServicesTest {
    private static ObjectNode ask(Services.Service service, String client, String request) throws Exception {
        return service.answer(client, (ObjectNode) new ObjectMapper().readTree(request.replace('\'', '"')))
                .orElseThrow();
    }

    private static int code(Services.Service service, String request) throws Exception {
        return ask(service, "n1", request).path("code").asInt();
    }

    @Test
    void linearizableStoreAnswersWithTheErrorsOfTheProtocol() throws Exception {
        LinearizableStore store = new LinearizableStore();

        assertThat(code(store, "{'type':'read','key':'x'}")).isEqualTo(20);
        assertThat(code(store, "{'type':'cas','key':'x','from':1,'to':2}")).isEqualTo(20);
        assertThat(code(store, "{'type':'cas','key':'x','from':1,'to':[2],'create_if_not_exists':true}"))
                .isZero();
        assertThat(code(store, "{'type':'cas','key':'x','from':[3],'to':4}")).isEqualTo(22);
        assertThat(code(store, "{'type':'cas','key':'x','from':[2],'to':4}")).isZero();
        assertThat(ask(store, "n1", "{'type':'read','key':'x'}").path("value").asInt())
                .isEqualTo(4);
    }

    @Test
    void sequentialStoreShowsAClientOldStatesButNeverGoesBack() throws Exception {
        SequentialStore store = new SequentialStore(new SplittableRandom(3));
        Set<Integer> stale = new HashSet<>();
        int last = 0;
        for (int value = 1; value <= 200; value++) {
            ask(store, "writer", "{'type':'write','key':'x','value':" + value + "}");
            assertThat(ask(store, "writer", "{'type':'read','key':'x'}")
                            .path("value")
                            .asInt())
                    .isEqualTo(value);

            int read = ask(store, "reader", "{'type':'read','key':'x'}")
                    .path("value")
                    .asInt();

            assertThat(read).isBetween(Math.max(last, value - 32), value);
            stale.add(value - read);
            last = read;
        }
        assertThat(stale).hasSizeGreaterThan(1);
    }

    @Test
    void lastWriteWinsStoreCanLoseAnAcknowledgedWrite() throws Exception {
        LastWriteWinsStore store = new LastWriteWinsStore(new SplittableRandom(3));
        int lost = 0;
        for (int value = 1; value <= 200; value++) {
            ask(store, "n1", "{'type':'write','key':'x','value':" + value + "}");
            lost += ask(store, "n1", "{'type':'read','key':'x'}").path("value").asInt() == value ? 0 : 1;
        }
        assertThat(lost).isBetween(1, 199);
    }

    /** Many JSON libraries omit null fields, and Maelstrom's services treat missing fields as null. */
    @Test
    void takesWhatARequestLeavesOutForNull() throws Exception {
        LinearizableStore store = new LinearizableStore();

        assertThat(code(store, "{'type':'cas','key':'x','to':1,'create_if_not_exists':true}"))
                .isZero();
        assertThat(code(store, "{'type':'cas','key':'x','to':2}")).isEqualTo(22);
        assertThat(code(store, "{'type':'write','key':'x'}")).isZero();
        assertThat(ask(store, "n1", "{'type':'read','key':'x'}").get("value").isNull())
                .isTrue();
        assertThat(code(store, "{'type':'cas','key':'x','to':3}")).isZero();
        assertThat(code(store, "{'type':'cas','key':'x','from':3}")).isZero();
        assertThat(code(store, "{'type':'cas','key':'x','from':null,'to':4}")).isZero();
        assertThat(code(store, "{'type':'write','value':5}")).isZero();
        assertThat(ask(store, "n1", "{'type':'read','key':null}").path("value").asInt())
                .isEqualTo(5);
    }

    @Test
    void lastWriteWinsStoreNeverCreatesAKeyForACas() throws Exception {
        LastWriteWinsStore store = new LastWriteWinsStore(new SplittableRandom(3));

        assertThat(code(store, "{'type':'cas','key':'x','from':1,'to':2,'create_if_not_exists':true}"))
                .isEqualTo(20);
    }
}
