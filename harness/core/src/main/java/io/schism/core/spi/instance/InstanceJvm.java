package io.schism.core.spi.instance;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.schism.api.cluster.InstanceProgram;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.ObjectInputStream;
import java.io.PrintStream;
import java.io.Serializable;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * The main class of a {@link JvmProcess}. It reads its program and further messages from standard input, and halts when
 * that closes, which also happens if the test is killed. Thread-safe.
 */
public final class InstanceJvm implements InstanceProgram.Self {
    /** Begins a line for the parent, which continues with a kind, {@link System#nanoTime} and a text. */
    static final String MARKER = "schism-instance ";

    static final String EVENT = "event";
    static final String REPORT = "report";
    static final String FAILURE = "failure";

    private final PrintStream parent = new PrintStream(new FileOutputStream(FileDescriptor.out), true, UTF_8);
    private final BlockingQueue<String> messages = new LinkedBlockingQueue<>();
    private final String name;
    private final List<String> addresses;

    /** Like an {@link InstanceProgram}, but can also exchange messages with the test. */
    @FunctionalInterface
    public interface Program extends Serializable {
        /** Starts the application. The JVM keeps running after this returns, and exits if it throws. */
        void run(InstanceJvm jvm) throws Exception;
    }

    private InstanceJvm(String name, List<String> addresses) {
        this.name = name;
        this.addresses = addresses;
    }

    /** Runs an instance, given its name and its addresses. */
    public static void main(String[] arguments) throws IOException {
        InstanceJvm jvm = new InstanceJvm(arguments[0], List.of(arguments).subList(1, arguments.length));
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        String program = input.readLine();
        if (program != null) {
            new Thread(() -> jvm.run(program), "application").start();
            input.lines().forEach(jvm.messages::add);
        }
        Runtime.getRuntime().halt(0);
    }

    @SuppressWarnings("CatchAndPrintStackTrace") // standard error is the log of the instance
    private void run(String encoded) {
        try (ObjectInputStream in = new ObjectInputStream(
                new ByteArrayInputStream(Base64.getDecoder().decode(encoded)))) {
            ((Program) in.readObject()).run(this);
        } catch (Exception | Error e) {
            e.printStackTrace();
            send(FAILURE, e.toString());
            Runtime.getRuntime().halt(1);
        }
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public List<String> addresses() {
        return addresses;
    }

    @Override
    public void event(String text) {
        send(EVENT, text);
    }

    /** Sends a line to the {@link JvmProcess.Listener}, with the current time. */
    public void report(String text) {
        send(REPORT, text);
    }

    /** Waits for the next line from {@link JvmProcess#send}. */
    public String receive() throws InterruptedException {
        return messages.take();
    }

    private synchronized void send(String kind, String text) {
        byte[] line =
                (MARKER + kind + " " + System.nanoTime() + " " + text.replaceAll("\\R", " ") + "\n").getBytes(UTF_8);
        parent.write(line, 0, line.length);
    }
}
