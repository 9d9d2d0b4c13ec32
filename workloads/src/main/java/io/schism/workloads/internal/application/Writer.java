package io.schism.workloads.internal.application;

import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Compact;
import io.schism.checkers.store.StoreRequest.Delete;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.workloads.internal.application.ProgramStep.Reply;
import org.jspecify.annotations.Nullable;

/**
 * The program of a client that writes, deletes and reads the watched keys, one at a time.
 *
 * @param compacts whether it also compacts old revisions
 */
record Writer(boolean compacts) {
    static final String PREFIX = "data/";
    static final int KEYS = 6;

    /** How many revisions a compaction leaves. */
    static final long RETAINED_REVISIONS = 1_000;

    static String key(int number) {
        return PREFIX + number;
    }

    ProgramStep start() {
        return ProgramStep.of(new Get(key(0)), this::next);
    }

    private @Nullable ProgramStep next(Reply last) {
        return last.closing()
                ? null
                : ProgramStep.of(request(last), this::next).after(last.random().nextLong(20, 140));
    }

    private StoreRequest request(Reply last) {
        long old = last.number("at") - RETAINED_REVISIONS;
        if (compacts && old > 1 && last.oneIn(200)) {
            return new Compact(old);
        }
        String key = key(last.random().nextInt(KEYS));
        return switch (last.random().nextInt(6)) {
            case 0 -> new Delete(key);
            case 1 -> new Get(key);
            default -> new Put(key, "v" + last.unique());
        };
    }
}
