package io.schism.sofajraft.bank;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.schism.api.application.Application;
import java.io.FileOutputStream;
import java.nio.ByteBuffer;
import java.util.Map;

/** The applications of the cluster tests, which other modules run too. */
public final class JraftBanks {
    private JraftBanks() {}

    public static Application<?> correct() {
        return JraftBank.application(directory -> new JraftBank());
    }

    /** Never syncs the file of a snapshot. */
    public static Application<?> unsynced() {
        return JraftBank.application(directory -> new JraftBank() {
            @Override
            void sync(FileOutputStream file) {}
        });
    }

    /** Syncs its snapshots, but ignores them when it loads one. */
    public static Application<?> forgetful() {
        return JraftBank.application(directory -> new JraftBank() {
            @Override
            void restore(Map<String, Long> loaded) {}
        });
    }

    /** Only followers decode, so the harness does not meet this bug when it replays the log as a leader. */
    public static Application<?> consuming() {
        return JraftBank.application(directory -> new JraftBank() {
            @Override
            String decode(ByteBuffer data) {
                return UTF_8.decode(data).toString();
            }
        });
    }
}
