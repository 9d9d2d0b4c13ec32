package io.schism.nightly.internal.shard;

import static io.schism.results.spi.store.StoredJson.withSameKeys;

import io.schism.nightly.internal.format.CallerFiles;
import io.schism.results.spi.format.StoredFormat;
import io.schism.results.spi.report.PathAliases;

/** Connects the state of the caller of remote shards with its stored records. */
final class CallerFormats {
    static final StoredFormat<LostNights.Caller> CALLER =
            withSameKeys(CallerFiles.Caller.FORMAT, LostNights.Caller.class);
    static final StoredFormat<RemoteShards.Job> JOB = withSameKeys(CallerFiles.Job.FORMAT, RemoteShards.Job.class);
    static final StoredFormat<PathAliases> PATHS = withSameKeys(CallerFiles.Paths.FORMAT, PathAliases.class);
    static final StoredFormat<String> SETTINGS =
            CallerFiles.Settings.FORMAT.as(CallerFiles.Settings::options, CallerFiles.Settings::new);
    static final StoredFormat<String> LOST_NODE =
            CallerFiles.LostNode.FORMAT.as(CallerFiles.LostNode::name, CallerFiles.LostNode::new);
    static final StoredFormat<String> LOSS =
            CallerFiles.Loss.FORMAT.as(CallerFiles.Loss::clause, CallerFiles.Loss::new);

    private CallerFormats() {}
}
