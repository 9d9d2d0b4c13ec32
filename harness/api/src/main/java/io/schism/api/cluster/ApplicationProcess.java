package io.schism.api.cluster;

import io.schism.nemesis.ActiveFault;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The process of one instance of your application, which a test can pause and kill. {@code ApplicationContainer} in
 * {@code schism-docker} implements this for containers. Each object serves one instance, and is called by one thread at
 * a time.
 */
public interface ApplicationProcess extends AutoCloseable {

    /**
     * What a process needs from its run. The consumers are thread-safe.
     *
     * @param directory the run directory
     * @param addresses the instance's own loopback address of each node whose client port is known
     * @param output receives a line for the merged log
     * @param events receives a line for both the merged log and the timeline
     * @param variables the environment variables with the instance's endpoints and credentials, if it needs any
     * @param files the files that those variables name
     */
    record Context(
            Path directory,
            List<InetSocketAddress> addresses,
            Consumer<String> output,
            Consumer<String> events,
            Map<String, String> variables,
            List<Path> files) {}

    /** Starts the process, or attaches to it if it is running. */
    void start(Context context);

    /** Suspends the process until the fault is closed. */
    ActiveFault pause();

    /** Kills the process. Closing the fault starts it again. */
    ActiveFault kill();

    /** Removes what {@link #start} has created, even if that failed. */
    @Override
    void close();
}
