package io.schism.api.application;

import io.schism.api.application.ReferenceLog.Played;
import io.schism.api.application.ReplicaFailure.Category;
import io.schism.api.application.StandaloneReplica.SnapshotCopy;
import io.schism.results.spi.file.DirectoryTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Takes one replica through a case's log, with the batches, snapshots and restarts of its path. Not thread-safe. */
final class FollowerRun implements AutoCloseable {
    static final int NODE = 2;
    private static final int SENDER = 3;

    private final Instances instances;
    private final ReferenceLog log;
    private final PathChecker checker;
    private final Path home;
    private final Path data;
    private Instance<?> replica;

    /** The leader's last index at the current step. */
    private long committed = 1;

    private long applied;
    private long term;
    private boolean connected = true;
    private boolean snapshotting;

    /** The index of the latest snapshot, up to which the library may have purged the log. */
    private long purged;

    FollowerRun(Instances instances, ReferenceLog log, PathChecker checker, Path home) throws IOException {
        this.instances = instances;
        this.log = log;
        this.checker = checker;
        this.home = home;
        data = home.resolve("data");
        replica = checker.path() == ReplicaPath.TWIN ? instances.createTwin(NODE, data) : instances.create(NODE, data);
    }

    void play() throws IOException {
        for (Played played : log.steps()) {
            if (checker.path().takes(played.step())) {
                play(played);
            }
        }
        connected = true;
        catchUp();
    }

    private void play(Played played) throws IOException {
        switch (played.step().kind()) {
            case END_OF_BATCH -> catchUp();
            case QUERY -> query(played);
            case SNAPSHOT -> beginSnapshot();
            case RESTART -> restart();
            case KILL -> kill();
            case DISCONNECT -> disconnect();
            case INSTALL -> install();
            default -> {
                played.description().ifPresent(checker::step);
                committed = played.index();
            }
        }
    }

    private void query(Played played) throws IOException {
        if (connected) {
            catchUp();
            played.description().ifPresent(checker::step);
            ReferenceLog.Exchange expected = played.query().orElseThrow();
            checker.compare(applied, expected, replica.query(expected.request()));
        }
    }

    /** Applies the new entries as one batch. A snapshot that is being saved in the background overlaps with it. */
    private void catchUp() throws IOException {
        if (connected && applied < committed) {
            List<CommittedEntry> batch = entries(applied, committed);
            enterTerm();
            if (checker.path() == ReplicaPath.TWIN) {
                checker.step("the replica applies up to index " + committed + " in one batch, as a "
                        + (leads() ? "leader" : "follower"));
            }
            batch.forEach(replica::append);
            new TreeMap<>(replica.apply(batch, leads()))
                    .forEach((index, response) ->
                            checker.compare(index, log.at(index).command().orElseThrow(), response));
            applied = committed;
            finishSnapshot();
            compareState();
        }
        finishSnapshot();
    }

    private void enterTerm() {
        long current = log.at(committed).entry().term();
        if (term < current) {
            term = current;
            replica.enterTerm(term, leads() ? NODE : LeaderRun.NODE);
        }
    }

    /** The twin changes its role with every term. */
    private boolean leads() {
        return checker.path() == ReplicaPath.TWIN && term % 2 == 0;
    }

    private void beginSnapshot() throws IOException {
        catchUp();
        if (applied > purged) {
            checker.step("the follower takes a snapshot");
            replica.run("taking a snapshot", StandaloneReplica::beginSnapshot);
            snapshotting = true;
        }
    }

    private void finishSnapshot() throws IOException {
        if (snapshotting) {
            snapshotting = false;
            finishSnapshot(replica).ifPresent(snapshot -> purged = Math.max(purged, snapshot.index()));
        }
    }

    private Optional<SnapshotCopy> finishSnapshot(Instance<?> source) throws IOException {
        Path copy = Files.createTempDirectory(home, "snapshot");
        return source.call("taking a snapshot", target -> target.finishSnapshot(copy));
    }

    private void restart() throws IOException {
        catchUp();
        checker.step("the follower shuts down and restarts");
        replica.close();
        recover();
    }

    /** Restarts from the files as they were before the shutdown, which only serves to release resources. */
    private void kill() throws IOException {
        catchUp();
        Path image = Files.createTempDirectory(home, "killed");
        if (!copiedAtRest(image)) {
            restart();
            return;
        }
        checker.step("the follower is killed and restarts");
        replica.close();
        DirectoryTree.remove(data);
        Files.move(image, data);
        recover();
    }

    /** Returns false if a background thread changed the files meanwhile, since no kill could have left such a copy. */
    private boolean copiedAtRest(Path image) throws IOException {
        try {
            Map<Path, List<Object>> before = fileVersions();
            DirectoryTree.copy(data, image);
            return before.equals(fileVersions());
        } catch (NoSuchFileException | UncheckedIOException e) {
            return false;
        }
    }

