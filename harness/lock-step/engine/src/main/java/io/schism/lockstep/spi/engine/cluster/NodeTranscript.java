package io.schism.lockstep.spi.engine.cluster;

import io.schism.base.spi.text.InputLimit;
import io.schism.base.spi.text.LimitExceededException;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** What a node has logged, in all its runs. Offsets and sizes are in bytes. Not thread-safe. */
public final class NodeTranscript {
    private static final long OPEN = Long.MAX_VALUE;

    private final Node node;
    private final Path file;

    /** The start and end offset of each part in which the node was impaired. */
    private final NavigableMap<Long, Long> impairments = new TreeMap<>();

    private long startOffset;
    private long campaignOffset;

    /** The size before the current step, if the node's trigger is active. */
    private long stepOffset;

    NodeTranscript(Node node, Path file) {
        this.node = node;
        this.file = file;
    }

    public long size() {
        return file.toFile().length();
    }

    public String all() throws IOException {
        return read(0, OPEN);
    }

    /** Returns what the node has logged since its latest start. */
    public String ofRun() throws IOException {
        return ofRunSince(0);
    }

    /** Like {@link #ofRun}, without what precedes an offset. */
    public String ofRunSince(long offset) throws IOException {
        return read(Math.max(startOffset, offset), OPEN);
    }

    /** Like {@link #ofRun}, since the node last asked for votes. */
    public String sinceCampaign() throws IOException {
        return ofRunSince(campaignOffset);
    }

    /** Returns what the node has logged while it was not impaired. */
    public String unimpaired() throws IOException {
        StringBuilder output = new StringBuilder();
        long from = 0;
        for (Map.Entry<Long, Long> impaired : impairments.entrySet()) {
            output.append(read(from, impaired.getKey()));
            from = impaired.getValue();
        }
        return output + read(from, OPEN);
    }

    boolean impaired() {
        return !impairments.isEmpty() && impairments.lastEntry().getValue() == OPEN;
    }

    void beginRun() {
        startOffset = size();
        if (impaired()) {
            impairments.put(impairments.lastKey(), startOffset);
        }
    }

    void beginCampaign() {
        campaignOffset = size();
    }

    void beginStep() {
        stepOffset = size();
    }

    /** Marks the current step and the rest of the run as impaired. */
    void impair() {
        impairments.put(Math.max(stepOffset, startOffset), OPEN);
    }

    /** The offsets may lie beyond the end. */
    private String read(long from, long to) throws IOException {
        long length = Math.min(to, size()) - from;
        if (length <= 0) {
            return "";
        }
        if (length > InputLimit.NODE_LOG_READ.value()) {
            throw new LimitExceededException(InputLimit.NODE_LOG_READ, "the log of " + node);
        }
        try (InputStream in = Files.newInputStream(file)) {
            in.skipNBytes(from);
            return new String(in.readNBytes(Math.toIntExact(length)), StandardCharsets.UTF_8);
        }
    }
}
