package io.schism.kraft.internal.node;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Does what {@code kafka-storage.sh format} and {@code kafka-server-start.sh} do, in one JVM. It runs with only Kafka's
 * jars, so it must remain a single class file that uses nothing else of Schism.
 */
public final class ControllerMain {
    /** Makes the controller shut down at the end of its standard input. */
    static final String TRIAL = "schism.trialStart";

    private static final String CLUSTER_ID = "c2NoaXNtLWtyYWZ0LXRlcw";

    private ControllerMain() {}

    /** Takes the file of properties, and the data directory that it names. */
    public static void main(String[] arguments) throws ReflectiveOperationException {
        String properties = arguments[0];
        if (Boolean.getBoolean(TRIAL)) {
            Thread watch = new Thread(ControllerMain::exitAtEndOfInput);
            watch.setDaemon(true);
            watch.start();
        }
        if (!Files.exists(Path.of(arguments[1], "meta.properties"))) {
            String[] format = {"format", "--cluster-id", CLUSTER_ID, "--config", properties};
            // The tool's main method would exit.
            Object status = Class.forName("kafka.tools.StorageTool")
                    .getMethod("execute", String[].class, PrintStream.class)
                    .invoke(null, format, System.out);
            if (!status.equals(0)) {
                System.exit(1);
            }
        }
        Class.forName("kafka.Kafka").getMethod("main", String[].class).invoke(null, (Object) new String[] {properties});
    }

    private static void exitAtEndOfInput() {
        try {
            var _ = System.in.readAllBytes();
        } catch (IOException e) {
            // The harness is gone either way.
        }
        System.exit(0);
    }
}
