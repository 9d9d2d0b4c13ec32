package io.schism.core.spi.configuration;

import io.schism.api.spi.system.ConfigurationImport.Server;
import io.schism.api.spi.system.KeyAccount;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The servers that a configuration describes.
 *
 * @param servers their keys; never empty
 * @param containers the container of each server
 * @param image the image of the first server
 * @param version the version that the configuration names without an image
 * @param size the size of the cluster, if the configuration shows it
 * @param unread the files and variables that it refers to, and that may add keys
 * @param account the fates of what is no key of the servers, such as their hooks and probes
 * @param files the configuration, and the files that have been read with it
 */
record Deployed(
        List<Server> servers,
        List<DeployedContainer> containers,
        Optional<String> image,
        Optional<String> version,
        Optional<Integer> size,
        List<String> unread,
        KeyAccount account,
        List<Path> files) {}
