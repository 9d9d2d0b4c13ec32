package io.schism.api.spi.file;

import io.schism.base.spi.file.Owner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Creates the temporary directories that another process would leave behind. */
public final class Orphans {
    private static final Owner SELF = Owner.current();

    /** An earlier process that had the PID of this one. */
    static final Owner DEAD = new Owner(SELF.machine(), SELF.boot(), SELF.namespace(), SELF.pid(), 0);

    private Orphans() {}

    /** Returns a temporary directory whose process has died. */
    public static Path directory(Path parent, String kind) throws IOException {
        return directory(parent, kind, DEAD);
    }

    static Path directory(Path parent, String kind, Owner owner) throws IOException {
        Path content = ScratchFiles.directory(parent, kind);
        Path marker = content.resolveSibling(".schism-temporary");
        Files.writeString(marker, Files.readString(marker).replace(SELF.toString(), owner.toString()));
        return content;
    }
}
