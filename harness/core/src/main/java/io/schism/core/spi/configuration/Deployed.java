package io.schism.core.spi.configuration;

import io.schism.api.spi.system.ConfigurationImport.Server;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The servers that a configuration describes.
 *
 * @param servers their keys; never empty
 * @param containers the container of each server
 * @param image the image of the first server
 * @param size the size of the cluster, if the configuration shows it
 * @param unread the files and variables that it refers to, and that may add keys
 * @param files the configuration, and the files that have been read with it
 */
record Deployed(
        List<Server> servers,
        List<DeployedContainer> containers,
        Optional<String> image,
        Optional<Integer> size,
        List<String> unread,
        List<Path> files) {}
