package io.schism.nightly.internal.plan;

import io.schism.api.spi.system.UserData;
import io.schism.base.InputException;
import io.schism.base.spi.input.YamlText;
import io.schism.base.spi.json.Json;
import io.schism.base.spi.text.TextFiles;
import io.schism.core.spi.configuration.FromFile;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import shaded.schism.tools.jackson.core.JacksonException;

/** Reads the files that a target names, without running or contacting anything in them. Stateless. */
final class TargetFiles {
    private TargetFiles() {}

    /**
     * Checks the files of a target, which is counted from 0. A campaign and its preview both begin with this.
     *
     * @throws InputException if one is unreadable, or that of {@code from} configures no server of the system
     */
    static void require(Matrix matrix, int index) {
        TestSpec test = matrix.targets().get(index).test();
        for (TestKey<String> key : MatrixOptions.CLUSTER_FILES) {
            try {
                test.find(key).map(Path::of).ifPresent(file -> {
                    if (key.equals(TestKey.DATA)) {
                        UserData.requireReadable(file);
                    } else if (key.equals(TestKey.FROM)) {
                        var _ = FromFile.peek(test, matrix.plugins());
                    } else {
                        var _ = TextFiles.read(file);
                    }
                });
            } catch (InputException e) {
                throw matrix.file().invalid(index, key, String.valueOf(e.getMessage()));
            }
        }
    }

    /**
     * Returns the keys of a target with the image, the environment and the size that its file implies.
     *
     * @param progress receives the images and the settings, as the file spells them
     */
    static TestSpec preview(Matrix matrix, int index, Consumer<String> progress) {
        TestSpec test = matrix.targets().get(index).test();
        if (test.has(TestKey.FROM)) {
            return FromFile.preview(new FromTarget(matrix, index).written(), matrix.plugins(), progress)
                    .with(TestKey.FROM, test.get(TestKey.FROM))
                    .withDefault(TestKey.ENV, test.get(TestKey.ENV));
        }
        test.find(TestKey.COMPOSE).map(Path::of).ifPresent(file -> describeCompose(file, test, matrix, progress));
        return test;
    }

    /** Only Compose knows the whole syntax, so a file that these readers cannot follow is no error. */
    private static void describeCompose(Path file, TestSpec test, Matrix matrix, Consumer<String> progress) {
        try {
            List<String> images = Json.plainMapper()
                    .valueToTree(YamlText.loadUntyped(TextFiles.read(file)))
                    .path(0)
                    .path("services")
                    .valueStream()
                    .map(service -> service.has("build")
                            ? "one that it builds"
                            : service.path("image").asString(""))
                    .filter(image -> !image.isEmpty())
                    .distinct()
                    .toList();
            if (!images.isEmpty()) {
                progress.accept(file.getFileName()
                        + (images.size() == 1 ? ": image " : ": images ")
                        + String.join(", ", images));
            }
            List<String> settings = FromFile.peek(
                            test.only(TestKey.SYSTEM::equals).with(TestKey.FROM, file.toString()), matrix.plugins())
                    .settings();
            if (!settings.isEmpty()) {
                progress.accept(file.getFileName() + ": settings " + String.join(", ", settings));
            }
        } catch (InputException | JacksonException unsupported) {
            progress.accept(file.getFileName() + ": --list cannot read its settings; the runs take them as written");
        }
    }
}
