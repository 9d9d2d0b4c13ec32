package io.schism.etcddriver.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.lockstep.spi.api.ApiSchema;
import io.schism.lockstep.spi.api.ApiSchema.Field;
import io.schism.lockstep.spi.api.ApiSchema.Type;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GrpcSchemaTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void findsOnlyTheServersOwnMethodsInAProgram(boolean gzipped) throws IOException {
        ApiSchema api = SmallApi.read(gzipped).description();

        String note = "etcdserverpb.Note";
        assertThat(api.methods())
                .filteredOn(method -> !HttpProbe.METHODS.containsValue(method))
                .containsExactly(new ApiSchema.Method("Notes/Follow", note, note, false, true));
        assertThat(api.fields(note))
                .contains(
                        new Field("events", Type.MESSAGE, true, "types.Event", List.of(), ""),
                        new Field("mode", Type.ENUM, false, "", List.of("SLOW", "FAST"), ""));
        assertThat(api.fields("types.Event")).extracting(Field::type).containsExactly(Type.BYTES, Type.NUMBER);
    }

    @Test
    void maintainsOnlyWithCallsThatNameNoKeyAndNoMember() {
        var calls = new GrpcSchema(List.of()).maintenance();

        assertThat(calls)
                .containsKeys("alarm-deactivate", "alarm-get", "defragment", "hash", "member-list", "role-add")
                .doesNotContainKeys("alarm-activate", "auth-disable", "lease-revoke", "member-remove", "user-delete");
        assertThat(calls.values())
                .filteredOn(MaintenanceCall::managesName)
                .extracting(call -> call.request().toString().strip())
                .containsExactly("name: \"spare\"", "role: \"spare\"");
    }

    @Test
    void describesNothingForAProgramWithoutDescriptors() {
        assertThat(new GrpcSchema(EmbeddedDescriptors.in(new byte[100]))
                        .description()
                        .methods())
                .isEmpty();
    }
}
