package io.schism.lockstep.spi.engine.embedded;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.ObjectStreamClass;
import java.io.OutputStream;
import java.io.Serializable;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Copies a message from one class loader to another with Java serialization, extended to all records and to {@link
 * Optional}. The bytes never leave the JVM.
 */
final class MessageCopy {
    private MessageCopy() {}

    private record RecordForm(Class<?> type, Object[] values) implements Serializable {}

    private record OptionalForm(@Nullable Object value) implements Serializable {}

    /** Serializes a message. This can run the library's code, so call it on a thread of the sender. */
    static byte[] write(Object message) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (Output out = new Output(bytes)) {
            out.writeObject(message);
        }
        return bytes.toByteArray();
    }

    /** Deserializes a message with the receiver's classes. Call it on a thread of the receiver. */
    static Object read(byte[] bytes, ClassLoader loader) throws IOException, ClassNotFoundException {
        try (Input in = new Input(new ByteArrayInputStream(bytes), loader)) {
            return in.readObject();
        }
    }

    private static final class Output extends ObjectOutputStream {
        Output(OutputStream out) throws IOException {
            super(out);
            enableReplaceObject(true);
        }

        @Override
        protected Object replaceObject(Object object) throws IOException {
            if (object instanceof Optional<?> optional) {
                return new OptionalForm(optional.orElse(null));
            }
            if (object instanceof Serializable || !(object instanceof Record)) {
                return object;
            }
            RecordComponent[] components = object.getClass().getRecordComponents();
            Object[] values = new Object[components.length];
            try {
                for (int i = 0; i < values.length; i++) {
                    Method accessor = components[i].getAccessor();
                    accessor.setAccessible(true);
                    values[i] = accessor.invoke(object);
                }
            } catch (ReflectiveOperationException e) {
                throw new IOException(e);
            }
            return new RecordForm(object.getClass(), values);
        }
    }

    private static final class Input extends ObjectInputStream {
        private final ClassLoader loader;

        Input(InputStream in, ClassLoader loader) throws IOException {
            super(in);
            this.loader = loader;
            enableResolveObject(true);
        }

        @Override
        protected Class<?> resolveClass(ObjectStreamClass type) throws ClassNotFoundException {
            boolean form = type.getName().startsWith(MessageCopy.class.getName() + "$");
            return Class.forName(type.getName(), false, form ? MessageCopy.class.getClassLoader() : loader);
        }

        @Override
        protected Object resolveObject(Object object) throws IOException {
            if (object instanceof OptionalForm optional) {
                return Optional.ofNullable(optional.value());
            }
            if (!(object instanceof RecordForm form)) {
                return object;
            }
            try {
                Constructor<?> canonical = form.type()
                        .getDeclaredConstructor(Arrays.stream(form.type().getRecordComponents())
                                .map(RecordComponent::getType)
                                .toArray(Class<?>[]::new));
                canonical.setAccessible(true);
                return canonical.newInstance(form.values());
            } catch (ReflectiveOperationException e) {
                throw new IOException(e);
            }
        }
    }
}
