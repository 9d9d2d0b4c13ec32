package io.schism.docker.internal.sidecar;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.model.Frame;
import io.schism.linux.spi.machine.ProgramSession;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** A long-running program inside a container, started with {@code docker exec}. */
public final class ExecSession extends ProgramSession {
    private final QueuedInput commands = new QueuedInput(true);
    private final ResultCallback.Adapter<Frame> connection;

    /**
     * Starts the program.
     *
     * @param location a description of the container, for messages
     * @param onExit called when the program exits for any reason; must not block
     */
    public ExecSession(DockerClient client, String container, String location, Runnable onExit, String... program) {
        super(location, onExit);
        String exec = client.execCreateCmd(container)
                .withAttachStdin(true)
                .withAttachStdout(true)
                .withAttachStderr(true)
                .withCmd(program)
                .exec()
                .getId();
        this.connection = client.execStartCmd(exec).withStdIn(commands).exec(new Output());
    }

    @Override
    public void send(String text) {
        commands.add(text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void close() {
        commands.close();
        try {
            connection.close();
        } catch (IOException e) {
            return;
        }
    }

    private final class Output extends ResultCallback.Adapter<Frame> {
        @Override
        public void onComplete() {
            handleExit();
            super.onComplete();
        }

        @Override
        public void onError(Throwable error) {
            handleExit();
            super.onError(error);
        }

        @Override
        public void onNext(Frame frame) {
            handleOutput(new String(frame.getPayload(), StandardCharsets.UTF_8));
        }
    }
}
