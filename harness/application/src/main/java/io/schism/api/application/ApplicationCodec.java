package io.schism.api.application;

import io.schism.checkers.UsageException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.NotSerializableException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.ObjectStreamClass;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/** Copies an {@link Application} to another class loader or process, using Java serialization. Thread-safe. */
public final class ApplicationCodec {
    private ApplicationCodec() {}

    /**
     * Returns an application as one word of URL-safe Base64.
     *
     * @throws UsageException if one of its lambdas captures a value that is not serializable
     */
    public static String encode(Application<?> application) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(new GZIPOutputStream(bytes))) {
            out.writeObject(application);
        } catch (NotSerializableException e) {
            throw new UsageException(
                    "a lambda of " + application.name() + " captures an instance of " + e.getMessage()
                            + ", which is not serializable; create it inside the lambda, or make the field or method static",
                    e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.toByteArray());
    }

    /**
     * Returns the application with the classes of a loader. This can run any code on its class path, so the text must
     * come from {@link #encode} in the running harness, never from a stored run or the network.
     *
     * @throws UsageException if the loader lacks a class
     */
    public static Application<?> decode(String encoded, ClassLoader loader) {
        InputStream bytes = new ByteArrayInputStream(Base64.getUrlDecoder().decode(encoded));
        try (ObjectInputStream in = new ObjectInputStream(new GZIPInputStream(bytes)) {
            @Override
            protected Class<?> resolveClass(ObjectStreamClass type) throws ClassNotFoundException {
                return Class.forName(type.getName(), false, loader);
            }
        }) {
            return (Application<?>) in.readObject();
        } catch (ClassNotFoundException e) {
            throw new UsageException(
                    "class " + e.getMessage() + " of the application is missing; add it to the class path", e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
