package io.schism.docker.internal;

import io.schism.api.environment.Environment;
import io.schism.api.system.Database;
import io.schism.core.spi.plugin.Plugins;
import io.schism.docker.internal.image.LocalImages;
import io.schism.linux.Requires;
import io.schism.linux.spi.image.ImageSpec;
import io.schism.local.OperatorContract;
import io.schism.nemesis.control.AdminControl.Action;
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
            case RECONFIGURE -> "updated its peer URLs";
            case ROLL_LOG -> "committed [\\d,]+ bytes";
            case DEFRAGMENT -> "defragmented from [\\d,]+ to [\\d,]+ bytes";
            case SNAPSHOT -> "streamed a snapshot of [\\d,]+ bytes at revision [\\d,]+";
        };
    }
}
