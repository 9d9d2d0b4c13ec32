package io.schism.api.spi.jvm;

import io.schism.checkers.UsageException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.NotSerializableException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.util.Base64;

/** Copies an object between a JVM and its child as one line, using Java serialization. */
public final class ObjectLine {
    private ObjectLine() {}

    /**
     * Returns an object as one line.
     *
     * @throws UsageException if it captures a value that is not serializable
     */
    public static String encode(Serializable value) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(value);
        } catch (NotSerializableException e) {
            throw new UsageException(
                    "a lambda that runs in an instance's JVM captures an instance of " + e.getMessage()
                            + ", which is not serializable; create it inside the lambda, or make the field or method static",
                    e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }

    /** Returns the object of a line. This can run any code on the class path, so never pass it what was stored. */
    public static <T> T decode(String line, Class<T> type) throws IOException, ClassNotFoundException {
        try (ObjectInputStream in = new ObjectInputStream(
                new ByteArrayInputStream(Base64.getDecoder().decode(line)))) {
            return type.cast(in.readObject());
        }
    }
}