    private Map<Path, List<Object>> fileVersions() throws IOException {
        Map<Path, List<Object>> versions = new HashMap<>();
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.toList()) {
                versions.put(file, List.of(Files.size(file), Files.getLastModifiedTime(file)));
            }
        }
        return versions;
    }

    /**
     * Starts again, and replays the log up to where the replica was. A persistent state machine may be ahead of the
     * index that it reports, and skip what it already has, so only the outcome of the replay is compared.
     */
    private void recover() throws IOException {
        checker.after("a restart");
        replica = instances.restart(NODE, data);
        long recovered = recoveredIndex(purged, applied);
        StateFields loaded = replica.state();
        term = 0;
        enterTerm();
        if (recovered < applied) {
            var unused = replica.apply(entries(recovered, applied), false);
        }
        checker.counts().restarts.incrementAndGet();
        if (recovered > 0 && !replica.state().equals(log.stateAt(applied))) {
            checkIndex(recovered, loaded);
        }
        compareState();
    }

    private void disconnect() throws IOException {
        if (connected) {
            catchUp();
            checker.step("the follower falls behind");
            connected = false;
        }
    }

    private void install() throws IOException {
        finishSnapshot();
        if (applied == committed || (connected && applied > 0)) {
            return;
        }
        checker.step("a peer takes a snapshot");
        Optional<SnapshotCopy> sent = snapshotOfPeer().filter(snapshot -> snapshot.index() > applied);
        connected = true;
        if (sent.isEmpty()) {
            return;
        }
        checker.step(applied == 0 ? "an empty follower installs it" : "the follower installs it");
        checker.after("a snapshot was installed");
        enterTerm();
        replica.run("installing a snapshot", target -> target.install(sent.get()));
        purged = sent.get().index();
        applied = recoveredIndex(purged, committed);
        checker.counts().installs.incrementAndGet();
        checkIndex(applied, replica.state());
        compareState();
    }

    /** Returns the snapshot of a replica that is up to date, and that goes on applying the log while it saves. */
    private Optional<SnapshotCopy> snapshotOfPeer() throws IOException {
        try (Instance<?> peer = instances.create(SENDER, Files.createTempDirectory(home, "peer"))) {
            peer.enterTerm(log.at(log.lastIndex()).entry().term(), LeaderRun.NODE);
            applyAll(peer, entries(0, committed));
            List<CommittedEntry> later = entries(committed, log.lastIndex());
            peer.run("taking a snapshot", StandaloneReplica::beginSnapshot);
            applyAll(peer, later);
            return finishSnapshot(peer).filter(snapshot -> snapshot.index() <= committed);
        }
    }

    private static void applyAll(Instance<?> peer, List<CommittedEntry> batch) {
        if (!batch.isEmpty()) {
            batch.forEach(peer::append);
            var unused = peer.apply(batch, false);
        }
    }

    private long recoveredIndex(long atLeast, long atMost) {
        return replica.call("reporting its snapshot", target -> {
            long index = Math.max(0, target.recoveredIndex());
            if (index < atLeast) {
                throw new ContractViolation(
                        "lost-snapshot",
                        "the state machine resumes after index " + index
                                + ", but the log may be purged up to its snapshot at index " + atLeast
                                + "; load and report the latest snapshot");
            } else if (index > atMost) {
                throw new ContractViolation(
                        "snapshot-ahead",
                        "the state machine resumes after index " + index + ", but its log ends at index " + atMost
                                + "; report the last index that the snapshot contains");
            }
            return index;
        });
    }

    /**
     * Names the cause if a loaded snapshot is exactly the state of a later index. The state of an earlier index says
     * less, because a snapshot that omits a field often equals one.
     */
    private void checkIndex(long reported, StateFields loaded) {
        log.indexOf(loaded, reported)
                .filter(actual -> actual > reported
                        && LongStream.range(0, reported)
                                .noneMatch(earlier -> log.stateAt(earlier).equals(loaded)))
                .ifPresent(actual -> checker.fail(
                        Category.SNAPSHOT_INDEX,
                        "",
                        "Wrong snapshot index: the snapshot reports index " + reported
                                + ", but holds the state of index " + actual + ", so entries are applied twice ("
                                + log.stateAt(reported)
                                        .differences(loaded)
                                        .get(0)
                                        .describe() + ")."));
    }

    private void compareState() {
        checker.compare(applied, log.stateAt(applied), replica.state());
    }

    private List<CommittedEntry> entries(long after, long last) {
        return LongStream.rangeClosed(after + 1, last)
                .mapToObj(index -> log.at(index).entry())
                .toList();
    }

    @Override
    public void close() {
        replica.close();
    }
}
