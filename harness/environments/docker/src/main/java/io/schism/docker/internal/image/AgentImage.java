package io.schism.docker.internal.image;

import io.schism.api.spi.tap.Tappable;
import io.schism.base.InputException;
import io.schism.base.spi.process.JvmOptions;
import io.schism.checkers.UsageException;
import io.schism.docker.internal.agent.Agent;
import io.schism.docker.internal.agent.AgentControl;
import io.schism.linux.spi.disk.NodeDisks;
import io.schism.linux.spi.image.ImageSpec;
import io.schism.nemesis.control.Node;
import io.schism.results.spi.store.OwnedRun;
import java.io.File;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import shaded.schism.tools.jackson.databind.ObjectMapper;

/** Defines the image of the {@link Agent}: the helper image, and a layer of jars that suits any architecture. */
public final class AgentImage {
    /** One class from each jar that the agent needs. */
    private static final List<Class<?>> NEEDED = List.of(
            Agent.class,
            NodeDisks.class,
            Tappable.class,
            Node.class,
            InputException.class,
            UsageException.class,
            OwnedRun.class,
            ObjectMapper.class);

    private final Optional<Class<?>> lender;
    private final String classPath;

    /** Defines an agent that has the proxy of the given environment, if any. */
    public AgentImage(Optional<Tappable.Relay.Lender> proxy) {
        lender = proxy.map(Object::getClass);
        classPath = Stream.concat(NEEDED.stream(), lender.stream())
                .map(type -> SidecarImage.origin(type).toString())
                .distinct()
                .collect(Collectors.joining(File.pathSeparator));
    }

    /** Returns the image on top of a helper image that the engine has. */
    public ImageSpec on(String helperImage) {
        return ImageSpec.ofClassPathOn(
                "agent", "FROM " + helperImage + "\nVOLUME " + AgentControl.DATA, "the proxy and the disks", classPath);
    }

    /** Returns the shell command that runs the agent. */
    public String command() {
        return command(Agent.class, lender.map(Class::getName).stream().toList());
    }

    /** Returns the shell command that runs a program of the image. The arguments must not need quoting. */
    public String command(Class<?> main, List<String> arguments) {
        return "LC_CTYPE=C.UTF-8 " + SidecarImage.QUIET_JAVA + " " + JvmOptions.ALLOW_NATIVE_ACCESS + " "
                + JvmOptions.ALLOW_UNSAFE + " -cp '" + ImageSpec.classPathInImage(classPath) + "' " + main.getName()
                + " " + String.join(" ", arguments);
    }
}
