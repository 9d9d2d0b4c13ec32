package io.schism.results.spi.format;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

/** The content of {@code run.json}. Its version is also that of the files of the run that have none. */
public record StoredInfo(
        String workload,
        String system,
        String environment,
        List<String> nodes,
        int concurrency,
        long seed,
        Instant started,
        @Omissible @Nullable Instant origin,
        @Nullable Instant ended,
        Map<String, String> versions,
        @Omissible @Nullable Boolean unpinnedClients,
        @Omissible String launcher,
        Map<String, @Nullable Object> resolved) {
    /** Version 2 adds the effects of faults to the history and to {@code faults.jsonl}. This file is the same. */
    public static final StoredFormat<StoredInfo> FORMAT =
            StoredFormat.of(StoredInfo.class).amended(StoredInfo::amend).then(info -> {});

    /** A run without a test file has the whole configuration, which is the patch of an empty test. */
    private static void amend(ObjectNode info) {
        if (info.has("configuration") && !info.has("resolved")) {
            info.set("resolved", info.remove("configuration"));
            info.put("launcher", info.path("commandLine").path(0).asString(""));
            info.remove("commandLine");
        }
    }
}
