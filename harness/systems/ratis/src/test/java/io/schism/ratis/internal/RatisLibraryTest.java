package io.schism.ratis.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.apache.ratis.protocol.Message;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.StringValue;
import org.junit.jupiter.api.Test;

final class RatisLibraryTest {
    private final RatisLibrary<StateMachine> library = new RatisLibrary<>();

    @Test
    void encodesMessagesOfRatisAndOfProtobuf() {
        StringValue proto = StringValue.of("open alice");

        assertThat(library.encode(proto)).hasValue(proto.toByteArray());
        assertThat(library.encode(Message.valueOf("open alice"))).hasValue("open alice".getBytes(UTF_8));
        assertThat(library.encode(42)).isEmpty();
    }
}
