package io.schism.kraft.internal.release;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;

/**
 * Defines the binding package again, together with the jars of one release. Both take precedence over Schism's class
 * path, which may hold another Kafka. Only SLF4J is Schism's, so that Kafka's logging stays off the console.
 */
final class BindingLoader extends URLClassLoader {
    static final String BINDING = "io.schism.kraft.internal.binding.";

    static {
        registerAsParallelCapable();
    }

    BindingLoader(String version, List<Path> jars) {
        super(
                "kafka-" + version,
                jars.stream().map(BindingLoader::url).toArray(URL[]::new),
                BindingLoader.class.getClassLoader());
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            if (loaded != null) {
                return loaded;
            }
            String file = name.replace('.', '/') + ".class";
            if (name.startsWith(BINDING)) {
                return defineAgain(name, file);
            }
            // A class that this release lacks must not come from another one.
            boolean own = name.startsWith("org.apache.kafka.")
                    || (!name.startsWith("org.slf4j.") && findResource(file) != null);
            return own ? findClass(name) : super.loadClass(name, resolve);
        }
    }

    private Class<?> defineAgain(String name, String file) throws ClassNotFoundException {
        try (InputStream in = getParent().getResourceAsStream(file)) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            byte[] code = in.readAllBytes();
            return defineClass(name, code, 0, code.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    private static URL url(Path jar) {
        try {
            return jar.toUri().toURL();
        } catch (MalformedURLException e) {
            throw new UncheckedIOException(e);
        }
    }
}
