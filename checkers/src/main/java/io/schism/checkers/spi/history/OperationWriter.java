package io.schism.checkers.spi.history;

import io.schism.base.spi.json.ValueWriter;
import io.schism.checkers.history.HistoryReader;
import io.schism.checkers.history.Operation;
import shaded.schism.tools.jackson.core.JsonGenerator;
import shaded.schism.tools.jackson.core.SerializableString;
import shaded.schism.tools.jackson.core.io.SerializedString;

/**
 * Serializes an operation as a JSON object with the fields {@code index}, {@code time} (omitted if -1), {@code process}
 * (a number or {@code "nemesis"}), {@code type}, {@code f}, {@code value}, and, unless null, {@code key},
 * {@code error}, {@code errorKind} and {@code node}. The output round-trips through {@link HistoryReader}. Stateless.
 */
public final class OperationWriter {
    private static final SerializableString INDEX = new SerializedString("index");
    private static final SerializableString TIME = new SerializedString("time");
    private static final SerializableString PROCESS = new SerializedString("process");
    private static final SerializableString NEMESIS = new SerializedString("nemesis");
    private static final SerializableString TYPE = new SerializedString("type");
    private static final SerializableString F = new SerializedString("f");
    private static final SerializableString KEY = new SerializedString("key");
    private static final SerializableString VALUE = new SerializedString("value");
    private static final SerializableString ERROR = new SerializedString("error");
    private static final SerializableString NODE = new SerializedString("node");
    private static final SerializableString ERROR_KIND = new SerializedString("errorKind");

    private OperationWriter() {}

    /**
     * Writes the operation as one object.
     *
     * @throws IllegalArgumentException if the key, value or error has an unsupported type, such as Integer
     */
    public static void write(JsonGenerator generator, Operation operation) {
        generator.writeStartObject();
        generator.writeName(INDEX);
        generator.writeNumber(operation.index());
        if (operation.time() >= 0) {
            generator.writeName(TIME);
            generator.writeNumber(operation.time());
        }
        generator.writeName(PROCESS);
        if (operation.ofClient()) {
            generator.writeNumber(operation.process());
        } else {
            generator.writeString(NEMESIS);
        }
        generator.writeName(TYPE);
        generator.writeString(operation.type().word());
        generator.writeName(F);
        generator.writeString(operation.f());
        if (operation.key() != null) {
            generator.writeName(KEY);
            ValueWriter.write(generator, operation.key());
        }
        generator.writeName(VALUE);
        ValueWriter.write(generator, operation.value());
        if (operation.error() != null) {
            generator.writeName(ERROR);
            ValueWriter.write(generator, operation.error());
        }
        if (operation.declaredErrorKind() != null) {
            generator.writeName(ERROR_KIND);
            generator.writeString(operation.declaredErrorKind().id());
        }
        if (operation.node() != null) {
            generator.writeName(NODE);
            generator.writeString(operation.node());
        }
        generator.writeEndObject();
    }
}
