package io.schism.nightly.internal.format;

import io.schism.results.spi.format.StoredFormat;
import java.time.Instant;
import java.util.Map;

/** The files in {@code shards/NAME/}, in which the caller of remote shards keeps its state until it has merged them. */
public final class CallerFiles {
    private CallerFiles() {}

    /** The content of {@code settings.json}: the options that must not change when the campaign is resumed. */
    public record Settings(String options) {
        public static final StoredFormat<Settings> FORMAT = StoredFormat.of(Settings.class);
    }

    /** The content of {@code job.json}: the Kubernetes Job. Its name is empty once it is deleted. */
    public record Job(String name, String context, String namespace) {
        public static final StoredFormat<Job> FORMAT = StoredFormat.of(Job.class);
    }

    /** The content of {@code paths.json}: the user's paths of the files that the shards got. */
    public record Paths(Map<String, String> aliases) {
        public static final StoredFormat<Paths> FORMAT = StoredFormat.of(Paths.class);
    }

    /** The content of {@code caller.json}: when the caller of a scheduled campaign was last alive. */
    public record Caller(String node, Instant seen, boolean reported) {
        public static final StoredFormat<Caller> FORMAT = StoredFormat.of(Caller.class);
    }

    /** A line of {@code lost-nodes.jsonl}. */
    public record LostNode(String name) {
        public static final StoredFormat<LostNode> FORMAT = StoredFormat.of(LostNode.class);
    }

    /** A line of {@code losses.jsonl}: a reason why the campaign must not pass. */
    public record Loss(String clause) {
        public static final StoredFormat<Loss> FORMAT = StoredFormat.of(Loss.class);
    }
}
