package io.schism.api.spi.library;

import java.lang.module.ResolvedModule;
import java.net.URL;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Loads only the JDK's classes, as the parent of a class loader that isolates others. The platform class loader does
 * not suffice, because it also finds every class on the module path, such as those of a project that has a {@code
 * module-info.java}. Thread-safe.
 */
public final class JdkLoader extends ClassLoader {
    static {
        registerAsParallelCapable();
    }

    /** The only instance. */
    public static final ClassLoader INSTANCE = new JdkLoader();

    private static final Set<String> PACKAGES = ModuleLayer.boot().configuration().modules().stream()
            .map(ResolvedModule::reference)
            .filter(module -> module.location()
                    .filter(location -> isInRuntimeImage(location.getScheme()))
                    .isPresent())
            .flatMap(module -> module.descriptor().packages().stream())
            .collect(Collectors.toUnmodifiableSet());

    private JdkLoader() {
        super("jdk", null);
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        String packageName = name.substring(0, Math.max(0, name.lastIndexOf('.')));
        if (!PACKAGES.contains(packageName)) {
            throw new ClassNotFoundException(name);
        }
        return getPlatformClassLoader().loadClass(name);
    }

    @Override
    protected @Nullable URL findResource(String name) {
        URL resource = getPlatformClassLoader().getResource(name);
        return resource != null && isInRuntimeImage(resource.getProtocol()) ? resource : null;
    }

    private static boolean isInRuntimeImage(String scheme) {
        return scheme.equals("jrt");
    }
}
