package io.schism.checkers.spi.format;

import io.schism.checkers.UsageException;
import io.schism.checkers.history.Effect;
import java.util.List;
import java.util.stream.Stream;

/** Reads the effects of a fault from a history or from {@code faults.jsonl}. */
public final class StoredEffects {
    private StoredEffects() {}

    /**
     * Returns the effects with these ids, or those {@linkplain #byName of the fault's name} if there are none.
     *
     * @throws UsageException if an id is unknown, because the effect could change a verdict
     */
    public static List<Effect> read(List<String> ids, String family, String variant) {
        return ids.isEmpty()
                ? byName(family, variant)
                : ids.stream().map(StoredEffects::withId).toList();
    }

    private static Effect withId(String id) {
        return Stream.of(Effect.values())
                .filter(effect -> effect.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new UsageException(
                        "effect (" + id + ") of a fault is not known; correct the file, or upgrade Schism"));
    }

    /** Returns the effects of a fault of format version 1, which stores only names. Later faults do not belong here. */
    public static List<Effect> byName(String family, String variant) {
        return switch (family) {
            case "partition" -> List.of(Effect.CUTS_LINKS);
            case "flap", "lag", "reset" -> List.of(Effect.DISTURBS_LINKS);
            case "packet" -> List.of(Effect.IMPAIRS_PACKETS);
            case "message" -> List.of(Effect.INTERCEPTS_MESSAGES);
            case "kill", "terminate" -> List.of(Effect.KILLS);
            case "restart" -> List.of(Effect.RESTARTS);
            case "pause", "freeze" -> List.of(Effect.SUSPENDS);
            case "cpu-throttle" -> List.of(Effect.STARVES);
            case "memory" -> List.of(Effect.KILLS, Effect.STARVES);
            case "wipe" -> List.of(Effect.WIPES);
            case "clock" -> List.of(Effect.SKEWS_CLOCK);
            case "disk" -> List.of(variant.matches("full|read-only|io-error") ? Effect.FAILS_IO : Effect.STALLS_DISK);
            case "corrupt-file" -> List.of(Effect.CORRUPTS_FILES, Effect.KILLS);
            case "power" -> List.of(Effect.LOSES_UNSYNCED, Effect.KILLS);
            case "membership" -> List.of(Effect.CHANGES_MEMBERS);
            case "leadership" -> List.of(Effect.MOVES_LEADER);
            case "maintenance" -> List.of(variant.equals("compact") ? Effect.COMPACTS : Effect.MAINTAINS);
            case "upgrade", "retune" -> List.of(Effect.ROLLS_OUT, Effect.RESTARTS);
            case "restore" -> List.of(Effect.RESTORES_SNAPSHOT, Effect.RESTARTS);
            case "idle" ->
                variant.equals("restart")
                        ? List.of(Effect.IDLES_CLIENTS, Effect.RESTARTS)
                        : List.of(Effect.IDLES_CLIENTS);
            case "operator", "recover" ->
                switch (variant) {
                    case "invalid-requests", "force-new-cluster" -> List.of(Effect.RESTARTS);
                    case "unsafe-changes" -> List.of(Effect.KILLS);
                    default -> List.of();
                };
            default -> List.of();
        };
    }
}
