package io.schism.ratis.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.environment.Environment;
import io.schism.api.system.Database;
import io.schism.local.OperatorContract;
import io.schism.local.internal.LocalNodes;
import io.schism.nemesis.control.AdminControl.Action;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class RatisOperatorIT extends OperatorContract {
    @Override
    protected Database system() {
        return new RatisProvider().create();
    }

    @Override
    protected Environment environment(Path directory) {
        return LocalNodes.of(3, directory);
    }

    @Test
    void rejectsChangesWithoutQuorum() {
        assertMembershipUnchangedWithoutQuorum();
    }

    @Override
    protected String expectedResultPattern(Action action) {
        if (action == Action.RECONFIGURE) {
            return "n\\d (committed|has appended|refused) the change.*";
        }
        assertThat(action).isEqualTo(Action.SNAPSHOT);
        return "took a snapshot at index [\\d,]+ \\(previous snapshot: [-\\d,]+\\)";
    }
}
