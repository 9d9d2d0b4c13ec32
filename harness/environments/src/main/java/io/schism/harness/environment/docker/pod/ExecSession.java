package io.schism.harness.environment.docker.pod;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.model.Frame;
import io.schism.harness.environment.machine.ProgramSession;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** A long-running program inside a container, started with {@code docker exec}. */
public final class ExecSession extends ProgramSession {
    private final CommandStream commands = new CommandStream();
    private final ResultCallback.Adapter<Frame> connection;

    /**
     * Starts the program.
     *
     * @param where a description of the container, for messages
     * @param onEnd called when the program exits for any reason; must not block
     */
    public ExecSession(DockerClient client, String container, String where, Runnable onEnd, String... program) {
        super(where, onEnd);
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
        commands.send(text);
    }

    @Override
    public void close() {
        commands.close();
        try {
            connection.close();
        } catch (IOException gone) {
            return;
        }
    }

    private final class Output extends ResultCallback.Adapter<Frame> {
        @Override
        public void onComplete() {
            ended();
            super.onComplete();
        }

        @Override
        public void onError(Throwable trouble) {
            ended();
            super.onError(trouble);
        }

        @Override
        public void onNext(Frame frame) {
            printed(new String(frame.getPayload(), StandardCharsets.UTF_8));
        }
    }

    /**
     * The program's stdin. Safe for multiple writers and a single reader. {@link java.io.PipedInputStream} is
     * unsuitable, because it breaks when the thread that last wrote to it exits.
     */
    private static final class CommandStream extends InputStream {
        private static final byte[] END = new byte[0];

        private final BlockingQueue<byte[]> pending = new LinkedBlockingQueue<>();
        private byte[] current = END;
        private int position;
        private boolean ended;

        void send(String text) {
            pending.add(text.getBytes(StandardCharsets.UTF_8));
        }

        @Override
        public int read() throws InterruptedIOException {
            return awaited() ? Byte.toUnsignedInt(current[position++]) : -1;
        }

        @Override
        public int read(byte[] target, int offset, int length) throws InterruptedIOException {
            if (!awaited()) {
                return -1;
            }
            int count = Math.min(length, current.length - position);
            System.arraycopy(current, position, target, offset, count);
            position += count;
            return count;
        }

        @Override
        public int available() {
            return current.length - position;
        }

        private boolean awaited() throws InterruptedIOException {
            while (!ended && position == current.length) {
                try {
                    current = pending.take();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw new InterruptedIOException("interrupted while waiting for a command");
                }
                position = 0;
                ended = current == END;
            }
            return !ended;
        }

        @Override
        public void close() {
            pending.add(END);
        }
    }
}
