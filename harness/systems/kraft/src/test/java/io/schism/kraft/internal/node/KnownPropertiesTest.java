package io.schism.kraft.internal.node;

import static io.schism.kraft.internal.node.FakeDefinitions.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.checkers.UsageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KnownPropertiesTest {
    private final List<String> notes = new ArrayList<>();

    @ParameterizedTest
    @CsvSource(textBlock = """
            super.users,                                      User:ann,   true,  0
            listener.name.controller.max.connections,         9,          true,  0
            listener.name.controller.plain.sasl.jaas.config,  x,          true,  0
            group.consumer.assignors,                         range,      true,  0
            acme.audit.topic,                                 audit,      true,  1
            listener.name.quorum.max.connections,             9,          false, 0
            authorizer.class.name,                            absent.Acl, false, 0
            """)
    void takesWhatKafkaOrAPluginMayRead(String name, String value, boolean complete, int noted) {
        RELEASE.check(Map.of(name, value), complete, notes::add);

        assertThat(notes).hasSize(noted);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            super.user,                                User:ann,        did you mean super.users?
            MAX_CONNECTIONS,                           9,               did you mean max.connections?
            listener.name.controller.max.conections,   9,               mean listener.name.controller.max.connections?
            listener.name.CONTROLLER.max.connections,  9,               mean listener.name.controller.max.connections?
            heartbeat,                                 1s,              is not a server property
            controller.quorum.append.linger.ms,        1s,              rejects the setting
            listener.name.quorum.max.connections,      9,               a listener that the controllers lack
            metric.reporters,                          absent.Reporter, lacks the class absent.Reporter
            authorizer.class.name,                     present.Acl,     --set super.users=User:ANONYMOUS
            """)
    void refusesWhatCouldNotWork(String name, String value, String message) {
        assertThatThrownBy(() -> RELEASE.check(Map.of(name, value), true, notes::add))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining(message);
    }
}
