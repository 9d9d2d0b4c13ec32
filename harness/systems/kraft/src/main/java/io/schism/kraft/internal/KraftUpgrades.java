package io.schism.kraft.internal;

import io.schism.api.spi.environment.Placement;
import io.schism.base.spi.text.VersionOrder;
import io.schism.kraft.internal.compose.ImageVersion;
import io.schism.kraft.internal.release.KafkaRelease;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.UpgradeControl;
import io.schism.nemesis.control.UpgradeControl.Build;
import java.util.Optional;
import java.util.Set;

/**
 * What Kafka adds to an upgrade: its versions, and the jars of local controllers. The {@code metadata.version} stays as
 * it was formatted, so that a rollback remains possible.
 *
 * @param upgraded the nodes that start with the target
 */
record KraftUpgrades(Kafka initial, Optional<Kafka> target, Set<Node> upgraded, Placement placement)
        implements UpgradeControl.Steps {
    /** A build. If it is the user's image, the release only supplies the clients. */
    record Kafka(KafkaRelease release, Optional<ImageVersion> image) {
        String version() {
            return image.map(ImageVersion::version).orElseGet(release::version);
        }

        boolean isRelease() {
            return image.map(ImageVersion::official).orElseGet(release::isDownloaded);
        }
    }

    @Override
    public Optional<String> unsupportedReason() {
        if (initial.image().isEmpty() && placement != Placement.PROCESSES) {
            return Optional.of("only local controllers and those of a Compose file can change their Kafka;"
                    + " use --env local or --compose");
        }
        if (target.isEmpty()) {
            return Optional.of(
                    "no other Kafka is named; add --set upgrade-to=VERSION, and start from an older --binary");
        }
        KafkaRelease from = initial.release();
        KafkaRelease to = target.get().release();
        if (initial.image().isEmpty() && from.directory().equals(to.directory())) {
            return Optional.of("--set upgrade-to names Kafka " + to.version()
                    + ", which is already under test; start from an older --binary");
        }
        return VersionOrder.isOlder(to.version(), from.version())
                        && !VersionOrder.inSameSeries(to.version(), from.version())
                ? Optional.of("Kafka " + to.version() + " cannot read the metadata that " + from.version()
                        + " formats; swap the two, and the second upgrade of a run rolls back")
                : Optional.empty();
    }

    @Override
    public Optional<String> version(Build build) {
        return (build == Build.INITIAL ? Optional.of(initial) : target).map(Kafka::version);
    }

    @Override
    public void install(Node node, Build build) {
        if (build == Build.TARGET) {
            upgraded.add(node);
        } else {
            upgraded.remove(node);
        }
    }
}
