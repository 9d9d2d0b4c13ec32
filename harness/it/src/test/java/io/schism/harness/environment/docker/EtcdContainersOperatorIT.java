package io.schism.harness.environment.docker;

import io.schism.harness.Requires;
import io.schism.harness.environment.Environment;
import io.schism.harness.environment.docker.image.LocalImages;
import io.schism.harness.environment.image.ImageSpec;
import io.schism.harness.plugin.Plugins;
import io.schism.harness.system.Database;
import io.schism.harness.system.OperatorContract;
import io.schism.nemesis.target.AdminControl.Action;
import java.nio.file.Path;
import java.util.Optional;

class EtcdContainersOperatorIT extends OperatorContract {
    @Override
    protected Database system() {
        RequiresDocker.containers();
        Requires.etcd();
        return Plugins.installed().system("etcd").create();
    }

    @Override
    protected Environment environment(Path directory) {
        DockerEngine engine = DockerEngine.connect();
        LocalImages images = new LocalImages(engine.client(), line -> {});
        return DockerEnvironment.create(
                engine,
                ContainerRuns.options(
                        "members-" + ProcessHandle.current().pid() + "-" + System.nanoTime(),
                        3,
                        images.buildIfMissing(ImageSpec.of(system(), Optional.empty())),
                        images,
                        directory));
    }

    @Override
    protected String expectedResultPattern(Action action) {
        return switch (action) {
            case COMPACT -> "(was already )?compacted (up to|beyond) revision \\d+.*";
            case DEFRAGMENT -> "defragmented from [\\d,]+ to [\\d,]+ bytes";
            case SNAPSHOT -> "streamed a snapshot of [\\d,]+ bytes at revision [\\d,]+";
        };
    }
}
