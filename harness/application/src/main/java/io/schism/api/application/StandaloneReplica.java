package io.schism.api.application;

import io.schism.api.cluster.NotAppliedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * One instance of a state machine without a server. It calls the state machine as its Raft library would, and checks
 * the library's contract. Not thread-safe, but successive calls may come from different threads.
 *
 * <p>Methods wait for asynchronous results without a timeout, until they are interrupted. They throw {@link
 * ContractViolation} for a broken rule, and {@link NeedsServerException} if the state machine uses a part of the server
 * that is not emulated. Any other exception is one that would have stopped a real server.
 *
 * @param <S> the class of the state machine
 */
public interface StandaloneReplica<S> {
    /** Returns the unmodified state machine. */
    S stateMachine();

    /**
     * Returns the index after which the library resumes applying the log; below 1 if it starts from the beginning. Call
     * it right after {@link RaftLibrary#open} or {@link #install}.
     */
    long recoveredIndex() throws Exception;

    /** Notifies the state machine of a term and its leader, which may be this replica's own node ID. */
    void enterTerm(long term, String leader) throws Exception;

    /**
     * Turns a client's command into a log entry, as a leader does. Pass the entry to {@link #append} and {@link
     * #apply}.
     *
     * @throws NotAppliedException if the state machine rejects the command before it enters the log
     */
    CommittedEntry propose(long term, long index, Payload command) throws Exception;

    /** Stores an entry. Call it once per data directory: a restarted replica applies its entries again without it. */
    void append(CommittedEntry entry) throws Exception;

    /**
     * Applies entries as one batch, and waits for all of them. Indexes ascend, but may skip the library's own entries.
     *
     * @param withClients whether a client waits for each command, as on a leader
     * @return the responses by index, without the commands to which the state machine returned none
     * @throws ContractViolation if the state machine breaks a rule of its library
     */
    Map<Long, ApplicationResponse> apply(List<CommittedEntry> batch, boolean withClients) throws Exception;

    /** Runs a query on the current state. */
    ApplicationResponse query(Payload query) throws Exception;

    /** Requests a snapshot, and returns as soon as the library would apply the next entry. */
    void beginSnapshot() throws Exception;

    /**
     * Waits for the requested snapshot, and reads the files that a leader would send.
     *
     * @return empty if the state machine has no snapshot that its library could send
     */
    Optional<SnapshotCopy> finishSnapshot() throws Exception;

    /** Installs a leader's snapshot, whose index is beyond this replica's log. */
    void install(SnapshotCopy snapshot) throws Exception;

    /** Shuts the state machine down. */
    void close() throws Exception;

    /**
     * A snapshot in transit, with the last entry that the library takes it to contain. Immutable.
     *
     * @param files what a leader sends, by relative path
     * @param unsent the relative paths of the snapshot's other files
     */
    record SnapshotCopy(long term, long index, Map<String, Payload> files, List<String> unsent) {
        public SnapshotCopy {
            files = Collections.unmodifiableMap(new TreeMap<>(files));
            unsent = List.copyOf(unsent);
        }

        /** Writes the files into a directory, which need not exist. */
        public void writeTo(Path directory) throws IOException {
            Set<Path> created = new HashSet<>();
            for (Map.Entry<String, Payload> file : files.entrySet()) {
                Path target = Path.of(directory.toString(), file.getKey());
                if (created.add(target.resolveSibling(""))) {
                    Files.createDirectories(target.resolveSibling(""));
                }
                Files.write(target, file.getValue().bytes());
            }
        }
    }

    /** Reports that a state machine cannot run without a real server, which makes the verdict unknown. */
    final class NeedsServerException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        /** Creates an exception whose message names the call, such as {@code RaftServer.getServerRpc}. */
        public NeedsServerException(String call) {
            super("the state machine calls " + call + ", which needs a running server");
        }
    }
}
