package io.schism.etcddriver.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.checkers.UsageException;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import shaded.schism.com.google.protobuf.Descriptors.Descriptor;
import shaded.schism.com.google.protobuf.DynamicMessage;
import shaded.schism.com.google.protobuf.TextFormat;

class MessageTextTest {
    private final Descriptor note;
    private final MessageText text = new MessageText(node -> node.name().equals("n2") ? Long.MIN_VALUE + 2 : 0);

    MessageTextTest() throws IOException {
        note = SmallApi.read(false).method("Notes/Follow").getInputType();
    }

    @Test
    void namesMembersAndChosenIdsInBothDirections() throws IOException {
        DynamicMessage response = message(
                "ID: 0x694d000000000001 events { key: 'lock/694d000000000001' } header { ID: 0x8000000000000002 }");

        String json = text.format(response).toString();

        assertThat(json).isEqualTo(json("{'ID':'id1','events':[{'key':'lock/id1'}],'header':{'ID':'n2'}}"));
        assertThat(text.parse(note, json)).isEqualTo(response);
    }

    @Test
    void keepsALargeNumberThatTheClientChose() {
        String request = json("{'ID':9000000000000000,'mode':'FAST'}");

        assertThat(text.format(text.parse(note, request))).hasToString(request);
    }

    @Test
    void omitsWhatIsOpenAndSortsOnlyUnorderedLists() throws IOException {
        DynamicMessage response = message(
                "raftIndex: 7 version: '3.7' roles: ['b', 'a'] events { key: 'b' version: 2 } events { key: 'a' }");

        assertThat(text.format(response))
                .hasToString(json("{'events':[{'key':'b','version':2},{'key':'a'}],'roles':['a','b']}"));
    }

    @Test
    void ignoresAFieldThatTheSchemaLacks() throws IOException {
        assertThat(text.format(DynamicMessage.parseFrom(note, new byte[] {8, 1, 15 << 3, 1})))
                .hasToString(json("{'ID':1}"));
    }

    @Test
    void splitsABatchOfEventsIntoItemsWithoutItsHeader() throws IOException {
        assertThat(text.items(message("ID: 1 header { ID: 9 } events { key: 'a' } events { key: 'b' }")))
                .map(Object::toString)
                .containsExactly(json("{'ID':1,'events':[{'key':'a'}]}"), json("{'ID':1,'events':[{'key':'b'}]}"));
        assertThat(text.items(message("raftIndex: 1"))).isEmpty();
    }

    @Test
    void givesOnlyAMemberItsOwnUrl() throws IOException {
        assertThat(text.parse(note, json("{'ID':'n2','peerURLs':['n2','n3']}")))
                .isEqualTo(message("ID: 0x8000000000000002 peerURLs: ['unix://peer-n2:1', 'unix://spare-n3:1']"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'peerURLs':['localhost:1']}",
                "{'roles':['http://localhost:1']}",
                "{'missing':1}",
                "{'ID':'one'}",
                "{'ID':[1]}",
                "{'mode':'OTHER'}",
                "{'header':1}"
            })
    void refusesARequestThatNamesAHostOrDoesNotFit(String request) {
        assertThatThrownBy(() -> text.parse(note, json(request))).isInstanceOf(UsageException.class);
    }

    private DynamicMessage message(String fields) throws IOException {
        DynamicMessage.Builder message = DynamicMessage.newBuilder(note);
        TextFormat.merge(fields, message);
        return message.build();
    }

    private static String json(String quoted) {
        return quoted.replace('\'', '"');
    }
}
