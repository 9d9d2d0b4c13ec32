package io.schism.sofajraft.spi;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.Enumeration;

/**
 * Starts a {@link JraftNode} in a class loader that lists Bolt as SOFAJRaft's only RPC factory. If the gRPC extension is
 * on the user's class path, it would take precedence, and its traffic is not decoded.
 */
public final class JraftLauncher extends URLClassLoader {
    private static final String SERVICE = "META-INF/services/com.alipay.sofa.jraft.rpc.RaftRpcFactory";
    private static final String REPLACEMENT = "io/schism/sofajraft/spi/rpc-factory.txt";

    static {
        registerAsParallelCapable();
    }

    private JraftLauncher() throws IOException {
        super(new URL[0], getPlatformClassLoader());
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
            addURL(Path.of(entry).toUri().toURL());
        }
    }

    /** Starts the node, or exits with 1. */
    public static void main(String[] args) throws IOException, ReflectiveOperationException {
        ClassLoader loader = new JraftLauncher();
        Thread.currentThread().setContextClassLoader(loader);
        try {
            loader.loadClass(JraftNode.class.getName()).getMethod("start").invoke(null);
        } catch (InvocationTargetException e) {
            // The state machine may have started threads that would keep the process alive.
            Thread main = Thread.currentThread();
            main.getUncaughtExceptionHandler().uncaughtException(main, e.getCause());
            System.exit(1);
        }
    }

    @Override
    public Enumeration<URL> findResources(String name) throws IOException {
        return super.findResources(name.equals(SERVICE) ? REPLACEMENT : name);
    }
}
