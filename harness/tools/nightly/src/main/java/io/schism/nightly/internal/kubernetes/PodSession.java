package io.schism.nightly.internal.kubernetes;

import io.schism.api.environment.EnvironmentException;
import io.schism.base.spi.file.Owned;
import io.schism.base.spi.file.Sha256;
import io.schism.base.spi.json.Json;
import io.schism.base.spi.process.JvmOptions;
import io.schism.base.spi.process.SearchPath;
import io.schism.base.spi.process.Subprocess;
import io.schism.core.spi.doctor.Doctor;
import io.schism.nightly.internal.budget.CampaignShard;
import io.schism.nightly.internal.kubernetes.PodProtocol.Kind;
import io.schism.nightly.internal.kubernetes.PodProtocol.Message;
import io.schism.nightly.internal.kubernetes.PodProtocol.Stamp;
import io.schism.nightly.internal.shard.ShardFiles;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.results.spi.store.AtomicFile;
import io.schism.results.spi.store.StoredJson;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The pod's end of a connection from the caller; see {@link PodProtocol} for the messages. Not thread-safe. */
public final class PodSession {
    /** The time limit for probing the targets, which starts each system's binary once. */
    static final Duration PROBE_TIMEOUT = Duration.ofMinutes(4);

    private final PodDirectory directory;
    private final List<String> schism;
    private final PodProtocol wire;
    private final Map<String, Stamp> delivered = new HashMap<>();
    private Prefix deliveredRuns = new Prefix(0, "");
    private boolean unconfirmed;

    /** The start of a file, which need not be sent again if the file has only grown. */
    private record Prefix(int length, String sha256) {
        static Prefix of(byte[] content, int length) {
            return new Prefix(length, Sha256.ofBytes(Arrays.copyOf(content, length)));
        }
    }

    /** The versions of the files that the caller has, by their paths, and its list of runs. */
    private record Delivered(Map<String, Stamp> files, Prefix runs) {}

    /**
     * Creates a session.
     *
     * @param root the pod's working directory
     * @param schism the command that starts Schism, without a subcommand
     */
    public PodSession(Path root, List<String> schism, InputStream in, OutputStream out) {
        this.directory = new PodDirectory(root);
        this.schism = List.copyOf(schism);
        this.wire = new PodProtocol(in, out, this::beat);
        StoredJson.readFile(directory.delivered(), Delivered.class).ifPresent(stored -> {
            delivered.putAll(stored.files);
            deliveredRuns = stored.runs;
        });
    }

    /** Serves requests until the caller disconnects. */
    public void serve() {
        try {
            wire.sendMarker();
            wire.send(Kind.HELLO, Doctor.version(), Files.exists(directory.start()));
            while (true) {
                handle(wire.receive());
            }
        } catch (EOFException disconnected) {
            return;
        } catch (IOException e) {
            throw new EnvironmentException("cannot serve the caller: " + e, e);
        } finally {
            var _ = directory.heartbeat().toFile().setLastModified(0);
        }
    }

    private void handle(Message request) throws IOException {
        switch (request.kind()) {
            case FILE -> {
                wire.receiveFile(request, directory.root());
                unconfirmed |= request.text(0).contains("/runs/")
                        && hasChanged(directory.root().resolve(request.text(0)));
            }
            case CACHED ->
                wire.send(
                        Kind.CACHED,
                        request.values().stream().map(cache()::resolve).allMatch(Files::exists));
            case INSTALL -> install(request.text(0), request.text(1));
            case PROBE -> probe(request.values());
            case START -> AtomicFile.write(directory.start(), Json.line(new PodAgent.Start(request.values())));
            case STORED -> confirm();
            case POLL -> poll(request.text(0), request.number(1));
            case RELEASE -> AtomicFile.write(directory.released(), Long.toString(request.number(0)));
            default -> throw new IOException("unexpected request " + request.kind());
        }
    }

    private void install(String digest, String release) throws IOException {
        PortableBuild.install(
                directory.root(), digest, release.isEmpty() ? Optional.empty() : Optional.of(cache().resolve(release)));
    }

    private static Path cache() {
        return SearchPath.cache(System.getenv());
    }

