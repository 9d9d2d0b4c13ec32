/**
 * The {@link io.schism.docker.internal.agent.Agent}, which runs the proxy and the disks in a container on the engine,
 * and both ends of its connection to the harness. This package must not use the Docker client, which the agent lacks.
 */
@NullMarked
package io.schism.docker.internal.agent;

import org.jspecify.annotations.NullMarked;
