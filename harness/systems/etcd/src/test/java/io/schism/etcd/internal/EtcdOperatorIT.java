package io.schism.etcd.internal;

import io.schism.api.environment.Environment;
import io.schism.api.system.Database;
import io.schism.local.OperatorContract;
import io.schism.local.internal.LocalNodes;
import io.schism.nemesis.control.AdminControl.Action;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class EtcdOperatorIT extends OperatorContract {
    @Override
    protected Database system() {
        return TestEtcd.orSkip();
    }

    @Override
    protected Environment environment(Path directory) {
        return LocalNodes.of(3, directory);
    }

    @Test
    void keepsMembershipWithoutQuorum() {
        assertMembershipUnchangedWithoutQuorum();
    }

    @Override
    protected String expectedResultPattern(Action action) {
        return switch (action) {
            case COMPACT -> "(was already )?compacted (up to|beyond) revision \\d+.*";
            case RECONFIGURE -> "updated its peer URLs";
            case ROLL_LOG -> "committed [\\d,]+ bytes";
            case DEFRAGMENT -> "defragmented from [\\d,]+ to [\\d,]+ bytes";
            case SNAPSHOT -> "streamed a snapshot of [\\d,]+ bytes at revision [\\d,]+";
        };
    }
}