    private void confirm() {
        if (unconfirmed) {
            AtomicFile.write(directory.delivered(), Json.line(new Delivered(delivered, deliveredRuns)));
        }
        unconfirmed = false;
    }

    private void probe(List<String> arguments) throws IOException {
        List<String> command = new ArrayList<>(schism);
        command.addAll(arguments);
        Subprocess.Result result = Subprocess.run(
                PROBE_TIMEOUT,
                JvmOptions.withoutInherited(new ProcessBuilder(command))
                        .directory(directory.root().toFile())
                        .redirectErrorStream(true));
        Path plan = directory.root().resolve(PodDirectory.PROBED_PLAN);
        wire.send(Kind.PROBED, result.exitCode(), result.output(), Files.exists(plan) ? Files.readString(plan) : "");
    }

    /**
     * Sends what is new. The shard is read from effect to cause and sent from cause to effect, so that the caller never
     * has a record of a run without its files, or the end of the shard without all of its runs.
     */
    private void poll(String name, long deliveredLines) throws IOException {
        boolean exited = Files.exists(directory.exited());
        CampaignDirectory shard = CampaignDirectory.at(directory.root().resolve(PodDirectory.campaign(name)));
        Map<String, byte[]> progress = readIfChanged(shard, List.of(CampaignShard.FILE));
        List<String> others = new ArrayList<>(ShardFiles.records(shard));
        others.remove(CampaignShard.FILE);
        Map<String, byte[]> records = readIfChanged(shard, others);
        records.putAll(progress);
        sendOutput(deliveredLines);
        if (exited || !records.isEmpty()) {
            unconfirmed = true;
            for (String file : ShardFiles.toDeliver(shard, path -> delivered.containsKey(path.toString()))) {
                if (hasChanged(shard.path().resolve(file))) {
                    wire.sendFile(file, shard.path().resolve(file));
                }
            }
        }
        for (Map.Entry<String, byte[]> record : records.entrySet()) {
            byte[] content = record.getValue();
            boolean isRuns = shard.runsFile().endsWith(record.getKey());
            boolean grown = isRuns
                    && deliveredRuns.length <= content.length
                    && deliveredRuns.equals(Prefix.of(content, deliveredRuns.length));
            if (isRuns && !grown) {
                // Until the caller confirms this version, a later connection cannot know which one it has.
                Owned.recognized(
                                directory.delivered(),
                                own -> StoredJson.readFile(own, Delivered.class).isPresent())
                        .delete();
            }
            wire.sendFile(record.getKey(), content, grown ? deliveredRuns.length : 0);
            deliveredRuns = isRuns ? Prefix.of(content, content.length) : deliveredRuns;
        }
        if (exited) {
            wire.send(Kind.EXITED, Files.readString(directory.exited()));
        } else {
            wire.send(Kind.RUNNING);
        }
    }

    private Map<String, byte[]> readIfChanged(CampaignDirectory shard, List<String> files) throws IOException {
        Map<String, byte[]> contents = new LinkedHashMap<>();
        for (String file : files) {
            if (hasChanged(shard.path().resolve(file))) {
                contents.put(file, Files.readAllBytes(shard.path().resolve(file)));
            }
        }
        return contents;
    }

    /** Returns whether the caller lacks the current version of a file, which then counts as delivered. */
    private boolean hasChanged(Path file) throws IOException {
        Stamp stamp = Stamp.of(file);
        return !stamp.equals(Stamp.ABSENT) && !stamp.equals(delivered.put(file.toString(), stamp));
    }

    private void sendOutput(long deliveredLines) throws IOException {
        // The number of lines says what the caller has, even if that is a new one.
        if (Files.exists(directory.output())) {
            String text = new String(Files.readAllBytes(directory.output()), StandardCharsets.UTF_8);
            String complete = text.substring(0, text.lastIndexOf('\n') + 1);
            for (String line : complete.lines().skip(deliveredLines).toList()) {
                wire.send(Kind.LINE, line);
            }
        }
    }

    private void beat() {
        try {
            Files.writeString(directory.heartbeat(), "connected");
        } catch (IOException diskFull) {
            // The pod then exits on SIGTERM without waiting for the caller, which is no reason to disconnect now.
        }
    }
}
