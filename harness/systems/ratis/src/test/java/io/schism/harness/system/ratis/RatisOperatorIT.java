package io.schism.harness.system.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.harness.environment.Environment;
import io.schism.harness.environment.local.LocalEnvironment;
import io.schism.harness.environment.local.LocalLayout;
import io.schism.harness.system.Database;
import io.schism.harness.system.OperatorContract;
import io.schism.nemesis.target.AdminControl.Action;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class RatisOperatorIT extends OperatorContract {
    @Override
    protected Database system() {
        return new RatisProvider().create();
    }

    @Override
    protected Environment environment(Path directory) {
        return LocalEnvironment.create(LocalLayout.of(3, directory));
    }

    @Test
    void rejectsChangesWithoutQuorum() {
        assertMembershipUnchangedWithoutQuorum();
    }

    @Override
    protected String expectedResultPattern(Action action) {
        assertThat(action).isEqualTo(Action.SNAPSHOT);
        return "took a snapshot at index [\\d,]+ \\(previous snapshot: [-\\d,]+\\)";
    }
}
