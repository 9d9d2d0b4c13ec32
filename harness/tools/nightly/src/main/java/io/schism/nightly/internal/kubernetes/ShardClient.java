package io.schism.nightly.internal.kubernetes;

import io.schism.api.environment.EnvironmentException;
import io.schism.base.spi.text.InputLimit;
import io.schism.checkers.UsageException;
import io.schism.core.spi.doctor.Doctor;
import io.schism.nemesis.Polling;
import io.schism.nightly.internal.assess.EarlierCampaigns;
import io.schism.nightly.internal.assess.RunLinks;
import io.schism.nightly.internal.kubernetes.PodProtocol.Kind;
import io.schism.nightly.internal.kubernetes.PodProtocol.Message;
import io.schism.nightly.internal.plan.StoredPlan;
import io.schism.nightly.internal.shard.RemoteShards;
import io.schism.nightly.internal.shard.ShardFiles;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.triage.CampaignFindings;
import io.schism.results.spi.report.CommandLine;
import io.schism.results.spi.report.PathAliases;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The caller's end of the connections to one pod; see {@link PodProtocol} for the messages. Starts the shard in the
 * pod, from where its previous pod left off, and copies its results. Use it for one connection at a time.
 */
final class ShardClient {
    static final Duration POLL_PERIOD = Duration.ofSeconds(1);

    private static final int MAX_MEGABYTES = 999_999;
    private static final int USAGE_ERROR = 64;
    private static final int HARNESS_ERROR = 70;
    private static final int SIGNALED = 128;

    /** How far a shard may exceed its share of the quota, because failing runs are never reduced. */
    private static final long QUOTA_MARGIN_BYTES = InputLimit.POD_FILES.longValue();

    private final RemoteShards shards;
    private final int number;
    private final PortableCommand command;
    private final long keep;
    private final Duration pollPeriod;
    private final TransferQuota quota;
    private final Consumer<String> progress;
    private final Set<String> sentSchedules = new HashSet<>();
    private String sentFindings = "";
    private boolean lastPollEnded;
    private long outputLines;
    private volatile boolean polled;

    /**
     * Creates the client of a shard's pod.
     *
     * @param keep the disk quota of all shards together, in bytes
     */
    ShardClient(
            RemoteShards shards,
            int number,
            PortableCommand command,
            long keep,
            Duration pollPeriod,
            Consumer<String> progress) {
        this.pollPeriod = pollPeriod;
        this.shards = shards;
        this.number = number;
        this.command = command;
        this.keep = keep / shards.count();
        this.quota = new TransferQuota(
                shards.shard(number).path(),
                Math.min(this.keep, Long.MAX_VALUE - QUOTA_MARGIN_BYTES) + QUOTA_MARGIN_BYTES);
        this.progress = progress;
    }

    /** Returns whether the pod has reported on the shard since the last call. Thread-safe. */
    boolean hasReported() {
        boolean reported = polled;
        polled = false;
        return reported;
    }

    /**
     * Follows the shard until its command has exited, or until it is another shard's turn.
     *
     * @param stays whether to keep the connection for the next poll
     * @throws IOException if the connection breaks; a new connection continues where this one ended
     * @throws UsageException if the pod rejects the options or the matrix
     * @throws EnvironmentException if the image cannot run the campaign
     */
    void follow(PodProtocol wire, boolean stays) throws IOException {
        if (!lastPollEnded) {
            sentFindings = ""; // a broken connection may have lost them
            sentSchedules.clear();
        }
        wire.awaitMarker();
        Message hello = wire.receive();
        if (!hello.text(0).equals(Doctor.version())) {
            throw new EnvironmentException("the image has Schism " + hello.text(0) + ", but this is " + Doctor.version()
                    + "; build a new one with schism doctor --images harness");
        }
        if (shards.finished(number)) {
            release(wire, 0);
            return;
        }
        if (!Boolean.parseBoolean(hello.text(1))) {
            start(wire);
        }
        Message state = poll(wire);
        while (state.kind() == Kind.RUNNING) {
            if (!(stays || shards.finished(number)) || !Polling.sleep(pollPeriod)) {
                return;
            }
            state = poll(wire);
        }
        // Kubernetes replaces a pod that exits with an error. After a usage error, the shard is given up.
        release(wire, shards.finished(number) ? 0 : state.number(0) == USAGE_ERROR ? USAGE_ERROR : HARNESS_ERROR);
    }

