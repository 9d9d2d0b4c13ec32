package io.schism.docker.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.environment.Environment;
import io.schism.api.system.Database;
import io.schism.core.spi.plugin.Plugins;
import io.schism.docker.internal.image.LocalImages;
import io.schism.linux.spi.image.ImageSpec;
import io.schism.local.OperatorContract;
import io.schism.nemesis.control.AdminControl.Action;
import java.nio.file.Path;
import java.util.Optional;

class RaftContainersOperatorIT extends OperatorContract {
    @Override
    protected Database system() {
        RequiresDocker.containers();
        return Plugins.installed().system("ratis").create();
    }

    @Override
    protected Environment environment(Path directory) {
        DockerEngine engine = DockerEngine.connect();
        LocalImages images = new LocalImages(engine.client(), line -> {});
        return DockerEnvironment.create(
                engine,
                ContainerRuns.options(
                        "raft-members-" + ProcessHandle.current().pid() + "-" + System.nanoTime(),
                        3,
                        images.buildIfMissing(ImageSpec.of(system(), Optional.empty())),
                        images,
                        directory));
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
