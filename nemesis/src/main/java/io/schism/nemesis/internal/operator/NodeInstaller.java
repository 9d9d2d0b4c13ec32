package io.schism.nemesis.internal.operator;

import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.ContainerControl;
import io.schism.nemesis.control.ContainerControl.Container;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.UpgradeControl;
import io.schism.nemesis.control.UpgradeControl.Build;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.SharedProcesses.Hold;
import java.util.Optional;

/** Gives one node another build: replaces its container with one of another image, or installs another binary. */
record NodeInstaller(Controls controls, UpgradeControl upgrades) {
    /** Stops a node gracefully, and returns the hold whose release starts it on the build. */
    Hold install(Node node, Build build) {
        // Under the node's lock, no other fault starts it with the image of one build and the flags of the other.
        return controls.processes().settled(node, () -> {
            Optional<String> image = image(node, build);
            upgrades.steps().install(node, build);
            try {
                Hold stopped = image.isPresent()
                        ? controls.processes().replaceContainer(node, containers(), image)
                        : controls.processes().terminate(node);
                controls.sharedBuilds().installed(node, upgrades.name(build));
                return stopped;
            } catch (RuntimeException e) {
                upgrades.steps().install(node, build.other());
                throw e;
            }
        });
    }

    /** Selects the build of the nodes that other faults add from now on. */
    void installOnAddedNodes(Build build) {
        upgrades.steps().installOnAddedNodes(build);
        image(controls.nodes().getFirst(), build)
                .ifPresent(image -> containers().useForAddedNodes(image));
    }

    /** Throws a {@link FaultException} if the engine, or the node itself, says that it runs another build. */
    void require(Node node, Build build) {
        image(node, build).ifPresent(expected -> {
            Container container = containers().inspect(node);
            if (!container.image().equals(expected)) {
                throw new FaultException(node + " runs image " + container.image() + " instead of " + expected);
            }
        });
        upgrades.steps()
                .version(build)
                .ifPresent(expected -> upgrades.steps()
                        .reportedVersion(node)
                        .filter(reported -> !reported.equals(expected))
                        .ifPresent(reported -> {
                            throw new FaultException(node + " runs version " + reported + " instead of " + expected);
                        }));
    }

    /** The nodes of a Compose file may start with different images, so each returns to its own. */
    private Optional<String> image(Node node, Build build) {
        return upgrades.targetImage().map(target -> {
            String initial = controls.sharedBuilds()
                    .initialImage(node, containers().inspect(node).image());
            return build == Build.TARGET ? target : initial;
        });
    }

    private ContainerControl containers() {
        return controls.get(Control.CONTAINERS);
    }
}
