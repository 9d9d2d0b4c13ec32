package io.schism.maelstromcli.internal.lab;

import io.schism.base.spi.thread.DaemonThread;
import io.schism.maelstromcli.internal.lab.SampleRaft.Bug;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import shaded.schism.tools.jackson.databind.JsonNode;

/** A thread that runs a {@link SampleRaft} behind the standard streams of a process. */
final class SampleRaftProcess extends Process {
    private final BlockingQueue<JsonNode> inbox = new LinkedBlockingQueue<>();
    private final Pipe stdout;
    private final CompletableFuture<Integer> exit = new CompletableFuture<>();
    private final Thread thread;

    SampleRaftProcess(Bug bug, SampleRaft.Storage storage) throws IOException {
        stdout = Pipe.open();
        thread = DaemonThread.start("sample-raft", () -> run(bug, storage));
    }

    private void run(Bug bug, SampleRaft.Storage storage) {
        try (PrintStream output =
                new PrintStream(Channels.newOutputStream(stdout.sink()), true, StandardCharsets.UTF_8)) {
            SampleRaft node = new SampleRaft(bug, storage, inbox.take(), output::println);
            while (true) {
                Optional.ofNullable(inbox.poll(node.nanosUntilTimeout(), TimeUnit.NANOSECONDS))
                        .ifPresentOrElse(node::receive, node::timeout);
            }
        } catch (InterruptedException | IllegalStateException e) {
            // Killed, or crashed by the seeded bug.
        } finally {
            exit.complete(1);
        }
    }

    @Override
    public OutputStream getOutputStream() {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        return new OutputStream() {
            @Override
            public void write(int next) throws IOException {
                line.write(next);
                if (next == '\n') {
                    inbox.add(SampleRaft.JSON.readTree(line.toByteArray()));
                    line.reset();
                }
            }
        };
    }

    @Override
    public InputStream getInputStream() {
        return Channels.newInputStream(stdout.source());
    }

    @Override
    public InputStream getErrorStream() {
        return InputStream.nullInputStream();
    }

    @Override
    public boolean isAlive() {
        return !exit.isDone();
    }

    @Override
    public int waitFor() {
        return exit.join();
    }

    @Override
    public int exitValue() {
        if (isAlive()) {
            throw new IllegalThreadStateException("the node is running");
        }
        return exit.join();
    }

    @Override
    public void destroy() {
        thread.interrupt();
        exit.join();
    }
}