    private void start(PodProtocol wire) throws IOException {
        for (Map.Entry<String, byte[]> file : command.files().entrySet()) {
            wire.sendFile(file.getKey(), file.getValue());
        }
        for (PortableBuild build : command.builds()) {
            build.send(wire);
        }
        try {
            shards.plan(() -> probe(wire), progress);
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
        sendEarlierFailures(wire);
        CampaignDirectory copy = shards.shard(number);
        String directory = PodDirectory.campaign(name()) + "/";
        // Failing runs return to the pod, because it may have to shrink them.
        for (List<String> files : List.of(ShardFiles.records(copy), ShardFiles.ofFailingRuns(copy))) {
            for (String file : files) {
                wire.sendFile(directory + file, copy.path().resolve(file));
            }
        }
        List<String> arguments = command.arguments(
                "--name=" + name(),
                "--runs=" + PodDirectory.RUNS,
                "--plan=" + directory + StoredPlan.FILE,
                "--shard=" + number + "/" + shards.count(),
                "--keep=" + Math.max(1, Math.min(MAX_MEGABYTES, keep / 1_000_000)) + "MB",
                "--no-summary");
        // The pod's reports are read here, so their commands name this machine's launcher and files.
        String merged = RunLinks.fromWorkingDirectory(shards.merged(number));
        PathAliases paths = command.aliases(Map.of(PodDirectory.campaign(name()), merged));
        arguments.addAll(0, List.of(paths.jvmOption(), "-Dschism.launcher=" + CommandLine.launcher(), "--"));
        wire.send(Kind.START, arguments.toArray());
    }

    /** Has the pod find its targets, since the image may have other systems and faults than this machine. */
    private String probe(PodProtocol wire) {
        try {
            wire.send(
                    Kind.PROBE,
                    command.arguments("--write-plan=" + PodDirectory.PROBED_PLAN, "--no-summary")
                            .toArray());
            Message result = wire.receive();
            List<String> lines =
                    command.withOriginalPaths(result.text(1)).lines().toList();
            long exitCode = result.number(0);
            if (exitCode == 0) {
                lines.forEach(progress);
                return result.text(2);
            }
            if (exitCode > SIGNALED) {
                throw new IOException("the probe was killed"); // the pod is terminating; another pod takes over
            }
            lines.stream().limit(Math.max(0, lines.size() - 1)).forEach(progress);
            String error = "in the pod, "
                    + (lines.isEmpty() ? "schism exited with " + exitCode : lines.getLast())
                            .replaceFirst("^schism: ", "");
            throw exitCode == USAGE_ERROR ? new UsageException(error) : new EnvironmentException(error);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends the failures of earlier campaigns, so that the shard spends its time on shrinking only new ones. */
    private void sendEarlierFailures(PodProtocol wire) throws IOException {
        for (Map.Entry<String, List<CampaignRun>> earlier :
                EarlierCampaigns.before(shards.campaign()).latestFailingRuns().entrySet()) {
            if (!earlier.getKey().equals(name())) {
                wire.sendFile(
                        PodDirectory.campaign(earlier.getKey()) + "/" + CampaignDirectory.RUNS_FILE,
                        CampaignDirectory.lines(earlier.getValue()).getBytes(StandardCharsets.UTF_8));
            }
        }
    }

    /** Stores what is new, and returns the message that ends the pod's response. */
    private Message poll(PodProtocol wire) throws IOException {
        lastPollEnded = false;
        sendFindings(wire);
        sendSchedules(wire);
        wire.send(Kind.POLL, name(), outputLines);
        Path copy = shards.shard(number).path();
        while (true) {
            Message message = wire.receive();
            switch (message.kind()) {
                case LINE -> {
                    outputLines++;
                    progress.accept("[" + number + "] " + command.withOriginalPaths(message.text(0)));
                }
                case FILE -> {
                    quota.reserve(message.text(0), message.number(1));
                    wire.receiveFile(message, copy);
                    if (message.text(0).equals(CampaignDirectory.RUNS_FILE)) {
                        shards.runsChanged(number, keep, progress);
                    }
                }
                case RUNNING, EXITED -> {
                    polled = true;
                    lastPollEnded = true;
                    wire.send(Kind.STORED);
                    wire.flush();
                    return message;
                }
                default -> throw new IOException("unexpected response " + message.kind());
            }
        }
    }

    private void sendFindings(PodProtocol wire) throws IOException {
        String findings = shards.findingsFor(number);
        if (!findings.equals(sentFindings)) {
            wire.sendFile(
                    PodDirectory.campaign(name()) + "/" + CampaignFindings.FILE,
                    findings.getBytes(StandardCharsets.UTF_8));
            sentFindings = findings;
        }
    }

    /** A search replays such a schedule before it uses it, so a wrong one costs only an episode. */
    private void sendSchedules(PodProtocol wire) throws IOException {
        for (Map.Entry<String, Path> schedule : shards.sharedSchedules().entrySet()) {
            if (sentSchedules.add(schedule.getKey())) {
                wire.sendFile(PodDirectory.campaign(name()) + "/" + schedule.getKey(), schedule.getValue());
            }
        }
    }

    private static void release(PodProtocol wire, int exitCode) throws IOException {
        wire.send(Kind.RELEASE, exitCode);
        wire.flush();
    }

    private String name() {
        return shards.campaign().name();
    }
}
