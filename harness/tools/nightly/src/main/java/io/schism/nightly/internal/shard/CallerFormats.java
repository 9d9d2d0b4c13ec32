package io.schism.nightly.internal.shard;

import io.schism.nightly.internal.format.CallerFiles;
import io.schism.results.spi.format.StoredFormat;
import io.schism.results.spi.report.PathAliases;

/** Connects the state of the caller of remote shards with its stored records. */
final class CallerFormats {
    static final StoredFormat<RemoteShards.Job> JOB = CallerFiles.Job.FORMAT.as(
            job -> new RemoteShards.Job(job.name(), job.context(), job.namespace()),
            job -> new CallerFiles.Job(job.name(), job.context(), job.namespace()));
    static final StoredFormat<PathAliases> PATHS = CallerFiles.Paths.FORMAT.as(
            paths -> new PathAliases(paths.aliases()), paths -> new CallerFiles.Paths(paths.aliases()));
    static final StoredFormat<String> SETTINGS =
            CallerFiles.Settings.FORMAT.as(CallerFiles.Settings::options, CallerFiles.Settings::new);
    static final StoredFormat<String> LOST_NODE =
            CallerFiles.LostNode.FORMAT.as(CallerFiles.LostNode::name, CallerFiles.LostNode::new);
    static final StoredFormat<String> LOSS =
            CallerFiles.Loss.FORMAT.as(CallerFiles.Loss::clause, CallerFiles.Loss::new);

    private CallerFormats() {}
}
