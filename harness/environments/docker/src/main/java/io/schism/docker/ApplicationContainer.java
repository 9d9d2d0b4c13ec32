package io.schism.docker;

import io.schism.api.cluster.ApplicationProcess;
import io.schism.docker.internal.InstanceContainer;
import io.schism.docker.internal.TestcontainersLibrary;
import io.schism.nemesis.ActiveFault;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.utility.MountableFile;

/**
 * An instance of your application in a Testcontainers container, which a test can pause and kill. Its output appears in
 * the report's merged log. The image needs no changes, and the nodes need not be containers.
 *
 * <pre>{@code
 * ApplicationInstance a = cluster.instance("a", ApplicationContainer.of(addresses ->
 *         new GenericContainer<>("my-worker").withEnv("ETCD", String.join(",", addresses))));
 * }</pre>
 *
 * <p>Each object serves one instance. Not thread-safe.
 */
public final class ApplicationContainer implements ApplicationProcess {
    private static final Pattern LOOPBACK_URL = Pattern.compile("://127\\.0\\.0\\.1:(\\d+)");

    /** The mode of a file that the container's user can read, whoever that is. */
    private static final int READ_ONLY = 0444;

    private final Function<List<String>, GenericContainer<?>> definition;
    private final boolean running;
    private Predicate<String> isEvent = line -> false;
    private @Nullable InstanceContainer container;

    private ApplicationContainer(Function<List<String>, GenericContainer<?>> definition, boolean running) {
        TestcontainersLibrary.require();
        this.definition = definition;
        this.running = running;
    }

    /**
     * Returns a container that Schism starts, and removes after the test. If the cluster has TLS or users, it gets the
     * {@linkplain io.schism.core.ApplicationInstance#variables variables} of its instance, and their files.
     *
     * @param definition receives the {@code host:port} at which the container reaches each node, and returns a new
     *     container that has not been started
     */
    public static ApplicationContainer of(Function<List<String>, GenericContainer<?>> definition) {
        return new ApplicationContainer(definition, false);
    }

    /**
     * Returns a container that is running already, and is left running. It cannot be isolated, because it connects to
     * the nodes directly.
     */
    public static ApplicationContainer running(GenericContainer<?> container) {
        return new ApplicationContainer(addresses -> container, true);
    }

    /** Makes an event of each line of output that contains a match of a regular expression. By default, none is. */
    public ApplicationContainer withEvents(String regex) {
        isEvent = Pattern.compile(regex).asPredicate();
        return this;
    }

    @Override
    public void start(Context context) {
        if (container != null) {
            throw new IllegalStateException("this ApplicationContainer is in use; create one for each instance");
        }
        List<Integer> ports =
                context.addresses().stream().map(InetSocketAddress::getPort).toList();
        GenericContainer<?> defined = definition.apply(ports.stream()
                .map(port -> InstanceContainer.GATEWAY + ":" + port)
                .toList());
        container = new InstanceContainer(
                defined,
                context.directory(),
                line -> (isEvent.test(line) ? context.events() : context.output()).accept(line));
        if (running) {
            container.borrow();
        } else {
            Set<Integer> forwarded = new HashSet<>(ports);
            forwarded.addAll(passCredentials(context, defined));
            container.start(forwarded);
        }
    }

    /** Adds the variables that the container does not set itself, and their files. Returns the ports in them. */
    private static Set<Integer> passCredentials(Context context, GenericContainer<?> defined) {
        Set<Integer> ports = new HashSet<>();
        context.variables().forEach((name, value) -> {
            String inside = LOOPBACK_URL.matcher(value).replaceAll(url -> {
                ports.add(Integer.valueOf(url.group(1)));
                return "://" + InstanceContainer.GATEWAY + ":$1";
            });
            defined.addEnv(name, defined.getEnvMap().getOrDefault(name, inside));
        });
        context.files()
                .forEach(file ->
                        defined.withCopyToContainer(MountableFile.forHostPath(file, READ_ONLY), file.toString()));
        return ports;
    }

    @Override
    public ActiveFault pause() {
        return Objects.requireNonNull(container).pause();
    }

    @Override
    public ActiveFault kill() {
        return Objects.requireNonNull(container).kill();
    }

    @Override
    public void close() {
        try (InstanceContainer used = container) {
            container = null;
        }
    }
}
