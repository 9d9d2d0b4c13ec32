package io.schism.kraft.internal.binding;

import io.schism.kraft.internal.node.PropertyDefinitions;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;

/** Reads the definitions from which Kafka generates the documentation of its server properties. */
public final class ServerProperties implements PropertyDefinitions {
    private final ConfigDef definitions;

    /** Uses reflection, because Schism is compiled only against Kafka's clients. */
    public ServerProperties() throws ReflectiveOperationException {
        definitions = (ConfigDef) Class.forName("org.apache.kafka.server.config.AbstractKafkaConfig")
                .getField("CONFIG_DEF")
                .get(null);
    }

    @Override
    public Set<String> names() {
        return definitions.names();
    }

    @Override
    public boolean isPassword(String name) {
        ConfigDef.ConfigKey key = definitions.configKeys().get(name);
        return key != null && key.type == ConfigDef.Type.PASSWORD;
    }

    @Override
    public Optional<String> invalidReason(String name, String value) {
        ConfigDef.ConfigKey key = definitions.configKeys().get(name);
        // Only the controllers need the classes that a property names.
        if (key == null || key.type == ConfigDef.Type.CLASS) {
            return Optional.empty();
        }
        try {
            Object parsed = ConfigDef.parseType(name, value, key.type);
            if (key.validator != null) {
                key.validator.ensureValid(name, parsed);
            }
            return Optional.empty();
        } catch (ConfigException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }
}
